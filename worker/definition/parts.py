"""The parts that a project declares in its `component.py`: aggregates, task handlers and so on."""

from collections.abc import Iterable
from dataclasses import dataclass
from types import ModuleType
from typing import Any

from worker.amqp.bindings import Binding
from worker.definition.aggregate import Aggregate
from worker.definition.schedule import Schedule
from worker.definition.subscription import Subscription
from worker.definition.task_handler import TaskHandlerClass
from worker.runtime.exceptions import SettingsError


@dataclass(frozen=True)
class ComponentDefinition:
    """The parts of a component, as its project has listed them.

    Attributes:
        aggregates: The entries of `AGGREGATES`.
        task_handlers: The classes in `TASK_HANDLERS`.
        schedules: The entries of `SCHEDULES`.
        subscriptions: The entries of `SUBSCRIPTIONS`.
    """

    aggregates: tuple[Aggregate, ...]
    task_handlers: tuple[TaskHandlerClass, ...] = ()
    schedules: tuple[Schedule, ...] = ()
    subscriptions: tuple[Subscription, ...] = ()

    @property
    def bindings(self) -> list[Binding]:
        """The bindings that the queue of subscriptions needs, sorted."""
        return sorted({Binding(each.exchange, each.name) for each in self.subscriptions})


def as_definition(parts: ComponentDefinition | Iterable[Aggregate]) -> ComponentDefinition:
    """Return a definition as it is, or create that of a component which has only aggregates."""
    return parts if isinstance(parts, ComponentDefinition) else ComponentDefinition(tuple(parts))


def read_definition(module: ModuleType) -> ComponentDefinition:
    """Read the parts that a module lists.

    Raises:
        SettingsError: The module has no `AGGREGATES`, or a list is not a tuple.
    """
    aggregates = getattr(module, "AGGREGATES", None)
    if aggregates is None:
        raise SettingsError(f"AGGREGATES: the module {module.__name__} has no AGGREGATES.")
    return ComponentDefinition(
        aggregates=_read_entries(module, "AGGREGATES"),
        task_handlers=_read_entries(module, "TASK_HANDLERS"),
        schedules=_read_entries(module, "SCHEDULES"),
        subscriptions=_read_entries(module, "SUBSCRIPTIONS"),
    )


def _read_entries(module: ModuleType, name: str) -> tuple[Any, ...]:
    entries = getattr(module, name, ())
    if not hasattr(type(entries), "__iter__"):
        raise SettingsError(
            f"{name} of {module.__name__} must be a tuple. Add a comma after its entry."
        )
    return tuple(entries)
