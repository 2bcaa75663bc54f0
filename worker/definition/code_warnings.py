"""Collects the warnings about a project's code that the start, the doctor and tests show."""

from functools import lru_cache
from typing import Any

from domain.introspection.ignored_limits import find_ignored_limits
from worker.definition.advice import Advice
from worker.definition.aggregate import sorted_command_classes
from worker.definition.component import ComponentDefinition
from worker.definition.task_handler import shared_client_warnings, sorted_task_classes


def code_warnings(definition: ComponentDefinition) -> list[Advice]:
    """Return the warnings of ignored limits, and of async clients that threads share."""
    advices = ignored_limit_warnings(definition)
    for handler in definition.task_handlers:
        advices += shared_client_warnings(handler)
    return advices


def ignored_limit_warnings(definition: ComponentDefinition) -> list[Advice]:
    """Return a warning for each field that has a limit of another library."""
    incoming: list[type[Any]] = [each.event_class for each in definition.subscriptions]
    others: list[type[Any]] = []
    for entry in definition.aggregates:
        incoming += sorted_command_classes(entry.handler)
        others += [*entry.handler.events, entry.mapping.dto]
    for handler in definition.task_handlers:
        incoming += sorted_task_classes(handler)
    return list(_describe_ignored_limits(tuple(incoming), tuple(others)))


@lru_cache(maxsize=8)  # Each test with `world` asks again.
def _describe_ignored_limits(
    incoming: tuple[type[Any], ...], others: tuple[type[Any], ...]
) -> tuple[Advice, ...]:
    checked_places = {limit.place for limit in find_ignored_limits(incoming)}
    advices = []
    for limit in find_ignored_limits(incoming + others):
        remedies = []
        if limit.meta:
            remedies.append(f"Add `{limit.meta}` to its `Annotated`.")
        if limit.without_meta:
            remedies.append(
                f"`Meta` has no exact form for {limit.without_meta}: check that in the aggregate,"
                " and remove it here."
            )
        if limit.meta and limit.place not in checked_places:
            remedies.append("Only a command is checked, so give its field that limit too.")
        problem = f"{limit.place} has a limit that is not enforced: {limit.written}."
        advices.append(Advice(problem, " ".join(remedies)))
    return tuple(advices)
