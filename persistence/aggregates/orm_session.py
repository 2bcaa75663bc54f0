"""The SQLAlchemy session of a segment, which notes what each command does with it."""

import sqlite3
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial, wraps
from typing import Any

from sqlalchemy import Connection, event, inspect
from sqlalchemy.engine.interfaces import ExecuteStyle
from sqlalchemy.exc import StatementError
from sqlalchemy.orm import InstanceState, Session, SessionTransaction
from sqlalchemy.orm.attributes import instance_state

from domain.ids import AggregateId
from persistence.aggregates.delayed_writes import DelayedWrites
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.own_writes import OwnWrites
from persistence.aggregates.session_settings import may_change_session
from persistence.engine import control_statements
from persistence.engine.bulk import check_affected_row_count
from persistence.engine.commit_guard import CommitGuard
from persistence.engine.database import Transaction
from persistence.engine.errors import StatementRefused, blame_project
from persistence.engine.refused_values import mark_refusing_column
from persistence.engine.row_buffer import NewRow
from persistence.engine.statements import Statement, describe

HeldLocks = set[tuple[type, AggregateId]]


@dataclass(slots=True)
class SessionUse:
    """What one command has done with the session.

    Attributes:
        statements: Its statements, as far as they are understood.
        rows: Its rows of `UnitOfWork.insert`, written or not.
        added: The new ORM objects that it has added.
        updates_and_deletes: The SQL of those statements, which the ORM may apply to objects too.
        writes: Whether it has changed rows, in any of these ways.
        has_savepoint: It has used a savepoint.
        has_failed: One of its statements has raised.
        uses_objects: It has loaded, flushed or discarded ORM objects.
        is_flushed_early: Its SQL has needed a flush, which has written unfinished changes.
    """

    statements: set[Statement] = field(default_factory=set)
    rows: list[NewRow] = field(default_factory=list)
    added: list[InstanceState[Any]] = field(default_factory=list)
    updates_and_deletes: list[str] = field(default_factory=list)
    writes: OwnWrites = field(default_factory=OwnWrites)
    has_savepoint: bool = False
    has_failed: bool = False
    uses_objects: bool = False
    is_flushed_early: bool = False


def _discarding(method: Callable[..., None]) -> Any:
    """Override a method that can drop the unwritten changes of earlier commands."""

    @wraps(method)
    def call(session: UnitOfWorkSession, *arguments: Any, **options: Any) -> None:
        session.use.uses_objects = True
        method(session, *arguments, **options)

    return call


class UnitOfWorkSession(Session):
    """An ORM session that joins the transaction of a batch, and cannot end it.

    Args:
        transaction: The transaction of the batch.
        identity_maps: A live view of its identity maps.
        aggregate_classes: The DTO classes and their parts, whose changes an identity map tracks.
        held_locks: The DTO classes and ids of the aggregates that were locked before the batch's
            first command.
        runs_project: Tells whether a command or a factory is running. The batch's own statements
            pass the session, too.

    Attributes:
        shared_transaction: The transaction of the batch.
        guard: Keeps the project from ending that transaction.
        delayed: The project's rows and objects that are not written yet.
        use: What the running command has done with the session.
        has_lent_connection: The project has got the connection, and may use its driver unseen.
        has_run_text: The project has run SQL text, or an unknown function.
    """

    def __init__(
        self,
        transaction: Transaction,
        identity_maps: Collection[IdentityMap[Any]],
        aggregate_classes: Collection[type],
        held_locks: HeldLocks,
        runs_project: Callable[[], bool],
    ) -> None:
        super().__init__(
            autoflush=False, expire_on_commit=False, join_transaction_mode="rollback_only"
        )
        self.shared_transaction = transaction
        self.guard = CommitGuard(transaction, lambda: self._flushing)
        self.aggregate_classes = aggregate_classes
        self._held_locks = held_locks
        self._runs_project = runs_project
        self.delayed = DelayedWrites(self, transaction, identity_maps)
        self._connection_in_use: Connection | None = None
        self._cursor_of_sqlalchemy: object = None  # while it executes a statement
        self._has_run_write = False
        self.use = SessionUse()
        self.has_lent_connection = False
        self.has_run_text = False
        self._refuse_use: Callable[[], None] | None = None

    expire = _discarding(Session.expire)
    expire_all = _discarding(Session.expire_all)
    expunge_all = _discarding(Session.expunge_all)
    refresh = _discarding(Session.refresh)

    @property
    def may_have_changed(self) -> bool:
        """Whether the running command may have changed something that only a savepoint undoes."""
        # A statement that fails aborts the transaction on PostgreSQL.
        if self._has_run_write or self.use.has_failed or not self.delayed.is_undoable:
            return True
        # No identity map knows what happens to a DTO that a query has returned.
        return self.use.uses_objects and bool(self.dirty or self.new or self.deleted)

    def holds_lock(self, dto_class: type, aggregate_id: AggregateId) -> bool:
        """Tell whether an aggregate is sure to be locked."""
        return (dto_class, aggregate_id) in self._held_locks

    def has_command_written(self) -> bool:
        """Tell whether the running command has changed a row, or is about to."""
        return self.use.writes.has_changed_rows() or self._has_changed_objects()

    def _has_changed_objects(self) -> bool:
        if not self.delayed.has_had_objects:
            return False
        if any(state.pending for state in self.use.added):
            return True
        changed = [*self.deleted, *filter(self.is_modified, self.dirty)]
        return any(type(each) not in self.aggregate_classes for each in changed)

    def insert_later(self, table: Any, values: Mapping[str, Any]) -> None:
        """Add a row of `UnitOfWork.insert`."""
        self.use.rows.append(self.delayed.rows.add(table, values))
        self.use.writes.note_change()

    def begin_command(self, *, writes_rows_singly: bool = False) -> None:
        """Begin to track the next command's use of the session."""
        self._has_run_write = False
        self.use = SessionUse()
        self.delayed.begin_command(writes_rows_singly=writes_rows_singly)

    def require_active(self) -> None:
        """Raise after a failed flush. That has ended the savepoint, which could undo a write."""
        # `is_active` would not do: it is also false in hooks such as `after_begin`.
        if self._transaction and self._transaction._rollback_exception is not None:
            raise StatementRefused(
                "A flush has failed, and the handler has gone on. To catch such an error, flush"
                " inside `with session.begin_nested():`."
            )

    def drop_changes_after_failed_flush(self, savepoint: SessionTransaction) -> None:
        """Drop the rows and objects of a command that has gone on after its savepoint's end."""
        self.delayed.clear()
        savepoint._restore_snapshot(dirty_only=True)  # `rollback` does this too, but warns.

    def get_bind(self, *_: Any, **__: Any) -> Connection:
        self.require_current()
        if self._connection_in_use is None:
            self._connection_in_use = self.shared_transaction.connection
            self.shared_transaction.intercept_statements(self._run_statement)
            self.guard.guard_methods()
        return self._connection_in_use

    def get(self, *arguments: Any, **options: Any) -> Any:
        instance = super().get(*arguments, **options)  # perhaps without a statement
        self.use.uses_objects |= instance is not None
        return instance

    def connection(self, *arguments: Any, **options: Any) -> Connection:
        self._has_run_write = True  # The caller can do anything with the connection.
        self.delayed.write_rows()
        connection = super().connection(*arguments, **options)
        if not self.has_lent_connection:
            self.has_lent_connection = True
            self._watch_driver()
        return connection

    def _watch_driver(self) -> None:
        """See also the statements that the project runs without SQLAlchemy."""
        with closing(self.shared_transaction.driver.cursor()) as cursor:
            driver = cursor.connection  # the real one, also in a sandbox
        if isinstance(driver, sqlite3.Connection):
            self.guard.guard_sqlite(driver, partial(self._note_statement_of_sqlite, driver))
        else:
            begin = partial(self._begin_block_of_psycopg, driver.transaction)
            self.guard.guard_psycopg(driver, self._run_statement_of_psycopg, begin)

    def _begin_block_of_psycopg(self, begin: Any, *arguments: Any, **options: Any) -> object:
        self.delayed.before_savepoint()
        return self.use.writes.following_block(begin(*arguments, **options))

    def _note_statement_of_sqlite(self, driver: sqlite3.Connection, sql: str) -> None:
        if self._cursor_of_sqlalchemy is None and not self.delayed.is_writing:
            self.use.writes.note_statement_of_driver(sql)
            self.use.writes.begin_sqlite_statement(driver)

    def _run_statement_of_psycopg(self, sql: str, cursor: Any, execute: Callable[[], None]) -> None:
        if cursor is self._cursor_of_sqlalchemy or self.delayed.is_writing:
            execute()
        else:
            self.guard.check_sql(sql)
            self._run_text(sql, self._as_text(execute, sql, None, cursor), cursor)
            self.use.writes.note_statement_of_driver(sql, cursor.rowcount)

    def add(self, instance: object, *arguments: Any, **options: Any) -> None:
        if not self.delayed.is_writing:
            self.use.uses_objects |= type(instance) in self.aggregate_classes
        self.delayed.write_rows()  # The object may refer to one of them.
        super().add(instance, *arguments, **options)

    def add_all(self, instances: Iterable[object]) -> None:
        self.delayed.write_rows()
        super().add_all(instances)

    def merge(self, *arguments: Any, **options: Any) -> Any:
        self.use.uses_objects = True
        self.delayed.write_rows()
        return super().merge(*arguments, **options)

    def flush(self, *arguments: Any, **options: Any) -> None:
        if not self.delayed.writes_earlier_commands_only:
            self.use.uses_objects = True
            if self.delayed.is_writing and not self.delayed.has_had_objects:
                self.use.is_flushed_early = True
        if self._has_changed_objects():
            self.use.writes.note_change()
        try:
            self.delayed.flush(partial(super().flush, *arguments, **options))
        except StatementError as error:
            mappers: list[Any] = [inspect(each) for each in self.aggregate_classes]
            tables = {table for mapper in mappers for table in mapper.tables}
            mark_refusing_column(error, tables, self.shared_transaction.database.engine.dialect)
            raise

    def expunge(self, instance: object) -> None:
        # The ORM calls this when an aggregate removes a child that it has just added.
        if type(instance) not in self.aggregate_classes or not instance_state(instance).pending:
            self.use.uses_objects = True
        super().expunge(instance)

    def begin(self, nested: bool = False) -> SessionTransaction:
        if not nested:
            return super().begin()
        self.delayed.before_savepoint()
        savepoint = super().begin(nested=True)
        # SQLAlchemy sends the SAVEPOINT only now. Without it, no ROLLBACK would drop later rows.
        super().connection()
        return savepoint

    def commit(self) -> None:
        raise RuntimeError(
            "The unit of work commits the batch, or rolls it back: raise an exception, and all that"
            " the command did is undone. For a part of it, use `with session.begin_nested():`."
        )

    rollback = commit

    def close(self) -> None:
        """Do nothing, so that a project's `with session:` leaves it to the batch."""

    def end(self) -> None:
        """Close the session at the end of its segment."""
        self.delayed.clear()
        self.use = SessionUse()
        super().close()

    def retire(self, refuse_use: Callable[[], None]) -> None:
        """Call a function that raises at any further use, because another segment has begun."""
        self._refuse_use = refuse_use
        self.shared_transaction.stop_intercepting()

    def require_current(self) -> None:
        if self._refuse_use:
            self._refuse_use()

    def _run_statement(self, sql: str, context: Any, execute: Callable[[], None]) -> None:
        """Run a statement of SQLAlchemy, also one that does not pass the session."""
        if self.has_lent_connection:
            execute = partial(self._execute_as_sqlalchemy, execute, context.cursor)
        control_statements.refuse_session_wide_setting(sql)
        self.use.writes.end_statement()
        savepoint = control_statements.SAVEPOINT_PATTERN.match(sql)
        if savepoint:
            self.guard.check_end_of_savepoint(savepoint["name"])
        if savepoint and savepoint["rollback"]:
            execute()
            self.use.writes.note_rollback(savepoint["name"].lower())
            self.delayed.note_rollback(savepoint["name"].lower())
            return
        if self.delayed.is_writing:
            self.require_active()
        if self._flushing and not savepoint and _is_text_of_hook(context):
            execute = self._as_text(execute, sql, _parameters_of(context), context.cursor)
        if self.delayed.is_writing or context.execution_options.get("of_unit_of_work"):
            execute()
        else:
            self._run_statement_of_project(sql, context, execute)
        if savepoint and savepoint["release"]:
            self.delayed.note_release(savepoint["name"].lower())
        elif savepoint:
            self.use.writes.note_savepoint(savepoint["name"].lower())
            self.delayed.note_savepoint(savepoint["name"].lower())
        if self._flushing and (context.isinsert or context.isdelete):  # The ORM checks updates.
            _check_flushed_row_count(context)

    def _execute_as_sqlalchemy(self, execute: Callable[[], None], cursor: object) -> None:
        self._cursor_of_sqlalchemy = cursor
        try:
            execute()
        finally:
            self._cursor_of_sqlalchemy = None

    def _run_text(self, sql: str, execute: Callable[[], None], cursor: Any) -> None:
        # Without a savepoint, a command that turns out to be unchanged is repeated with one.
        if self.in_nested_transaction():
            self.use.writes.run_text(sql, execute, cursor)
        else:
            self.use.writes.run(execute, cursor)

    def _run_statement_of_project(
        self, sql: str, context: Any, execute: Callable[[], None]
    ) -> None:
        statement = describe(context.compiled)
        if statement and not context.compiled.schema_translate_map:
            self.use.statements.add(statement)
        elif control_statements.SAVEPOINT_PATTERN.fullmatch(sql):
            self.use.has_savepoint = True
        elif self._runs_project():
            execute = self._as_text(execute, sql, _parameters_of(context), context.cursor)
        if statement is None or statement.target:
            self.require_active()
            self.guard.check_sql(sql)
            self.delayed.before_write()
            self._has_run_write = True
            if context.isupdate or context.isdelete:
                self.use.updates_and_deletes.append(context.compiled.string)
            if not self._flushing:  # A flush also writes aggregates.
                execute = partial(self._run_text, sql, execute, context.cursor)
        else:
            self.delayed.before_read(context.compiled.string)
            self.use.uses_objects |= not statement.classes.isdisjoint(self.aggregate_classes)
        try:
            execute()
        except BaseException as error:  # The handler may catch it, and the proof must know.
            self.use.has_failed = True
            if self._runs_project():
                blame_project(error)
            raise

    def _as_text(
        self, execute: Callable[[], None], sql: str, parameters: object, cursor: Any
    ) -> Callable[[], None]:
        """Note unknown SQL, and return its execution, after which no setting of it may stay."""
        self.has_run_text = True
        transaction = self.shared_transaction

        def execute_and_examine() -> None:
            execute()
            if may_change_session(sql, parameters, cursor.connection):
                transaction.discard_connection_at_end()

        return execute_and_examine if transaction.is_postgresql else execute


def _parameters_of(context: Any) -> object:
    return getattr(context, "parameters", [None])[0]  # The context of a `Sequence` has none.


def _is_text_of_hook(context: Any) -> bool:
    """Tell whether a statement during a flush is unknown, and not one of the ORM's writes."""
    return not context.is_crud and describe(context.compiled) is None


def _check_flushed_row_count(context: Any) -> None:
    """Check that a statement of a flush has inserted or deleted all its rows."""
    cursor = context.cursor
    # SQLite reports no row count for a statement with RETURNING.
    if context.dialect.supports_sane_rowcount_returning or not cursor.description:
        is_many = context.execute_style is ExecuteStyle.EXECUTEMANY
        expected_rows = len(context.parameters) if is_many else 1
        check_affected_row_count(context.invoked_statement.table, expected_rows, cursor.rowcount)


@event.listens_for(UnitOfWorkSession, "after_attach")
@event.listens_for(UnitOfWorkSession, "loaded_as_persistent")
@event.listens_for(UnitOfWorkSession, "pending_to_persistent")
def _track_object_of_project(session: UnitOfWorkSession, instance: object) -> None:
    session.require_current()
    if type(instance) in session.aggregate_classes:
        return
    state = instance_state(instance)
    session.delayed.track(state)
    if state.has_identity:
        session.use.uses_objects = True
    else:
        session.use.added.append(state)


@event.listens_for(UnitOfWorkSession, "before_commit")
def _write_rows_inside_savepoint(session: UnitOfWorkSession) -> None:
    """Let a row that the database refuses roll back the savepoint in which it was inserted."""
    session.delayed.write_rows()
