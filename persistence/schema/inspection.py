"""Looks up whether a database, its tables and their columns exist."""

from collections.abc import Iterable
from pathlib import Path

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import SchemaMissing, translate_driver_errors

# Neither query needs a privilege on the table, and both resolve its name as a statement would.
_COLUMN_NAME_QUERIES = {
    "postgresql": sa.text(
        "SELECT attname FROM pg_attribute"
        " WHERE attrelid = to_regclass(:table) AND attnum > 0 AND NOT attisdropped"
    ),
    "sqlite": sa.text("SELECT name FROM pragma_table_xinfo(:table)"),
}


def is_missing_sqlite_file(database: Database) -> bool:
    """Tell whether this is a SQLite database without a file. Connecting would create the file."""
    return not database.is_postgresql and not Path(database.url.database or "").exists()


def is_file_or_schema_missing(database: Database) -> bool:
    """Tell whether SQLite's file, or the schema in `DATABASE_SCHEMA`, does not exist yet."""
    if database.schema is None:
        return is_missing_sqlite_file(database)
    try:
        with translate_driver_errors():
            database.open_session().close()
    except SchemaMissing:
        return True
    return False


def has_table(connection: sa.Connection, table: sa.Table) -> bool:
    return bool(_read_table_column_names(connection, table))


def missing_tables_and_columns(connection: sa.Connection, tables: Iterable[sa.Table]) -> list[str]:
    """Return the tables (`orders`) and columns (`orders.paid`) that the database lacks."""
    missing = []
    for table in tables:
        present = _read_table_column_names(connection, table)
        if not present:
            missing.append(table.name)
            continue
        for column in table.columns:
            if column.name not in present:
                missing.append(f"{table.name}.{column.name}")
    return missing


def _read_table_column_names(connection: sa.Connection, table: sa.Table) -> set[str]:
    dialect = connection.dialect
    name = table.name
    if dialect.name == "postgresql":
        name = dialect.identifier_preparer.format_table(table)
    return set(connection.scalars(_COLUMN_NAME_QUERIES[dialect.name], {"table": name}))
