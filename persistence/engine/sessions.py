"""Sessions: no wait is without an end, and no role, server or file breaks a promise."""

import json
import os
import re
import sqlite3
from contextlib import ExitStack, suppress
from pathlib import Path
from time import monotonic
from typing import Any, LiteralString

import psycopg
from psycopg import errors, pq
from sqlalchemy import URL

from persistence.config import hosts
from persistence.engine.errors import NoAnswer, Unsuitable

# Left to the administrator: what is read-only (an outage that must be seen), and the search path.

# Seconds without a word after which the server ends a session that migrates: it holds locks, and
# whoever was to let go of them may be frozen. A statement of hours is not silence.
SILENCE = 60.0
APPLICATION = "ddd-component"  # with the process id, the name of our sessions in pg_stat_activity

_POSTGRESQL = {
    # What is acknowledged is on disk; `remote_apply`, which promises more, stays as it is.
    "synchronous_commit": "on",
    "default_transaction_isolation": "read committed",
    "default_transaction_deferrable": "off",
    "session_replication_role": "origin",  # else triggers and foreign keys sleep
    "row_security": "off",  # else policies hide rows from us, and we say that there are none
    # What values look like on their way: numbers, times, bytes and texts as both sides read them.
    "client_encoding": "UTF8",
    "DateStyle": "ISO, MDY",
    "IntervalStyle": "postgres",
    "TimeZone": "UTC",
    "bytea_output": "hex",
    "extra_float_digits": "3",
    "array_nulls": "on",
    "standard_conforming_strings": "on",
    "transform_null_equals": "off",
    # What would end a session in the midst of its work, or never.
    "exit_on_error": "off",
    "transaction_timeout": "0",
    "tcp_keepalives_idle": "30",
    "tcp_keepalives_interval": "10",
    "tcp_keepalives_count": "3",
    "tcp_user_timeout": "60000",
}

# Also what is right already is set: else it would follow a server that is told otherwise later.
# Left out are settings that this server does not know yet: their current value is NULL. The role of
# replication only a superuser may set, even to what it is.
_PREPARE = """
    SELECT count(set_config(name, CASE
        WHEN name = 'synchronous_commit' AND found = 'remote_apply' THEN found ELSE value
    END, false))
    FROM json_each_text(%s::json) AS wanted (name, value), current_setting(name, true) AS found
    WHERE found <> value OR found IS NOT NULL
    AND (name <> 'session_replication_role' OR current_setting('is_superuser') = 'on')
"""
_OPTION = re.compile(r"(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)")
_SET = """
    SELECT set_config(name, value, false) FROM (VALUES (%s, %s)) AS asked (name, value)
    WHERE current_setting(name, true) <> value
"""

# Where there is no deadline, a server that has vanished is noticed within a minute or so.
_KEEPALIVES = {"keepalives_idle": 30, "keepalives_interval": 10, "keepalives_count": 3}

# Found in the words with which a pooler refuses options, and a server a setting that is younger.
_NO_OPTIONS = "options", "idle_session_timeout"
_FAILURE_OF_HOST = re.compile(r"^- (host: .*)$", re.MULTILINE)
PLANS_KEPT = 1.0  # seconds until all statements are planned anew
_OPEN = {pq.TransactionStatus.IDLE, pq.TransactionStatus.INTRANS}


def options_of_postgresql(deadline: float | None) -> str:
    """Return the options with which no inherited timeout ends a session before it is ours."""
    return " ".join(f"-c {name}={value}" for name, value in _timeouts(deadline).items())


def _prepare(session: "Session", lock_timeout: float | None) -> None:
    """Make the session ours, in one round trip."""
    encoding = session.info.parameter_status("server_encoding")
    if encoding != "UTF8":
        raise Unsuitable(
            f"The database's encoding is {encoding}, which cannot hold every text that may come:",
            "make a new one with CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0.",
        )
    settings = _POSTGRESQL | _timeouts(session.deadline)
    if lock_timeout is not None:
        settings["lock_timeout"] = str(int(lock_timeout * 1000))
    try:
        session.ask(_PREPARE, json.dumps(settings))
    except errors.InsufficientPrivilege as error:
        raise Unsuitable(
            f"A setting of the role or the database is against our promises, and stays: {error}.",
            "Let an administrator take it back: ALTER ROLE … RESET, ALTER DATABASE … RESET.",
        ) from error


def _timeouts(deadline: float | None) -> dict[str, str]:
    names = (
        *("statement_timeout", "lock_timeout"),
        *("idle_in_transaction_session_timeout", "idle_session_timeout"),
    )
    seconds = 0.0, 0.0, SILENCE, SILENCE
    if deadline is not None:
        # A statement's time ends before our own deadline: an answer tells more than none. A handler
        # may take three deadlines: the watchdog ends who hangs, and the server only whom it missed.
        seconds = deadline * 0.9, deadline / 3, 4 * deadline, 0.0
    return {name: f"{int(s * 1000)}" for name, s in zip(names, seconds, strict=True)}


class NoAddress(psycopg.OperationalError):
    """The file with the URL cannot be used now; it may be in a moment."""


class Session(psycopg.Connection[Any]):
    """A connection of PostgreSQL on which no wait for an answer is longer than its deadline.

    libpq's timeouts do not see a peer whose system still acknowledges packets, or a proxy that
    swallows them; so the wait is bounded here, on our side of the socket.
    """

    deadline: float | None = None  # seconds
    _plans_until = 0.0

    def cursor(self, *arguments: Any, **options: Any) -> Any:
        # The server keeps plans, and one made for an empty table reads all of it when it has grown.
        if monotonic() > self._plans_until and self.info.transaction_status in _OPEN:
            self._plans_until = monotonic() + PLANS_KEPT
            super().cursor().execute("DISCARD PLANS")
        return super().cursor(*arguments, **options)

    def ask(self, query: LiteralString, *parameters: str) -> Any:
        """Return the value that the query finds, outside of any transaction."""
        before, self.autocommit = self.autocommit, True
        row = self.execute(query, parameters).fetchone()
        self.autocommit = before
        return row and row[0]

    def wait(self, gen: Any, interval: float = 0.1, timeout: float | None = None) -> Any:
        if timeout is not None or self.deadline is None:
            return super().wait(gen, interval, timeout)
        try:
            return super().wait(gen, interval, self.deadline)
        except errors._WaitTimeout as error:
            self.pgconn.finish()  # what is still to come would answer the wrong question
            raise NoAnswer(f"no answer within {self.deadline:g} s") from error


def open_postgresql(url: URL, deadline: float | None, lock_timeout: float | None = None) -> Session:
    """Open a session that is ours. `deadline`: None for one that migrates."""
    of_url = hosts.connection_options(url)
    options = {**_KEEPALIVES, "connect_timeout": max(2, int((deadline or 0) / 2)), **of_url}
    options["fallback_application_name"] = f"{APPLICATION} {os.getpid()}"
    with_timeouts = options
    before = str(options.get("options") or os.environ.get("PGOPTIONS", ""))
    if "service" not in options:  # whose file may have options of its own
        with_timeouts = {**options, "options": f"{before} {options_of_postgresql(deadline)}"}
    try:
        session = _connect(with_timeouts)
    except psycopg.OperationalError as error:
        if not any(word in str(error) for word in _NO_OPTIONS):
            raise
        session = _connect(options)
    session.deadline = deadline
    with ExitStack() as unless_ready:
        unless_ready.callback(session.close)
        for name, value in _OPTION.findall(before):  # a pooler may have left them out
            session.ask(_SET, name.replace("-", "_"), re.sub(r"\\(.)", r"\1", value))
        _prepare(session, lock_timeout)
        unless_ready.pop_all()
    return session


def _connect(options: hosts.Options) -> Session:
    """Connect to the first suitable host. The first line of an error has each host's reason."""
    try:
        session = Session.connect(**hosts.with_last_primary_first(options))
    except psycopg.OperationalError as error:
        # psycopg begins with the reason of the last host only, and lists all further down.
        failures = _FAILURE_OF_HOST.findall(str(error))
        if failures and hosts.has_several_hosts(options):
            raise psycopg.OperationalError("; ".join(failures)) from error
        raise
    hosts.remember_primary(options, session.info.host, str(session.info.port))
    return session


class File(sqlite3.Connection):
    """A connection of SQLite that takes nothing for a file which was removed or replaced."""

    path = Path()
    opened: tuple[int, int] | None = None

    def cursor(self, *arguments: Any) -> Any:
        if self.opened != _identity(self.path):
            # What we write would be lost. The next connection opens what is there then.
            raise sqlite3.OperationalError(f"{self.path} is not the file any more that was opened")
        return super().cursor(*arguments)


def open_sqlite(url: URL, deadline: float | None) -> File:
    """Open a session that keeps what one of PostgreSQL does. Raises `OSError`, too."""
    _create_private(Path(os.path.realpath(url.database or "")))
    (path, *_), options = url.get_dialect()().create_connect_args(url)
    file = File(path, **{**options, "isolation_level": None, "timeout": (deadline or 15) / 3})
    with ExitStack() as unless_ready:
        unless_ready.callback(file.close)
        file.path = Path(url.database or "")
        file.opened = _identity(file.path)
        file.execute("PRAGMA synchronous = FULL")
        # A migration may make a table anew, and rows that refer to it must not go with the old one.
        file.execute(f"PRAGMA foreign_keys = {'OFF' if deadline is None else 'ON'}")
        unless_ready.pop_all()
    return file


def _create_private(path: Path) -> None:
    """Create the file where there is none, for us alone: SQLite itself asks the umask."""
    # A new file would take the log of one that was moved away, which has what was committed last.
    # What SQLite puts beside the file has the file's own mode.
    log = path.with_name(f"{path.name}-wal")
    if log.exists() and not path.exists():
        raise OSError(f"{path} is gone, and {log} belongs to it: put it back, or remove both")
    # A file that is there is never opened here: to close it would drop the locks that the other
    # connections of this process have on it, and another process would take the log away.
    with suppress(FileExistsError):
        os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600))


def _identity(path: Path) -> tuple[int, int] | None:
    with suppress(FileNotFoundError):
        status = path.stat()
        return status.st_dev, status.st_ino
    return None
