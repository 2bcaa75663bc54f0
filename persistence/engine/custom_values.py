"""Refuses what a custom column type passes on, if the column would change it without an error.

Such a type decides which values it takes, and may rely on a cast, as from 7 to a text. So only
values that lose something are refused.
"""

from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, time, timedelta
from decimal import Decimal
from functools import partial
from math import ulp
from typing import Any

import sqlalchemy as sa
from sqlalchemy.types import TypeEngine

from persistence.columns.custom_types import is_custom

# 19.99 * 100 is 1998.9999999999998, and PostgreSQL rightly stores 1999.
_MAX_FLOAT_ERROR_ULPS = 4
_MAX_FLOAT_ERROR = 1e-6  # A small difference keeps the error of its large terms.
_ZONE_REMEDY = (
    "let it convert the time to the zone in which the column holds its times, and return it"
    " without a zone"
)


def custom_value_check(
    column_type: TypeEngine[Any], dialect: sa.Dialect, *, converts_utc: bool = False
) -> Callable[[Any], Any] | None:
    """Return a function that raises `ValueError` or returns its value, if the type needs one.

    With `converts_utc`, the write moves a time in UTC to the session's zone if its column has none.
    """
    sql_type = column_type.dialect_impl(dialect)
    if not is_custom(sql_type) or sql_type.bind_expression(sa.bindparam(None)) is not None:
        return None  # SQL may convert any value.
    conversions: list[Callable[[Any], Any]] = []
    while isinstance(sql_type, sa.TypeDecorator) and not _overrides(sql_type, "bind_processor"):
        if _overrides(sql_type, "process_bind_param"):
            conversions.append(partial(_process_bind_param, sql_type, dialect))
        sql_type = sql_type.impl_instance
    if is_custom(sql_type) and (to_driver := sql_type.bind_processor(dialect)):
        conversions.append(to_driver)
    while isinstance(sql_type, sa.TypeDecorator):
        sql_type = sql_type.impl_instance
    find_loss = _loss_finder(sql_type, is_postgresql=dialect.name == "postgresql")
    if converts_utc and isinstance(sql_type, sa.DateTime) and not sql_type.timezone:
        find_loss = _find_zone
    return find_loss and partial(_check, conversions, find_loss)


def _process_bind_param(decorator: sa.TypeDecorator[Any], dialect: sa.Dialect, value: Any) -> Any:
    return decorator.process_bind_param(value, dialect)


def _overrides(decorator: sa.TypeDecorator[Any], method: str) -> bool:
    return getattr(type(decorator), method) is not getattr(sa.TypeDecorator, method)


def _check(
    conversions: list[Callable[[Any], Any]], find_loss: Callable[[Any], str | None], value: Any
) -> Any:
    passed_on = value
    try:
        for convert in conversions:
            passed_on = convert(passed_on)
    except Exception:  # The write reports the type's own error.
        return value
    if loss := find_loss(passed_on):
        raise ValueError(f"its column's type passes on {loss}")
    return value


def _loss_finder(
    sql_type: TypeEngine[Any], *, is_postgresql: bool
) -> Callable[[Any], str | None] | None:
    if isinstance(sql_type, sa.Integer):
        return _find_fraction
    if isinstance(sql_type, sa.String):
        # SQLite keeps bytes as they are, and PostgreSQL stores their digits.
        binary = (bytes, bytearray, memoryview) if is_postgresql else ()
        return partial(_find_no_text, (list, tuple, set, frozenset, dict, *binary))
    if isinstance(sql_type, sa.Date):
        return _find_time_of_day
    if isinstance(sql_type, sa.DateTime | sa.Time) and not (is_postgresql and sql_type.timezone):
        return _find_offset
    return None


def _find_fraction(value: object) -> str | None:
    if not isinstance(value, Decimal | float):
        return None
    tolerance = 0.0
    if isinstance(value, float):
        tolerance = max(_MAX_FLOAT_ERROR_ULPS * ulp(value), _MAX_FLOAT_ERROR)
    if Decimal(value).is_finite() and abs(Decimal(value) - round(value)) <= tolerance:
        return None
    return "a number that is not whole for an integer column: round it, or use ExactDecimal"


def _find_no_text(refused: tuple[type, ...], value: object) -> str | None:
    if not isinstance(value, refused):
        return None
    return f"a value of the class {type(value).__name__} for a text column: let it return a str"


def _find_time_of_day(value: object) -> str | None:
    moment = _parse_time(value)
    if not isinstance(moment, datetime) or (moment.time() == time() and not moment.utcoffset()):
        return None
    return "a time or an offset, which a date column would drop: let it return a date"


def _find_offset(value: object) -> str | None:
    moment = _parse_time(value)
    if not isinstance(moment, datetime | time) or not moment.utcoffset():
        return None
    return f"a time with an offset, which the column would drop: {_ZONE_REMEDY}"


def _find_zone(value: object) -> str | None:
    if isinstance(value, datetime) and value.utcoffset() == timedelta():
        return f"a time in UTC, which would be moved to the zone of the session: {_ZONE_REMEDY}"
    return _find_offset(value)


def _parse_time(value: object) -> object:
    if isinstance(value, str):
        for kind in (datetime, time):
            with suppress(ValueError):
                return kind.fromisoformat(value)
    return value
