"""Statements for a whole batch: on PostgreSQL its rows travel together.

They are one parameter, JSON text; many new rows go by COPY. Rows with a column that JSON cannot
carry exactly go one by one, and so do all on SQLite, where no round trip is to be saved. Whichever
way a value goes, the type of its column makes it ready for the driver, as in any other statement.
"""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import cache, partial
from operator import attrgetter, itemgetter
from typing import Any, NamedTuple
from uuid import UUID

import orjson
import sqlalchemy as sa
from psycopg import Binary
from psycopg.types.json import Json, Jsonb
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.dml import ReturningDelete, ReturningInsert, ReturningUpdate
from sqlalchemy.sql.functions import FunctionElement
from sqlalchemy.types import NullType, TypeDecorator, TypeEngine, UserDefinedType

from persistence.columns import FiniteFloat
from persistence.engine.database import Transaction
from persistence.engine.errors import Collision, Refused, driver_errors
from persistence.engine.identifiers import quote_all_keywords
from persistence.engine.value_checks import checked_rows

MANY = 100  # rows from which on a COPY, which takes more round trips, is faster
WAS = "was_"  # before a column's key: the value that the row must still have to be updated

Row = dict[str, Any]  # values by the keys of their columns
# Values travel together only to PostgreSQL, so its types make them ready.
_POSTGRESQL = sa.create_engine("postgresql+psycopg://").dialect
quote_all_keywords(_POSTGRESQL)

Returning = ReturningInsert[Any] | ReturningUpdate[Any] | ReturningDelete[Any]
PAGE_BYTES = 8 * 2**20  # of bodies read at a time
# Sorts UUIDs as PostgreSQL does; their own comparison is written in Python.
by_uuid = attrgetter("int")


class Part(NamedTuple):
    """Rows of a table to insert; or to update, where they have a key as `update_rows` takes it."""

    table: sa.Table
    rows: Sequence[Row]
    key: tuple[str, ...] = ()


class Change(NamedTuple):
    """A statement that returns a column, its parameters, and what is done with the values."""

    statement: Returning
    parameters: dict[str, Any]
    take: Callable[[Sequence[Any]], None]


def insert_rows(transaction: Transaction, table: sa.Table, rows: Sequence[Row]) -> None:
    """Insert rows of the same columns. Raises `Refused` where the database leaves one out."""
    rows = checked_rows(table, rows, transaction.database.engine.name)
    names = tuple(rows[0])
    is_complete = transaction.is_postgresql and not _has_other_defaults(table, names)
    if is_complete and len(rows) >= MANY and _needs_no_sql(table):
        statement, options = _copy_statement(table, names)
        result = transaction.connection.exec_driver_sql(statement, _values(table, rows), options)
    elif is_complete and goes_as_json(table):
        result = transaction.execute(_json_statement(table, names), _as_json(table, rows))
    else:
        result = transaction.execute(table.insert(), rows)
    require_all(table, len(rows), result.rowcount)


def update_rows(
    transaction: Transaction, table: sa.Table, key: Sequence[str], rows: Sequence[Row]
) -> None:
    """Update rows, found by their columns `key`. Raises `Refused` where one stays as it was.

    With `was_status` in the key, say, a row must still have that `status`. Else this raises
    `Collision`.
    """
    rows = checked_rows(table, rows, transaction.database.engine.name)
    names = tuple(rows[0])
    if transaction.is_postgresql and goes_as_json(table):
        statement = _json_statement(table, names, tuple(key))
        result = transaction.execute(statement, _as_json(table, rows))
    else:
        longest = max(names, key=len)
        conditions = {name: f"key_{longest}_{name}" for name in key}  # no column has such a name
        update = table.update().values({n: sa.bindparam(n) for n in names if n not in key})
        for name, parameter in conditions.items():
            update = update.where(_column_of(table, name) == sa.bindparam(parameter))
        parameters = [row | {p: row[name] for name, p in conditions.items()} for row in rows]
        result = transaction.execute(update, parameters)
    require_all(table, len(rows), result.rowcount, key)


def require_all(table: sa.Table, rows: int, written: int, key: Sequence[str] = ()) -> None:
    """Raise `Refused` unless a statement has written, or deleted, all rows that it was given."""
    if written < rows and any(name not in table.c for name in key):
        raise Collision(f"Another transaction has changed a row of {table.name} since it was read.")
    if written < rows:
        raise Refused(
            f"{rows - written} of {rows} rows of {table.name} were left out by the database:"
            " a trigger, a rule or a policy does that in silence."
        )


def steps_to_write(
    transaction: Transaction, writes: Iterable[Change | Part], channel: str, news: str
) -> Iterator[Callable[[], None]]:
    """Yield the steps that write all this: on PostgreSQL one for what is few, and the news.

    New rows come last, and no change finds one of them.
    """
    few: list[Change | Part] = []
    inserts = []
    for write in writes:
        if isinstance(write, Change):
            few.append(write)
        elif not write.rows:
            continue
        elif len(write.rows) < MANY and transaction.is_postgresql and goes_as_json(write.table):
            few.append(write)
        elif write.key:
            yield partial(update_rows, transaction, write.table, write.key, write.rows)
        else:
            inserts.append(partial(insert_rows, transaction, write.table, write.rows))
    yield partial(_write_few, transaction, few, channel, news)
    yield from inserts


def _write_few(
    transaction: Transaction, writes: Iterable[Change | Part], channel: str, news: str
) -> None:
    changes = [_change(*each) if isinstance(each, Part) else each for each in writes]
    parameters = {"channel": channel, "news": news}
    if not transaction.is_postgresql:
        for change in changes:
            change.take(transaction.execute(change.statement, change.parameters).scalars().all())
    elif changes or news:
        for change in changes:
            parameters |= change.parameters
        statement = _together(tuple(change.statement for change in changes), notifies=bool(news))
        row = transaction.execute(statement, parameters).one()
        for change, returned in zip(changes, row, strict=False):
            change.take(returned or [])


@cache
def _together(statements: tuple[Returning, ...], *, notifies: bool) -> sa.Select[Any]:
    parts = [statement.cte(f"part_{number}") for number, statement in enumerate(statements)]
    returned = [sa.select(sa.func.array_agg(*part.c)).scalar_subquery() for part in parts]
    notify = sa.func.pg_notify(sa.bindparam("channel"), sa.bindparam("news"))
    return sa.select(*returned, *([notify] if notifies else []))


def _change(table: sa.Table, rows: Sequence[Row], key: tuple[str, ...]) -> Change:
    statement = _returning(table, tuple(rows[0]), key)
    parameter = _as_json(table, rows)
    return Change(statement, parameter, lambda ones: require_all(table, len(rows), len(ones), key))


@cache
def _returning(table: sa.Table, names: tuple[str, ...], key: tuple[str, ...]) -> Returning:
    one = sa.literal_column("1", sa.Integer).label("one")
    return _json_statement(table, names, key).returning(one)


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


def _as_json(table: sa.Table, rows: Sequence[Row]) -> dict[str, str]:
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


def _values(table: sa.Table, rows: Sequence[Row]) -> list[tuple[Any, ...]]:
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


class _IdsAsText(UserDefinedType[Any]):
    """A list of ids in PostgreSQL's words: the driver would escape each one."""

    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        def text(ids: Iterable[UUID | int]) -> str:
            texts = [i.int.to_bytes(16).hex() if isinstance(i, UUID) else str(i) for i in ids]
            return "{" + ",".join(texts) + "}"

        return text


class OneOf(FunctionElement[bool]):
    """The condition that a column has one of the values of a parameter, which is a list."""

    inherit_cache = True

    def __init__(self, column: sa.ColumnElement[Any], parameter: str = "ids") -> None:
        super().__init__(column, sa.bindparam(parameter, type_=_IdsAsText()))


@compiles(OneOf)
def _compile(condition: OneOf, compiler: SQLCompiler, **options: Any) -> str:
    column, parameter = condition.clauses
    values: Any = sa.bindparam(parameter.key, expanding=True)
    return compiler.process(column.in_(values), **options)


@compiles(OneOf, "postgresql")
def _compile_for_postgresql(condition: OneOf, compiler: SQLCompiler, **options: Any) -> str:
    # For many ids the planner may read the whole table. Hiding the ids from it in a subselect, or
    # forcing generic plans, was slower.
    column, parameter = condition.clauses
    array = sa.cast(parameter, sa.ARRAY(column.type))
    return compiler.process(column == sa.any_(array), **options)


def own(table: sa.Table, *columns: Any) -> sa.Select[Any]:
    """Select columns of the rows of a component, which is a parameter."""
    return sa.select(*columns).where(table.c.component == sa.bindparam("component"))


def first_rows(
    table: sa.Table, order: sa.ColumnElement[Any], *conditions: sa.ColumnElement[bool]
) -> sa.Select[Any]:
    """Return the first rows of a component, until their bodies fill `PAGE_BYTES`; at least one."""
    query = own(table, table, order.label("position")).where(*conditions)
    rows = query.order_by(order, table.c.id).limit(sa.bindparam("limit")).subquery()
    before = sa.func.sum(sa.func.length(rows.c.body)).over(
        order_by=(rows.c.position, rows.c.id), rows=(None, -1)
    )
    sized = sa.select(rows, sa.func.coalesce(before, 0).label("before")).subquery()
    return sa.select(sized).where(sized.c.before < PAGE_BYTES).order_by("position", "id")


class Inserts:
    """New rows of one table, gathered over a batch and written together with others."""

    _table: sa.Table

    def __init__(self, transaction: Transaction, component: str) -> None:
        self._transaction = transaction
        self._component = component
        self._rows: list[dict[str, Any]] = []

    def remove(self, ids: Iterable[int]) -> int:
        """Delete rows that other transactions have written; return how many were there."""
        conditions = self._table.c.component == self._component, OneOf(self._table.c.id)
        with driver_errors():
            removal = sa.delete(self._table).where(*conditions)
            return int(self._transaction.execute(removal, {"ids": list(ids)}).rowcount)

    @property
    def new(self) -> Part:
        return Part(self._table, self._rows)
