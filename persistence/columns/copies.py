"""Copies value objects, so that one command's changes to them reach no other command."""

from copy import deepcopy
from dataclasses import fields, is_dataclass
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa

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
_set_attribute = object.__setattr__  # also of a frozen dataclass


class _NotPlain(Exception):
    """An object has more than its constructor's arguments, such as a reference to another part."""


def copy_value_object(value: Any) -> Any:
    """Do as `deepcopy` does, but several times as fast if the value is a tree of dataclasses."""
    try:
        return _copy_tree(value)
    except (_NotPlain, AttributeError, RecursionError):
        return deepcopy(value)


def unshared(value: Any) -> Any:
    """Return an equal copy of a value, or the value itself if it is immutable or has none."""
    try:
        return _copy_mutable_parts(value)
    except (AttributeError, RecursionError):
        return _copy_object(value)


def _copy_object(value: Any) -> Any:
    """Copy an object, unless it compares by identity and may be a constant, such as a currency."""
    is_data = is_dataclass(value) or sa.inspect(type(value), raiseerr=False) is not None
    try:
        copy = deepcopy(value)
        is_equal = is_data or bool(copy == value)
    except Exception:  # Python can neither copy nor compare every object of a project.
        return value
    return copy if is_equal else value


def _copy_mutable_parts(value: Any) -> Any:
    kind: Any = type(value)
    if kind in _EXACT_IMMUTABLE_TYPES:
        return value
    if kind is list or kind is tuple or kind is set:
        return kind(map(_copy_mutable_parts, value))
    if kind is dict:
        return {key: _copy_mutable_parts(item) for key, item in value.items()}
    names = _fields_of_plain_dataclass(kind)
    if not names or len(getattr(value, "__dict__", names)) != len(names):
        return value if isinstance(value, IMMUTABLE_TYPES) else _copy_object(value)
    attributes = getattr(value, "__dict__", None)
    if attributes and _EXACT_IMMUTABLE_TYPES.issuperset(map(type, attributes.values())):
        return value if kind.__dataclass_params__.frozen else _copy_flat(value)
    copy = object.__new__(kind)
    for name in names:
        _set_attribute(copy, name, _copy_mutable_parts(getattr(value, name)))
    return copy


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
