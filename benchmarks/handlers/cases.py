"""The work of each handler, and which commands it rejects. dramatiq imports this, too."""

from enum import StrEnum
from typing import NamedTuple

LINE_COUNT = 10
REJECTION_INTERVAL = 50  # So 2% of the commands are rejected.


class Handler(StrEnum):
    """What a handler does besides storing the command's value in the entity's row."""

    PLAIN = "plain"
    LIST = "list"  # replaces one of ten value objects in a column
    CHILD_ROWS = "child rows"  # replaces one of ten rows
    PROJECTION = "projection by insert"  # A listener adds a row.
    PROJECTION_BY_SESSION = "projection by session"
    LEDGER = "ledger by insert"  # looks the command up in a table, and adds it
    LEDGER_BY_SESSION = "ledger by session"  # and builds both statements for each command


_HANDLERS_BY_INSERT = {
    Handler.PROJECTION_BY_SESSION: Handler.PROJECTION,
    Handler.LEDGER_BY_SESSION: Handler.LEDGER,
}


class Rejections(StrEnum):
    NONE = "none"
    AFTER_READ = "after a read"  # of the entity, and of the ledger
    AFTER_WRITE = "after a write"  # to the ledger


class HandlerCase(NamedTuple):
    handler: Handler
    rejections: Rejections

    @property
    def for_peer(self) -> "HandlerCase":
        """The same work for dramatiq, which has only one way to add a row."""
        return self._replace(handler=_HANDLERS_BY_INSERT.get(self.handler, self.handler))

    def rejects(self, value: str) -> bool:
        """Tell whether the command with this value is rejected."""
        return self.rejections is not Rejections.NONE and number_of(value) % REJECTION_INTERVAL == 1


HANDLER_CASES = (
    *(
        HandlerCase(each, when)
        for each in Handler
        for when in (Rejections.NONE, Rejections.AFTER_READ)
    ),
    HandlerCase(Handler.LEDGER_BY_SESSION, Rejections.AFTER_WRITE),
)


def number_of(value: str) -> int:
    """Return the position of a command in the workload, with which its value begins."""
    return int(value.partition(" ")[0])


def product_of(number: int) -> str:
    return f"product {number % LINE_COUNT}"
