"""Tells whether a postponed `on_commit` hook would see other values than at its commit.

Django calls a hook at once. So `lambda: announce(order.status)` may rely on that, although the
code goes on to change the order, or to take the next one in a loop.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from types import FunctionType, MethodType
from typing import Any

_MAX_DEPTH = 3  # of functions that refer to functions

_FindChange = Callable[[], str | None]  # returns the name of a value that has changed


class HookValues:
    """The variables of a hook that has become due, and the fields of its models' instances."""

    def __init__(self, hook: Callable[[], object]) -> None:
        self._checks = list(_watch(hook, _MAX_DEPTH))

    def find_change(self) -> str | None:
        return next(filter(None, (check() for check in self._checks)), None)


def _watch(thing: object, depth: int) -> Iterator[_FindChange]:
    models = sys.modules.get("django.db.models")
    if models and issubclass(type(thing), models.Model):  # `isinstance` would load a lazy object.
        yield partial(_find_changed_field, thing, dict(vars(thing)))
    parts: list[object] = []
    if type(thing) is partial:
        parts = [thing.func, *thing.args, *thing.keywords.values()]
    elif type(thing) is MethodType:
        parts = [thing.__self__]
    elif type(thing) is FunctionType:
        variables = _variables_of(thing)
        parts = [*(thing.__defaults__ or ()), *variables.values()]
        yield partial(_find_assigned_variable, thing, variables)
    for part in parts if depth else ():
        yield from _watch(part, depth - 1)


def _variables_of(function: FunctionType) -> dict[str, object]:
    variables = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # It is not assigned.
            variables[name] = cell.cell_contents
    return variables


def _find_assigned_variable(function: FunctionType, earlier: dict[str, object]) -> str | None:
    now = _variables_of(function)
    return next((name for name, value in earlier.items() if now.get(name) is not value), None)


def _find_changed_field(instance: Any, earlier: dict[str, object]) -> str | None:
    names = [field.attname for field in instance._meta.concrete_fields if field.attname in earlier]
    now = vars(instance)
    replaced = (name for name in names if now.get(name) is not earlier[name])
    changed = (name for name in replaced if now.get(name) != earlier[name])
    return next((f"{type(instance).__name__}.{name}" for name in changed), None)
