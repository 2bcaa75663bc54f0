"""Decides which aggregates and commands belong to this shard.

Callers need not ask whether the component is a shard. If it is none, everything belongs to it.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from domain.follow_ups import FollowUp
from domain.ids import AggregateId, derive_command_id, is_derived_command_id, is_possible_id
from domain.messages import Command, RunSchedule, Task
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.shard_keys import remember_shard_keys
from worker.amqp.shards import ROUTING_KEYS, format_keys, routing_key
from worker.component import Component
from worker.definition.entry import AggregateKindAndId, Entry
from worker.runtime.logs.logger import log

_KEY_OF_DERIVED_IDS = routing_key(derive_command_id())  # They all end in the same digits.


class WrongShard(Exception):
    """The project's code has produced work that this shard must not store."""


def remember_keys(component: Component) -> None:
    """Store `SHARD_KEYS` at the start, or raise `UnsuitableDatabase` if they lack a stored key."""
    settings = component.settings
    new_keys = remember_shard_keys(component.database, settings.component_name, settings.shard_keys)
    if new_keys and new_keys != settings.shard_keys:
        log.warning(
            "the shard has further keys; no other may list them", keys=format_keys(new_keys)
        )


def routing_key_of(
    command: Command, aggregate_by_command: Mapping[type[Command], Entry]
) -> str | None:
    """Return the routing key of a command's aggregate; None for a task or a built-in command."""
    aggregate = aggregate_by_command.get(type(command))
    return routing_key(aggregate.key(command)) if aggregate else None


def owns(component: Component, name: str | type[Any], aggregate_id: AggregateId) -> bool:
    """Answer `TaskHandler.owns`, with its errors."""
    aggregate = component.entry_with_name_or_view(name)
    is_possible_id(aggregate_id, aggregate.id_type)  # The text of a UUID would have another key.
    return routing_key(aggregate_id) in _own_keys(component)


def describe_foreign_reference(component: Component, command: Command) -> str | None:
    """Describe an aggregate of another shard that a command names in its `keys` or `others`."""
    aggregate = component.aggregate_for(command)
    if aggregate is None:
        return None
    if not aggregate.has_order and is_derived_command_id(command.command_id):
        return None  # It stays on the shard that has made it.
    foreign = _describe_foreign(component, aggregate.referenced_aggregates(command))
    if foreign and _is_routed_here(component, command):  # No routing key would have helped.
        return "aggregates of two shards: only the first id in `keys` belongs to this one"
    return foreign


def foreign_reference_finder(component: Component) -> Callable[[Command], str | None] | None:
    """Return `describe_foreign_reference` for a shard; None if no command needs the check."""
    is_shard = component.settings.shard_keys
    return partial(describe_foreign_reference, component) if is_shard else None


def event_types_of_other_shards(component: Component) -> frozenset[str]:
    """Return the types by which a shard knows the others' events. It does not know their names."""
    return frozenset(component.codec.event_types() if component.settings.shard_keys else ())


def require_own_commands(component: Component, cause: Command, commands: Iterable[Command]) -> None:
    """Raise `WrongShard` if one of the commands that `cause` returns names another shard."""
    # One such command of a schedule becomes a dead letter later, so that the others are kept.
    if component.settings.shard_keys and not isinstance(cause, RunSchedule):
        require_own = _require_own_result if isinstance(cause, Task) else _require_own_follow_up
        for command in commands:
            require_own(component, command)


def _require_own_follow_up(component: Component, command: Command) -> None:
    """Raise `WrongShard` for a follow-up that names an aggregate of another shard."""
    if foreign := describe_foreign_reference(component, command):
        raise WrongShard(
            f"The follow-up {type(command).__qualname__} names {foreign}. Publish an event for a"
            " subscription instead."
        )


def _require_own_result(component: Component, command: Command) -> None:
    """Raise `WrongShard` for the result of a task that names an aggregate of another shard."""
    if foreign := describe_foreign_reference(component, command):
        raise WrongShard(
            f"The task has run, but its result {type(command).__qualname__} names {foreign}. If a"
            " subscription returns the task, let it return a command of that aggregate instead,"
            " whose handler starts the task. A task that runs on every shard can choose its results"
            " by `self.owns`. See docs/how-to/shards.md."
        )


def require_own_changes(component: Component, events: Sequence[SavedEvent]) -> None:
    """Raise `WrongShard` if a handler has saved an aggregate that no command could reach here."""
    if not component.settings.shard_keys:
        return
    changed = ((event.aggregate_type, event.aggregate_id) for event in events)
    if foreign := _describe_foreign(component, changed):
        raise WrongShard(f"The handler has saved {foreign}.")


def keep_scheduled(
    component: Component, returned: Sequence[FollowUp], call_again: Callable[[], Sequence[FollowUp]]
) -> Sequence[FollowUp]:
    """Return the own commands among the results of a schedule, and all tasks."""
    if not component.settings.shard_keys:
        return returned
    commands = [each.command for each in returned]
    require_same_aggregates(component, commands, lambda: [each.command for each in call_again()])
    return [
        each
        for each in returned
        if isinstance(each.command, Task) or _keeps_shared_result(component, each.command)
    ]


def keeps_translated(component: Component, command: Command) -> bool:
    """Tell whether this shard keeps the result of a subscription. Only one keeps a task."""
    if not component.settings.shard_keys:
        return True
    if isinstance(command, Task):
        return routing_key(command.command_id) in _own_keys(component)
    return _keeps_shared_result(component, command)


def require_same_aggregates(
    component: Component, first: Sequence[Command], call_again: Callable[[], list[Command | None]]
) -> None:
    """Check that two calls of a function that every shard runs have chosen the same aggregates.

    Raises:
        WrongShard: They differ, so a command could be kept by several shards, or by none.
    """
    if not component.settings.shard_keys:
        return
    ids = [
        {component.aggregate_id(each) for each in commands if _has_order(component, each)}
        for commands in (first, call_again())
    ]
    if ids[0] != ids[1]:
        raise WrongShard(
            "The function names another aggregate each time that it is called, so the shards"
            " cannot agree on the owner. Compute the id from its argument, as with `uuid5`."
        )


def _keeps_shared_result(component: Component, command: Command) -> bool:
    """Tell whether this shard is the one that keeps a command which every shard has made."""
    if _has_order(component, command):
        return _is_routed_here(component, command)
    return _KEY_OF_DERIVED_IDS in _own_keys(component)


def _has_order(component: Component, command: Command | None) -> bool:
    entry = component.aggregate_for(command)
    return entry is None or entry.has_order


def _is_routed_here(component: Component, command: Command) -> bool:
    key = routing_key_of(command, component.aggregate_by_command)
    return key is None or key in _own_keys(component)  # The encoder refuses one without a handler.


def _own_keys(component: Component) -> frozenset[str]:
    return component.settings.shard_keys or ROUTING_KEYS


def _describe_foreign(component: Component, aggregates: Iterable[AggregateKindAndId]) -> str | None:
    keys = _own_keys(component)
    for kind, aggregate_id in aggregates:
        key = routing_key(aggregate_id)
        if key not in keys:
            # The id is left out, because reasons are shown to people who may not read bodies.
            return (
                f"an aggregate of another shard: the {kind} has the routing key {key}, and"
                f" SHARD_KEYS is {format_keys(keys)}"
            )
    return None
