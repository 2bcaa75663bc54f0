"""The unit of work: the part of a batch that a project's listeners and dependencies use."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from sqlalchemy import Table
from sqlalchemy.orm import Session

from domain.context import CommandContext
from domain.fallback import FallbackAttribute
from persistence.aggregates.repository import ORMRepository
from persistence.batches.batch import Batch


class UnitOfWork:
    """The database transaction in which a batch of commands is applied.

    The changes of the aggregates, the inbox and the outbox are committed together or not at all.
    The worker creates and commits the unit of work. A project receives it in the factory of a
    listener or a dependency. It adds rows by `insert`, and runs other SQL through `session`.
    Each segment of a batch has a unit of work of its own, so a factory can be called several times
    in one transaction.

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
        context = FallbackAttribute(lambda unit: unit._batch.command_context())

    def __init__(self, batch: Batch) -> None:
        self._batch = batch

    def __hash__(self) -> int:
        # Factories that share a cache depend on each other, which later segments must know.
        self._batch.is_unit_a_key = True
        return object.__hash__(self)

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
        return self._batch.session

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
        self._batch.insert(table, values)


def create_repository(
    unit: UnitOfWork, dto_class: type[Any], aggregate_class: type[Any], name: str, removable: bool
) -> ORMRepository[Any]:
    """Create the repository of one kind of aggregate, in the current segment of a unit's batch."""
    batch = unit._batch
    segment = batch.segment
    return ORMRepository(
        segment.identity_map(dto_class, name, removable=removable),
        aggregate_class,
        name,
        segment.follow_ups,
        batch.command_time,
        batch.command_context,
        segment.publications,
    )
