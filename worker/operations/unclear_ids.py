"""Refuses an action on an id that several kinds of aggregate share, such as seat 7 and wallet 7."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.waiting.reports.reader import WaitingCommands
from worker.component import Component
from worker.operations.aggregate_lookup import belongs_to, possible_aggregates
from worker.runtime.exceptions import InvalidInput


def require_commands_of_one_kind(waiting: WaitingCommands, cause: str | None, option: str) -> None:
    """Raise `InvalidInput` if the selected commands are those of several kinds of aggregate.

    Args:
        waiting: The selection.
        cause: The group to which it is limited, if any.
        option: The name of the option that selects one kind, for the error.
    """
    aggregates = waiting.aggregates or ()
    if len(aggregates) > 1:
        ids = {each: replace(waiting, aggregates=[each]).ids(cause) for each in aggregates}
        _require_one_kind(ids, option)


def require_letters_of_one_kind(
    component: Component, reader: DeadLetterReader, selection: DeadLetterSelection, option: str
) -> None:
    """Do as `require_commands_of_one_kind` does, for dead letters."""
    if selection.aggregate is None:
        return
    aggregates = possible_aggregates(component, str(selection.aggregate), selection.aggregate_type)
    if len(aggregates) < 2:
        return
    ids = {}
    for aggregate in aggregates:
        own = replace(selection, is_of_aggregate=partial(belongs_to, component, aggregate))
        ids[aggregate] = reader.ids_in_replay_order(own)
    _require_one_kind(ids, option)


def _require_one_kind(
    ids_by_aggregate: Mapping[AggregateReference, Sequence[UUID | int]], option: str
) -> None:
    # A command of an unknown type counts for each kind with its UUID. That alone is no conflict.
    all_ids = set().union(*ids_by_aggregate.values())
    if any(set(ids) == all_ids for ids in ids_by_aggregate.values()):
        return
    names = [f"{each.type} {each.id}" for each, ids in ids_by_aggregate.items() if ids]
    raise InvalidInput(
        f"This id selects the messages of {' and '.join(names)}. Nothing was changed."
        f" Give {option} to choose one."
    )
