"""Cuts the history of an aggregate into pages, from the newest commands to the oldest.

A page is named by the positions at which it starts, so new commands do not shift it.
"""

import re
from datetime import timedelta
from typing import NamedTuple
from uuid import UUID

from persistence.inbox.encoding import Subject
from persistence.inbox.history import FIRST_POSITION, LAST_POSITION, HistoryReader, Position
from worker.runtime.exceptions import InvalidInput

_MICROSECOND = timedelta(microseconds=1)
_LATEST_PAGE_NAME = "latest"
# With 17 digits, the time is before the year 3200.
_POSITION_PATTERN = r"(\d{1,17})\.(\d{1,20})\.([0-9a-f]{32})"
_PAGE_NAME_PATTERN = re.compile(f"{_POSITION_PATTERN}-{_POSITION_PATTERN}", re.ASCII)


class PageStart(NamedTuple):
    """The newest positions that a page may have.

    Attributes:
        ended: That of ended commands.
        waiting: That of waiting commands. It lags behind if a page had no room for all of them.
    """

    ended: Position
    waiting: Position

    @property
    def name(self) -> str:
        """The text that `parse_page_name` reads."""
        if self == LATEST_PAGE:
            return _LATEST_PAGE_NAME
        return "-".join(map(_format_position, self))


LATEST_PAGE = PageStart(LAST_POSITION, LAST_POSITION)


class Page(NamedTuple):
    """The commands of a page, the newest first, and the start of the next older page, if any."""

    start: PageStart
    ended: list[Position]
    waiting: list[Position]
    older: PageStart | None

    @property
    def has_older_ended(self) -> bool:
        return self.older is not None and self.older.ended != FIRST_POSITION


class Pager:
    """Finds the pages of one history. Each has up to `limit` ended and `limit` waiting commands."""

    def __init__(self, inbox: HistoryReader, subject: Subject, limit: int) -> None:
        self._inbox = inbox
        self._subject = subject
        self._limit = limit

    def read(self, start: PageStart) -> Page:
        """Return a page: its ended commands, and those that began to wait in their period."""
        limit = self._limit
        ended = self._inbox.ended_until(self._subject, start.ended, limit + 1)
        has_older_ended = len(ended) > limit
        oldest = ended[limit - 1] if has_older_ended else FIRST_POSITION
        waiting = self._inbox.waiting_between(self._subject, oldest.at, start.waiting, limit + 1)
        next_ended = ended[limit] if has_older_ended else FIRST_POSITION
        if len(waiting) > limit:
            older = PageStart(next_ended, waiting[limit])
        elif has_older_ended:
            older = PageStart(next_ended, min(start.waiting, _waiting_before(oldest)))
        else:
            older = None
        return Page(start, ended[:limit], waiting[:limit], older)

    def newer_than(self, start: PageStart) -> PageStart | None:
        """Return the start of the page that has the next newer ended commands, if there is one."""
        if start == LATEST_PAGE:
            return None
        newer = self._inbox.ended_after(self._subject, start.ended, self._limit + 1)
        if len(newer) <= self._limit:
            return LATEST_PAGE
        return PageStart(newer[-2], _waiting_before(newer[-1]))

    def around_ended(self, position: Position) -> PageStart:
        """Return the latest page if it has this ended command, or else one that centres it."""
        newer = self._inbox.ended_after(self._subject, position, self._limit)
        if len(newer) < self._limit:
            return LATEST_PAGE
        middle = self._limit // 2
        return PageStart([position, *newer][middle], _waiting_before(newer[middle]))

    def around_waiting(self, position: Position) -> PageStart:
        """Return the latest page if it has this waiting command, or else one that starts there."""
        if position in self.read(LATEST_PAGE).waiting:
            return LATEST_PAGE
        # The command that has caused it has the same time, and a higher rank.
        after_batch = FIRST_POSITION._replace(at=position.at + _MICROSECOND)
        return PageStart(after_batch, position)


def parse_page_name(name: str) -> PageStart:
    """Return the start of the page with this name. Raise `InvalidInput` if it is no such name."""
    if name == _LATEST_PAGE_NAME:
        return LATEST_PAGE
    match = _PAGE_NAME_PATTERN.fullmatch(name)
    if match is None:
        raise InvalidInput("There is no such page. Give one that the history has named.")
    parts = match.groups()
    return PageStart(_parse_position(*parts[:3]), _parse_position(*parts[3:]))


def _waiting_before(position: Position) -> Position:
    """Return a position after all waiting commands of earlier batches, which have the rank 0."""
    return Position(position.at - _MICROSECOND, 1, UUID(int=0))


def _format_position(position: Position) -> str:
    microseconds = (position.at - FIRST_POSITION.at) // _MICROSECOND
    return f"{microseconds}.{position.rank}.{position.command_id.hex}"


def _parse_position(microseconds: str, rank: str, command_id: str) -> Position:
    at = FIRST_POSITION.at + int(microseconds) * _MICROSECOND
    return Position(at, int(rank), UUID(command_id))
