"""Migration helpers that change one column's type, default or nullability, and nothing else."""

import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import Enum
from functools import partial

import sqlalchemy as sa
from alembic import op

from persistence.schema.column_types import ColumnType
from persistence.schema.sqlite_sql import TOKEN_PATTERN
from persistence.schema.steps.rows import (
    MigrationStopped,
    check_deferred_constraints,
    is_sqlite,
    quote_sql_identifier,
    run_sql,
)

_TABLE_NAME_DURING_REBUILD = "_table_before_rebuild"


class SqlDefault(Enum):
    """A default that the database computes, for rows that workers of an older release insert.

    `new migration` chooses `RANDOM_UUID` for the factory `uuid4`, which gives each such row a new
    UUID. It chooses `NOW` for a factory that returns the present `datetime`, which gives each such
    row the time of its insert. It chooses `FROM_CLASS` for a constant that a type of your own
    converts, which gives each such row what that type stores where the migration runs.
    """

    NOW = "strftime('%Y-%m-%d %H:%M:%f000', 'now')", "now()"
    RANDOM_UUID = "lower(hex(randomblob(16)))", "gen_random_uuid()"
    FROM_CLASS = "NULL", "NULL"  # `fill_with_class_default` asks the class.

    def sql(self) -> str:
        """Return this column default's SQL expression in the dialect of the migrated database."""
        on_sqlite, on_postgresql = self.value
        return str(on_sqlite if is_sqlite() else on_postgresql)


@dataclass(frozen=True)
class ColumnDefinition:
    """A column's SQL type, nullability and SQL default, which a migration step can change."""

    type: str
    nullable: bool
    default: str | None

    def with_type(self, column_type: ColumnType) -> ColumnDefinition:
        compiler = op.get_bind().dialect.type_compiler_instance
        sql = compiler.process(column_type, type_expression=sa.Column("any", column_type))
        return replace(self, type=sql)


def read_column_definition(table: str, column: str) -> ColumnDefinition:
    """Return a column's definition; raise `MigrationStopped` if there is no such column."""
    if is_sqlite():
        name = table
        query = """SELECT type, NOT "notnull", dflt_value FROM pragma_table_xinfo(:table)
            WHERE name = :column"""
    else:
        name = quote_sql_identifier(table)
        query = """SELECT format_type(atttypid, atttypmod), NOT attnotnull,
                pg_get_expr(adbin, adrelid)
            FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
            WHERE attrelid = to_regclass(:table) AND attname = :column"""
    row = op.get_bind().execute(sa.text(query), {"table": name, "column": column}).one_or_none()
    if row is None:
        raise MigrationStopped(f"There is no column {table}.{column}")
    return ColumnDefinition(row[0], bool(row[1]), row[2])


def redefine_column(
    table: str, column: str, new: ColumnDefinition, values: str | None = None
) -> None:
    """Give a column a new definition. `values` is SQL that computes its values from the old row."""
    if is_sqlite():
        old = read_column_definition(table, column)
        rebuild_sqlite_table(table, column, partial(_redefine, old, new), values)
        if read_column_definition(table, column) != new:
            raise MigrationStopped(f"The SQL that defines {table}.{column} is not understood")
        return
    check_deferred_constraints(table)
    old = read_column_definition(table, column)
    actions = ["DROP DEFAULT"]
    if values or new.type != old.type:
        actions.append(f"TYPE {new.type}" + (f" USING {values}" if values else ""))
    if new.default is not None:
        actions.append(f"SET DEFAULT {new.default}")
    actions.append("DROP NOT NULL" if new.nullable else "SET NOT NULL")
    for action in actions:
        run_sql(
            f"ALTER TABLE {quote_sql_identifier(table)} ALTER COLUMN {quote_sql_identifier(column)}"
            f" {action}"
        )


def rebuild_sqlite_table(
    table: str, column: str, edit: Callable[[str], str], values: str | None = None
) -> None:
    """Change a SQLite column by recreating its table from edited CREATE SQL and copying the rows.

    Alembic's batch mode casts values instead: the text 2026-01-31 becomes the date 2026.

    Args:
        table: The name of the table.
        column: The name of the column.
        edit: Changes the SQL that follows the column's name.
        values: The SQL that computes the column's values from the old row, if they change.
    """
    connection = op.get_bind()
    if run_sql("PRAGMA foreign_keys").scalar_one():
        raise MigrationStopped(f"{table} cannot be rebuilt while `PRAGMA foreign_keys` is on")
    statements = sa.text(
        "SELECT sql FROM sqlite_master WHERE tbl_name = :table COLLATE NOCASE AND sql IS NOT NULL"
        " ORDER BY type <> 'table', rowid"
    )
    create_table, *indexes_and_triggers = connection.scalars(statements, {"table": table})
    start, end = _find_column_span_in_sql(create_table, column)
    create_table = (
        f"{create_table[:start]} {edit(create_table[start:end].strip())}{create_table[end:]}"
    )

    # In legacy mode, foreign keys, views and triggers elsewhere keep the table's original name.
    run_sql("PRAGMA legacy_alter_table = ON")
    run_sql(f"ALTER TABLE {quote_sql_identifier(table)} RENAME TO {_TABLE_NAME_DURING_REBUILD}")
    run_sql("PRAGMA legacy_alter_table = OFF")
    run_sql(create_table)
    if re.search(r"\bAUTOINCREMENT\b", create_table, re.IGNORECASE):
        keep_counter = sa.text("UPDATE sqlite_sequence SET name = :table WHERE name = :old")
        connection.execute(keep_counter, {"table": table, "old": _TABLE_NAME_DURING_REBUILD})
    stored_columns = sa.text("SELECT name FROM pragma_table_xinfo(:table) WHERE NOT hidden")
    names = connection.scalars(stored_columns, {"table": table}).all()
    targets = ", ".join(map(quote_sql_identifier, names))
    values = values or quote_sql_identifier(column)
    sources = ", ".join(values if name == column else quote_sql_identifier(name) for name in names)
    old_rows = f"SELECT {sources} FROM {_TABLE_NAME_DURING_REBUILD}"  # noqa: S608 - names are quoted
    run_sql(f"INSERT INTO {quote_sql_identifier(table)} ({targets}) {old_rows}")
    run_sql(f"DROP TABLE {_TABLE_NAME_DURING_REBUILD}")
    for statement in indexes_and_triggers:
        run_sql(statement)


def _redefine(old: ColumnDefinition, new: ColumnDefinition, sql: str) -> str:
    """Replace the type, `DEFAULT` and `NOT NULL` of a column, and keep its other constraints."""
    rest = sql[len(old.type) :]
    if old.default is not None:
        default = re.escape(old.default)
        rest = re.sub(rf"(?i)\bDEFAULT\s*(\(\s*{default}\s*\)|{default})", "", rest, count=1)
    if not old.nullable:
        rest = re.sub(r"(?i)(?<!\bIS )\bNOT\s+NULL\b", "", rest, count=1)
    parts = [new.type]
    if new.default is not None:
        is_literal = re.fullmatch(r"'(?:[^']|'')*'|-?[\w.]+", new.default)
        parts.append(f"DEFAULT {new.default}" if is_literal else f"DEFAULT ({new.default})")
    if not new.nullable:
        parts.append("NOT NULL")
    return " ".join([*parts, rest.strip()]).rstrip()


def _find_column_span_in_sql(create_table: str, column: str) -> tuple[int, int]:
    """Return the start and end offsets of a column's type and constraints in CREATE TABLE."""
    depth, start, end, previous = 0, None, 0, ""
    for match in TOKEN_PATTERN.finditer(create_table):
        token = match[0]
        if token.startswith(("--", "/*")):
            continue
        if depth == 1 and start is not None and token in (",", ")"):
            return start, end
        if depth == 1 and previous in ("(", ",") and token.strip("\"`[]'") == column:
            start = match.end()
        depth += {"(": 1, ")": -1}.get(token, 0)
        end = match.end()
        previous = token
    raise MigrationStopped(f"The SQL that defines the column {column} is not understood")
