"""Reading and rewriting the rows of a table in a migration, one page at a time."""

from collections.abc import Callable, Iterator, Sequence
from typing import Any

import sqlalchemy as sa
from alembic import op

from persistence.schema.column_types import (
    ColumnType,
    is_value_loaded_unchanged,
    require_python_type,
)

PAGE_ROWS = 1000

PrimaryKeyValues = tuple[Any, ...]  # The primary key of a row.


class MigrationStopped(Exception):
    """A migration step would change or lose a stored value. The message says what to do."""


def is_sqlite() -> bool:
    return op.get_bind().dialect.name == "sqlite"


def quote_sql_identifier(name: str) -> str:
    return op.get_bind().dialect.identifier_preparer.quote_identifier(name)


def quote_sql_string(text: str) -> str:
    escaped = text.replace("'", "''")
    return f"'{escaped}'"


def run_sql(statement: str) -> sa.CursorResult[Any]:
    """Run SQL as it is: a colon or a percent sign in it is not a parameter."""
    return op.get_bind().exec_driver_sql(statement, execution_options={"no_parameters": True})


def lock_table_against_writes(table: str) -> None:
    """Lock a PostgreSQL table against writes until the migration ends. SQLite needs no lock."""
    if not is_sqlite():
        run_sql(f"LOCK TABLE {quote_sql_identifier(table)} IN EXCLUSIVE MODE")


def check_deferred_constraints(table: str) -> None:
    """Run a table's pending constraint checks: PostgreSQL refuses to alter it before that."""
    if is_sqlite():
        return
    query = sa.text(
        "SELECT connamespace::regnamespace || '.' || quote_ident(conname) FROM pg_constraint"
        " WHERE condeferred AND to_regclass(:table) IN (conrelid, confrelid)"
    )
    names = ", ".join(op.get_bind().scalars(query, {"table": quote_sql_identifier(table)}))
    if names:
        run_sql(f"SET CONSTRAINTS {names} IMMEDIATE")
        run_sql(f"SET CONSTRAINTS {names} DEFERRED")


def count_rows(table: str, condition: str) -> int:
    query = f"SELECT count(*) FROM {quote_sql_identifier(table)} WHERE {condition}"  # noqa: S608 - our own SQL
    count: int = run_sql(query).scalar_one()
    return count


def recompute_column_values(
    table: str,
    source: sa.ColumnClause[Any],
    target: str,
    target_type: ColumnType,
    compute: Callable[[Any], Any],
    where: sa.ColumnElement[bool],
) -> None:
    """Set the column `target` to `compute(source)` in the rows that match `where`.

    Raises:
        MigrationStopped: `compute` has raised, or its result is not read back as the same value.
    """
    connection = op.get_bind()
    lock_table_against_writes(table)
    keys = _primary_key_columns(table)
    parameter_names = ["_value", *(f"_key_{key.name}" for key in keys)]
    update = (
        sa.update(sa.table(table, sa.column(target, target_type)))
        .where(*(key == sa.bindparam(f"_key_{key.name}") for key in keys))
        .values({target: sa.bindparam("_value", type_=target_type)})
    )
    read_old = sa.select(*keys, source).select_from(sa.table(table)).where(where)
    read_new = sa.select(*keys, sa.column(target, target_type)).select_from(sa.table(table))

    def place(key: PrimaryKeyValues) -> str:
        return f"{table}.{source.name} of the row {', '.join(map(str, key))}"

    for page in _read_rows_in_pages(read_old, keys):
        values = {
            key: _compute_and_validate_new_value(compute, old, target_type, place(key))
            for key, old in page.items()
        }
        rows = [(value, *key) for key, value in values.items()]
        connection.execute(update, [dict(zip(parameter_names, row, strict=True)) for row in rows])
        for key, stored in _read_values_by_primary_key(
            read_new.where(_primary_key_in_condition(keys, list(values)))
        ).items():
            if not is_value_loaded_unchanged(target_type, values[key], stored):
                raise MigrationStopped(
                    f"{place(key)} would not be stored exactly: return a value of the column's"
                    " type, and give a time its zone"
                )


def read_column_values(table: str, column: sa.ColumnClause[Any]) -> Iterator[Any]:
    """Yield each value of a column that is not NULL."""
    keys = _primary_key_columns(table)
    query = sa.select(*keys, column).select_from(sa.table(table)).where(column.is_not(None))
    for page in _read_rows_in_pages(query, keys):
        yield from page.values()


def _primary_key_columns(table: str) -> list[sa.ColumnClause[Any]]:
    names = sa.inspect(op.get_bind()).get_pk_constraint(table)["constrained_columns"]
    if not names:
        raise MigrationStopped(f"{table} has no primary key to read it by: use SQL instead")
    return [sa.column(name) for name in names]


def _primary_key_in_condition(
    keys: Sequence[sa.ColumnClause[Any]], ordered: list[PrimaryKeyValues]
) -> sa.ColumnElement[bool]:
    """Build a WHERE condition for the given primary keys, with a range to avoid a SQLite scan."""
    key = sa.tuple_(*keys)
    in_range = (key >= sa.tuple_(*ordered[0])) & (key <= sa.tuple_(*ordered[-1]))
    return in_range & key.in_(ordered)


def _read_values_by_primary_key(query: sa.Executable) -> dict[PrimaryKeyValues, Any]:
    """Run a query, and map each row's primary key (leading columns) to its value (last column)."""
    return {tuple(row[:-1]): row[-1] for row in op.get_bind().execute(query)}


def _read_rows_in_pages(
    query: Any, keys: Sequence[sa.ColumnClause[Any]]
) -> Iterator[dict[PrimaryKeyValues, Any]]:
    first_page = query.order_by(*keys).limit(PAGE_ROWS)
    next_page = first_page
    while page := _read_values_by_primary_key(next_page):
        yield page
        last_key = next(reversed(page))
        next_page = first_page.where(sa.tuple_(*keys) > sa.tuple_(*last_key))


def _compute_and_validate_new_value(
    compute: Callable[[Any], Any], old: Any, target_type: ColumnType, place: str
) -> Any:
    dialect = op.get_bind().dialect
    try:
        value = compute(old)
        if bind := target_type.dialect_impl(dialect).bind_processor(dialect):
            bind(value)  # Refuse it here, where the row is known.
        require_python_type(target_type, value)
    except Exception as error:  # `compute` is the project's code.
        raise MigrationStopped(
            f"{place} cannot be converted ({type(error).__name__}: {error}). Correct the row, or"
            " the function in the migration"
        ) from error
    return value
