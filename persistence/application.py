"""The tables and the database of application services, for packages that know no SQLAlchemy."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib import import_module
from math import inf
from threading import get_ident
from time import monotonic, sleep
from typing import Any

from sqlalchemy import URL, Connection, Engine, MetaData, NullPool, QueuePool, event
from sqlalchemy.orm import Session, scoped_session, sessionmaker
from sqlalchemy.util import ThreadLocalRegistry

from persistence.columns import metadata
from persistence.engine.attendant import Watch
from persistence.engine.database import Database, is_own_engine
from persistence.engine.errors import UnsuitableDatabase
from persistence.engine.own_schema import foreign_metadata
from persistence.held.django import DjangoHold, is_django_connection, pool_of_django
from persistence.held.engines import EngineHold, PlainHold, engine_of, is_held
from persistence.held.examination import Terms
from persistence.held.hold import Hold
from persistence.held.sessions import find_hook_of_sessionmaker

__all__ = [
    "MetaData",
    "Session",
    "count_connections",
    "create_hold",
    "find_hook_of_sessionmaker",
    "has_kept_connection",
    "is_database_of_application",
    "is_django_connection",
    "noticing_other_commits",
    "register_service_metadata",
    "url_of_django_database",
]

_BRIEF_USE_SECONDS = 2.0  # of a connection, by another thread


def register_service_metadata(given: MetaData | None) -> MetaData:
    """Return the tables that others migrate for an application service. There may be none.

    As long as the result exists, new sessions keep the time zone of the database.
    """
    foreign = MetaData() if given is None or given is metadata else given
    foreign_metadata.add(foreign)
    return foreign


def is_database_of_application(source: object) -> bool:
    """Tell whether a service can have an object as its `database`."""
    return isinstance(source, Engine | sessionmaker | scoped_session) or is_django_connection(
        source
    )


def create_hold(source: Any, database: Database, watch: Watch, terms: Terms) -> Hold:
    """Prepare one command's use of a service's `database`. May raise `UnsuitableDatabase`."""
    if source is None:
        return PlainHold(database, watch, terms)
    if is_django_connection(source):
        return DjangoHold(database, watch, terms, source)
    return EngineHold(database, watch, terms, source)


def count_connections(source: Any) -> float:
    """Return how many commands can use a service's `database` at once."""
    if source is None:
        return inf
    if is_django_connection(source):
        django_pool = pool_of_django(source)
        return django_pool.max_size if django_pool else inf
    if isinstance(source, scoped_session) and not isinstance(source.registry, ThreadLocalRegistry):
        return 1  # Its `scopefunc` may give several threads one session.
    pool = engine_of(source).pool
    if isinstance(pool, QueuePool):
        overflow = pool._max_overflow  # SQLAlchemy has no public way to it.
        return inf if overflow < 0 else pool.size() + overflow
    return inf if isinstance(pool, NullPool) else 1


def url_of_django_database() -> URL:
    """Return the URL of Django's default database. Raises `UnsuitableDatabase`."""
    connection = import_module("django.db").connection
    if connection.vendor != "postgresql":
        raise UnsuitableDatabase("Django's database must be PostgreSQL to run `world` there.")
    names = connection.settings_dict
    # In the query, the host may also be the folder of a socket.
    query = {name.lower(): str(names[name]) for name in ("HOST", "PORT") if names[name]}
    user, password = names["USER"] or None, names["PASSWORD"] or None
    return URL.create("postgresql", user, password, database=names["NAME"], query=query)


def has_kept_connection(source: object) -> bool:
    """Tell whether a connection of a service's `database` stays in use: it cannot be held."""
    if not isinstance(source, Engine | sessionmaker | scoped_session):
        return False
    pool = engine_of(source).pool
    gives_up_at = monotonic() + _BRIEF_USE_SECONDS
    while isinstance(pool, QueuePool) and pool.checkedout():
        if monotonic() > gives_up_at:
            return True
        sleep(0.01)
    return False


@contextmanager
def noticing_other_commits(notice: Callable[[], None]) -> Iterator[None]:
    """Call a function whenever this thread commits by an engine that is neither held nor ours."""
    thread_id = get_ident()

    def on_commit(connection: Connection) -> None:
        engine = connection.engine
        if get_ident() == thread_id and not (is_own_engine(engine) or is_held(engine)):
            notice()

    event.listen(Engine, "commit", on_commit)
    try:
        yield
    finally:
        event.remove(Engine, "commit", on_commit)
