"""The column type that stores a value object as JSON text."""

import json
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar, overload

import sqlalchemy as sa

from domain.introspection.annotations import parse_annotation
from domain.json_values import JsonValue
from persistence.columns.json_forms import JsonConverter, encode_compact_json
from persistence.columns.json_types import json_converter_for_type

T = TypeVar("T")


class ValueObject(sa.TypeDecorator[T]):
    """A column type that stores a value object, or a collection, as JSON text.

    It accepts the types that a field may have, and dataclasses and collections of them. Each value
    must have exactly its declared type, except that an `int` may stand for a `float`, and an
    `IntEnum` for an `int`. `None` is accepted only where the type is `X | None` or `JsonValue`. As
    the whole value it is stored as NULL, so such a column must be nullable.

    Equal values are written as equal text, so that SQL can compare them with `==`, but a dictionary
    keeps the order of its keys. A decimal that declares its places is stored with all of them. A
    field that is added to a dataclass later needs a default, because the stored rows lack it.

    An older release keeps a stored part that its class does not know, as long as it does not change
    the value object. If it does change it, the attempt fails, so that the newer release can apply
    the command. A part that you have removed from the class is dropped with the next change.

    Only a dataclass in a set must be frozen. A handler may change any other in place, and the
    change is stored with its aggregate.

    Args:
        kind: The type of the values, such as a dataclass or `tuple[Line, ...]`.

    Raises:
        TypeError: Values of this type cannot be stored exactly.

    Example:
        ```python
        Column("address", ValueObject(Address), nullable=False)
        ```
    """

    impl = sa.Text
    cache_ok = True

    @overload
    def __init__(self, kind: type[T]) -> None: ...

    @overload
    def __init__(self: ValueObject[Any], kind: object) -> None: ...

    def __init__(self, kind: Any) -> None:
        super().__init__()
        self.kind = kind
        self._form = json_converter_for_type(kind)
        # Otherwise the ORM would replace JSON's null by the column's default.
        if parse_annotation(kind).type is JsonValue:
            self.should_evaluate_none = True

    def part_paths(self) -> set[str]:
        """Return the path of each part, such as `address.zip`, or `*.price` in a collection."""
        return {".".join(path) for path in self._form.part_paths()}

    def compare_values(self, x: Any, y: Any) -> bool:
        """Tell the ORM whether a value is unchanged. As a `JsonValue`, `True` is not 1."""
        return type(x) is type(y) and bool(x == y)

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> str | None:
        """Encode a value as JSON text."""
        if value is None:
            return None
        if type(value) is PreEncodedJsonText:
            return value.text
        return encode_compact_json(self._form.write(value))

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> T | None:
        """Decode stored JSON text into a value of the column's type."""
        if value is None:
            return None
        stored = json.loads(value)
        loaded: T = self._form.read(stored)
        originals = _originals.get()
        if originals is not None:
            written = self._form.write(loaded)
            if encode_compact_json(written) != value:
                originals[id(loaded)] = OriginalStoredJson(self._form, loaded, stored, written)
        return loaded


@dataclass(frozen=True)
class PreEncodedJsonText:
    """A wrapper for already encoded JSON text, which a `ValueObject` column stores unchanged."""

    text: str


class JsonMergeResult(NamedTuple):
    """The result of merging new with stored JSON: the text to store, and the dropped keys."""

    value: PreEncodedJsonText | None
    lost_parts: list[str]


@dataclass(frozen=True)
class OriginalStoredJson:
    """The JSON from which a value object was loaded, kept if its class would write it differently.

    Another release has stored it: with parts that the class does not know, for example.
    """

    form: JsonConverter
    value: object  # Referenced so that no other object can get its `id()`.
    stored: Any
    written_at_load: Any

    def unknown_parts(self, field: str) -> list[str]:
        """Return the sorted paths of the stored JSON keys that the value's class lacks."""
        return sorted(set(self.form.unknown_parts(self.stored, field)))

    def merge(self, field: str, value: object) -> JsonMergeResult:
        """Merge a field's value into its stored JSON; return the text and the dropped keys."""
        if value is None:
            return JsonMergeResult(None, self.unknown_parts(field))
        merged = self.form.merge(self.stored, self.written_at_load, self.form.write(value))
        parts_before = Counter(self.form.unknown_parts(self.stored, field))
        parts_after = Counter(self.form.unknown_parts(merged, field))
        return JsonMergeResult(
            PreEncodedJsonText(encode_compact_json(merged)), sorted(parts_before - parts_after)
        )


_originals: ContextVar[dict[int, OriginalStoredJson] | None] = ContextVar("originals", default=None)


@contextmanager
def recording_original_json_on_load() -> Iterator[dict[int, OriginalStoredJson]]:
    """Record the `OriginalStoredJson` of each value loaded in the block, by the value's `id()`.

    A column type does not know its row, and the ORM does not pass on the stored text. So the type
    records the text here, and the caller looks it up by the values of the loaded objects.
    """
    originals: dict[int, OriginalStoredJson] = {}
    token = _originals.set(originals)
    try:
        yield originals
    finally:
        _originals.reset(token)
