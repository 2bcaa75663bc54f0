"""Encodes many rows for one PostgreSQL statement: as a JSON parameter, or for COPY.

Either way, the type of each column converts its values, as it does in an ordinary statement.
"""

import json
from collections.abc import Sequence
from datetime import date, timedelta
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from operator import itemgetter
from typing import Any
from uuid import UUID

import orjson
import sqlalchemy as sa
from psycopg import Binary
from psycopg.types.json import Json, Jsonb
from sqlalchemy.types import NullType, TypeDecorator, TypeEngine

from domain.plain_errors import plain_error
from domain.type_names import with_article
from persistence.columns import Duration, FiniteFloat
from persistence.columns.durations import to_interval_text
from persistence.engine.errors import StatementRefused
from persistence.engine.identifiers import enable_quoting_of_reserved_words
from persistence.engine.lookups import has_listed_key

# Prefix of a key in a row to update: `was_status` is the `status` that the row must still have.
EXPECTED_OLD_VALUE_KEY_PREFIX = "was_"
MAX_CACHED_STATEMENTS = 500  # An update of a foreign row may have any set of columns.
# Only PostgreSQL gets rows in bulk, so its dialect converts the values.
POSTGRESQL_DIALECT = sa.create_engine("postgresql+psycopg://").dialect
enable_quoting_of_reserved_words(POSTGRESQL_DIALECT)


@lru_cache(MAX_CACHED_STATEMENTS)
def build_bulk_write_from_json(
    table: sa.Table, column_keys: tuple[str, ...], key: tuple[str, ...] = ()
) -> sa.Insert | sa.Update:
    """Build an INSERT of the rows in one JSON parameter, or an UPDATE if `key` is given."""
    # `encode_rows_as_json_parameter` has already applied the type decorators.
    types = {
        name: unwrap_type_decorators(_postgresql_types_by_row_key(table)[name])
        for name in column_keys
    }
    if not key:
        types = {name: _without_limits(each) for name, each in types.items()}
    # A JSON column is sent as text and cast. So it can be NULL, and equals the result of a COPY.
    json_keys = {name for name in column_keys if isinstance(types[name], sa.JSON)}
    record_columns = [
        sa.column(name, sa.Text() if name in json_keys else types[name]) for name in column_keys
    ]
    parameter = sa.bindparam(_json_parameter_name(table, column_keys), type_=NullType())
    records = sa.func.json_to_recordset(parameter).table_valued(*record_columns)
    # Not a CTE, although an update parses the rows twice: a table with a rule refuses WITH.
    fields = records.render_derived(f"given_{table.name}", with_types=True).c
    values = {
        name: sa.cast(fields[name], types[name]) if name in json_keys else fields[name]
        for name in column_keys
    }
    if not key:
        return table.insert().from_select(column_keys, sa.select(*values.values()))
    update = table.update().values({name: values[name] for name in column_keys if name not in key})
    # COALESCE keeps the join from an index, all of which might be read for the sake of its order.
    matches = [sa.func.coalesce(column_for_row_key(table, name)) == values[name] for name in key]
    ids = {name: values[name] for name in key if name in table.c}
    return update.where(has_listed_key(table, ids), *matches)


def _without_limits(column_type: TypeEngine[Any]) -> TypeEngine[Any]:
    """Drop a length or a scale, which would cut a value that the real column may well take."""
    if isinstance(column_type, sa.Numeric) and not is_float_type(column_type):
        return sa.Numeric()
    if isinstance(column_type, sa.String) and not isinstance(column_type, sa.Enum):
        return sa.String() if column_type.length else column_type
    return column_type


def encode_rows_as_json_parameter(
    table: sa.Table, rows: Sequence[dict[str, Any]]
) -> dict[str, str]:
    """Encode rows as the single JSON bind parameter of a bulk INSERT or UPDATE.

    Raises:
        StatementRefused: A value cannot be encoded.
    """
    column_keys = list(map(str, rows[0]))  # orjson refuses SQLAlchemy's subclass of str as a key.
    tuples = _rows_to_tuples(table, rows, _bind_processors(table, tuple(rows[0])))
    records = [dict(zip(column_keys, row, strict=True)) for row in tuples]
    # Leave these to `_encode_for_json`: orjson would round a UTC offset that has seconds, and
    # would accept any dataclass.
    options = orjson.OPT_PASSTHROUGH_DATETIME | orjson.OPT_PASSTHROUGH_DATACLASS
    try:
        encoded = orjson.dumps(records, _encode_for_json, options).decode()
    except TypeError as error:
        reason = error.__cause__ or error  # orjson wraps the error of `_encode_for_json`.
        raise StatementRefused(
            f"A row of {table.name} has a value that cannot be sent: {reason}."
        ) from error
    return {_json_parameter_name(table, column_keys): encoded}


def _json_parameter_name(table: sa.Table, column_keys: Sequence[str]) -> str:
    # One statement may both insert and update rows of a table. The number of keys differs then.
    return f"rows_{table.name}_{len(column_keys)}"


def _encode_for_json(value: object) -> str:
    """Convert a value that has no JSON type to the text form that PostgreSQL parses."""
    if isinstance(value, UUID | Decimal):  # orjson does not encode subclasses of UUID.
        return str(value)
    if isinstance(value, date):  # includes datetime
        return value.isoformat()
    if isinstance(value, timedelta):
        return to_interval_text(value)
    if isinstance(value, Binary):
        return f"\\x{bytes(value.obj).hex()}"
    if isinstance(value, Json | Jsonb):
        encoded = (value.dumps or json.dumps)(value.obj)  # as psycopg does it
        return encoded if isinstance(encoded, str) else encoded.decode()
    raise TypeError(f"a column cannot store {with_article(type(value))}")


def rows_to_copy_tuples(table: sa.Table, rows: Sequence[dict[str, Any]]) -> list[tuple[Any, ...]]:
    """Convert rows for the statement of `build_sql_copy_statement`.

    Raises:
        StatementRefused: The type of a column does not accept a value.
    """
    processors = _bind_processors(table, tuple(rows[0]))
    if table.info.get("binary"):  # The driver is told the types then, and takes bytes unwrapped.
        unwrapped = (name for name in processors if isinstance(table.c[name].type, sa.LargeBinary))
        processors = processors | dict.fromkeys(unwrapped)
    return _rows_to_tuples(table, rows, processors)


def driver_values(table: sa.Table, key: str, rows: Sequence[dict[str, Any]]) -> list[Any]:
    """Convert one column of the rows by its type. May raise `StatementRefused`."""
    return [value for (value,) in _rows_to_tuples(table, rows, _bind_processors(table, (key,)))]


def _rows_to_tuples(
    table: sa.Table, rows: Sequence[dict[str, Any]], processors: dict[str, Any]
) -> list[tuple[Any, ...]]:
    """Convert rows to tuples for the driver, by applying the type of each column."""
    columns = []
    for name, convert in processors.items():
        values = list(map(itemgetter(name), rows))
        if convert:
            try:
                values = [convert(value) for value in values]
            except Exception as error:  # A project's own column type can raise anything.
                plain = plain_error(error)
                reason = f"{type(plain).__name__}: {plain}"
                raise StatementRefused(
                    f"Column {table.name}.{name} cannot take a value: {reason}."
                ) from error
        elif any(
            issubclass(value_type, Enum) and not issubclass(value_type, str | int)
            for value_type in set(map(type, values))
        ):
            # JSON would store the member's value and COPY its name. Neither loads as a member.
            raise StatementRefused(
                f"Column {table.name}.{name} cannot take an enumeration: use Choice."
            )
        columns.append(values)
    return list(zip(*columns, strict=True))


# Cached, because building them takes longer than converting a single row.
@lru_cache(MAX_CACHED_STATEMENTS)
def _bind_processors(table: sa.Table, column_keys: tuple[str, ...]) -> dict[str, Any]:
    """Return each column's function that converts a value for the driver, or None."""
    return {
        name: _postgresql_types_by_row_key(table)[name].bind_processor(POSTGRESQL_DIALECT)
        for name in column_keys
    }


@lru_cache(MAX_CACHED_STATEMENTS)
def _postgresql_types_by_row_key(table: sa.Table) -> dict[str, TypeEngine[Any]]:
    """Map each column's key, also with the old-value prefix `was_`, to its PostgreSQL type."""
    types = {column.key: column.type.dialect_impl(POSTGRESQL_DIALECT) for column in table.columns}
    return {
        f"{EXPECTED_OLD_VALUE_KEY_PREFIX}{name}": type_ for name, type_ in types.items()
    } | types


def column_for_row_key(table: sa.Table, name: str) -> sa.Column[Any]:
    """Return the table column for a key of a row dict, ignoring the old-value prefix `was_`."""
    return (
        table.c[name]
        if name in table.c
        else table.c[name.removeprefix(EXPECTED_OLD_VALUE_KEY_PREFIX)]
    )


def unwrap_type_decorators(column_type: TypeEngine[Any]) -> TypeEngine[Any]:
    """Return the underlying SQL type of a column type, without its `TypeDecorator` layers."""
    while isinstance(column_type, TypeDecorator):
        column_type = column_type.impl_instance
    return column_type


def is_float_type(column_type: TypeEngine[Any]) -> bool:
    """Tell whether a type holds floats. In SQLAlchemy 2.0, that of psycopg is no `Float`."""
    return (
        isinstance(column_type, sa.Float) or getattr(column_type, "__visit_name__", "") == "float"
    )


@lru_cache(MAX_CACHED_STATEMENTS)
def can_send_rows_as_json(table: sa.Table) -> bool:
    """Tell whether every column of the table can be sent as JSON without loss."""
    exact_types = (
        sa.Boolean,
        sa.Date,
        sa.DateTime,
        sa.Integer,
        sa.JSON,
        sa.LargeBinary,
        sa.Numeric,
        sa.String,
        sa.Uuid,
    )
    for column_type in _postgresql_types_by_row_key(table).values():
        if isinstance(column_type, FiniteFloat | Duration):
            continue  # Other floats and intervals take values that JSON cannot express.
        sql_type = unwrap_type_decorators(column_type)
        if not isinstance(sql_type, exact_types) or is_float_type(sql_type):
            return False
    return has_no_bind_expressions(table)


@lru_cache(MAX_CACHED_STATEMENTS)
def has_no_bind_expressions(table: sa.Table) -> bool:
    """Tell whether no column type wraps its values in SQL, which JSON and COPY would skip."""
    no_value: sa.BindParameter[Any] = sa.bindparam(None)
    return all(
        type_.bind_expression(no_value) is None
        for type_ in _postgresql_types_by_row_key(table).values()
    )


@lru_cache(MAX_CACHED_STATEMENTS)
def omits_column_with_python_default(table: sa.Table, column_keys: tuple[str, ...]) -> bool:
    """Tell whether the columns to insert omit one whose default is computed in Python."""
    return any(
        column.key not in column_keys and column.default is not None for column in table.columns
    )


@lru_cache(MAX_CACHED_STATEMENTS)
def build_sql_copy_statement(
    table: sa.Table, column_keys: tuple[str, ...], schema: str | None
) -> tuple[str, dict[str, Any]]:
    """Build the COPY statement for these columns, and its execution options."""
    preparer = POSTGRESQL_DIALECT.identifier_preparer
    columns = ", ".join(preparer.quote(table.c[name].name) for name in column_keys)
    name = preparer.format_table(sa.table(table.name, schema=schema))
    statement = f"COPY {name} ({columns}) FROM STDIN"
    if not table.info.get("binary"):
        # SQLAlchemy escapes %, but COPY does not unescape it.
        return statement.replace("%%", "%"), {}
    declarations = [table.c[name].type.compile(POSTGRESQL_DIALECT) for name in column_keys]
    types = [declaration.lower().partition(" collate ")[0] for declaration in declarations]
    return f"{statement} (FORMAT binary)", {
        "types": ["text" if type_name == "json" else type_name for type_name in types]
    }
