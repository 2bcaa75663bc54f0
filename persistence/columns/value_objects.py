"""The column type that stores a value object as JSON text."""

import json
from typing import Any, TypeVar

import sqlalchemy as sa

from persistence.columns.json_forms import form_of

T = TypeVar("T")

_encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"), allow_nan=False).encode


class ValueObject(sa.TypeDecorator[T]):
    """A value of several parts in one column of JSON text: a dataclass, or a tuple of them, say.

    The same value is the same text, so that SQL finds it by `==`.
    """

    impl = sa.Text
    cache_ok = True

    def __init__(self, kind: type[T]) -> None:
        super().__init__()
        self.kind = kind
        self._form = form_of(kind)

    def process_bind_param(self, value: T | None, dialect: sa.Dialect) -> str | None:
        return None if value is None else _encode(self._form.write(value))

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> T | None:
        return None if value is None else self._form.read(json.loads(value))
