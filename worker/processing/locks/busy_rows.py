"""The steps of a batch that concern busy rows. `locked_commands.py` explains those."""

from collections import defaultdict
from collections.abc import Mapping, Set
from uuid import UUID

from domain.ids import AggregateId
from domain.messages import Command
from persistence.aggregates.row_locks import lock_row, read_holders
from persistence.batches.batch import Batch
from persistence.engine.errors import SLOW_QUERY_ERRORS, RowStillBusy
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.definition.entry import AggregateKindAndId
from worker.processing.locks.lock_policy import FURTHER_LOCK_WAIT_SECONDS
from worker.processing.locks.locked_commands import BusyRow, LockedCommands, SkippedCommand


def wait_for_busy_row(
    component: Component, batch: Batch, row: BusyRow, command: Command | None
) -> None:
    """Wait long for a busy row, and then briefly for the other aggregates of its first command.

    The transaction must hold no lock yet, or the row's holder could lose a deadlock to it.

    Raises:
        RowStillBusy: A wait has timed out.
    """

    def lock(kind: str, aggregate_id: AggregateId) -> None:
        lock_row(batch.transaction, _dto_class(component, kind), aggregate_id)

    owner = component.aggregate_for(command)
    if not (command and isinstance(owner, Aggregate)):  # An application service waits as it runs.
        return
    named = list(owner.referenced_aggregates(command))
    if row.aggregate not in named:  # An earlier command of the list has needed it.
        return
    try:
        batch.transaction.limit_lock_waits(row.wait_seconds)
        lock(*row.aggregate)
        batch.transaction.limit_lock_waits(FURTHER_LOCK_WAIT_SECONDS)
        for aggregate in named:
            if aggregate != row.aggregate:
                lock(*aggregate)
    except SLOW_QUERY_ERRORS as error:
        raise RowStillBusy(str(error)) from error


def watch_holders(
    component: Component,
    batch: Batch,
    skipped: Mapping[UUID, SkippedCommand],
    locked_kinds: Set[str],
    locked_commands: LockedCommands,
) -> None:
    """Read who holds the rows of skipped commands, unless a whole table is locked for them."""
    readable = {
        command_id: command
        for command_id, command in skipped.items()
        if locked_kinds.isdisjoint(kind for kind, _ in command.aggregates)
    }
    ids_by_kind: dict[str, set[AggregateId]] = defaultdict(set)
    for command in readable.values():
        for kind, aggregate_id in command.aggregates:
            ids_by_kind[kind].add(aggregate_id)
    holders: dict[AggregateKindAndId, str] = {}
    for kind, ids in ids_by_kind.items():
        by_id = read_holders(batch.transaction, _dto_class(component, kind), ids)
        holders |= {(kind, aggregate_id): holder for aggregate_id, holder in by_id.items()}
    for command_id, command in readable.items():
        of_command = {aggregate: holders.get(aggregate) for aggregate in command.aggregates}
        locked_commands.note_holders(command_id, command.list_key, of_command)


def _dto_class(component: Component, kind: str) -> type:
    return component.aggregate_with_name_or_view(kind).mapping.dto
