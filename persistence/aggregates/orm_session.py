"""The SQLAlchemy session that runs inside the transaction of a unit of work."""

import re
from typing import Any

from sqlalchemy import Connection, event
from sqlalchemy.orm import (
    Session,
)

from persistence.engine.bulk import require_all
from persistence.engine.database import Transaction

# By which a command would change the session for all that come after it.
_SET = re.compile(r"\s*SET\s+(?!LOCAL\s|TRANSACTION\s|CONSTRAINTS\s)", re.IGNORECASE)


class OwnSession(Session):
    """Works in the transaction of a unit of work, and notes what memory could not undo."""

    def __init__(self, transaction: Transaction) -> None:
        super().__init__(
            autoflush=False, expire_on_commit=False, join_transaction_mode="rollback_only"
        )
        self.shared = transaction
        self._joined: Connection | None = None
        self.parts: frozenset[type[Any]] = frozenset()  # of aggregates that are kept by it
        self.may_have_changed = self._has_objects = False
        for name in ("after_attach", "loaded_as_persistent"):
            event.listen(self, name, self._note_object)

    def begin_command(self) -> None:
        self.may_have_changed = self._has_objects

    def get_bind(self, *_: Any, **__: Any) -> Connection:
        if self._joined is None:
            self._joined = self.shared.connection
            event.listen(self._joined, "before_cursor_execute", self._note_statement)
            event.listen(self._joined, "after_cursor_execute", self._require_rows)
        return self._joined

    def connection(self, *arguments: Any, **options: Any) -> Connection:
        self.may_have_changed = True  # nobody knows what is done with it
        return super().connection(*arguments, **options)

    def commit(self) -> None:
        raise RuntimeError(
            "The unit of work commits the batch, or rolls it back: raise an exception, and all that"
            " the command did is undone. For a part of it, use `with session.begin_nested():`."
        )

    rollback = commit

    def _note_statement(self, connection: Any, cursor: Any, sql: str, *rest: Any) -> None:
        if _SET.match(sql):
            raise RuntimeError(f"It would stay so for other commands: use SET LOCAL in {sql!r}.")
        context = rest[1]
        if not (context and context.execution_options.get("of_unit_of_work")):
            self.may_have_changed = True

    def _require_rows(self, connection: Any, cursor: Any, sql: str, *rest: Any) -> None:
        """See to it that what the ORM inserts and deletes is done; updates it counts itself."""
        parameters, context, _ = rest
        # SQLite does not know how many rows a statement writes that returns some of them.
        counts = context.dialect.supports_sane_rowcount_returning or not cursor.description
        if self._flushing and (context.isinsert or context.isdelete) and counts:
            rows = len(parameters) if isinstance(parameters, list) else 1
            require_all(context.invoked_statement.table, rows, cursor.rowcount)

    def _note_object(self, session: Session, thing: object) -> None:
        # What it is changed to later, no event tells; so from now on it may be.
        if type(thing) not in self.parts:
            self.may_have_changed = self._has_objects = True
