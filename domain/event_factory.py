"""Turns the domain events that a handler returns into public events."""

from collections.abc import Iterable
from dataclasses import fields
from typing import Any

from domain.introspection.annotations import qualified_class_name
from domain.introspection.public_events import candidate_keys, public_events_by_domain_event
from domain.messages import CommandID, Event


class PublicEventFactory:
    """A factory that builds public events of one class from domain events, adding the ids.

    Args:
        public_event: The class of the events to create.
        domain_event: The class that `public_event` extends, and whose values it copies.
    """

    def __init__(self, public_event: type[Event], domain_event: type[Any]) -> None:
        self._public_event = public_event
        # Only an application service without a key has events without an id field.
        self._id_field = next(iter(candidate_keys(public_event)), "")
        names = [field.name for field in fields(domain_event)]
        self._domain_event_has_id = self._id_field in names

        parameters = {field.name for field in fields(public_event) if field.init}
        self._constructor_fields = tuple(name for name in names if name in parameters)
        self._fields_set_afterwards = tuple(name for name in names if name not in parameters)
        post_init = getattr(domain_event, "__post_init__", None)
        if post_init is not None and post_init is getattr(public_event, "__post_init__", None):
            # `__post_init__` runs again for the public event, and may change any value.
            self._fields_set_afterwards = tuple(names)

    def create(self, source: object, aggregate_id: Any, command_id: CommandID) -> Event:
        """Create the public event for a domain event.

        Args:
            source: The domain event.
            aggregate_id: The id of the aggregate that it happened to.
            command_id: The id of the command that caused it.

        Returns:
            An event with the values of `source`, and both ids.

        Raises:
            ValueError: The domain event has a field of the key's name, with another value.
        """
        if self._domain_event_has_id:
            self._check_aggregate_id(source, aggregate_id)
        values: dict[str, Any] = {"command_id": command_id}
        if self._id_field:
            values[self._id_field] = aggregate_id
        for name in self._constructor_fields:
            values[name] = getattr(source, name)
        event = self._public_event(**values)
        for name in self._fields_set_afterwards:
            object.__setattr__(event, name, getattr(source, name))
        return event

    def _check_aggregate_id(self, source: object, aggregate_id: Any) -> None:
        value = getattr(source, self._id_field)
        if value != aggregate_id:
            raise ValueError(
                f"{qualified_class_name(type(source))}.{self._id_field} is {value}, but the id of"
                f" its aggregate is {aggregate_id}. Subscribers read that field as the"
                " aggregate's id: set it to the id, or rename the field."
            )


def factories_by_domain_event(events: Iterable[type[Event]]) -> dict[type[Any], PublicEventFactory]:
    return {
        domain_event: PublicEventFactory(public_event, domain_event)
        for domain_event, public_event in public_events_by_domain_event(events).items()
    }
