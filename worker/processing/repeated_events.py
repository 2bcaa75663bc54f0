"""Decides whether a foreign event gets another chance when its publisher repeats it."""

from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED, DEAD_LETTER_KIND_REJECTED
from persistence.inbox.results import FAILED
from persistence.inbox.store import Inbox, InboxEntry
from persistence.waiting.kinds import FromEvent
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.processing.decoding import FAILURE_KIND_TOO_LARGE, DecodedMessage


def replaces_failed_event(
    item: DecodedMessage, entry: InboxEntry, inbox: Inbox, codec: MessageCodec
) -> bool:
    """Tell whether a message counts as new, because the earlier copy never became a command.

    A copy that fails in the same way remains a duplicate, and so causes no second dead letter.
    """
    if entry.status != FAILED or item.row or not isinstance(item.message.origin, FromEvent):
        return False
    outcome = inbox.outcome(entry)
    if outcome is None:  # It was erased.
        return False
    failure = parse_json_body(outcome.body.encode())
    kind = failure["code"]
    if not _is_failure_of_event(kind, failure["command_type"], codec):
        return False
    has_same_kind = isinstance(item.error, Undecodable) and item.error.kind == kind
    return not (has_same_kind and item.digest == entry.digest)


def _is_failure_of_event(kind: str, type_: str, codec: MessageCodec) -> bool:
    """Tell the failure of an event from that of its command, which only a replay may repeat."""
    if kind in (DEAD_LETTER_KIND_CANCELLED, DEAD_LETTER_KIND_REJECTED):
        return False
    is_command = type_ in codec.internal_command_types or type_ in codec.command_types()
    # An event may have the name of a command. If it was too large, no replay can apply it.
    return not is_command or kind == FAILURE_KIND_TOO_LARGE
