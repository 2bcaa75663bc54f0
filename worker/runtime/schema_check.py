from persistence.engine.database import Database, check_database
from persistence.schema.history import check_tables
from persistence.schema.migrating import check_schema
from persistence.schema.number_check import check_number_columns
from worker.runtime.logs import log


def require_schema(database: Database) -> None:
    """Raise `Unsuitable` if we cannot work here. For the start, as it takes a second session."""
    check_database(database)
    if check_schema(database):
        check_tables(database)
    else:
        log.warning("the database schema is newer than this program")
    check_number_columns(database)
