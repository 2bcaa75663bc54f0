"""The SQLAlchemy session that runs inside the transaction of a unit of work."""

import re
from typing import Any

from sqlalchemy import Connection, event
from sqlalchemy.orm import (
    Session,
)

from persistence.engine.bulk import check_affected_row_count
from persistence.engine.database import Transaction

# Matches a SET statement that would outlast the transaction, and affect later commands.
_SESSION_WIDE_SET_PATTERN = re.compile(
    r"\s*SET\s+(?!LOCAL\s|TRANSACTION\s|CONSTRAINTS\s)", re.IGNORECASE
)


class UnitOfWorkSession(Session):
    """An ORM session that joins the transaction of a unit of work, and cannot end it.

    Attributes:
        shared_transaction: The transaction of the unit of work.
        aggregate_classes: The DTO classes and their parts, whose changes an identity map tracks.
        may_have_changed: Whether the current command may have changed something through this
            session. Undoing it then needs a savepoint.
    """

    def __init__(self, transaction: Transaction) -> None:
        super().__init__(
            autoflush=False, expire_on_commit=False, join_transaction_mode="rollback_only"
        )
        self.shared_transaction = transaction
        self._connection_in_use: Connection | None = None
        self.aggregate_classes: frozenset[type[Any]] = frozenset()
        self.may_have_changed = self._has_untracked_objects = False
        for name in ("after_attach", "loaded_as_persistent"):
            event.listen(self, name, self._flag_untracked_orm_object)

    def begin_command(self) -> None:
        """Reset the flag that says the current command may have written through the session."""
        self.may_have_changed = self._has_untracked_objects

    def get_bind(self, *_: Any, **__: Any) -> Connection:
        if self._connection_in_use is None:
            self._connection_in_use = self.shared_transaction.connection
            event.listen(
                self._connection_in_use, "before_cursor_execute", self._check_and_track_statement
            )
            event.listen(
                self._connection_in_use, "after_cursor_execute", self._check_flushed_row_count
            )
        return self._connection_in_use

    def connection(self, *arguments: Any, **options: Any) -> Connection:
        self.may_have_changed = True  # The caller can do anything with the connection.
        return super().connection(*arguments, **options)

    def commit(self) -> None:
        raise RuntimeError(
            "The unit of work commits the batch, or rolls it back: raise an exception, and all that"
            " the command did is undone. For a part of it, use `with session.begin_nested():`."
        )

    rollback = commit

    def _check_and_track_statement(
        self, connection: Any, cursor: Any, sql: str, *rest: Any
    ) -> None:
        """Raise for a SQL SET without LOCAL; flag a handler's own SQL as a possible write."""
        if _SESSION_WIDE_SET_PATTERN.match(sql):
            raise RuntimeError(
                f"The setting would also apply to later commands: use SET LOCAL in {sql!r}."
            )
        context = rest[1]
        if not (context and context.execution_options.get("of_unit_of_work")):
            self.may_have_changed = True

    def _check_flushed_row_count(self, connection: Any, cursor: Any, sql: str, *rest: Any) -> None:
        """Check that a flush has inserted or deleted all its rows. The ORM checks updates."""
        parameters, context, _ = rest
        # SQLite reports no row count for a statement with RETURNING.
        has_row_count = context.dialect.supports_sane_rowcount_returning or not cursor.description
        if self._flushing and (context.isinsert or context.isdelete) and has_row_count:
            expected_rows = len(parameters) if isinstance(parameters, list) else 1
            check_affected_row_count(
                context.invoked_statement.table, expected_rows, cursor.rowcount
            )

    def _flag_untracked_orm_object(self, session: Session, instance: object) -> None:
        # No event reports later changes of the object, so assume them for every command.
        if type(instance) not in self.aggregate_classes:
            self.may_have_changed = self._has_untracked_objects = True
