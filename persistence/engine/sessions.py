"""Opens connections to PostgreSQL and SQLite, with the settings that the guarantees need.

Every wait has a timeout, and no default of a role or a server can weaken durability or isolation.
Three settings are left to the administrator: the search path (but see own_schema.py), read-only
mode, which must show up as an outage, and the time zone where an application's triggers need it.
"""

import json
import os
import re
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from math import inf
from pathlib import Path
from time import monotonic
from typing import Any, LiteralString, Self
from weakref import WeakValueDictionary

import psycopg
from psycopg import errors, pq
from sqlalchemy import URL

from persistence.config import hosts
from persistence.engine import poolers
from persistence.engine.attendant import Watch
from persistence.engine.errors import LOCK_WAIT_CANCELLED, NoAnswer, UnsuitableDatabase
from persistence.engine.time_zones import UtcLoader

# The server ends a session that holds locks after it was idle for this long, because its process
# may be frozen. A long statement does not count as idle.
IDLE_SESSION_TIMEOUT_SECONDS = 60.0
# Followed by the process id, this names the sessions in pg_stat_activity.
APPLICATION_NAME = "ddd-component"

_REQUIRED_SESSION_SETTINGS = {
    # A commit must be on disk before its message is acknowledged. The stronger `remote_apply` is
    # kept if it is set.
    "synchronous_commit": "on",
    "default_transaction_isolation": "read committed",
    "default_transaction_deferrable": "off",
    "session_replication_role": "origin",  # `replica` disables triggers and foreign keys
    "row_security": "off",  # fail instead of silently hiding rows
    # The formats of numbers, times, bytes and text.
    "client_encoding": "UTF8",
    "DateStyle": "ISO",  # The order of day and month stays that of the application's triggers.
    "IntervalStyle": "postgres",
    "bytea_output": "hex",
    "extra_float_digits": "3",
    "array_nulls": "on",
    "standard_conforming_strings": "on",
    "transform_null_equals": "off",
    # Compiling takes far longer than a query that only seems expensive, because a table is large.
    "jit": "off",
    # Do not end a working session, and do end one whose client has disappeared.
    "exit_on_error": "off",
    "transaction_timeout": "0",
    "tcp_keepalives_idle": "30",
    "tcp_keepalives_interval": "10",
    "tcp_keepalives_count": "3",
    "tcp_user_timeout": "60000",
}

# Settings that already have the right value are set too, so that a later reload of the server's
# configuration cannot change them. Settings that the server does not know (NULL) are skipped. Only
# a superuser may set `session_replication_role`, even to its current value.
_APPLY_SETTINGS_SQL = """
    SELECT count(set_config(name, CASE
        WHEN name = 'synchronous_commit' AND found = 'remote_apply' THEN found ELSE value
    END, %(is_local)s))
    FROM json_each_text(%(settings)s::json) AS wanted (name, value),
        current_setting(name, true) AS found
    WHERE found <> value OR found IS NOT NULL
    AND (name <> 'session_replication_role' OR current_setting('is_superuser') = 'on')
"""
_STARTUP_OPTION_PATTERN = re.compile(r"(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)")
_APPLY_ONE_SETTING_SQL = """
    SELECT set_config(name, value, %(is_local)s)
    FROM (VALUES (%(name)s, %(value)s)) AS asked (name, value)
    WHERE current_setting(name, true) <> value
"""
_END_STATEMENTS_WITH_CLIENT_SQL = (
    "SELECT set_config('client_connection_check_interval', '1s', %(is_local)s)"
)
# A commit first runs the deferred constraints, which lock rows. Then it reads the cursors that are
# held, and last it queues behind each commit of the server that notifies. So this cursor ends a
# short lock timeout just in time. SET CONSTRAINTS would change what deferred triggers may do.
_COMMIT_WITH_LONG_LOCK_TIMEOUT_SQL = (
    "DECLARE long_lock_timeout CURSOR WITH HOLD FOR SELECT set_config('lock_timeout', '{}', true);"
    " COMMIT; CLOSE long_lock_timeout"
)

# Without a deadline, these detect a vanished server within about a minute.
_CLIENT_KEEPALIVE_OPTIONS = {
    "keepalives_idle": 30,
    "keepalives_interval": 10,
    "keepalives_count": 3,
}

# Parts of the errors with which a pooler refuses startup options, or an old server a new setting.
_REFUSED_OPTIONS_ERROR_WORDS = "options", "idle_session_timeout"
_HOST_FAILURE_PATTERN = re.compile(r"^- (host: .*)$", re.MULTILINE)
PLAN_LIFETIME_SECONDS = 1.0  # Cached query plans are discarded this often.
_SQLITE_STEPS_BETWEEN_SIGNAL_CHECKS = 100_000
_USABLE_TRANSACTION_STATUSES = {pq.TransactionStatus.IDLE, pq.TransactionStatus.INTRANS}


def timeout_startup_options(deadline: float | None) -> str:
    """Return libpq `options` that replace inherited timeouts from the start of a session."""
    return " ".join(
        f"-c {name}={value}" for name, value in _server_timeouts_for_deadline(deadline).items()
    )


def _check_encoding_and_set_up_session(
    session: PostgresConnection, lock_timeout: float | None, keeps_time_zone: bool
) -> None:
    """Check that the database uses UTF-8, and apply the required PostgreSQL session settings."""
    encoding = session.info.parameter_status("server_encoding")
    if encoding != "UTF8":
        raise UnsuitableDatabase(
            f"The database's encoding is {encoding}, which cannot store all Unicode text:",
            "make a new one with CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0.",
        )
    settings = _REQUIRED_SESSION_SETTINGS | _server_timeouts_for_deadline(session.deadline)
    if lock_timeout is not None:
        settings["lock_timeout"] = str(int(lock_timeout * 1000))
    settings |= _name_for(session)
    if keeps_time_zone:
        session.adapters.register_loader("timestamptz", UtcLoader)
    else:
        settings["TimeZone"] = "UTC"
    try:
        session.configure(_APPLY_SETTINGS_SQL, settings=json.dumps(settings))
    except errors.InsufficientPrivilege as error:
        raise UnsuitableDatabase(
            f"A setting of the role or the database is unsafe, and cannot be overridden: {error}.",
            "Ask an administrator to reset it: ALTER ROLE … RESET, ALTER DATABASE … RESET.",
        ) from error
    if session.deadline is None:
        # No timeout would end the statement of a stopped process, and it would keep its locks.
        # This setting ends it within about a second.
        try:
            session.configure(_END_STATEMENTS_WITH_CLIENT_SQL)
        except errors.InvalidParameterValue:  # A server on Windows cannot check its clients.
            session.autocommit = False  # The failed query has left it on.


def _name_for(session: PostgresConnection) -> dict[str, str]:
    """Return the setting that names a session, unless its URL does."""
    # Not given when connecting, because a pooler would pass it on to clients without a name.
    given = session.info.get_parameters()
    if "application_name" in given or "application_name" in given.get("options", ""):
        return {}
    return {"application_name": f"{APPLICATION_NAME} {os.getpid()}"}


def _server_timeouts_for_deadline(deadline: float | None) -> dict[str, str]:
    """Derive PostgreSQL's timeout settings, in milliseconds, from the client's query deadline."""
    if deadline is None:
        timeouts = {
            "statement_timeout": 0.0,
            "lock_timeout": 0.0,
            "idle_in_transaction_session_timeout": IDLE_SESSION_TIMEOUT_SECONDS,
            "idle_session_timeout": IDLE_SESSION_TIMEOUT_SECONDS,
        }
    else:
        timeouts = {
            # Before the client's deadline, because the server's error tells more than no answer.
            "statement_timeout": deadline * 0.9,
            "lock_timeout": deadline / 3,
            # The watchdog ends a handler after three deadlines. This applies if it has failed to.
            "idle_in_transaction_session_timeout": 4 * deadline,
            "idle_session_timeout": 0.0,
        }
    return {name: str(int(seconds * 1000)) for name, seconds in timeouts.items()}


class UrlUnavailable(psycopg.OperationalError):
    """The file that holds the database URL is unreadable or invalid, perhaps only for a moment."""


class PostgresConnection(psycopg.Connection[Any]):
    """A psycopg connection that waits at most `deadline` seconds for each answer.

    libpq's timeouts do not detect a hung server whose system still acknowledges packets, or a proxy
    that drops them. So the client limits the wait itself.

    Attributes:
        is_shared: A pooler gives its session to other programs between transactions. So nothing
            may outlast one: no setting, no lock and no prepared statement.
        server_pid: The process of the server. A pooler announces an id that it has made up.
        watch: That of the current transaction, if the attendant ends its waits for locks.
    """

    deadline: float | None = None  # seconds
    is_shared = False
    server_pid = 0
    watch: Watch | None = None
    _has_short_lock_timeout = False  # in the current transaction
    _discard_plans_at = inf
    _joins_begin = False  # to the next statement
    _has_own_begin = False  # The driver is in autocommit mode only so that it sends no BEGIN.

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._process_id = os.getpid()
        self._transaction_settings: list[tuple[LiteralString, dict[str, Any]]] = []

    def detect_pooler(self) -> None:
        """Find out whether the session is shared. Call this before anything changes it."""
        self.server_pid = poolers.pin_session(self)
        self.is_shared = poolers.is_shared(self, self.server_pid)
        if self.is_shared:
            self.prepare_threshold = None
            self.isolation_level = psycopg.IsolationLevel.READ_COMMITTED

    def discard_plans_regularly(self) -> None:
        self._discard_plans_at = 0.0

    def configure(self, query: LiteralString, **parameters: str) -> None:
        """Change settings for the session or, if that is shared, for each of our transactions.

        The query passes the parameter `is_local` to `set_config`.
        """
        values = {**parameters, "is_local": self.is_shared}
        if self.is_shared:
            self._transaction_settings.append((query, values))
        else:
            self.query_scalar(query, values)

    def note_short_lock_timeout(self) -> None:
        """Keep this transaction's lock timeout, which is for rows and tables, from its commit."""
        self._has_short_lock_timeout = True

    @contextmanager
    def joining_begin(self) -> Iterator[None]:
        """Send BEGIN in one round trip with the block's statement, if that begins a transaction."""
        self._joins_begin = not self.is_shared  # There, the settings have to come between them.
        try:
            yield
        finally:
            self._joins_begin = False

    def commit(self) -> None:
        is_open = self.info.transaction_status == pq.TransactionStatus.INTRANS
        try:
            if self._has_short_lock_timeout and is_open:
                self._commit_with_long_lock_timeout()
            else:
                super().commit()
        finally:
            self._leave_autocommit_if_ended()

    def _commit_with_long_lock_timeout(self) -> None:
        self._has_short_lock_timeout = False
        # As long as a statement may take, so that the server still answers before the deadline.
        milliseconds = _server_timeouts_for_deadline(self.deadline)["statement_timeout"]
        statements = _COMMIT_WITH_LONG_LOCK_TIMEOUT_SQL.format(milliseconds)
        timeout_at = monotonic() + int(milliseconds) / 1000
        try:
            super().cursor().execute(statements, prepare=False)
        except errors.LockNotAvailable as error:
            # Both timeouts give the same error. An early one is that of a deferred constraint.
            if monotonic() < timeout_at:
                raise
            raise psycopg.OperationalError(
                "the commit of another transaction does not end"
            ) from error

    def rollback(self) -> None:
        self._has_short_lock_timeout = False
        super().rollback()
        self._leave_autocommit_if_ended()

    def _leave_autocommit_if_ended(self) -> None:
        """Have the driver begin transactions again. It refuses that change during one."""
        if self._has_own_begin and self.info.transaction_status == pq.TransactionStatus.IDLE:
            self.autocommit = False
            self._has_own_begin = False

    def close(self) -> None:
        if self._process_id == os.getpid():  # A forked process would end its parent's session.
            super().close()

    def cursor(self, *arguments: Any, **options: Any) -> Any:
        self._leave_autocommit_if_ended()  # SQL text, too, can end a transaction.
        if self._joins_begin and self._begins_transaction():
            return _PrefixingCursor(self, self._take_over_begin)
        if self._transaction_settings and self._begins_transaction():
            for query, values in self._transaction_settings:
                super().cursor().execute(query, values)
        if self._take_turn_to_discard_plans():
            super().cursor().execute("DISCARD PLANS", prepare=False)
        return super().cursor(*arguments, **options)

    def _take_over_begin(self) -> str:
        """Return the SQL that begins a transaction, and keep the driver from sending its own."""
        if not self._begins_transaction():  # A project's hook has run a statement first.
            return ""
        prefix = "BEGIN ISOLATION LEVEL READ COMMITTED; "
        if self._take_turn_to_discard_plans():
            prefix += "DISCARD PLANS; "
        self._has_own_begin = True
        self.autocommit = True
        return prefix

    def _take_turn_to_discard_plans(self) -> bool:
        # The server caches plans. One made for an empty table would scan it after it has grown.
        is_due = (
            monotonic() > self._discard_plans_at
            and self.info.transaction_status in _USABLE_TRANSACTION_STATUSES
        )
        if is_due:
            self._discard_plans_at = monotonic() + PLAN_LIFETIME_SECONDS
        return is_due

    @property
    def is_idle(self) -> bool:
        return self.info.transaction_status == pq.TransactionStatus.IDLE

    def _begins_transaction(self) -> bool:
        return not self.autocommit and self.is_idle

    def query_scalar(self, query: LiteralString, parameters: dict[str, Any] | None = None) -> Any:
        """Run a query between two transactions, and return its first value."""
        was_autocommit = self.autocommit
        self.autocommit = not self._transaction_settings
        # Not prepared, so that it also works through a pooler that shares sessions.
        row = self.execute(query, parameters, prepare=False).fetchone()
        self.commit()
        self.autocommit = was_autocommit
        return row and row[0]

    def wait(self, gen: Any, interval: float = 0.1, timeout: float | None = None) -> Any:
        try:
            return self._wait_until_deadline(gen, interval, timeout)
        except psycopg.OperationalError as error:
            if self.watch and self.watch.is_cut:
                raise NoAnswer("no answer in time") from error
            if self.watch and self.watch.is_cancelled and isinstance(error, errors.QueryCanceled):
                raise errors.LockNotAvailable(LOCK_WAIT_CANCELLED) from error
            raise

    def _wait_until_deadline(self, gen: Any, interval: float, timeout: float | None) -> Any:
        if self._process_id != os.getpid():
            raise psycopg.InterfaceError("the connection belongs to the parent of this process")
        if timeout is not None:
            return super().wait(gen, interval, timeout)
        if self.deadline is None:
            return super().wait(gen, interval)
        try:
            return super().wait(gen, interval, self.deadline)
        except errors._WaitTimeout as error:
            self.pgconn.finish()  # A late answer would be taken for that of the next query.
            raise NoAnswer(f"no answer within {self.deadline:g} s") from error


class _PrefixingCursor(psycopg.ClientCursor[Any]):
    """Sends other statements ahead of a query, in one text, and has the result of the query."""

    def __init__(self, connection: PostgresConnection, get_prefix: Callable[[], str]) -> None:
        super().__init__(connection)
        self._get_prefix = get_prefix

    def execute(self, query: Any, params: Any = None, **options: Any) -> Self:
        sql = self.mogrify(query, params)
        super().execute(self._get_prefix() + sql, **options)
        while self.nextset():
            pass
        return self


def open_postgresql(
    url: URL,
    deadline: float | None,
    lock_timeout: float | None = None,
    *,
    keeps_time_zone: bool = False,
) -> PostgresConnection:
    """Connect to PostgreSQL and configure the session. `deadline` is None for migrations."""
    options = _connection_options(url, deadline)
    with_timeouts = options
    user_options = _startup_options_in(options)
    if "service" not in options:  # A service file may set `options`, which must not be replaced.
        with_timeouts = {
            **options,
            "options": f"{user_options} {timeout_startup_options(deadline)}",
        }
    try:
        session = _connect_to_first_suitable_host(with_timeouts)
    except psycopg.OperationalError as error:
        if not any(fragment in str(error) for fragment in _REFUSED_OPTIONS_ERROR_WORDS):
            raise
        session = _connect_to_first_suitable_host(options)
    session.deadline = deadline
    with ExitStack() as close_on_error:
        close_on_error.callback(session.close)
        session.detect_pooler()
        if not session.is_shared:
            session.discard_plans_regularly()
        elif deadline is None:  # A migration can change its session.
            raise poolers.shared_session_error()
        _repeat_startup_options(session, user_options)
        _check_encoding_and_set_up_session(session, lock_timeout, keeps_time_zone)
        close_on_error.pop_all()
    return session


def open_plain_postgresql(url: URL, deadline: float | None) -> PostgresConnection:
    """Connect as an application does: with the settings of the URL, the role and the database."""
    options = _connection_options(url, deadline)
    session = _connect_to_first_suitable_host(options)
    with ExitStack() as close_on_error:
        close_on_error.callback(session.close)
        session.deadline = deadline
        session.detect_pooler()
        if session.is_shared:
            raise poolers.shared_session_error()
        _repeat_startup_options(session, _startup_options_in(options))
        session.configure(_APPLY_SETTINGS_SQL, settings=json.dumps(_name_for(session)))
        session.deadline = None
        close_on_error.pop_all()
    return session


def _connection_options(url: URL, deadline: float | None) -> dict[str, Any]:
    return {
        **_CLIENT_KEEPALIVE_OPTIONS,
        # The seconds for each host. For a consumer, this is a quarter of the broker's heartbeat.
        "connect_timeout": max(2, int((deadline or 0) / 2)),
        **hosts.libpq_options_from_url(url),
    }


def _startup_options_in(options: hosts.LibpqOptions) -> str:
    return str(options.get("options") or os.environ.get("PGOPTIONS", ""))


def _repeat_startup_options(session: PostgresConnection, startup_options: str) -> None:
    """Apply the user's startup options again, because a pooler may have dropped them."""
    for name, escaped in _STARTUP_OPTION_PATTERN.findall(startup_options):
        value = re.sub(r"\\(.)", r"\1", escaped)
        session.configure(_APPLY_ONE_SETTING_SQL, name=name.replace("-", "_"), value=value)


def _connect_to_first_suitable_host(options: hosts.LibpqOptions) -> PostgresConnection:
    """Connect to the first suitable PostgreSQL host, or raise an error with each host's failure."""
    try:
        session = PostgresConnection.connect(**hosts.with_last_primary_host_first(options))
    except psycopg.OperationalError as error:
        # psycopg begins with the reason of the last host only, and lists all further down.
        failures = _HOST_FAILURE_PATTERN.findall(str(error))
        if failures and hosts.has_several_hosts(options):
            raise psycopg.OperationalError("; ".join(failures)) from error
        raise
    hosts.remember_primary_database_host(options, session.info.host, str(session.info.port))
    return session


class SQLiteConnection(sqlite3.Connection):
    """An SQLite connection that refuses to work after its file was deleted or replaced."""

    path = Path()
    process_id = 0
    opened_file_id: tuple[int, int] | None = None

    def cursor(self, *arguments: Any) -> Any:
        if self.opened_file_id != _file_device_and_inode(self.path):
            # Writes would be lost. The next connection opens the file that is at the path then.
            raise sqlite3.OperationalError(f"{self.path} is not the file any more that was opened")
        return super().cursor(*arguments)


_sqlite_connections: WeakValueDictionary[int, SQLiteConnection] = WeakValueDictionary()


def _close_inherited_sqlite_connections() -> None:
    """Close the idle connections that a fork has copied into this process.

    SQLite counts its file locks for the whole process, but a fork does not copy the locks. Beside
    an inherited connection, a new one would take none, and could go on reading a deleted log.
    """
    for reference in _sqlite_connections.valuerefs():
        connection = reference()
        if connection is None or connection.process_id == os.getpid():
            continue
        with suppress(sqlite3.ProgrammingError):  # It is closed already.
            if not connection.in_transaction:  # A rollback would damage the parent's transaction.
                connection.close()


def open_sqlite(url: URL, deadline: float | None) -> SQLiteConnection:
    """Open an SQLite file with the same durability and integrity as on PostgreSQL.

    Raises:
        OSError: The file cannot be created.
    """
    _close_inherited_sqlite_connections()
    _create_private_file(Path(os.path.realpath(url.database or "")))
    (path, *_), options = url.get_dialect()().create_connect_args(url)
    options.update(isolation_level=None, timeout=(deadline or 15) / 3)
    connection = SQLiteConnection(path, **options)
    with ExitStack() as close_on_error:
        close_on_error.callback(connection.close)
        connection.process_id = os.getpid()
        _sqlite_connections[id(connection)] = connection
        connection.path = Path(url.database or "")
        connection.opened_file_id = _file_device_and_inode(connection.path)
        connection.execute("PRAGMA synchronous = FULL")
        # Migrations, which have no deadline, may recreate a table. That must not delete the rows
        # that refer to it.
        connection.execute(f"PRAGMA foreign_keys = {'OFF' if deadline is None else 'ON'}")
        if deadline is None:
            # Python handles a signal, such as that of Ctrl-C, only when it runs code of its own.
            connection.set_progress_handler(lambda: None, _SQLITE_STEPS_BETWEEN_SIGNAL_CHECKS)
        close_on_error.pop_all()
    return connection


def _create_private_file(path: Path) -> None:
    """Create a missing database file with mode 0600. SQLite would follow the umask."""
    # A new file would adopt the write-ahead log of a moved one, with its latest commits. SQLite
    # gives its auxiliary files the mode of the database file.
    log = path.with_name(f"{path.name}-wal")
    if log.exists() and not path.exists():
        raise OSError(f"{path} is gone, and {log} belongs to it: put it back, or remove both")
    # Never open an existing file here. Closing it would release the POSIX locks of this process's
    # other connections, and another process could then delete the log. So an existing file keeps
    # its mode, and an operator restricts it with `chmod 600`.
    with suppress(FileExistsError):
        os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600))


def _file_device_and_inode(path: Path) -> tuple[int, int] | None:
    """Return the device and inode of a file, or None if it does not exist."""
    with suppress(FileNotFoundError):
        status = path.stat()
        return status.st_dev, status.st_ino
    return None
