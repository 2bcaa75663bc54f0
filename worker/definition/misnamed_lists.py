"""Finds lists in a project's `component.py` that are ignored because their names are misspelled."""

from collections.abc import Callable, Iterator
from difflib import get_close_matches
from types import ModuleType

from worker.definition.advice import Advice, never_raising
from worker.definition.schedule import Schedule
from worker.definition.service import Service
from worker.definition.subscription import Subscription

# High enough to tell REACTIONS from ACTIONS, and SUBSCRIPTIONS from ALL_SUBSCRIPTIONS.
_SIMILARITY_OF_TYPO = 0.88
_IS_ENTRY_OF_LIST: dict[str, Callable[[object], bool]] = {
    "SERVICES": lambda entry: isinstance(entry, Service),
    "TASK_HANDLERS": lambda entry: isinstance(entry, type),
    "SCHEDULES": lambda entry: isinstance(entry, Schedule),
    "SUBSCRIPTIONS": lambda entry: isinstance(entry, Subscription),
    "REACTIONS": callable,
    "ON_START": callable,
    "HARMLESS_TRIGGERS": lambda entry: isinstance(entry, str),
}


@never_raising
def misnamed_list_warnings(module: ModuleType) -> list[Advice]:
    """Return a warning for each name that seems to stand for a list that is missing or empty."""
    return [
        Advice(
            "list-misnamed",
            f"{name} in {module.__name__} is ignored, and there are no {meant}.",
            f"Rename it to {meant}, and let it be a tuple.",
        )
        for name, meant in _near_misses(module)
    ]


def _near_misses(module: ModuleType) -> Iterator[tuple[str, str]]:
    unused_lists = [each for each in _IS_ENTRY_OF_LIST if not getattr(module, each, None)]
    for name, value in vars(module).items():
        if name.startswith("_") or name in _IS_ENTRY_OF_LIST:
            continue
        for meant in get_close_matches(name.upper(), unused_lists, 1, _SIMILARITY_OF_TYPO):
            is_collection = isinstance(value, tuple | list | set | frozenset)
            entries = list(value) if is_collection else [value]
            # One sign is not enough: a project may empty the real list by a condition.
            signs = [is_collection, name.isupper(), not hasattr(module, meant)]
            if sum(signs) >= 2 and entries and all(map(_IS_ENTRY_OF_LIST[meant], entries)):
                yield name, meant
