"""Builds the AsyncAPI message objects of commands and events: body, headers and properties."""

import sys
from uuid import UUID

from domain.exceptions import AlreadyExists, DomainError, NotFound, VersionConflict
from domain.ids import MAX_TEXT_ID_LENGTH
from domain.introspection.public_events import domain_event_of
from domain.messages import CommandAccepted, Event
from persistence.dead_letters.store import DEAD_LETTER_KINDS
from schemas.contract import MessageDescription
from schemas.fields import Timestamp
from schemas.fields.text import STORABLE_TEXT_PATTERN, TEXT_ID_PATTERN
from worker.amqp.wire import EXPECTED_VERSION_HEADER, NEW_AGGREGATE_VERSION_HEADER
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.definition.entry import Entry
from worker.definition.service import ONLY_KEY, Service
from worker.processing.builtin import NotWaiting
from worker.processing.headers import DELAY_HEADER, DELIVER_AT_HEADER
from worker.tooling.contract.asyncapi import (
    asyncapi_amqp_binding,
    asyncapi_amqp_property_pointer,
    asyncapi_tags_for_aggregate,
    integer_schema,
    object_schema,
    string_schema,
)
from worker.tooling.contract.differences import JsonObject

EXAMPLE_UUID = "123e4567-e89b-12d3-a456-426614174000"  # for an example that needs any UUID

_COMMAND_EXAMPLE_SUMMARIES = {"full": "With all fields.", "least": "With the required fields only."}
# Only an internal command becomes a dead letter of this kind, and its failure is not published.
_UNPUBLISHED_DEAD_LETTER_KIND = "rejected"
_EVENT_CORRELATION_DESCRIPTION = "The correlation_id of the command, or else its command_id."
_PROPAGATED_HEADER_DESCRIPTION = "Copied to every message that the command causes."

_KEY_DESCRIPTION_BY_ID_TYPE: dict[type, str] = {
    int: "The id of the {kind}. JavaScript rounds integers above 2^53.",
    str: "The id of the {kind}: printable characters, which are compared exactly.",
}


def build_asyncapi_command_message(message: MessageDescription, component: Component) -> JsonObject:
    """Build the AsyncAPI message object of one version of a command."""
    aggregate = component.aggregate_by_command.get(message.message)  # None for a built-in command
    example_headers = {"schema-version": message.version}
    examples = zip(_COMMAND_EXAMPLE_SUMMARIES.items(), message.examples, strict=False)
    result = {
        **_common_message_fields(message, aggregate, _PROPAGATED_HEADER_DESCRIPTION),
        "headers": _command_headers_schema(message, aggregate, component),
        "x-amqp-properties": _command_amqp_properties_schema(message),
        "examples": [
            {"name": name, "summary": summary, "headers": example_headers, "payload": body}
            for (name, summary), body in examples
        ],
        "x-rejections": _error_codes_as_json_objects(_rejection_codes(aggregate)),
    }
    if message.wire_names["command_id"] != "command_id":
        result["x-command-id-field"] = message.wire_names["command_id"]
    return result


def build_asyncapi_event_message(message: MessageDescription, component: Component) -> JsonObject:
    """Build the AsyncAPI message object of one version of an event."""
    aggregate = _aggregate_of_event(message, component)
    result = {
        **_common_message_fields(message, aggregate, _EVENT_CORRELATION_DESCRIPTION),
        "headers": _event_headers_schema(message, aggregate, component),
        "x-amqp-properties": _event_amqp_properties_schema(message, component),
        "examples": [
            _event_example(message, body, aggregate, component) for body in message.examples[:1]
        ],
    }
    if _is_snapshot_of_removable_aggregate(message, aggregate):
        result["payload"] = {**result["payload"], "required": [*Event.__dataclass_fields__]}
    if message.type == "CommandFailed":
        published_kinds = dict(DEAD_LETTER_KINDS)
        published_kinds.pop(_UNPUBLISHED_DEAD_LETTER_KIND, None)
        result["x-codes"] = _error_codes_as_json_objects(published_kinds)
    if message.type == "CommandRejected":
        all_codes: dict[str, str] = {}
        for source in (*component.entries, None):
            all_codes |= _rejection_codes(source)
        result["x-codes"] = _error_codes_as_json_objects(all_codes)
    return result


def _common_message_fields(
    message: MessageDescription, aggregate: Entry | None, correlation_description: str
) -> JsonObject:
    """Return the fields that the AsyncAPI objects of commands and events both have."""
    return {
        "name": message.type,
        "title": message.type,
        **summary_and_description_of(message.message),
        "contentType": "application/json",
        "correlationId": asyncapi_amqp_property_pointer("correlation_id", correlation_description),
        "payload": payload_with_described_key(message, aggregate) if aggregate else message.payload,
        "tags": asyncapi_tags_for_aggregate(aggregate),
        "bindings": asyncapi_amqp_binding({"messageType": message.type}),
        "x-schema-version": message.version,
    }


def summary_and_description_of(message_class: type) -> dict[str, str]:
    """Return the AsyncAPI fields `summary` and `description`, as far as a docstring has them."""
    summary, _, description = _docstring_of(message_class).partition("\n")
    texts = {"summary": summary, "description": description.strip()}
    return {name: text for name, text in texts.items() if text}


def _docstring_of(message_class: type) -> str:
    """Return the unindented docstring of a message class, or else that of its domain event."""
    for cls in filter(None, (message_class, domain_event_of(message_class))):
        # A dataclass without a docstring gets its signature as `__doc__`.
        if cls.__doc__ and not cls.__doc__.startswith(f"{cls.__name__}("):
            return "\n".join(line.strip() for line in cls.__doc__.strip().splitlines())
    return ""


def _command_headers_schema(
    message: MessageDescription, aggregate: Entry | None, component: Component
) -> JsonObject:
    required = ["schema-version"]
    version_description = "The version of the body's schema."
    if message.version == 1:
        required = []
        version_description += " May be omitted."
    headers = {
        "schema-version": integer_schema(version_description, const=message.version),
        DELIVER_AT_HEADER: {
            **Timestamp().json_schema(),
            "description": "When to apply the command, within ten years. Until then, it waits.",
        },
        DELAY_HEADER: integer_schema(
            "How long the command waits after its arrival, in milliseconds."
        ),
    }
    if isinstance(aggregate, Aggregate):
        headers[EXPECTED_VERSION_HEADER] = integer_schema(
            "Apply the command only if the aggregate has this version. 0 means that it has never"
            " existed.",
            minimum=0,
        )
    return _headers_schema(message, headers, component, required)


def _command_amqp_properties_schema(message: MessageDescription) -> JsonObject:
    """Return the JSON Schema of the AMQP properties that a sender sets."""
    properties = {
        "type": string_schema("The public name of the command.", const=message.type),
        "content_type": string_schema(
            "application/json, or omitted.", examples=["application/json"]
        ),
        "message_id": string_schema(
            "A copy of the command_id. It identifies the command if the body cannot be read.",
            maxLength=255,
        ),
        "correlation_id": string_schema(
            f"{_PROPAGATED_HEADER_DESCRIPTION} Defaults to the command_id.", maxLength=255
        ),
        "reply_to": string_schema("A queue that also receives the outcome.", maxLength=255),
    }
    return object_schema(properties, ["type"])


def _event_headers_schema(
    message: MessageDescription, aggregate: Entry | None, component: Component
) -> JsonObject:
    headers: JsonObject = {
        "causation-id": string_schema("The id of the command.", format="uuid"),
        "schema-version": {"type": "integer", "const": message.version},
    }
    # A built-in event may report on a message without an id, and then has no `causation-id`.
    required = ["schema-version"]
    if aggregate:
        headers["aggregate-type"] = {"type": "string", "const": aggregate.name}
        headers["aggregate-id"] = aggregate_id_header_schema(aggregate)
        if isinstance(aggregate, Aggregate):
            headers["aggregate-version"] = integer_schema(
                "The number of the event within its aggregate, starting at 1.", minimum=1
            )
        required = [*headers]
        headers["republished"] = {
            "type": "boolean",
            "description": "Only in an event that an operator has published again, out of order.",
        }
    if not isinstance(aggregate, Service):
        headers[NEW_AGGREGATE_VERSION_HEADER] = integer_schema(
            "Only in the outcome of a command: the version of its aggregate afterwards.", minimum=0
        )
    if message.message is CommandAccepted:
        required.append("causation-id")
        if not component.definition.services:
            required.append(NEW_AGGREGATE_VERSION_HEADER)
    if _is_snapshot_of_removable_aggregate(message, aggregate):
        headers["aggregate-removed"] = {
            "type": "boolean",
            "description": "Only in the snapshot of a removed aggregate. The body has no state.",
        }
    return _headers_schema(message, headers, component, required)


def _event_amqp_properties_schema(message: MessageDescription, component: Component) -> JsonObject:
    """Return the JSON Schema of the AMQP properties that the relay sets."""
    component_name = component.settings.component_name
    properties = {
        "type": string_schema("The public name of the event.", const=message.type),
        "message_id": string_schema("The event_id.", format="uuid"),
        "correlation_id": string_schema(_EVENT_CORRELATION_DESCRIPTION, maxLength=255),
        "app_id": string_schema("The name of the component.", const=component_name),
        "timestamp": integer_schema("Seconds since 1970."),
        "content_type": {"type": "string", "const": "application/json"},
        "delivery_mode": integer_schema("Persistent.", const=2),
    }
    return object_schema(properties, [*properties])


def _headers_schema(
    message: MessageDescription, headers: JsonObject, component: Component, required: list[str]
) -> JsonObject:
    """Return the JSON Schema of a message's headers, adding the trace and correlation headers."""
    correlation_header = {
        "type": ["string", "integer"],
        "description": _PROPAGATED_HEADER_DESCRIPTION,
    }
    copied_headers = {
        "traceparent": string_schema("W3C Trace Context; copied to the events."),
        "tracestate": string_schema("W3C Trace Context; copied to the events."),
        **dict.fromkeys(component.settings.correlation_headers, correlation_header),
    }
    title = f"{message.payload['title']}Headers"
    return {"title": title, **object_schema(headers | copied_headers, required)}


def _aggregate_of_event(message: MessageDescription, component: Component) -> Entry | None:
    """Return the aggregate that publishes an event or a snapshot, or None for a built-in event."""
    for aggregate in component.entries:
        if message.message in (*aggregate.events, aggregate.snapshot_class):
            return aggregate
    # An event class may be defined outside any aggregate. Then only a handler lists it.
    listing = (each for each in component.entries if message.message in each.handler_events)
    return next(listing, None)


def _is_snapshot_of_removable_aggregate(
    message: MessageDescription, aggregate: Entry | None
) -> bool:
    """Tell whether a message is the snapshot of a kind of aggregate that can be removed."""
    return (
        isinstance(aggregate, Aggregate)
        and aggregate.removable
        and message.message is aggregate.snapshot_class
    )


def _event_example(
    message: MessageDescription, body: JsonObject, aggregate: Entry | None, component: Component
) -> JsonObject:
    """Build an AsyncAPI example from the body of an event, with headers that match it."""
    values = {name: body[key] for name, key in message.wire_names.items() if key in body}
    causation_id = values.get("command_id", EXAMPLE_UUID)
    headers = {"causation-id": causation_id, "schema-version": message.version}
    if aggregate:
        headers["aggregate-type"] = aggregate.name
        headers["aggregate-id"] = _example_id(message, aggregate, values)
        if isinstance(aggregate, Aggregate):
            headers["aggregate-version"] = 1
    elif "command_type" in body:
        body = {**body, "command_type": component.codec.command_types()[-1]}
    if message.message is CommandAccepted and not component.definition.services:
        headers[NEW_AGGREGATE_VERSION_HEADER] = 1
    return {"name": "full", "headers": headers, "payload": body}


def _example_id(message: MessageDescription, aggregate: Entry, values: JsonObject) -> str:
    if not aggregate.keys:
        return ONLY_KEY
    fallback_id = values.get("event_id", EXAMPLE_UUID) if aggregate.id_type is UUID else 7
    return str(values.get(key_attribute(message, aggregate), fallback_id))


def _rejection_codes(aggregate: Entry | None) -> dict[str, str]:
    """Return the codes with which an aggregate's commands may be rejected, with their meanings.

    A rejection can be raised only where its class is defined or imported. So this searches the
    modules of the handler, of the aggregate, and of their base classes. Without an aggregate, it
    returns the codes of the built-in commands.
    """
    classes: tuple[type, ...] = (NotWaiting,)
    raised_elsewhere: list[type] = []
    if isinstance(aggregate, Aggregate):
        classes = aggregate.handler.__mro__ + aggregate.aggregate.__mro__
        raised_elsewhere = [AlreadyExists, NotFound, VersionConflict]
    elif aggregate:
        classes = aggregate.handler.__mro__
        raised_elsewhere = [VersionConflict]
    candidates = [value for cls in classes for value in vars(sys.modules[cls.__module__]).values()]
    candidates += raised_elsewhere
    codes = {
        error.code: (error.__doc__ or "").strip().partition("\n")[0]
        for error in candidates
        if isinstance(error, type) and issubclass(error, DomainError) and error is not DomainError
    }
    return dict(sorted(codes.items()))


def _error_codes_as_json_objects(meanings: dict[str, str]) -> list[JsonObject]:
    return [{"code": code, "meaning": meaning} for code, meaning in meanings.items()]


def aggregate_id_header_schema(aggregate: Entry) -> JsonObject:
    """Return the JSON Schema of the header `aggregate-id`, which is text for any type of id."""
    if not aggregate.keys:
        return string_schema("The same for all events, since there is no key.", const=ONLY_KEY)
    if aggregate.id_type is int:
        return string_schema("The id of the aggregate: an integer, as text.", pattern="^-?[0-9]+$")
    if aggregate.id_type is str:
        return string_schema("The id of the aggregate.", minLength=1, maxLength=MAX_TEXT_ID_LENGTH)
    return string_schema("The id of the aggregate.", format="uuid")


def payload_with_described_key(message: MessageDescription, aggregate: Entry) -> JsonObject:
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


def key_attribute(message: MessageDescription, aggregate: Entry) -> str:
    """Return the attribute of a message's class that holds the id of its aggregate, if any."""
    if not aggregate.keys:
        return ""
    return "id" if message.message is aggregate.snapshot_class else aggregate.keys[0]
