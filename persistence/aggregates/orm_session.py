"""The SQLAlchemy session that runs inside the transaction of a unit of work."""

import re
from collections.abc import Callable, Collection
from functools import cache
from typing import Any

from sqlalchemy import Connection, event, inspect
from sqlalchemy.engine.interfaces import ExecuteStyle
from sqlalchemy.orm import Mapper, Session, SessionTransaction, object_mapper, object_session
from sqlalchemy.orm.attributes import instance_state

from persistence.aggregates.delayed_writes import DelayedWrites
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.project_objects import is_expression
from persistence.engine.bulk import check_affected_row_count
from persistence.engine.database import Transaction
from persistence.engine.errors import StatementRefused
from persistence.engine.plain_statements import selects_only_columns, split_plain_insert
from persistence.engine.reads import Read, as_read, names_table

# Matches a SET statement that would outlast the transaction, and affect later commands.
_SESSION_WIDE_SET_PATTERN = re.compile(
    r"\s*SET\s+(?!LOCAL\s|TRANSACTION\s|CONSTRAINTS\s)", re.IGNORECASE
)
_SAVEPOINT_PATTERN = re.compile(
    r"\s*(SAVEPOINT|((?P<release>RELEASE)|(?P<rollback>ROLLBACK)(\s+\w+)?\s+TO)(\s+SAVEPOINT)?)"
    r'\s+"?(?P<name>\w+)',
    re.IGNORECASE,
)


class UnitOfWorkSession(Session):
    """An ORM session that joins the transaction of a unit of work, and cannot end it.

    Args:
        transaction: The transaction of the unit of work.
        identity_maps: A live view of its identity maps.

    Attributes:
        shared_transaction: The transaction of the unit of work.
        aggregate_classes: The DTO classes and their parts, whose changes an identity map tracks.
        delayed: The project's rows and objects that are not written yet.
    """

    def __init__(
        self, transaction: Transaction, identity_maps: Collection[IdentityMap[Any]]
    ) -> None:
        super().__init__(
            autoflush=False, expire_on_commit=False, join_transaction_mode="rollback_only"
        )
        self.shared_transaction = transaction
        self.aggregate_classes: frozenset[type[Any]] = frozenset()
        self.delayed = DelayedWrites(self, transaction, identity_maps)
        self._connection_in_use: Connection | None = None
        self._has_run_write = False
        self._tables_of_lookup: Collection[Any] = ()

    @property
    def may_have_changed(self) -> bool:
        """Whether the running command may have changed something that only a savepoint undoes."""
        return self._has_run_write or not self.delayed.is_undoable

    def begin_command(self, *, writes_rows_singly: bool = False) -> None:
        """Begin to track the next command's use of the session."""
        self._has_run_write = False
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
        if self._connection_in_use is None:
            self._connection_in_use = self.shared_transaction.connection
            self.shared_transaction.intercept_statements(self._run_statement)
        return self._connection_in_use

    def execute(self, statement: Any, params: Any = None, **options: Any) -> Any:
        plain_insert = None if params else split_plain_insert(statement)
        if plain_insert and self._may_skip_orm(options):
            return self.get_bind().execute(*plain_insert)
        return super().execute(statement, params, **options)

    def scalar(self, statement: Any, params: Any = None, **options: Any) -> Any:
        if selects_only_columns(statement) and self._may_skip_orm(options):
            return self.get_bind().scalar(statement, params)
        return super().scalar(statement, params, **options)

    def get(self, entity: Any, ident: Any, **options: Any) -> Any:
        mapper = inspect(entity, raiseerr=False) if self.delayed.objects.changed_tables else None
        if mapper is None or any(options.values()) or isinstance(ident, dict):
            return super().get(entity, ident, **options)
        # The session knows its changed objects by their keys, so it can miss only a new one.
        key = ident if isinstance(ident, tuple | list) else [ident]
        self.delayed.needs_repetition |= self.delayed.objects.may_have_added(mapper.mapper, key)
        self._tables_of_lookup = () if mapper.mapper.relationships else mapper.mapper.tables
        try:
            instance = super().get(entity, ident, **options)
        finally:
            self._tables_of_lookup = ()
        if instance is not None:
            _track_object_of_project(self, instance)
        return instance

    def connection(self, *arguments: Any, **options: Any) -> Connection:
        self._has_run_write = True  # The caller can do anything with the connection.
        self.delayed.write_rows()
        return super().connection(*arguments, **options)

    def add(self, *arguments: Any, **options: Any) -> None:
        self.delayed.write_rows()  # The object may refer to one of them.
        super().add(*arguments, **options)

    def add_all(self, *arguments: Any, **options: Any) -> None:
        self.delayed.write_rows()
        super().add_all(*arguments, **options)

    def merge(self, *arguments: Any, **options: Any) -> Any:
        self.delayed.write_rows()
        return super().merge(*arguments, **options)

    def flush(self, *arguments: Any, **options: Any) -> None:
        self.delayed.before_flush()
        super().flush(*arguments, **options)

    def expire(self, *arguments: Any, **options: Any) -> None:
        self._before_discarding()
        super().expire(*arguments, **options)

    def expire_all(self) -> None:
        self._before_discarding()
        super().expire_all()

    def expunge(self, instance: object) -> None:
        # The ORM calls this when an aggregate removes a child that it has just added.
        if type(instance) not in self.aggregate_classes or not instance_state(instance).pending:
            self._before_discarding()
        super().expunge(instance)

    def expunge_all(self) -> None:
        self._before_discarding()
        super().expunge_all()

    def refresh(self, *arguments: Any, **options: Any) -> None:
        self._before_discarding()
        super().refresh(*arguments, **options)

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
        """Do nothing, so that a project's `with session:` leaves it to the unit of work."""

    def end(self) -> None:
        """Close the session at the end of its unit of work."""
        super().close()

    def _before_discarding(self) -> None:
        """Ask for savepoints if there are unflushed changes: they may be of earlier commands."""
        self.delayed.needs_repetition |= not self._is_clean()

    def _may_skip_orm(self, options: dict[str, Any]) -> bool:
        """Tell whether the ORM would only pass on a statement without objects, which takes time."""
        is_configured = self.autoflush or self.dispatch.do_orm_execute or self.dispatch.after_begin
        return self.is_active and not (options or is_configured)

    def _run_statement(self, sql: str, context: Any, execute: Callable[[], None]) -> None:
        """Run a statement of the transaction, also one that does not pass the session."""
        if _SESSION_WIDE_SET_PATTERN.match(sql):
            raise RuntimeError(
                f"The setting would also apply to later commands: use SET LOCAL in {sql!r}."
            )
        savepoint = _SAVEPOINT_PATTERN.match(sql)
        if savepoint and savepoint["rollback"]:
            execute()
            self.delayed.note_rollback(savepoint["name"].lower())
            return
        if self.delayed.is_writing:
            self.require_active()
        if self.delayed.is_writing or context.execution_options.get("of_unit_of_work"):
            execute()
        else:
            self._run_statement_of_project(context, execute)
        if savepoint and savepoint["release"]:
            self.delayed.note_release(savepoint["name"].lower())
        elif savepoint:
            self.delayed.note_savepoint(savepoint["name"].lower())
        if self._flushing and (context.isinsert or context.isdelete):  # The ORM checks updates.
            _check_flushed_row_count(context)

    def _run_statement_of_project(self, context: Any, execute: Callable[[], None]) -> None:
        read = as_read(context.compiled)
        if read is None:
            self.require_active()
        if read is None or self.delayed.rows.has_table_of(context.compiled.string):
            self.delayed.write_rows()
        if self.delayed.objects.changed_tables and self._may_miss_objects(context, read):
            self.delayed.needs_repetition = True
        had_run_write = self._has_run_write
        self._has_run_write = True  # A read that fails aborts the transaction on PostgreSQL.
        execute()
        # No identity map would know what happens to a DTO that a query has returned.
        if read and read.classes.isdisjoint(self.aggregate_classes):
            self._has_run_write = had_run_write

    def _may_miss_objects(self, context: Any, read: Read | None) -> bool:
        """Tell whether a statement may concern the unflushed objects of earlier commands."""
        tables = self.delayed.objects.changed_tables.difference(self._tables_of_lookup)
        if read or context.is_crud:
            return any(names_table(context.compiled.string, table) for table in tables)
        return bool(tables)  # Text and functions can reach any table.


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
def _track_object_of_project(session: UnitOfWorkSession, instance: object) -> None:
    if type(instance) not in session.aggregate_classes:
        session.delayed.objects.track(instance)
        _watch_for_expressions(object_mapper(instance))


@cache
def _watch_for_expressions(mapper: Mapper[Any]) -> None:
    """Track an object anew when it gets an SQL expression. A project may keep it for a batch."""

    def on_set(instance: object, value: object, *_: object) -> None:
        session = object_session(instance) if is_expression(value) else None
        if isinstance(session, UnitOfWorkSession):
            session.delayed.objects.track(instance)

    for name, attribute in mapper.class_manager.items():
        if name in mapper.column_attrs:
            event.listen(attribute, "set", on_set)


@event.listens_for(UnitOfWorkSession, "before_commit")
def _write_rows_inside_savepoint(session: UnitOfWorkSession) -> None:
    """Let a row that the database refuses roll back the savepoint in which it was inserted."""
    session.delayed.write_rows()
