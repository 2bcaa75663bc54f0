"""Gives a saved value the form in which the database would return it, without asking it.

Each conversion raises an exception for a value that the database may refuse.
"""

from collections.abc import Callable
from datetime import UTC, date, datetime
from decimal import Decimal
from functools import cache, partial
from typing import Any

import sqlalchemy as sa

from persistence.aggregates.converted_fields import converted_fields
from persistence.aggregates.mapping_checks import mapped_columns
from persistence.columns import (
    Choice,
    Duration,
    ExactDecimal,
    FiniteFloat,
    LiteralText,
    Timestamp,
    ValueObject,
)
from persistence.columns.decimals import DecimalLimits
from persistence.columns.json_types import json_converter_for_type
from persistence.engine.value_checks import DIALECTS, get_value_check_of_column

Conversion = Callable[[Any], Any]


@cache
def stored_forms(dto_class: type[Any], dialect_name: str) -> dict[str, list[Conversion]]:
    """Return the conversions to apply in turn, for each field whose column type we know."""
    mapper = sa.inspect(dto_class)
    forms = {}
    for name, column in mapped_columns(mapper):
        steps = _conversions(column.type, DIALECTS[dialect_name])
        if steps is None or name in ("id", "version"):  # The identity map sees to those.
            continue
        if check := get_value_check_of_column(column, dialect_name):
            steps = [check.convert, *steps]
        if conversion := converted_fields(mapper).get(name):
            steps = [conversion.to_stored, *steps, conversion.from_stored]
        forms[name] = steps
    return forms


def fields_in_zone_of_session(dto_class: Any, dialect_name: str) -> list[str]:
    """Return the fields in which the database gives a naive time the zone of its session."""
    forms = stored_forms(dto_class, dialect_name)
    return [name for name, conversions in forms.items() if _in_utc in conversions]


def _conversions(declared: Any, dialect: sa.Dialect) -> list[Conversion] | None:
    """Return what happens to a value after its check, or None if only a load can tell."""
    column_type = declared._variant_mapping.get(dialect.name, declared)
    kind = type(column_type)  # A project's subclass may do anything.
    if kind is ValueObject:
        form = json_converter_for_type(column_type.kind)
        return [form.write, form.read]
    if kind in (Choice, LiteralText, Timestamp, Duration, ExactDecimal):
        write = partial(column_type.process_bind_param, dialect=dialect)
        read = partial(column_type.process_result_value, dialect=dialect)
        return [write, _as_plain_value, read]
    if kind is FiniteFloat:
        return _conversions_of_plain_type(sa.Double(), dialect)
    if kind.__module__.startswith("sqlalchemy."):
        return _conversions_of_plain_type(column_type, dialect)
    return None


def _conversions_of_plain_type(  # noqa: PLR0911 - one return for each column type
    column_type: Any, dialect: sa.Dialect
) -> list[Conversion] | None:
    is_sqlite = dialect.name == "sqlite"
    match column_type:
        case sa.BigInteger() | sa.Uuid(as_uuid=True):
            return []
        case sa.Integer():
            bits = 16 if isinstance(column_type, sa.SmallInteger) else 32
            return [] if is_sqlite else [partial(_require_below, 2 ** (bits - 1))]
        case sa.String() if not isinstance(column_type, sa.Enum):
            return [_require_storable_text]
        case sa.Boolean():
            return [{False: False, True: True}.__getitem__]
        case sa.Float():
            return [_without_negative_zero] if is_sqlite else []
        case sa.Numeric(precision=int(digits)):
            return [Decimal, DecimalLimits(digits, column_type.scale or 0).fit, _as_plain_value]
        case sa.Date() | sa.DateTime() if getattr(column_type, "precision", None) is None:
            keeps_zone = getattr(column_type, "timezone", False) and not is_sqlite
            return [_in_utc, _as_plain_value] if keeps_zone else [_as_plain_value]
    return None


def _require_below(limit: int, number: int) -> int:
    if not -limit <= number < limit:
        raise ValueError("the integer is too large for its column")
    return number


def _require_storable_text(text: str) -> str:
    if b"\0" in text.encode():  # That also raises for half a surrogate pair.
        raise ValueError("the text has a NUL character")
    return text


def _in_utc(moment: datetime) -> datetime:
    return moment.astimezone(UTC)


def _without_negative_zero(number: float) -> float:
    return number or 0.0


def _as_plain_value(value: Any) -> Any:
    """Drop what no database stores: the subclass of a date, and the sign of a decimal zero."""
    if isinstance(value, datetime):
        return datetime.combine(value, datetime.timetz(value)).replace(fold=0)
    if isinstance(value, date):
        return date.fromordinal(value.toordinal())
    if isinstance(value, Decimal) and value.is_zero():
        return value.copy_abs()
    return value
