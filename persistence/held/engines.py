"""Leads all that a thread does by one engine of SQLAlchemy to the held connection."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Session, scoped_session, sessionmaker

from persistence.engine.attendant import Watch
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.held.examination import Terms
from persistence.held.hold import Hold, current_hold, describe_ignored_error
from persistence.held.sessions import Sessions
from persistence.held.stand_ins import StandIn

EngineSource = sa.Engine | sessionmaker[Any] | scoped_session[Any]


def engine_of(source: EngineSource) -> sa.Engine:
    """Return the engine behind a source. `ON_START` may bind it, so this is asked each time."""
    maker = source.session_factory if isinstance(source, scoped_session) else source
    engine = maker.kw.get("bind") if isinstance(maker, sessionmaker) else maker
    if not isinstance(engine, sa.Engine):
        raise UnsuitableDatabase(
            "The sessionmaker that a service has as `database` is not bound to an engine.",
            "Give it `bind=engine`, or pass the engine itself.",
        )
    return engine


def is_held(engine: sa.Engine) -> bool:
    """Tell whether this thread now gets stand-ins from an engine."""
    hold = current_hold()
    return isinstance(hold, EngineHold) and hold.pool is engine.pool


class EngineHold(Hold):
    """Holds a connection of the engine that a project has named.

    Attributes:
        pool: The pool of that engine.
    """

    def __init__(
        self, database: Database, watch: Watch, terms: Terms, source: EngineSource
    ) -> None:
        super().__init__(database, watch, terms)
        self._source = source
        self._engine = engine_of(source)
        self._pooled: Any = None
        self._sessions = Sessions(self)
        self.pool = self._engine.pool

    @property
    def session(self) -> Session:
        return self._sessions.own or self._sessions.adopt(self._create_session())

    @property
    def dialect_name(self) -> str:
        return self._engine.name

    @property
    def serves_repositories(self) -> bool:
        return self._engine.driver in ("psycopg", "pysqlite")

    def _create_session(self) -> Session:
        source = self._source
        return Session(source) if isinstance(source, sa.Engine) else source()

    @contextmanager
    def leading(self) -> Iterator[None]:
        if "connect" not in vars(self.pool):
            vars(self.pool)["connect"] = partial(_connect, self.pool)
        if isinstance(self._source, scoped_session):
            self._source.remove()  # The thread's session may have a real connection.
            if self._terms.has_own_session:
                self._sessions.adopt(self._source())  # The code's `Session.commit()` means it.
        with self._sessions.following():
            yield

    def flush(self) -> None:
        super().flush()
        if own := self._sessions.own:
            if not own.is_active:
                raise describe_ignored_error()
            if not own.dispatch.before_commit:  # Such a hook looks for the unwritten objects.
                own.flush()

    def end_code(self) -> None:
        self.flush()
        self.transactions.expect_last_commit()
        self._sessions.commit_own()
        self._refuse_unwritten_objects_of_thread()
        super().end_code()

    def _refuse_unwritten_objects_of_thread(self) -> None:
        """Refuse what a later commit of the thread's session would write: we drop it."""
        source = self._source
        if not (isinstance(source, scoped_session) and source.registry.has()):
            return
        if source.new or source.deleted or any(map(source.is_modified, source.dirty)):
            self.transactions.refuse_uncommitted()

    def close(self) -> None:
        self._sessions.close()
        if isinstance(self._source, scoped_session):
            self._source.remove()

    def take_connection(self) -> Any:
        self._pooled = self._engine.raw_connection()  # Under `explore`, that is the sandbox's.
        return self._pooled.dbapi_connection

    def give_back(self, *, is_spoilt: bool) -> None:
        if is_spoilt:
            self._pooled.invalidate()
        else:
            self._pooled.close()

    def is_stand_in(self, connection: sa.Connection) -> bool:
        return isinstance(connection.connection, _Checkout)

    def lend_stand_in(self) -> _Checkout:
        driver = self.connection.open()
        # A project that sends BEGIN itself has turned off the transactions of sqlite3.
        autocommit = self.dialect_name == "sqlite" and driver.isolation_level is None
        stand_in = StandIn(self.connection, self.transactions, autocommit)
        return _Checkout(self._pooled, stand_in)


class PlainHold(EngineHold):
    """Holds a connection of our plain engine, for a service that names no `database`."""

    has_named_database = False  # The application's own engine is all that its helpers have.

    def __init__(self, database: Database, watch: Watch, terms: Terms) -> None:
        super().__init__(database, watch, terms, database.plain_engine)

    def give_back(self, *, is_spoilt: bool) -> None:
        super().give_back(is_spoilt=is_spoilt or self.transactions.has_changed_session)


def _connect(pool: sa.Pool) -> Any:
    hold = current_hold()
    if isinstance(hold, EngineHold) and hold.pool is pool:
        return hold.lend_stand_in()
    return type(pool).connect(pool)


class _Checkout:
    """Stands for a `PoolProxiedConnection`. Its end leaves the real one checked out."""

    is_detached = False

    def __init__(self, pooled: Any, stand_in: StandIn) -> None:
        self.dbapi_connection = self.driver_connection = stand_in
        self.info = pooled.info
        self.record_info = pooled.record_info
        self._connection_record = pooled._connection_record
        self.is_valid = True

    def __getattr__(self, name: str) -> Any:
        return getattr(self.dbapi_connection, name)

    def invalidate(self, e: BaseException | None = None, soft: bool = False) -> None:
        self.is_valid = soft
        self.dbapi_connection.spoil()
        if not soft:
            self.close()

    def _close_special(self, transaction_reset: bool = False) -> None:
        self.close()
