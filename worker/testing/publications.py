"""Shows a test the publications that were stored."""

import json
from dataclasses import fields
from functools import partial

from domain.publication import OPTIONAL_PROPERTIES, Publication, is_mandatory
from persistence.outbox.publications import WORK_QUEUES, EncodedPublication, read_all_publications
from worker.amqp.verbatim import ENCODED_PROPERTY
from worker.component import Component

_FIELDS_WITH_DERIVED_DEFAULT = ("message_id", "correlation_id", "content_type")


class StoredPublication(Publication):
    """A publication with its defaults filled in. It also equals one that leaves them out."""

    __hash__ = Publication.__hash__

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Publication):
            return NotImplemented
        left_out = {name for name in _FIELDS_WITH_DERIVED_DEFAULT if getattr(other, name) is None}
        names = {each.name for each in fields(Publication)} - left_out - {"mandatory"}
        if is_mandatory(self) != is_mandatory(other):
            return False
        return all(getattr(self, name) == getattr(other, name) for name in names)


class CallbackPublication(Publication):
    """A publication of a callback, with its body as bytes.

    It also equals one that has this body as JSON values, or that leaves out `mandatory` or any of
    the three properties that have defaults.
    """

    __hash__ = Publication.__hash__

    def __post_init__(self) -> None:
        """Check nothing: a callback may send all that pika does."""

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Publication):
            return NotImplemented
        optional = (*_FIELDS_WITH_DERIVED_DEFAULT, "mandatory")
        left_out = {name for name in optional if getattr(other, name) is None}
        names = {each.name for each in fields(Publication)} - left_out - {"body"}
        is_alike = all(getattr(self, name) == getattr(other, name) for name in names)
        return is_alike and self._has_body(other.body)

    def _has_body(self, body: object) -> bool:
        try:
            return bool(body == (self.body if isinstance(body, bytes) else json.loads(self.body)))
        except ValueError:  # It is no JSON.
            return False


def read_publications(component: Component) -> list[Publication]:
    """Return the publications of a test that a relay would send, the oldest first."""
    reads_queue = partial(component.definition.reads_queue, component.settings)
    stored = read_all_publications(component.database)
    return [_decode(each) for each in stored if each.exchange or not reads_queue(each.routing_key)]


def _decode(stored: EncodedPublication) -> Publication:
    names = ("headers", *OPTIONAL_PROPERTIES)
    properties = {name: value for name, value in stored.properties.items() if name in names}
    is_of_callback = ENCODED_PROPERTY in stored.properties
    return (CallbackPublication if is_of_callback else StoredPublication)(
        exchange="" if stored.exchange == WORK_QUEUES else stored.exchange,
        routing_key=stored.routing_key,
        body=json.loads(stored.body) if stored.is_json else stored.body,
        mandatory=stored.mandatory,
        **properties,
    )
