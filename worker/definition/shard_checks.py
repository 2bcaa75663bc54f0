"""Warns of parts of a project that work in one database, but fail on shards."""

from collections.abc import Iterator

from domain.introspection.functions import returned_classes
from domain.messages import Command, Task
from worker.amqp.shards import ROUTING_KEYS
from worker.definition.component import ComponentDefinition
from worker.definition.task_handler import methods_for_task


def shard_warnings(definition: ComponentDefinition, shard_keys: frozenset[str]) -> Iterator[str]:
    """Describe each subscription whose task leads to a command, judging by the annotations."""
    if not shard_keys or shard_keys == ROUTING_KEYS:
        return
    for subscription in definition.subscriptions:
        tasks = [each for each in returned_classes(subscription.function) if issubclass(each, Task)]
        commands = {each.__qualname__ for each in _resulting_commands(definition, tasks)}
        if commands:
            yield (
                f"The subscription to {subscription.name or subscription.exchange!r} returns a"
                f" task, which leads to the command {min(commands)}. One shard runs all such tasks,"
                " and a result for another shard makes the task a dead letter. Let the subscription"
                " return a command of that aggregate, whose handler starts the task."
            )


def _resulting_commands(
    definition: ComponentDefinition, tasks: list[type[Task]]
) -> Iterator[type[Command]]:
    """Yield the commands that these tasks return, directly or through further tasks."""
    remaining = set(tasks)
    seen = set(tasks)
    while remaining:
        for result in _results_of(definition, remaining.pop()):
            if not issubclass(result, Task):
                yield result
            elif result not in seen:
                seen.add(result)
                remaining.add(result)


def _results_of(definition: ComponentDefinition, task: type[Task]) -> Iterator[type[Command]]:
    for handler in definition.task_handlers:
        for method in methods_for_task(handler, task):
            yield from (each for each in returned_classes(method) if issubclass(each, Command))
