"""A database in memory that shows which tables and column types the migrations declare.

SQLite forgets most of a type: an old decimal column is just `BIGINT`. So this database numbers each
type that a migration passes to it, and puts the number into the column's SQL type, as in
`T7_BIGINT`. SQLite carries that name through renames and rebuilds, and reflection turns it back
into the type object that the migration wrote.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite.base import SQLiteTypeCompiler

from persistence.engine.own_schema import schema_of
from persistence.schema.column_types import ColumnType
from persistence.schema.history import MigrationState, histories
from persistence.schema.migrating import apply_migration
from persistence.schema.offline import alembic_lock


class _TypeRecordingCompiler(SQLiteTypeCompiler):
    def process(self, type_: ColumnType, **options: Any) -> str:
        column = options.pop("type_expression", None)
        try:
            sql = super().process(type_, **options)
        except sa.exc.CompileError:
            sql = "BLOB"  # A type of PostgreSQL alone. No value is ever stored here.
        if not isinstance(column, sa.Column):
            return sql
        if column.primary_key and sql == "INTEGER":
            return sql  # AUTOINCREMENT requires exactly this name.
        known_types = self.dialect.ischema_names  # type: ignore[attr-defined]  # SQLite has it
        name = f"T{len(known_types)}_{re.split(r'[^A-Za-z_]', sql)[0].upper()}"
        known_types[name] = lambda: type_
        return name


@contextmanager
def migrated_scratch_database() -> Iterator[sa.Connection]:
    """Apply all migrations to an empty database, and yield a connection to it.

    Raises:
        UnsuitableDatabase: A migration has failed or stopped.
    """
    engine = sa.create_engine("sqlite://", poolclass=sa.NullPool)
    dialect: Any = engine.dialect
    dialect.ischema_names = dict(dialect.ischema_names)
    dialect.type_compiler_instance = _TypeRecordingCompiler(dialect)
    with alembic_lock, engine.connect() as connection:
        for history in histories():
            state = MigrationState(history, connection)
            for migration in state.missing:
                apply_migration(state, migration)
        yield connection


def read_column_types(connection: sa.Connection, table: str) -> dict[str, ColumnType]:
    """Return the types of a table's columns by name; nothing if there is no such table."""
    try:
        columns = sa.inspect(connection).get_columns(table, schema_of(connection))
    except sa.exc.NoSuchTableError:
        return {}
    return {column["name"]: column["type"] for column in columns}
