"""A database in memory that shows which tables and column types the migrations declare.

SQLite forgets most of a type: an old decimal column is just `BIGINT`. So this database numbers each
type that a migration passes to it, and puts the number into the column's SQL type, as in
`T7_BIGINT`. SQLite carries that name through renames and rebuilds, and reflection turns it back
into the type object that the migration wrote.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import partial
from threading import RLock
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite.base import SQLiteTypeCompiler

from persistence.engine.own_schema import schema_of
from persistence.schema.column_types import ColumnType
from persistence.schema.history import MigrationState, histories
from persistence.schema.migrating import apply_migration

_alembic_lock = RLock()  # Alembic's `op` is a global.
_is_migrating = ContextVar("is_migrating", default=False)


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
        known_types[name] = partial(_without_check, type_)
        return name


def _without_check(column_type: ColumnType) -> ColumnType:
    """Keep a batch from making the check of an enum again, which a reflected type never does."""
    if not getattr(column_type, "create_constraint", False):
        return column_type
    plain: Any = column_type.copy()
    plain.create_constraint = False
    return plain  # type: ignore[no-any-return]  # `Any` only allows the assignment above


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
    with _alembic_lock, engine.connect() as connection:
        apply_all_migrations(connection)
        yield connection


def apply_all_migrations(scratch: sa.Connection) -> None:
    """Apply all migrations to an empty database that is thrown away afterwards."""
    with _is_migrating.set(True):
        for history in histories():
            state = MigrationState(history, scratch)
            for migration in state.missing:
                apply_migration(state, migration)


@contextmanager
def refusing_connections_of_migrations() -> Iterator[None]:
    """Keep a migration that has an engine of its own from changing a real database again."""

    def refuse(*_connection: object) -> None:
        if _is_migrating.get():
            raise RuntimeError("it opens a connection of its own, instead of `op.get_bind()`")

    sa.event.listen(sa.Pool, "checkout", refuse)
    try:
        yield
    finally:
        sa.event.remove(sa.Pool, "checkout", refuse)


def read_column_types(connection: sa.Connection, table: str) -> dict[str, ColumnType]:
    """Return the types of a table's columns by name; nothing if there is no such table."""
    try:
        columns = sa.inspect(connection).get_columns(table, schema_of(connection))
    except sa.exc.NoSuchTableError:
        return {}
    return {column["name"]: column["type"] for column in columns}
