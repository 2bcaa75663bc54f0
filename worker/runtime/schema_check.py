"""Checks at startup that the database and its schema are fit for this release."""

from persistence.engine.database import Database
from persistence.engine.database_checks import check_database
from persistence.schema.migrating import check_schema
from persistence.schema.number_check import check_number_columns
from persistence.schema.table_check import check_tables
from worker.runtime.logger import log


def require_schema(database: Database) -> None:
    """Raise an error if the database's configuration or schema does not fit this release.

    Call this only at startup, because it needs a second database session.
    """
    check_database(database)
    if check_schema(database):
        check_tables(database)
    else:
        log.warning("the database schema is newer than this program")
    check_number_columns(database)
