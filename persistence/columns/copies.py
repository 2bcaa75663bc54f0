"""Copies value objects, so that one command's changes to them reach no other command."""

from collections.abc import Iterable
from copy import deepcopy
from dataclasses import fields, is_dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from functools import cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from operator import is_
from pathlib import PurePath
from typing import Any
from uuid import UUID

from sqlalchemy.orm import InstanceState
from sqlalchemy.orm.collections import CollectionAdapter

IMMUTABLE_TYPES = (
    str,
    int,
    UUID,
    type(None),
    bool,
    float,
    bytes,
    date,
    Decimal,
    time,
    timedelta,
    Enum,
)
_EXACT_IMMUTABLE_TYPES = frozenset((*IMMUTABLE_TYPES, datetime))  # faster than `isinstance`
# These cannot change either, but `deepcopy` does not know that.
_COPIED_IN_VAIN = (PurePath, IPv4Address, IPv4Network, IPv6Address, IPv6Network, timezone)
_set_attribute = object.__setattr__  # also of a frozen dataclass


class _NotPlain(Exception):
    """An object has more than its constructor's arguments, such as a reference to another part."""


def copy_value_object(value: Any) -> Any:
    """Do as `deepcopy` does, but several times as fast if the value is a tree of dataclasses."""
    try:
        return _copy_tree(value)
    except _NotPlain, AttributeError, RecursionError:
        return deepcopy(value)


def unshared(value: Any) -> Any:
    """Copy the mutable parts of a value. A part in which nothing can change keeps its identity."""
    try:
        return _copy_mutable_parts(value)
    except _NotPlain, AttributeError, RecursionError:
        return _copy_except_constants(value)


def _copy_except_constants(value: Any) -> Any:
    constants: dict[int, Any] = {}
    try:
        _collect_constants(value, constants, seen=set())
        return deepcopy(value, memo=constants)
    except Exception:  # The parts can be copied, but not the whole, as in a cycle through sets.
        return value


def _collect_constants(value: Any, constants: dict[int, Any], seen: set[int]) -> None:
    """Add the objects in a value that need no copy, or that a copy could not stand for, by id."""
    if id(value) in seen or isinstance(value, (*IMMUTABLE_TYPES, InstanceState)):
        return
    seen.add(id(value))
    parts = _parts_of(value)
    for part in parts or ():
        _collect_constants(part, constants, seen)
    try:
        if parts is None:
            copy = value if isinstance(value, _COPIED_IN_VAIN) else deepcopy(value)
            is_constant = copy is value or bool(copy != value)
        else:
            _try_shallow_copy(value, parts)
            is_constant = _is_frozen(value) and all(
                isinstance(part, IMMUTABLE_TYPES) or id(part) in constants for part in parts
            )
    except Exception:  # Python can neither copy nor compare every object of a project.
        is_constant = True
    if is_constant:
        constants[id(value)] = value


def _try_shallow_copy(value: Any, parts: Iterable[Any]) -> None:
    """Raise if a container itself cannot be copied."""
    # Through its backrefs, a copy of an ORM collection would take the children from the original.
    if not any(isinstance(each, InstanceState | CollectionAdapter) for each in _attributes(value)):
        deepcopy(value, memo={id(part): part for part in parts})


def _parts_of(value: Any) -> Iterable[Any] | None:
    """Return the content of a collection, a mapped object or a comparable dataclass, or None."""
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, list | tuple | set | frozenset):
        return value
    attributes = _attributes(value)
    if any(isinstance(each, InstanceState) for each in attributes):
        return attributes
    if is_dataclass(type(value)) and _has_equality(type(value)):
        return attributes + [getattr(value, field.name, None) for field in fields(value)]
    return None


def _attributes(value: Any) -> list[Any]:
    return list(getattr(value, "__dict__", {}).values())


def _has_equality(kind: Any) -> bool:
    return kind.__eq__ is not object.__eq__


def _is_frozen(value: Any) -> bool:
    if is_dataclass(type(value)):
        return bool(value.__dataclass_params__.frozen)
    return isinstance(value, tuple | frozenset)


def _copy_mutable_parts(value: Any) -> Any:
    kind: Any = type(value)
    if kind in _EXACT_IMMUTABLE_TYPES:
        return value
    if kind is list or kind is set:
        return kind(map(_copy_mutable_parts, value))
    if kind is tuple or kind is frozenset:
        items = list(map(_copy_mutable_parts, value))
        return value if all(map(is_, items, value, strict=True)) else kind(items)
    if kind is dict:
        return {key: _copy_mutable_parts(item) for key, item in value.items()}
    names = _fields_of_plain_dataclass(kind)
    if not names or len(getattr(value, "__dict__", names)) != len(names):
        if isinstance(value, IMMUTABLE_TYPES):
            return value
        raise _NotPlain
    return _copy_dataclass(value, names)


def _copy_dataclass(value: Any, names: tuple[str, ...]) -> Any:
    kind: Any = type(value)
    if not _has_equality(kind):
        raise _NotPlain
    is_constant = kind.__dataclass_params__.frozen
    attributes = getattr(value, "__dict__", None)
    if attributes and _EXACT_IMMUTABLE_TYPES.issuperset(map(type, attributes.values())):
        return value if is_constant else _copy_flat(value)
    copy = object.__new__(kind)
    for name in names:
        part = getattr(value, name)
        copied_part = _copy_mutable_parts(part)
        is_constant = is_constant and copied_part is part
        _set_attribute(copy, name, copied_part)
    return value if is_constant else copy


def _copy_flat(value: Any) -> Any:
    copy = object.__new__(type(value))
    vars(copy).update(vars(value))
    return copy


def _copy_tree(value: Any) -> Any:
    kind: Any = type(value)
    if kind is list or kind is tuple or kind is set or kind is frozenset:
        return kind(map(_copy_tree, value))
    if kind is dict:
        return {key: _copy_tree(item) for key, item in value.items()}
    names = _fields_of_plain_dataclass(kind)
    if not names and isinstance(value, IMMUTABLE_TYPES):
        return value
    if not names or len(getattr(value, "__dict__", names)) != len(names):
        raise _NotPlain
    copy = object.__new__(kind)
    for name in names:
        part = getattr(value, name)
        is_immutable = type(part) in _EXACT_IMMUTABLE_TYPES
        _set_attribute(copy, name, part if is_immutable else _copy_tree(part))
    return copy


@cache
def _fields_of_plain_dataclass(kind: Any) -> tuple[str, ...]:
    """Return the fields of a class if they are all that its objects consist of, and else none."""
    slots = {name for each in kind.__mro__ for name in vars(each).get("__slots__", ())}
    is_special = kind.__new__ is not object.__new__ or hasattr(kind, "__deepcopy__")
    if is_special or not is_dataclass(kind):
        return ()
    names = tuple(field.name for field in fields(kind) if field.init)
    return names if slots <= set(names) else ()
