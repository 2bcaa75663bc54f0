"""Refuses a list in a project's `component.py` that would be ignored, because it is misspelled."""

import ast
import inspect
from collections.abc import Callable
from difflib import get_close_matches
from types import ModuleType

from worker.definition.aggregate import Aggregate
from worker.definition.schedule import Schedule
from worker.definition.service import Service
from worker.definition.subscription import Subscription
from worker.definition.task_handler import BaseTaskHandler
from worker.runtime.exceptions import SettingsError

# High enough to tell REACTIONS from ACTIONS, and SUBSCRIPTIONS from ALL_SUBSCRIPTIONS.
_SIMILARITY_OF_TYPO = 0.88
_IS_ENTRY_OF_LIST: dict[str, Callable[[object], bool]] = {
    "AGGREGATES": lambda entry: isinstance(entry, Aggregate),
    "SERVICES": lambda entry: isinstance(entry, Service),
    "TASK_HANDLERS": lambda entry: isinstance(entry, type) and issubclass(entry, BaseTaskHandler),
    "SCHEDULES": lambda entry: isinstance(entry, Schedule),
    "SUBSCRIPTIONS": lambda entry: isinstance(entry, Subscription),
    "REACTIONS": lambda entry: callable(entry) and not isinstance(entry, type),
    "ON_START": callable,
    "HARMLESS_TRIGGERS": lambda entry: isinstance(entry, str),
    "PUBLICATION_EXCHANGES": lambda entry: isinstance(entry, str),
}


def check_names_of_lists(module: ModuleType) -> None:
    """Raise `SettingsError` for an unused name that is almost a list's, and holds its entries."""
    for name, value in list(vars(module).items()):
        if name.startswith("_") or name in _IS_ENTRY_OF_LIST:
            continue
        for meant in get_close_matches(name.upper(), _IS_ENTRY_OF_LIST, 1, _SIMILARITY_OF_TYPO):
            entries = _as_list(value)
            if not all(map(_IS_ENTRY_OF_LIST[meant], entries)):
                continue
            listed = _as_list(getattr(module, meant, ()))
            is_listed = all(entry in listed for entry in entries)
            is_definition = getattr(value, "__name__", None) == name  # as in `def reaction`
            if not (is_listed or is_definition or _may_be_used(module, name, meant)):
                raise SettingsError(
                    f"{name} in {module.__name__} would be ignored, because the list is named"
                    f" {meant}. Put its entries into the tuple {meant}. If it has another purpose,"
                    f" rename it, for example to _{name}."
                )


def _as_list(value: object) -> list[object]:
    return list(value) if isinstance(value, tuple | list | set | frozenset) else [value]


def _may_be_used(module: ModuleType, name: str, meant: str) -> bool:
    """Tell whether the module reads a name, as in `REACTIONS = REACTION if is_live else ()`.

    The values cannot tell this: a new project has each list, and it is empty.
    """
    try:
        tree = ast.parse(inspect.getsource(module))
    except OSError, TypeError:  # It has no source file.
        return hasattr(module, meant)
    building = [node for node in ast.walk(tree) if _adds_entries(node, name)]
    return _count_reads(tree, name) > sum(_count_reads(node, name) for node in building)


def _adds_entries(node: ast.AST, name: str) -> bool:
    beginnings = (f"{name} = ", f"{name}.append(", f"{name}.extend(", f"{name}.add(")
    return isinstance(node, ast.Assign | ast.Expr) and ast.unparse(node).startswith(beginnings)


def _count_reads(tree: ast.AST, name: str) -> int:
    names = (node for node in ast.walk(tree) if isinstance(node, ast.Name))
    return sum(node.id == name and isinstance(node.ctx, ast.Load) for node in names)
