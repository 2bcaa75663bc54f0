"""A process's connection pool and clock for one database, and transactions on it."""

import os
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager
from datetime import UTC, datetime, timedelta
from functools import cached_property, partial
from math import inf
from pathlib import Path
from threading import Lock
from time import monotonic, time
from typing import Any, cast

import psycopg
import sqlalchemy as sa

from persistence.columns.sqlite_compiler import UnitCompiler
from persistence.config.environment import (
    parse_database_url,
    reload_url_if_from_file,
    working_folder,
)
from persistence.engine import errors, sessions
from persistence.engine.attendant import LANE_WAIT_SECONDS, Attendant, Watch
from persistence.engine.errors import translate_driver_errors
from persistence.engine.identifiers import enable_quoting_of_reserved_words
from persistence.engine.load_meter import LoadMeter
from persistence.engine.own_schema import OwnSchema, foreign_metadata
from persistence.engine.refused_values import mark_refusing_column

# Makes SQLAlchemy report the row count of an INSERT too, which `require_row_count` needs.
_PRESERVE_ROWCOUNT_OPTIONS = {"preserve_rowcount": True}
_SERVER_TIME_QUERY = "SELECT extract(epoch FROM clock_timestamp())::float8"
_MAKE_SESSION_READ_ONLY = """
    SELECT set_config(CASE
        WHEN %(is_local)s THEN 'transaction_read_only' ELSE 'default_transaction_read_only'
    END, 'on', %(is_local)s)
"""
_PREFER_INDEX_SCANS = sa.text(  # until the end of the transaction
    "SELECT set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)"
)
_AVOID_SORTING = "SELECT set_config('enable_sort', 'off', %(is_local)s)"
_DEFAULT_POOL_SIZE = 5  # SQLAlchemy's
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_CLOCK_SYNC_INTERVAL_SECONDS = 60.0
_SQLITE_STEPS_BETWEEN_DEADLINE_CHECKS = 100_000
_FILE_PARAMETERS = ("passfile", "sslcert", "sslcrl", "sslcrldir", "sslkey", "sslrootcert")
_DATABASE_KIND_CHANGED_MESSAGE = "the URL now names another kind of database: restart the process"


class Database(AbstractContextManager["Database"]):
    """The connection pool for a PostgreSQL or SQLite database. Connections open on first use.

    A forked process opens connections of its own, and leaves those of its parent alone. On SQLite,
    a process must not fork while another thread is in a query.

    Args:
        url: The database URL. The file of a `ReloadableUrl` is read again for each connection to
            PostgreSQL.
        deadline: The seconds that a statement may take. A wait for a lock gets a third of it. None
            means no limit, as migrations need it.
        read_only: Test a pooled connection before each use, and replace it if its session has
            ended. On SQLite, also begin transactions without taking the write lock.
        refuses_writes: Have the database refuse each statement that would change it.
        connections: The maximum number of open connections: by default 2, and 15 on SQLite. A
            caller that needs one more waits for up to 30 seconds.
        lane_count: For how many threads it keeps a connection open. Each further one adds to the
            default of `connections`.
        lock_timeout: The seconds to wait for a lock on PostgreSQL, instead of a third of the
            deadline.
        schema: The PostgreSQL schema of the tables in `metadata`. SQLite ignores it.

    Attributes:
        engine: The SQLAlchemy engine.
        lane_count: The argument, or 1 on SQLite, which has one writer.
        errors: The number of database errors so far, by the label that the metrics use.
    """

    def __init__(
        self,
        url: str,
        deadline: float | None = 15,
        *,
        read_only: bool = False,
        refuses_writes: bool = False,
        connections: int | None = None,
        lane_count: int = 1,
        lock_timeout: float | None = None,
        schema: str | None = None,
    ) -> None:
        self.configured_url = url
        self.url: sa.URL = parse_database_url(url)
        self.is_postgresql = self.url.get_backend_name() == "postgresql"
        self.schema = schema if self.is_postgresql else None
        self._deadline = deadline
        self.deadline_seconds = deadline or inf
        self.lock_wait_seconds = lock_timeout or self.deadline_seconds / 3
        self.attendant = Attendant(self._connect, self.deadline_seconds)
        self._folder = working_folder()  # The project's code may call `os.chdir` later.
        self._lock_timeout = lock_timeout
        self._is_read_only = read_only
        self._sqlite_begin_statement = "BEGIN" if read_only else "BEGIN IMMEDIATE"
        self._clock_synced_at = -inf
        self._clock_offset_seconds = 0.0  # the database's time minus `monotonic()`
        self._last_microseconds = 0
        self._microseconds_mutex = Lock()
        self._tables_with_rules: set[sa.Table] = set()
        self.lane_count = lane_count if self.is_postgresql else 1
        if connections is None and self.is_postgresql:
            connections = self.lane_count + 1
        # The others are closed when they return to the pool.
        pool = (
            {"pool_size": self.lane_count, "max_overflow": connections - self.lane_count}
            if connections
            else {}
        )
        self.engine = sa.create_engine(
            self.url,
            creator=self.open_session,
            poolclass=_ForkSafePool,
            pool_pre_ping=read_only,
            pool_use_lifo=self.lane_count > 1,  # At a light load, one session stays warm.
            execution_options=_PRESERVE_ROWCOUNT_OPTIONS,
            **pool,
        )
        enable_quoting_of_reserved_words(self.engine.dialect)
        _send_savepoints_as_text(self.engine.dialect)
        self._own_schema = OwnSchema(self.schema) if self.schema else None
        if self._own_schema:
            self._own_schema.apply_to(self.engine)
        if self.is_postgresql:
            sa.event.listen(self.engine, "do_executemany", _execute_if_copy_statement)
        else:
            self.engine.dialect.statement_compiler = UnitCompiler
            sa.event.listen(self.engine, "begin", self._begin_sqlite_transaction)
        for name in ("do_execute", "do_executemany", "do_execute_no_params"):
            sa.event.listen(self.engine, name, partial(_execute_if_intercepted, name))
        if refuses_writes:
            sa.event.listen(self.engine, "connect", self._make_session_read_only)
            sa.event.listen(self.engine, "handle_error", _explain_refused_write)
        sa.event.listen(self.engine, "checkout", self._sync_clock_if_due)
        sa.event.listen(self.engine, "handle_error", self._count_error_and_drop_bad_connection)
        self.errors = Counter(
            dict.fromkeys(
                map(errors.metric_label_for_error_class, errors.ERROR_CLASSES_COUNTED_IN_METRICS), 0
            )
        )

    def __exit__(self, *error: object) -> None:
        self.dispose()
        # SQLAlchemy's own caches keep over a hundred old engines alive, with their statements.
        self.engine.clear_compiled_cache()

    @cached_property
    def plain_engine(self) -> sa.Engine:
        """An engine with none of our settings, for an application service that names none."""
        engine = sa.create_engine(
            self.url,
            creator=self._connect_plainly,
            poolclass=_ForkSafePool,
            pool_size=max(_DEFAULT_POOL_SIZE, self.lane_count),
        )
        enable_quoting_of_reserved_words(engine.dialect)
        if self._own_schema:
            self._own_schema.apply_to(engine)
        if not self.is_postgresql:
            engine.dialect.statement_compiler = UnitCompiler
        return engine

    def autocommit_connection(self) -> sa.Connection:
        """Return a connection that commits each statement at once."""
        option = {"isolation_level": "AUTOCOMMIT"} if self.is_postgresql else {"begin": False}
        return self.engine.connect().execution_options(**option)

    def leave_autocommit(self, connection: sa.Connection) -> None:
        """Switch an autocommit connection back to using transactions."""
        connection.rollback()
        level = connection.default_isolation_level
        option = {"isolation_level": level} if self.is_postgresql else {"begin": True}
        connection.execution_options(**option)

    def dispose(self) -> None:
        """Close the pooled connections. The next use opens a new one."""
        self.engine.dispose()
        if "plain_engine" in vars(self):
            self.plain_engine.dispose()

    def read(self, query: sa.Executable, values: Mapping[str, Any] | None = None) -> Sequence[Any]:
        """Execute a SQL query and return all its rows. A failure raises `PersistenceError`."""
        with self._reading(self.engine.connect) as connection:
            return connection.execute(query, values).all()

    def read_without_transaction(
        self, query: sa.Executable, values: Mapping[str, Any] | None = None
    ) -> Sequence[Any]:
        """Do as `read` does, for a loop that polls.

        This saves two round trips, and the rollback after which psycopg forgets every statement
        that it has prepared.
        """
        with self._reading(self.autocommit_connection) as connection:
            return connection.execute(query, values).all()

    def read_by_index(
        self, query: sa.Executable, values: Mapping[str, Any] | None = None
    ) -> Sequence[Any]:
        """Return all rows of a query, and make PostgreSQL use an index to find them.

        PostgreSQL has no statistics of our partial indexes, and outdated ones after a burst. It
        would then read a large table whole to find a few rows.
        """
        with self._reading(self.engine.connect) as connection:
            if self.is_postgresql:
                connection.execute(_PREFER_INDEX_SCANS)
            return connection.execute(query, values).all()

    def avoid_sorting(self) -> None:
        """Make PostgreSQL prefer the order of an index to a sort, in all sessions of this pool.

        If a large table was empty when it was last analyzed, a query for its first rows would
        otherwise read and sort all rows. Use this only for a pool that runs no SQL of a project.
        """
        if self.is_postgresql:
            self.dispose()
            sa.event.listen(self.engine, "connect", _avoid_sorting)

    def replace_ended_sessions(self) -> None:
        """Test each pooled connection before its use, as a pool with `read_only` does.

        This costs a round trip, and is for a process that writes rarely and does not retry. No
        statement is repeated: a session that ends during its use still raises an error.
        """
        if self.is_postgresql:
            # First, because the measurement of the clock already uses the connection.
            sa.event.listen(self.engine, "checkout", self._refuse_ended_session, insert=True)

    @contextmanager
    def reading_until_deadline(self) -> Iterator[sa.Connection]:
        """Yield a connection for long queries, which SQLite too ends with a `StatementTimeout`."""
        with self._reading(self.engine.connect) as connection:
            if self.is_postgresql or self._deadline is None:
                yield connection
                return
            ends_at = monotonic() + self._deadline
            session = cast(sessions.SQLiteConnection, connection.connection.driver_connection)
            session.set_progress_handler(
                lambda: monotonic() > ends_at, _SQLITE_STEPS_BETWEEN_DEADLINE_CHECKS
            )
            try:
                yield connection
            finally:
                if not connection.invalidated:
                    session.set_progress_handler(None, 0)

    @contextmanager
    def _reading(self, connect: Callable[[], sa.Connection]) -> Iterator[sa.Connection]:
        with translate_driver_errors():
            connection = connect()
        try:
            with translate_driver_errors(), connection:
                yield connection
        except errors.DatabaseTimeout as error:
            # A busy server may be too late even with the error of its own timeout.
            if self._is_read_only and self._accepts_sessions():
                raise errors.StatementTimeout(str(error)) from None
            raise

    def _accepts_sessions(self) -> bool:
        try:
            self.open_session().close()
        except psycopg.Error:
            return False
        return True

    def write(self, statement: sa.Executable, values: Any = None) -> int:
        """Execute and commit a statement, and return its row count. Raises `PersistenceError`."""
        with translate_driver_errors(), self.engine.begin() as connection:
            return connection.execute(statement, values).rowcount

    def can_combine_writes(self, table: sa.Table) -> bool:
        """Tell whether one statement can change this table together with others."""
        return self.is_postgresql and table not in self._tables_with_rules

    def mark_table_with_rules(self, table: sa.Table) -> None:
        """Remember that a table has rules (`CREATE RULE`), and needs statements of its own."""
        self._tables_with_rules.add(table)

    def now(self) -> datetime:
        """Return the current time by the database's clock, which all ages and due times use."""
        if self._clock_synced_at == -inf:
            with translate_driver_errors():
                self.engine.connect().close()
        return self.last_known_time()

    def last_known_time(self) -> datetime:
        """Return the time by the last measurement of the database's clock. Never connects."""
        return _EPOCH + timedelta(seconds=monotonic() + self._clock_offset_seconds)

    def increasing_microseconds(self, after: int = 0) -> int:
        """Return the time in microseconds, raised above `after` and above every earlier result.

        The result is used for ordering. The plain time would not do: clocks may go back, and a
        process knows the database's time only approximately.
        """
        now = int(self.now().timestamp() * 1_000_000)
        with self._microseconds_mutex:
            self._last_microseconds = max(now, self._last_microseconds + 1, after + 1)
            return self._last_microseconds

    def fetch_server_time(self, connection: sa.Connection) -> datetime:
        """Synchronize with the database's clock now, and return its time."""
        with translate_driver_errors():
            self._sync_clock(connection.connection.driver_connection)
        return self.now()

    def count_error(self, error_class: type[errors.PersistenceError]) -> None:
        self.errors[errors.metric_label_for_error_class(error_class)] += 1

    def _count_error_and_drop_bad_connection(self, context: sa.ExceptionContext) -> None:
        """Count a database error, tag it as ours, and discard the connection if it is broken."""
        error = context.sqlalchemy_exception
        if not isinstance(error, sa.exc.DBAPIError):
            return
        error.is_from_own_database = True  # type: ignore[attr-defined]  # our mark on a library's error
        error_class = errors.classify_database_error(error)
        if issubclass(error_class, errors.DatabaseUnavailable | errors.StaleSession):
            # After a switchover, for example, the connection would stay read-only.
            context.is_disconnect = True
        self.count_error(error_class)

    def _make_session_read_only(self, connection: Any, record: object) -> None:
        if self.is_postgresql:
            connection.configure(_MAKE_SESSION_READ_ONLY)
        else:
            connection.execute("PRAGMA query_only = ON")

    def _refuse_ended_session(self, connection: Any, record: object, proxy: object) -> None:
        try:
            self.engine.dialect.do_ping(connection)
        except psycopg.Error as error:
            # The pool answers this error with a new connection.
            raise sa.exc.DisconnectionError(str(error)) from error

    def _sync_clock_if_due(self, connection: Any, record: object, proxy: object) -> None:
        if monotonic() - self._clock_synced_at > _CLOCK_SYNC_INTERVAL_SECONDS:
            self._sync_clock(connection)

    def _sync_clock(self, connection: Any) -> None:
        """Measure the offset between the database's clock and the monotonic clock."""
        before_host_time = monotonic()
        # In this order, a pause between the two cannot put our time ahead of the server's.
        host_time = time()
        started_at = monotonic()
        # SQLite runs in this process, so its clock is the system's.
        server_time = connection.query_scalar(_SERVER_TIME_QUERY) if self.is_postgresql else time()
        self._clock_synced_at = monotonic()
        round_trip = self._clock_synced_at - started_at
        # The server has read its clock at any moment of the round trip, which can be long on a busy
        # machine. If the host's clock agrees with that, it is a better guess than the middle.
        latest_host_time = host_time + (self._clock_synced_at - before_host_time)
        clocks_agree = host_time <= server_time <= latest_host_time
        time_at_start = host_time if clocks_agree else server_time - round_trip / 2
        self._clock_offset_seconds = time_at_start - started_at

    def open_session(self) -> sessions.PostgresConnection | sessions.SQLiteConnection:
        """Open and configure a driver connection outside the pool. The caller closes it."""
        self._clock_synced_at = -inf  # After a failover, this is another server's clock.
        return self._connect()

    def _connect(self) -> sessions.PostgresConnection | sessions.SQLiteConnection:
        if not self.is_postgresql:
            return sessions.open_sqlite(_resolve_paths(self.url, self._folder), self._deadline)
        # An application's triggers and defaults must get the local time that they always get.
        keeps_time_zone = bool(foreign_metadata) and self._deadline is not None
        session = sessions.open_postgresql(
            self._current_url(), self._deadline, self._lock_timeout, keeps_time_zone=keeps_time_zone
        )
        return self._enter_schema(session)

    def _connect_plainly(self) -> sessions.PostgresConnection | sessions.SQLiteConnection:
        if not self.is_postgresql:
            session = self._connect()
            session.isolation_level = ""  # type: ignore[assignment]  # sqlite3's default
            return session
        return self._enter_schema(
            sessions.open_plain_postgresql(self._current_url(), self._deadline)
        )

    def _current_url(self) -> sa.URL:
        try:
            url = parse_database_url(reload_url_if_from_file(self.configured_url))
        except ValueError as error:
            raise sessions.UrlUnavailable(str(error)) from error
        if url.get_backend_name() != self.url.get_backend_name():
            raise sessions.UrlUnavailable(_DATABASE_KIND_CHANGED_MESSAGE)
        return _resolve_paths(url, self._folder)

    def _enter_schema(self, session: sessions.PostgresConnection) -> sessions.PostgresConnection:
        with ExitStack() as close_on_error:
            close_on_error.callback(session.close)
            if self._own_schema:
                self._own_schema.enter(session, is_migration=self._deadline is None)
            close_on_error.pop_all()
        return session

    def _begin_sqlite_transaction(self, connection: sa.Connection) -> None:
        # Take the write lock at the start: SQLite does not wait for it when a reader starts to
        # write.
        if connection.get_execution_options().get("begin", True):
            connection.exec_driver_sql(self._sqlite_begin_statement)


class _ForkSafePool(sa.QueuePool):
    """A pool that passes the requests of a forked process on to a new pool.

    It compares process ids, because servers that fork in C, such as uWSGI, skip Python's hooks.
    """

    _sqla_logger_namespace = "sqlalchemy.pool.impl.QueuePool"  # keeps SQLAlchemy's log level

    def __init__(self, creator: Any, **options: Any) -> None:
        super().__init__(creator, **options)
        self._process_id = os.getpid()
        self._pools_of_forks: dict[int, sa.QueuePool] = {}

    def connect(self) -> sa.PoolProxiedConnection:
        process_id = os.getpid()
        if process_id == self._process_id:
            return super().connect()
        if process_id not in self._pools_of_forks:
            self._pools_of_forks.setdefault(process_id, self.recreate())
        return self._pools_of_forks[process_id].connect()

    def dispose(self) -> None:
        process_id = os.getpid()
        if process_id == self._process_id:
            super().dispose()
        elif process_id in self._pools_of_forks:
            self._pools_of_forks[process_id].dispose()


def is_own_engine(engine: sa.Engine) -> bool:
    """Tell whether an engine is that of some `Database`."""
    return isinstance(engine.pool, _ForkSafePool)


def _avoid_sorting(connection: Any, record: object) -> None:
    connection.configure(_AVOID_SORTING)


def _resolve_paths(url: sa.URL, folder: Path) -> sa.URL:
    """Return the URL with absolute paths for SQLite's file, or for the files that libpq reads."""
    if url.get_backend_name() == "sqlite":
        is_file = url.database and not url.database.startswith((":memory:", "file:"))
        return url.set(database=str(folder / str(url.database))) if is_file else url
    paths = {
        name: str(folder / str(path))
        for name, path in url.query.items()
        if name in _FILE_PARAMETERS and path != "system"
    }
    return url.update_query_dict(paths)


def _explain_refused_write(context: sa.ExceptionContext) -> None:
    """Keep a write in a session that we have made read-only from counting as an outage."""
    if errors.is_write_to_read_only(context.original_exception):
        raise errors.StatementRefused(
            "This connection only reads. To change something, return a command."
        )


def _execute_if_copy_statement(
    cursor: psycopg.Cursor[Any], statement: str, rows: Iterable[Any], context: Any
) -> bool:
    """Send the rows of a COPY statement. Return False to leave other statements to SQLAlchemy."""
    if not statement.startswith("COPY "):
        return False
    with cursor.copy(statement) as copy:
        if types := context.execution_options.get("types"):
            copy.set_types(types)
        for row in rows:
            copy.write_row(row)
    return True


def _send_savepoints_as_text(dialect: Any) -> None:
    """Keep SQLAlchemy from compiling two statements for each savepoint, which takes time."""

    def send(verb: str, connection: sa.Connection, name: str) -> None:
        connection.exec_driver_sql(f"{verb} {name}")

    dialect.do_savepoint = partial(send, "SAVEPOINT")
    dialect.do_release_savepoint = partial(send, "RELEASE SAVEPOINT")


def _execute_if_intercepted(method_name: str, cursor: Any, sql: str, *rest: Any) -> bool:
    """Pass a statement to its connection's interceptor and meter. False if it has not run."""
    context = rest[-1]
    if not context:
        return False
    options = context.root_connection.get_execution_options()
    interceptor = options.get("interceptor")
    meter = options.get("meter")
    if not (interceptor or meter):
        return False
    execute = partial(getattr(context.dialect, method_name), cursor, sql, *rest)
    if interceptor:
        interceptor(sql, context, execute)
    else:
        execute()
    if meter:
        meter.measure(cursor)
    return True


class Transaction(AbstractContextManager["Transaction"]):
    """A database transaction that takes a connection and begins at its first statement.

    Attributes:
        is_borrowed: It is an application's, with any driver and any settings.
    """

    is_borrowed = False

    def __init__(self, database: Database) -> None:
        self.database = database
        self.is_postgresql = database.is_postgresql
        self._connection: sa.Connection | None = None
        self._root: sa.RootTransaction | None = None
        self._guards: ExitStack | None = None
        self._watch: Watch | None = None
        self._is_connecting = False
        self._keeps_connection = True

    def __exit__(self, *error: object) -> None:
        self.close()

    @property
    def connection(self) -> sa.Connection:
        if self._connection is None:
            self._is_connecting = True
            try:
                self._connection = self._connect()
            finally:
                self._is_connecting = False
            self._root = self._connection.begin()
        return self._connection

    def _connect(self) -> sa.Connection:
        return self.database.engine.connect()

    @property
    def was_ended(self) -> bool:
        """Whether `commit` or `rollback` was called directly on the connection."""
        return self._root is not None and not self._root.is_active

    @property
    def has_failed_statement(self) -> bool:
        """Whether the database answers no query until a rollback."""
        if self.connection.invalidated:
            return True
        is_in_error = psycopg.pq.TransactionStatus.INERROR
        return self.is_postgresql and self.driver.info.transaction_status == is_in_error

    def runs_on(self, connection: object) -> bool:
        """Tell whether a connection is this one. A new engine first examines its server."""
        return self._is_connecting or (connection is not None and connection is self._connection)

    def discard_connection_at_end(self) -> None:
        self._keeps_connection = False

    @contextmanager
    def measuring(self, meter: LoadMeter) -> Iterator[None]:
        """Show a meter the results of a block's statements."""
        connection = self.connection
        connection.execution_options(meter=meter)
        try:
            yield
        finally:
            connection.execution_options(meter=None)

    def intercept_statements(self, run: Callable[[str, Any, Callable[[], None]], None]) -> None:
        """Have `run` called with the SQL, the context and the execution of each further statement.

        This is faster than the events of a connection, of which SQLAlchemy fires all or none.
        """
        self.connection.execution_options(interceptor=run)

    def stop_intercepting(self) -> None:
        self.connection.execution_options(interceptor=None)
        self._lift_guards()

    def add_guard(self, guard: AbstractContextManager[None]) -> None:
        """Enter a context until `stop_intercepting`, `commit` or `close`."""
        self._guards = self._guards or ExitStack()
        self._guards.enter_context(guard)

    def _lift_guards(self) -> None:
        if self._guards:
            self._guards.close()

    @property
    def driver(self) -> Any:
        """The connection of psycopg or sqlite3."""
        return self.connection.connection.driver_connection

    def execute(self, statement: sa.Executable, values: Any = None) -> Any:
        try:
            return self.connection.execute(statement, values)
        except sa.exc.StatementError as error:
            table = getattr(statement, "table", None)
            if isinstance(table, sa.Table):
                mark_refusing_column(error, [table], self.database.engine.dialect)
            raise

    def read(self, query: sa.Executable, values: Mapping[str, Any]) -> Sequence[Any]:
        """Execute a SQL query and return all its rows. A failure raises `PersistenceError`."""
        with translate_driver_errors():
            return self.connection.execute(query, values).all()

    def begin_and_read(self, query: sa.Executable, values: Mapping[str, Any]) -> Sequence[Any]:
        """Do as `read` does, in one round trip with BEGIN if this is the first statement.

        PostgreSQL then plans the query each time, so it should be a simple one.
        """
        if not self.is_postgresql:
            return self.read(query, values)
        with translate_driver_errors(), self.driver.joining_begin():
            return self.connection.execute(query, values).all()

    @contextmanager
    def without_begin(self) -> Iterator[None]:
        """Let the reads of a block begin no transaction on PostgreSQL, unless one is open."""
        with translate_driver_errors():
            driver = self.driver
        if not (self.is_postgresql and driver.is_idle) or driver.is_shared:
            yield
            return
        driver.autocommit = True
        try:
            yield
        finally:
            if driver.is_idle:  # Otherwise it is broken, and the pool replaces it.
                driver.autocommit = False

    def set_lock_timeout(self, seconds: float) -> None:
        """Limit each further wait for a row or a table of ours. Do nothing on SQLite."""
        if self.is_postgresql:
            with translate_driver_errors(), self.driver.joining_begin():
                self.connection.exec_driver_sql(f"SET LOCAL lock_timeout = {int(seconds * 1000)}")
            self.driver.note_short_lock_timeout()

    def limit_lock_waits(self, seconds: float) -> None:
        """Do the same where an application's triggers can run, which may swallow a timeout."""
        if self._watch:
            self._watch.patience = seconds
        elif self.is_postgresql:
            self.set_lock_timeout(0)
            driver = self.driver
            lane_patience = min(LANE_WAIT_SECONDS, self.database.lock_wait_seconds)
            self._watch = driver.watch = Watch(
                seconds, lane_patience=lane_patience, driver=driver, pid=driver.server_pid
            )
            self.database.attendant.add(self._watch)

    def _end_watch(self) -> None:
        if self._watch:
            self.database.attendant.remove(self._watch)
            self._watch.driver.watch = None
            self._watch = None

    def commit(self) -> None:
        self._lift_guards()
        if self._watch and self._watch.is_cancelled:  # The project's code has caught that.
            raise errors.LockTimeout(f"LockNotAvailable: {errors.LOCK_WAIT_CANCELLED}")
        try:
            self.connection.commit()
        # After a deferred constraint has failed, SQLite keeps the transaction open.
        except sa.exc.IntegrityError:
            self.connection.rollback()
            raise

    def close(self) -> None:
        """Roll back uncommitted work and release the connection. Discard it if that fails."""
        self._lift_guards()
        self._end_watch()
        connection = self._connection
        self._connection = None
        self._root = None
        if connection is None:
            return
        try:
            if not self._keeps_connection:
                connection.invalidate()
            connection.close()
        except BaseException:  # also a stop signal: the connection must not return to the pool
            connection.invalidate()
            raise


def sqlite_file_path(connection: sa.Connection) -> Path:
    """Return the SQLite file's path with links resolved, so that all processes agree on it."""
    files = connection.exec_driver_sql("PRAGMA database_list").all()
    return Path(next(file for _, name, file in files if name == "main")).resolve()
