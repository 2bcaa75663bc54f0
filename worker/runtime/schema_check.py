"""Checks at startup that the database and its schema are fit for this release."""

from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.schema.migrating import check_migrations_applied
from persistence.schema.number_check import check_columns_keep_numbers_exact
from persistence.schema.table_check import check_tables_and_columns_exist
from worker.runtime.logger import log


def require_schema(database: Database) -> None:
    """Raise an error if the database's configuration or schema does not fit this release.

    Call this only at startup, because it needs a second database session.
    """
    check_database_is_supported(database)
    if check_migrations_applied(database):
        check_tables_and_columns_exist(database)
    else:
        log.warning("the database schema is newer than this program")
    check_columns_keep_numbers_exact(database)
