"""Keeps the component's tables in the PostgreSQL schema that `DATABASE_SCHEMA` names.

PostgreSQL silently skips a schema in the search path that is missing or forbidden, also in a
session that is open already. So our statements name the schema, and the search path serves only
a project's own SQL, and our functions.
"""

from typing import Any

import sqlalchemy as sa

from persistence.columns import metadata
from persistence.config.project import cli_program_name
from persistence.engine.errors import SchemaMissing, SchemaUnavailable
from persistence.engine.sessions import PostgresConnection

_EXECUTION_OPTION = "own_schema"

_PUT_FIRST_IN_SEARCH_PATH = """
    SELECT set_config('search_path', concat_ws(
        ', ', quote_ident(%s), nullif(current_setting('search_path'), '')
    ), false)
"""
_SCHEMA_EXISTS = "SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = %s)"


def qualify_own_tables(engine: sa.Engine, schema: str) -> None:
    """Make an engine write the schema before the name of each table of `metadata`."""

    # `schema_translate_map` would also move the tables that others migrate.
    def schema_for_object(obj: Any) -> Any:
        is_own = isinstance(obj, sa.Table) and obj.metadata is metadata
        return obj.schema or (schema if is_own else None)

    engine.dialect.identifier_preparer.schema_for_object = schema_for_object
    engine.update_execution_options(**{_EXECUTION_OPTION: schema})


def schema_of(connection: sa.Connection) -> str | None:
    """Return the component's schema in a connection's database, or None if it has none."""
    schema: str | None = connection.get_execution_options().get(_EXECUTION_OPTION)
    return schema


def enter_schema(session: PostgresConnection, schema: str) -> None:
    """Put a schema first in a new session's search path.

    Raises:
        SchemaMissing: It does not exist.
        SchemaUnavailable: The user may not use it.
    """
    session.query_scalar(_PUT_FIRST_IN_SEARCH_PATH, schema)
    if session.query_scalar("SELECT current_schema()") == schema:
        return
    if not session.query_scalar(_SCHEMA_EXISTS, schema):
        raise SchemaMissing(
            f"DATABASE_SCHEMA names the schema {schema}, which does not exist.",
            f"Correct the name, or run `{cli_program_name()} migrate`.",
        )
    user = session.query_scalar("SELECT current_user")
    raise SchemaUnavailable(
        f"DATABASE_SCHEMA names the schema {schema}, which the user {user} may not use.",
        f'Let its owner run: GRANT USAGE ON SCHEMA "{schema}" TO "{user}".',
    )


def hide_other_schemas(connection: sa.Connection) -> None:
    """Leave only the component's schema, if any, in the search path. A rollback undoes this."""
    schema = schema_of(connection)
    if schema:
        search_path = sa.func.quote_ident(schema)
        connection.execute(sa.select(sa.func.set_config("search_path", search_path, False)))
