"""Small builders for the fragments that recur in an AsyncAPI document."""

import re
from collections.abc import Iterable
from typing import Any

from schemas.contract import MessageDescription
from worker.definition.entry import Entry
from worker.tooling.contract.differences import JsonObject

AMQP_BINDING_VERSION = "0.3.0"


def asyncapi_message_key(message: MessageDescription) -> str:
    """Return the key of a message in the document, such as `account.Open` or `account.Open.v2`."""
    name = re.sub(r"[^\w.-]", "-", message.type, flags=re.ASCII)
    return name if message.version == 1 else f"{name}.v{message.version}"


def asyncapi_tags_for_aggregate(aggregate: Entry | None) -> list[JsonObject]:
    """Return the tag that groups a message: its aggregate, or `outcomes` for a built-in one."""
    return [{"name": aggregate.name if aggregate else "outcomes"}]


def asyncapi_amqp_binding(binding: JsonObject) -> JsonObject:
    """Wrap AMQP settings as the `bindings` of a channel, an operation or a message."""
    return {"amqp": {**binding, "bindingVersion": AMQP_BINDING_VERSION}}


def asyncapi_amqp_property_pointer(name: str, description: str) -> JsonObject:
    """Return the AsyncAPI object that locates a correlation id or reply address in a property."""
    return {"location": f"$message.header#/{name}", "description": description}


def asyncapi_channel_references(channel: str, message_keys: Iterable[str]) -> JsonObject:
    """Return the `$ref`s by which an AsyncAPI operation names a channel and its messages."""
    return {
        "channel": {"$ref": f"#/channels/{channel}"},
        "messages": [{"$ref": f"#/channels/{channel}/messages/{key}"} for key in message_keys],
    }


def string_schema(description: str, **keywords: Any) -> JsonObject:
    """Return the JSON Schema of a string, with further keywords such as `maxLength`."""
    return {"type": "string", **keywords, "description": description}


def integer_schema(description: str, **keywords: Any) -> JsonObject:
    """Return the JSON Schema of an integer, with further keywords such as `minimum`."""
    return {"type": "integer", **keywords, "description": description}


def object_schema(properties: JsonObject, required: list[str]) -> JsonObject:
    """Return the JSON Schema of an object with these properties."""
    schema = {"type": "object", "properties": properties}
    return {**schema, "required": required} if required else schema
