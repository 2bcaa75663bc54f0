"""Migration helpers that replace a formula or an enum type, and keep indexes and constraints."""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial

import sqlalchemy as sa
from alembic import op

from persistence.schema.sqlite_sql import split
from persistence.schema.steps.altering import read_column_definition, rebuild_sqlite_table
from persistence.schema.steps.rows import (
    MigrationStopped,
    check_deferred_constraints,
    is_sqlite,
    quote_sql_identifier,
    quote_sql_string,
    run_sql,
)

# The statements that drop and create each constraint and index that uses a column. Foreign keys
# come first, since they depend on an index.
_SELECT_DEPENDENTS = sa.text("""
    WITH dependents AS (
        SELECT classid, objid FROM pg_depend
        JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
        WHERE refclassid = 'pg_class'::regclass
            AND attrelid = to_regclass(:table) AND attname = :column
    )
    SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS drop,
        format('ALTER TABLE %s ADD CONSTRAINT %I ', conrelid::regclass, conname)
            || pg_get_constraintdef(oid) AS create,
        contype <> 'f' AS is_late
    FROM pg_constraint WHERE contype IN ('c', 'f', 'p', 'u', 'x') AND (
        ('pg_constraint'::regclass, oid) IN (TABLE dependents)
        OR contype = 'x' AND ('pg_class'::regclass, conindid) IN (TABLE dependents)
    )
    UNION ALL
    SELECT 'DROP INDEX ' || indexrelid::regclass,
        replace(pg_get_indexdef(indexrelid), ' ON ONLY ', ' ON '), true
    FROM pg_index
    WHERE ('pg_class'::regclass, indexrelid) IN (TABLE dependents) AND NOT indisexclusion
    ORDER BY is_late
""")
_SELECT_REPLICA_IDENTITY = sa.text("""
    SELECT format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I', indrelid::regclass, relname)
    FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid
    WHERE indrelid = to_regclass(:table) AND indisreplident
""")
_SELECT_COLUMN = sa.text("""
    SELECT nullif(attcollation, typcollation)::regcollation::text AS collation,
        attacl IS NOT NULL AS has_grants,
        quote_literal(col_description(attrelid, attnum)) AS comment
    FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
    WHERE attrelid = to_regclass(:table) AND attname = :column
""")
_SELECT_COLUMNS_OF_TYPE = sa.text("""
    SELECT attrelid::regclass::text AS table, attname AS name, format_type(atttypid, NULL) AS type,
        pg_get_expr(adbin, adrelid) AS default
    FROM pg_type JOIN pg_attribute ON atttypid IN (pg_type.oid, typarray) AND attinhcount = 0
    JOIN pg_class ON pg_class.oid = attrelid AND relkind IN ('r', 'p')
    LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
    WHERE pg_type.oid = to_regtype(:type)
""")


def set_formula(table: str, column: str, formula: sa.Computed | None) -> None:
    """Give a column another formula, and compute its values anew. Its indexes and constraints stay.

    On PostgreSQL, the column is dropped and added again, so it becomes the last one. The step
    fails if a view or a trigger depends on it, or if it has privileges of its own. Its extended
    statistics, and the comments on its indexes and constraints, are lost.

    Args:
        table: The name of the table.
        column: The name of the column. If it has had no formula, its values are replaced.
        formula: The new formula. With None, the column becomes a plain one, and keeps its values.

    Raises:
        MigrationStopped: There is no such column, or it has privileges of its own.
    """
    old = read_column_definition(table, column)
    clause = "" if formula is None else _compile(formula)
    if is_sqlite():
        rebuild_sqlite_table(table, column, partial(_replace_formula, clause))
        return
    check_deferred_constraints(table)
    table = quote_sql_identifier(table)
    name = quote_sql_identifier(column)
    if formula is None:
        run_sql(f"ALTER TABLE {table} ALTER COLUMN {name} DROP EXPRESSION IF EXISTS")
        return
    stored = op.get_bind().execute(_SELECT_COLUMN, {"table": table, "column": column}).one()
    if stored.has_grants:
        raise MigrationStopped(
            f"Revoke the privileges on {table}.{name} first, and grant them again afterwards"
        )
    collation = f" COLLATE {stored.collation}" if stored.collation else ""
    with _without_dependents(table, column):
        run_sql(f"ALTER TABLE {table} DROP COLUMN {name}")
        not_null = "" if old.nullable else " NOT NULL"
        run_sql(f"ALTER TABLE {table} ADD COLUMN {name} {old.type}{collation} {clause}{not_null}")
    if stored.comment:
        run_sql(f"COMMENT ON COLUMN {table}.{name} IS {stored.comment}")


def _compile(formula: sa.Computed) -> str:
    dialect = op.get_bind().dialect
    sql = dialect.ddl_compiler(dialect, None).process(formula)  # type: ignore[arg-type]  # It needs no statement.
    return sql if is_sqlite() else sql.replace("%%", "%")  # They were doubled for psycopg.


def _replace_formula(clause: str, column_sql: str) -> str:
    """Take the formula out of the SQL of a SQLite column, and append a new formula."""
    kept = []
    pieces = split(column_sql)
    for piece in pieces:
        if piece.lower() == "as":
            next(pieces)
        elif piece.lower() not in ("generated", "always", "stored", "virtual"):
            kept.append(piece)
    return " ".join([*kept, clause])


def set_enum_labels(name: str, labels: Sequence[str]) -> None:
    """Replace an enum type of PostgreSQL by one with these labels. On SQLite, do nothing.

    Use it to remove labels, or to change their order. It rewrites the tables that use the type,
    and fails if a row has a label that is removed. Stop the previous release first. The comments on
    the type, and on the indexes and constraints of its columns, are lost.

    Args:
        name: The name of the type, as SQL has it.
        labels: All its labels, in their order.
    """
    if is_sqlite():
        return
    connection = op.get_bind()
    columns = connection.execute(_SELECT_COLUMNS_OF_TYPE, {"type": name}).all()
    old_name = "_enum_before_replacement"
    with ExitStack() as stack:
        for column in columns:
            stack.enter_context(_without_dependents(column.table, column.name))
        run_sql(f"ALTER TYPE {name} RENAME TO {old_name}")
        run_sql(f"CREATE TYPE {name} AS ENUM ({', '.join(map(quote_sql_string, labels))})")
        for column in columns:
            quoted = quote_sql_identifier(column.name)
            alter = f"ALTER TABLE {column.table} ALTER COLUMN {quoted}"
            run_sql(f"{alter} DROP DEFAULT")
            run_sql(f"{alter} TYPE {column.type} USING {quoted}::text::{column.type}")
            if column.default:
                run_sql(f"{alter} SET DEFAULT {column.default}")
        schema, dot, _ = name.rpartition(".")
        run_sql(f"DROP TYPE {schema}{dot}{old_name}")


@contextmanager
def _without_dependents(table: str, column: str) -> Iterator[None]:
    """Drop the constraints and indexes that use a column, and create them again after a block."""
    dependents = op.get_bind().execute(_SELECT_DEPENDENTS, {"table": table, "column": column}).all()
    replica_identity = op.get_bind().scalar(_SELECT_REPLICA_IDENTITY, {"table": table})
    for each in dependents:
        run_sql(each.drop)
    yield
    for each in reversed(dependents):
        run_sql(each.create)
    if replica_identity:
        run_sql(replica_identity)
