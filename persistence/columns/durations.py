"""The column type for a `timedelta`."""

from datetime import timedelta
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import INTERVAL
from sqlalchemy.dialects.sqlite.base import SQLiteDialect
from sqlalchemy.sql import operators

from domain.durations import MICROSECOND, check_duration
from domain.type_names import with_article

# The name records the unit. SQLite treats the column as an integer because it contains `INT`.
_NAME_ON_SQLITE = "MICROSECONDS_INT"


class Microseconds(sa.types.UserDefinedType[int]):
    """SQLite's column for a duration."""

    cache_ok = True

    def get_col_spec(self, **options: Any) -> str:
        return _NAME_ON_SQLITE

    def literal_processor(self, dialect: sa.Dialect) -> Any:
        return str


# Alembic rebuilds a table from its reflection, which would otherwise turn the type into INTEGER.
SQLiteDialect.ischema_names[_NAME_ON_SQLITE] = Microseconds


class _DurationComparator(sa.TypeDecorator.Comparator[timedelta], INTERVAL.Comparator[timedelta]):
    """Gives a sum or a difference of durations their type, so that SQLite's number is converted."""

    def operate(self, op: Any, *other: Any, **options: Any) -> sa.ColumnElement[Any]:
        return self._with_type(op, super().operate(op, *other, **options))

    def reverse_operate(self, op: Any, other: Any, **options: Any) -> sa.ColumnElement[Any]:
        return self._with_type(op, super().reverse_operate(op, other, **options))

    def _with_type(self, op: Any, result: sa.ColumnElement[Any]) -> sa.ColumnElement[Any]:
        if op in (operators.add, operators.sub) and isinstance(result.type, INTERVAL):
            return sa.type_coerce(result, self.type)
        return result


class Duration(sa.TypeDecorator[timedelta]):
    """A column type that stores a `timedelta` exactly, up to about 292,000 years.

    It is an `interval` on PostgreSQL, and an integer of microseconds on SQLite. On both, SQL can
    compare, sort, add and sum durations. Do all else in Python if you use SQLite. The component's
    connections raise a `TypeError` there for usual mistakes, such as adding a duration to a time.
    They check neither SQL text, nor a union or a copy of columns of different types.

    If other programs write the column, they must not use months or years. The driver reads those as
    30 and 365 days.

    Example:
        ```python
        Column("period", Duration, nullable=False)
        ```
    """

    impl = INTERVAL().with_variant(Microseconds(), "sqlite")
    cache_ok = True
    comparator_factory = _DurationComparator

    def coerce_compared_value(self, op: Any, value: Any) -> Any:
        """Let a factor or a time in a calculation keep its own type."""
        is_calculation = op in (operators.add, operators.sub, operators.mul, operators.truediv)
        if is_calculation and not isinstance(value, timedelta):
            return sa.literal(value).type
        return self

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> timedelta | int | None:
        """Convert a duration for storage. Raise for any other value, or if it is too long."""
        if value is None:
            return None
        duration = check_duration(value)
        return duration // MICROSECOND if dialect.name == "sqlite" else duration

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> timedelta | None:
        """Convert a stored value to a `timedelta`."""
        if value is None or isinstance(value, timedelta):
            return value
        if dialect.name != "sqlite" or not isinstance(value, int):
            raise TypeError(f"{with_article(type(value))} was stored as a Duration")
        return value * MICROSECOND


def is_duration(column_type: object) -> bool:
    """Tell whether a type is `Duration`, decorates it, or is its column on SQLite."""
    while isinstance(column_type, sa.TypeDecorator) and not isinstance(column_type, Duration):
        column_type = column_type.impl_instance
    return isinstance(column_type, Duration | Microseconds)


def to_interval_text(duration: timedelta) -> str:
    """Format a duration as a PostgreSQL literal that is valid under every `IntervalStyle`."""
    return f"P{duration.days}DT{duration.seconds}.{duration.microseconds:06}S"
