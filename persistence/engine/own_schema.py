"""Keeps the component's tables in the PostgreSQL schema that `DATABASE_SCHEMA` names.

PostgreSQL silently skips a schema in the search path that is missing or forbidden, also in a
session that is open already. So our statements name the schema, and the search path serves only
a project's own SQL, and our functions.
"""

from typing import Any
from weakref import WeakSet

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
_SELECT_NEXT_SCHEMA = "SELECT (current_schemas(false))[2]"

# Each `MetaData` of an application that has the table of an aggregate.
foreign_metadata: WeakSet[sa.MetaData] = WeakSet()


class OwnSchema:
    """Makes an engine's statements and sessions use the component's schema."""

    def __init__(self, engine: sa.Engine, name: str) -> None:
        self._name = name
        self._application_schema = "public"
        # `schema_translate_map` would move the tables of every `MetaData`.
        engine.dialect.identifier_preparer.schema_for_object = self._schema_for_object
        engine.update_execution_options(**{_EXECUTION_OPTION: name})

    def enter(self, session: PostgresConnection) -> None:
        """Put the schema first in a new session's search path.

        Raises:
            SchemaMissing: It does not exist.
            SchemaUnavailable: The user may not use it.
        """
        session.query_scalar(_PUT_FIRST_IN_SEARCH_PATH, self._name)
        if session.query_scalar("SELECT current_schema()") != self._name:
            raise self._explain_refusal(session)
        self._application_schema = session.query_scalar(_SELECT_NEXT_SCHEMA) or "public"

    def _explain_refusal(self, session: PostgresConnection) -> SchemaUnavailable:
        problem = f"DATABASE_SCHEMA names the schema {self._name}"
        if not session.query_scalar(_SCHEMA_EXISTS, self._name):
            return SchemaMissing(
                f"{problem}, which does not exist.",
                f"Correct the name, or run `{cli_program_name()} migrate`.",
            )
        user = session.query_scalar("SELECT current_user")
        return SchemaUnavailable(
            f"{problem}, which the user {user} may not use.",
            f'Let its owner run: GRANT USAGE ON SCHEMA "{self._name}" TO "{user}".',
        )

    def _schema_for_object(self, obj: Any) -> Any:
        """Return the schema to write before the name of a table, or of any other object."""
        if obj.schema or not isinstance(obj, sa.Table):
            return obj.schema
        if obj.metadata is metadata:
            return self._name
        is_hidden_by_ours = obj.metadata in foreign_metadata and obj.name in metadata.tables
        return self._application_schema if is_hidden_by_ours else None


def schema_of(connection: sa.Connection) -> str | None:
    """Return the component's schema in a connection's database, or None if it has none."""
    schema: str | None = connection.get_execution_options().get(_EXECUTION_OPTION)
    return schema


def hide_other_schemas(connection: sa.Connection) -> None:
    """Leave only the component's schema, if any, in the search path. A rollback undoes this."""
    schema = schema_of(connection)
    if schema:
        search_path = sa.func.quote_ident(schema)
        connection.execute(sa.select(sa.func.set_config("search_path", search_path, False)))
