"""The statements with which the relay reads and deletes the rows of the outbox."""

from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import Refused, driver_errors
from persistence.engine.queries import OneOf, first_rows, own
from persistence.messages.outbox import EVENT, REPLY, OutgoingMessage
from persistence.tables import outbox


class OutboxRow(NamedTuple):
    id: int
    reply_to: str | None
    aggregate_id: UUID | None
    message: OutgoingMessage

    @property
    def headers(self) -> dict[str, Any]:
        """Return the headers; none if somebody has written another value to the column."""
        value: object = self.message.headers
        return value if isinstance(value, dict) else {}


def _oldest_rows(is_of_kind: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Select the fields of `OutboxRow`, in their order, of the first rows above a mark."""
    query = first_rows(outbox, outbox.c.id, is_of_kind, outbox.c.id > sa.bindparam("mark"))
    names = "id", "reply_to", "aggregate_id", *OutgoingMessage._fields
    return query.with_only_columns(*(query.selected_columns[name] for name in names))


OLDEST = {
    EVENT: _oldest_rows(outbox.c.reply_to.is_(None)),
    REPLY: _oldest_rows(outbox.c.reply_to.is_not(None)),
}
LOWEST = own(outbox, sa.func.min(outbox.c.id))
_removal = outbox.delete().where(OneOf(outbox.c.id))
WRITING = sa.text(
    "SELECT virtualtransaction FROM pg_locks WHERE relation = CAST('outbox' AS regclass)"
    " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
    " AND mode = 'RowExclusiveLock'"
)


def require_relaying(database: Database, component: str) -> None:
    """Raise a `PersistenceError` unless what a relay would publish next could be removed now."""
    parameters = {"component": component, "limit": 1000, "mark": 0}
    with driver_errors(), database.engine.connect() as connection:
        for waiting in OLDEST.values():
            ids = set(connection.scalars(waiting, parameters))
            connection.execute(_removal, {"ids": ids})
            # Another relay may remove them, too; so what counts is whether any is still there.
            if remaining := ids.intersection(connection.scalars(waiting, parameters)):
                raise Refused(f"{len(remaining)} rows of outbox stay where they are deleted.")
        connection.rollback()
