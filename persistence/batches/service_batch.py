"""The transaction of one command of an application service, on the application's connection."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from persistence.batches.batch import Batch
from persistence.engine.bulk import WriteStatement, plan_writes
from persistence.engine.row_buffer import insert_at_once
from persistence.held.hold import Hold
from persistence.held.own_use import HeldTransaction


class ServiceBatch(Batch):
    """A batch of one command, whose SQL can be anything. It may read aggregates, but saves none.

    It reads none of our tables, and locks none of our rows while the project's code runs. The
    write at its end fails if another transaction has settled the command meanwhile.

    Attributes:
        hold: Its use of the application's connection.
    """

    transaction: HeldTransaction

    def __init__(self, hold: Hold, component: str) -> None:
        super().__init__(hold.connection.database, component, transaction=HeldTransaction(hold))
        self.hold = hold

    def __exit__(self, error_class: object, error: object, traceback: object) -> None:
        try:
            self.hold.close()
        finally:
            super().__exit__(error_class, error, traceback)

    @property
    def session(self) -> Session:
        return self.hold.session

    def insert(self, table: Any, values: Mapping[str, Any]) -> None:
        """Write a row at once: no other command would share a statement."""
        self.session.flush()  # The row may refer to a new object.
        insert_at_once(self.session.connection(), table, values)

    def take_over(self, reader: Batch, command_id: UUID) -> None:
        """Rely on what another transaction has read of a command."""
        self.inbox.take_over(reader.inbox, command_id)
        self.waiting.take_over(reader.waiting)

    def flush(self) -> None:
        """Write what the handler has done. The project's hooks may raise anything."""
        if self.segment.has_saved_aggregate:
            raise TypeError(
                "An application service cannot save an aggregate. Give it a command instead, as in"
                " `self.done().then(command)`."
            )
        self.hold.flush()

    @contextmanager
    def committing(self, seconds: float) -> Iterator[None]:
        """Enclose the writes to our tables, and commit. Both must end within the time."""
        with self.hold.finishing(seconds):
            self.transaction.begin_last_statement()
            yield
        self._notify_after_commit()

    def write_together(self, further: list[WriteStatement]) -> None:
        """Write all that was recorded, by one statement. Wait lists do not advance."""
        notifications = self.notifications if self._notifies else []
        for step in plan_writes(self.transaction, [*further, *self.pending_writes], notifications):
            step()
