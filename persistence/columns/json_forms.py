"""Conversion of value objects to JSON values and back, without changing any value.

A converter handles one Python type. Both directions are strict: a value that would not
come back equal is refused, and so is stored JSON that the type could only approximate.
"""

import json
from abc import ABC, abstractmethod
from collections import defaultdict, deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields
from typing import Any

from domain.json_values import copy_json_value
from domain.type_names import with_article

encode_compact_json = json.JSONEncoder(
    ensure_ascii=False, separators=(",", ":"), allow_nan=False
).encode

EACH_ITEM = "*"  # In the path of a part: each item of a collection, or value of a dictionary.


class StoredTypeMismatch(ValueError):
    """Stored JSON does not have the type that the class declares."""


def require_exact_type(value: Any, expected: type) -> None:
    """Raise `TypeError` unless the value has this very type: a subclass would lose data."""
    if type(value) is not expected:
        raise TypeError(f"{with_article(type(value))} stands where {with_article(expected)} should")


def require_stored_json_type(stored: Any, json_type: type, declared: type) -> None:
    """Raise `StoredTypeMismatch` unless the stored JSON value has the type `json_type`."""
    if type(stored) is not json_type:
        found = "null" if stored is None else with_article(type(stored))
        raise StoredTypeMismatch(f"{found} is stored, but the class declares {declared.__name__}")


class JsonConverter(ABC):
    """Converts the values of one Python type to JSON values and back."""

    @property
    def unconverted_type(self) -> type | None:
        """The type whose values are the same in Python and in JSON, if any."""
        return None

    @abstractmethod
    def write(self, value: Any) -> Any:
        """Convert a Python value to JSON data. Raise `TypeError` or `ValueError` if lossy."""

    @abstractmethod
    def read(self, stored: Any) -> Any:
        """Convert stored JSON data to a Python value. Its constructor may raise any exception."""

    def unknown_parts(self, stored: Any, path: str) -> Iterator[str]:
        """Yield the path, such as `address.zip`, of each stored JSON key that the class lacks."""
        return iter(())

    def part_paths(self) -> Iterator[tuple[str, ...]]:
        """Yield the path, such as `("lines", "*", "price")`, of each part that the type has."""
        return iter(())

    def merge(self, stored: Any, loaded: Any, current: Any) -> Any:
        """Merge a value's new JSON with its stored JSON, keeping unchanged parts as stored.

        Args:
            stored: The JSON value in the table.
            loaded: The result of `write` for the value that was loaded from it.
            current: The result of `write` for the value that is now to be stored.
        """
        if encode_compact_json(loaded) == encode_compact_json(current):
            return stored
        if loaded is None or current is None:
            return current
        return self._merge_with_stored(stored, loaded, current)

    def _merge_with_stored(self, stored: Any, loaded: Any, current: Any) -> Any:
        return current


@dataclass(frozen=True)
class ScalarJsonConverter(JsonConverter):
    """A JSON converter for a scalar value, such as a number or a date."""

    python_type: type
    to_json: Callable[[Any], Any]
    from_json: Callable[[Any], Any]

    def write(self, value: Any) -> Any:
        require_exact_type(value, self.python_type)
        return self.to_json(value)

    def read(self, stored: Any) -> Any:
        return self.from_json(stored)


class PlainJsonConverter(ScalarJsonConverter):
    """A JSON converter for a type that JSON has, too. Its values need no call."""

    @property
    def unconverted_type(self) -> type:
        return self.python_type


class JsonValueConverter(JsonConverter):
    """A JSON converter for a `JsonValue`. All its keys are data, so it has no parts."""

    def write(self, value: Any) -> Any:
        return copy_json_value(value)

    def read(self, stored: Any) -> Any:
        # A handler may change the value in place, while `merge` still needs the stored one.
        return copy_json_value(stored)


@dataclass(frozen=True)
class OptionalJsonConverter(JsonConverter):
    """A JSON converter for an optional value: it passes `None` through, and delegates the rest."""

    inner: JsonConverter

    def write(self, value: Any) -> Any:
        return None if value is None else self.inner.write(value)

    def read(self, stored: Any) -> Any:
        return None if stored is None else self.inner.read(stored)

    def unknown_parts(self, stored: Any, path: str) -> Iterator[str]:
        if stored is not None:
            yield from self.inner.unknown_parts(stored, path)

    def part_paths(self) -> Iterator[tuple[str, ...]]:
        return self.inner.part_paths()

    def _merge_with_stored(self, stored: Any, loaded: Any, current: Any) -> Any:
        return self.inner.merge(stored, loaded, current)


class DataclassJsonConverter(JsonConverter):
    """A JSON converter that stores a dataclass as an object of its constructor's arguments."""

    def __init__(self, dataclass_type: type[Any], parts: Mapping[str, JsonConverter]) -> None:
        self._class = dataclass_type
        self._parts = parts
        self._typed_parts = [(name, form, form.unconverted_type) for name, form in parts.items()]
        self._computed = [f.name for f in fields(dataclass_type) if f.compare and not f.init]

    def write(self, value: Any) -> Any:
        require_exact_type(value, self._class)
        if self._computed:
            self._check_non_init_fields_round_trip(value)
        written = {}
        for name, form, unconverted_type in self._typed_parts:
            part = getattr(value, name)
            written[name] = part if type(part) is unconverted_type else form.write(part)
        return written

    def read(self, stored: Any) -> Any:
        require_stored_json_type(stored, dict, self._class)
        arguments = {}
        for name, form, unconverted_type in self._typed_parts:
            if name not in stored:
                continue  # The part was added later, and gets its default.
            part = stored[name]
            try:
                arguments[name] = part if type(part) is unconverted_type else form.read(part)
            except StoredTypeMismatch as error:
                raise StoredTypeMismatch(f"{self._class.__name__}.{name}: {error}") from None
        return self._class(**arguments)

    def unknown_parts(self, stored: Any, path: str) -> Iterator[str]:
        for name, part in stored.items():
            if name in self._parts:
                yield from self._parts[name].unknown_parts(part, f"{path}.{name}")
            else:
                yield f"{path}.{name}"

    def part_paths(self) -> Iterator[tuple[str, ...]]:
        for name, form in self._parts.items():
            yield (name,)
            yield from ((name, *path) for path in form.part_paths())

    def _merge_with_stored(self, stored: Any, loaded: Any, current: Any) -> Any:
        merged = dict(current)
        for name in self._parts.keys() & stored.keys():
            merged[name] = self._parts[name].merge(stored[name], loaded[name], current[name])
        return merged

    def _check_non_init_fields_round_trip(self, value: Any) -> None:
        """Refuse a value with an `init=False` field that loading would not compute again."""
        rebuilt = self._class(**{name: getattr(value, name) for name in self._parts})
        for name in self._computed:
            if getattr(rebuilt, name, None) != getattr(value, name, None):
                raise ValueError(
                    f"{self._class.__name__}.{name} has init=False, so it is not stored, and its"
                    " value would be lost: remove init=False"
                )


@dataclass(frozen=True)
class CollectionJsonConverter(JsonConverter):
    """A JSON converter that stores a collection of values of one type as an array."""

    python_type: type
    item: JsonConverter

    def write(self, value: Any) -> Any:
        require_exact_type(value, self.python_type)
        return [self.item.write(item) for item in value]

    def read(self, stored: Any) -> Any:
        require_stored_json_type(stored, list, self.python_type)
        return self.python_type(map(self.item.read, stored))

    def unknown_parts(self, stored: Any, path: str) -> Iterator[str]:
        for item in stored:
            yield from self.item.unknown_parts(item, path)

    def part_paths(self) -> Iterator[tuple[str, ...]]:
        return ((EACH_ITEM, *path) for path in self.item.part_paths())


class SequenceJsonConverter(CollectionJsonConverter):
    """A JSON converter that stores a tuple or a list as an array, in order."""

    def _merge_with_stored(self, stored: Any, loaded: Any, current: Any) -> Any:
        origins = match_indexes_of_equal_items(
            [*map(encode_compact_json, loaded)], [*map(encode_compact_json, current)]
        )
        return [
            stored[origins[index]] if index in origins else item
            for index, item in enumerate(current)
        ]


def match_indexes_of_equal_items(before: Sequence[str], after: Sequence[str]) -> dict[int, int]:
    """Return, for each index in `after`, the index of an equal item in `before` if there is one.

    Equal items may have been stored with different unknown parts. So items that have kept their
    position are matched first, and the others in their order.
    """
    matches = dict(_index_pairs_of_unmoved_items(before, after))
    taken = set(matches.values())
    unmatched: dict[str, deque[int]] = defaultdict(deque)
    for index, item in enumerate(before):
        if index not in taken:
            unmatched[item].append(index)
    for index, item in enumerate(after):
        if index not in matches and unmatched[item]:
            matches[index] = unmatched[item].popleft()
    return matches


def _index_pairs_of_unmoved_items(
    before: Sequence[str], after: Sequence[str]
) -> Iterator[tuple[int, int]]:
    """Yield index pairs of equal items of two lists, matched from the start, then from the end."""
    shorter = min(len(before), len(after))
    prefix = 0
    while prefix < shorter and before[prefix] == after[prefix]:
        yield prefix, prefix
        prefix += 1
    for distance in range(1, shorter - prefix + 1):
        if before[-distance] == after[-distance]:
            yield len(after) - distance, len(before) - distance
        elif len(before) != len(after):
            return  # An item was added or removed here, so the earlier ones may have moved.


class SetJsonConverter(CollectionJsonConverter):
    """A JSON converter that stores a set as a sorted array, so that equal sets have equal text."""

    def write(self, value: Any) -> Any:
        return sorted(super().write(value), key=encode_compact_json)

    def _merge_with_stored(self, stored: Any, loaded: Any, current: Any) -> Any:
        # The class may sort the items differently, so each stored item is read again to match it.
        stored_by_text: dict[str, list[Any]] = defaultdict(list)
        for stored_item in stored:
            loaded_item = self.item.write(self.item.read(stored_item))
            stored_by_text[encode_compact_json(loaded_item)].append(stored_item)
        merged = []
        for item in current:
            merged += stored_by_text.get(encode_compact_json(item), [item])
        return merged


@dataclass(frozen=True)
class DictJsonConverter(JsonConverter):
    """A JSON converter that stores a dictionary with string keys as an object."""

    item: JsonConverter

    def write(self, value: Any) -> Any:
        require_exact_type(value, dict)
        for key in value:
            require_exact_type(key, str)
        return {key: self.item.write(item) for key, item in value.items()}

    def read(self, stored: Any) -> Any:
        require_stored_json_type(stored, dict, dict)
        return {key: self.item.read(item) for key, item in stored.items()}

    def unknown_parts(self, stored: Any, path: str) -> Iterator[str]:
        for item in stored.values():
            yield from self.item.unknown_parts(item, path)

    def part_paths(self) -> Iterator[tuple[str, ...]]:
        return ((EACH_ITEM, *path) for path in self.item.part_paths())

    def _merge_with_stored(self, stored: Any, loaded: Any, current: Any) -> Any:
        merged = dict(current)
        for key in current.keys() & stored.keys() & loaded.keys():
            merged[key] = self.item.merge(stored[key], loaded[key], current[key])
        return merged
