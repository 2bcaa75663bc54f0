"""Tells the relay, through the database, that a process is about to create the event exchange."""

from collections.abc import Callable

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.outbox.routes import record_missing_exchange
from persistence.schema.inspection import is_missing_sqlite_file
from worker.runtime.logs.logger import log

RECORD_TIMEOUT_SECONDS = 2.0


def announce_new_exchange(open_database: Callable[..., Database], component_name: str) -> None:
    """Make every relay wait for bindings. A process calls this before it creates the exchange.

    If the database fails, this is only logged: an event that is lost then can be republished.
    """
    with open_database(deadline=RECORD_TIMEOUT_SECONDS) as database:
        if is_missing_sqlite_file(database):
            return
        try:
            record_missing_exchange(database, component_name)
        except PersistenceError as error:
            log.info("cannot tell the relay that its exchange is new", error=str(error))
