"""`JsonValue`, the type of a field with free-form content, and the check of such a value."""

from collections.abc import Callable
from math import isfinite
from typing import TYPE_CHECKING, Any, NewType, TypeAlias

from domain.type_names import with_article

# Python copies, compares and encodes a value by recursion, which must end well within its limit.
MAX_JSON_DEPTH = 64

if TYPE_CHECKING:
    JsonValue: TypeAlias = (
        dict[str, "JsonValue"] | list["JsonValue"] | str | int | float | bool | None
    )
    """The type of a field that holds any value of JSON, such as free-form metadata.

    Objects are dictionaries with string keys, and arrays are lists. They may be nested 64 levels
    deep. `null` is a value: it gives `None`, and not the field's default. An integer keeps all its
    digits, and any other number must fit a `float`.

    If a handler stores or publishes what would not come back equal, such as a tuple, a `Decimal` or
    NaN, the attempt fails.

    Example:
        ```python
        metadata: dict[str, JsonValue] = field(default_factory=dict)
        ```
    """
else:
    # Unlike a recursive union, this keeps its identity in `X | None`, and Pydantic can read it.
    JsonValue = NewType("JsonValue", Any)


class NoJsonType(ValueError):
    """A value or a key has a type that JSON lacks."""


def to_json_scalar(value: object) -> JsonValue:
    """Return the plain text, number, boolean or None that equals a value, or raise `ValueError`."""
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, str):
        return str.__str__(value)  # `str()` may give the name of an enumeration's member.
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        if not isfinite(value):
            raise ValueError("Has a number that is NaN, or too large for a float")
        return float(value)
    raise NoJsonType(f"Has {with_article(type(value))}, which is no value of JSON")


def copy_json_value(
    value: object, convert_scalar: Callable[[Any], Any] = to_json_scalar, depth: int = 0
) -> JsonValue:
    """Copy a value into plain dictionaries and lists.

    Args:
        value: The value to copy.
        convert_scalar: Checks and converts each key, and each value that contains no others.
        depth: The number of dictionaries and lists around the value.

    Raises:
        ValueError: JSON cannot hold the value. The message quotes no part of it.
    """
    if not isinstance(value, dict | list):
        scalar: JsonValue = convert_scalar(value)
        return scalar
    if depth == MAX_JSON_DEPTH:
        raise ValueError(f"Is nested too deeply: at most {MAX_JSON_DEPTH} levels are allowed")
    if isinstance(value, list):
        return [copy_json_value(item, convert_scalar, depth + 1) for item in value]
    if not all(isinstance(key, str) for key in value):
        raise NoJsonType("Has a key that is not a string")
    # A subclass may hide values, as Django's `QueryDict` does.
    members = dict.items(value)
    return {
        convert_scalar(key): copy_json_value(item, convert_scalar, depth + 1)
        for key, item in members
    }
