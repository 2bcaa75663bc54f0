"""Name one aggregate in the queries of operators."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from uuid import UUID

from domain.ids import AggregateId, aggregate_uuid
from persistence.stored_messages import StoredCommand

AGGREGATE_ID_HEADER = "aggregate-id"
AGGREGATE_TYPE_HEADER = "aggregate-type"
AGGREGATE_VERSION_HEADER = "aggregate-version"
# The property of a dead letter with the `key` of its aggregate, where the body does not tell it.
AGGREGATE_KEY_PROPERTY = "aggregate_id"
# That with the key of an application service as text, for which a search goes through the letters.
SERVICE_KEY_PROPERTY = "service_key"

_UUID_VERSION_OF_HASHED_IDS = 8


@dataclass(frozen=True)
class AggregateReference:
    """One aggregate of one kind.

    Attributes:
        type: The name of the kind of aggregate, such as `order`.
        id: The id, as senders write it.
        table_name: The table that stores aggregates of this kind, if that is known.
        owns_type: Tells whether a message type is that of a command for this kind. Aggregates of
            two kinds that have the same UUID share a `key`, so only the type tells them apart.
    """

    type: str
    id: AggregateId
    table_name: str | None = field(default=None, compare=False)
    owns_type: Callable[[str | None], bool] | None = field(default=None, compare=False, repr=False)

    @property
    def key(self) -> UUID:
        """The UUID that stands for the aggregate in the component's tables. It is never shown."""
        return aggregate_uuid(self.type, self.id)


@dataclass(frozen=True, slots=True)
class DeadMessage(StoredCommand):
    """The message of a dead letter, with the letter's kind."""

    kind: str = ""


# Returns the aggregate of a stored message, if it has one. That needs the project's schemas.
AggregateFinder = Callable[[StoredCommand], AggregateReference | None]


def has_id_in_field_or_header(aggregate_id: int | str, message: StoredCommand) -> bool:
    """Return whether a field of a message's body, or its header `aggregate-id`, is this id."""
    headers = message.properties.get("headers")
    if isinstance(headers, dict) and headers.get(AGGREGATE_ID_HEADER) == str(aggregate_id):
        return True
    try:
        content = json.loads(message.body)
    except ValueError, RecursionError:  # A body that is no JSON has no fields.
        return False
    values = content.values() if isinstance(content, dict) else ()
    return any(type(value) in (int, str) and str(value) == str(aggregate_id) for value in values)


def may_be_hashed_id(key: UUID) -> bool:
    """Return whether a stored key may be the hash of an integer or text id, and not an id."""
    return key.version == _UUID_VERSION_OF_HASHED_IDS
