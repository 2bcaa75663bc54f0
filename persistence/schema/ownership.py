"""Prepares a database that other programs may use too: our schema, and free names for tables."""

import re
from collections.abc import Sequence

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import (
    AmbiguousDatabaseError,
    ConcurrentWrite,
    UnsuitableDatabase,
)
from persistence.engine.own_schema import schema_of
from persistence.schema.history import (
    SEPARATE_SCHEMA_ADVICE,
    MigrationState,
    is_builtin_migration,
    upgrade_source,
)
from persistence.schema.inspection import is_file_or_schema_missing
from persistence.schema.table_check import created_tables_and_columns

# The default search path begins with the schema that has the user's name. An installation that
# exists already is not refused.
_SELECT_NAMESAKE_USER = sa.text("""
    SELECT 1
    FROM pg_roles AS namesake, pg_class JOIN pg_namespace AS other ON other.oid = relnamespace
    WHERE rolname = :schema AND relkind IN ('r', 'p')
        AND nspname NOT IN (:schema, 'pg_catalog', 'information_schema')
        AND has_table_privilege(namesake.oid, pg_class.oid, 'SELECT')
        AND NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = :schema AND tablename = 'inbox')
    LIMIT 1
""")
# A migration with these words expects that a table may exist.
_CONDITIONAL_CREATION_PATTERN = re.compile(r"\b(if_not_exists|has_table|get_table_names)\b")


def prepare_schema(database: Database) -> None:
    """Create the schema that `DATABASE_SCHEMA` names, if it is missing.

    Raises:
        UnsuitableDatabase: The user may not create it, or it would hide an application's tables.
    """
    if database.schema is None:
        return
    with Database(database.configured_url) as without_schema:
        if without_schema.read(_SELECT_NAMESAKE_USER, {"schema": database.schema}):
            raise UnsuitableDatabase(
                f"DATABASE_SCHEMA is {database.schema}, which is also a database user who reads"
                " other tables. PostgreSQL would look for those in the component's schema first.",
                "Choose another name.",
            )
        if is_file_or_schema_missing(database):
            _create_schema(without_schema, database)


def _create_schema(without_schema: Database, database: Database) -> None:
    try:
        without_schema.write(sa.schema.CreateSchema(str(database.schema)))
    except (AmbiguousDatabaseError, ConcurrentWrite) as error:
        if not is_file_or_schema_missing(database):  # Another `migrate` was faster.
            return
        raise UnsuitableDatabase(
            f"DATABASE_SCHEMA names the schema {database.schema}, which does not exist, and"
            f" cannot be created: {error}.",
            f'Let an administrator run: CREATE SCHEMA "{database.schema}" AUTHORIZATION'
            " followed by the user who migrates.",
        ) from error


def require_free_table_names(connection: sa.Connection, states: Sequence[MigrationState]) -> None:
    """Raise `UnsuitableDatabase` if a missing migration would create a table that exists.

    A project's migrations count only in a new database. Later, they may replace their own tables.
    """
    is_new = not any(state.current for state in states)
    migrations = [
        migration
        for state in states
        for migration in state.missing
        if is_new or is_builtin_migration(migration.revision)
        if not _CONDITIONAL_CREATION_PATTERN.search(upgrade_source(migration))
    ]
    taken = sorted(created_tables_and_columns(migrations).keys() & _existing_names(connection))
    if not taken:
        return
    can_move = is_new and schema_of(connection) is None
    raise UnsuitableDatabase(
        f"The database already has tables that the migrations would create: {', '.join(taken)}."
        " Nothing was changed.",
        SEPARATE_SCHEMA_ADVICE if can_move else "Rename them, or move them to another schema.",
    )


def _existing_names(connection: sa.Connection) -> set[str]:
    """Return the names of the tables and views in the schema in which new ones are created."""
    inspector = sa.inspect(connection)
    schema = inspector.default_schema_name
    return {*inspector.get_table_names(schema), *inspector.get_view_names(schema)}
