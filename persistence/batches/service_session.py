"""The session of an application service, and the savepoint that stands for its transaction."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any, NoReturn

from sqlalchemy import Connection, NestedTransaction
from sqlalchemy.orm import Session, SessionTransaction

from persistence.engine.commit_guard import replacing_attributes
from persistence.engine.database import Transaction
from persistence.engine.errors import StatementRefused
from persistence.engine.row_buffer import RowBuffer

_COMMIT_MESSAGE = (
    "An application service neither begins nor commits. Return `self.done()`: its SQL is then"
    " committed together with the inbox. For generated values, call `self.session.flush()`. Give"
    " code that commits a session of its own: `Session(bind=self.session.connection(),"
    ' join_transaction_mode="create_savepoint")`.'
)


class ServiceSession(Session):
    """An ordinary ORM session for one command, which cannot end the transaction of its batch."""

    def __init__(self, transaction: Transaction) -> None:
        self._shared = transaction
        self._connection = transaction.connection
        self._savepoint: NestedTransaction | None = None
        self._has_ended = False
        self._commit_error: RuntimeError | None = None
        self._own_savepoints: set[NestedTransaction | None] = set()
        # The statements by which other sessions on the connection would undo this one's.
        self._harmful_rollbacks: set[str] = set()
        self._may_have_lost_write = False
        # It joins the newest savepoint, and its commit leaves that open.
        super().__init__(
            self._connection, expire_on_commit=False, join_transaction_mode="rollback_only"
        )

    # For the project

    def get_bind(self, *_: Any, **__: Any) -> Connection:
        if self._has_ended:
            raise RuntimeError(
                "The session of an application service was kept beyond its command. Each command"
                " has its own: take `self.session` again."
            )
        self._note_use()
        return self._connection

    def begin(self, nested: bool = False) -> SessionTransaction:
        if not nested:
            self.commit()
        transaction = super().begin(nested=True)
        self.connection()  # SQLAlchemy sends the SAVEPOINT only now.
        self._own_savepoints.add(self._connection.get_nested_transaction())
        return transaction

    def commit(self) -> NoReturn:
        self._commit_error = RuntimeError(_COMMIT_MESSAGE)
        raise self._commit_error

    def rollback(self) -> None:
        """Undo the command's work so far. The command goes on."""
        self.undo_command()
        self._savepoint = self._connection.begin_nested()

    def close(self) -> None:
        """Do nothing, so that `with session:` leaves the command's work as it is."""

    def insert_later(self, table: Any, values: Mapping[str, Any]) -> None:
        """Write a row of `UnitOfWork.insert` at once: no other command would share a statement."""
        rows = RowBuffer(self._shared)
        rows.add(table, values)
        self.flush()  # The row may refer to a new object.
        rows.write()

    # For its segment

    def begin_command(self) -> None:
        if self.in_transaction():  # A factory has used the session.
            self.write_command()
        if self._connection.in_nested_transaction():  # Its release would end the command's too.
            raise StatementRefused(
                "A function in `dependencies` has left a savepoint open. Let it close or commit"
                " the session that it has used."
            )
        self._savepoint = self._connection.begin_nested()

    def note_statement(self, sql: str) -> None:
        self._may_have_lost_write |= sql in self._harmful_rollbacks

    @contextmanager
    def guarding_connection(self) -> Iterator[None]:
        """Have the connection, and that of the driver, commit and roll back as the session does."""
        guards = {"commit": self.commit, "rollback": self.rollback}
        with (
            replacing_attributes(self._connection, {**guards, "close": self.close}),
            replacing_attributes(self._shared.driver, guards),
        ):
            yield

    def raise_if_commit_was_refused(self) -> None:
        """Raise the error again: code that has caught it may have dropped or repeated writes."""
        if self._commit_error:
            raise self._commit_error from None

    def write_command(self) -> None:
        """Flush, and call the hooks that a commit calls."""
        super().commit()
        if self._may_have_lost_write:
            raise RuntimeError(
                "`self.session` was used inside the savepoint of another session, whose rollback"
                " may have undone a write. Until that session is closed, use neither"
                " `self.session` nor the lazy attributes of its objects. For a savepoint of your"
                " own, call `self.session.begin_nested()`, and not that of the connection."
            )

    def keep_command(self) -> None:
        """Leave the savepoint to the commit of the batch, which saves a round trip."""
        self._forget_savepoints()

    def undo_command(self) -> None:
        savepoint = self._savepoint
        if savepoint is None:
            raise RuntimeError("No command is running, so there is nothing to roll back.")
        while nested := self.get_nested_transaction():
            nested.rollback()
        self._forget_savepoints(after=savepoint)  # those of sessions that were left open
        has_failed_flush = not savepoint.is_active
        super().rollback()
        if savepoint.is_active:  # The session was not used.
            savepoint.rollback()
        elif has_failed_flush:  # That has rolled back, but the connection may have been used since.
            self._forget_savepoints()
            self._connection.exec_driver_sql(_rollback_to(savepoint))
        self._may_have_lost_write = False

    def end(self) -> None:
        """Close the session at the end of its segment."""
        self._has_ended = True
        self._savepoint = None
        super().close()

    def _note_use(self) -> None:
        """Remember the savepoints by which other sessions could undo its next statement.

        Even a query may write, as by a stored function.
        """
        savepoint = self._connection.get_nested_transaction()
        while savepoint and savepoint is not self._savepoint:
            is_with_block = getattr(savepoint, "_trans_subject", None)  # of the connection itself
            if not (is_with_block or savepoint in self._own_savepoints):
                self._harmful_rollbacks.add(_rollback_to(savepoint))
            savepoint = savepoint._previous_nested

    def _forget_savepoints(self, after: NestedTransaction | None = None) -> None:
        """Have SQLAlchemy drop savepoints from its stack, without a statement."""
        while (newest := self._connection.get_nested_transaction()) and newest is not after:
            newest.is_active = False
            newest.close()


def _rollback_to(savepoint: NestedTransaction) -> str:
    return f"ROLLBACK TO SAVEPOINT {savepoint._savepoint}"
