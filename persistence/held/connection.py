"""The real connection of one command, and what its errors mean for that command."""

import logging
from collections.abc import Callable, Mapping
from contextlib import closing
from typing import Any, NoReturn, Protocol

from psycopg.pq import TransactionStatus

from domain.plain_errors import cause_of_error
from persistence.engine import errors
from persistence.engine.attendant import Watch
from persistence.engine.database import Database
from persistence.engine.errors import CommandLocked, NotReproducible, PersistenceError
from persistence.held import examination
from persistence.held.examination import Facts, Terms

AUTOCOMMIT_MESSAGE = (
    "The code uses AUTOCOMMIT, but a command is one transaction. Remove that, or move the work to"
    " a task."
)
_NOT_FIRST_MESSAGE = (
    "Only the code's first transaction can choose its isolation level or be deferrable, and none"
    " can run a statement that commits by itself. Choose the level first, or for the whole engine."
    " Move other such work to a task."
)
_REAL_CURSOR_MESSAGE = (
    "A function of psycopg2 needs the driver's own connection or cursor, which a command does not"
    " get. Turn composed SQL into text by `cursor.mogrify(query)` first. Register types for all"
    " connections, or in the engine's `connect` hook."
)
_KEYED_TASK_MESSAGE = (
    "A task with an ordering key can only be added at the isolation level READ COMMITTED. Add a"
    " follow-up command instead, whose handler adds the task."
)
_LOCK_MESSAGE = "Its SQL has met a lock of another transaction."
_MARK = "is_from_held_connection"
_MAX_WRAPPERS = 5  # around the error of a driver
_MAX_CHECKOUTS = 100  # for one command
_LOCK_CODES = ("40001", "40P01", "55P03", "SQLITE_BUSY", "SQLITE_LOCKED")
_STORAGE_CODES = ("53100", "SQLITE_FULL", "SQLITE_IOERR", "SQLITE_READONLY", "SQLITE_CANTOPEN")
_READ_ONLY_CODE = "25006"
_OWN_TRANSACTION_CODES = ("25001", "2D000")

# One text for all three statements: psycopg 3.3.6 overlooks a single, cached ROLLBACK TO.
_EMPTY_ROLLBACK = "SAVEPOINT examination; ROLLBACK TO examination; RELEASE examination"
# A frozen or killed process must not keep the application's rows. No result depends on these.
_END_WITH_PROCESS = """
    SELECT pg_backend_pid(), count(set_config(name, value, %(is_local)s))
    FROM (VALUES
        ('idle_in_transaction_session_timeout', %(idle_timeout)s),
        ('client_connection_check_interval', '1s')
    ) AS wanted (name, value)
    WHERE current_setting(name, true) = '0' AND (name ~ '^idle' OR version() !~* 'visual|mingw')
"""

_log = logging.getLogger(__name__)


class Lender(Protocol):
    """Lends a connection of an application."""

    @property
    def dialect_name(self) -> str:
        """The kind of its database, as SQLAlchemy calls it."""

    def check_out(self) -> Any:
        """Return a connection of the driver."""

    def give_back(self, *, is_spoilt: bool) -> None:
        """Take the connection back, outside a transaction. Close one that is spoilt."""


class HeldConnection:
    """A driver's connection for one real transaction. It is taken at its first use.

    Attributes:
        database: The component's database.
        facts: What the examination has found.
        is_committed: The real commit has succeeded.
        is_closed: The command is over.
        is_spoilt: The connection is not to be used again.
        may_be_read_only: The code has asked for a read-only transaction.
        may_have_session_lock: It has asked for an advisory lock that outlasts a rollback.
    """

    def __init__(self, database: Database, lender: Lender, watch: Watch, terms: Terms) -> None:
        self.database = database
        self._lender = lender
        self._watch = watch
        self._terms = terms
        self._driver: Any = None
        self._ending: Exception | None = None  # It ends the command, also if the code catches it.
        self._original_characteristics: dict[str, object] = {}
        self.facts = Facts("")
        self.is_committed = False
        self.is_closed = False
        self.is_spoilt = False
        self.may_be_read_only = False
        self.may_have_session_lock = False

    def open(self) -> Any:
        """Return the driver's connection."""
        if self.is_closed:
            raise RuntimeError(
                "A session or a connection of an application service was kept beyond its command."
                " Take a new one for each command."
            )
        if self._driver is None:
            self.raise_if_ended()
            try:
                self._check_out()
            except PersistenceError as error:
                self.end_with(error)
            except Exception as error:  # Each driver and each pool has its own classes.
                translated = _as_error_of_opening(error)
                self.database.count_error(type(translated))
                self.end_with(translated)
        return self._driver

    def _check_out(self) -> None:
        examination.require_same_kind(self.database, self._lender.dialect_name)
        prepare = self._prepare_postgresql if self.database.is_postgresql else self._prepare_sqlite
        for remaining_count in reversed(range(_MAX_CHECKOUTS)):
            driver = self._lender.check_out()
            try:
                prepare(driver)
            except BaseException as error:  # A stop must not leak the connection either.
                # After a restart of the database, the whole pool is dead. No command pays for that.
                was_dead = isinstance(error, Exception) and getattr(driver, "closed", False)
                self._lender.give_back(is_spoilt=True)
                if not (was_dead and remaining_count):
                    raise
            else:
                self._driver = driver
                return

    def _prepare_sqlite(self, driver: Any) -> None:
        self.facts = examination.examine_sqlite(self.database, driver)
        # Take the write lock at once: SQLite does not wait for it when a reader starts to write.
        if not driver.in_transaction:
            driver.cursor().execute("BEGIN IMMEDIATE")

    def _prepare_postgresql(self, driver: Any) -> None:
        if driver.autocommit:
            raise errors.UnsuitableDatabase(
                "A service's `database` is in AUTOCOMMIT mode.", "Pass one that has transactions."
            )
        known = examination.knowledge_of(self.database).facts_by_driver
        self.facts = known.get(driver) or known.setdefault(driver, self._examine(driver))
        self._watch.driver = driver
        self._watch.pid = self.facts.pid
        self.database.attendant.add(self._watch)

    def _examine(self, driver: Any) -> Facts:
        was_idle = driver.info.transaction_status == TransactionStatus.IDLE
        facts = examination.examine_postgresql(self.database, driver, self._terms)
        # After any rollback, psycopg forgets its prepared statements, which may be outdated.
        if not was_idle:  # A hook of the pool has begun the transaction, which must go on.
            driver.cursor().execute(_EMPTY_ROLLBACK)
            return facts._replace(pid=0)
        driver.rollback()
        if facts.pid:
            parameters = {"is_local": False, "idle_timeout": facts.idle_timeout}
            driver.cursor().execute(_END_WITH_PROCESS, parameters)
        driver.commit()
        return facts

    # Its state

    @property
    def is_idle(self) -> bool:
        """Whether the real transaction has yet to begin. On SQLite, it begins with `open`."""
        return self._status() == TransactionStatus.IDLE

    @property
    def has_failed_statement(self) -> bool:
        """Whether PostgreSQL accepts nothing but a rollback."""
        return self._status() == TransactionStatus.INERROR

    @property
    def has_ended(self) -> bool:
        """Whether the command can no longer be applied."""
        return self.is_closed or self._why_ended() is not None

    def _status(self) -> int | None:
        if self._driver is None:
            return None
        if not self.database.is_postgresql:
            return (
                TransactionStatus.INTRANS if self._driver.in_transaction else TransactionStatus.IDLE
            )
        return int(self._driver.info.transaction_status)

    def _is_lost(self) -> bool:
        return self._status() == TransactionStatus.UNKNOWN

    # Statements

    def choose_characteristics(self, wishes: Mapping[str, object]) -> None:
        """Set attributes of the driver, such as `isolation_level`, for the next transaction."""
        driver = self.open()
        for name, value in (self._original_characteristics | dict(wishes)).items():
            current = getattr(driver, name)
            if value == current:
                continue
            if self.is_idle:
                self._original_characteristics.setdefault(name, current)
                setattr(driver, name, value)
            elif name in wishes:
                self.end_with(NotReproducible(_NOT_FIRST_MESSAGE))

    def before_query(self) -> None:
        """Find out which process a pooler has given this transaction, since that may now wait."""
        if self.database.is_postgresql and not self._watch.pid and not self.has_failed_statement:
            parameters = {"is_local": True, "idle_timeout": self.facts.idle_timeout}
            self._watch.pid = self.run(_END_WITH_PROCESS, parameters)[0]

    def run(self, sql: str, *parameters: object) -> Any:
        """Execute SQL of ours, and return the first row, if there is one."""
        with closing(self.call(self.open().cursor)) as cursor:
            self.call(lambda: cursor.execute(sql, *parameters))
            return cursor.fetchone() if cursor.description else None

    def call[T](self, function: Callable[[], T]) -> T:
        """Call the driver, and see its error before the code can catch it."""
        try:
            return function()
        except Exception as error:  # Each driver has its own classes.
            self.note_error(error)
            raise

    def commit(self) -> None:
        self.call(self.open().commit)
        self.is_committed = True

    def roll_back(self) -> None:
        self.call(self.open().rollback)
        self._watch.pid = self.facts.pid

    def close(self) -> None:
        """Roll back what is not committed, and give the connection back."""
        self.is_closed = True
        driver = self._driver
        if driver is None:
            return
        self.database.attendant.remove(self._watch)
        # Once the command has ended, the code's own unlock is refused like any other statement.
        self.is_spoilt |= self.may_have_session_lock and not self.is_committed
        try:
            driver.rollback()
            for name, value in self._original_characteristics.items():
                setattr(driver, name, value)
        except Exception as error:  # Each driver has its own classes.
            _log.debug("The connection of a command is discarded: %s", error)
            self.is_spoilt = True
        self._driver = None
        self._lender.give_back(is_spoilt=self.is_spoilt)

    # Errors

    def note_error(self, error: Exception) -> None:
        """Take an error of the driver. Some end the command, whatever its code then does."""
        if not type(error).__module__.startswith(("psycopg", "sqlite3", errors.__name__)):
            return
        if not (isinstance(error, PersistenceError) or vars(error).get(_MARK)):
            self.database.count_error(self._classify(error))
        vars(error)[_MARK] = True
        code = errors.code_of_database(error)
        is_read_only = code == _READ_ONLY_CODE and not self.may_be_read_only
        if errors.is_lock_timeout_or_deadlock(error):
            self.end_later(CommandLocked(_LOCK_MESSAGE))
        elif is_read_only or code.startswith(_STORAGE_CODES):
            self.is_spoilt = True  # After a switchover, it would stay read-only.
            self.end_later(errors.to_persistence_error(error))
        elif code in _OWN_TRANSACTION_CODES:
            self.end_later(NotReproducible(_NOT_FIRST_MESSAGE))
        elif errors.is_refusal_of_keyed_task(error):
            self.end_later(NotReproducible(_KEYED_TASK_MESSAGE))

    def _classify(self, error: Exception) -> type[PersistenceError]:
        if self._is_lost():
            return errors.DatabaseUnavailable
        if self._watch.is_cancelled:
            return errors.LockTimeout
        return errors.classify_database_error(error)

    def end_later(self, error: Exception) -> None:
        """End the command at its next statement, or when its code returns."""
        self._ending = self._ending or error

    def end_with(self, error: Exception) -> NoReturn:
        self.end_later(error)
        raise error from None

    def raise_if_ended(self) -> None:
        if ending := self._why_ended():
            raise ending from None

    def _why_ended(self) -> Exception | None:
        if self._watch.is_cut:
            return errors.DatabaseTimeout("The connection of a service gets no answer.")
        if self._is_lost():
            return errors.ConnectionSpoilt("The connection of a service has ended.")
        if self._watch.is_cancelled:
            return CommandLocked(_LOCK_MESSAGE)
        return self._ending

    def distrust_all(self) -> None:
        """Have each connection examined before its next use, so that no command pays for it."""
        examination.distrust_connections(self.database)

    def explain(self, error: Exception) -> Exception:
        """Return what an exception of the command means. That may be the exception itself.

        Returns:
            `CommandLocked`, `NotReproducible`, `CommandRefused` for an error of its SQL, or a
            `PersistenceError` if the database may be away.
        """
        if ending := self._why_ended():
            return ending
        if isinstance(error, TypeError) and "must be a connection" in str(error):
            return NotReproducible(_REAL_CURSOR_MESSAGE)
        if of_driver := _marked_cause_of(error):
            is_lock = errors.code_of_database(of_driver).startswith(_LOCK_CODES)
            return CommandLocked(_LOCK_MESSAGE) if is_lock else _explain_refusal(of_driver)
        translated = errors.translate_error_if_from_our_database(error)
        if isinstance(translated, errors.TransactionConflict):
            return CommandLocked(_LOCK_MESSAGE)
        if isinstance(translated, _ERRORS_OF_COMMAND):
            return errors.CommandRefused(translated)
        return translated or error

    def explain_own_error(self, error: Exception) -> Exception:
        """Let an error of our last statement count as an outage once, if a `GRANT` may be gone."""
        of_driver = _marked_cause_of(error)
        translated = of_driver and errors.to_persistence_error(of_driver)
        if not isinstance(translated, errors.AmbiguousDatabaseError):
            return error
        return errors.ConnectionSpoilt(
            f"The component's tables cannot be written in the command's transaction: {translated}"
        )


_ERRORS_OF_COMMAND = (
    errors.AmbiguousDatabaseError,
    errors.ConcurrentWrite,
    errors.StatementRefused,
    errors.StatementTimeout,
)


def _explain_refusal(error: Exception) -> Exception:
    translated = errors.to_persistence_error(error)
    if isinstance(translated, errors.StaleSession):  # A migration has changed a table.
        return errors.ConnectionSpoilt(str(translated))
    return errors.CommandRefused(translated)


def _marked_cause_of(error: BaseException | None) -> Exception | None:
    """Return the error of the held connection that SQLAlchemy or Django has wrapped, if any."""
    for _ in range(_MAX_WRAPPERS):
        if not isinstance(error, Exception):
            return None
        if vars(error).get(_MARK):
            return error
        if not type(error).__module__.startswith(("sqlalchemy.", "django.")):
            return None
        error = vars(error).get("orig") or cause_of_error(error)
    return None


def _as_error_of_opening(error: Exception) -> PersistenceError:
    translated = errors.to_persistence_error(error)
    if isinstance(translated, errors.TransactionConflict):  # SQLite's write lock
        return translated
    return errors.DatabaseUnavailable(f"The connection of a service: {translated}")
