"""Checks at startup that the database is one that the worker can use."""

import os
from secrets import randbits

import sqlalchemy as sa

from persistence.engine import errors
from persistence.engine.database import Database, sqlite_file_path
from persistence.engine.errors import translate_driver_errors

_BAD_SQLITE_FILE_HINT = "Correct DATABASE_URL, or the file that it names."


def check_database_is_supported(database: Database) -> None:
    """Check the database's version, and that its connection pooler or SQLite file is usable.

    Call it once at startup, and only in processes that write: a replica allows no locks or writes.

    Raises:
        UnsuitableDatabase: An operator has to change something.
        PersistenceError: The check failed for a reason that may pass.
    """
    if database.is_postgresql:
        _check_postgresql_version_and_pooler(database)
    else:
        _check_sqlite_version_and_file(database)


def _check_sqlite_version_and_file(database: Database) -> None:
    """Check that SQLite is recent enough, and that its file can be read and written."""
    # Unlike a server, a file does not come back by itself. So no error here counts as an outage.
    try:
        with translate_driver_errors(), database.autocommit_connection() as connection:
            _check_minimum_database_version(connection)
            # reads the file without blocking writers
            connection.exec_driver_sql("PRAGMA schema_version")
            path = sqlite_file_path(connection)
    except errors.TransactionConflict:
        return  # Another process is writing, so the file is writable.
    except errors.DatabaseUnavailable as error:
        raise errors.UnsuitableDatabase(
            f"The SQLite file {database.url.database} is of no use: {error}.", _BAD_SQLITE_FILE_HINT
        ) from error
    for file_or_folder in (path, path.parent):
        if not os.access(file_or_folder, os.W_OK):
            raise errors.UnsuitableDatabase(
                f"The SQLite file {path} is of no use: {file_or_folder} cannot be written.",
                _BAD_SQLITE_FILE_HINT,
            )


def _check_minimum_database_version(connection: sa.Connection) -> None:
    """Raise `UnsuitableDatabase` if the database is older than the oldest supported version."""
    # PostgreSQL 14 added `idle_session_timeout`, which ends the session of a frozen relay. SQLite
    # 3.35 added RETURNING.
    name, minimum, remedy = {
        "postgresql": ("PostgreSQL", (14,), "Upgrade it."),
        "sqlite": ("SQLite", (3, 35), "Use a Python that has a newer one."),
    }[connection.dialect.name]
    version = connection.dialect.server_version_info or minimum
    if version < minimum:
        actual, required = (".".join(map(str, numbers)) for numbers in (version, minimum))
        raise errors.UnsuitableDatabase(
            f"{name} {actual} is too old: {required} is the least.", remedy
        )


def _check_postgresql_version_and_pooler(database: Database) -> None:
    """Check PostgreSQL's version, and that no pooler shares server sessions between connections.

    The test takes a lock on one connection and opens a transaction on another. The first connection
    must still have its server session and its lock afterwards.
    """
    lock_key = randbits(63)
    backend_pid = sa.func.pg_backend_pid()
    try:
        with translate_driver_errors(), database.autocommit_connection() as connection:
            _check_minimum_database_version(connection)
            take_lock = sa.select(backend_pid, sa.func.pg_try_advisory_lock(lock_key))
            release_lock = sa.select(backend_pid, sa.func.pg_advisory_unlock(lock_key))
            pid_and_lock = connection.execute(take_lock).one()
            with database.engine.connect() as other:
                # A transaction pooler would give it the session that has just become idle.
                has_own_session = other.scalar(sa.select(backend_pid)) != pid_and_lock[0]
                has_own_session = (
                    has_own_session and connection.execute(release_lock).one() == pid_and_lock
                )
    except errors.DatabaseUnavailable as error:
        if "statement pooling mode" not in str(error):  # PgBouncer's refusal of a BEGIN
            raise
        has_own_session = False
    if not has_own_session:
        raise errors.UnsuitableDatabase(
            "The database is behind a pooler that gives each transaction another session (PgBouncer"
            " with pool_mode transaction or statement): locks and prepared statements need a fixed"
            " session.",
            "Set pool_mode = session, or connect to PostgreSQL itself.",
        )
