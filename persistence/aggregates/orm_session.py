"""The SQLAlchemy session that runs inside the transaction of a unit of work."""

import re
from collections.abc import Collection
from typing import Any

from sqlalchemy import Connection, event
from sqlalchemy.orm import Session, SessionTransaction

from persistence.aggregates.delayed_writes import DelayedWrites
from persistence.aggregates.identity_map import IdentityMap
from persistence.engine.bulk import check_affected_row_count
from persistence.engine.database import Transaction
from persistence.engine.reads import as_read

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
        self._unfinished_count = 0

    @property
    def may_have_changed(self) -> bool:
        """Whether the running command may have changed something that only a savepoint undoes."""
        # A failed read has aborted the transaction on PostgreSQL.
        has_failed = self._unfinished_count > 0
        return self._has_written or has_failed or not self.delayed.is_undoable

    @property
    def has_objects(self) -> bool:
        """Whether any ORM object may be in the session, of an aggregate or of the project."""
        return bool(self.aggregate_classes) or self.delayed.has_objects

    def begin_command(self) -> None:
        """Begin to track what the next command does through the session."""
        self._has_written = False
        self._unfinished_count = 0
        self.delayed.begin_command()

    def get_bind(self, *_: Any, **__: Any) -> Connection:
        if self._connection_in_use is None:
            self._connection_in_use = self.shared_transaction.connection
            event.listen(self._connection_in_use, "before_cursor_execute", self._before_statement)
            event.listen(self._connection_in_use, "after_cursor_execute", self._after_statement)
        return self._connection_in_use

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

    def _before_statement(self, connection: Any, cursor: Any, sql: str, *rest: Any) -> None:
        """Raise for a SQL SET without LOCAL. Write what a project's statement must see."""
        if _SESSION_WIDE_SET_PATTERN.match(sql):
            raise RuntimeError(
                f"The setting would also apply to later commands: use SET LOCAL in {sql!r}."
            )
        context = rest[1]
        if not self._is_of_project(context):
            return
        read = context and as_read(context.compiled)
        if read is None or not read.classes.isdisjoint(self.aggregate_classes):
            self._has_written = True  # No identity map knows what happens to such a DTO.
        verb = _savepoint_verb(sql)
        if verb == "SAVEPOINT":
            self.delayed.before_savepoint()
        elif verb != "ROLLBACK":
            self.delayed.write_before(read)
        self._unfinished_count += 1

    def _after_statement(self, connection: Any, cursor: Any, sql: str, *rest: Any) -> None:
        """Note a success, and check that a flush has inserted or deleted all its rows."""
        parameters, context, _ = rest
        if self._is_of_project(context):
            self._unfinished_count -= 1
        match _savepoint_verb(sql):
            case "SAVEPOINT":
                self.delayed.note_savepoint()
            case "RELEASE":
                self.delayed.note_release()
            case "ROLLBACK":
                self.delayed.note_rollback()
        if not (self._flushing and (context.isinsert or context.isdelete)):
            return  # The ORM checks updates.
        # SQLite reports no row count for a statement with RETURNING.
        if context.dialect.supports_sane_rowcount_returning or not cursor.description:
            expected_rows = len(parameters) if isinstance(parameters, list) else 1
            check_affected_row_count(
                context.invoked_statement.table, expected_rows, cursor.rowcount
            )

    def _is_of_project(self, context: Any) -> bool:
        is_ours = context and context.execution_options.get("of_unit_of_work")
        return not (is_ours or self.delayed.is_writing)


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
