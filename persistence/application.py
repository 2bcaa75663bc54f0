"""The tables and the session of application services, for packages that know no SQLAlchemy."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from threading import get_ident

from sqlalchemy import Connection, Engine, MetaData, event
from sqlalchemy.orm import Session

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.own_schema import foreign_metadata

__all__ = ["MetaData", "Session", "noticing_other_commits", "register_service_metadata"]


def register_service_metadata(given: MetaData | None) -> MetaData:
    """Return the tables that others migrate for an application service. There may be none.

    As long as the result exists, new sessions keep the time zone of the database.
    """
    foreign = MetaData() if given is None or given is metadata else given
    foreign_metadata.add(foreign)
    return foreign


@contextmanager
def noticing_other_commits(database: Database, notice: Callable[[], None]) -> Iterator[None]:
    """Call a function whenever this thread commits by another engine than the database's."""
    thread_id = get_ident()

    def on_commit(connection: Connection) -> None:
        if connection.engine is not database.engine and get_ident() == thread_id:
            notice()

    event.listen(Engine, "commit", on_commit)
    try:
        yield
    finally:
        event.remove(Engine, "commit", on_commit)
