"""Decode stored commands with the present schemas, and check whether they may be replayed."""

from collections.abc import Callable

from domain.ids import is_derived_command_id
from domain.messages import CancelCommand, Command
from persistence.config.project import cli_program_name
from persistence.dead_letters.store import (
    DEAD_LETTER_KIND_CANCELLED,
    PUBLICATION_PROPERTY,
    DeadLetterView,
)
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import FROM_SENDER
from schemas.errors import Undecodable
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.dispatch import noop_heartbeat
from worker.operations.foreign_events import stored_foreign_event, translate_for_replay
from worker.processing.crash_probe import find_crashing_messages
from worker.processing.decisions import RESERVED_COMMAND_ID_REASON
from worker.processing.decoding import (
    FAILURE_KIND_CRASH,
    CommandDecoder,
    DecodedMessage,
    inspect_message,
)
from worker.processing.headers import read_schema_version
from worker.processing.translation import EventTranslator
from worker.relay.unsendable import is_outgoing, publication_in
from worker.runtime.exceptions import NotReplayable

# The project's code may end the process on the messages of these dead letters, or hang. A consumer
# has survived decoding those of the other kinds.
UNSAFE_DEAD_LETTER_KINDS = (FAILURE_KIND_CRASH, DEAD_LETTER_KIND_CANCELLED)


def decode_stored_command(component: Component, command: StoredCommand) -> DecodedMessage:
    """Decode a stored command as a consumer of this release would."""
    decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
    return decoder.decode(message_from_stored_command(command))


def upcast_body(component: Component, stored: StoredCommand) -> bytes:
    """Return a stored command's JSON in its newest version, or else as it is."""
    command = decode_old_version(component, stored)
    if command is None:
        return stored.body
    _, _, body = component.codec.encode(command)
    return body.encode()


def needs_upcaster(component: Component, message: ReceivedMessage) -> bool:
    version = read_schema_version(message.headers)
    return component.codec.has_upcaster(message.type or "", version or 0)


def decode_old_version(component: Component, stored: StoredCommand) -> Command | None:
    """Decode a command that needs an upcaster. Return None for any other, or if that fails.

    Only the project's upcasters know the old names of the fields. They may end the process or hang,
    so a child process tries them first.
    """
    message = message_from_stored_command(stored)
    if not needs_upcaster(component, message):
        return None
    decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
    if find_crashing_messages([message], decoder.decode, noop_heartbeat):
        return None
    return decoder.decode(message).command


def _inspect_stored_command(component: Component, command: StoredCommand) -> DecodedMessage:
    return inspect_message(component, message_from_stored_command(command))


def decode_for_replay(component: Component, letter: DeadLetterView) -> DecodedMessage | None:
    """Return the command in a dead letter, or None if it holds an unsendable message.

    A foreign event is translated again. If its subscription's function returns None, the result
    has neither a command nor an error. A command that was cancelled or has crashed is only
    inspected: the consumer decodes it, and counts the crash if there is one.

    Raises:
        NotReplayable: The body is truncated or undecodable, its sender may not send it, or it is
            an event that no subscription matches.
    """
    if letter.kind in UNSAFE_DEAD_LETTER_KINDS:
        return _read_for_replay(component, letter, _inspect_stored_command)
    return _read_for_replay(component, letter, decode_stored_command)


def decode_correction(component: Component, letter: DeadLetterView) -> DecodedMessage | None:
    """Decode a dead letter with a corrected body as `decode_for_replay` does, but always fully."""
    return _read_for_replay(component, letter, decode_stored_command)


def _read_for_replay(
    component: Component,
    letter: DeadLetterView,
    read: Callable[[Component, StoredCommand], DecodedMessage],
) -> DecodedMessage | None:
    max_bytes = component.settings.max_body_bytes
    if letter.body_bytes > max_bytes and not is_outgoing(letter.properties):
        raise NotReplayable(
            f"It still cannot be read (too-large): The body has {letter.body_bytes} bytes. Raise"
            " MAX_MESSAGE_BYTES, also for the consumer."
        )
    event = stored_foreign_event(letter)
    if event is not None:
        if not letter.is_whole:
            raise NotReplayable(
                "Only the beginning of its event was kept. Raise MAX_MESSAGE_BYTES, have its"
                " publisher repeat it, and purge this dead letter; or replay it with a corrected"
                " body."
            )
        if letter.kind == FAILURE_KIND_CRASH:
            _require_harmless_translation(component, event)
        return translate_for_replay(component, event)
    if not letter.is_whole:
        raise NotReplayable(
            "Only the beginning of its body was kept; its sender must send it anew,"
            " under another command_id."
        )
    if PUBLICATION_PROPERTY in letter.properties:
        publication_in(component, letter)  # A dry run must raise the errors of a replay.
    if is_outgoing(letter.properties):
        return None
    decoded = read(component, StoredCommand(letter.body, letter.properties))
    if decoded.message.is_foreign_event:  # An edited export can have only some of the headers.
        raise NotReplayable("It is marked as an event, but lacks its exchange or routing key.")
    if decoded.is_event:  # An old dead letter may have an event in place of a command.
        raise NotReplayable("It is an event of some component, not a command.")
    _check_sender_is_allowed(component, letter, decoded)
    fault = decoded.error
    if isinstance(fault, Undecodable):
        raise NotReplayable(f"It still cannot be read ({fault.kind}): {fault.reason}")
    if decoded.command_id is None:
        raise NotReplayable("It has no valid command_id.")
    return decoded


def _require_harmless_translation(component: Component, event: ReceivedMessage) -> None:
    if find_crashing_messages([event], EventTranslator(component).decode, noop_heartbeat):
        raise NotReplayable("Translating its event still crashes or hangs the process.")


def _check_sender_is_allowed(
    component: Component, letter: DeadLetterView, decoded: DecodedMessage
) -> None:
    """Raise `NotReplayable` if the original sender is not allowed to send this command."""
    if decoded.message.origin is not FROM_SENDER:
        return  # The component has sent it to itself.
    message_type = decoded.message.type or ""
    if message_type in component.codec.internal_command_types:
        raise NotReplayable(f"It came from a sender, but {message_type} is an internal command.")
    if decoded.command_id and is_derived_command_id(decoded.command_id):
        raise NotReplayable(f"It came from a sender. {RESERVED_COMMAND_ID_REASON}")
    user = decoded.message.user_id
    if letter.kind == SENDER_NOT_ALLOWED_ERROR_CODE and message_type == CancelCommand.__name__:
        remedy = f"Use `{cli_program_name()} waiting cancel` yourself."
        raise NotReplayable(f"Its sender may not cancel that command. {remedy}")
    refusal = component.why_not_allowed(message_type, user)
    # An old dead letter of a retried command may lack its user.
    user_was_lost = not user and len(letter.attempts) >= 2
    if refusal and not user_was_lost:
        remedy = "Name the user in ALLOWED_SENDERS, or send the command yourself."
        raise NotReplayable(f"Its sender may not send it: {refusal} {remedy}")
