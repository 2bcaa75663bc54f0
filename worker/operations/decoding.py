"""Dead letters: read by today's decoder, written as lines of JSON, and corrected."""

from collections.abc import Hashable

from domain.messages import CancelCommand
from persistence.config.project import program
from persistence.messages.dead_letters import DeadLetterView
from persistence.messages.outbox import StoredCommand
from schemas.message import Undecodable
from worker.amqp.wire import from_store
from worker.component import Component
from worker.consumer.decoding import Decoded, Decoder
from worker.relay.unsendable import SENT_AS
from worker.runtime.exceptions import NotReplayable
from worker.settings import NOT_ALLOWED


def read_stored(component: Component, command: StoredCommand) -> Decoded:
    """Read a command as the consumers would, who may read more than a release before could."""
    decoder = Decoder(component.codec, component.settings.max_message_bytes)
    return decoder.decode(from_store(command))


def read_letter(component: Component, letter: DeadLetterView) -> Decoded | None:
    """Return the command, None for an event or a reply. Raises `NotReplayable` for all else."""
    if not letter.is_whole:
        raise NotReplayable(
            "Only the beginning of its body was kept; its sender must send it anew,"
            " under another command_id."
        )
    if SENT_AS in letter.properties:
        return None
    result = read_stored(component, StoredCommand(letter.body, letter.properties))
    type, user = result.message.type or "", result.message.user_id
    if result.is_event:  # which a release before took for a command
        raise NotReplayable("It is an event of some component, and no command.")
    if letter.kind == NOT_ALLOWED and type == CancelCommand.__name__:
        way_out = f"Use `{program()} waiting cancel` yourself."
        raise NotReplayable(f"Its sender may not cancel that command. {way_out}")
    why = component.why_not_allowed(type, user)
    # Earlier releases have kept no user of a command that they had tried again.
    if why and (user or len(letter.attempts) < 2):
        way_out = "Name the user in ALLOWED_SENDERS, or send the command yourself."
        raise NotReplayable(f"Its sender may not send it: {why} {way_out}")
    if isinstance(result.fault, Undecodable):
        raise NotReplayable(f"It still cannot be read ({result.fault.kind}): {result.fault.reason}")
    return result


def owner_of(component: Component, letter: DeadLetterView) -> Hashable:
    """Return whose letter it is: those of one aggregate shall keep their order."""
    try:
        received = read_letter(component, letter)
    except NotReplayable:
        return letter.id
    if received is None:
        return letter.properties.get("aggregate_id") or letter.id
    owner = component.owner(received.command)
    return (owner.name, component.aggregate_id(received.command)) if owner else letter.id
