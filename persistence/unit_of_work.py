"""The unit of work: the public face of a batch and its current segment."""

from collections.abc import Callable, Iterable, Mapping
from contextlib import AbstractContextManager
from datetime import datetime
from typing import TYPE_CHECKING, Any
from uuid import UUID

from sqlalchemy import Table
from sqlalchemy.orm import Session

from domain.aggregate_root import D
from domain.context import CommandContext
from domain.fallback import FallbackAttribute
from domain.follow_ups import FollowUp
from persistence.aggregates.identity_map import IdentityMap, SavedEvent
from persistence.aggregates.unknown_parts import DroppedJsonKeys
from persistence.batches.batch import Batch
from persistence.batches.segment import ProjectSession, Savepoints, Segment
from persistence.engine import errors
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.waiting.wait_lists import WaitListHead, read_wait_list_heads


class NoRunningCommand(AttributeError):
    """`context` was read between commands. A constructor may ask for it with `hasattr`."""


class UnitOfWork(AbstractContextManager["UnitOfWork"]):
    """The database transaction in which a batch of commands is applied.

    The changes of the aggregates, the inbox and the outbox are committed together or not at all.
    The worker creates and commits the unit of work. A project receives it in the factory of a
    listener or a dependency. It adds rows by `insert`, and runs other SQL through `session`.
    Each segment of a batch has a unit of work of its own, so a factory can be called several times
    in one transaction.

    Every method that reads or writes may raise a `PersistenceError`.

    Attributes:
        context: The `CommandContext` of the running command. Read it in the listener itself: its
            factory serves many commands.

    Example:
        ```python
        def record_deposits(unit_of_work: UnitOfWork) -> Listener:
            def on_event(event: Event) -> None:
                if isinstance(event, Account.Deposited):
                    unit_of_work.insert(deposits, {"event_id": event.event_id})

            return on_event
        ```
    """

    if TYPE_CHECKING:
        context: CommandContext
    else:
        context = FallbackAttribute(lambda unit: unit.command_context())

    def __init__(
        self, database: Database, component: str, alive: Callable[[], None] = lambda: None
    ) -> None:
        """Create a context manager: leaving its block without `commit` rolls back.

        Args:
            database: The database to use.
            component: The name of the component, which marks its rows in the shared tables.
            alive: A heartbeat that is called before each write, because each may be slow. It may
                raise to abort the transaction.
        """
        self._join(Batch(database, component, alive))

    def _join(self, batch: Batch) -> None:
        self._batch = batch
        self._database = batch.database
        self._transaction = batch.transaction
        self._component_name = batch.component_name
        self.inbox = batch.inbox
        self.outbox = batch.outbox
        self.incoming = batch.incoming
        self.waiting = batch.waiting
        self.tasks = batch.tasks
        self.dead_letters = batch.dead_letters

    def __hash__(self) -> int:
        # Factories that share a cache depend on each other, which later segments must know.
        self._batch.is_unit_a_key = True
        return object.__hash__(self)

    def __exit__(self, error_class: object, error: object, traceback: object) -> None:
        try:
            self._batch.close()
        except errors.PersistenceError:
            if error is None:
                # Otherwise the exception in flight, a stop or the first failure, matters more.
                raise

    @property
    def session(self) -> Session:
        """The SQLAlchemy session for a handler's or listener's own SQL in this transaction.

        If a command fails, its writes through the session are undone with it. Queries see all that
        earlier commands have done. They may miss the running command's own changes to aggregates.
        Calling `commit` or `rollback` on the session raises a `RuntimeError`, and so does a `SET`
        statement without `LOCAL`.

        A new aggregate is written after the handler's SQL. So a row that refers to it needs a
        foreign key with `deferrable=True, initially="DEFERRED"`, unless you add it by `insert`.

        Undoing a write needs a savepoint for each command, which is slow. A command that has only
        read needs none. A read is a `select` without SQL text or a writing CTE. It calls only
        common functions such as `count`, `sum` and `coalesce`, and loads no ORM object.

        For a command of an application service, it is the `session` of the `ServiceHandler`.
        """
        return self._request_session()

    def _request_session(self) -> ProjectSession:
        self._batch.session_request_count += 1
        return self._batch.segment.project_session

    def insert(self, table: Table | type[Any], values: Mapping[str, Any]) -> None:
        """Add a row to a table. This is much faster than an INSERT through `session`.

        The rows are written together after the aggregates. So they may refer to a new
        aggregate, but not to a removed one. A row is undone with its command, or with the
        `begin_nested()` around it. One that the database refuses fails only its command.

        The types and defaults of the columns apply, at the time of the write. **Two things differ
        from `session.add`:** `None` is stored as NULL even if the column has a default, so leave
        such a value out. And the defaults of a mapped class, such as a `default_factory`, do not
        apply, so pass such a value.

        SQL sees the rows as if they had been inserted at once: they are written before each use of
        `session`, except a read of other tables. **A read under another name misses the rows of its
        own command,** unless `session.flush()` comes first. That concerns views, partitions, and
        the tables that triggers write. An AFTER trigger sees all rows of its command at once.

        Args:
            table: A `Table`, or a mapped class without inheritance.
            values: The values by the names of the columns, or of the class's attributes.

        Raises:
            TypeError: `table` is neither, or a value is an SQL expression.
            ValueError: The table has no column for a value.
        """
        self._request_session().insert_later(table, values)

    @property
    def follow_ups(self) -> list[FollowUp]:
        """The follow-ups that the current command has scheduled, not yet encoded."""
        return self._batch.segment.follow_ups

    @property
    def savepoints(self) -> Savepoints:
        """Whether the commands run in savepoints, and in which way."""
        return self._batch.segment.savepoints

    @savepoints.setter
    def savepoints(self, savepoints: Savepoints) -> None:
        self._batch.segment.savepoints = savepoints

    @property
    def needed_savepoints(self) -> bool:
        """Whether a command's savepoint has done what memory could not have."""
        return self._batch.needed_savepoints

    def now(self) -> datetime:
        """Return the current time by the database's clock, in UTC."""
        return self._database.now()

    def fix_batch_time(self) -> datetime:
        """Read the database's clock once for all commands of the batch, and return that time."""
        return self._batch.fix_time()

    def batch_time(self) -> datetime:
        """Return the time from which the delays of follow-ups count: a handler's `now`."""
        return self._batch.time or self.now()

    def command_context(self) -> CommandContext:
        """Return the context of the running command, or raise `NoRunningCommand`."""
        build_context = self._batch.segment.build_context
        if build_context is None:
            raise NoRunningCommand(
                "No command is running, so there is no `context`. A handler, a listener or a"
                " dependency is created for many commands: read `context` when it is called."
            )
        return build_context()

    def identity_map(
        self, dto_class: type[D], name: str, *, removable: bool = False
    ) -> IdentityMap[D]:
        """Return the identity map from which a repository gets the aggregates of one type.

        Args:
            dto_class: The mapped class that holds an aggregate's state.
            name: The public name of the aggregate type.
            removable: Whether aggregates of this type can be removed.

        Returns:
            The same map for every call with this class.

        Raises:
            MappingError: The class does not fit its tables.
        """
        return self._batch.segment.identity_map(dto_class, name, removable=removable)

    def command(
        self, build_context: Callable[[], CommandContext] = CommandContext
    ) -> AbstractContextManager[None]:
        """Begin one command of the batch, so that its changes can be undone without the others'.

        Args:
            build_context: Called whenever the command's `context` is read.

        Returns:
            A context manager that undoes the command's changes if its block raises.

        Raises:
            SavepointsRequired: From the block, if the command cannot be undone, or the database
                may have rejected its writes only because of other commands.
            CommandRefused: From the block, if the database rejected the command's writes under
                full savepoints.
            PersistenceError: From the block, if an outage, a deadlock or a lock timeout has ended
                the whole transaction.
        """
        return self._batch.segment.command(build_context)

    def discard_command(self) -> None:
        """Have the running command undone when its block ends. Only the worker may call this."""
        self._batch.segment.discard_command()

    def saved_events(self) -> list[SavedEvent]:
        """Return the events of the current command, in the order in which they were saved."""
        return self._batch.segment.saved_events

    def list_heads(
        self, keys: Iterable[UUID], ignored_row_ids: Iterable[int], now: datetime
    ) -> dict[UUID, WaitListHead]:
        """Return the first waiting command of each of these aggregates.

        Args:
            keys: The ids of the aggregates.
            ignored_row_ids: Rows of the table `retries` to leave out.
            now: The current time by the database's clock.

        Returns:
            The head of each wait list, by the id of its aggregate.
        """
        return read_wait_list_heads(
            self._transaction, self._component_name, keys, ignored_row_ids, now
        )

    def lost_parts(self) -> list[DroppedJsonKeys]:
        """Return the JSON keys of stored value objects that this transaction has dropped."""
        return self._batch.lost_parts

    def set_lock_timeout(self, seconds: float) -> None:
        """Set the lock timeout for the rest of this transaction. Does nothing on SQLite.

        Args:
            seconds: The longest time that a statement waits for a lock. The commit may wait longer
                for the commits of others.
        """
        self._transaction.set_lock_timeout(seconds)

    def commit(self) -> None:
        """Write the pending changes, unless `write` was called, and commit.

        Raises:
            PersistenceError: A write or the commit failed.
        """
        if not self._batch.is_written:
            self.write()
        with translate_driver_errors():
            self._transaction.commit()

    def write(self) -> None:
        """Write all pending changes with a few statements, without committing.

        Raises:
            PersistenceError: A write failed.
        """
        self._batch.write()


def batch_of(unit: UnitOfWork) -> Batch:
    """Return the batch behind a unit of work. It is no attribute, because those are public."""
    return unit._batch


def begin_next_segment(unit: UnitOfWork, kind: type[Segment] = Segment) -> UnitOfWork:
    """Write the current segment of a unit's batch, and return the unit of work of the next.

    That is another object, because a project may cache what it has loaded by its unit of work. An
    earlier unit that a project has kept acts on the new segment, too.
    """
    unit._batch.begin_next_segment(kind)
    successor = object.__new__(UnitOfWork)
    successor._join(unit._batch)
    return successor
