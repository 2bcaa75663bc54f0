"""The outbox: events and replies are stored until the relay has published and deleted them."""

from collections.abc import Sequence
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.bulk import InsertBuffer, Notification, check_affected_row_count
from persistence.engine.database import Database
from persistence.engine.errors import StatementRefused, translate_driver_errors
from persistence.engine.queries import (
    ColumnInListCondition,
    select_filtered_by_component,
    select_size_limited_first_page,
)
from persistence.outbox.routes import SELECT_EXCHANGE_MISSING_AT
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox

# The kinds of messages that the relay publishes.
MESSAGE_KIND_EVENT = "event"
MESSAGE_KIND_REPLY = "reply"
MESSAGE_KIND_RETRY = "retry"  # in metrics: a waiting command


def relay_lock_and_channel_name(component_name: str) -> str:
    """Return the name of the relay's lock, and of the notifications that wake it."""
    return f"{component_name}.outbox"


class Outbox(InsertBuffer):
    """The messages that one transaction adds to the outbox."""

    _table = outbox

    @property
    def kinds(self) -> set[str]:
        return {
            MESSAGE_KIND_EVENT if row["reply_to"] is None else MESSAGE_KIND_REPLY
            for row in self._rows
        }

    @property
    def notifications(self) -> list[Notification]:
        """The notification that wakes the relay, if there is anything to publish."""
        channel = relay_lock_and_channel_name(self._component_name)
        return [Notification(channel, " ".join(self.kinds))] if self._rows else []

    def add(
        self,
        message: OutgoingMessage,
        *,
        reply_to: str | None = None,
        aggregate_id: UUID | None = None,
    ) -> None:
        type_, body, message_id, correlation_id, timestamp, headers = message
        row = {
            "component": self._component_name,
            "reply_to": reply_to,
            "aggregate_id": aggregate_id,
            "type": type_,
            "body": body,
            "message_id": message_id,
            "correlation_id": correlation_id,
            "timestamp": timestamp,
            "headers": headers,
        }
        self._rows.append(row)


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


def _select_oldest_outbox_rows(is_of_kind: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Build a SELECT of the oldest outbox events or replies with an id above the `mark` value.

    The last column tells when the event exchange was missing, which saves the relay a round trip.
    """
    query = select_size_limited_first_page(
        outbox, outbox.c.id, is_of_kind, outbox.c.id > sa.bindparam("mark")
    )
    names = "id", "reply_to", "aggregate_id", *OutgoingMessage._fields
    missing_at = SELECT_EXCHANGE_MISSING_AT.label("exchange_missing_at")
    return query.with_only_columns(*(query.selected_columns[name] for name in names), missing_at)


SELECT_OLDEST_OUTBOX_ROWS_BY_KIND = {
    MESSAGE_KIND_EVENT: _select_oldest_outbox_rows(outbox.c.reply_to.is_(None)),
    MESSAGE_KIND_REPLY: _select_oldest_outbox_rows(outbox.c.reply_to.is_not(None)),
}
SELECT_LOWEST_OUTBOX_ID = select_filtered_by_component(outbox, sa.func.min(outbox.c.id))
DELETE_OUTBOX_ROWS_BY_ID = outbox.delete().where(ColumnInListCondition(outbox.c.id))


class UnsentReplies:
    """Tells whether a reply of one type is still in the outbox.

    A search reads all replies. So it remembers the ids that it finds, and asks for those first.
    """

    def __init__(self, database: Database, component_name: str, type_: str) -> None:
        self._database = database
        self._query = sa.select(outbox.c.id, outbox.c.reply_to, outbox.c.correlation_id).where(
            outbox.c.component == component_name,
            outbox.c.reply_to.is_not(None),
            outbox.c.type == type_,
        )
        self._ids: dict[tuple[str, str], int] = {}  # by the queue and the correlation id

    def include(self, queue: str, correlation_id: str) -> bool:
        """Tell whether there is such a reply. Raises `PersistenceError`."""
        key = queue, correlation_id
        if key in self._ids and key in self._find(outbox.c.id == self._ids[key]):
            return True
        self._ids = self._find()
        return key in self._ids

    def _find(self, *conditions: sa.ColumnElement[bool]) -> dict[tuple[str, str], int]:
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            rows = connection.execute(self._query.where(*conditions))
            return {(row.reply_to, row.correlation_id): row.id for row in rows}


def check_outbox_deletable(database: Database, component_name: str) -> None:
    """Check that the oldest outbox rows can be deleted, in a transaction that is rolled back.

    Raises:
        PersistenceError: The relay could not delete the rows after publishing them.
    """
    parameters = {"component": component_name, "limit": 1000, "mark": 0}
    with translate_driver_errors(), database.engine.connect() as connection:
        for select_oldest in SELECT_OLDEST_OUTBOX_ROWS_BY_KIND.values():
            ids = set(connection.scalars(select_oldest, parameters))
            connection.execute(DELETE_OUTBOX_ROWS_BY_ID, {"ids": ids})
            # Another relay may delete them too, so check for remaining rows instead of counting.
            if remaining := ids.intersection(connection.scalars(select_oldest, parameters)):
                raise StatementRefused(
                    f"{len(remaining)} rows of outbox stay where they are deleted."
                )
        connection.rollback()


def check_all_deleted(ids: Sequence[int], row_count: int) -> None:
    """Raise `StatementRefused` if `DELETE_OUTBOX_ROWS_BY_ID` has left any of these rows."""
    check_affected_row_count(outbox, len(ids), row_count)
