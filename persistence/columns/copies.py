"""Copies value objects, so that a failed command's changes to them can be undone."""

from copy import deepcopy
from dataclasses import fields, is_dataclass
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import cache
from typing import Any
from uuid import UUID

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


def copy_value_object(value: Any) -> Any:
    """Do as `deepcopy` does, several times as fast. An object that occurs twice is copied twice."""
    kind: Any = type(value)
    if kind is list or kind is tuple:
        return kind(map(copy_value_object, value))
    if kind is dict:
        return {key: copy_value_object(item) for key, item in value.items()}
    slots = _slots_of_plain_dataclass(kind)
    if slots is None:
        return value if isinstance(value, IMMUTABLE_TYPES) else deepcopy(value)
    parts = {name: getattr(value, name) for name in slots} if slots else value.__dict__
    copy = object.__new__(kind)
    for name, part in parts.items():
        is_immutable = type(part) in _EXACT_IMMUTABLE_TYPES
        _set_attribute(copy, name, part if is_immutable else copy_value_object(part))
    return copy


@cache
def _slots_of_plain_dataclass(kind: Any) -> tuple[str, ...] | None:
    """Return the fields of a dataclass if they are slots; None if `deepcopy` must copy a class."""
    bases = kind.__bases__
    is_special = kind.__new__ is not object.__new__ or hasattr(kind, "__deepcopy__")
    if is_special or not is_dataclass(kind):
        return None
    slots = getattr(kind, "__slots__", None)
    if slots is None:
        return ()
    names = tuple(field.name for field in fields(kind) if field.init)
    return names if names and slots == names and bases == (object,) else None
