"""Functions that classify and compare column types by numeric range or kind of text content."""

from dataclasses import dataclass, is_dataclass
from enum import Enum
from typing import Any, Literal, get_args, get_origin

import sqlalchemy as sa
from alembic.runtime.migration import MigrationContext
from sqlalchemy.dialects.postgresql import INTERVAL
from sqlalchemy.types import TypeEngine

from domain.introspection.annotations import parse_annotation
from persistence.columns import ValueObject
from persistence.columns.choices import Choice, LiteralText
from persistence.columns.custom_types import chooses_type_by_dialect, type_in_database
from persistence.columns.decimals import ScaledIntegerDecimalType
from persistence.columns.durations import is_duration
from persistence.engine.row_encoding import is_float_type, unwrap_type_decorators
from persistence.schema.sqlite_sql import normalize

ColumnType = TypeEngine[Any]


@dataclass(frozen=True)
class NumberFormat:
    """The range and scale of a number column: `lowest` to `highest` units of 10 ** -`places`."""

    places: int
    lowest: int
    highest: int

    @classmethod
    def of_decimal(cls, digits: int, places: int) -> NumberFormat:
        return cls(places, -(10**digits - 1), 10**digits - 1)

    @classmethod
    def of_integer(cls, bits: int) -> NumberFormat:
        return cls(0, -(2 ** (bits - 1)), 2 ** (bits - 1) - 1)

    def includes(self, other: NumberFormat) -> bool:
        """Tell whether this number format's range and decimal places cover those of another."""
        if other.places > self.places:
            return False
        factor: int = 10 ** (self.places - other.places)
        return self.lowest <= other.lowest * factor and other.highest * factor <= self.highest


def number_format(column_type: ColumnType) -> NumberFormat | None:
    """Return the range and scale of an integer or fixed-point column type, or else None."""
    match unwrap_type_decorators(column_type):
        case ScaledIntegerDecimalType(digits=digits, places=places):
            return NumberFormat.of_decimal(digits, places)
        case sa.BigInteger():
            return NumberFormat.of_integer(64)
        case sa.SmallInteger():
            return NumberFormat.of_integer(16)
        case sa.Integer():
            return NumberFormat.of_integer(32)
        # In SQLAlchemy 2.0, a `Float` is a `Numeric` too, but its precision counts bits.
        case sa.Numeric(precision=int(digits), scale=places) as plain if not is_float_type(plain):
            return NumberFormat.of_decimal(digits, places or 0)
    return None


def exact_number_format_of_type(column_type: ColumnType) -> NumberFormat | None:
    """Return the range and scale of an integer or `ExactDecimal` column type, or else None.

    A plain `Numeric` is none of these, because SQLite stores it as a float.
    """
    return (
        number_format(column_type)
        if isinstance(column_type_on_sqlite(column_type), sa.Integer)
        else None
    )


def column_type_on_sqlite(column_type: ColumnType) -> ColumnType:
    """Return the SQLAlchemy type that a column of the given type has on SQLite."""
    stored = unwrap_type_decorators(column_type)
    return stored._variant_mapping.get("sqlite", stored)


def may_change_durations(stored: ColumnType, wanted: ColumnType) -> bool:
    """Tell whether a database's column rounds a `Duration`, or only one of the two types is one."""
    if isinstance(stored, INTERVAL):
        rounds = stored.precision in range(6) or not (stored.fields or "second").endswith("second")
        return is_duration(wanted) and rounds
    return is_duration(stored) != is_duration(wanted)


class TextOf(sa.Text):
    """A `TEXT` column in a migration, with a note on the kind of its content.

    Strings, enums and value objects have the same SQL type. The note lets `new migration` see that
    a field has changed from one to another. It cannot see that if a migration says `sa.Text()`
    instead. Nor can it if one of the migrations runs only on PostgreSQL, because it then compares
    the classes with the migrated database in `DATABASE_URL`.

    Args:
        content: `"str"`, `"enum"`, `"object"` for a dataclass, or a collection such as
            `"list[object]"`.
    """

    def __init__(self, content: str) -> None:
        super().__init__()
        self.content = content


def content_kind_of_text_column(column_type: ColumnType) -> str | None:
    """Return what a text column holds, such as "str", "enum" or "object"; None if unknown."""
    if isinstance(column_type, TextOf):
        return column_type.content
    if isinstance(column_type, ValueObject):
        return _content_kind_of_annotation(column_type.kind)
    if isinstance(column_type, Choice | LiteralText):
        return "enum"
    return "str" if type(column_type) is sa.Text else None


def _content_kind_of_annotation(hint: Any) -> str:
    """Return a label such as `list[object]` for a type annotation, without any class names."""
    kind = parse_annotation(hint).type
    origin = get_origin(kind)
    arguments = get_args(kind)
    if origin in (list, tuple):
        return f"list[{_content_kind_of_annotation(arguments[0])}]"
    if origin in (set, frozenset):
        return f"set[{_content_kind_of_annotation(arguments[0])}]"
    if origin is dict:
        return f"dict[{_content_kind_of_annotation(arguments[1])}]"
    if origin is Literal or (isinstance(kind, type) and issubclass(kind, Enum)):
        return "enum"
    return "object" if is_dataclass(kind) else str(kind.__name__)


def column_types_differ(declared: ColumnType, wanted: ColumnType) -> bool:
    """Tell whether the type that a migration declared differs from the one that a class needs."""
    if chooses_type_by_dialect(wanted):
        chosen = type_in_database(wanted, "postgresql")
        # Of a number, an existing migration may have the decorator's `impl`, and needs no step.
        return all(_types_differ(declared, each) for each in (wanted, chosen))
    return _types_differ(declared, wanted)


def _types_differ(declared: ColumnType, wanted: ColumnType) -> bool:
    # A bare `sa.Text()` in a migration may hold anything.
    if isinstance(declared, TextOf) and content_kind_of_text_column(wanted) not in (
        None,
        declared.content,
    ):
        return True
    # On SQLite, SQLAlchemy's `Interval` is a date, and not microseconds.
    if may_change_durations(declared, wanted):
        return True
    formats = number_format(declared), number_format(wanted)
    if None not in formats:
        return formats[0] != formats[1]
    # PostgreSQL distinguishes all other types that SQLite does, and more.
    postgresql = MigrationContext.configure(dialect_name="postgresql").impl
    if not postgresql.compare_type(sa.Column("old", declared), sa.Column("new", wanted)):
        return False
    old, new = (_bare_name(each.compile(postgresql.dialect)) for each in (declared, wanted))
    return old != new


def _bare_name(type_sql: str) -> str:
    """Leave out a collation, which converts no value, and a schema, as in `public.citext`."""
    qualified, _, _ = type_sql.partition(" COLLATE ")
    return normalize(qualified.rpartition(".")[2])


def require_python_type(column_type: ColumnType, value: object) -> None:
    """Raise `TypeError` if a value for an integer or text column has the wrong Python type.

    SQLite stores 1.5 in an integer column. The other column types check their values themselves.
    """
    for sql_type, python_type in ((sa.Integer, int), (sa.String, str)):
        is_checked = isinstance(column_type, sql_type) and not isinstance(column_type, sa.Enum)
        if is_checked and not isinstance(value, python_type | None):
            raise TypeError(f"the column takes {python_type.__name__}, not {type(value).__name__}")


def is_value_loaded_unchanged(column_type: ColumnType, written: object, loaded: object) -> bool:
    """Tell whether a value read back from a database column equals the one that was written."""
    # A dataclass need not define `==`, and `ValueObject` refuses what it cannot store exactly.
    return isinstance(column_type, ValueObject) or written == loaded
