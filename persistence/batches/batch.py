"""A batch: one transaction for many commands, with its locks, inbox, outbox and commit."""

from collections.abc import Callable
from datetime import datetime
from functools import partial

from sqlalchemy import Table
from sqlalchemy.exc import NotSupportedError

from persistence.aggregates.unknown_parts import DroppedJsonKeys
from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.segment import Segment
from persistence.dead_letters.store import DeadLetterStore
from persistence.engine import errors
from persistence.engine.bulk import TableRows, WriteStatement, plan_writes
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors, translate_write_errors
from persistence.inbox.store import Inbox
from persistence.incoming.taking import IncomingStore
from persistence.outbox.publications import PublicationStore
from persistence.outbox.store import Outbox
from persistence.waiting.store import WaitingCommandStore
from persistence.waiting.tasks.claims import TaskRows


class Batch:
    """The transaction behind a `UnitOfWork`, which describes its arguments and stores.

    Attributes:
        segment: The current segment. All earlier ones are written.
        time: The time that its commands share, once that is fixed.
        session_request_count: How often a project has asked for the session.
        is_unit_a_key: Whether a project has used a unit of work as the key of a cache.
    """

    def __init__(self, database: Database, component: str, alive: Callable[[], None]) -> None:
        self.database = database
        self.component_name = component
        self._alive = alive
        self.transaction = Transaction(database)
        self.segment = Segment(self.transaction, component, alive)
        self.time: datetime | None = None
        self.is_written = False
        self.session_request_count = 0
        self.is_unit_a_key = False
        self._catalogue: Catalogue | None = None
        self._earlier_lost_parts: list[DroppedJsonKeys] = []
        self._earlier_needed_savepoints = False
        self._has_used_earlier_segment = False
        self.inbox = Inbox(self.transaction, component)
        self.outbox = Outbox(self.transaction, component)
        self.publications = PublicationStore(self.transaction, component)
        self.incoming = IncomingStore(self.transaction, component)
        self.waiting = WaitingCommandStore(self.transaction, component)
        self.tasks = TaskRows(self.transaction, component)
        self.dead_letters = DeadLetterStore(self.transaction, component)

    @property
    def lost_parts(self) -> list[DroppedJsonKeys]:
        return self._earlier_lost_parts + self.segment.lost_parts

    @property
    def needed_savepoints(self) -> bool:
        return self._earlier_needed_savepoints or self.segment.needed_savepoints

    def fix_time(self) -> datetime:
        self.time = self.database.now()
        return self.time

    def require_proofs(self, catalogue: Catalogue) -> None:
        """Have each command examined at its end, by facts that `write` then confirms."""
        self._catalogue = catalogue
        self.segment.require_proofs(catalogue)

    def begin_next_segment(self, kind: type[Segment]) -> None:
        """Write the current segment, and replace it by one that has nothing in memory."""
        self.segment.write()
        self.segment.check_versions()
        self._earlier_lost_parts += self.segment.lost_parts
        self._earlier_needed_savepoints |= self.segment.needed_savepoints
        with translate_driver_errors():
            self.segment = self.segment.hand_over(self._refuse_earlier_segment, kind)
        if self._catalogue:
            self.segment.require_proofs(self._catalogue)

    def _refuse_earlier_segment(self) -> None:
        self._has_used_earlier_segment = True
        raise errors.SegmentRefused("A session or a repository was kept beyond its segment.")

    def write(self) -> None:
        """Write the last segment, and all that was recorded about the commands."""
        if self._has_used_earlier_segment:  # The project has caught the error.
            self._refuse_earlier_segment()
        self.segment.refuse_changes_of_earlier_objects()
        self.is_written = True
        small_write = self.segment.take_small_write()
        self.segment.write()
        self._write_buffers(small_write)
        self.segment.check_versions()
        self._run_write_step(self.waiting.write_postponements)
        self._run_write_step(self.waiting.advance_wait_lists)
        if self._catalogue:
            self._alive()
            self._catalogue.confirm(self.transaction)

    def close(self) -> None:
        """Roll back what is not committed, and release the connection."""
        with translate_driver_errors():
            self.segment.close()
            self.transaction.close()

    def _run_write_step(self, step: Callable[[], None]) -> None:
        self._alive()
        with translate_write_errors():
            step()

    def _write_buffers(self, small_write: TableRows | None) -> None:
        """Write the inbox, the outbox, waiting commands and dead letters, and `small_write`."""
        buffers = (self.inbox, self.outbox, self.publications, self.waiting, self.dead_letters)
        inserts = [buffer.pending_inserts for buffer in buffers]
        notifications = self.outbox.notifications + self.waiting.notifications
        notifications += self.publications.notifications
        writes: list[WriteStatement | TableRows] = [
            self.inbox.pending_updates,
            *self.waiting.changes,
            *inserts,
            self.inbox.pending_subjects,
        ]
        if small_write:
            for step in plan_writes(self.transaction, [small_write, *writes], notifications):
                self._run_write_step(partial(self._run_combined_write, step, small_write.table))
        else:
            for step in plan_writes(self.transaction, writes, notifications):
                self._run_write_step(step)

    def _run_combined_write(self, step: Callable[[], None], table: Table) -> None:
        """Run a database write; if a table's PostgreSQL rule forbids it, have the batch redone."""
        try:
            step()
        except NotSupportedError as error:
            if errors.classify_database_error(error) is not errors.StatementRefused:
                raise
            self.database.mark_table_with_rules(table)
            raise errors.TransactionConflict(
                f"The table {table.name} needs its own statement."
            ) from None
