"""Conversion of value objects to JSON values and back."""

import enum
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal
from functools import partial
from typing import Any, NamedTuple, get_args, get_origin, get_type_hints
from uuid import UUID

from domain.attributes import kind_of
from persistence.columns.decimals import ExactDecimal

_PLAIN: dict[type, tuple[Callable[[Any], Any], Callable[[Any], Any]]] = {
    **{kind: (kind, kind) for kind in (str, int, bool)},
    Decimal: (str, Decimal),
    UUID: (str, UUID),
    date: (date.isoformat, date.fromisoformat),
    datetime: (datetime.isoformat, datetime.fromisoformat),
}


class Form(NamedTuple):
    """How values of the type `kind` are written as JSON, and read again."""

    kind: type
    to_json: Callable[[Any], Any]
    from_json: Callable[[Any], Any]
    is_optional: bool = False

    def write(self, value: Any) -> Any:
        """Refuse what would come back as something else."""
        if value is None and self.is_optional:
            return None
        if type(value) is not self.kind:
            raise TypeError(f"a {type(value).__name__} stands where a {self.kind.__name__} should")
        return self.to_json(value)

    def read(self, value: Any) -> Any:
        return None if value is None and self.is_optional else self.from_json(value)


def form_of(hint: Any) -> Form:
    """Return the form of a type; raise `TypeError` where it has none that is exact."""
    kind, meta, is_optional = kind_of(hint)
    form = partial(Form, is_optional=is_optional)
    if kind is Decimal and {"digits", "places"} <= meta.keys():
        exact = ExactDecimal(meta["digits"], meta["places"])
        return form(Decimal, lambda value: str(exact.fitting(value)), Decimal)
    if kind in _PLAIN:
        return form(kind, *_PLAIN[kind])
    if isinstance(kind, type) and issubclass(kind, enum.Enum):
        if all(isinstance(member.value, str) for member in kind):
            return form(kind, lambda member: member.value, kind)
    elif isinstance(kind, type) and is_dataclass(kind):
        hints = get_type_hints(kind, include_extras=True)
        forms = {field.name: form_of(hints[field.name]) for field in fields(kind) if field.init}
        return form(
            kind,
            lambda value: {n: f.write(getattr(value, n)) for n, f in forms.items()},
            # A part that was added later is filled by its default.
            lambda value: kind(**{n: f.read(value[n]) for n, f in forms.items() if n in value}),
        )
    origin, arguments = get_origin(kind), get_args(kind)
    if (origin is tuple and arguments[1:] == (...,)) or origin is list:
        inner = form_of(arguments[0])
        return form(
            origin,
            lambda value: [inner.write(item) for item in value],
            lambda value: origin(inner.read(item) for item in value),
        )
    if origin is dict and arguments[0] is str:
        name, inner = form_of(str), form_of(arguments[1])
        return form(
            dict,
            lambda value: {name.write(n): inner.write(item) for n, item in value.items()},
            lambda value: {n: inner.read(item) for n, item in value.items()},
        )
    plain = ", ".join(known.__name__ for known in _PLAIN)
    raise TypeError(
        f"{kind!r} cannot be stored exactly in a ValueObject: use {plain}, an Enum of texts, X |"
        " None, tuple[X, ...], list[X], dict[str, X], or a dataclass of them"
    )
