"""Functions that derive, from a field's default, the value of a new column in existing rows."""

import sys
from collections.abc import Callable
from dataclasses import MISSING, dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql, sqlite

from persistence.aggregates.mapping_checks import walk_mappers
from persistence.columns.custom_types import is_custom, type_in_database
from persistence.columns.durations import to_interval_text
from persistence.engine.errors import UnsuitableDatabase
from persistence.engine.row_encoding import unwrap_type_decorators
from persistence.engine.value_checks import DIALECTS
from persistence.mapping import aggregate_mappings
from persistence.schema.column_types import (
    ColumnType,
    is_value_loaded_unchanged,
    require_python_type,
)

DefaultValueFactory = Callable[[], Any]

# Enough to notice a factory that picks one of two values at random.
_DEFAULT_FACTORY_SAMPLE_COUNT = 32
_TYPES_WITHOUT_LITERAL = (sa.JSON, sa.LargeBinary, sa.BINARY, sa.VARBINARY, sa.ARRAY)
_CLOCK_FUNCTION_NAMES = frozenset(
    {"now", "utcnow", "today", "time", "time_ns", "localtime", "gmtime"}
)


@dataclass(frozen=True)
class ConstantDefault:
    """A default that is always the same, as the text of a `DEFAULT` clause for each database."""

    on_sqlite: str
    on_postgresql: str


@dataclass(frozen=True)
class ComputedDefault:
    """A default that has to be computed for each row, such as `uuid4`; `sample` is one result."""

    sample: Any


@dataclass(frozen=True)
class ConvertedDefault:
    """A constant that a custom type converts, perhaps by a key that differs in production."""


Default = ConstantDefault | ComputedDefault | ConvertedDefault


def default_factory_of_column(column: sa.Column[Any]) -> DefaultValueFactory | None:
    """Return a function that gives the default of a column's field, if the field has a default."""
    for mapping in aggregate_mappings().values():
        mapping.apply()
        for mapper in walk_mappers(sa.inspect(mapping.dto), set()):
            fields = getattr(mapper.class_, "__dataclass_fields__", {})
            for attribute in mapper.column_attrs:
                if attribute.columns[0] is column and attribute.key in fields:
                    field = fields[attribute.key]
                    if field.default_factory is not MISSING:
                        factory: DefaultValueFactory = field.default_factory
                        return factory
                    if field.default is not MISSING:
                        return _constant_value_factory(field.default)
    if isinstance(column.default, sa.ColumnDefault) and column.default.is_scalar:
        return _constant_value_factory(column.default.arg)
    return None


def _constant_value_factory(value: Any) -> DefaultValueFactory:
    return lambda: value


def default_for_old_rows(column: sa.Column[Any]) -> Default | None:
    """Return the default of a new column's field; None if it has none, or if that is None.

    Raises:
        UnsuitableDatabase: The default cannot be stored, or would not be loaded as the same value.
    """
    factory = default_factory_of_column(column)
    if factory is None:
        return None
    try:
        value, reads_clock = _call_and_detect_clock_use(factory)
        _require_database_round_trip(column.type, value)
        samples = [value, *(factory() for _ in range(_DEFAULT_FACTORY_SAMPLE_COUNT))]
        texts = {stored_value_as_text(column.type, sample, sqlite.dialect()) for sample in samples}
    except Exception as error:  # The factory and the class are the project's code.
        raise UnsuitableDatabase(
            f"The default of {column} cannot be stored: {type(error).__name__}: {error}.",
            "Correct the default in the class.",
        ) from error
    if all(sample is None for sample in samples):
        return None
    if reads_clock or not _has_literal(column.type):
        return ComputedDefault(value)
    is_converted = is_custom(column.type) and texts != {str(value)}
    if is_converted and all(sample == value for sample in samples):
        return ConvertedDefault()
    if len(texts) > 1:
        return ComputedDefault(value)
    return ConstantDefault(
        on_sqlite=stored_value_as_text(column.type, value, sqlite.dialect()),
        on_postgresql=stored_value_as_text(column.type, value, postgresql.dialect()),  # type: ignore[no-untyped-call]  # SQLAlchemy's has no annotations
    )


def is_stored_unchanged(column_type: ColumnType, sample: object) -> bool:
    """Tell whether PostgreSQL gets a value as it is, or a time as the same one in UTC."""
    spellings = {str(sample)}
    if isinstance(sample, datetime):
        in_utc = sample.astimezone(UTC)
        spellings |= {str(in_utc), str(in_utc.replace(tzinfo=None))}
    stored = stored_value_as_text(column_type, sample, DIALECTS["postgresql"])
    return stored in spellings and not _wraps_values_in_sql(column_type)


def _wraps_values_in_sql(column_type: ColumnType) -> bool:
    types = (column_type.dialect_impl(dialect) for dialect in DIALECTS.values())
    return any(each.bind_expression(sa.bindparam(None)) is not None for each in types)


def _has_literal(column_type: ColumnType) -> bool:
    if is_custom(column_type) and _wraps_values_in_sql(column_type):
        return False
    stored_types = [
        unwrap_type_decorators(type_in_database(column_type, each)) for each in DIALECTS
    ]
    return not any(isinstance(each, _TYPES_WITHOUT_LITERAL) for each in stored_types)


def _call_and_detect_clock_use(factory: DefaultValueFactory) -> tuple[Any, bool]:
    """Call a field's default factory; return its value, and whether it read the clock.

    Comparing results cannot tell: `date.today` returns the same value all day.
    """
    called: set[str] = set()

    def note_call(frame: object, event: str, function: Any) -> None:
        if event == "c_call":
            called.add(function.__name__)

    previous = sys.getprofile()
    sys.setprofile(note_call)
    try:
        value = factory()
    finally:
        sys.setprofile(previous)
    return value, bool(called & _CLOCK_FUNCTION_NAMES)


def _require_database_round_trip(column_type: ColumnType, value: Any) -> None:
    """Store the value in a database in memory, and raise unless it comes back equal."""
    if isinstance(unwrap_type_decorators(column_type), sa.ARRAY):
        return  # SQLite has no arrays.
    require_python_type(column_type, value)
    engine = sa.create_engine("sqlite://", poolclass=sa.NullPool)
    with engine.connect() as connection:
        loaded = connection.scalar(sa.select(sa.literal(value, column_type)))
    if not is_value_loaded_unchanged(column_type, value, loaded):
        raise ValueError(f"{value!r} would be loaded as {loaded!r}")


def stored_value_as_text(column_type: ColumnType, value: Any, dialect: sa.Dialect) -> str:
    """Return a value as the text of a `DEFAULT` clause, without quotes."""
    bind = column_type.dialect_impl(dialect).bind_processor(dialect)
    stored = bind(value) if bind else value
    if isinstance(stored, timedelta):
        return to_interval_text(stored)
    return str(int(stored) if isinstance(stored, bool) else stored)
