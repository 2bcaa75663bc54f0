"""The inbox: the known commands, so that each takes effect once, even if it is repeated."""

from collections.abc import Iterable
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import Executable, Select, bindparam, cast, null, select, union_all

from domain.ids import AggregateId
from persistence.engine.bulk import TableRows
from persistence.engine.database import Transaction
from persistence.engine.errors import ConcurrentWrite
from persistence.engine.queries import (
    ColumnInListCondition,
    select_filtered_by_component,
    uuid_sort_key,
)
from persistence.stored_messages import OutgoingMessage
from persistence.tables import inbox

_INBOX_PRIMARY_KEY_NAMES = [column.name for column in inbox.primary_key]


class InboxEntry(NamedTuple):
    """The inbox row of one command: how it ended, or which attempt it waits for.

    `Inbox.read` leaves out the outcome, which can be large; `Inbox.outcome` returns it.
    The aggregate's id and type are kept with an outcome whose headers lack them, for searches.
    `cause_id` is kept with the outcome of a follow-up: it is the command that has caused it.
    `schedule` and `planned_at` are kept with the outcome of a schedule's run.
    `exchange` and `routing_key` are kept with the outcome of a foreign event's command.
    """

    command_id: UUID
    digest: str
    status: str
    attempt: int
    outcome: OutgoingMessage | None = None
    aggregate_id: AggregateId | None = None
    cause_id: UUID | None = None
    aggregate_type: str | None = None
    schedule: str | None = None
    planned_at: datetime | None = None
    exchange: str | None = None
    routing_key: str | None = None


class Inbox:
    """The inbox entries that one transaction has read or recorded."""

    def __init__(self, transaction: Transaction, component_name: str) -> None:
        self._transaction = transaction
        self._component_name = component_name
        self._entries: dict[UUID, InboxEntry] = {}
        # The status and the attempt of each entry, as the table had them.
        self._state_when_read: dict[UUID, tuple[str, int]] = {}
        self._recorded: set[UUID] = set()

    def read(self, command_ids: Iterable[UUID]) -> None:
        """Load the inbox entries of these commands into the transaction's cache."""
        parameters = {"component": self._component_name, "ids": list(command_ids)}
        self._cache_entries_from_rows(
            self._transaction.read(_SELECT_INBOX_ENTRIES_BY_ID, parameters)
        )

    def stored_ids_among(self, command_ids: Iterable[UUID]) -> set[UUID]:
        """Return those of these command ids that the table has, without caching their entries."""
        parameters = {"component": self._component_name, "ids": list(command_ids)}
        rows = self._transaction.read(_SELECT_INBOX_ENTRIES_BY_ID, parameters)
        return {row.command_id for row in rows}

    def read_together_with(
        self, command_ids: Iterable[UUID], select_keys: Select[Any], parameters: dict[str, Any]
    ) -> set[UUID]:
        """Do as `read` does, and return the result of a query for UUIDs in the same round trip."""
        own_parameters = {"component": self._component_name, "ids": list(command_ids)}
        rows = self._transaction.read(_select_entries_and(select_keys), parameters | own_parameters)
        self._cache_entries_from_rows(row for row in rows if row.status is not None)
        return {row.command_id for row in rows if row.status is None}

    def _cache_entries_from_rows(self, rows: Iterable[Any]) -> None:
        for command_id, digest, status, attempt in rows:
            self._entries[command_id] = InboxEntry(command_id, digest, status, attempt)
            self._state_when_read[command_id] = status, attempt

    def get(self, command_id: UUID | None) -> InboxEntry | None:
        """Return an entry that this transaction has read or recorded, without a query."""
        return self._entries.get(command_id) if command_id else None

    def outcome(self, entry: InboxEntry) -> OutgoingMessage | None:
        """Return a command's outcome from the inbox. Raise `ConcurrentWrite` if its row changed."""
        if entry.outcome or entry.command_id in self._recorded:
            return entry.outcome
        rows = self._transaction.read(
            _SELECT_COMMAND_OUTCOME, {"component": self._component_name, **entry._asdict()}
        )
        if not rows:
            raise ConcurrentWrite("Another transaction has changed a command of this batch.")
        outcome = rows[0].outcome and OutgoingMessage.from_stored(rows[0].outcome)
        # For the next call. This takes no more memory, because the caller keeps the outcome too.
        self._entries[entry.command_id] = entry._replace(outcome=outcome)
        return outcome

    def record(self, entry: InboxEntry) -> None:
        self._recorded.add(entry.command_id)
        self._entries[entry.command_id] = entry

    @property
    def pending_inserts(self) -> TableRows:
        return TableRows(
            inbox, self._build_rows_to_write(self._recorded.difference(self._state_when_read))
        )

    @property
    def pending_updates(self) -> TableRows:
        """The inbox rows to update, each on condition that it is unchanged since it was read.

        Two consumers can have the same retry if a connection is lost during a slow handler. Only
        the first may settle the attempt; the second is rolled back.
        """
        rows = self._build_rows_to_write(self._recorded.intersection(self._state_when_read))
        for row in rows:
            row["was_status"], row["was_attempt"] = self._state_when_read[row["command_id"]]
        return TableRows(inbox, rows, (*_INBOX_PRIMARY_KEY_NAMES, "was_status", "was_attempt"))

    def _build_rows_to_write(self, command_ids: set[UUID]) -> list[dict[str, Any]]:
        component_name = self._component_name
        now = self._transaction.database.now()
        entries = (
            self._entries[command_id] for command_id in sorted(command_ids, key=uuid_sort_key)
        )
        return [
            {
                "component": component_name,
                "command_id": entry.command_id,
                "digest": entry.digest,
                "status": entry.status,
                "attempt": entry.attempt,
                "outcome": _outcome_as_json(entry),
                "recorded_at": now,
            }
            for entry in entries
        ]


def _outcome_as_json(entry: InboxEntry) -> dict[str, Any] | None:
    outcome = entry.outcome._asdict() if entry.outcome else None
    if outcome and entry.aggregate_id is not None:
        outcome["aggregate_id"] = str(entry.aggregate_id)
        outcome["aggregate_type"] = entry.aggregate_type
    if outcome and entry.cause_id:
        outcome["cause_id"] = str(entry.cause_id)
    if outcome and entry.planned_at:
        outcome |= {"schedule": entry.schedule, "planned_at": entry.planned_at.isoformat()}
    if outcome and entry.exchange is not None:
        outcome |= {"exchange": entry.exchange, "routing_key": entry.routing_key}
    return outcome


# Built once, because that takes longer than to run them.
_SELECT_COMMAND_OUTCOME = select(inbox.c.outcome).where(
    *(inbox.c[name] == bindparam(name) for name in (*_INBOX_PRIMARY_KEY_NAMES, "status", "attempt"))
)
_inbox_entry_columns = [inbox.c[name] for name in ("command_id", "digest", "status", "attempt")]
_SELECT_INBOX_ENTRIES_BY_ID = select_filtered_by_component(inbox, *_inbox_entry_columns).where(
    ColumnInListCondition(inbox.c.command_id)
)


@cache
def _select_entries_and(select_keys: Select[Any]) -> Executable:
    nulls = (cast(null(), column.type).label(column.name) for column in _inbox_entry_columns[1:])
    return union_all(_SELECT_INBOX_ENTRIES_BY_ID, select_keys.add_columns(*nulls))
