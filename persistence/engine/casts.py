"""Finds the values of custom column types that only an ordinary statement stores correctly.

There, PostgreSQL casts a value to its column's type. From JSON or COPY, it parses the value's text.
"""

from collections.abc import Sequence
from datetime import date, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from psycopg import Binary
from psycopg.types.json import Json, Jsonb
from sqlalchemy.types import TypeEngine

from persistence.columns.custom_types import is_custom
from persistence.engine import row_encoding

# For each SQL type, the Python classes that PostgreSQL stores alike from text and by a cast.
_CLASSES_WITHOUT_CAST: dict[type, tuple[type, ...]] = {
    sa.Boolean: (bool,),
    sa.Date: (date,),
    sa.DateTime: (datetime,),
    sa.Integer: (int,),
    sa.JSON: (Json, Jsonb),
    sa.LargeBinary: (Binary,),
    sa.Numeric: (Decimal, int),
    sa.String: (str,),
    sa.Uuid: (UUID, str),
}


@lru_cache(row_encoding.MAX_CACHED_STATEMENTS)
def custom_column_keys(table: sa.Table) -> tuple[str, ...]:
    """Return the keys of a table's columns that have custom types."""
    return tuple(column.key for column in table.columns if is_custom(column.type))


def needs_casts(table: sa.Table, rows: Sequence[dict[str, Any]]) -> bool:
    """Tell whether a value that a custom type would send to PostgreSQL needs a cast.

    Raises:
        StatementRefused: A type does not accept a value.
    """
    for key in custom_column_keys(table):
        if key not in rows[0]:
            continue
        values = [each for each in row_encoding.driver_values(table, key, rows) if each is not None]
        if not row_encoding.can_send_rows_as_json(table):
            return True
        if not set(map(type, values)).issubset(_classes_without_cast(_sql_type(table, key))):
            return True
    return False


def _sql_type(table: sa.Table, key: str) -> TypeEngine[Any]:
    on_postgresql = table.c[key].type.dialect_impl(row_encoding.POSTGRESQL_DIALECT)
    return row_encoding.unwrap_type_decorators(on_postgresql)


def _classes_without_cast(sql_type: TypeEngine[Any]) -> tuple[type, ...]:
    for kind, classes in _CLASSES_WITHOUT_CAST.items():
        if isinstance(sql_type, kind):
            return classes
    return ()


def ordinary_parameter(table: sa.Table, key: str) -> sa.BindParameter[Any]:
    """Return a column's parameter for an ordinary statement that stands in for a bulk write."""
    column_type = table.c[key].type
    has_bulk_writes = key in custom_column_keys(table) and row_encoding.can_send_rows_as_json(table)
    return sa.bindparam(key, type_=_TimesAsText(column_type) if has_bulk_writes else None)


class _TimesAsText(sa.TypeDecorator[Any]):
    """Sends another type's times to PostgreSQL as a bulk write does, so that none is converted.

    PostgreSQL would move a time in UTC to the session's zone, if its column has no zone.
    """

    impl = sa.types.NullType
    cache_ok = True

    def __init__(self, wrapped: TypeEngine[Any]) -> None:
        super().__init__()
        self.impl = self.impl_instance = self.wrapped = wrapped  # type: ignore[assignment]  # `impl` is declared for the class

    def _unwrapped_dialect_impl(self, dialect: sa.Dialect) -> TypeEngine[Any]:
        # SQLAlchemy unwraps only one decorator, and would leave out the parameter's cast.
        return self.wrapped._unwrapped_dialect_impl(dialect)

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        convert = super().bind_processor(dialect)
        if dialect.name != "postgresql":
            return convert

        def convert_times_to_text(value: Any) -> Any:
            sent = convert(value) if convert else value
            return sent.isoformat() if isinstance(sent, datetime) else sent

        return convert_times_to_text
