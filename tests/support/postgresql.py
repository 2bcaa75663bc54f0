"""Create, clean and drop the PostgreSQL databases of tests."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

import psycopg
from psycopg.sql import SQL, Identifier
from sqlalchemy import Connection, NullPool, create_engine, make_url, text

_VERSION = "alembic_version"
CLEANER = "cleaner"  # the name of a session that tests which count sessions leave out

WORKER = "tests_worker"  # has the rights that deploy/postgresql/users.sql gives to the worker
_ROLE = f"""
    DO $$ BEGIN
        CREATE ROLE {WORKER} LOGIN PASSWORD '{WORKER}';
    EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL; END $$
"""
_RIGHTS = f"""
    ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO {WORKER};
    ALTER DEFAULT PRIVILEGES GRANT USAGE ON SEQUENCES TO {WORKER}
"""

# A test that sets the schema's version back needs this, so that later migrations can run again.
DROP_COLUMNS_AFTER_C035 = """
    ALTER TABLE inbox DROP event_digest;
    ALTER TABLE operations DROP published, DROP letter_ids;
    ALTER TABLE operation_commands
        DROP outbox_id, DROP publication_id, DROP first_failed_at, DROP failure
"""


def as_worker(url: str) -> str:
    """Return the URL with which the processes of a component log in; SQLite knows no users."""
    address = make_url(url)
    if address.get_backend_name() != "postgresql":
        return url
    return address.set(username=WORKER, password=WORKER).render_as_string(hide_password=False)


class PostgreSQLServer:
    """A server on which tests have databases of their own."""

    def __init__(self, url: str) -> None:
        self._url = make_url(url)
        self._engine = create_engine(
            url,
            isolation_level="AUTOCOMMIT",
            pool_pre_ping=True,
            connect_args={"options": "-c synchronous_commit=off"},
        )
        self._execute(_ROLE)

    @contextmanager
    def database(self, template: str | None = None, encoding: str | None = None) -> Iterator[str]:
        """Yield the URL of a new database, a copy of `template` (a URL) or empty; drop it then."""
        source = make_url(template).database if template else "template0"
        name = f"test_{uuid4().hex}"
        written = f"ENCODING '{encoding}' LC_COLLATE 'C' LC_CTYPE 'C'" if encoding else ""
        self._execute(f'CREATE DATABASE "{name}" TEMPLATE "{source}" {written}')
        if not (template or encoding):
            with connect(self._url.set(database=name)) as connection:
                connection.execute(text(_RIGHTS))
        try:
            yield self._url.set(database=name).render_as_string(hide_password=False)
        finally:
            self._execute(f'DROP DATABASE "{name}" WITH (FORCE)')

    def close(self) -> None:
        self._engine.dispose()

    def _execute(self, statement: str) -> None:
        with self._engine.connect() as connection:
            connection.execute(text(statement))


_END_SESSIONS = """
    SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL) WHERE pid <> pg_backend_pid()
    AND datid = (SELECT oid FROM pg_database WHERE datname = current_database())
"""
_TABLES = """
    SELECT relname FROM pg_class
    WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p')
"""
_FUNCTIONS = """
    SELECT oid::regprocedure::text FROM pg_proc
    WHERE oid >= 16384 AND pronamespace = 'public'::regnamespace AND prokind = 'f'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = pg_proc.oid AND deptype IN ('e', 'i'))
"""
# The versions of the schema, and all else that a test may leave behind: columns, indexes, types,
# triggers, settings of the database. The views of `information_schema` would take much longer.
_STRUCTURE = f"""
    SELECT version_num::text AS what FROM {_VERSION}
    UNION ALL SELECT concat_ws(' ', attrelid::regclass, attname, atttypid, atttypmod, attnotnull)
    FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid = ANY (ARRAY(
        SELECT oid FROM pg_class
        WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'v', 'f')
    ))
    UNION ALL SELECT concat_ws(' ', adrelid::regclass, adnum, adbin) FROM pg_attrdef
    UNION ALL SELECT concat_ws(' ', relname, relacl, reloptions, relhasrules, relrowsecurity)
    FROM pg_class WHERE oid >= 16384 -- lower ones are built in
    UNION ALL SELECT conname FROM pg_constraint WHERE oid >= 16384
    UNION ALL SELECT typname FROM pg_type WHERE oid >= 16384
    UNION ALL SELECT concat(nspname, nspacl) FROM pg_namespace
    UNION ALL SELECT defaclacl::text FROM pg_default_acl
    UNION ALL SELECT concat(tgname, tgenabled) FROM pg_trigger WHERE NOT tgisinternal
    UNION ALL SELECT concat(proname, prosrc) FROM pg_proc
    WHERE oid >= 16384 AND pronamespace = 'public'::regnamespace
    UNION ALL SELECT setconfig::text FROM pg_db_role_setting
    WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database())
    ORDER BY what
"""


class MigratedDatabase:
    """A migrated database, lent to one test after the other, empty each time.

    Dropping a database costs a checkpoint, a multiple of what a test takes. A new session costs
    more than the cleaning, so one stays open, called `CLEANER`.
    """

    def __init__(self, url: str) -> None:
        self.url = url
        self._session = self._connect()
        self._migrated = self._session.execute(_STRUCTURE).fetchall()
        self._tables = self._read_names(_TABLES)
        self._functions = self._read_names(_FUNCTIONS)
        tables = sorted(self._tables - {_VERSION})
        # What the audit's trigger forbids to everybody, a replica may do.
        settings = "SET session_replication_role = replica", "SET synchronous_commit = off"
        self._delete = "; ".join([*settings, *(f'DELETE FROM "{table}"' for table in tables)])

    def clean(self) -> bool:
        """Delete all rows, new tables and new functions; return False after any other change.

        Sequences and statistics stay as they are.
        """
        try:
            self._session.execute(_END_SESSIONS)
        except psycopg.OperationalError:  # the test has ended all sessions
            self.close()
            self._session = self._connect()
            self._session.execute(_END_SESSIONS)
        for table in self._read_names(_TABLES) - self._tables:
            self._session.execute(SQL("DROP TABLE IF EXISTS {} CASCADE").format(Identifier(table)))
        for signature in self._read_names(_FUNCTIONS) - self._functions:
            self._session.execute(f"DROP FUNCTION IF EXISTS {signature} CASCADE")
        if self._session.execute(_STRUCTURE).fetchall() != self._migrated:
            return False
        self._session.execute(self._delete)
        return True

    def close(self) -> None:
        self._session.close()

    def _read_names(self, query: str) -> set[str]:
        return {name for (name,) in self._session.execute(query)}

    def _connect(self) -> psycopg.Connection[Any]:
        address = self.url.replace("+psycopg", "", 1)
        return psycopg.connect(address, autocommit=True, application_name=CLEANER)


@contextmanager
def connect(url: Any) -> Iterator[Connection]:
    """Yield a connection on which every statement is its own transaction."""
    engine = create_engine(url, isolation_level="AUTOCOMMIT", poolclass=NullPool)
    with engine.connect() as connection:
        if engine.name == "postgresql":
            connection.execute(text("SET synchronous_commit = off"))
        yield connection
