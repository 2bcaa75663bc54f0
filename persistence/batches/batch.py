"""A batch: one transaction for many commands, with its locks, inbox, outbox and commit."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from datetime import datetime, timedelta
from functools import partial
from typing import Any, Self
from uuid import UUID

from sqlalchemy import Table
from sqlalchemy.exc import NotSupportedError
from sqlalchemy.orm import Session

from domain.context import CommandContext
from persistence.batches.other_connections import OtherConnections
from persistence.batches.proof import doubts
from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.proof.doubts import Doubt
from persistence.batches.segment import Segment
from persistence.dead_letters.store import DeadLetterStore
from persistence.engine import errors
from persistence.engine.bulk import Notification, TableRows, WriteStatement, plan_writes
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors, translate_write_errors
from persistence.engine.statements import Name
from persistence.inbox.store import Inbox
from persistence.incoming.taking import IncomingStore
from persistence.outbox.publications import PublicationStore
from persistence.outbox.store import Outbox
from persistence.waiting.store import WaitingCommandStore
from persistence.waiting.tasks.claims import TaskRows
from persistence.waiting.wait_lists import WaitListHead, read_wait_list_heads

_TICK = timedelta(microseconds=1)


class NoRunningCommand(AttributeError):
    """`context` was read between commands. A constructor may ask for it with `hasattr`."""


class Batch(AbstractContextManager["Batch"]):
    """A database transaction, with a store for each of the component's tables.

    The changes of the aggregates, the inbox and the outbox are committed together or not at all.
    Leaving its block without `commit` rolls back. Every method that reads or writes may raise a
    `PersistenceError`. A project sees it only through a `UnitOfWork`.

    Args:
        database: The database to use.
        component: The name of the component, which marks its rows in the shared tables.
        alive: A heartbeat that is called before each write, because each may be slow. It may raise
            to abort the transaction.
        transaction: The transaction to use, instead of one on a connection of the database.

    Attributes:
        segment: The current segment. All earlier ones are written.
        other_connections: What the project does beside the transaction.
        session_request_count: How often a project has asked for the session.
        is_unit_a_key: Whether a project has used a unit of work as the key of a cache.
    """

    def __init__(
        self,
        database: Database,
        component: str,
        alive: Callable[[], None] = lambda: None,
        transaction: Transaction | None = None,
    ) -> None:
        self._database = database
        self._component_name = component
        self._alive = alive
        self.transaction = transaction or Transaction(database)
        self.segment = Segment(self.transaction, component, alive)
        self._time: datetime | None = None
        self._command_time: datetime | None = None  # the latest that was handed out
        self._has_command_time = False  # for the running command
        self._written_tables: set[Name] = set()  # as far as proofs have seen them
        self.other_connections = OtherConnections(self.transaction, self._written_tables)
        self._is_written = False
        self._notifies = True
        self.session_request_count = 0
        self.is_unit_a_key = False
        self._catalogue: Catalogue | None = None
        self._earlier_needed_savepoints = False
        self._has_used_earlier_segment = False
        self.inbox = Inbox(self.transaction, component)
        self.outbox = Outbox(self.transaction, component)
        self.publications = PublicationStore(self.transaction, component)
        self.incoming = IncomingStore(self.transaction, component)
        self.waiting = WaitingCommandStore(self.transaction, component)
        self.tasks = TaskRows(self.transaction, component)
        self.dead_letters = DeadLetterStore(self.transaction, component)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error_class: object, error: object, traceback: object) -> None:
        try:
            with translate_driver_errors():
                self.segment.close()
                self.transaction.close()
        except errors.PersistenceError:
            if error is None:
                # Otherwise the exception in flight, a stop or the first failure, matters more.
                raise

    @property
    def session(self) -> Session:
        """The session of the current segment."""
        self.session_request_count += 1
        return self.segment.lend_session()

    def insert(self, table: Any, values: Mapping[str, Any]) -> None:
        """Add a row of `UnitOfWork.insert`."""
        self.session_request_count += 1
        self.segment.session.insert_later(table, values)

    @property
    def notifications(self) -> list[Notification]:
        """What wakes the processes for which this batch has work."""
        notifications = self.outbox.notifications + self.waiting.notifications
        return notifications + self.publications.notifications

    @property
    def pending_writes(self) -> list[WriteStatement | TableRows]:
        """The changes of the inbox, the outbox, waiting commands and dead letters."""
        buffers = (self.inbox, self.outbox, self.publications, self.waiting, self.dead_letters)
        return [
            self.inbox.pending_updates,
            *self.waiting.changes,
            *[buffer.pending_inserts for buffer in buffers],
            self.inbox.pending_subjects,
        ]

    @property
    def needed_savepoints(self) -> bool:
        """Whether a command's savepoint has done what memory could not have."""
        return self._earlier_needed_savepoints or self.segment.needed_savepoints

    def now(self) -> datetime:
        """Return the current time by the database's clock, in UTC."""
        return self._database.now()

    def fix_time(self) -> datetime:
        """Read the database's clock once for all commands, and return that time."""
        self._time = self.now()
        return self._time

    def shared_time(self) -> datetime:
        """Return the time by which the batch has decided about its commands."""
        return self._time or self.now()

    def advance_time(self) -> None:
        """Let the next command have a time of its own."""
        self._has_command_time = False

    def command_time(self) -> datetime:
        """Return a handler's `now`, which is later than that of the command before it."""
        earlier = self._command_time
        if earlier and self._has_command_time:
            return earlier
        now = self.now()
        self._command_time = max(now, earlier + _TICK) if earlier else now
        self._has_command_time = True
        return self._command_time

    @contextmanager
    def calling_factories(self) -> Iterator[None]:
        """Enclose the calls of factories and of handlers' constructors, before a command."""
        self.advance_time()
        self.segment.begin_factories()
        with errors.translate_errors_of_our_database():
            yield
        self.segment.end_factories(have_read_time=self._has_command_time)

    def command_context(self) -> CommandContext:
        """Return the context of the running command, or raise `NoRunningCommand`."""
        build_context = self.segment.build_context
        if build_context is None:
            raise NoRunningCommand(
                "No command is running, so there is no `context`. A handler, a listener or a"
                " dependency is created for many commands: read `context` when it is called."
            )
        return build_context()

    def list_heads(
        self, keys: Iterable[UUID], ignored_row_ids: Iterable[int], now: datetime
    ) -> dict[UUID, WaitListHead]:
        """Return the first command of each of these wait lists, without the ignored rows."""
        return read_wait_list_heads(
            self.transaction, self._component_name, keys, ignored_row_ids, now
        )

    def require_proofs(self, catalogue: Catalogue) -> None:
        """Have each command examined at its end, by facts that `write` then confirms."""
        self._catalogue = catalogue
        self.segment.require_proofs(catalogue, self._written_tables)

    def find_reason_to_commit_alone(self) -> Doubt | None:
        """Return a reason to commit alone that needs no proof, such as SQL text."""
        if self.other_connections.may_have_written:
            return doubts.OTHER_WRITE
        if self.other_connections.are_used:
            return doubts.OTHER_CONNECTION
        return self.segment.find_reason_to_commit_alone()

    def require_shared_transaction(self) -> None:
        """Raise `SmallerBatchRequired` if there is such a reason."""
        if doubt := self.find_reason_to_commit_alone():
            raise errors.SmallerBatchRequired(doubt.reason)

    def begin_next_segment(self) -> None:
        """Write the current segment, and replace it by one that has nothing in memory."""
        self.segment.write()
        self.require_shared_transaction()  # The write has called the project's hooks.
        self.segment.check_or_postpone_versions()
        self._earlier_needed_savepoints |= self.segment.needed_savepoints
        with translate_driver_errors():
            self.segment = self.segment.hand_over(self._refuse_earlier_segment)
        if self._catalogue:
            self.segment.require_proofs(self._catalogue, self._written_tables)

    def _refuse_earlier_segment(self) -> None:
        self._has_used_earlier_segment = True
        raise errors.SegmentRefused("a session or a repository was kept beyond its segment")

    def write(self) -> None:
        """Write the last segment, and all that was recorded about the commands."""
        if self._has_used_earlier_segment:  # The project has caught the error.
            self._refuse_earlier_segment()
        self.segment.refuse_changes_of_earlier_objects()
        self.segment.bypass.note_class_hooks()
        self._is_written = True
        small_write = self.segment.take_small_write()
        self.segment.write()
        self._write_buffers(small_write)
        write_large = partial(self.dead_letters.write_large, self.incoming.select_body, self._alive)
        self._run_write_step(write_large)
        self.segment.check_versions()
        self._run_write_step(self.waiting.write_postponements)
        self._run_write_step(self.waiting.advance_wait_lists)
        if self._catalogue:
            self._alive()
            self._catalogue.confirm(self.transaction)

    def commit(self) -> None:
        """Write the pending changes, unless `write` was called, and commit."""
        if not self._is_written:
            self.write()
        with translate_driver_errors():
            self.transaction.commit()
        self._notify_after_commit()

    def leave_notifications_to_attendant(self) -> None:
        """Send no NOTIFY in this transaction, since no other could commit at the same time."""
        self._notifies = False

    def _notify_after_commit(self) -> None:
        if not self._notifies and self._database.is_postgresql:
            self._database.attendant.notify_soon(self.notifications)

    def _run_write_step(self, step: Callable[[], None]) -> None:
        self._alive()
        with translate_write_errors():
            step()

    def _write_buffers(self, small_write: TableRows | None) -> None:
        """Write the inbox, the outbox, waiting commands and dead letters, and `small_write`."""
        notifications = self.notifications if self._notifies else []
        writes = self.pending_writes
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
            self._database.mark_table_with_rules(table)
            raise errors.TransactionConflict(
                f"The table {table.name} needs its own statement."
            ) from None
