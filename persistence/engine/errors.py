"""Database exceptions, and the translation of the drivers' errors into them.

Code outside `persistence` never sees an exception of SQLAlchemy, psycopg or sqlite3.
"""

import signal
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager

import psycopg
from sqlalchemy import exc

from domain.plain_errors import cause_of_error, plain_error


class NoAnswer(psycopg.OperationalError):
    """Raised by our psycopg connection when the server does not answer within the deadline."""


class PersistenceError(Exception):
    """Base class of database errors. The message quotes no stored or sent data.

    Attributes:
        server_message: The database's own message. It may quote a sender's data, so it may be
            stored in the component's tables, but must not be logged or sent.
        place: The table, column and constraint that the database has named, if any.
    """

    server_message: str | None = None
    place = ""


class ErrorWithRemedy(PersistenceError):
    """A database error with advice for an operator.

    Attributes:
        problem: A sentence that describes the problem.
        remedy: A sentence that tells the operator how to solve it.
    """

    def __init__(self, problem: str, remedy: str = "") -> None:
        super().__init__(f"{problem} {remedy}".strip())
        self.problem = problem
        self.remedy = remedy


class DatabaseUnavailable(PersistenceError):
    """The database is unreachable, full, read-only or shutting down. Wait and try again."""


class DatabaseTimeout(DatabaseUnavailable):
    """The database did not answer within the deadline: it is down, or the batch is too large."""


class StatementTimeout(DatabaseUnavailable):
    """The database cancelled a statement or transaction that took too long. Try a smaller batch."""


class AmbiguousDatabaseError(DatabaseUnavailable):
    """A database error that may be an outage, or may be caused by a single command.

    Examples are a missing privilege, table or function.
    """


class ConnectionSpoilt(DatabaseUnavailable):
    """The connection of a service's command has failed. The second time, it is to blame."""


class SchemaUnavailable(ErrorWithRemedy, DatabaseUnavailable):
    """The schema in `DATABASE_SCHEMA` cannot be used. Only at the start is that no outage."""


class SchemaMissing(SchemaUnavailable):
    """The schema in `DATABASE_SCHEMA` does not exist."""


class TransactionConflict(PersistenceError):
    """A deadlock, serialization failure or lock stopped the transaction. Repeat it."""


class LockTimeout(TransactionConflict):
    """Another transaction held a lock for longer than the lock timeout.

    Attributes:
        aggregate_type: The type of the aggregates that were being locked, if any were.
    """

    aggregate_type: str | None = None


class RowStillBusy(TransactionConflict):
    """A batch has queued for a busy row in vain, before it did anything else."""


class StaleSession(TransactionConflict):
    """The session's cached schema or prepared statements are outdated. Retry on a new session."""


class ConcurrentWrite(PersistenceError):
    """Another transaction wrote a row with the same key first. Read again, then retry."""


class StatementRefused(PersistenceError):
    """The database rejects a value or a statement of this batch. A retry cannot help."""


class ShortcutFailed(PersistenceError):
    """The way in which a batch runs may change its result. `repetition.py` chooses another."""


class UnprovenCommand(ShortcutFailed):
    """A command that is not proven to be harmless has shared memory with others."""


class CatalogueChanged(ShortcutFailed):
    """The facts about tables on which a batch has relied are no longer true."""


class SavepointsRequired(ShortcutFailed):
    """Only writing each command in a savepoint gives the right result."""


class LightSavepointsRequired(SavepointsRequired):
    """A failed command cannot be undone in memory. The aggregates can still be written together."""


class SmallerBatchRequired(ShortcutFailed):
    """A command can notice that it shares its transaction. Only the first `size` may stay."""

    def __init__(self, problem: str, size: int = 1) -> None:
        super().__init__(problem)
        self.size = size


class OtherConnectionUsed(SmallerBatchRequired):
    """A statement on another connection was stopped, because the batch might be repeated."""


class TooMuchLoaded(ShortcutFailed):
    """The aggregates of a batch would take too much memory."""


class SegmentRefused(ShortcutFailed):
    """A project has kept something of one segment for the next."""


class CommandRefused(Exception):
    """The database rejected one command's writes. Only that command was rolled back."""

    def __init__(self, refusal: PersistenceError) -> None:
        super().__init__(str(refusal))
        self.server_message = refusal.server_message
        self.place = refusal.place
        self.is_of_values = isinstance(refusal, StatementRefused | ConcurrentWrite)


class CommandLocked(Exception):
    """The SQL of an application service has met a lock, and its transaction was rolled back."""


class NotReproducible(RuntimeError):
    """An application service has used its database in a way that one transaction cannot."""


class MappingError(Exception):
    """The mapping of a DTO to its table is invalid. Raised at startup."""


class UnsuitableDatabase(ErrorWithRemedy):
    """The database cannot be used until an operator changes something. Waiting does not help."""


class SchemaOutdated(UnsuitableDatabase):
    """The database lacks migrations that this release needs."""


class MigrationMissing(UnsuitableDatabase):
    """The code defines tables or columns that no migration creates."""


LOCK_WAIT_CANCELLED = "another transaction has held a lock for too long"

# The database works, but a query has taken too long, or has waited for a lock in vain.
SLOW_QUERY_ERRORS = (StatementTimeout, TransactionConflict)

# Prefixes of SQLSTATEs and of SQLite's error names, by exception class. The longest matching prefix
# decides; without a match, the class is `StatementRefused`. The consumer's reaction to each class
# is described in worker/processing/recovery.py.
_SQL_ERROR_PREFIXES_BY_CLASS: dict[type[PersistenceError], str] = {
    DatabaseUnavailable: "08 25 28 3D 53 57 58 SQLITE",  # 28: authentication failed
    # The timeouts for an idle transaction, for a whole transaction, and for a statement.
    StatementTimeout: "25P03 25P04 57014 SQLITE_INTERRUPT",
    # 2200H: a sequence is exhausted. The others can also come from a trigger that only one command
    # fires.
    AmbiguousDatabaseError: "2200H 3F 42 XX",
    TransactionConflict: "40 SQLITE_BUSY SQLITE_LOCKED",
    LockTimeout: "55P03",
    StaleSession: "26 42P05 SQLITE_SCHEMA",  # a prepared statement is missing or duplicated
    ConcurrentWrite: "23505 SQLITE_CONSTRAINT_PRIMARYKEY SQLITE_CONSTRAINT_UNIQUE",
    # 25P02: a handler ignored a database error and continued. 42809: a view accepts INSERT, but not
    # the COPY of a large batch. 428C9: only the database fills the column. XX001, XX002: a single
    # row or page is corrupt.
    StatementRefused: (
        "25P02 42809 428C9 XX001 XX002 SQLITE_CONSTRAINT SQLITE_MISMATCH SQLITE_RANGE SQLITE_TOOBIG"
    ),
}
_ERROR_CLASS_BY_CODE_PREFIX = {
    prefix: error_class
    for error_class, prefixes in _SQL_ERROR_PREFIXES_BY_CLASS.items()
    for prefix in prefixes.split()
}
# Some SQLSTATEs are too general, and messages may be in any language. For those, the C function of
# the server that raised the error decides.
_ERROR_CLASS_BY_POSTGRES_FUNCTION: dict[str | None, type[PersistenceError]] = {
    "RevalidateCachedQuery": StaleSession,  # 0A000: a table has changed
    "ExecWithCheckOptions": StatementRefused,  # 42501, 44000: policy or view
}
_SQLITE_UTF8_ERROR_MESSAGE_PREFIX = (
    "Could not decode to UTF-8"  # the sqlite3 module's error for one stored text
)
_PLPGSQL_RAISE_SOURCE_FUNCTION = "exec_stmt_raise"  # reported for a RAISE in a trigger

_TIMEOUT_SOURCE_FUNCTION = "ProcessInterrupts"
_OF_PROJECT = "is_from_sql_of_project"

_METRIC_LABEL_BY_ERROR_CLASS: dict[type[PersistenceError], str] = {
    DatabaseUnavailable: "storage-unavailable",
    StatementTimeout: "too-slow",
    AmbiguousDatabaseError: "doubtful",
    TransactionConflict: "conflict",
    LockTimeout: "locked",
    StaleSession: "stale",
    ConcurrentWrite: "collision",
    StatementRefused: "refused",
    DatabaseTimeout: "silent",
}
ERROR_CLASSES_COUNTED_IN_METRICS = tuple(_METRIC_LABEL_BY_ERROR_CLASS)

# Without an error code, these come from the connection and not from the database server.
_CONNECTION_ERRORS = (
    exc.OperationalError,
    exc.InterfaceError,
    exc.DisconnectionError,
    exc.TimeoutError,
    OSError,
    psycopg.OperationalError,
    psycopg.InterfaceError,
    sqlite3.OperationalError,
)
_DRIVER_ERRORS = (
    exc.SQLAlchemyError,
    psycopg.Error,
    sqlite3.Error,
    OSError,
    ValueError,  # a stored value cannot be converted
    OverflowError,  # an integer is too large for SQLite
)

# PostgreSQL's messages for these quote no data: connections, privileges, locks and disks.
_SQLSTATES_SAFE_TO_LOG = "08", "25", "28", "3D", "3F", "40", "42501", "53", "55", "57", "58"
# SQLite's messages for these quote a part of the statement, or the message of a trigger.
_SQLITE_CODES_UNSAFE_TO_LOG = "SQLITE_ERROR", "SQLITE_CONSTRAINT_TRIGGER"

_MISSING_TABLE_HINT = "a table is missing: has this database been migrated?"
# Advice for the operator, by SQLSTATE or by a fragment of the error message.
_HINT_BY_ERROR_TEXT = {
    "42P01": _MISSING_TABLE_HINT,
    "no such table": _MISSING_TABLE_HINT,
    "certificate verify failed": "sslrootcert must name its authority, and its certificate may"
    " have expired",
    "does not match host name": "the URL must name the host as the certificate does",
    "requires a valid client certificate": "set sslcert and sslkey in the URL",
    "alert unknown ca": "the server does not accept the client certificate in sslcert",
    "permission denied for schema": "migrations need GRANT CREATE ON SCHEMA for their user",
    "affected by row-level": "our role needs BYPASSRLS, or the table no row-level security",
    "no schema has been selected": "search_path must name one that exists",
    "no encryption": "it may want TLS, sslmode=verify-full",
    "statement pooling mode": "the pooler needs pool_mode = session",
}


@contextmanager
def translate_driver_errors() -> Iterator[None]:
    """Translate errors of SQLAlchemy, the driver and the OS into a `PersistenceError`."""
    try:
        yield
    except _DRIVER_ERRORS as error:
        # The error and SQLAlchemy's frames form a cycle that would keep the batch in memory.
        error.__traceback__ = None
        # Do not chain the original error: its message may quote rows.
        raise to_persistence_error(error) from None


@contextmanager
def translate_write_errors() -> Iterator[None]:
    """Re-raise every exception of a block that writes to the database as a `PersistenceError`."""
    with translate_driver_errors():
        try:
            yield
        except PersistenceError, exc.SQLAlchemyError, OSError:
            raise  # OSError: no connection could be opened
        except BaseException as error:  # A project's own column type can raise anything.
            if is_ctrl_c(error):
                raise
            plain = plain_error(error)
            reason = f"{type(plain).__name__}: {plain}"
            cause = cause_of_error(error)
            if cause is not None:  # SQLAlchemy may have failed to describe that one.
                reason += f" (after {type(plain_error(cause)).__name__})"
            raise StatementRefused(f"A value cannot be sent: {reason}.") from plain


def metric_label_for_error_class(error_class: type[PersistenceError]) -> str:
    """Return the label under which the metrics count this class of error, such as `too-slow`."""
    return _METRIC_LABEL_BY_ERROR_CLASS[error_class]


def translate_error_if_from_our_database(error: Exception) -> PersistenceError | None:
    """Translate a handler's exception if it came from the component's database; else return None.

    A handler may use other databases. Their errors count as bugs of the handler.
    """
    if isinstance(error, PersistenceError):
        return error
    if isinstance(error, exc.DBAPIError) and getattr(error, "is_from_own_database", False):
        return to_persistence_error(error)
    return None


@contextmanager
def translate_errors_of_our_database() -> Iterator[None]:
    """Enclose a project's code, and let only its other exceptions pass untranslated."""
    try:
        yield
    except exc.DBAPIError as error:
        translated = translate_error_if_from_our_database(error)
        if translated is None:
            raise
        raise translated from None


def is_database_failure(error: BaseException) -> bool:
    """Tell whether the database failed, as opposed to the conversion of a value that was read."""
    if isinstance(error, PersistenceError):
        return True
    if not (isinstance(error, exc.DBAPIError) and getattr(error, "is_from_own_database", False)):
        return False
    cause = error.orig if isinstance(error.orig, Exception) else error
    return (
        _database_error_code(cause) is not None
        or classify_database_error(error) is not StatementRefused
    )


def is_write_to_read_only(error: BaseException) -> bool:
    """Tell whether a driver's error says that a read-only session has tried to write."""
    return _database_error_code(error) in ("25006", "SQLITE_READONLY")


def is_lock_timeout_or_deadlock(error: BaseException) -> bool:
    """Tell whether a driver's error has ended a wait for a lock. That of NOWAIT has not."""
    code = code_of_database(error)
    source_function = _postgresql_error_field(error, "source_function")
    return code == "40P01" or (code == "55P03" and source_function == _TIMEOUT_SOURCE_FUNCTION)


def code_of_database(error: BaseException) -> str:
    """Return the code of a driver's error. It is empty if a stored function has chosen it."""
    if _postgresql_error_field(error, "source_function") == _PLPGSQL_RAISE_SOURCE_FUNCTION:
        return ""
    return _database_error_code(error) or ""


def is_refusal_of_keyed_task(error: BaseException) -> bool:
    """Tell whether the trigger that orders new tasks has refused the isolation level."""
    return _postgresql_error_field(error, "constraint_name") == "task_joins_key"


def is_ctrl_c(error: BaseException) -> bool:
    """Tell whether a person may have interrupted. A service handles that signal itself."""
    is_interrupt = issubclass(type(error), KeyboardInterrupt)
    return is_interrupt and signal.getsignal(signal.SIGINT) is signal.default_int_handler


def underlying_error(error: BaseException) -> BaseException:
    """Return the error of a driver or a column type, plain and unwrapped."""
    wrapped = vars(error).get("orig") if issubclass(type(error), exc.StatementError) else None
    return plain_error(error if wrapped is None else wrapped)


def error_before_failed_cleanup(error: Exception) -> Exception:
    """Return the error that has broken a connection, if this one only says that it is broken."""
    while isinstance(error, exc.PendingRollbackError) and isinstance(error.__context__, Exception):
        error = error.__context__
    return error


def classify_database_error(error: Exception) -> type[PersistenceError]:
    """Return the subclass of `PersistenceError` that corresponds to a driver's error."""
    cause = underlying_error(error)
    if isinstance(cause, NoAnswer):
        return DatabaseTimeout
    if isinstance(cause, sqlite3.OperationalError) and str(cause).startswith(
        _SQLITE_UTF8_ERROR_MESSAGE_PREFIX
    ):
        return StatementRefused
    code = _database_error_code(cause)
    if not code:  # The error does not come from the server.
        is_invalidated = getattr(error, "connection_invalidated", False)
        is_connection_lost = isinstance(error, _CONNECTION_ERRORS) or is_invalidated
        return DatabaseUnavailable if is_connection_lost else StatementRefused
    if _is_next_task_locked(cause):
        return ConcurrentWrite
    error_class = _classify_code(code, _postgresql_error_field(cause, "source_function"))
    is_mistake = (
        error_class is AmbiguousDatabaseError
        or code == "SQLITE_ERROR"  # such as a missing table
        or not code_of_database(cause)
    )
    return StatementRefused if is_mistake and vars(cause).get(_OF_PROJECT) else error_class


def _is_next_task_locked(error: BaseException) -> bool:
    """Tell whether the trigger that passes on an ordering key has met a locked task."""
    is_nowait = code_of_database(error) == "55P03" and not is_lock_timeout_or_deadlock(error)
    return is_nowait and "order_tasks()" in (_postgresql_error_field(error, "context") or "")


def blame_project(error: BaseException) -> None:
    """Mark a driver's error as one of a project's own SQL. A mistake in that is no outage."""
    vars(error)[_OF_PROJECT] = True


def _classify_code(code: str, server_function: str | None) -> type[PersistenceError]:
    if server_function in _ERROR_CLASS_BY_POSTGRES_FUNCTION:
        return _ERROR_CLASS_BY_POSTGRES_FUNCTION[server_function]
    longest_prefix = max(filter(code.startswith, _ERROR_CLASS_BY_CODE_PREFIX), key=len, default="")
    error_class = _ERROR_CLASS_BY_CODE_PREFIX.get(longest_prefix, StatementRefused)
    return (
        StatementRefused
        if error_class is AmbiguousDatabaseError
        and server_function == _PLPGSQL_RAISE_SOURCE_FUNCTION
        else error_class
    )


def _database_error_code(error: BaseException) -> str | None:
    """Return the SQLSTATE or SQLite's error name, if the error has one."""
    of_postgresql = getattr(error, "sqlstate", None) or getattr(error, "pgcode", None)  # psycopg2
    return of_postgresql or getattr(error, "sqlite_errorname", None)


def to_persistence_error(error: Exception) -> PersistenceError:
    """Build the `PersistenceError` for a driver's error, with a message that quotes no data."""
    cause = underlying_error(error)
    code = _database_error_code(cause)
    first_line = str(cause).strip().partition("\n")[0]
    if column := vars(error).get("refusing_column"):
        return StatementRefused(
            f"Column {column} cannot take a value: {type(cause).__name__}: {first_line}."
        )
    place = ", ".join(_schema_objects_named_in_error(cause))

    message = type(cause).__name__
    if _is_error_message_safe_to_log(cause, code):
        message += f": {first_line}"
    elif code:
        message += f" ({code})"
        if place:
            message += f": {place}"
    for fragment, hint in _HINT_BY_ERROR_TEXT.items():
        if fragment in f"{code} {first_line}":
            message += f" ({hint})"
            break

    translated = classify_database_error(error)(message)
    translated.server_message = f"{type(cause).__name__}: {first_line}"
    translated.place = place
    return translated


def _schema_objects_named_in_error(error: BaseException) -> list[str]:
    """List the table, column and constraint that a PostgreSQL error names."""
    return [
        f"{object_type} {name}"
        for object_type in ("table", "column", "constraint")
        if (name := _postgresql_error_field(error, f"{object_type}_name"))
    ]


def _is_error_message_safe_to_log(error: BaseException, code: str | None) -> bool:
    """Tell whether the error's message is safe to log, because it cannot quote a row."""
    if not (isinstance(error, psycopg.Error | sqlite3.Error) or hasattr(error, "pgcode")):
        return True  # not from a driver, but from a column type, for example
    if code is None:
        return isinstance(error, _CONNECTION_ERRORS) and not str(error).startswith(
            _SQLITE_UTF8_ERROR_MESSAGE_PREFIX
        )
    if isinstance(error, sqlite3.Error):
        return code not in _SQLITE_CODES_UNSAFE_TO_LOG
    # A user-defined function can raise any message under any SQLSTATE. Such errors have a context.
    return (
        code.startswith(_SQLSTATES_SAFE_TO_LOG)
        and _postgresql_error_field(error, "context") is None
    )


def _postgresql_error_field(error: BaseException, name: str) -> str | None:
    """Return a field of PostgreSQL's error report, such as `table_name`."""
    return getattr(getattr(error, "diag", None), name, None)
