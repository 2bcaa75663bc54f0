"""Checks that the database is one that the worker can use."""

import os
from typing import Any

import sqlalchemy as sa

from persistence.engine import errors, poolers
from persistence.engine.database import Database, sqlite_file_path
from persistence.engine.errors import translate_driver_errors

_BAD_SQLITE_FILE_HINT = "Correct DATABASE_URL, or the file that it names."


def check_database_is_supported(database: Database) -> None:
    """Check the database's version, and that its connection pooler or SQLite file is usable.

    Call it only in processes that write: a replica allows no locks or writes.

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
    try:
        with translate_driver_errors(), database.autocommit_connection() as connection:
            _check_minimum_database_version(connection)
            require_own_session(connection)
    except errors.DatabaseUnavailable as error:
        if "statement pooling mode" not in str(error):  # PgBouncer's refusal of a BEGIN
            raise
        raise poolers.shared_session_error() from None


def require_own_session(connection: sa.Connection) -> int:
    """Check that no pooler shares the session of an autocommit connection, and return its id.

    Raises:
        UnsuitableDatabase: The connection gets another session, or another connection gets its own.
    """
    own: Any = connection.connection.driver_connection
    if own.is_shared or poolers.is_shared(
        own, poolers.pin_session(own)
    ):  # The mode may have changed.
        connection.invalidate()  # A new connection notices when the mode is corrected.
        raise poolers.shared_session_error()
    return poolers.read_session_id(own)
