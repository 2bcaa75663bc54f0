"""Encodes many rows for one PostgreSQL statement."""

import json
from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import cache
from operator import itemgetter
from typing import Any
from uuid import UUID

import orjson
import sqlalchemy as sa
from psycopg import Binary
from psycopg.types.json import Json, Jsonb
from sqlalchemy.types import NullType, TypeDecorator, TypeEngine

from persistence.columns import FiniteFloat
from persistence.engine.errors import Refused
from persistence.engine.identifiers import quote_all_keywords

WAS = "was_"  # before a column's key: the value that the row must still have to be updated
# Values travel together only to PostgreSQL, so its types make them ready.
_POSTGRESQL = sa.create_engine("postgresql+psycopg://").dialect
quote_all_keywords(_POSTGRESQL)


@cache
def _json_statement(
    table: sa.Table, names: tuple[str, ...], key: tuple[str, ...] = ()
) -> sa.Insert | sa.Update:
    """Return the statement that inserts the rows of `_as_json`, or updates those with the key."""
    # The values are ready: what decorates a type has had its turn.
    types = {name: plain(_types(table)[name]) for name in names}
    # JSON in JSON is text at first: so it may be null, and is what a COPY would bring.
    nested = {name for name in names if isinstance(types[name], sa.JSON)}
    columns = (sa.column(n, sa.Text() if n in nested else types[n]) for n in names)
    parameter = sa.bindparam(_parameter(table, names), type_=NullType())
    records = sa.func.json_to_recordset(parameter).table_valued(*columns)
    fields = records.render_derived(f"given_{table.name}", with_types=True).c
    values = {n: sa.cast(fields[n], types[n]) if n in nested else fields[n] for n in names}
    if not key:
        return table.insert().from_select(names, sa.select(*values.values()))
    update = table.update().values({name: values[name] for name in names if name not in key})
    return update.where(*(_column_of(table, name) == values[name] for name in key))


def _as_json(table: sa.Table, rows: Sequence[dict[str, Any]]) -> dict[str, str]:
    """Return the parameter of `_json_statement`; raise `Refused` where a value is none."""
    names = list(map(str, rows[0]))  # SQLAlchemy's own kind of text is no key for orjson
    items = [dict(zip(names, row, strict=True)) for row in _values(table, rows)]
    # What `_text` writes, or refuses: orjson rounds an offset of seconds, and dumps any class.
    options = orjson.OPT_PASSTHROUGH_DATETIME | orjson.OPT_PASSTHROUGH_DATACLASS
    try:
        return {_parameter(table, names): orjson.dumps(items, _text, options).decode()}
    except TypeError as error:
        why = error.__cause__ or error  # orjson hides what one of our own types says
        raise Refused(f"A row of {table.name} has a value that cannot be sent: {why}.") from error


def _parameter(table: sa.Table, names: Sequence[str]) -> str:
    # A statement may insert rows of a table, and update others, which have more columns.
    return f"rows_{table.name}_{len(names)}"


def _text(value: object) -> str:
    """Return the text that PostgreSQL reads for a value that JSON does not know."""
    if isinstance(value, UUID | Decimal):  # of other classes than Python's own, too
        return str(value)
    if isinstance(value, date):  # or a datetime, which is one
        return value.isoformat()
    if isinstance(value, Binary):
        return f"\\x{bytes(value.obj).hex()}"
    if isinstance(value, Json | Jsonb):
        written = (value.dumps or json.dumps)(value.obj)  # the driver's way
        return written if isinstance(written, str) else written.decode()
    raise TypeError(f"a {type(value).__name__} is no value of a column")


def _values(table: sa.Table, rows: Sequence[dict[str, Any]]) -> list[tuple[Any, ...]]:
    """Return the values as the driver takes them; raise `Refused` where one is none."""
    columns = []
    for name, process in _processors(table, tuple(rows[0])).items():
        values = [*map(itemgetter(name), rows)]
        # JSON would take an enumeration's value, a COPY its name, and neither comes back as it was.
        kinds = () if process else set(map(type, values))
        if any(issubclass(kind, Enum) and not issubclass(kind, str | int) for kind in kinds):
            raise Refused(f"Column {table.name}.{name} cannot take an enumeration: use Choice.")
        try:
            columns.append([*map(process, values)] if process else values)
        except Exception as error:  # a type of anybody's own can raise anything
            why = f"{type(error).__name__}: {error}"
            raise Refused(f"Column {table.name}.{name} cannot take a value: {why}.") from error
    return list(zip(*columns, strict=True))


# Built once a table: to build them takes longer than to run them for a single row.
@cache
def _processors(table: sa.Table, names: tuple[str, ...]) -> dict[str, Any]:
    return {name: _types(table)[name].bind_processor(_POSTGRESQL) for name in names}


@cache
def _types(table: sa.Table) -> dict[str, TypeEngine[Any]]:
    types = {column.key: column.type.dialect_impl(_POSTGRESQL) for column in table.columns}
    return {f"{WAS}{name}": type_ for name, type_ in types.items()} | types


def _column_of(table: sa.Table, name: str) -> sa.Column[Any]:
    return table.c[name] if name in table.c else table.c[name.removeprefix(WAS)]


def plain(type: TypeEngine[Any]) -> TypeEngine[Any]:
    """Return what the database knows a type as, without what decorates it."""
    while isinstance(type, TypeDecorator):
        type = type.impl_instance
    return type


@cache
def goes_as_json(table: sa.Table) -> bool:
    """Tell whether JSON carries every column exactly, whatever types decorate what it carries."""
    carried = (
        *(sa.Boolean, sa.Date, sa.DateTime, sa.Integer, sa.JSON),
        *(sa.LargeBinary, sa.Numeric, sa.String, sa.Uuid),
    )
    # JSON has no infinity, so it carries only the floats of a `FiniteFloat`.
    types = [plain(t) for t in _types(table).values() if not isinstance(t, FiniteFloat)]
    are_carried = all(isinstance(t, carried) and not isinstance(t, sa.Float) for t in types)
    return are_carried and _needs_no_sql(table)


@cache
def _needs_no_sql(table: sa.Table) -> bool:
    """Tell whether rows can travel together: no type wraps its values in SQL of a statement."""
    no_value: sa.BindParameter[Any] = sa.bindparam(None)
    return all(type_.bind_expression(no_value) is None for type_ in _types(table).values())


@cache
def _has_other_defaults(table: sa.Table, names: tuple[str, ...]) -> bool:
    """Tell whether SQLAlchemy makes a value for each row, of a column that is none of these."""
    return any(column.key not in names and column.default is not None for column in table.columns)


@cache
def _copy_statement(table: sa.Table, names: tuple[str, ...]) -> tuple[str, dict[str, Any]]:
    """Return the statement and its options; the `Database` runs it with its rows."""
    quote = _POSTGRESQL.identifier_preparer
    columns = ", ".join(quote.quote(table.c[name].name) for name in names)
    statement = f"COPY {quote.format_table(table)} ({columns}) FROM STDIN"
    if not table.info.get("binary"):
        return statement.replace("%%", "%"), {}  # doubled for a driver that looks for parameters
    types = [table.c[name].type.compile(_POSTGRESQL).lower() for name in names]
    return f"{statement} (FORMAT binary)", {"types": ["text" if t == "json" else t for t in types]}
