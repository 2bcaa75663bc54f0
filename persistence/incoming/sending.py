"""Inserts an incoming command on an application's own connection, in its open transaction.

No library is imported for the sake of its connections: whoever has one has imported it already.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

import psycopg
import sqlalchemy as sa
from psycopg.rows import tuple_row
from sqlalchemy.orm import Session, scoped_session

from persistence.config.project import cli_program_name
from persistence.incoming import uncommitted
from persistence.tables import incoming_commands

_UNDEFINED_TABLE_SQLSTATE = "42P01"


class NewRow(NamedTuple):
    """The public columns of an incoming command. `body` and `headers` are JSON."""

    component: str
    type: str
    body: str
    headers: str


class Insertion(NamedTuple):
    """A command as a row for the table `incoming_commands` of a schema."""

    command: object
    schema: str | None
    row: NewRow


def insert_row(connection: Any, insertion: Insertion) -> None:
    """Insert a row with a connection of SQLAlchemy, Django or psycopg. Nothing is committed.

    Raises:
        TypeError: It is no such connection.
        RuntimeError: Its database is not the component's.
    """
    check_connection(connection)
    if isinstance(connection, scoped_session):
        _insert_with_sqlalchemy(connection(), insertion)
    elif isinstance(connection, Session | sa.Connection):
        _insert_with_sqlalchemy(connection, insertion)
    elif isinstance(connection, psycopg.Connection):
        _insert_with_psycopg(connection, insertion)
    else:
        _insert_with_django(connection, insertion)


async def insert_row_async(connection: Any, insertion: Insertion) -> None:
    """Do as `insert_row` does, with one of SQLAlchemy's async connections."""
    check_async_connection(connection)
    if callable(connection):  # An `async_scoped_session` returns the session of this task.
        connection = connection()
    await connection.run_sync(_insert_with_sqlalchemy, insertion)


def check_connection(connection: object) -> None:
    """Raise `TypeError` unless `insert_row` takes this kind of connection."""
    if _is_async_connection(connection):
        raise TypeError(
            f"The connection is an {type(connection).__name__}: use `await client.send_async(…)`."
        )
    classes = (scoped_session, Session, sa.Connection, psycopg.Connection)
    if not (isinstance(connection, classes) or _is_django_connection(connection)):
        raise TypeError(
            "connection must be a Session or Connection of SQLAlchemy, Django's `connection`, or a"
            f" Connection of psycopg 3, not {_class_name(connection)}."
        )


def check_async_connection(connection: object) -> None:
    """Raise `TypeError` unless `insert_row_async` takes this kind of connection."""
    if not _is_async_connection(connection):
        raise TypeError(
            "connection must be an AsyncSession or AsyncConnection of SQLAlchemy, not"
            f" {_class_name(connection)}. For a connection that blocks, use `send`; in an async"
            " view of Django, inside `sync_to_async`."
        )


def _insert_with_sqlalchemy(connection: Session | sa.Connection, insertion: Insertion) -> None:
    command, schema, row = insertion
    bind = _bind_of(connection, _build_insert(schema, row))
    schema = _schema_on(bind.dialect.name, schema)
    with _explaining_missing_table(schema):
        result = connection.execute(_build_insert(schema, row))
    assert isinstance(result, sa.CursorResult)
    # Not the session's own transaction, which may be only a part of the connection's.
    uncommitted.remember_for_sqlalchemy(result.connection, command)


def _bind_of(connection: Session | sa.Connection, insert: sa.Insert) -> sa.Engine | sa.Connection:
    if isinstance(connection, sa.Connection):
        return connection
    try:
        return connection.get_bind(clause=insert)
    except sa.exc.UnboundExecutionError:
        raise TypeError(
            "The session has no default database. Pass the connection that it uses for a model in"
            ' the component\'s database: `session.connection(bind_arguments={"mapper": Model})`.'
        ) from None


def _build_insert(schema: str | None, row: NewRow) -> sa.Insert:
    # Our `Table` would return the id, which needs a further privilege. And the application's
    # `schema_translate_map` would move it.
    columns = (sa.column(name, sa.Text) for name in NewRow._fields)
    table = sa.table(incoming_commands.name, *columns, schema=schema)
    return table.insert().values(row._asdict())


def _insert_with_psycopg(connection: psycopg.Connection[Any], insertion: Insertion) -> None:
    command, schema, row = insertion
    statement = f"{_insert_as_text(schema)} RETURNING txid_current()"
    # Not `connection.cursor()`, whose class may expect other placeholders.
    cursor = psycopg.Cursor(connection, row_factory=tuple_row)
    with cursor, _explaining_missing_table(schema):
        # A prepared statement would stay behind in a pooler.
        for (transaction_id,) in cursor.execute(statement, row, prepare=False):
            uncommitted.remember_for_psycopg(connection, transaction_id, command)


def _insert_with_django(connection: Any, insertion: Insertion) -> None:
    schema = _schema_on(connection.vendor, insertion.schema)
    with connection.cursor() as cursor, _explaining_missing_table(schema):
        cursor.execute(_insert_as_text(schema), insertion.row)
    uncommitted.remember_for_django(cursor.db, insertion.command)


def _insert_as_text(schema: str | None) -> str:
    columns = ", ".join(NewRow._fields)
    return f"INSERT INTO {_table_name(schema)} ({columns}) VALUES (%s, %s, %s, %s)"  # noqa: S608 - the settings allow no quote in the name of a schema


def _schema_on(dialect_name: str, schema: str | None) -> str | None:
    """Return the schema that the table has in this kind of database."""
    if dialect_name not in ("postgresql", "sqlite"):
        raise RuntimeError(
            f"The connection does not lead to the component's database, but to {dialect_name}."
            " Pass a connection to the component's PostgreSQL or SQLite database."
        )
    return schema if dialect_name == "postgresql" else None


def _table_name(schema: str | None) -> str:
    return f'"{schema}".{incoming_commands.name}' if schema else incoming_commands.name


@contextmanager
def _explaining_missing_table(schema: str | None) -> Iterator[None]:
    try:
        yield
    except Exception as error:  # Each driver has its own classes.
        if not _is_table_missing(error):
            raise
        raise RuntimeError(
            "The connection does not lead to the component's database: it finds no table"
            f" {_table_name(schema)}. In a test, use `worker.testing.record_commands()`, and for"
            " `world` or `wire` the fixture `world_database_url`. Outside of tests, pass a"
            " connection to the database that the worker uses, and give both the same"
            f" DATABASE_SCHEMA. If that is so already, run `{cli_program_name()} migrate`."
        ) from error


def _is_table_missing(error: Exception) -> bool:
    # SQLAlchemy and Django raise their own exceptions from the driver's.
    cause = error.__cause__ or error
    text = str(cause)
    sqlstate = getattr(cause, "sqlstate", None) or getattr(cause, "pgcode", None)
    is_missing = sqlstate == _UNDEFINED_TABLE_SQLSTATE or text.startswith("no such table")
    # A session first flushes the application's objects, whose table may be the missing one.
    return is_missing and incoming_commands.name in text


def _is_django_connection(connection: object) -> bool:
    # `django.db.connection` is a proxy, so its class tells nothing.
    return hasattr(connection, "in_atomic_block") and hasattr(connection, "vendor")


def _is_async_connection(connection: object) -> bool:
    module = sys.modules.get("sqlalchemy.ext.asyncio")
    if module is None:
        return False
    classes = (module.AsyncSession, module.async_scoped_session, module.AsyncConnection)
    return isinstance(connection, classes)


def _class_name(value: object) -> str:
    return f"{type(value).__module__}.{type(value).__qualname__}"
