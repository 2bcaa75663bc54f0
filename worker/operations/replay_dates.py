"""Decide whether the command of a dead letter still has to wait for its date."""

from datetime import datetime

from persistence.dead_letters.store import (
    DEAD_LETTER_KIND_CANCELLED,
    DEAD_LETTER_KIND_WRONG_SHARD,
    DeadLetterView,
)
from schemas.errors import Undecodable
from worker.component import Component
from worker.processing.decoding import DecodedMessage
from worker.processing.headers import read_delivery_time
from worker.processing.ownership import describe_foreign_reference
from worker.runtime.exceptions import NotReplayable


def future_date(
    component: Component, letter: DeadLetterView, decoded: DecodedMessage
) -> datetime | None:
    """Return the date for which a replayed command waits; None if it is due at once.

    Raises:
        NotReplayable: The date is invalid, or the command would wait for it on the wrong shard.
    """
    if _has_waited(letter, decoded):
        return None
    try:
        # A command that has never waited became a dead letter when it arrived.
        date = read_delivery_time(decoded.message.command_headers, letter.died_at)
    except Undecodable as fault:
        raise NotReplayable(
            f"Its date is invalid ({fault.reason.rstrip('.')}); its sender must send it anew,"
            " under another command_id."
        ) from fault
    if date is None or date <= component.database.now():
        return None
    if decoded.command and (foreign := describe_foreign_reference(component, decoded.command)):
        raise NotReplayable(f"It names {foreign}. See docs/how-to/shards.md.")
    return date


def describe_dated_commands(count: int) -> str:
    """Return the remark on a replay of which `count` commands keep their date."""
    return f"Commands that will wait for a date in the future: {count:,}."


def _has_waited(letter: DeadLetterView, decoded: DecodedMessage) -> bool:
    """Tell whether a command's wait is over: its date has come, or it was moved or cancelled."""
    if letter.kind == DEAD_LETTER_KIND_WRONG_SHARD:
        return False  # It may have been replayed there without regard to its date.
    return decoded.message.retry_headers.has_waited or letter.kind == DEAD_LETTER_KIND_CANCELLED
