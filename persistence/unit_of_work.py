"""The unit of work: one transaction for a batch of commands, each of which can fail alone."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from datetime import datetime
from enum import Enum, auto
from functools import partial
from typing import TYPE_CHECKING, Any, TypeVar
from uuid import UUID

from sqlalchemy import Table
from sqlalchemy.exc import NotSupportedError, SQLAlchemyError

from domain.aggregate_root import D
from domain.context import CommandContext
from domain.fallback import FallbackAttribute
from domain.follow_ups import FollowUp
from domain.plain_errors import cause_of_error, plain_error
from persistence.aggregates.columns_map import ColumnsMap, is_mapped_to_plain_columns_only
from persistence.aggregates.identity_map import IdentityMap, RemovedVersions, SavedEvent
from persistence.aggregates.mapping_checks import (
    check_dto_table_mapping,
    enable_value_checks_before_write,
)
from persistence.aggregates.objects_map import ObjectsMap
from persistence.aggregates.orm_session import UnitOfWorkSession
from persistence.aggregates.text_fields import enable_text_conversions
from persistence.aggregates.unknown_parts import DroppedJsonKeys
from persistence.dead_letters.store import DeadLetterStore
from persistence.engine import errors
from persistence.engine.bulk import TableRows, WriteStatement, plan_writes
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors, translate_error_if_from_our_database
from persistence.inbox.store import Inbox
from persistence.incoming.taking import IncomingStore
from persistence.outbox.store import Outbox
from persistence.waiting.store import WaitingCommandStore
from persistence.waiting.task_claims import TaskRows
from persistence.waiting.wait_lists import WaitListHead, read_wait_list_heads

T = TypeVar("T")


class NoRunningCommand(AttributeError):
    """`context` was read between commands. A constructor may ask for it with `hasattr`."""


class Savepoints(Enum):
    """How the commands of a batch are kept apart."""

    NONE = auto()  # A failed one is undone in memory.
    LIGHT = auto()  # Each runs in a savepoint, but plain aggregates are still updated together.
    FULL = auto()  # Each is also written whole inside its savepoint.


class UnitOfWork(AbstractContextManager["UnitOfWork"]):
    """The database transaction in which a batch of commands is applied.

    The changes of the aggregates, the inbox and the outbox are committed together or not at all.
    The worker creates and commits the unit of work. A project receives it in the factory of a
    listener or a dependency. It adds rows by `insert`, and runs other SQL through `session`.

    It is a context manager: leaving the block without `commit` rolls back. Every method that reads
    or writes may raise a `PersistenceError`.

    Args:
        database: The database to use.
        component: The name of the component, which marks its rows in the shared tables.
        alive: A heartbeat that is called before each write, because each may be slow. It may raise
            to abort the transaction.

    Attributes:
        context: The `CommandContext` of the running command. Read it in the listener itself: its
            factory is called once for a whole batch.
        follow_ups: The follow-ups that the current command has scheduled, not yet encoded.
        savepoints: Whether the commands run in savepoints, and in which way.
        needed_savepoints: Whether a command's savepoint has done what memory could not have.
        inbox: The record of the commands that were processed.
        outbox: The messages to publish after the commit.
        incoming: The rows of the commands that applications have sent in their transactions.
        waiting: The commands that wait to be applied later.
        tasks: The rows of tasks, for recording their attempts.
        dead_letters: The messages that could not be processed.

    Example:
        ```python
        def record_deposits(unit_of_work: UnitOfWork) -> Listener:
            def on_event(event: Event) -> None:
                if isinstance(event, Account.Deposited):
                    unit_of_work.insert(deposits, {"event_id": event.event_id})

            return on_event
        ```
    """

    if TYPE_CHECKING:
        context: CommandContext
    else:
        context = FallbackAttribute(lambda unit: unit.command_context())

    def __init__(
        self, database: Database, component: str, alive: Callable[[], None] = lambda: None
    ) -> None:
        self._database = database
        self._component_name = component
        self._alive = alive
        self._transaction = Transaction(database)
        self._session: UnitOfWorkSession | None = None
        self.savepoints = Savepoints.NONE
        self.needed_savepoints = False
        self._is_written = False
        self._is_discarded = False  # about the current command
        self._batch_time: datetime | None = None
        self._build_context: Callable[[], CommandContext] | None = None
        self._identity_maps: dict[type[Any], IdentityMap[Any]] = {}
        self._saved_events: list[SavedEvent] = []  # of the current command
        self.follow_ups: list[FollowUp] = []
        self.inbox = Inbox(self._transaction, component)
        self.outbox = Outbox(self._transaction, component)
        self.incoming = IncomingStore(self._transaction, component)
        self.waiting = WaitingCommandStore(self._transaction, component)
        self.tasks = TaskRows(self._transaction, component)
        self.dead_letters = DeadLetterStore(self._transaction, component)

    def __exit__(self, error_class: object, error: object, traceback: object) -> None:
        # Drop the references, so that a reference cycle cannot keep the batch in memory.
        self._build_context = None
        self._saved_events.clear()
        self.follow_ups.clear()
        for identity_map in self._identity_maps.values():
            identity_map.clear()
        try:
            with translate_driver_errors():
                if self._session:
                    self._session.delayed.clear()
                    self._session.end()
                self._transaction.close()
        except errors.PersistenceError:
            if error is None:
                # Otherwise the exception in flight, a stop or the first failure, matters more.
                raise

    @property
    def session(self) -> UnitOfWorkSession:
        """The SQLAlchemy session for a handler's or listener's own SQL in this transaction.

        If a command fails, its writes through the session are undone with it. Queries may not see
        the changes that this batch makes to aggregates, because those are written at the end.
        Calling `commit` or `rollback` on the session raises a `RuntimeError`, and so does a `SET`
        statement without `LOCAL`.

        A new aggregate is written after the handler's SQL. So a row that refers to it needs a
        foreign key with `deferrable=True, initially="DEFERRED"`, unless you add it by `insert`.

        Undoing a write needs a savepoint for each command, which is slow. A command that has only
        read needs none. A read is a `select` without SQL text or a writing CTE. It calls only
        common functions such as `count`, `sum` and `coalesce`, and loads no ORM object.
        """
        if self._session is None:
            self._session = UnitOfWorkSession(self._transaction, self._identity_maps.values())
        return self._session

    def insert(self, table: Table | type[Any], values: Mapping[str, Any]) -> None:
        """Add a row to a table. This is much faster than an INSERT through `session`.

        The rows of a batch are written together after its aggregates. So they may refer to a new
        aggregate, but not to a removed one. A row is undone with its command, or with the
        `begin_nested()` around it. One that the database refuses fails only its command.

        The types and defaults of the columns apply, at the time of the write. An AFTER trigger sees
        all rows that are written together, and so does not suit a running total.

        SQL sees the rows as if they had been inserted at once: they are written before each use of
        `session`, except a read of other tables. **A read under another name does not see them,**
        unless `session.flush()` comes first. That concerns views, partitions, and the tables that
        triggers write.

        Args:
            table: A `Table`, or a mapped class without inheritance.
            values: The values by the names of the columns, or of the class's attributes.

        Raises:
            TypeError: `table` is neither, or a value is an SQL expression.
            ValueError: The table has no column for a value.
        """
        self.session.delayed.rows.add(table, values)

    @property
    def retries(self) -> WaitingCommandStore:
        """Another name of `waiting`."""
        return self.waiting

    @property
    def uses_savepoints(self) -> bool:
        """Whether each command runs in a savepoint."""
        return self.savepoints is not Savepoints.NONE

    def use_savepoints(self) -> None:
        """Run and write each command in a savepoint: slow, but it isolates every failure."""
        self.savepoints = Savepoints.FULL

    def use_light_savepoints(self) -> None:
        """Run each command in a savepoint, but still update plain aggregates together."""
        self.savepoints = Savepoints.LIGHT

    def now(self) -> datetime:
        """Return the current time by the database's clock, in UTC."""
        return self._database.now()

    def fix_batch_time(self) -> datetime:
        """Read the database's clock once for all commands of the batch, and return that time."""
        self._batch_time = self.now()
        return self._batch_time

    def batch_time(self) -> datetime:
        """Return the time from which the delays of follow-ups count: a handler's `now`."""
        return self._batch_time or self.now()

    def command_context(self) -> CommandContext:
        """Return the context of the running command, or raise `NoRunningCommand`."""
        if self._build_context is None:
            raise NoRunningCommand(
                "No command is running, so there is no `context`. A handler, a listener or a"
                " dependency is created for a whole batch: read `context` when it is called."
            )
        return self._build_context()

    def identity_map(
        self, dto_class: type[D], name: str, *, removable: bool = False
    ) -> IdentityMap[D]:
        """Return the identity map from which a repository gets the aggregates of one type.

        Args:
            dto_class: The mapped class that holds an aggregate's state.
            name: The public name of the aggregate type.
            removable: Whether aggregates of this type can be removed.

        Returns:
            The same map for every call with this class.

        Raises:
            MappingError: The class does not fit its tables.
        """
        if dto_class not in self._identity_maps:
            check_dto_table_mapping(dto_class)
            enable_text_conversions(dto_class)  # first, so that the checks see the text
            enable_value_checks_before_write(dto_class)
            removed_versions = None
            if removable:
                removed_versions = RemovedVersions(self._transaction, self._component_name, name)
            arguments = (dto_class, name, removed_versions, self._saved_events)
            if is_mapped_to_plain_columns_only(dto_class):
                self._identity_maps[dto_class] = ColumnsMap(self._transaction, *arguments)
            else:
                self._identity_maps[dto_class] = ObjectsMap(self.session, *arguments)
        return self._identity_maps[dto_class]

    def command(
        self, build_context: Callable[[], CommandContext] = CommandContext
    ) -> AbstractContextManager[None]:
        """Begin one command of the batch, so that its changes can be undone without the others'.

        Args:
            build_context: Called whenever the command's `context` is read.

        Returns:
            A context manager that undoes the command's changes if its block raises.

        Raises:
            SavepointsRequired: From the block, if the command cannot be undone, or the database
                may have rejected its writes only because of other commands.
            CommandRefused: From the block, if the database rejected the command's writes after
                `use_savepoints`.
        """
        self._build_context = build_context
        self._is_discarded = False
        self._saved_events.clear()
        self.follow_ups.clear()
        for identity_map in self._identity_maps.values():
            identity_map.begin_command()
        if self.savepoints is not Savepoints.NONE:
            return self._run_command_in_savepoint()
        if self._session:
            self._session.begin_command()
        return _Command(self._end_command, self._undo_command_in_memory)

    def discard_command(self) -> None:
        """Have the running command undone when its block ends. Only the worker may call this."""
        self._is_discarded = True

    def _end_command(self) -> None:
        """Keep the changes of a command that has succeeded without a savepoint, or discard them."""
        if self._is_discarded:
            self._undo_command_in_memory(_Discarded())
            return
        if self._session is None:
            return
        # A failed flush has rolled back the transaction, also if the handler has caught its error.
        if self._session.delayed.needs_repetition or not self._session.is_active:
            raise errors.LightSavepointsRequired("The command's SQL depends on earlier commands.")
        for identity_map in self._identity_maps.values():
            identity_map.end_command()
        if self._session.delayed.objects.is_used:
            self._session.delayed.objects.end_command()

    def _undo_command_in_memory(self, error: Exception) -> None:
        """Restore the aggregates after a command has raised or was discarded, without SQL."""
        if _rejection_from_database_error(error) and self._session:
            raise errors.SavepointsRequired("The database has refused a statement.") from error
        if not self._is_undoable_in_memory():
            raise errors.LightSavepointsRequired(
                f"The command cannot be undone in memory: {type(error).__name__}."
            ) from error
        self._saved_events.clear()
        if self._session:
            self._session.delayed.rows.undo_command()
        for identity_map in self._identity_maps.values():
            identity_map.undo_command()

    def _is_undoable_in_memory(self) -> bool:
        if self._session and self._session.may_have_changed:
            return False
        return all(identity_map.is_undoable for identity_map in self._identity_maps.values())

    @contextmanager
    def _run_command_in_savepoint(self) -> Iterator[None]:
        """Run a command in a savepoint, and write its changes before the savepoint ends."""
        try:
            with self.session.begin_nested() as savepoint:
                self.session.begin_command(writes_rows_singly=self.savepoints is Savepoints.FULL)
                try:
                    yield
                    if self._is_discarded:
                        raise _Discarded
                    self._write_command()
                except Exception:
                    self.needed_savepoints |= not self._is_undoable_in_memory()
                    if not self.session.is_active:
                        self.session.drop_changes_after_failed_flush(savepoint)
                    raise
        except Exception as error:
            refusal = _rejection_from_database_error(error)
            if self._transaction.connection.invalidated:  # SQLAlchemy's answer to a `SystemExit`
                reason = f"A statement has raised {type(error).__name__}."
                raise refusal or errors.StatementRefused(reason) from None
            if refusal and self.savepoints is Savepoints.LIGHT:
                raise errors.SavepointsRequired("The database has refused a statement.") from error
            self._saved_events.clear()
            for identity_map in self._identity_maps.values():
                identity_map.undo_command(to_savepoint=True)
            if refusal:
                raise errors.CommandRefused(refusal).with_traceback(error.__traceback__) from None
            if not isinstance(error, _Discarded):
                raise

    def _write_command(self) -> None:
        self.session.require_active()
        delayed = self.session.delayed
        self.needed_savepoints |= delayed.needs_repetition
        for identity_map in self._identity_maps.values():
            identity_map.end_command()
        delayed.objects.end_command()
        # Rows and objects are written after their command's aggregates, which triggers may read.
        is_whole = self.savepoints is Savepoints.FULL or not delayed.is_empty
        with _translate_write_errors():
            with delayed.writing_aggregates():
                for identity_map in self._identity_maps.values():
                    if is_whole:
                        identity_map.write_command()
                    else:
                        identity_map.write_command_lightly()
            self._check_versions(errors.StatementRefused)

    def saved_events(self) -> list[SavedEvent]:
        """Return the events of the current command, in the order in which they were saved."""
        return self._saved_events

    def list_heads(
        self, keys: Iterable[UUID], ignored_row_ids: Iterable[int], now: datetime
    ) -> dict[UUID, WaitListHead]:
        """Return the first waiting command of each of these aggregates.

        Args:
            keys: The ids of the aggregates.
            ignored_row_ids: Rows of the table `retries` to leave out.
            now: The current time by the database's clock.

        Returns:
            The head of each wait list, by the id of its aggregate.
        """
        return read_wait_list_heads(
            self._transaction, self._component_name, keys, ignored_row_ids, now
        )

    def lost_parts(self) -> list[DroppedJsonKeys]:
        """Return the JSON keys of stored value objects that this transaction has dropped."""
        return [
            lost
            for identity_map in self._identity_maps.values()
            for lost in identity_map.lost_parts
        ]

    def set_lock_timeout(self, seconds: float) -> None:
        """Set the lock timeout for the rest of this transaction. Does nothing on SQLite.

        Args:
            seconds: The longest time that a statement waits for a lock.
        """
        if self._database.is_postgresql:
            with translate_driver_errors():
                statement = f"SET LOCAL lock_timeout = {int(seconds * 1000)}"
                self._transaction.connection.exec_driver_sql(statement)

    def commit(self) -> None:
        """Write the pending changes, unless `write` was called, and commit.

        Raises:
            PersistenceError: A write or the commit failed.
        """
        if not self._is_written:
            self.write()
        with translate_driver_errors():
            self._transaction.commit()

    def write(self) -> None:
        """Write all pending changes with a few statements, without committing.

        Raises:
            PersistenceError: A write failed.
        """
        self._is_written = True
        small_write = self._run_write_step(self._take_small_write)
        if self._session:
            self._write_aggregates_and_session(self._session)
        else:
            self._write_aggregates()
        self._write_buffers(small_write)
        with _translate_write_errors():
            self._check_versions(errors.SavepointsRequired)
        self._run_write_step(self.waiting.write_postponements)
        self._run_write_step(self.waiting.advance_wait_lists)

    def _write_aggregates(self) -> None:
        for identity_map in self._identity_maps.values():
            self._run_write_step(identity_map.write)  # all but the rows of a small write

    def _write_aggregates_and_session(self, session: UnitOfWorkSession) -> None:
        if self.savepoints is Savepoints.NONE and session.delayed.objects.has_overwritten_change:
            raise errors.LightSavepointsRequired("An object's SQL depends on earlier commands.")
        has_rows = bool(session.delayed.rows)
        try:
            with _translate_write_errors(), session.delayed.writing_aggregates():
                self._write_aggregates()
        except (errors.StatementRefused, errors.ConcurrentWrite) as error:
            if has_rows and self.savepoints is Savepoints.NONE:
                raise errors.SavepointsRequired(f"A row may be refused: {error}") from None
            raise

    def _check_versions(self, error_class: type[errors.PersistenceError]) -> None:
        """Raise if a foreign table's trigger has stored another version than the events have.

        A trigger that adds 1 to each update agrees if the commands are written one by one.
        """
        for identity_map in self._identity_maps.values():
            problem = identity_map.explain_changed_version()
            if problem:
                raise error_class(problem)

    def _run_write_step(self, step: Callable[[], T]) -> T:
        self._alive()
        with _translate_write_errors():
            return step()

    def _write_buffers(self, small_write: TableRows | None) -> None:
        """Write the inbox, the outbox, waiting commands and dead letters, and `small_write`."""
        buffers = (self.inbox, self.outbox, self.waiting, self.dead_letters)
        inserts = [buffer.pending_inserts for buffer in buffers]
        notifications = self.outbox.notifications + self.waiting.notifications
        writes: list[WriteStatement | TableRows] = [
            self.inbox.pending_updates,
            *self.waiting.changes,
            *inserts,
            self.inbox.pending_subjects,
        ]
        if small_write:
            for step in plan_writes(self._transaction, [small_write, *writes], notifications):
                self._run_write_step(partial(self._run_combined_write, step, small_write.table))
        else:
            for step in plan_writes(self._transaction, writes, notifications):
                self._run_write_step(step)

    def _take_small_write(self) -> TableRows | None:
        """Take over a small write of aggregates, to send it with the inbox and save a round trip.

        This delays the write. So it is done only if the transaction has used no other type of
        aggregate and no session, whose writes might depend on it.
        """
        used_maps = [
            identity_map for identity_map in self._identity_maps.values() if identity_map.is_used
        ]
        if len(used_maps) == 1 and self._session is None:
            return used_maps[0].take_small_write()
        return None

    def _run_combined_write(self, step: Callable[[], None], table: Table) -> None:
        """Run a database write; if a table's PostgreSQL rule forbids it, have the batch redone."""
        try:
            step()
        except NotSupportedError as error:
            if errors.classify_database_error(error) is not errors.StatementRefused:
                raise
            self._database.mark_table_with_rules(table)
            raise errors.TransactionConflict(
                f"The table {table.name} needs its own statement."
            ) from None


class _Discarded(Exception):
    """Rolls back the savepoint of a discarded command, as an error does."""


class _Command(AbstractContextManager[None]):
    """Calls `end` after its block, or `undo` if that raises. It is faster than `contextmanager`."""

    def __init__(self, end: Callable[[], None], undo: Callable[[Exception], None]) -> None:
        self._end = end
        self._undo = undo

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        if error is None:
            self._end()
        elif isinstance(error, Exception):
            self._undo(error)


def _rejection_from_database_error(error: Exception) -> errors.PersistenceError | None:
    """Return the database's rejection of a command's writes, or None for a non-database error.

    Raises:
        PersistenceError: The error affects the whole batch, as an outage or a deadlock does.
    """
    database_error = translate_error_if_from_our_database(error)
    if database_error is None or isinstance(
        database_error, errors.StatementRefused | errors.ConcurrentWrite
    ):
        return database_error
    if database_error is error:
        raise database_error
    raise database_error from None


@contextmanager
def _translate_write_errors() -> Iterator[None]:
    """Re-raise every exception of a block that writes to the database as a `PersistenceError`."""
    with translate_driver_errors():
        try:
            yield
        except (errors.PersistenceError, SQLAlchemyError, OSError):
            raise  # OSError: no connection could be opened
        except BaseException as error:  # A project's own column type can raise anything.
            if errors.is_ctrl_c(error):
                raise
            plain = plain_error(error)
            reason = f"{type(plain).__name__}: {plain}"
            cause = cause_of_error(error)
            if cause is not None:  # SQLAlchemy may have failed to describe that one.
                reason += f" (after {type(plain_error(cause)).__name__})"
            raise errors.StatementRefused(f"A value cannot be sent: {reason}.") from plain
