"""Checks at startup that the database is one that the worker can use."""

import os
from secrets import randbits

import sqlalchemy as sa

from persistence.engine import errors
from persistence.engine.database import Database, database_file
from persistence.engine.errors import driver_errors

_ANOTHER_FILE = "Correct DATABASE_URL, or what is there."


def check_database(database: Database) -> None:
    """Raise `Unsuitable` where no waiting would help, another error where it might.

    Asked once, before work begins, and only by who works: on a replica nothing can be locked or
    written.
    """
    if database.is_postgresql:
        _check_sessions(database)
        return
    # An SQLite file is no server that may come back: what is wrong with it is a mistake.
    try:
        with driver_errors(), database.autocommit_connection() as connection:
            _check_version(connection)
            connection.exec_driver_sql("PRAGMA schema_version")  # reads, and locks nobody out
            path = database_file(connection)
    except errors.Conflict:
        return  # somebody writes, so it can be written
    except errors.StorageUnavailable as error:
        raise errors.Unsuitable(
            f"The SQLite file {database.url.database} is of no use: {error}.", _ANOTHER_FILE
        ) from error
    for place in (path, path.parent):
        if not os.access(place, os.W_OK):
            raise errors.Unsuitable(
                f"The SQLite file {path} is of no use: {place} cannot be written.", _ANOTHER_FILE
            )


def _check_version(connection: sa.Connection) -> None:
    # Before, PostgreSQL does not end the silent session of a frozen relay, and SQLite has no
    # RETURNING.
    name, least, way_out = {
        "postgresql": ("PostgreSQL", (14,), "Upgrade it."),
        "sqlite": ("SQLite", (3, 35), "Use a Python that has a newer one."),
    }[connection.dialect.name]
    version = connection.dialect.server_version_info or least
    if version < least:
        actual, required = (".".join(map(str, numbers)) for numbers in (version, least))
        raise errors.Unsuitable(f"{name} {actual} is too old: {required} is the least.", way_out)


def _check_sessions(database: Database) -> None:
    """Leave a session for a moment while a transaction is open, and see whether it is the same."""
    key, session = randbits(63), sa.func.pg_backend_pid()
    try:
        with driver_errors(), database.autocommit_connection() as connection:
            _check_version(connection)
            first = connection.execute(sa.select(session, sa.func.pg_try_advisory_lock(key))).one()
            with database.engine.connect() as other:
                # A pooler gives it the session that has just become free: ours.
                is_ours = other.scalar(sa.select(session)) != first[0]
                again = sa.select(session, sa.func.pg_advisory_unlock(key))
                is_ours = is_ours and connection.execute(again).one() == first
    except errors.StorageUnavailable as error:
        if "statement pooling mode" not in str(error):  # with which PgBouncer refuses a BEGIN
            raise
        is_ours = False
    if not is_ours:
        raise errors.Unsuitable(
            "The database is behind a pooler that gives each transaction another session (PgBouncer"
            " with pool_mode transaction or statement): locks and plans need one of our own.",
            "Set pool_mode = session, or connect to PostgreSQL itself.",
        )
