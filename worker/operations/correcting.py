"""Build a new command from a dead letter and a corrected body."""

from dataclasses import replace
from typing import Any
from uuid import UUID, uuid4

from domain.ids import derive_command_id
from domain.messages import Task
from persistence.aggregates.reference import AGGREGATE_KEY_PROPERTY, SERVICE_KEY_PROPERTY
from persistence.dead_letters.store import DeadLetterView
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import decode_origin, without_ordering_key
from persistence.waiting.kinds import FROM_SENDER
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.wire import UNREADABLE_HEADER_MARKER, message_from_stored_command
from worker.component import Component
from worker.operations.decoding import decode_correction
from worker.operations.foreign_events import is_read_raw, stored_foreign_event
from worker.operations.replay_dates import future_date
from worker.processing.decoding import DecodedMessage
from worker.processing.event_repeats import event_digest
from worker.processing.follow_ups import InvalidFollowUp, header_of_ordering_key
from worker.processing.headers import read_schema_version
from worker.relay.unsendable import is_outgoing
from worker.runtime.exceptions import NotReplayable
from worker.runtime.showing import rewrite_json


def with_corrected_body(
    component: Component, letter: DeadLetterView, body: bytes
) -> tuple[DeadLetterView, DecodedMessage]:
    """Validate a corrected body for a dead letter. Nothing is stored or sent.

    To send the correction, pass the body to `replay_dead_letter`.

    The corrected command keeps its type, its headers, `reply_to` and `correlation_id`. If it had no
    `correlation_id`, the id of the old command is used. For a subscribed event, the body is the
    event's JSON, or any bytes if its function takes a `RawMessage`.

    A corrected task has a new id too, so a system that takes the `command_id` as an idempotency key
    may do the work again.

    Args:
        component: The component that owns the dead letter.
        letter: The dead letter of a command, or of a subscribed event.
        body: The corrected JSON body.

    Returns:
        A copy of the dead letter with this body and a new `command_id`, and the decoded command.
        A subscribed event keeps its id, and the command is its translation.

    Raises:
        NotReplayable: The dead letter is an outgoing message, the body is invalid, the original
            sender may not send the command, or the corrected event causes no command.
    """
    if is_outgoing(letter.properties):
        raise NotReplayable(
            "It was an event, a reply or a publication; only a command can be corrected."
        )
    if stored_foreign_event(letter) is not None:
        return _with_corrected_event(component, letter, body)
    try:
        parse_json_body(body)
    except Undecodable as error:
        raise NotReplayable(str(error)) from error
    # A corrected follow-up or run gets a reserved id again, under which no sender can ask about it.
    is_own_command = decode_origin(letter.properties.get("headers", {})) is not FROM_SENDER
    new_id = _new_id_for(letter, component.settings.shard_keys)
    command_id = str(derive_command_id(new_id) if is_own_command else new_id)
    version = read_schema_version(letter.properties.get("headers", {}))
    command_id_field = component.codec.command_id_name(letter.type or "", version)
    new_body = rewrite_json(body, {command_id_field: command_id}).encode()
    new_letter = replace(
        letter,
        body=new_body,
        body_bytes=len(new_body),
        properties=_corrected_command_properties(letter, command_id),
    )
    decoded = decode_correction(component, new_letter)
    assert decoded is not None
    if decoded.error:  # The project's own classes have raised it, so no attempt could succeed.
        raise NotReplayable(f"{type(decoded.error).__name__}: {decoded.error}")
    future_date(component, new_letter, decoded)  # Raises for a date that the replay refuses.
    if isinstance(decoded.command, Task):
        decoded = _with_new_ordering_key(decoded, decoded.command)
    return new_letter, decoded


def _with_new_ordering_key(decoded: DecodedMessage, task: Task) -> DecodedMessage:
    try:
        headers = without_ordering_key(decoded.message.headers) | header_of_ordering_key(task)
    except InvalidFollowUp as error:
        raise NotReplayable(str(error)) from error
    return decoded._replace(message=decoded.message._replace(headers=headers))


def is_editable(component: Component, letter: DeadLetterView) -> bool:
    """Tell whether an edited body could be sent. Editing could damage a raw one that is no JSON."""
    if is_outgoing(letter.properties):
        return False
    if stored_foreign_event(letter) is None:
        return _accepts_type_and_sender(component, letter)
    if not is_read_raw(component, letter):
        return True
    try:
        rewrite_json(letter.body.decode())
    except ValueError, RecursionError:
        return False
    return True


def _accepts_type_and_sender(component: Component, letter: DeadLetterView) -> bool:
    """Tell whether a command's properties are valid. A correction cannot change them."""
    message = message_from_stored_command(StoredCommand(letter.body, letter.properties))
    message_type = message.type or ""
    version = read_schema_version(message.headers)
    if version is None or component.codec.command_class(message_type, version) is None:
        return False
    if letter.kind != SENDER_NOT_ALLOWED_ERROR_CODE:
        return True
    is_internal = message_type in component.codec.internal_command_types
    return not is_internal and not component.why_not_allowed(message_type, message.user_id)


def _new_id_for(letter: DeadLetterView, shard_keys: frozenset[str]) -> UUID:
    """Return a random id of the letter's shard: the id can be the key of an application service."""
    new_id = uuid4()
    last_digit = min(shard_keys) if shard_keys else (letter.command_id or new_id).hex[-1]
    return UUID(new_id.hex[:-1] + last_digit)


def _with_corrected_event(
    component: Component, letter: DeadLetterView, body: bytes
) -> tuple[DeadLetterView, DecodedMessage]:
    """Translate the corrected body of an event. Its id stays, so that it takes effect once."""
    # A function that takes the raw message may go by its content type and encoding.
    is_raw = is_read_raw(component, letter)
    properties = letter.properties if is_raw else _properties_for_new_body(letter)
    new_letter = replace(letter, body=body, body_bytes=len(body), properties=properties)
    decoded = decode_correction(component, new_letter)
    assert decoded is not None
    if decoded.command is None:
        raise NotReplayable(
            "The subscription's function returns no command for this body, or another shard's."
        )
    # A repeat of the event has the body that its publisher sent.
    original = stored_foreign_event(letter)
    assert original is not None
    assert decoded.event is not None
    source = decoded.event._replace(digest=event_digest(original))
    return new_letter, decoded._replace(event=source)


def _corrected_command_properties(letter: DeadLetterView, new_command_id: str) -> dict[str, Any]:
    """Return the AMQP properties for the command that replaces a dead letter."""
    properties = _properties_for_new_body(letter)
    properties["message_id"] = new_command_id
    if not properties.get("correlation_id") and letter.command_id:
        properties["correlation_id"] = str(letter.command_id)
    return properties


def _properties_for_new_body(letter: DeadLetterView) -> dict[str, Any]:
    # The content type and encoding, the aggregate's key and the mark for undecodable headers
    # describe the old message.
    properties = {
        name: value
        for name, value in letter.properties.items()
        if not name.startswith("content_")
        and name not in (AGGREGATE_KEY_PROPERTY, SERVICE_KEY_PROPERTY)
    }
    headers = properties.get("headers", {})
    properties["headers"] = {
        name: value for name, value in headers.items() if name != UNREADABLE_HEADER_MARKER
    }
    return properties
