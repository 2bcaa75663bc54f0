"""Tells whether a postponed `on_commit` hook would see other values than at its commit.

Django calls a hook at once. So `lambda: announce(order.status)` may rely on that, although the
code goes on to change the order, or to take the next one in a loop.
"""

import dis
import sys
from collections.abc import Callable, Iterator, Set
from contextlib import suppress
from functools import lru_cache, partial
from itertools import chain
from types import CodeType, FunctionType, MethodType
from typing import Any, NamedTuple

_MAX_DEPTH = 3  # of functions that refer to functions
_COLLECTING_METHODS = frozenset({"add", "append", "extend"})

_FindChange = Callable[[], str | None]  # returns the name of a value that has changed
_Use = list[tuple[str, object]]  # an instruction that uses a variable, and those that follow


class _Reads(NamedTuple):
    """All attributes, or all keys, that a hook reads of a value. None if it has any other use."""

    attributes: Set[object] | None = None
    keys: Set[object] | None = None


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
            yield from _watch(value, f"`{name}`", _reads_of(function.__code__, name), depth)
    for value in arguments:
        yield from _watch(value, f"a {type(value).__name__}", _Reads(), depth)


def _watch(value: Any, label: str, reads: _Reads, depth: int) -> Iterator[_FindChange]:
    models = sys.modules.get("django.db.models")
    if models and issubclass(type(value), models.Model):  # `isinstance` would load a lazy object.
        names = {field.attname for field in value._meta.concrete_fields}
        if reads.attributes is not None and reads.attributes <= names | {"pk"}:
            key_fields = getattr(value._meta, "pk_fields", [value._meta.pk])  # from Django 5.2 on
            names &= reads.attributes | {field.attname for field in key_fields}
        fields = {name: each for name, each in vars(value).items() if name in names}
        yield partial(_find_changed_field, value, fields)
    elif type(value) in (dict, list, set):
        if reads.attributes is None or not reads.attributes <= _COLLECTING_METHODS:
            earlier = _items_of(value, reads.keys)
            yield lambda: None if _are_same(_items_of(value, reads.keys), earlier) else label
    elif depth:
        yield from _watch_parts(value, depth - 1)


@lru_cache(1000)
def _reads_of(code: CodeType, variable: str) -> _Reads:
    instructions = list(dis.get_instructions(code))
    uses = [
        [_describe(each) for each in instructions[index : index + 4]]
        for index, instruction in enumerate(instructions)
        if _is_use_of(instruction, variable)
    ]
    attributes = frozenset(map(_attribute_read_by, uses))
    keys = frozenset(map(_key_read_by, uses))
    return _Reads(None if None in attributes else attributes, None if None in keys else keys)


def _is_use_of(instruction: dis.Instruction, variable: str) -> bool:
    names = instruction.argval if isinstance(instruction.argval, tuple) else [instruction.argval]
    return instruction.opcode in (*dis.hasfree, *dis.haslocal) and variable in names


def _describe(instruction: dis.Instruction) -> tuple[str, object]:
    is_operator = instruction.opname == "BINARY_OP"  # Its number differs by version.
    return instruction.opname, instruction.argrepr if is_operator else instruction.argval


def _attribute_read_by(use: _Use) -> object:
    match use:
        case [("LOAD_DEREF", _), ("LOAD_ATTR", name), *_]:
            return name
    return None


def _key_read_by(use: _Use) -> object:
    match use:
        case [("LOAD_DEREF", _), ("LOAD_CONST", key), ("BINARY_OP", "[]"), *_]:
            return key
        case [("LOAD_DEREF", _), ("LOAD_ATTR", "get"), ("LOAD_CONST", key), ("CALL", 1)]:
            return key
    return None


def _items_of(collection: Any, keys: Set[object] | None) -> list[object]:
    if type(collection) is not dict:
        return list(collection)
    pairs = (pair for pair in collection.items() if keys is None or pair[0] in keys)
    return list(chain.from_iterable(pairs))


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


def _are_same(first: list[object], second: list[object]) -> bool:
    return len(first) == len(second) and all(map(_is_same, first, second, strict=True))


def _is_same(first: object, second: object) -> bool:
    # `==` also holds for 1 and True, and for two instances of a model with one primary key.
    if type(first) is type(second) and type(first) in (bytes, int, str):
        return first == second
    return first is second


def _find_changed_field(instance: object, earlier: dict[str, object]) -> str | None:
    now = vars(instance)
    replaced = (name for name, value in earlier.items() if now.get(name) is not value)
    changed = (name for name in replaced if now.get(name) != earlier[name])
    return next((f"`{type(instance).__name__}.{name}`" for name in changed), None)
