"""Checks that an application's connection leads to our database, and may write our tables."""

import os
from collections.abc import Set
from contextlib import closing
from dataclasses import dataclass, field
from time import monotonic
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.engine.own_schema import qualify
from persistence.held.statements import Kind, Statement

FUNCTION_CACHE_SECONDS = 60.0

# What the statement at the end of a command needs.
_PRIVILEGES_BY_TABLE = {
    "inbox": ("SELECT", "INSERT", "UPDATE"),
    "further_subjects": ("INSERT",),
    "outbox": ("INSERT",),
    "outbox_publications": ("INSERT",),
    "retries": ("SELECT", "INSERT", "DELETE"),
    "incoming_commands": ("SELECT", "DELETE"),
}
_SELECT_IDENTITY = (
    "SELECT extract(epoch FROM pg_postmaster_start_time()) || ' ' || current_database()"
)
_SELECT_OWN_FACTS = sa.text(f"""
    {_SELECT_IDENTITY}, current_setting('idle_in_transaction_session_timeout'), (
        SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE pg_class.oid = to_regclass(:table)
    )
""")  # noqa: S608 - it joins only constants
_SELECT_MISSING_GRANTS = """
    WITH own AS (SELECT oid FROM pg_namespace WHERE nspname = %(schema)s),
    needed AS (
        SELECT pg_class.oid, relname, privilege
        FROM unnest(%(tables)s::text[], %(privileges)s::text[]) AS listed (name, privilege)
        JOIN pg_class ON relname = name AND relnamespace = (SELECT oid FROM own)
    ),
    missing (step, what) AS (
        SELECT 1, 'USAGE ON SCHEMA ' || quote_ident(%(schema)s)
        FROM own WHERE NOT has_schema_privilege(oid, 'USAGE')
        UNION SELECT 2, string_agg(privilege, ', ' ORDER BY privilege)
            || ' ON ' || quote_ident(%(schema)s) || '.' || relname
        FROM needed WHERE NOT has_table_privilege(oid, privilege) GROUP BY relname
        UNION SELECT 3, 'USAGE ON SEQUENCE ' || quote_ident(%(schema)s) || '.' || serial.relname
        FROM needed JOIN pg_depend ON refobjid = needed.oid AND deptype = 'a'
        JOIN pg_class AS serial ON serial.oid = objid AND classid = 'pg_class'::regclass
        WHERE privilege = 'INSERT' AND CASE
            WHEN relkind = 'S' THEN NOT has_sequence_privilege(serial.oid, 'USAGE, UPDATE')
        END
    )
    SELECT pg_backend_pid(), string_agg(
        'GRANT ' || what || ' TO ' || quote_ident(current_user) || ';', ' ' ORDER BY step, what
    )
    FROM missing
"""
# A function that is not volatile can still write, by calling one that is.
_SELECT_WRITING_FUNCTIONS = sa.text("""
    SELECT name FROM pg_proc AS called, regexp_replace(lower(proname), '\\W', '_', 'g') AS name
    WHERE name = ANY (:names) AND CASE
        WHEN pronamespace = 'pg_catalog'::regnamespace THEN proname ~ '^(pg_notify|lo_.*|lowrite)$'
        WHEN provolatile = 'v' THEN true
        ELSE EXISTS (
            SELECT FROM pg_proc,
                regexp_matches(lower(called.prosrc), '(\\w+)"?\\s*\\(', 'g') AS word
            WHERE lower(proname) = word[1] AND provolatile = 'v'
                AND pronamespace <> 'pg_catalog'::regnamespace
        )
    END
""")
_SELECT_WRITING_VIEWS = sa.text("""
    WITH RECURSIVE writers (catalog, oid) AS (
        SELECT 'pg_proc'::regclass, oid FROM pg_proc
        WHERE provolatile = 'v' AND pronamespace <> 'pg_catalog'::regnamespace
        UNION SELECT 'pg_class'::regclass, ev_class FROM writers
        JOIN pg_depend ON refclassid = catalog AND refobjid = writers.oid
        JOIN pg_rewrite ON classid = 'pg_rewrite'::regclass AND pg_rewrite.oid = objid
    )
    SELECT regexp_replace(lower(relname), '\\W', '_', 'g') FROM pg_class JOIN writers USING (oid)
    WHERE catalog = 'pg_class'::regclass AND relkind = 'v'
""")
_OTHER_DATABASE_REMEDY = (
    "Let both name the same one. In a test, let the fixture `world_database_url` return the"
    " application's URL."
)


class Terms(NamedTuple):
    """What the commands on a held connection need, beyond those of any application service.

    Attributes:
        has_own_session: The worker commits one session for the code.
        writes_dead_letters: A command may commit together with its dead letter.
        idle_seconds: How long a transaction may be idle, if not as long as one of ours.
    """

    has_own_session: bool = True
    writes_dead_letters: bool = False
    idle_seconds: float | None = None


class Facts(NamedTuple):
    """What is known of a connection that has passed.

    Attributes:
        identity: What `read_identity` gives for our database.
        schema: The schema of our tables on PostgreSQL.
        pid: The server's process. It is 0 behind a pooler, where it may change.
        idle_timeout: That of our own sessions, unless the terms name another.
    """

    identity: str
    schema: str | None = None
    pid: int = 0
    idle_timeout: str = "0"


@dataclass
class Knowledge:
    """What has been found out about one `Database`."""

    facts_by_driver: WeakKeyDictionary[Any, Facts] = field(default_factory=WeakKeyDictionary)
    sqlite_identity: str | None = None
    writes_by_function: dict[str, bool] = field(default_factory=dict)
    writing_views: Set[str] = frozenset()
    functions_expire_at: float = 0.0


_knowledge = WeakKeyDictionary[Database, Knowledge]()


def knowledge_of(database: Database) -> Knowledge:
    return _knowledge.get(database) or _knowledge.setdefault(database, Knowledge())


def read_identity(driver: Any, dialect_name: str) -> str:
    """Return a text that is equal for two connections just if they lead to one database."""
    with closing(driver.cursor()) as cursor:
        if dialect_name == "postgresql":
            cursor.execute(_SELECT_IDENTITY)
            return str(cursor.fetchone()[0])
        cursor.execute("PRAGMA database_list")
        return str(os.path.realpath(cursor.fetchall()[0][2]))


def require_same_kind(database: Database, dialect_name: str) -> None:
    if dialect_name != database.engine.name:
        raise UnsuitableDatabase(
            f"A service's `database` leads to {dialect_name}, and DATABASE_URL to"
            f" {database.engine.name}.",
            _OTHER_DATABASE_REMEDY,
        )


def distrust_connections(database: Database) -> None:
    """Have each connection of an application examined before its next use."""
    knowledge_of(database).facts_by_driver.clear()


def examine_sqlite(database: Database, driver: Any) -> Facts:
    """Check a connection of sqlite3. Raises `UnsuitableDatabase`, or an error of the driver."""
    knowledge = knowledge_of(database)
    if knowledge.sqlite_identity is None:
        with closing(database.engine.raw_connection()) as own:
            knowledge.sqlite_identity = read_identity(own, "sqlite")
    _require_same_database(knowledge.sqlite_identity, read_identity(driver, "sqlite"))
    return Facts(knowledge.sqlite_identity)


def examine_postgresql(database: Database, driver: Any, terms: Terms) -> Facts:
    """Check a connection of psycopg or psycopg2, likewise. This begins a transaction."""
    table = qualify(next(iter(_PRIVILEGES_BY_TABLE)), database.engine.dialect)
    (own,) = database.read_without_transaction(_SELECT_OWN_FACTS, {"table": table})
    identity, idle_timeout, schema = own
    _require_same_database(identity, read_identity(driver, "postgresql"))
    needed = [(name, each) for name, names in _PRIVILEGES_BY_TABLE.items() for each in names]
    if terms.writes_dead_letters:
        needed.append(("dead_letters", "INSERT"))
    if terms.idle_seconds:
        idle_timeout = f"{terms.idle_seconds:.0f}s"
    tables, privileges = map(list, zip(*needed, strict=True))
    with closing(driver.cursor()) as cursor:
        parameters = {"schema": schema, "tables": tables, "privileges": privileges}
        cursor.execute(_SELECT_MISSING_GRANTS, parameters)
        pid, grants = cursor.fetchone()
    if grants:
        raise UnsuitableDatabase(
            "The role of a service's `database` may not write the component's tables.",
            f"Let their owner run: {grants}",
        )
    # A pooler announces an id that it has made up.
    return Facts(identity, schema, pid if pid == driver.info.backend_pid else 0, idle_timeout)


def _require_same_database(own_identity: str, identity: str) -> None:
    if identity != own_identity:
        raise UnsuitableDatabase(
            "A service's `database` leads to another database than DATABASE_URL.",
            _OTHER_DATABASE_REMEDY,
        )


def may_write(database: Database, statement: Statement) -> bool:
    """Tell whether a statement may write a table that it does not name as its target.

    Raises:
        PersistenceError: The catalogue cannot be read.
    """
    if statement.kind is Kind.OPAQUE:
        return True
    if not (database.is_postgresql and (statement.calls or statement.read_names)):
        return False
    knowledge = knowledge_of(database)
    if monotonic() > knowledge.functions_expire_at:
        views = database.read_without_transaction(_SELECT_WRITING_VIEWS, {})
        knowledge.writing_views = {name for (name,) in views}
        knowledge.writes_by_function = {}
        knowledge.functions_expire_at = monotonic() + FUNCTION_CACHE_SECONDS
    writes = knowledge.writes_by_function
    if unknown := [name for name in statement.calls if name not in writes]:
        rows = database.read_without_transaction(_SELECT_WRITING_FUNCTIONS, {"names": unknown})
        writes.update({name: (name,) in rows for name in unknown})
    has_writing_view = not knowledge.writing_views.isdisjoint(statement.read_names or ())
    return has_writing_view or any(writes[name] for name in statement.calls)
