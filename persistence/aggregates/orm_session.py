"""The SQLAlchemy session that runs inside the transaction of a unit of work."""

import re
from collections.abc import Callable, Collection
from typing import Any

from sqlalchemy import Connection, event
from sqlalchemy.engine.interfaces import ExecuteStyle
from sqlalchemy.orm import Session, SessionTransaction

from persistence.aggregates.delayed_writes import DelayedWrites
from persistence.aggregates.identity_map import IdentityMap
from persistence.engine.bulk import check_affected_row_count
from persistence.engine.database import Transaction
from persistence.engine.plain_statements import selects_only_columns, split_plain_insert
from persistence.engine.reads import Read, as_read

# Matches a SET statement that would outlast the transaction, and affect later commands.
_SESSION_WIDE_SET_PATTERN = re.compile(
    r"\s*SET\s+(?!LOCAL\s|TRANSACTION\s|CONSTRAINTS\s)", re.IGNORECASE
)
_SAVEPOINT_VERB_PATTERN = re.compile(r"\s*(SAVEPOINT|RELEASE|ROLLBACK)\s", re.IGNORECASE)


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
        self._has_written = False

    @property
    def may_have_changed(self) -> bool:
        """Whether the running command may have changed something that only a savepoint undoes."""
        return self._has_written or not self.delayed.is_undoable

    def begin_command(self) -> None:
        """Begin to track what the next command does through the session."""
        self._has_written = False
        self.delayed.begin_command()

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

    def connection(self, *arguments: Any, **options: Any) -> Connection:
        self._has_written = True  # The caller can do anything with the connection.
        self.delayed.write_before(None)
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

    def _may_skip_orm(self, options: dict[str, Any]) -> bool:
        """Tell whether the ORM would only pass on a statement without objects, which takes time."""
        is_configured = self.autoflush or self.dispatch.do_orm_execute
        return self.is_active and not (options or is_configured)

    def _run_statement(self, sql: str, context: Any, execute: Callable[[], None]) -> None:
        """Run a statement of the transaction, also one that does not pass the session."""
        if _SESSION_WIDE_SET_PATTERN.match(sql):
            raise RuntimeError(
                f"The setting would also apply to later commands: use SET LOCAL in {sql!r}."
            )
        verb = _savepoint_verb(sql)
        if verb:
            self._run_savepoint_statement(verb, execute)
        elif self.delayed.is_writing or context.execution_options.get("of_unit_of_work"):
            execute()
        else:
            self._run_statement_of_project(as_read(context.compiled), execute)
        if self._flushing and (context.isinsert or context.isdelete):  # The ORM checks updates.
            _check_flushed_row_count(context)

    def _run_statement_of_project(self, read: Read | None, execute: Callable[[], None]) -> None:
        self.delayed.write_before(read)
        had_written = self._has_written
        self._has_written = True  # A read that fails aborts the transaction on PostgreSQL.
        execute()
        # No identity map would know what happens to a DTO that a query has returned.
        if read and read.classes.isdisjoint(self.aggregate_classes):
            self._has_written = had_written

    def _run_savepoint_statement(self, verb: str, execute: Callable[[], None]) -> None:
        self._has_written = True
        if verb == "SAVEPOINT":
            self.delayed.before_savepoint()
            execute()
            self.delayed.note_savepoint()
        elif verb == "RELEASE":
            self.delayed.write_rows()
            execute()
            self.delayed.note_release()
        else:
            execute()
            self.delayed.note_rollback()


def _check_flushed_row_count(context: Any) -> None:
    """Check that a statement of a flush has inserted or deleted all its rows."""
    cursor = context.cursor
    # SQLite reports no row count for a statement with RETURNING.
    if context.dialect.supports_sane_rowcount_returning or not cursor.description:
        is_many = context.execute_style is ExecuteStyle.EXECUTEMANY
        expected_rows = len(context.parameters) if is_many else 1
        check_affected_row_count(context.invoked_statement.table, expected_rows, cursor.rowcount)


def _savepoint_verb(sql: str) -> str | None:
    match = _SAVEPOINT_VERB_PATTERN.match(sql)
    return match[1].upper() if match else None


@event.listens_for(UnitOfWorkSession, "after_attach")
def _note_added_object(session: UnitOfWorkSession, instance: object) -> None:
    if type(instance) not in session.aggregate_classes:
        session.delayed.note_added(instance)


@event.listens_for(UnitOfWorkSession, "loaded_as_persistent")
def _note_loaded_object(session: UnitOfWorkSession, instance: object) -> None:
    if type(instance) not in session.aggregate_classes:
        session.delayed.track(instance)


@event.listens_for(UnitOfWorkSession, "before_commit")
def _write_rows_inside_savepoint(session: UnitOfWorkSession) -> None:
    """Let a row that the database refuses roll back the savepoint in which it was inserted."""
    session.delayed.write_rows()
