"""Tells whether a postponed `on_commit` hook would see other values than at its commit.

Django calls a hook at once. So `lambda: announce(order.status)` may rely on that, although the
code goes on to change the order, or to take the next one in a loop.
"""

import dis
import sys
from collections.abc import Callable, Iterator, Set
from contextlib import suppress
from copy import copy
from functools import lru_cache, partial
from itertools import pairwise
from types import CodeType, FunctionType, MethodType
from typing import Any

_MAX_DEPTH = 3  # of functions that refer to functions
_COLLECTING_METHODS = frozenset({"add", "append", "extend"})

_FindChange = Callable[[], str | None]  # returns the name of a value that has changed


class HookValues:
    """The variables of a hook that has become due, and the models and collections in them."""

    def __init__(self, hook: Callable[[], object]) -> None:
        self._checks = list(_watch_parts(hook, _MAX_DEPTH))

    def find_change(self) -> str | None:
        return next(filter(None, (check() for check in self._checks)), None)


def _watch_parts(function: object, depth: int) -> Iterator[_FindChange]:
    arguments: list[object] = []
    if type(function) is partial:
        arguments = [function.func, *function.args, *function.keywords.values()]
    elif type(function) is MethodType:
        arguments = [function.__self__]
    elif type(function) is FunctionType:
        arguments = [*(function.__defaults__ or ())]
        variables = _variables_of(function)
        yield partial(_find_assigned_variable, function, variables)
        for name, value in variables.items():
            yield from _watch(value, _attributes_read(function.__code__, name), depth)
    for value in arguments:
        yield from _watch(value, None, depth)


def _watch(value: Any, attributes: Set[str] | None, depth: int) -> Iterator[_FindChange]:
    """Watch a value. `attributes` are all that the hook reads of it, if that is known."""
    models = sys.modules.get("django.db.models")
    if models and issubclass(type(value), models.Model):  # `isinstance` would load a lazy object.
        names = {field.attname for field in value._meta.concrete_fields}
        if attributes is not None and attributes <= names | {"pk"}:
            names &= {value._meta.pk.attname, *attributes}
        fields = {name: each for name, each in vars(value).items() if name in names}
        yield partial(_find_changed_field, value, fields)
    elif type(value) in (dict, list, set):
        if attributes is None or not attributes <= _COLLECTING_METHODS:
            earlier = copy(value)
            yield lambda: None if value == earlier else f"a {type(value).__name__}"
    elif depth:
        yield from _watch_parts(value, depth - 1)


@lru_cache(1000)
def _attributes_read(code: CodeType, variable: str) -> frozenset[str] | None:
    """Return the attributes of a variable that a function reads. None if it has any other use."""
    attributes = set()
    for instruction, following in pairwise(dis.get_instructions(code)):
        is_of_variable = instruction.opcode in (*dis.hasfree, *dis.haslocal)
        names = (
            instruction.argval if isinstance(instruction.argval, tuple) else [instruction.argval]
        )
        if not (is_of_variable and variable in names):
            continue
        if (instruction.opname, following.opname) != ("LOAD_DEREF", "LOAD_ATTR"):
            return None
        attributes.add(following.argval)
    return frozenset(attributes)


def _variables_of(function: FunctionType) -> dict[str, object]:
    variables = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # It is not assigned.
            variables[name] = cell.cell_contents
    return variables


def _find_assigned_variable(function: FunctionType, earlier: dict[str, object]) -> str | None:
    now = _variables_of(function)
    return next(
        (f"`{name}`" for name in earlier if not _is_same(now.get(name), earlier[name])), None
    )


def _is_same(first: object, second: object) -> bool:
    # Two instances of a model are equal if they only have one primary key.
    return first is second or (type(first) in (bytes, int, str) and first == second)


def _find_changed_field(instance: object, earlier: dict[str, object]) -> str | None:
    now = vars(instance)
    replaced = (name for name, value in earlier.items() if now.get(name) is not value)
    changed = (name for name in replaced if now.get(name) != earlier[name])
    return next((f"`{type(instance).__name__}.{name}`" for name in changed), None)
