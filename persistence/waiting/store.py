"""Stores commands that wait for a retry, a lock, a date or an earlier command (`retries`)."""

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.config.masking import mask_secrets
from persistence.engine.bulk import InsertBuffer, RowValuesByColumn, WriteStatementWithCallback
from persistence.engine.database import Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.queries import ColumnInListCondition, select_filtered_by_component
from persistence.inbox.results import RETRYING
from persistence.stored_messages import StoredCommand
from persistence.tables import NEVER_DUE_TIMESTAMP, inbox, retries
from persistence.waiting.wait_lists import make_wait_list_heads_due

# Why a command waits: for a lock, for another attempt, for its date, or behind others of its
# aggregate. worker/processing/decisions.py chooses the reason. A new one also belongs in the
# texts of worker/operations/waiting.py, in docs/reference/waiting-commands.md and in
# docs/explanation/architecture.md.
WAITS_FOR_LOCK = "lock"
WAITS_FOR_ATTEMPT = "attempt"
WAITS_FOR_DATE = "date"
WAITS_FOR_TURN = "turn"
WAITS_FOR_TASK = "task"  # It is a task, and waits for the process `worker tasks`.
WAIT_REASONS = (WAITS_FOR_LOCK, WAITS_FOR_ATTEMPT, WAITS_FOR_DATE, WAITS_FOR_TURN, WAITS_FOR_TASK)
NOTIFY_IF_DUE_WITHIN = timedelta(seconds=1)  # The consumer's polling finds later rows in time.

# Whether the command of a row waits for the attempt that the row has.
RETRY_TO_INBOX_JOIN_CONDITION = sa.and_(
    inbox.c.component == retries.c.component,
    inbox.c.command_id == retries.c.command_id,
    inbox.c.status == RETRYING,
    inbox.c.attempt == retries.c.attempt,
)
# The offset makes PostgreSQL look up each key. Else it may read all that wait, for each command.
INBOX_AWAITS_RETRY_CONDITION = sa.exists(
    sa.select(inbox.c.command_id).where(RETRY_TO_INBOX_JOIN_CONDITION).offset(0)
)
MAX_REPLY_ADDRESSES = 10  # for one command, besides that of its first sender

# The `reply_to` and `correlation_id` with which a sender asks for the outcome.
ReplyAddress = list[str | None]


class WaitingCommandRow(NamedTuple):
    """The row of a waiting command, without its message.

    The wait list of an aggregate consists of the rows with its key in `line`, ordered by `place`,
    followed by the due rows with its key in `joins`, ordered by `due_at`. The latter are called
    dated rows. One that waits for its turn, or was replayed, stays in the list if the clock steps
    back. A row with neither key is a wait list of its own. `starts` is the crash count.
    """

    id: int
    command_id: UUID | None
    attempt: int | None
    line: UUID | None
    joins: UUID | None
    place: int
    reason: str | None
    error: str | None
    starts: int
    due_at: datetime
    askers: list[ReplyAddress]

    @property
    def list_key(self) -> UUID | None:
        return self.line or self.joins

    @property
    def position(self) -> tuple[int, Any, int]:
        """The sort key that orders the commands within one wait list."""
        return (0, self.place, self.id) if self.line else (1, self.due_at, self.id)

    def is_ready(self, now: datetime) -> bool:
        """Tell whether this waiting command may run as soon as it is first in its wait list."""
        if self.due_at <= now or self.due_at == NEVER_DUE_TIMESTAMP:
            return True
        return self.reason == WAITS_FOR_LOCK and self.error is None and not self.starts


WAITING_COMMAND_COLUMNS = [retries.c[name] for name in WaitingCommandRow._fields]


def waiting_row_from_result(values: Sequence[Any]) -> WaitingCommandRow:
    """Build a `WaitingCommandRow` from a query result that begins with its columns."""
    row_id, command_id, attempt, line, joins, place, reason, error, starts, due_at = values[:10]
    askers = values[10] or []
    return WaitingCommandRow(
        row_id, command_id, attempt, line, joins, place or 0, reason, error, starts, due_at, askers
    )


def datetime_to_microseconds(moment: datetime) -> int:
    """Convert a time to Unix microseconds, which serve as a position in a wait list."""
    return int(moment.timestamp() * 1_000_000)


def due_command_notify_channel(component: str) -> str:
    """Return the name of the NOTIFY channel that tells the consumer that a command is due."""
    return f"{component}.waiting"


def due_task_notify_channel(component: str) -> str:
    """Return the name of the NOTIFY channel that tells the task processes that a task is due."""
    return f"{component}.tasks"


class RowLockResult(NamedTuple):
    """The result of locking waiting commands: their reply addresses, and rows held by others."""

    reply_addresses: dict[int, list[ReplyAddress]]
    held_by_others: set[int]


class WaitingCommandStore(InsertBuffer):
    """The changes that one transaction makes to the waiting commands."""

    _table = retries

    def __init__(self, transaction: Transaction, component: str) -> None:
        super().__init__(transaction, component)
        self._postponements: list[dict[str, Any]] = []
        self._settled: set[UUID] = set()
        self._earliest_task_due_at = NEVER_DUE_TIMESTAMP
        self._added_command_ids: set[UUID | None] = set()
        self._shortened_lines: set[UUID] = set()
        self._reply_addresses: dict[int, list[ReplyAddress]] = {}  # by row

    @property
    def next_due_at(self) -> datetime | None:
        """The earliest due time of the waiting commands that this transaction adds or changes."""
        if self._shortened_lines:
            return EARLIEST_TIME
        times = [row["due_at"] for row in self._rows] + [
            move["due"] for move in self._postponements
        ]
        return min(times, default=None)

    def add(
        self,
        command: StoredCommand,
        due_at: datetime,
        command_id: UUID | None = None,
        attempt: int | None = None,
        error: str | None = None,
        *,
        reason: str = WAITS_FOR_ATTEMPT,
        line: UUID | None = None,
        place: int | None = None,
        joins: UUID | None = None,
        starts: int = 0,
        askers: list[ReplyAddress] | None = None,
    ) -> None:
        """Store a waiting command. `WaitingCommandRow` explains the columns.

        Without a `place`, a row with a `line` becomes its last one. `error` tells why the previous
        attempt failed. With the reason `WAITS_FOR_TASK`, `due_at` is the task's own time.
        """
        if place is None:
            place = self._transaction.database.increasing_microseconds()
        self._added_command_ids.add(command_id)
        row: RowValuesByColumn = {
            "component": self._component,
            "command_id": command_id,
            "attempt": attempt,
        }
        row |= {"body": command.body, "properties": command.properties, "askers": askers or None}
        row |= {"due_at": due_at, "reason": reason, "error": error and mask_secrets(error)}
        row |= {"task_type": None, "task_due_at": None}
        if reason == WAITS_FOR_TASK:
            task_type = command.properties["type"]
            row |= {"task_type": task_type, "task_due_at": due_at, "due_at": NEVER_DUE_TIMESTAMP}
            self._earliest_task_due_at = min(self._earliest_task_due_at, due_at)
        self._rows.append(row | {"line": line, "place": place, "joins": joins, "starts": starts})

    def delete_rows_of_command(self, command_id: UUID) -> None:
        """Mark a command's waiting rows for deletion. Call this before adding its next attempt."""
        self._settled.add(command_id)
        if command_id not in self._added_command_ids:
            return  # Spares a search through the new rows, which may be many follow-ups.
        for row in [row for row in self._rows if row["command_id"] == command_id]:
            self._rows.remove(row)
            if row["line"]:
                self._shortened_lines.add(row["line"])

    def find(
        self, command_id: UUID, attempt: int, *, lock: bool = True
    ) -> tuple[WaitingCommandRow, StoredCommand] | None:
        """Find the waiting command for this id and attempt. A row not yet written has no row id."""
        for new in self._rows:
            if (new["command_id"], new["attempt"]) == (command_id, attempt):
                new["askers"] = new["askers"] or []
                values: list[Any] = [new.get(name) for name in WaitingCommandRow._fields]
                return WaitingCommandRow(*values), StoredCommand(new["body"], new["properties"])
        parameters = {"component": self._component, "command": command_id, "attempt": attempt}
        for row in self._transaction.read(
            _SELECT_WAITING_ATTEMPT_FOR_UPDATE if lock else _SELECT_WAITING_ATTEMPT, parameters
        ):
            return waiting_row_from_result(row), StoredCommand(row.body, row.properties)
        return None

    def lock(self, row_ids: Collection[int]) -> RowLockResult:
        """Lock waiting commands by row id without blocking, and report those that others hold."""
        rows = self._transaction.read(_LOCK_WAITING_COMMAND_ROWS, {"ids": list(row_ids)})
        for row_id, askers in rows:
            # The batch may share an earlier list.
            self._reply_addresses.setdefault(row_id, askers or [])
        missing = [row_id for row_id in row_ids if row_id not in self._reply_addresses]
        existing = (
            self._transaction.read(_SELECT_EXISTING_ROW_IDS, {"ids": missing}) if missing else []
        )
        return RowLockResult(self._reply_addresses, {row.id for row in existing})

    def lock_commands(self, command_ids: Collection[UUID]) -> set[UUID]:
        """Lock waiting commands by command id without blocking; return those that others hold."""
        parameters = {"own": self._component, "ids": list(command_ids)}
        rows = self._transaction.read(_SELECT_ROW_IDS_OF_COMMANDS, parameters)
        held_by_others = self.lock([row.id for row in rows]).held_by_others
        return {row.command_id for row in rows if row.id in held_by_others}

    def add_reply_address(self, command_id: UUID, attempt: int, asker: ReplyAddress) -> None:
        """Have the outcome of a waiting command sent to one more address."""
        waiting = self.find(command_id, attempt)
        if waiting is None:
            return
        row, command = waiting
        # The list is shared with the batch, which replies to it if the command ends there.
        askers = self._reply_addresses.get(row.id, row.askers)
        first = [command.properties.get(name) for name in ("reply_to", "correlation_id")]
        if asker == first or asker in askers or len(askers) >= MAX_REPLY_ADDRESSES:
            return
        askers.append(asker)
        if row.id is not None:
            with translate_driver_errors():
                self._transaction.execute(
                    _UPDATE_REPLY_ADDRESSES_STATEMENT, {"row": row.id, "addresses": askers}
                )

    def postpone(
        self, row_id: int, due_at: datetime, reason: str | None = None, error: str | None = None
    ) -> None:
        """Move a waiting command's due time to `due_at`, keeping its attempt and its position.

        A `reason` or `error` of None leaves that column unchanged.
        """
        error = error and mask_secrets(error)
        self._postponements.append(
            {"row": row_id, "due": due_at, "why": reason, "new_error": error}
        )

    @property
    def changes(self) -> list[WriteStatementWithCallback]:
        """The DELETE statement for finished waiting commands, which runs before the inserts."""
        if not self._settled:
            return []
        parameters = {"own": self._component, "ids": list(self._settled)}
        return [
            WriteStatementWithCallback(
                _DELETE_SETTLED_WAITING_COMMANDS, parameters, self._mark_wait_lists_to_advance
            )
        ]

    def _mark_wait_lists_to_advance(self, lines: Sequence[UUID | None]) -> None:
        self._shortened_lines.update(filter(None, lines))

    def write_postponements(self) -> None:
        """Write the new due times of the postponed waiting commands to the database."""
        if self._postponements:
            self._transaction.execute(_POSTPONE_WAITING_COMMAND, self._postponements)

    def advance_wait_lists(self) -> None:
        """Make the next command of each shortened wait list due; notify who has work now."""
        transaction = self._transaction
        if self._shortened_lines:
            make_wait_list_heads_due(transaction, self._component, self._shortened_lines)
        due_at = self.next_due_at
        if due_at is None:
            return
        soon = transaction.database.now() + NOTIFY_IF_DUE_WITHIN
        if due_at <= soon:
            notify_consumer_of_due_command(transaction.connection, self._component)
        if self._earliest_task_due_at <= soon:
            notify_task_processes(transaction.connection, self._component)


def notify_consumer_of_due_command(connection: sa.Connection, component: str) -> None:
    """Send a PostgreSQL NOTIFY to the consumer that a command is due. Do nothing on SQLite."""
    if connection.dialect.name == "postgresql":
        connection.execute(_PG_NOTIFY_STATEMENT, {"channel": due_command_notify_channel(component)})


def notify_task_processes(connection: sa.Connection, component: str) -> None:
    """Send a PostgreSQL NOTIFY to the task processes that a task is due. Do nothing on SQLite."""
    if connection.dialect.name == "postgresql":
        connection.execute(_PG_NOTIFY_STATEMENT, {"channel": due_task_notify_channel(component)})


_PG_NOTIFY_STATEMENT = sa.select(sa.func.pg_notify(sa.bindparam("channel"), ""))
_SELECT_WAITING_ATTEMPT = (
    select_filtered_by_component(
        retries, *WAITING_COMMAND_COLUMNS, retries.c.body, retries.c.properties
    )
    .where(retries.c.command_id == sa.bindparam("command"))
    .where(retries.c.attempt == sa.bindparam("attempt"))
    .limit(1)
)
_SELECT_WAITING_ATTEMPT_FOR_UPDATE = _SELECT_WAITING_ATTEMPT.with_for_update()
# Not by the component: without fresh statistics, PostgreSQL would read all rows that it has.
_SELECT_EXISTING_ROW_IDS = sa.select(retries.c.id).where(ColumnInListCondition(retries.c.id))
_LOCK_WAITING_COMMAND_ROWS = _SELECT_EXISTING_ROW_IDS.add_columns(retries.c.askers).with_for_update(
    skip_locked=True
)
_SELECT_ROW_IDS_OF_COMMANDS = sa.select(retries.c.id, retries.c.command_id).where(
    retries.c.component == sa.bindparam("own"), ColumnInListCondition(retries.c.command_id)
)
# In updates and deletions, no parameter may have the name of a column.
_UPDATE_WAITING_COMMAND_BY_ID = retries.update().where(retries.c.id == sa.bindparam("row"))
_POSTPONE_WAITING_COMMAND = _UPDATE_WAITING_COMMAND_BY_ID.values(
    due_at=sa.bindparam("due", type_=Timestamp),
    reason=sa.func.coalesce(sa.bindparam("why", type_=sa.Text), retries.c.reason),
    error=sa.func.coalesce(sa.bindparam("new_error", type_=sa.Text), retries.c.error),
)
_UPDATE_REPLY_ADDRESSES_STATEMENT = _UPDATE_WAITING_COMMAND_BY_ID.values(
    askers=sa.bindparam("addresses", type_=retries.c.askers.type)
)
_DELETE_SETTLED_WAITING_COMMANDS = (
    retries.delete()
    .where(retries.c.component == sa.bindparam("own"), ColumnInListCondition(retries.c.command_id))
    .returning(retries.c.line)
)
