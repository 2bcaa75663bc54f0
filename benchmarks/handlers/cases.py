"""The work of each handler, and which commands it rejects. dramatiq imports this, too."""

from enum import StrEnum
from typing import NamedTuple

LINE_COUNT = 10
REJECTION_INTERVAL = 50  # So 2% of the commands are rejected.
RARE_INTERVAL = 100
# One command has this value, and an entity too. Its rejection shows that the rule was checked.
TAKEN_VALUE = "7 is taken"
ADD_TO_TOTAL_SQL = "UPDATE totals SET amount = amount + :amount WHERE entity_id = :id"


class Handler(StrEnum):
    """What a handler does besides storing the command's value in the entity's row."""

    PLAIN = "plain"
    DEFAULT = "column with a default"  # Its `Table` declares one, so the ORM loads and writes it.
    LIST = "list"  # replaces one of ten value objects in a column
    CHILD_ROWS = "child rows"  # replaces one of ten rows
    CHILD_ROWS_OF_ONE = "child rows of one aggregate"  # which gets all commands
    PROJECTION = "projection by insert"  # A listener adds a row.
    PROJECTION_BY_SESSION = "projection by session"
    LEDGER = "ledger by insert"  # looks the command up in a table, and adds it
    LEDGER_BY_SESSION = "ledger by session"  # and builds both statements for each command
    LEDGER_AGGREGATE = "ledger as an aggregate"  # a private one, which the command names
    RULE = "rule by a query"  # asks the entities' table whether the value is taken
    SQL_TEXT = "SQL text"  # adds to the entity's total in another table
    ORM_OBJECTS = "ORM objects"  # loads that total, and changes it
    TRIGGER = "trigger"  # The database adds a row to an audit.
    RARE_SQL_TEXT = "SQL text in 1 of 100"  # The others are plain, and of another type.


WITH_CHILD_ROWS = (Handler.CHILD_ROWS, Handler.CHILD_ROWS_OF_ONE)
_WITH_REJECTIONS = (
    Handler.PLAIN,
    Handler.LIST,
    Handler.CHILD_ROWS,
    Handler.PROJECTION,
    Handler.PROJECTION_BY_SESSION,
    Handler.LEDGER,
    Handler.LEDGER_BY_SESSION,
)
_HANDLERS_OF_PEER = {
    Handler.DEFAULT: Handler.PLAIN,
    Handler.PROJECTION_BY_SESSION: Handler.PROJECTION,
    Handler.LEDGER_BY_SESSION: Handler.LEDGER,
    Handler.LEDGER_AGGREGATE: Handler.LEDGER,
}


class Rejections(StrEnum):
    NONE = "none"
    AFTER_READ = "after a read"  # of the entity, and of the ledger
    AFTER_WRITE = "after a write"  # to the ledger


class HandlerCase(NamedTuple):
    handler: Handler
    rejections: Rejections = Rejections.NONE

    @property
    def for_peer(self) -> HandlerCase:
        """The same work for dramatiq, which has only one way to add or write a row."""
        return self._replace(handler=_HANDLERS_OF_PEER.get(self.handler, self.handler))

    def rejects(self, value: str) -> bool:
        """Tell whether the command with this value is rejected."""
        return self.rejections is not Rejections.NONE and number_of(value) % REJECTION_INTERVAL == 1

    def adds_to_total(self, value: str) -> bool:
        """Tell whether the command with this value changes the table `totals`."""
        if self.handler is Handler.RARE_SQL_TEXT:
            return number_of(value) % RARE_INTERVAL == RARE_INTERVAL // 2
        return self.handler in (Handler.SQL_TEXT, Handler.ORM_OBJECTS)


PLAIN_CASE = HandlerCase(Handler.PLAIN)
HANDLER_CASES = (
    *(HandlerCase(each) for each in Handler),
    *(HandlerCase(each, Rejections.AFTER_READ) for each in _WITH_REJECTIONS),
    HandlerCase(Handler.LEDGER_BY_SESSION, Rejections.AFTER_WRITE),
)


def number_of(value: str) -> int:
    """Return the position of a command in the workload, with which its value begins."""
    return int(value.partition(" ")[0])


def product_of(number: int) -> str:
    return f"product {number % LINE_COUNT}"
