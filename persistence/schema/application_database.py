"""Prepares the component's tables for one test in the application's own test database.

Each table that is migrated here gets a comment as a mark, and no table without it is emptied.
The mark ends with its table, so it cannot vouch for one that a real installation creates later.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import sqlalchemy as sa

from persistence.columns import metadata
from persistence.config.environment import check_database_url
from persistence.config.project import aggregates_module_name_from_env
from persistence.engine.database import Database
from persistence.engine.errors import MigrationMissing, UnsuitableDatabase
from persistence.engine.process_locks import create_inter_process_lock
from persistence.mapping import Mapping
from persistence.schema.foreign_tables import check_foreign_tables
from persistence.schema.history import import_all_table_modules
from persistence.schema.migrating import migrate
from persistence.schema.without_migrations import created_by_migrations

# The databases that projects keep between their test runs have this text.
_MARK = "Created by worker.testing, which empties it before each test."

# A `regclass` as text is quoted, and has its schema wherever this session needs it.
_SELECT_EXISTING = sa.text("""
    SELECT to_regclass(name)::text FROM unnest(CAST(:names AS text[])) AS name
    WHERE to_regclass(name) IS NOT NULL
""")
# The trigger finds an installation in any schema, in case that a test lacks `DATABASE_SCHEMA`.
_SELECT_UNMARKED = sa.text("""
    SELECT oid::regclass::text FROM pg_class
    WHERE obj_description(oid, 'pg_class') IS DISTINCT FROM :mark AND oid IN (
        SELECT unnest(CAST(:tables AS regclass[]))
        UNION SELECT tgrelid FROM pg_trigger WHERE tgname = 'audit_is_append_only'
    )
""")
_SELECT_REFERRING_KEYS = sa.text("""
    SELECT conrelid::regclass::text, confrelid::regclass::text, (
        SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute
        WHERE attrelid = conrelid AND attnum = ANY (conkey)
    )
    FROM pg_constraint, CAST(:tables AS regclass[]) AS ours
    WHERE confrelid = ANY (ours) AND conrelid <> ALL (ours) AND conparentid = 0
""")
_SELECT_TRIGGERS = sa.text("""
    SELECT tgrelid::regclass::text, quote_ident(tgname) FROM pg_trigger
    WHERE tgrelid = ANY (CAST(:tables AS regclass[])) AND NOT tgisinternal AND tgenabled = 'O'
""")
_RECREATE_ADVICE = "Create the test database anew, as `--create-db` of pytest-django does."


@contextmanager
def open_application_database(
    url: object, schema: str | None, mappings: Sequence[Mapping]
) -> Iterator[Database]:
    """Migrate and empty the component's tables, and reserve them until the block ends.

    Args:
        url: The value of the fixture `world_database_url`.
        schema: The value of `DATABASE_SCHEMA`.
        mappings: The mappings of the project's aggregates.

    Raises:
        UnsuitableDatabase: The database may be a real installation, or does not fit the project.
    """
    address = _check_url(url)
    # `schema` may not exist yet, so this session does without it.
    with Database(address) as application, application.autocommit_connection() as connection:
        lock = create_inter_process_lock(application, connection, f"tests in {schema}")
        if not lock.acquire(wait=False):
            raise UnsuitableDatabase(
                "Another test is running in the database of `world_database_url`.",
                "Give each process its own database, for example by pytest-xdist's `worker_id`.",
            )
        try:
            with Database(address, schema=schema) as database:
                _prepare(application, database)
                check_foreign_tables(database, mappings)
                yield database
        finally:
            # The server may notice a closed session only after the next test has begun.
            lock.release()


def _check_url(url: object) -> str:
    if isinstance(url, sa.URL):
        url = url.render_as_string(hide_password=False)
    if not isinstance(url, str) or url.startswith("sqlite"):
        raise UnsuitableDatabase(
            "`world_database_url` must return the URL of a PostgreSQL database."
        )
    try:
        check_database_url(url)
    except ValueError as error:
        raise UnsuitableDatabase(f"The URL of `world_database_url` is invalid: {error}") from None
    return url


def _prepare(application: Database, database: Database) -> None:
    with application.engine.begin() as connection:
        tables = _find_own_tables(connection, database.schema)
        _require_marks(connection, tables)
        # The rows of an earlier test could make a new migration fail.
        _empty(connection, tables)
    try:
        _migrate(database)
    finally:  # After a migration has failed, the next run must still know the earlier tables.
        with application.engine.begin() as connection:
            tables = _find_own_tables(connection, database.schema)
            for table in _unmarked(connection, tables) & set(tables):
                _execute(connection, f"COMMENT ON TABLE {table} IS '{_MARK}'")
    # The first test must not differ from the others by the rows that migrations have added.
    with application.engine.begin() as connection:
        _empty(connection, tables)


def _find_own_tables(connection: sa.Connection, schema: str | None) -> list[str]:
    """Return those tables of `metadata` and of the project's migrations that exist, as SQL."""
    import_all_table_modules()
    migrated = created_by_migrations(aggregates_module_name_from_env())
    places = {(table.schema or schema, table.name) for table in metadata.tables.values()}
    places |= {(schema, name) for name in migrated if "." not in name}
    quote = connection.dialect.identifier_preparer.quote_identifier
    names = [".".join(quote(part) for part in place if part) for place in places]
    return sorted(set(connection.scalars(_SELECT_EXISTING, {"names": names})))


def _unmarked(connection: sa.Connection, tables: list[str]) -> set[str]:
    return set(connection.scalars(_SELECT_UNMARKED, {"tables": tables, "mark": _MARK}))


def _require_marks(connection: sa.Connection, tables: list[str]) -> None:
    if unmarked := _unmarked(connection, tables):
        raise UnsuitableDatabase(
            "The database of `world_database_url` has tables that `world` has not created, and"
            f" takes for the component's: {', '.join(sorted(unmarked))}. Nothing was changed.",
            "Use a test database in which `migrate` has never run. If these tables are the"
            " application's, set DATABASE_SCHEMA for pytest too.",
        )


def _migrate(database: Database) -> None:
    try:
        is_at_our_revision = migrate(database)
    except MigrationMissing:
        raise
    except UnsuitableDatabase as error:
        # Its remedy is for an operator, and `migrate` by hand would leave tables without a mark.
        raise UnsuitableDatabase(
            f"The database of `world_database_url` cannot be migrated. {error.problem}",
            "Set DATABASE_SCHEMA if the application uses Alembic, or if its fixtures drop or empty"
            f" all tables. Has a migration changed since the last run? {_RECREATE_ADVICE}",
        ) from error
    if not is_at_our_revision:
        raise UnsuitableDatabase(
            "The database of `world_database_url` has migrations that this code lacks.",
            _RECREATE_ADVICE,
        )


def _empty(connection: sa.Connection, tables: list[str]) -> None:
    """Delete all rows. `TRUNCATE` would refuse a table that one of the application refers to."""
    if not tables:
        return
    _require_no_referring_rows(connection, tables)
    # A trigger may forbid the deletion, as that of the audit does, or write to other tables.
    triggers = connection.execute(_SELECT_TRIGGERS, {"tables": tables}).all()
    for table, trigger in triggers:
        _execute(connection, f"ALTER TABLE {table} DISABLE TRIGGER {trigger}")
    # `ALTER TABLE` refuses a table with checks that are still deferred.
    _execute(connection, "SET CONSTRAINTS ALL IMMEDIATE")
    # In one statement, the foreign keys among these tables need no order.
    deletions = (
        f"deleted_{number} AS (DELETE FROM {table})"  # noqa: S608 - the server has quoted the name
        for number, table in enumerate(tables)
    )
    _execute(connection, f"WITH {', '.join(deletions)} SELECT 1")
    for table, trigger in triggers:
        _execute(connection, f"ALTER TABLE {table} ENABLE TRIGGER {trigger}")


def _require_no_referring_rows(connection: sa.Connection, tables: list[str]) -> None:
    """Refuse rows of the application that `ON DELETE` would delete or change."""
    keys = connection.execute(_SELECT_REFERRING_KEYS, {"tables": tables}).all()
    for table, own_table, columns in keys:
        query = f"SELECT 1 FROM {table} WHERE ({columns}) IS NOT NULL LIMIT 1"  # noqa: S608 - the server has quoted the names
        if _execute(connection, query).first():
            raise UnsuitableDatabase(
                f"`world` cannot empty {own_table}, because rows of {table} refer to it.",
                f"Let `world_database_url` depend on a fixture that empties {table}.",
            )


def _execute(connection: sa.Connection, statement: str) -> sa.CursorResult[Any]:
    # A colon or a percent sign in a name must not be taken for a placeholder.
    return connection.exec_driver_sql(statement, execution_options={"no_parameters": True})
