"""Looks up whether a database, its tables and their columns exist."""

from collections.abc import Iterable
from pathlib import Path

import sqlalchemy as sa

from persistence.engine.database import Database


def is_no_file(database: Database) -> bool:
    """Tell whether there is no database to look at; a look would make the file of SQLite."""
    return not database.is_postgresql and not Path(database.url.database or "").exists()


def all_missing(connection: sa.Connection, tables: Iterable[sa.Table]) -> list[str]:
    """Return those of the tables, and of their columns, that the database does not have."""
    # Neither asks for a right on the table, and both find what a statement would find.
    names_of_columns = {
        "postgresql": "SELECT attname FROM pg_attribute"
        " WHERE attrelid = to_regclass(:table) AND attnum > 0 AND NOT attisdropped",
        "sqlite": "SELECT name FROM pragma_table_xinfo(:table)",
    }
    dialect, missing = connection.dialect, []
    for table in tables:
        quoted = dialect.identifier_preparer.format_table(table)
        name = quoted if dialect.name == "postgresql" else table.name
        present = set(connection.scalars(sa.text(names_of_columns[dialect.name]), {"table": name}))
        absent = [f"{table.name}.{column.name}" for column in table.c if column.name not in present]
        missing += absent if present else [table.name]
    return missing
