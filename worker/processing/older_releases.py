"""Reads the messages and digests that old releases have left behind.

Their rows are converted by migrations, but no migration reaches a queue or can compute a digest.
"""

from datetime import datetime
from hashlib import sha256
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.inbox.store import InboxEntry
from persistence.waiting.encoding import claimed_attempt_number, encode_headers, without_origin
from persistence.waiting.kinds import FromEvent, NewWaitingCommand, Reason
from schemas.digests import command_digest, digests_of_int_and_float_spellings
from schemas.json_body import parse_json_body
from worker.amqp.wire import ReceivedMessage
from worker.processing.decoding import DecodedMessage


def is_legacy_retry_message(message: ReceivedMessage) -> bool:
    """Tell whether a message looks like a retry that an older release's relay has republished."""
    return bool(claimed_attempt_number(message.headers)) and (
        message.is_stored or message.user_id is None
    )


def restore_missing_waiting_command(
    batch: Batch, item: DecodedMessage, entry: InboxEntry, list_key: UUID | None, now: datetime
) -> bool:
    """Recreate a waiting command's missing row from a duplicate message; tell if it was missing.

    The oldest relays deleted the row of an attempt when they published it.
    """
    if isinstance(item.message.origin, FromEvent):
        return False  # Those relays knew no events, and this copy may have another content.
    if batch.waiting.find(entry.command_id, entry.attempt, lock=False) is not None:
        return False
    # The copy comes from a sender, who must not mark it as a follow-up or an event.
    headers = item.message.headers
    if not item.message.is_stored:
        headers = without_origin(headers)
    command = item.message._replace(is_stored=True, headers=headers).to_stored_command(
        **encode_headers(attempt_number=entry.attempt)
    )
    new = NewWaitingCommand(command, entry.command_id, entry.attempt)
    batch.waiting.append_at(new, list_key, now, Reason.ATTEMPT)
    return True


def message_matches_stored_digest(item: DecodedMessage, stored_digest: str) -> bool:
    """Tell whether a digest in the inbox was made of the same content as this message.

    The first release computed it differently, and a sender may write 7.0 for 7 in a repeat.
    """
    if stored_digest == item.digest or item.command is None:
        return stored_digest == item.digest
    if stored_digest == sha256(item.message.body).hexdigest():  # It was too large to be parsed.
        return True
    type_ = item.message.type or ""
    content = parse_json_body(item.message.body)
    if stored_digest == command_digest(type_, content, skip_normalization=True):
        return True
    return stored_digest in digests_of_int_and_float_spellings(type_, content)
