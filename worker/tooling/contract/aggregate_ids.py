"""Describes the id of an aggregate in the catalogue: in the body, and in `aggregate-id`."""

from uuid import UUID

from domain.ids import MAX_TEXT_ID_LENGTH
from schemas.contract import MessageDescription
from schemas.fields.text import STORABLE_TEXT_PATTERN, TEXT_ID_PATTERN
from worker.component import Aggregate
from worker.tooling.contract.asyncapi import string_schema
from worker.tooling.contract.differences import JsonObject

_KEY_DESCRIPTION_BY_ID_TYPE: dict[type, str] = {
    int: "The id of the {kind}. JavaScript rounds integers above 2^53.",
    str: "The id of the {kind}: printable characters, which are compared exactly.",
}


def aggregate_id_header_schema(aggregate: Aggregate) -> JsonObject:
    """Return the JSON Schema of the header `aggregate-id`, which is text for any type of id."""
    if aggregate.id_type is int:
        return string_schema("The id of the aggregate: an integer, as text.", pattern="^-?[0-9]+$")
    if aggregate.id_type is str:
        return string_schema("The id of the aggregate.", minLength=1, maxLength=MAX_TEXT_ID_LENGTH)
    return string_schema("The id of the aggregate.", format="uuid")


def payload_with_described_key(message: MessageDescription, aggregate: Aggregate) -> JsonObject:
    """Return the JSON Schema of a body, in which an integer or text id is described."""
    properties = message.payload["properties"]
    json_name = message.wire_names.get(key_attribute(message, aggregate))
    if aggregate.id_type is UUID or json_name not in properties:
        return message.payload
    key_schema = dict(properties[json_name])
    description = _KEY_DESCRIPTION_BY_ID_TYPE[aggregate.id_type].format(kind=aggregate.name)
    key_schema.setdefault("description", description)
    if key_schema.get("pattern") == STORABLE_TEXT_PATTERN:
        key_schema["pattern"] = TEXT_ID_PATTERN
    return {**message.payload, "properties": {**properties, json_name: key_schema}}


def key_attribute(message: MessageDescription, aggregate: Aggregate) -> str:
    """Return the attribute of a message's class that holds the id of its aggregate."""
    return "id" if message.message is aggregate.snapshot_class else aggregate.keys[0]
