"""The statements with which the relay reads and deletes the rows of the outbox."""

from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import StatementRefused, translate_driver_errors
from persistence.engine.queries import OneOf, select_first_page, select_for_component
from persistence.messages.models import OutgoingMessage
from persistence.messages.outbox import EVENT_KIND, REPLY_KIND
from persistence.tables import outbox


class OutboxRow(NamedTuple):
    """A message that waits in the outbox. `reply_to` is None for an event."""

    id: int
    reply_to: str | None
    aggregate_id: UUID | None
    message: OutgoingMessage

    @property
    def headers(self) -> dict[str, Any]:
        """The message's headers, or an empty dictionary if the column holds no JSON object."""
        value: object = self.message.headers
        return value if isinstance(value, dict) else {}


def _select_oldest_rows(is_of_kind: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Select the first rows above the parameter `mark`, with the columns of `OutboxRow`."""
    query = select_first_page(outbox, outbox.c.id, is_of_kind, outbox.c.id > sa.bindparam("mark"))
    names = "id", "reply_to", "aggregate_id", *OutgoingMessage._fields
    return query.with_only_columns(*(query.selected_columns[name] for name in names))


SELECT_OLDEST_BY_KIND = {
    EVENT_KIND: _select_oldest_rows(outbox.c.reply_to.is_(None)),
    REPLY_KIND: _select_oldest_rows(outbox.c.reply_to.is_not(None)),
}
SELECT_LOWEST_ID = select_for_component(outbox, sa.func.min(outbox.c.id))
DELETE_BY_IDS = outbox.delete().where(OneOf(outbox.c.id))
SELECT_OPEN_WRITERS = sa.text(
    "SELECT virtualtransaction FROM pg_locks WHERE relation = CAST('outbox' AS regclass)"
    " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
    " AND mode = 'RowExclusiveLock'"
)


def check_outbox_deletable(database: Database, component: str) -> None:
    """Check that the oldest outbox rows can be deleted, in a transaction that is rolled back.

    Raises:
        PersistenceError: The relay could not delete the rows after publishing them.
    """
    parameters = {"component": component, "limit": 1000, "mark": 0}
    with translate_driver_errors(), database.engine.connect() as connection:
        for select_oldest in SELECT_OLDEST_BY_KIND.values():
            ids = set(connection.scalars(select_oldest, parameters))
            connection.execute(DELETE_BY_IDS, {"ids": ids})
            # Another relay may delete them too, so check for remaining rows instead of counting.
            if remaining := ids.intersection(connection.scalars(select_oldest, parameters)):
                raise StatementRefused(
                    f"{len(remaining)} rows of outbox stay where they are deleted."
                )
        connection.rollback()
