"""The changes that one transaction makes to waiting commands: store, lock, postpone, delete."""

from collections.abc import Collection, Iterable, Sequence
from datetime import datetime, timedelta
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.config.masking import mask_secrets
from persistence.engine.bulk import InsertBuffer, Notification, RowValues, WriteStatement
from persistence.engine.database import Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.queries import ColumnInListCondition, ConditionClass, condition_for
from persistence.inbox.store import Inbox
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting.encoding import (
    NEVER_DUE_TIMESTAMP,
    WAITING_COMMAND_COLUMNS,
    decode_reply_addresses,
    decode_row,
    encode_reply_addresses,
    encode_row,
)
from persistence.waiting.kinds import (
    Dated,
    InList,
    NewWaitingCommand,
    Reason,
    ReplyAddress,
    TaskWait,
    WaitingCommand,
    WaitKind,
    place_at,
)
from persistence.waiting.lookups import IS_LISTED_COMMAND, IS_OWN_ROW
from persistence.waiting.wait_lists import (
    make_wait_list_heads_due,
    select_keys_with_wait_list,
    select_only_key_with_wait_list,
    wait_list_query_parameters,
)

NOTIFY_IF_DUE_WITHIN = timedelta(seconds=1)  # The consumer's polling finds later rows in time.

MAX_REPLY_ADDRESSES = 10  # for one command, besides that of its first sender


def due_command_notify_channel(component_name: str) -> str:
    """Return the name of the NOTIFY channel that tells the consumer that a command is due."""
    return f"{component_name}.waiting"


def due_task_notify_channel(component_name: str) -> str:
    """Return the name of the NOTIFY channel that tells the task processes that a task is due.

    The payload is the task's type, or empty.
    """
    return f"{component_name}.tasks"


class RowLockResult(NamedTuple):
    """The due time of each locked row by its id, and the ids that other transactions hold."""

    locked: dict[int, datetime]
    held_by_others: set[int]


class WaitingCommandStore(InsertBuffer):
    """The changes that one transaction makes to the waiting commands.

    Attributes:
        shortened_lists: The keys of the wait lists whose next command is to become due.
    """

    _table = retries

    def __init__(self, transaction: Transaction, component_name: str) -> None:
        super().__init__(transaction, component_name)
        self._postponements: list[dict[str, Any]] = []
        self._settled: set[UUID] = set()
        self._added_command_ids: set[UUID | None] = set()
        self.shortened_lists: set[UUID] = set()
        # By row id. A duplicate may have added an address since the row was read.
        self._reply_addresses: dict[int, tuple[ReplyAddress, ...]] = {}

    @property
    def next_due_at(self) -> datetime | None:
        """The earliest due time of the waiting commands that this transaction adds or changes."""
        if self.shortened_lists:
            return EARLIEST_TIME
        times = [row["due_at"] for row in self._rows] + [
            move["due"] for move in self._postponements
        ]
        return min(times, default=None)

    @property
    def notifications(self) -> list[Notification]:
        """The notifications about the added or postponed commands and tasks that are due soon."""
        due_at = self.next_due_at
        if due_at is None:
            return []
        name = self._component_name
        soon = self._transaction.database.now() + NOTIFY_IF_DUE_WITHIN
        tasks = (row for row in self._rows if row["task_type"])
        task_types = {row["task_type"] for row in tasks if row["task_due_at"] <= soon}
        notifications = [Notification(due_task_notify_channel(name), each) for each in task_types]
        if due_at <= soon:
            notifications.append(Notification(due_command_notify_channel(name)))
        return notifications

    def schedule(self, command: NewWaitingCommand, key: UUID | None, due_at: datetime) -> None:
        """Store a command that waits for its date, and then joins the wait list `key`."""
        self._add(command, Dated(key, due_at), Reason.DATE, place_at(due_at))

    def schedule_task(self, task: NewWaitingCommand, due_at: datetime) -> None:
        """Store a task, which a task process can claim from `due_at` on."""
        self._add(task, TaskWait(due_at), Reason.TASK, place_at(due_at))

    def append(self, command: NewWaitingCommand, key: UUID) -> None:
        """Store a command that waits for its turn, behind all that have a place in its list."""
        place = self._next_place()
        self._add(command, InList(key, place, due_at=None), Reason.TURN, place)

    def append_at(
        self, command: NewWaitingCommand, key: UUID | None, due_at: datetime, reason: Reason
    ) -> None:
        """Store a command that joins the end of its list at `due_at`, behind dated commands too."""
        self._add(command, Dated(key, due_at), reason, self._next_place())

    def put_first(
        self,
        command: NewWaitingCommand,
        key: UUID,
        due_at: datetime,
        reason: Reason,
        place: int | None = None,
    ) -> None:
        """Store a command whose turn has come, so that its whole list waits until `due_at`.

        If it was in the list before, it must keep its `place`.
        """
        if place is None:
            place = self._next_place()
        self._add(command, InList(key, place, due_at), reason, place)

    def _next_place(self) -> int:
        return self._transaction.database.increasing_microseconds()

    def _add(self, command: NewWaitingCommand, wait: WaitKind, reason: Reason, place: int) -> None:
        row = encode_row(command, wait, reason, place)
        row["component"] = self._component_name
        self._rows.append(row)
        self._added_command_ids.add(command.command_id)

    def delete_rows_of_command(self, command_id: UUID) -> None:
        """Mark a command's waiting rows for deletion. Call this before adding its next attempt."""
        self._settled.add(command_id)
        if command_id not in self._added_command_ids:
            return  # Spares a search through the new rows, which may be many follow-ups.
        for row in [row for row in self._rows if row["command_id"] == command_id]:
            self._rows.remove(row)
            if row["line"]:
                self.shortened_lists.add(row["line"])

    def find(
        self, command_id: UUID, attempt: int, *, lock: bool = True
    ) -> tuple[WaitingCommand, StoredCommand] | None:
        """Find the waiting command for this id and attempt. A row not yet written has no row id."""
        if new := self._unwritten_row(command_id, attempt):
            values = [new.get(column.name) for column in WAITING_COMMAND_COLUMNS]
            return decode_row(values), StoredCommand(new["body"], new["properties"])
        parameters = {"own": self._component_name, "command": command_id, "attempt": attempt}
        for row in self._transaction.read(
            _SELECT_WAITING_ATTEMPT_FOR_UPDATE if lock else _SELECT_WAITING_ATTEMPT, parameters
        ):
            return decode_row(row), StoredCommand(row.body, row.properties)
        return None

    def find_lists_and_read_inbox(
        self,
        keys: Collection[UUID],
        now: datetime,
        inbox: Inbox,
        command_ids: Iterable[UUID],
        ignored_row_ids: Iterable[int] = (),
    ) -> set[UUID]:
        """Return which of these keys have a wait list. The same query loads inbox entries."""
        build_query = (
            select_keys_with_wait_list if len(keys) > 1 else select_only_key_with_wait_list
        )
        query = build_query(self._transaction.is_postgresql)
        parameters = wait_list_query_parameters(self._component_name, keys, now)
        # No row has the id 0. With an empty list, PostgreSQL would plan the query each time.
        parameters["ignored"] = list(ignored_row_ids) or [0]
        return inbox.read_together_with(command_ids, query, parameters)

    def _unwritten_row(self, command_id: UUID, attempt: int) -> RowValues | None:
        for row in self._rows:
            if (row["command_id"], row["attempt"]) == (command_id, attempt):
                return row
        return None

    def lock(self, row_ids: Collection[int]) -> RowLockResult:
        """Lock waiting commands by row id without blocking, and report those that others hold."""
        locked = {}
        query = _build_lock_query(condition_for(row_ids))
        for row_id, askers, due_at in self._transaction.read(query, {"ids": list(row_ids)}):
            locked[row_id] = due_at
            self._reply_addresses[row_id] = decode_reply_addresses(askers)
        missing = [row_id for row_id in row_ids if row_id not in locked]
        if not missing:
            return RowLockResult(locked, set())
        existing = self._transaction.read(_SELECT_EXISTING_ROW_IDS, {"ids": missing})
        return RowLockResult(locked, {row.id for row in existing})

    def lock_commands(self, command_ids: Collection[UUID]) -> set[UUID]:
        """Lock waiting commands by command id without blocking; return those that others hold."""
        parameters = {"own": self._component_name, "ids": list(command_ids)}
        rows = self._transaction.read(_SELECT_ROW_IDS_OF_COMMANDS, parameters)
        held_by_others = self.lock([row.id for row in rows]).held_by_others
        return {row.command_id for row in rows if row.id in held_by_others}

    def take_over(self, reader: WaitingCommandStore) -> None:
        """Rely on the reply addresses that another transaction has read."""
        self._reply_addresses = reader._reply_addresses

    def reply_addresses(self, command: WaitingCommand) -> tuple[ReplyAddress, ...]:
        """Return the addresses of all duplicates that ask for the outcome of a locked command."""
        return self._reply_addresses.get(command.id, command.reply_addresses)

    def add_reply_address(self, command_id: UUID, attempt: int, address: ReplyAddress) -> None:
        """Have the outcome of a waiting command sent to one more address."""
        found = self.find(command_id, attempt)
        if found is None:
            return
        command, message = found
        first = ReplyAddress._make(map(message.properties.get, ReplyAddress._fields))
        known = command.reply_addresses
        if address == first or address in known or len(known) >= MAX_REPLY_ADDRESSES:
            return
        addresses = (*known, address)
        if new := self._unwritten_row(command_id, attempt):
            new["askers"] = encode_reply_addresses(addresses)
            return
        self._reply_addresses[command.id] = addresses
        parameters = {"row": command.id, "addresses": encode_reply_addresses(addresses)}
        with translate_driver_errors():
            self._transaction.execute(_UPDATE_REPLY_ADDRESSES_STATEMENT, parameters)

    def postpone(
        self, command: WaitingCommand, due_at: datetime | None, reason: Reason, error: str | None
    ) -> None:
        """Give a command in a list a new time and reason. It keeps its attempt and its place.

        Without `due_at`, it waits for its turn. Without `error`, it keeps its earlier one.
        """
        change = {
            "row": command.id,
            "due": due_at or NEVER_DUE_TIMESTAMP,
            "why": reason.value,
            "new_error": error and mask_secrets(error),
        }
        self._postponements.append(change)

    @property
    def changes(self) -> list[WriteStatement]:
        """The DELETE statement for finished waiting commands, which runs before the inserts."""
        if not self._settled:
            return []
        parameters = {"own": self._component_name, "ids": list(self._settled)}
        return [
            WriteStatement(
                _DELETE_SETTLED_WAITING_COMMANDS, parameters, self._mark_wait_lists_to_advance
            )
        ]

    def _mark_wait_lists_to_advance(self, lines: Sequence[UUID | None]) -> None:
        self.shortened_lists.update(filter(None, lines))

    def write_postponements(self) -> None:
        """Write the new due times of the postponed waiting commands to the database."""
        if self._postponements:
            self._transaction.execute(_POSTPONE_WAITING_COMMAND, self._postponements)

    def advance_wait_lists(self) -> None:
        """Make the next command of each shortened wait list due, and notify the consumer."""
        if self.shortened_lists:
            transaction = self._transaction
            make_wait_list_heads_due(transaction, self._component_name, self.shortened_lists)
            notify_consumer_of_due_command(transaction.connection, self._component_name)


def notify_consumer_of_due_command(connection: sa.Connection, component_name: str) -> None:
    """Send a PostgreSQL NOTIFY to the consumer that a command is due. Do nothing on SQLite."""
    if connection.dialect.name == "postgresql":
        connection.execute(
            _PG_NOTIFY_STATEMENT, {"channel": due_command_notify_channel(component_name)}
        )


def notify_task_processes(connection: sa.Connection, component_name: str) -> None:
    """Send a PostgreSQL NOTIFY to the task processes that a task is due. Do nothing on SQLite."""
    if connection.dialect.name == "postgresql":
        connection.execute(
            _PG_NOTIFY_STATEMENT, {"channel": due_task_notify_channel(component_name)}
        )


@cache
def _build_lock_query(condition: ConditionClass) -> sa.Executable:
    query = sa.select(retries.c.id, retries.c.askers, retries.c.due_at)
    return query.where(condition(retries.c.id)).with_for_update(skip_locked=True)


_PG_NOTIFY_STATEMENT = sa.select(sa.func.pg_notify(sa.bindparam("channel"), ""))
_SELECT_WAITING_ATTEMPT = (
    sa.select(*WAITING_COMMAND_COLUMNS, retries.c.body, retries.c.properties)
    .where(IS_OWN_ROW)
    .where(retries.c.command_id == sa.bindparam("command"))
    .where(retries.c.attempt == sa.bindparam("attempt"))
    .limit(1)
)
_SELECT_WAITING_ATTEMPT_FOR_UPDATE = _SELECT_WAITING_ATTEMPT.with_for_update()
_SELECT_EXISTING_ROW_IDS = sa.select(retries.c.id).where(ColumnInListCondition(retries.c.id))
_SELECT_ROW_IDS_OF_COMMANDS = sa.select(retries.c.id, retries.c.command_id).where(IS_LISTED_COMMAND)
# In updates and deletions, no parameter may have the name of a column.
_UPDATE_WAITING_COMMAND_BY_ID = retries.update().where(retries.c.id == sa.bindparam("row"))
_POSTPONE_WAITING_COMMAND = _UPDATE_WAITING_COMMAND_BY_ID.values(
    due_at=sa.bindparam("due", type_=Timestamp),
    reason=sa.bindparam("why", type_=sa.Text),
    error=sa.func.coalesce(sa.bindparam("new_error", type_=sa.Text), retries.c.error),
)
_UPDATE_REPLY_ADDRESSES_STATEMENT = _UPDATE_WAITING_COMMAND_BY_ID.values(
    askers=sa.bindparam("addresses", type_=retries.c.askers.type)
)
_DELETE_SETTLED_WAITING_COMMANDS = (
    retries.delete().where(IS_LISTED_COMMAND).returning(retries.c.line)
)
