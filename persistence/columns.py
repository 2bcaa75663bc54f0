"""What a table is made of: the metadata, and the types that both databases keep exactly."""

import enum
import json
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from datetime import UTC, date, datetime
from decimal import Context, Decimal, DecimalException, Inexact, InvalidOperation
from functools import partial
from typing import Any, NamedTuple, TypeVar, get_args, get_origin, get_type_hints
from uuid import UUID

import orjson
import sqlalchemy as sa
from sqlalchemy.sql import operators

from domain.attributes import kind_of

__all__ = ["Choice", "ExactDecimal", "SerialKey", "Timestamp", "ValueObject", "metadata"]

metadata = sa.MetaData(
    naming_convention={
        "ix": "ix_%(table_name)s_%(column_0_N_name)s",
        "uq": "uq_%(table_name)s_%(column_0_N_name)s",
        "ck": "ck_%(table_name)s_%(constraint_name)s",
        "fk": "fk_%(table_name)s_%(column_0_N_name)s_%(referred_table_name)s",
        "pk": "pk_%(table_name)s",
    }
)

# SQLite numbers rows itself only where the key is exactly INTEGER.
SerialKey = sa.BigInteger().with_variant(sa.Integer, "sqlite")

T = TypeVar("T")
E = TypeVar("E", bound=enum.Enum)

MAX_DIGITS = 18  # as many as an integer of 64 bits has for certain
_encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"), allow_nan=False).encode
_PLAIN: dict[type, tuple[Callable[[Any], Any], Callable[[Any], Any]]] = {
    **{kind: (kind, kind) for kind in (str, int, bool)},
    Decimal: (str, Decimal),
    UUID: (str, UUID),
    date: (date.isoformat, date.fromisoformat),
    datetime: (datetime.isoformat, datetime.fromisoformat),
}


class Timestamp(sa.TypeDecorator[datetime]):
    """An aware time in UTC, also where the database knows no time zones."""

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: sa.Dialect) -> datetime | None:
        return value and value.astimezone(UTC)

    def process_result_value(self, value: datetime | None, dialect: sa.Dialect) -> datetime | None:
        return value and (value.astimezone(UTC) if value.tzinfo else value.replace(tzinfo=UTC))


class OwnJSON(sa.TypeDecorator[Any]):
    """JSON of text and integers alone, as the component itself makes it: there orjson is exact."""

    impl = sa.JSON(none_as_null=True)
    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        if dialect.name != "postgresql":
            return super().bind_processor(dialect)
        return lambda value: None if value is None else orjson.dumps(value).decode()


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


class Choice(sa.TypeDecorator[E]):
    """A member of an enumeration, kept as its value, which is a text."""

    impl = sa.Text
    cache_ok = True

    def __init__(self, members: type[E]) -> None:
        super().__init__()
        if odd := [m.name for m in members if not isinstance(m.value, str)]:
            raise TypeError(
                f"{members.__qualname__}.{odd[0]} has no text as its value, which is stored: give"
                f' it one, such as {odd[0]} = "{odd[0].lower()}"'
            )
        self.members = members

    def process_bind_param(self, value: E | None, dialect: sa.Dialect) -> str | None:
        if value is None:
            return None
        if not isinstance(value, self.members):
            raise TypeError(f"Choice({self.members.__qualname__}) takes no {type(value).__name__}")
        return str(value.value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> E | None:
        return None if value is None else self.members(value)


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


class _Exactly(sa.TypeDecorator.Comparator[Decimal], sa.Numeric.Comparator[Decimal]):
    """Refuses what would be wrong where the number is kept as an integer."""

    _SCALING = (operators.mul, operators.truediv, operators.floordiv, operators.mod)

    def operate(self, op: Any, *other: Any, **options: Any) -> sa.ColumnElement[Any]:
        self._check(op, other)
        return super().operate(op, *other, **options)

    def reverse_operate(self, op: Any, other: Any, **options: Any) -> sa.ColumnElement[Any]:
        self._check(op, (other,))
        return super().reverse_operate(op, other, **options)

    def _check(self, op: Any, others: tuple[Any, ...]) -> None:
        if op in self._SCALING:
            raise TypeError("ExactDecimal is not multiplied or divided in SQL: do it in Python")
        mine: Any = self.type
        for kind in (getattr(other, "type", None) for other in others):
            if isinstance(kind, ExactDecimal) and kind.places != mine.places:
                raise TypeError(f"{mine!r} and {kind!r} do not go together in SQL: their places")


class ExactDecimal(sa.TypeDecorator[Decimal]):
    """A number of `digits` in all, `places` of them after the point; for money, say.

    On SQLite, which has no such thing, it is an integer of the smallest unit (cents), so that SQL
    compares, sorts and sums exactly there, too. A value that does not fit is refused, not rounded.
    """

    impl = sa.Numeric
    cache_ok = True
    comparator_factory = _Exactly

    def __init__(self, digits: int, places: int) -> None:
        if not 0 <= places <= digits <= MAX_DIGITS:
            raise ValueError(
                f"ExactDecimal({digits}, {places}): at most {MAX_DIGITS} digits can be stored"
                " exactly, and no more places than digits"
            )
        super().__init__(digits, places)
        kept = self.impl_instance.with_variant(sa.BigInteger(), "sqlite")
        self.impl = self.impl_instance = kept  # type: ignore[assignment]  # of this very column
        self.digits, self.places = digits, places
        self._unit = Decimal(1).scaleb(-places)
        self._exact = Context(digits, traps=[Inexact, InvalidOperation])

    def __repr__(self) -> str:
        return f"ExactDecimal({self.digits}, {self.places})"

    def process_bind_param(
        self, value: Decimal | int | None, dialect: sa.Dialect
    ) -> Decimal | int | None:
        if value is None:
            return None
        if not isinstance(value, Decimal | int) or isinstance(value, bool):
            raise TypeError(f"{self!r} takes a Decimal, and no {type(value).__name__}")
        exact = self.fitting(Decimal(value))
        return int(exact.scaleb(self.places)) if dialect.name == "sqlite" else exact

    def fitting(self, value: Decimal) -> Decimal:
        """Return the number with all its places; raise `ValueError` where it would be rounded."""
        try:
            exact = value.quantize(self._unit, context=self._exact)
        except DecimalException:  # too many digits, on one side of the point or the other
            exact = None
        if exact is None or exact.is_nan():
            raise ValueError(f"a number does not fit {self!r}: round it before it is stored")
        return exact

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> Decimal | None:
        if value is None or isinstance(value, Decimal):
            return value
        if not isinstance(value, int):
            raise TypeError(f"a {type(value).__name__} was stored as {self!r}")
        return Decimal(value).scaleb(-self.places)
