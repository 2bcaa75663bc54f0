"""The column types for times, floats and text ids, and those of the component's own tables."""

from datetime import UTC, datetime
from math import isfinite
from typing import Any

import orjson
import sqlalchemy as sa

NO_TIME_ZONE_MESSAGE = (
    "the datetime has no time zone: use datetime.now(UTC) or the handler's self.now, and not"
    " datetime.utcnow() or datetime.now()"
)

# SQLite numbers rows itself only where the key is exactly INTEGER.
SerialKey = sa.BigInteger().with_variant(sa.Integer, "sqlite")
"""The column type for a 64-bit primary key that the database numbers automatically.

Example:
    ```python
    Column("id", SerialKey, primary_key=True)
    ```
"""


class Timestamp(sa.TypeDecorator[datetime]):
    """A column type that stores a `datetime` in UTC, and loads it with the time zone UTC.

    It behaves the same on PostgreSQL and on SQLite, which has no time zones. A `datetime` without a
    time zone is refused, also in a query.

    Avoid SQLAlchemy's `DateTime`, which has no time zone except with `timezone=True` on PostgreSQL.
    In a column without a zone, a time that is not in UTC is refused, and times are read back
    without a zone.

    Example:
        ```python
        Column("opened_at", Timestamp, nullable=False)
        ```
    """

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: sa.Dialect) -> datetime | None:
        """Convert a time to UTC before it is stored."""
        if value is None or value.tzinfo is UTC:
            return value
        return require_time_zone(value).astimezone(UTC)

    def process_result_value(self, value: datetime | None, dialect: sa.Dialect) -> datetime | None:
        """Return a stored time with the time zone UTC."""
        return value and (value.astimezone(UTC) if value.tzinfo else value.replace(tzinfo=UTC))


def require_time_zone(moment: datetime) -> datetime:
    """Return a time, or raise `ValueError` if it has no zone."""
    if moment.utcoffset() is None:
        raise ValueError(NO_TIME_ZONE_MESSAGE)
    return moment


class FiniteFloat(sa.TypeDecorator[float]):
    """A column type that stores a finite `float` with all of its 64 bits.

    NaN and the infinities are refused: SQLite would store NaN as NULL, and JSON has neither.
    SQLite reads `-0.0` back as `0.0`.
    """

    impl = sa.Double
    cache_ok = True

    def process_bind_param(self, value: float | None, dialect: sa.Dialect) -> float | None:
        return None if value is None else to_finite_float(value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> float | None:
        return None if value is None else to_finite_float(value)


def to_finite_float(value: object) -> float:
    """Return the finite float that equals a float or an integer.

    Raises:
        TypeError: The value has another type.
        ValueError: The value is NaN or infinite, or no float equals it.
    """
    if not isinstance(value, float | int) or isinstance(value, bool):
        raise TypeError(f"expected float, got {type(value).__name__}")
    try:
        number = float(value)
    except OverflowError as error:
        raise ValueError("the integer is too large for a float") from error
    if not isfinite(number):
        raise ValueError("a float must be finite")
    if number != value:
        raise ValueError("the integer has more digits than a float can hold")
    return number


def exact_text_type() -> sa.Text:
    """Return the column type for text ids, which both databases sort by code point, like Python."""
    return sa.Text().with_variant(sa.Text(collation="C"), "postgresql")


class OrjsonColumnType(sa.TypeDecorator[Any]):
    """A JSON column that is encoded with orjson, for values that the component has made storable.

    They must have no NaN and no infinity, which orjson would write as null.
    """

    impl = sa.JSON(none_as_null=True)
    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        if dialect.name != "postgresql":
            return super().bind_processor(dialect)
        return lambda value: None if value is None else orjson.dumps(value).decode()
