"""A database of its own on the server of `DATABASE_URL`, to which all migrations are applied.

A transaction that is rolled back would not do: a migration may commit, as it must after it has
added a label to an enum type, and it may name the tables of the real database.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.engine.own_schema import hide_other_schemas
from persistence.schema.other_schemas import other_schemas
from persistence.schema.scratch import apply_all_migrations

# A name ends with the pid of the session that has created it, and that drops it.
_PREFIX = "ddd_component_scratch_"
_SELECT_ABANDONED = sa.text("""
    SELECT datname FROM pg_database
    WHERE datname ~ ('^' || :prefix || '[0-9]+$') AND datdba = to_regrole(quote_ident(current_user))
        AND datname NOT IN (
            SELECT :prefix || pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()
        )
""")
_SELECT_SCHEMAS = sa.text("SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_'")
_SELECT_EXTENSIONS = sa.text("""
    SELECT format('CREATE EXTENSION IF NOT EXISTS %I SCHEMA ', extname)
        || extnamespace::regnamespace
    FROM pg_extension ORDER BY oid
""")
# This role has rights only in the database at hand. So a migration cannot change the
# server's roles, their settings, or another database.
_ROLE = "pg_database_owner"
_ROLE_CHANGE_PATTERN = re.compile(
    r"""
    \b(RE)?SET\s+((LOCAL|SESSION)\s+)*(ROLE|(SESSION_)?AUTHORIZATION)\b(?!\s*=)  # but no UPDATE
    | (^|;)\s*SET\s+((LOCAL|SESSION)\s+)?(role|session_authorization)\b
    | \bset_config\(\s*'(role|session_authorization)' | \bDISCARD\s+ALL\b
    """,
    re.IGNORECASE | re.VERBOSE,
)
_CREATION_PATTERN = re.compile(r"\bCREATE\s+(SCHEMA|EXTENSION)\s+(?!\s|IF\s)", re.IGNORECASE)


@contextmanager
def migrated_server_database(database: Database) -> Iterator[sa.Connection]:
    """Create a database beside this one, apply all migrations, and yield a connection to it.

    Raises:
        UnsuitableDatabase: It cannot be created, or a migration has failed or stopped.
    """
    with (
        Database(database.configured_url, deadline=None) as server,
        server.autocommit_connection() as control,
        _empty_database(control) as name,
    ):
        url = database.url.set(database=name).difference_update_query(["dbname"])
        address = url.render_as_string(hide_password=False)
        with Database(address, deadline=None) as scratch, scratch.autocommit_connection() as copy:
            if copy.scalar(sa.select(sa.func.current_database())) != name:
                raise UnsuitableDatabase("DATABASE_URL reaches only one database of its server.")
            _copy_surroundings(control, copy, database.schema)
        with (
            Database(address, deadline=None, schema=database.schema) as scratch,
            scratch.engine.connect() as connection,
        ):
            _migrate(connection)
            yield connection


@contextmanager
def _empty_database(control: sa.Connection) -> Iterator[str]:
    """Create a database for a block, and first drop those that a killed process has left."""
    for abandoned in control.scalars(_SELECT_ABANDONED, {"prefix": _PREFIX}).all():
        control.exec_driver_sql(f"DROP DATABASE IF EXISTS {abandoned} WITH (FORCE)")
    name = f"{_PREFIX}{control.scalar(sa.select(sa.func.pg_backend_pid()))}"
    control.exec_driver_sql(f"CREATE DATABASE {name} TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'")
    try:
        control.exec_driver_sql(f"GRANT ALL ON DATABASE {name} TO {_ROLE}")
        yield name
    finally:
        control.exec_driver_sql(f"DROP DATABASE {name} WITH (FORCE)")


def _copy_surroundings(real: sa.Connection, copy: sa.Connection, own_schema: str | None) -> None:
    """Create the schemas and extensions of the real database, which migrations may rely on."""
    for name in {*real.scalars(_SELECT_SCHEMAS), *other_schemas(), own_schema or "public"}:
        schema = copy.dialect.identifier_preparer.quote_identifier(name)
        copy.exec_driver_sql(f"CREATE SCHEMA IF NOT EXISTS {schema} AUTHORIZATION {_ROLE}")
    for statement in real.scalars(_SELECT_EXTENSIONS).all():
        # Some need a superuser, or one certain database. A migration that needs one then fails.
        with suppress(sa.exc.DBAPIError):
            copy.exec_driver_sql(statement)


def _migrate(connection: sa.Connection) -> None:
    search_path = connection.scalar(sa.select(sa.func.current_setting("search_path")))
    connection.exec_driver_sql(f"SET ROLE {_ROLE}")
    sa.event.listen(connection, "before_cursor_execute", _refuse_change_of_role)
    sa.event.listen(connection, "before_cursor_execute", _accept_existing, retval=True)
    hide_other_schemas(connection)
    connection.commit()
    apply_all_migrations(connection)
    # Unlike a migration, a declared table need not qualify the types of an extension.
    connection.execute(sa.select(sa.func.set_config("search_path", search_path, False)))
    connection.commit()


def _refuse_change_of_role(
    _connection: object, _cursor: object, statement: str, *_: object
) -> None:
    if _ROLE_CHANGE_PATTERN.search(statement):
        raise RuntimeError("it changes its role, and could then change other databases")


def _accept_existing(
    _connection: object, _cursor: object, statement: str, parameters: Any, *_: object
) -> tuple[str, Any]:
    """Let a migration create a schema or an extension that has been copied."""
    return _CREATION_PATTERN.sub(r"CREATE \1 IF NOT EXISTS ", statement), parameters
