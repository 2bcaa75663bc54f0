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
    LEDGER = "ledger"  # looks the command up in a table, and adds it


class Rejections(StrEnum):
    NONE = "none"
    AFTER_READ = "after a read"  # of the entity, and of the ledger
    AFTER_WRITE = "after a write"  # to the ledger


class HandlerCase(NamedTuple):
    handler: Handler
    rejections: Rejections

    @property
    def for_peer(self) -> "HandlerCase":
        """The same work for dramatiq, which has only one way to write a projection."""
        if self.handler is Handler.PROJECTION_BY_SESSION:
            return self._replace(handler=Handler.PROJECTION)
        return self

    def rejects(self, value: str) -> bool:
        """Tell whether the command with this value is rejected."""
        return self.rejections is not Rejections.NONE and number_of(value) % REJECTION_INTERVAL == 1


HANDLER_CASES = (
    *(
        HandlerCase(each, when)
        for each in Handler
        for when in (Rejections.NONE, Rejections.AFTER_READ)
    ),
    HandlerCase(Handler.LEDGER, Rejections.AFTER_WRITE),
)


def number_of(value: str) -> int:
    """Return the position of a command in the workload, with which its value begins."""
    return int(value.partition(" ")[0])


def product_of(number: int) -> str:
    return f"product {number % LINE_COUNT}"
