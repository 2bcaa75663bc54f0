"""Compares a command with the one that was read back from its message."""

from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import fields, is_dataclass
from datetime import UTC, datetime
from enum import Enum
from functools import cache
from typing import Any

from domain.messages import Command

# The component replaces the id, and a schema need not have a field for the timestamp.
_FIELDS_NOT_COMPARED = frozenset(field.name for field in fields(Command))
_MISSING = object()

# The path of a part, its original value, and the value that was read back.
_PartToCompare = tuple[str, Any, Any]


def find_changed_field(original: Command, read_back: Command) -> str | None:
    """Return the path of the first value that the message has lost or changed; None if none.

    A written schema can mark a field as `load_only`, or convert its value in a hook.
    """
    for name in _constructor_fields(original):
        if name not in _FIELDS_NOT_COMPARED:
            path = _find_change(name, getattr(original, name), getattr(read_back, name, _MISSING))
            if path:
                return path
    return None


def _constructor_fields(value: Any) -> list[str]:
    dataclass: Any = type(value)
    return _constructor_fields_of_class(dataclass)


@cache
def _constructor_fields_of_class(dataclass: Any) -> list[str]:
    return [field.name for field in fields(dataclass) if field.init]


def _first_changed_part(parts: Iterable[_PartToCompare]) -> str | None:
    for path, original, read_back in parts:
        changed_path = _find_change(path, original, read_back)
        if changed_path:
            return changed_path
    return None


def _find_change(path: str, original: Any, read_back: Any) -> str | None:
    """Return the path of the first difference within a value; None if there is none."""
    if original == read_back:
        return None
    parts = _pair_parts(path, original, read_back)
    if parts is not None:
        return _first_changed_part(parts)
    return None if _is_equivalent(original, read_back) else path


def _pair_parts(path: str, original: Any, read_back: Any) -> list[_PartToCompare] | None:
    """Pair the parts of two containers of the same shape; return None for any other values."""
    if is_dataclass(original) and type(original) is type(read_back):
        return [
            (f"{path}.{name}", getattr(original, name), getattr(read_back, name))
            for name in _constructor_fields(original)
        ]
    are_mappings = isinstance(original, Mapping) and isinstance(read_back, Mapping)
    if are_mappings and original.keys() == read_back.keys():
        # The path goes into logs, so it leaves out the key, which may be personal data.
        return [(f"{path}[...]", value, read_back[key]) for key, value in original.items()]
    are_lists = isinstance(original, list | tuple) and isinstance(read_back, list | tuple)
    if are_lists and len(original) == len(read_back):
        return [
            (f"{path}[{index}]", value, read_back[index]) for index, value in enumerate(original)
        ]
    return None


def _is_equivalent(original: Any, read_back: Any) -> bool:
    """Tell whether two values mean the same, although `==` says that they differ."""
    if isinstance(original, datetime) and isinstance(read_back, datetime):
        # In the hour that repeats when clocks go back, times of different zones are never equal.
        have_zones = original.tzinfo is not None and read_back.tzinfo is not None
        return have_zones and original.astimezone(UTC) == read_back.astimezone(UTC)
    if isinstance(original, Sequence | Set) and isinstance(read_back, Sequence | Set):
        is_one_a_set = isinstance(original, Set) != isinstance(read_back, Set)
        has_same_size = len(original) == len(read_back)
        return is_one_a_set and has_same_size and all(item in read_back for item in original)
    # Instances of a class without `__eq__` cannot be compared.
    original_class: Any = type(original)
    is_comparable = original_class.__eq__ is not object.__eq__ or isinstance(original, Enum)
    return original_class is type(read_back) and not is_comparable
