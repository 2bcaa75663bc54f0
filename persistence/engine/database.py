"""The engine: one database as one process uses it, and whether it can keep our promises."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from datetime import UTC, datetime, timedelta
from math import inf
from pathlib import Path
from time import monotonic, time
from typing import Any

import psycopg
import sqlalchemy as sa

from persistence.config.reloadable_url import latest
from persistence.engine import errors, sessions
from persistence.engine.errors import driver_errors
from persistence.engine.identifiers import quote_all_keywords

# How many rows an INSERT has written, too: `require_all` asks for it.
_COUNTING = {"preserve_rowcount": True}
_TIME = "SELECT extract(epoch FROM clock_timestamp())::float8"
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_STALE = 60.0  # seconds after which the database is asked for the time again, as it is asked anyway
_ANOTHER_KIND = "the URL names another kind of database, which needs a new start"


class Database(AbstractContextManager["Database"]):
    """One database as one process uses it; a connection is opened when it is first needed.

    `url`: if it is a `ReloadableUrl`, its file is read for each connection of PostgreSQL.
    `deadline`: seconds that any statement may take; a wait for a lock gets a third of it. None:
    statements take as long as they need, as those that migrate do.
    `connections`: how many it may hold at a time, 2 unless told (on SQLite 15). Who needs one more
    waits for it, 30 seconds at most.
    `lock_timeout`: seconds to wait for a lock on PostgreSQL, instead of a third of the deadline.
    """

    def __init__(
        self,
        url: str,
        deadline: float | None = 15,
        *,
        read_only: bool = False,
        connections: int | None = None,
        lock_timeout: float | None = None,
    ) -> None:
        self._given = url
        self.url: sa.URL = sa.make_url(url)
        self.is_postgresql = self.url.get_backend_name() == "postgresql"
        self._deadline = deadline
        self._lock_timeout = lock_timeout
        self._begin = "BEGIN" if read_only else "BEGIN IMMEDIATE"
        self._asked_at, self._offset = -inf, 0.0  # when we asked for the time, and its lead
        self._moment = 0
        self._tables_with_rules: set[sa.Table] = set()
        if connections is None and self.is_postgresql:
            connections = 2
        # One stays open; the others are closed when they are given back.
        pool = {"pool_size": 1, "max_overflow": connections - 1} if connections else {}
        self.engine = sa.create_engine(
            self.url, creator=self._open, execution_options=_COUNTING, **pool
        )
        quote_all_keywords(self.engine.dialect)
        if self.is_postgresql:
            sa.event.listen(self.engine, "do_executemany", _copy)
        else:
            sa.event.listen(self.engine, "begin", self._begin_sqlite)
        sa.event.listen(self.engine, "checkout", self._keep_time)
        sa.event.listen(self.engine, "handle_error", self._on_error)
        self.errors = Counter(dict.fromkeys(map(errors.name_of, errors.ERRORS), 0))

    def __exit__(self, *error: object) -> None:
        self.dispose()

    def autocommit_connection(self) -> sa.Connection:
        option = {"isolation_level": "AUTOCOMMIT"} if self.is_postgresql else {"begin": False}
        return self.engine.connect().execution_options(**option)

    def in_transactions(self, connection: sa.Connection) -> None:
        """Let what follows on such a connection be in transactions again."""
        connection.rollback()
        level = connection.default_isolation_level
        option = {"isolation_level": level} if self.is_postgresql else {"begin": True}
        connection.execution_options(**option)

    def dispose(self) -> None:
        """Close what is open; the next use opens anew."""
        self.engine.dispose()

    def read(self, query: sa.Executable, values: Mapping[str, Any] | None = None) -> Sequence[Any]:
        """Return the rows of a query. Raises a `PersistenceError`."""
        with driver_errors(), self.engine.connect() as connection:
            return connection.execute(query, values).all()

    def write(self, statement: sa.Executable, values: Any = None) -> int:
        """Run a statement in a transaction; count the changed rows. Raises `PersistenceError`."""
        with driver_errors(), self.engine.begin() as connection:
            return connection.execute(statement, values).rowcount

    def can_combine(self, table: sa.Table) -> bool:
        """Tell whether one statement can change this table together with others."""
        return self.is_postgresql and table not in self._tables_with_rules

    def note_rules(self, table: sa.Table) -> None:
        """Remember that a table has rules (`CREATE RULE`), and needs statements of its own."""
        self._tables_with_rules.add(table)

    def now(self) -> datetime:
        """Return the database's time, by which ages and due times are counted."""
        if self._asked_at == -inf:
            with driver_errors():
                self.engine.connect().close()
        return _EPOCH + timedelta(seconds=monotonic() + self._offset)

    def moment(self, after: int = 0) -> int:
        """Return the time in microseconds. It is higher than `after`, and than at each call before.

        Clocks may go back, and no process knows the database's time exactly.
        """
        now = int(self.now().timestamp() * 1_000_000)
        self._moment = max(now, self._moment + 1, after + 1)
        return self._moment

    def ask_time(self, connection: sa.Connection) -> datetime:
        with driver_errors():
            self._ask_time(connection.connection.driver_connection)
        return self.now()

    def _on_error(self, context: sa.ExceptionContext) -> None:
        error = context.sqlalchemy_exception
        if not isinstance(error, sa.exc.DBAPIError):
            return
        error.is_of_our_engine = True  # type: ignore[attr-defined]  # one of a handler may not
        kind = errors.meaning(error)
        if issubclass(kind, errors.StorageUnavailable | errors.Stale):
            context.is_disconnect = True  # it would stay read-only after a switchover, say
        self.errors[errors.name_of(kind)] += 1

    def _keep_time(self, connection: Any, record: object, proxy: object) -> None:
        if monotonic() - self._asked_at > _STALE:
            self._ask_time(connection)

    def _ask_time(self, connection: Any) -> None:
        before = monotonic()
        # SQLite works in our own process, by its clock.
        seconds = connection.ask(_TIME) if self.is_postgresql else time()
        self._asked_at = monotonic()
        self._offset = seconds - (before + self._asked_at) / 2

    def _open(self) -> sessions.Session | sessions.File:
        """Make a session ours before SQLAlchemy asks it anything."""
        self._asked_at = -inf  # another server may answer now
        if not self.is_postgresql:
            return sessions.open_sqlite(self.url, self._deadline)
        try:
            url = sa.make_url(latest(self._given))
        except ValueError as error:
            raise sessions.NoAddress(str(error)) from error
        if url.get_backend_name() != self.url.get_backend_name():
            raise sessions.NoAddress(_ANOTHER_KIND)
        return sessions.open_postgresql(url, self._deadline, self._lock_timeout)

    def _begin_sqlite(self, connection: sa.Connection) -> None:
        # A transaction that turned from reading to writing could not wait for its lock.
        if connection.get_execution_options().get("begin", True):
            connection.exec_driver_sql(self._begin)


def _copy(cursor: psycopg.Cursor[Any], statement: str, rows: Iterable[Any], call: Any) -> bool:
    """Run a COPY with its rows; leave any other statement with many parameters to SQLAlchemy."""
    if not statement.startswith("COPY "):
        return False
    with cursor.copy(statement) as copy:
        if types := call.execution_options.get("types"):
            copy.set_types(types)
        for row in rows:
            copy.write_row(row)
    return True


class Transaction(AbstractContextManager["Transaction"]):
    """One transaction at a time, each of which begins when it is first asked anything."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.is_postgresql = database.is_postgresql
        self._connection: sa.Connection | None = None

    def __exit__(self, *error: object) -> None:
        self.close()

    @property
    def connection(self) -> sa.Connection:
        if self._connection is None:
            self._connection = self.database.engine.connect()
            self._connection.begin()
        return self._connection

    def execute(self, statement: sa.Executable, values: Any = None) -> Any:
        return self.connection.execute(statement, values)

    def read(self, query: sa.Executable, values: Mapping[str, Any]) -> Sequence[Any]:
        """Return the rows of a query. Raises a `PersistenceError`."""
        with driver_errors():
            return self.connection.execute(query, values).all()

    def commit(self) -> None:
        try:
            self.connection.commit()
        except sa.exc.IntegrityError:  # of a deferred constraint; SQLite keeps the transaction open
            self.connection.rollback()
            raise

    def close(self) -> None:
        """Roll back what was not committed; where that fails, the session ends."""
        connection, self._connection = self._connection, None
        if connection is None:
            return
        try:
            connection.close()
        except BaseException:  # it is raised again, whatever it is
            connection.invalidate()
            raise


def database_file(connection: sa.Connection) -> Path:
    """Return where the database really is: by whatever links two come to it, they must meet."""
    files = connection.exec_driver_sql("PRAGMA database_list").all()
    return Path(next(file for _, name, file in files if name == "main")).resolve()


from persistence.engine.database_checks import check_database as check_database  # noqa  TEMPORARY
