"""Marshmallow field classes for lists, sets and mappings whose items all have one type."""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

import dataclasses
import enum
from collections.abc import Iterable
from copy import copy
from datetime import datetime
from decimal import Decimal
from typing import Any

from marshmallow import ValidationError, fields

from schemas.fields.base import Field
from schemas.fields.text import STORABLE_TEXT_PATTERN, Text


class ContainerField(Field[Any]):
    """The base class of fields that hold several values of the field `inner`.

    Without `max_items`, only the maximum size of a message limits the number of values.
    """

    _json_type: str  # "array" or "object"
    _size_keyword_suffix: str  # "Items" as in `minItems`, or "Properties" as in `minProperties`

    def __init__(
        self,
        inner: fields.Field[Any],
        *,
        min_items: int = 0,
        max_items: int | None = None,
        **options: Any,
    ) -> None:
        super().__init__(**options)
        self.inner = inner
        self._min_items = min_items
        self._max_items = max_items

    def _bind_to_schema(self, field_name: str, parent: Any) -> None:
        super()._bind_to_schema(field_name, parent)
        self.inner = copy(self.inner)
        self.inner._bind_to_schema(field_name, self)

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an array or object, with its minimum and maximum size."""
        limits = {f"min{self._size_keyword_suffix}": self._min_items} if self._min_items else {}
        if self._max_items is not None:
            limits[f"max{self._size_keyword_suffix}"] = self._max_items
        return {**self.written_schema(), **limits}

    def written_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an array or object in an event, which has no size limits."""
        return {"type": self._json_type}

    def _deserialize_items(self, count: int, items: Iterable[tuple[Any, Any]]) -> dict[Any, Any]:
        """Deserialize a container's items into a dict; raise for a wrong count or invalid items."""
        if count < self._min_items or (self._max_items is not None and count > self._max_items):
            upper_limit = "or more" if self._max_items is None else f"to {self._max_items}"
            raise self.refusal(f"Has {count} items: {self._min_items} {upper_limit} are allowed.")
        values = {}
        errors = {}
        for position, item in items:
            try:
                values[position] = self.inner.deserialize(item)
            except ValidationError as error:
                errors[position] = error.messages
        if errors:
            raise ValidationError(errors)
        return values


class List(ContainerField):
    """A schema field for a JSON array whose items all have one type.

    Args:
        inner: The field of each item.
        read_as: The type that a command gets, `tuple` or `list`.
        **options: `min_items`, `max_items`, and the options of a marshmallow field.
    """

    _json_type = "array"
    invalid = "Not a JSON array, such as []."
    _size_keyword_suffix = "Items"

    def __init__(
        self, inner: fields.Field[Any], *, read_as: type[Any] = tuple, **options: Any
    ) -> None:
        super().__init__(inner, **options)
        self.read_as = read_as

    def to_wire(self, value: Any) -> list[Any]:
        """Serialize each item of a tuple or list."""
        if not isinstance(value, tuple | list):
            raise self.unwritable()
        return [self.inner._serialize(item, None, None) for item in value]

    def from_wire(self, value: Any) -> Any:
        """Deserialize each item of a JSON array, and collect them in the type `read_as`."""
        if not isinstance(value, list):
            raise self.refusal()
        return self.read_as(self._deserialize_items(len(value), enumerate(value)).values())


class Set(List):
    """A schema field for a set: a JSON array, read in any order and written in ascending order.

    An array with two equal items, such as the decimals `"1.5"` and `"1.50"`, is refused, because
    one of them would be dropped. In the order, `null` comes first. Numbers and times are ordered by
    value, texts by code point, and dataclasses field by field.

    A sender that repeats a command under its `command_id` must keep the order of the items.
    Otherwise the repeat counts as another command with the same id.

    Args:
        inner: The field of each item. Its values must be hashable.
        read_as: The type that a command gets, `frozenset` or `set`.
        **options: `min_items`, `max_items`, and the options of a marshmallow field.
    """

    invalid = "Not a set: a JSON array of distinct items, such as []."

    def __init__(
        self, inner: fields.Field[Any], *, read_as: type[Any] = frozenset, **options: Any
    ) -> None:
        super().__init__(inner, read_as=read_as, **options)

    def written_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an array of unique items."""
        return {**super().written_schema(), "uniqueItems": True}

    def to_wire(self, value: Any) -> list[Any]:
        """Serialize the items of a set or frozenset in ascending order."""
        if not isinstance(value, set | frozenset):
            raise self.unwritable()
        return super().to_wire(sorted(value, key=set_item_sort_key))

    def from_wire(self, value: Any) -> Any:
        """Deserialize a JSON array to a set. Equal items are refused."""
        items = super().from_wire(value)
        if len(items) < len(value):
            raise self.refusal("Has the same item twice: send each item of a set once.")
        return items


def set_item_sort_key(item: object) -> tuple[Any, ...]:
    """Return a key that orders the items of a set in the same way in every process.

    None comes first, numbers and times are ordered by value, and dataclasses field by field.
    Items of different types can be compared, so that an item of the wrong type is reported by its
    field, and not by the sort.
    """
    if isinstance(item, enum.Enum):
        item = item.value
    if dataclasses.is_dataclass(item):
        item = tuple(getattr(item, field.name) for field in dataclasses.fields(item))
    if isinstance(item, frozenset):
        item = tuple(sorted(item, key=set_item_sort_key))
    if item is None:
        return ("",)
    if isinstance(item, tuple):
        return "parts", [set_item_sort_key(part) for part in item]
    if isinstance(item, int | float | Decimal):
        return "number", item
    if isinstance(item, datetime) and item.utcoffset() is not None:
        return "time", item
    return "text", str.__str__(item) if isinstance(item, str) else str(item)


class Mapping(ContainerField):
    """A schema field for a `dict`: a JSON object with any string keys and values of one type.

    Args:
        inner: The field of each value.
        min_items: The smallest number of keys that a command may have.
        max_items: The largest number of keys that a command may have. Unlimited by default.
        **options: The options of a marshmallow field.
    """

    _json_type = "object"
    invalid = 'Not a JSON object, such as {"name": …}.'
    _size_keyword_suffix = "Properties"
    _key_field = Text()

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an object of limited size, with keys that can be stored."""
        return {**super().json_schema(), "propertyNames": {"pattern": STORABLE_TEXT_PATTERN}}

    def to_wire(self, value: dict[str, Any]) -> dict[str, Any]:
        """Serialize each value of a dictionary with string keys."""
        if not (isinstance(value, dict) and all(isinstance(key, str) for key in value)):
            raise self.unwritable()
        return {key: self.inner._serialize(item, None, None) for key, item in value.items()}

    def from_wire(self, value: Any) -> dict[str, Any]:
        """Deserialize each value of a JSON object. Keys that cannot be stored are refused."""
        if not isinstance(value, dict):
            raise self.refusal()
        items = ((self._key_field.from_wire(name), item) for name, item in value.items())
        return self._deserialize_items(len(value), items)
