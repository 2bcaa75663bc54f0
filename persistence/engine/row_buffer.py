"""Collects the rows of `UnitOfWork.insert`, and inserts them with few statements."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from copy import deepcopy
from functools import lru_cache
from itertools import chain
from types import NoneType
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import Mapper
from sqlalchemy.sql import visitors

from domain.type_names import with_article
from persistence.columns import Duration, ExactDecimal, Timestamp, ValueObject
from persistence.columns.copies import IMMUTABLE_TYPES
from persistence.columns.custom_types import is_custom
from persistence.engine import row_encoding
from persistence.engine.bulk import RowValues, TableRows
from persistence.engine.casts import custom_column_keys
from persistence.engine.custom_values import custom_value_check
from persistence.engine.database import Transaction
from persistence.engine.statements import is_expression, names_table
from persistence.engine.time_zones import has_local_zone
from persistence.engine.value_checks import DIALECTS, ColumnValueCheck

_MAX_CACHED_TABLES = 500  # A project may reflect a table for each batch.
_MAX_IDENTIFIER_BYTES = 63  # PostgreSQL cuts a longer one, which then matches no key of the JSON.
_SIMPLE_TYPES = (sa.Boolean, sa.Date, sa.Integer, sa.Numeric, sa.String, sa.Uuid)
# These convert any value themselves.
_TYPES_FOR_ANY_VALUE = (sa.JSON, Duration, ExactDecimal, Timestamp, ValueObject)


class NewRow(NamedTuple):
    """A row to insert, with its values by the keys of their columns."""

    table: sa.Table
    values: RowValues


class RowBuffer:
    """The rows that a project has inserted, in their order, until they are written."""

    def __init__(self, transaction: Transaction) -> None:
        self._transaction = transaction
        self._rows: list[NewRow] = []
        self._tables: set[sa.Table] = set()
        self._tables_of_command: set[sa.Table] = set()
        self._earlier_count = 0  # the rows of earlier commands

    def __bool__(self) -> bool:
        return bool(self._rows)

    @property
    def has_rows_of_command(self) -> bool:
        """Whether it holds rows of the running command."""
        return len(self._rows) > self._earlier_count

    @property
    def has_earlier_rows(self) -> bool:
        """Whether it holds rows of earlier commands."""
        return self._earlier_count > 0

    def has_table_of(self, sql: str) -> bool:
        """Tell whether a statement names the table of one of the rows."""
        return any(names_table(sql, table) for table in self._tables)

    def command_has_table_of(self, sql: str) -> bool:
        """Tell whether a statement names the table of one of the running command's rows."""
        return self.has_rows_of_command and any(
            names_table(sql, each) for each in self._tables_of_command
        )

    def add(self, target: sa.Table | type, values: Mapping[str, Any]) -> NewRow:
        """Add a copy of a row for a table or a mapped class, and return it.

        Raises:
            TypeError: The target is neither, or a value is an SQL expression.
            ValueError: The target has no column for a value.
            StatementRefused: A column would change what its custom type passes on.
        """
        row = _build_row(target, values, self._transaction.connection)
        self._rows.append(row)
        self._tables.add(row.table)
        self._tables_of_command.add(row.table)
        return row

    def begin_command(self) -> None:
        self._earlier_count = len(self._rows)
        self._tables_of_command.clear()

    def undo_command(self) -> None:
        del self._rows[self._earlier_count :]

    def clear(self) -> None:
        self._rows.clear()
        self._tables.clear()
        self._tables_of_command.clear()
        self._earlier_count = 0

    def write(self) -> None:
        """Insert the rows with few statements, and empty the buffer."""
        self._insert(self._take())

    def write_earlier(self) -> None:
        """Insert only the rows of earlier commands."""
        earlier = self._rows[: self._earlier_count]
        del self._rows[: self._earlier_count]
        self._earlier_count = 0
        self._tables &= self._tables_of_command
        self._insert(earlier)

    def _insert(self, new_rows: Sequence[NewRow]) -> None:
        for table, rows, _ in group_rows(new_rows):
            if len(rows) > 1 and self._transaction.is_postgresql and _suits_json(table, rows):
                insert = row_encoding.build_bulk_write_from_json(table, tuple(rows[0]))
                parameter = row_encoding.encode_rows_as_json_parameter(table, rows)
                self._transaction.execute(insert, parameter)
            else:
                is_bulk = len(rows) > 1 and not _has_query_as_default(table)
                self._transaction.execute(_build_insert(table, is_bulk=is_bulk), rows)

    def write_singly(self) -> None:
        """Insert the rows one by one, which also suits rules and keys that no `Table` declares."""
        for table, values in self._take():
            self._transaction.execute(_build_insert(table, is_bulk=False), values)

    def _take(self) -> list[NewRow]:
        rows = self._rows.copy()
        self.clear()
        return rows


def insert_at_once(
    connection: sa.Connection, target: sa.Table | type, values: Mapping[str, Any]
) -> None:
    """Insert one row on any connection, with the checks and the errors of `RowBuffer.add`."""
    row = _build_row(target, values, connection)
    connection.execute(_build_insert(row.table, is_bulk=False), row.values)


def _build_row(
    target: sa.Table | type, values: Mapping[str, Any], connection: sa.Connection
) -> NewRow:
    table, column_keys = _table_and_column_keys(target)
    if not values.keys() <= column_keys.keys():
        unknown = ", ".join(sorted(map(repr, values.keys() - column_keys.keys())))
        raise ValueError(f"{table.name} has no column for {unknown}.")
    row = {
        column_keys[name]: value if isinstance(value, IMMUTABLE_TYPES) else _copy(name, value)
        for name, value in values.items()
    }
    if custom_column_keys(table):
        _check_custom_values(table, row, connection)
    return NewRow(table, row)


def group_rows(rows: Sequence[NewRow]) -> list[TableRows]:
    """Group rows into few statements. Their foreign keys hold just if they do row by row.

    A row joins the last group of its table, and so overtakes later groups. It may overtake no
    table that it refers to, and no row that refers to it.
    """
    if len(rows) == 1:
        return [TableRows(rows[0].table, [rows[0].values])]
    groups: list[TableRows] = []
    open_groups: dict[sa.Table, list[RowValues]] = {}
    referred_to: dict[_Reference, set[str]] = defaultdict(set)
    for table, values in rows:
        group = open_groups.get(table)
        is_referred_to = referred_to and any(
            reference.table is table and _key(values, reference.target_keys) in keys
            for reference, keys in referred_to.items()
        )
        if group is None or is_referred_to or group[0].keys() != values.keys():
            for other in list(open_groups):
                if any(reference.table is table for reference in _references(other)):
                    del open_groups[other]
            group = open_groups[table] = []
            groups.append(TableRows(table, group))
        group.append(values)
        for reference in _references(table):
            referred_to[reference].add(_key(values, reference.own_keys))
    return groups


class _Reference(NamedTuple):
    """A foreign key: the table that it refers to, and the keys of the columns on both sides."""

    table: sa.Table
    own_keys: tuple[str, ...]
    target_keys: tuple[str, ...]


@lru_cache(_MAX_CACHED_TABLES)
def _references(table: sa.Table) -> list[_Reference]:
    references = []
    for constraint in table.foreign_key_constraints:
        with suppress(sa.exc.NoReferenceError):  # No rows can come for an undeclared table.
            own_keys = tuple(each.parent.key for each in constraint.elements)
            target_keys = tuple(each.column.key for each in constraint.elements)
            references.append(_Reference(constraint.referred_table, own_keys, target_keys))
    return references


def _key(values: RowValues, column_keys: tuple[str, ...]) -> str:
    """Return the values of some columns as a text, because not every value can be hashed."""
    return str([values.get(key) for key in column_keys])


def _copy(name: str, value: Any) -> Any:
    """Copy a value, because the project may change it before the row is written."""
    if is_expression(value):
        raise TypeError(
            f"`insert` takes plain values, but {name!r} is an SQL expression. Make that a default"
            " of the column, or insert the row by `session.execute`."
        )
    return bytes(value) if isinstance(value, memoryview) else deepcopy(value)


@lru_cache(_MAX_CACHED_TABLES)
def _table_and_column_keys(target: sa.Table | type) -> tuple[sa.Table, dict[str, str]]:
    """Return the table to insert into, and the key of the column for each name of a value."""
    if isinstance(target, sa.Table):
        return target, {column.key: column.key for column in target.columns}
    mapper: Any = sa.inspect(target, raiseerr=False)
    if not isinstance(mapper, Mapper):
        raise TypeError(
            f"`insert` takes a Table or a mapped class, not {with_article(type(target))}."
        )
    table = mapper.local_table
    orm_features = (mapper.inherits, mapper.polymorphic_on, mapper.version_id_col)
    if not isinstance(table, sa.Table) or any(each is not None for each in orm_features):
        raise TypeError(
            f"Only the ORM can fill all columns of {mapper.class_.__name__}, which has inheritance,"
            " a version counter or several tables. Pass its table, or use `session.add`."
        )
    columns = {name: each for name, each in mapper.columns.items() if isinstance(each, sa.Column)}
    return table, {name: column.key for name, column in columns.items()}


def _check_custom_values(table: sa.Table, row: RowValues, connection: sa.Connection) -> None:
    checks = _custom_checks(table, connection.dialect.name, has_local_zone(connection))
    for key, check in checks.items():
        check.apply(row.get(key))


@lru_cache(_MAX_CACHED_TABLES)
def _custom_checks(
    table: sa.Table, dialect_name: str, converts_utc: bool
) -> dict[str, ColumnValueCheck]:
    dialect = DIALECTS[dialect_name]
    return {
        column.key: ColumnValueCheck(f"{table.name}.{column.name}", check)
        for column in table.columns
        if (check := custom_value_check(column.type, dialect, converts_utc=converts_utc))
    }


def _suits_json(table: sa.Table, rows: Sequence[RowValues]) -> bool:
    """Tell whether a JSON parameter, which is faster, stores the same as a list of values."""
    keys = tuple(rows[0])
    if not keys or row_encoding.omits_column_with_python_default(table, keys):
        return False
    if any(len(key.encode()) > _MAX_IDENTIFIER_BYTES for key in keys):
        return False
    return row_encoding.can_send_rows_as_json(table) and all(
        _needs_no_cast(table.c[key].type, {type(row[key]) for row in rows}) for key in keys
    )


def _needs_no_cast(column_type: Any, value_types: set[type]) -> bool:
    if is_custom(column_type):
        return False
    if isinstance(column_type, _TYPES_FOR_ANY_VALUE):
        return True
    keeps_time_zone = isinstance(column_type, sa.DateTime) and column_type.timezone
    is_simple = keeps_time_zone or isinstance(column_type, _SIMPLE_TYPES)
    # JSON has no infinity, and would write a float with other digits.
    return is_simple and value_types <= {column_type.python_type, NoneType} - {float}


@lru_cache(_MAX_CACHED_TABLES)
def _has_query_as_default(table: sa.Table) -> bool:
    """Tell whether a default may read the table, and would miss the rows of its own statement."""
    defaults = [getattr(column.default, "arg", None) for column in table.columns]
    expressions = [each for each in defaults if isinstance(each, sa.ClauseElement)]
    parts = chain.from_iterable(map(visitors.iterate, expressions))
    return any(isinstance(part, sa.Select | sa.TextClause) for part in parts)


@lru_cache(_MAX_CACHED_TABLES)
def _build_insert(table: sa.Table, *, is_bulk: bool) -> sa.Insert:
    # With RETURNING, SQLAlchemy puts many rows into one statement. Unlike with COPY or a JSON
    # parameter, each value is converted as it is for a single row.
    return table.insert().returning(sa.literal_column("1")) if is_bulk else table.insert().inline()
