"""Fields that hold several values of one field: lists, sets and mappings."""

import dataclasses
import enum
from collections.abc import Iterable
from copy import copy
from datetime import datetime
from decimal import Decimal
from typing import Any

from marshmallow import ValidationError, fields

from schemas.fields.base import Field
from schemas.fields.text import STORABLE, Text


class Container(Field[Any]):
    """Values that a field `inner` describes. The size of a message limits how many there can be."""

    _type: str  # JSON Schema's word
    _counted: str  # as in JSON Schema's limits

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
        self._min, self._max = min_items, max_items

    def _bind_to_schema(self, field_name: str, parent: Any) -> None:
        super()._bind_to_schema(field_name, parent)
        self.inner = copy(self.inner)
        self.inner._bind_to_schema(field_name, self)

    def json_schema(self) -> dict[str, Any]:
        limits = {f"min{self._counted}": self._min} if self._min else {}
        if self._max is not None:
            limits[f"max{self._counted}"] = self._max
        return {**self.written_schema(), **limits}

    def written_schema(self) -> dict[str, Any]:
        return {"type": self._type}

    def _read(self, number: int, items: Iterable[tuple[Any, Any]]) -> dict[Any, Any]:
        """Return the items by index or key; raise `ValidationError` for a wrong count or item."""
        if number < self._min or (self._max is not None and number > self._max):
            most = "or more" if self._max is None else f"to {self._max}"
            raise self.refusal(f"Has {number} items: {self._min} {most} are allowed.")
        values, wrong = {}, {}
        for place, item in items:
            try:
                values[place] = self.inner.deserialize(item)
            except ValidationError as error:
                wrong[place] = error.messages
        if wrong:
            raise ValidationError(wrong)
        return values


class List(Container):
    """A JSON array of values of one field.

    Args:
        inner: The field of each item.
        read_as: The type that a command gets, `tuple` or `list`.
        **options: `min_items`, `max_items`, and the options of a marshmallow field.
    """

    _type = "array"
    invalid = "Not a JSON array, such as []."
    _counted = "Items"

    def __init__(
        self, inner: fields.Field[Any], *, read_as: type[Any] = tuple, **options: Any
    ) -> None:
        super().__init__(inner, **options)
        self.read_as = read_as

    def to_wire(self, value: Any) -> list[Any]:
        if not isinstance(value, tuple | list):
            raise self.unwritable()
        return [self.inner._serialize(item, None, None) for item in value]

    def from_wire(self, value: Any) -> Any:
        if not isinstance(value, list):
            raise self.refusal()
        return self.read_as(self._read(len(value), enumerate(value)).values())


class Set(List):
    """A JSON array of distinct values. It is read in any order, and written in ascending order.

    An array with two equal items is refused, because one of them would be dropped.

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
        return {**super().written_schema(), "uniqueItems": True}

    def to_wire(self, value: Any) -> list[Any]:
        if not isinstance(value, set | frozenset):
            raise self.unwritable()
        return super().to_wire(sorted(value, key=sort_key))

    def from_wire(self, value: Any) -> Any:
        items = super().from_wire(value)
        if len(items) < len(value):
            raise self.refusal("Has the same item twice: send each item of a set once.")
        return items


def sort_key(item: object) -> tuple[Any, ...]:
    """Return a key that orders the items of a set in the same way in every process.

    None comes first, numbers and times are ordered by value, and dataclasses field by field.
    Items of different types can be compared, so that their field gets to refuse the wrong one.
    """
    if isinstance(item, enum.Enum):
        item = item.value
    if dataclasses.is_dataclass(item):
        item = tuple(getattr(item, field.name) for field in dataclasses.fields(item))
    if isinstance(item, frozenset):
        item = tuple(sorted(item, key=sort_key))
    if item is None:
        return ("",)
    if isinstance(item, tuple):
        return "parts", [sort_key(part) for part in item]
    if isinstance(item, int | float | Decimal):
        return "number", item
    if isinstance(item, datetime) and item.utcoffset() is not None:
        return "time", item
    return "text", str.__str__(item) if isinstance(item, str) else str(item)


class Mapping(Container):
    """A dictionary with text keys and values of one field, as a JSON object."""

    _type = "object"
    invalid = 'Not a JSON object, such as {"name": …}.'
    _counted = "Properties"
    _key = Text()

    def json_schema(self) -> dict[str, Any]:
        return {**super().json_schema(), "propertyNames": {"pattern": STORABLE}}

    def to_wire(self, value: dict[str, Any]) -> dict[str, Any]:
        if not (isinstance(value, dict) and all(isinstance(key, str) for key in value)):
            raise self.unwritable()
        return {key: self.inner._serialize(item, None, None) for key, item in value.items()}

    def from_wire(self, value: Any) -> dict[str, Any]:
        if not isinstance(value, dict):
            raise self.refusal()
        items = ((self._key.from_wire(name), item) for name, item in value.items())
        return self._read(len(value), items)
