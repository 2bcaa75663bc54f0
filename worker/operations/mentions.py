"""Finds the tasks and dead letters that name an aggregate."""

from collections.abc import Iterable
from contextlib import suppress
from typing import Any
from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.search.text_search import decompress
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import FromEvent
from schemas.codec import uuid_or_none
from schemas.errors import Undecodable
from schemas.json_body import parse_foreign_json_array, parse_foreign_json_body
from worker.amqp.foreign_events import envelope_of
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.operations.aggregate_lookup import belongs_to, possible_aggregates, type_prefix
from worker.operations.decoding import upcast_body
from worker.operations.foreign_events import stored_foreign_event
from worker.processing.decoding import aggregate_of_message_type
from worker.processing.subjects import (
    id_field_names,
    named_values,
    normalize_name,
    only_named_subject,
    task_values,
)


def is_task_naming(
    component: Component, aggregate: AggregateReference, stored: StoredCommand
) -> bool:
    """Return whether a stored message is a task that has this aggregate's id in a field.

    `has_id_among` explains which fields count.
    """
    values = _task_values(component, stored)
    # Upcasting takes a child process, so it is only tried if the id stands in some field.
    if any(str(value) == str(aggregate.id) for _, value in values):
        upcast = StoredCommand(upcast_body(component, stored), stored.properties)
        values = _task_values(component, upcast)
    return has_id_among(component, aggregate, values)


def has_id_among(
    component: Component, aggregate: AggregateReference, values: Iterable[tuple[str, Any]]
) -> bool:
    """Return whether one of these named values is the id of an aggregate.

    A UUID counts in any field, except one that is named after another kind with UUIDs. An integer
    or a text counts only in a field that is named after this kind, because 7 may also be an amount.
    Any spelling of a name counts: `order_id`, `orderId` or `OrderId`.

    Such a field is `<type>_id`, or has the name of a key of the aggregate. It may be nested, or be
    a list with the plural name, such as `order_ids`. A key does not count if it is called `id`, or
    if several kinds share its name.
    """
    own_names = set(map(normalize_name, id_field_names(component, aggregate.type)))
    if not isinstance(aggregate.id, UUID):
        names = [name for name, value in values if str(value) == str(aggregate.id)]
        return any(normalize_name(name) in own_names for name in names)
    foreign_names = {
        normalize_name(name)
        for entry in component.entries
        if entry.name != aggregate.type and entry.id_type is UUID
        for name in (entry.name, *id_field_names(component, entry.name))
    }
    names = [name for name, value in values if uuid_or_none(str(value)) == aggregate.id]
    return any(normalize_name(name) not in foreign_names - own_names for name in names)


def only_aggregate_named_by_task(
    component: Component, stored: StoredCommand
) -> AggregateReference | None:
    """Return the aggregate whose id a task has in an id field. None if it has none, or several."""
    subject = only_named_subject(component, _task_values(component, stored))
    if subject is None:
        return None
    return next(iter(possible_aggregates(component, subject.id, subject.type)), None)


def _task_values(component: Component, stored: StoredCommand) -> list[tuple[str, Any]]:
    """Return the values in a task's JSON, each with its field's name in Python.

    The project's code does not see the task. Any other message has no values.
    """
    message = message_from_stored_command(stored)
    if not _is_task(component, message):
        return []
    return task_values(component, message)


def _is_task(component: Component, message: ReceivedMessage) -> bool:
    """Tell whether a stored message is a task, even if this release does not know its type."""
    is_translated = isinstance(message.origin, FromEvent) and not message.is_foreign_event
    is_own_command = is_translated or message.cause_id is not None
    if not is_own_command or not message.is_internal:
        return False
    task_prefixes = {"", "task", *map(type_prefix, component.handler_by_task_type)}
    has_task_prefix = type_prefix(message.type or "") in task_prefixes
    return has_task_prefix and aggregate_of_message_type(component, message) is None


def is_about_aggregate(
    component: Component, aggregate: AggregateReference, stored: StoredCommand
) -> bool:
    """Return whether a message belongs to an aggregate, or is a task or an event that names it."""
    return (
        is_task_naming(component, aggregate, stored)
        or is_event_naming(component, aggregate, stored)
        or belongs_to(component, aggregate, stored)
    )


def is_event_naming(
    component: Component, aggregate: AggregateReference, stored: StoredCommand
) -> bool:
    """Return whether a stored message is a foreign event that has this aggregate's id.

    This also finds events that cannot be translated. `has_id_among` explains which fields and
    headers count. The words of the routing key have no names, so only a UUID counts there.
    """
    event = stored_foreign_event(stored)
    if event is None:
        return False
    envelope = envelope_of(event)
    values = [*named_values("", envelope.headers)]
    values += named_values("", envelope.routing_key.split("."))
    body = decompress(stored.body) or stored.body
    for parse in (parse_foreign_json_body, parse_foreign_json_array):
        with suppress(Undecodable):  # A body that is no JSON has no fields.
            values += named_values("", parse(body))
    return has_id_among(component, aggregate, values)
