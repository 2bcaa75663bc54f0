"""Checks that keep a database from converting the value of a DTO's field without an error.

The column types of `persistence.columns` refuse wrong values themselves. SQLAlchemy's plain types
do not: a `Date` drops the time of a datetime, and an `Integer` stores the text "007" as 7. A check
returns the value to store, or raises `TypeError` or `ValueError` if it would come back different.
"""

from collections.abc import Callable, Sequence
from datetime import UTC, date, datetime
from decimal import Decimal
from functools import cache, partial
from typing import Any, NamedTuple, NoReturn
from uuid import UUID

import sqlalchemy as sa

from domain.durations import check_duration
from persistence.columns import Duration, FiniteFloat, Timestamp, metadata
from persistence.columns.decimals import DecimalLimits
from persistence.columns.scalars import require_time_zone, to_finite_float
from persistence.engine.custom_values import custom_value_check
from persistence.engine.errors import StatementRefused
from persistence.engine.row_encoding import is_float_type, unwrap_type_decorators

_COLUMN_INFO_KEY_FOR_DTO_FIELD = "dto_field"  # key in `Column.info`
_INTEGER_LIMIT = 2**63
DIALECTS = {
    url.get_backend_name(): url.get_dialect()()
    for url in map(sa.URL.create, ("postgresql+psycopg", "sqlite"))
}


class ColumnValueCheck(NamedTuple):
    """A check that one column can store a value unchanged; `field` names its DTO field."""

    field: str
    convert: Callable[[Any], Any]

    def apply(self, value: object) -> object:
        """Check and convert a column value. Raise `StatementRefused` if storing would alter it."""
        try:
            return None if value is None else self.convert(value)
        except (TypeError, ValueError) as error:
            raise StatementRefused(f"{self.field} cannot be stored exactly: {error}.") from error


def enable_column_value_check(column: sa.Column[Any], field: str) -> None:
    """Mark a column so that values which it would store inexactly are refused before a write."""
    # Columns may share one dictionary.
    column.info = {**column.info, _COLUMN_INFO_KEY_FOR_DTO_FIELD: field}
    _value_checks_by_column_key.cache_clear()


def check_rows_before_storing(
    table: sa.Table, rows: Sequence[dict[str, Any]], dialect_name: str
) -> Sequence[dict[str, Any]]:
    """Check and convert rows for a write. Raise `StatementRefused` if a value would be altered."""
    checks = _value_checks_by_column_key(table, dialect_name)
    if not checks:
        return rows
    return [
        row | {key: check.apply(row[key]) for key, check in checks.items() if key in row}
        for row in rows
    ]


def get_value_check_of_column(
    column: sa.Column[Any], dialect_name: str, *, converts_utc: bool = False
) -> ColumnValueCheck | None:
    """Return the check that a column stores its values exactly, or None if it needs none."""
    return _value_checks_by_column_key(column.table, dialect_name, converts_utc).get(column.key)


@cache
def _value_checks_by_column_key(
    table: sa.Table, dialect_name: str, converts_utc: bool = False
) -> dict[str, ColumnValueCheck]:
    dialect = DIALECTS[dialect_name]
    checks = {}
    for column in table.columns:
        field = column.info.get(_COLUMN_INFO_KEY_FOR_DTO_FIELD)
        if field and (convert := _check_function_for(column, dialect, converts_utc)):
            checks[column.key] = ColumnValueCheck(field, convert)
    return checks


def is_plain_numeric(column_type: sa.types.TypeEngine[Any]) -> bool:
    """Tell whether a type is, or decorates, a `Numeric`, which is exact only on PostgreSQL."""
    stored = unwrap_type_decorators(column_type.dialect_impl(DIALECTS["sqlite"]))
    return isinstance(stored, sa.Numeric) and not isinstance(stored, sa.Float)


def _check_function_for(  # noqa: PLR0911 - one return for each column type
    column: sa.Column[Any], dialect: sa.Dialect, converts_utc: bool
) -> Callable[[Any], Any] | None:
    """Return the function that checks the values of a column, if it needs one."""
    column_type = column.type.dialect_impl(dialect)
    is_postgresql = dialect.name == "postgresql"
    if isinstance(column_type, Timestamp):
        return _check_timestamp
    if isinstance(column_type, FiniteFloat):
        return to_finite_float
    if isinstance(column_type, Duration):
        return check_duration
    if is_plain_numeric(column.type):
        return _numeric_check(column_type, dialect) if is_postgresql else _refuse_decimal_on_sqlite
    if not type(column_type).__module__.startswith("sqlalchemy."):
        return custom_value_check(column.type, dialect, converts_utc=converts_utc)
    if isinstance(column_type, sa.Integer):
        return _check_integer
    if is_float_type(column_type):
        return to_finite_float
    if isinstance(column_type, sa.String) and not isinstance(column_type, sa.Enum):
        if is_postgresql and column_type.length:
            return partial(
                _check_text_length_and_padding, column_type.length, isinstance(column.type, sa.CHAR)
            )
        return _check_text
    if isinstance(column_type, sa.Uuid) and column_type.as_uuid:
        return _check_uuid
    if isinstance(column_type, sa.Date):
        return _check_date
    if isinstance(column_type, sa.DateTime):
        keeps_zone = is_postgresql and column_type.timezone
        return _zoned_datetime_check(column) if keeps_zone else _check_naive_datetime
    return None


def _zoned_datetime_check(column: sa.Column[Any]) -> Callable[[Any], Any]:
    # An application may rely on the zone of the session.
    return _check_timestamp if column.table.metadata is metadata else _check_datetime


def _wrong_type_error(expected: str, value: object) -> TypeError:
    return TypeError(f"expected {expected}, got {type(value).__name__}")


def _check_integer(value: object) -> int:
    if type(value) is not int:
        if not isinstance(value, int | float | Decimal):
            raise _wrong_type_error("int", value)
        exact = Decimal(value)
        if not exact.is_finite() or exact != exact.to_integral_value():
            raise ValueError(f"expected int, got a {type(value).__name__} that is not whole")
    if not -_INTEGER_LIMIT <= value < _INTEGER_LIMIT:
        raise ValueError("the integer has more than 64 bits")
    return int(value)


def _numeric_check(
    column_type: sa.types.TypeEngine[Any], dialect: sa.Dialect
) -> Callable[[Any], Any]:
    """Return the check of a `Numeric` column. It sees a value as a `TypeDecorator` sends it."""
    numeric: Any = unwrap_type_decorators(column_type)
    to_driver = column_type.bind_processor(dialect)

    def check(value: Any) -> Any:
        number = to_driver(value) if to_driver else value
        if number is not None:
            _check_decimal(numeric.precision, numeric.scale or 0, number)
        return value

    return check


def _check_decimal(digits: int | None, places: int, value: object) -> None:
    """Refuse a number that PostgreSQL would round. Without `digits`, it stores any."""
    if not isinstance(value, Decimal | int) or isinstance(value, bool):
        raise _wrong_type_error("Decimal", value)
    number = Decimal(value)
    if not number.is_finite():
        raise ValueError("the number is not finite")
    if digits is not None and DecimalLimits(digits, places).fit(number) is None:
        raise ValueError(f"the number does not fit Numeric({digits}, {places})")


def _refuse_decimal_on_sqlite(value: object) -> NoReturn:
    raise ValueError("SQLite rounds the values of a Numeric column")


def _check_text(value: object) -> str:
    if not isinstance(value, str):
        raise _wrong_type_error("str", value)
    return str.__str__(value)  # of a subclass, the text itself: `str()` may give an enum's name


def _check_text_length_and_padding(length: int, is_padded: bool, value: object) -> str:
    """Refuse a text that PostgreSQL would truncate, or pad with spaces, to its column's length."""
    text = _check_text(value)
    if len(text) > length or (is_padded and len(text) < length):
        allowed = f"{'exactly' if is_padded else 'at most'} {length}"
        raise ValueError(f"the text has {len(text)} characters, and its column holds {allowed}")
    return text


def _check_uuid(value: object) -> UUID:
    if isinstance(value, UUID):
        return value
    if isinstance(value, str) and str(parsed := UUID(value)) == value.lower():
        return parsed
    raise _wrong_type_error("UUID", value)


def _check_date(value: object) -> date:
    if not isinstance(value, date) or isinstance(value, datetime):
        raise _wrong_type_error("date", value)
    return value


def _check_datetime(value: object) -> datetime:
    if not isinstance(value, datetime):
        raise _wrong_type_error("datetime", value)
    return value


def _check_timestamp(value: object) -> datetime:
    if type(value) is datetime and value.tzinfo is UTC:  # the usual case, without further calls
        return value
    return require_time_zone(_check_datetime(value))


def _check_naive_datetime(value: object) -> datetime:
    moment = _check_datetime(value)
    if moment.utcoffset():
        raise ValueError("a DateTime column would drop the offset: use UTC, or a Timestamp column")
    return moment.replace(tzinfo=None)  # PostgreSQL would convert it to the zone of the session.
