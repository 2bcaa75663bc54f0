"""Keeps the component's tables in the PostgreSQL schema that `DATABASE_SCHEMA` names.

PostgreSQL silently skips a schema in the search path that is missing or forbidden, also in a
session that is open already. So our statements name the schema, and the search path serves only
a project's own SQL, and our functions.
"""

import logging
from functools import cache
from typing import Any
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler

from persistence.columns import metadata
from persistence.config.project import cli_program_name
from persistence.engine.errors import SchemaMissing, SchemaUnavailable
from persistence.engine.sessions import PostgresConnection

_EXECUTION_OPTION = "own_schema"

_APPEND_TO_SEARCH_PATH = """
    SELECT set_config('search_path', concat_ws(
        ', ', nullif(current_setting('search_path'), ''), quote_ident(%(schema)s)
    ), %(is_local)s)
"""
_PUT_FIRST_IN_SEARCH_PATH = """
    SELECT set_config('search_path', concat_ws(
        ', ', quote_ident(%(schema)s), current_setting('search_path')
    ), %(is_local)s)
"""
_SCHEMA_EXISTS = "SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = %(schema)s)"
_SELECT_SEARCHED_SCHEMAS = "SELECT current_schemas(false)"
# The objects of our schema that the search path hides, each table with the schema of its namesake.
# The component's functions are left out, and so are trigger functions and the sequences of columns.
_SELECT_HIDDEN_NAMES = """
    SELECT coalesce(json_object_agg(name, namesake_schema), '{}') FROM (
        SELECT own.relname::text, nspname
        FROM pg_class AS own, pg_class AS found JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE own.relnamespace = to_regnamespace(quote_ident(%(schema)s))
            AND own.relkind NOT IN ('i', 'I') AND nspname <> %(schema)s
            AND (own.relkind <> 'S' OR NOT EXISTS (
                SELECT FROM pg_depend
                WHERE classid = 'pg_class'::regclass AND objid = own.oid AND deptype IN ('a', 'i')
            ))
            AND found.relname = own.relname AND pg_table_is_visible(found.oid)
        UNION ALL
        SELECT typname, NULL FROM pg_type
        WHERE typnamespace = to_regnamespace(quote_ident(%(schema)s))
            AND typtype IN ('e', 'd') AND NOT pg_type_is_visible(oid)
        UNION ALL
        SELECT proname || '()', NULL FROM pg_proc
        WHERE pronamespace = to_regnamespace(quote_ident(%(schema)s))
            AND proname NOT IN ('audit_days', 'audit_ended', 'audit_is_logged', 'audit_masked')
            AND prorettype <> 'trigger'::regtype AND NOT pg_function_is_visible(oid)
    ) AS hidden (name, namesake_schema)
"""

# The names of the component's own tables, as opposed to a project's. `tables.py` adds them.
worker_table_names: set[str] = set()
# Each `MetaData` of an application that has the table of an aggregate.
foreign_metadata: WeakSet[sa.MetaData] = WeakSet()

_log = logging.getLogger(__name__)


class OwnSchema:
    """Makes an engine's statements and sessions use the component's schema."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._application_schema = "public"
        self._schema_of_namesake: dict[str, str | None] = {}

    def apply_to(self, engine: sa.Engine) -> None:
        """Have an engine's statements name the schema."""
        # `schema_translate_map` would move the tables of every `MetaData`.
        engine.dialect.identifier_preparer.schema_for_object = self._schema_for_object
        engine.update_execution_options(**{_EXECUTION_OPTION: self._name})

    def enter(self, session: PostgresConnection, *, is_migration: bool) -> None:
        """Add the schema to a new session's search path.

        It comes last, so that an application's triggers find the tables that they always find. It
        comes first for migrations, and where a project's own SQL would miss the project's table.

        Raises:
            SchemaMissing: It does not exist.
            SchemaUnavailable: The user may not use it.
        """
        session.configure(_APPEND_TO_SEARCH_PATH, schema=self._name)
        searched = session.query_scalar(_SELECT_SEARCHED_SCHEMAS)
        if self._name not in searched:
            raise self._explain_refusal(session)
        self._application_schema = next((each for each in searched if each != self._name), "public")
        self._schema_of_namesake = session.query_scalar(
            _SELECT_HIDDEN_NAMES, {"schema": self._name}
        )
        hidden = sorted(filter(_belongs_to_project, self._schema_of_namesake))
        if hidden:
            _warn_of_hidden_tables(self._name, ", ".join(hidden))
        if hidden or is_migration:
            session.configure(_PUT_FIRST_IN_SEARCH_PATH, schema=self._name)

    def _explain_refusal(self, session: PostgresConnection) -> SchemaUnavailable:
        problem = f"DATABASE_SCHEMA names the schema {self._name}"
        if not session.query_scalar(_SCHEMA_EXISTS, {"schema": self._name}):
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
        if obj is metadata:
            return self._name
        if obj.schema or not isinstance(obj, sa.Table):
            return obj.schema
        if obj.metadata is metadata:
            return self._name
        if obj.metadata in foreign_metadata and obj.name in metadata.tables:
            return self._schema_of_namesake.get(obj.name) or self._application_schema
        return None


def _belongs_to_project(name: str) -> bool:
    return name not in worker_table_names and not name.startswith("alembic_version")


@cache
def _warn_of_hidden_tables(schema: str, names: str) -> None:
    _log.warning(
        "The schema %s comes first in the search path, because the application also has: %s. So an"
        " application's trigger may use a table of the component, such as audit, instead of its"
        " own. Rename the project's objects, or let such triggers name their schema.",
        schema,
        names,
    )


def qualify(name: str, dialect: sa.Dialect) -> str:
    """Return the name of one of our tables or functions, with our schema if there is one."""
    preparer = dialect.identifier_preparer
    schema = preparer.schema_for_object(metadata)
    return f"{preparer.quote_schema(schema)}.{name}" if schema else name


class OwnFunction(sa.Function[Any]):
    """A call of an SQL function that our migrations have created."""

    inherit_cache = True


@compiles(OwnFunction)
def _compile_own_function(call: OwnFunction, compiler: SQLCompiler, **options: Any) -> str:
    return qualify(compiler.visit_function(call, **options), compiler.dialect)


def schema_of(connection: sa.Connection) -> str | None:
    """Return the component's schema in a connection's database, or None if it has none."""
    schema: str | None = connection.get_execution_options().get(_EXECUTION_OPTION)
    return schema


def hide_other_schemas(connection: sa.Connection) -> None:
    """Leave only the component's schema, if any, in the search path. A rollback undoes this."""
    schema = schema_of(connection)
    if schema:
        connection.dialect.default_schema_name = schema  # Alembic goes by it.
        search_path = sa.func.quote_ident(schema)
        connection.execute(sa.select(sa.func.set_config("search_path", search_path, False)))
