"""What the rest of the program hears of the database: never a driver's exception."""

import re
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager

import psycopg
from sqlalchemy import exc


class NoAnswer(psycopg.OperationalError):
    """Our own deadline has passed."""


class PersistenceError(Exception):
    """The database did not do what was asked; the message says why, without any value.

    `said`: the database's own words, which may hold what a sender wrote: for our tables alone.
    """

    said: str | None = None


class StorageUnavailable(PersistenceError):
    """The database is away, full, read-only, shutting down or silent: hold and ask again."""


class Silent(StorageUnavailable):
    """Nothing was heard within our own deadline: it is away, or was asked for too much at once."""


class TooSlow(StorageUnavailable):
    """The database ended a transaction that took too long: ask for less at once."""


class Doubtful(StorageUnavailable):
    """The database refuses, for all or for one command alone: its rights, tables or functions."""


class Conflict(PersistenceError):
    """Another transaction was in the way (deadlock, serialization, a lock): do it again."""


class Locked(Conflict):
    """Another transaction holds a lock for longer than we wait for it."""

    kind: str | None = None  # of the aggregates that were to be locked, where it was then


class Stale(Conflict):
    """The session remembers tables or statements as they were: do it again on a new one."""


class Collision(PersistenceError):
    """Another transaction wrote a row of the same key first: read again, then do it again."""


class Refused(PersistenceError):
    """The database will not take a value of this batch, however often it is asked."""


class NotUndone(PersistenceError):
    """A command failed, and memory cannot undo what it did: do the batch with savepoints."""


class CommandRefused(Exception):
    """The database refused what one command wrote; that is undone, and its neighbours are not."""

    def __init__(self, refusal: PersistenceError) -> None:
        super().__init__(str(refusal))
        self.said = refusal.said


class MappingError(Exception):
    """A DTO is mapped in a way that we cannot load, undo and save: found at start."""


class Unsuitable(PersistenceError):
    """The database is not one that we can work with, and what to do then. Not an outage."""

    def __init__(self, what: str, way_out: str = "") -> None:
        super().__init__(f"{what} {way_out}".strip())
        self.what = what
        self.way_out = way_out


class DatabaseBehind(Unsuitable):
    """The database lacks migrations that this program needs."""


class MigrationMissing(Unsuitable):
    """The program has tables or columns that none of its migrations makes."""


# Beginnings of SQLSTATEs, and of the names that SQLite gives its errors, by what they mean. The
# longest one that fits counts; where none does, it is `Refused`.
# worker/consumer/recovery.py says what a consumer does about each class.
_CODES: dict[type[PersistenceError], str] = {
    StorageUnavailable: "08 25 28 3D 53 57 58 SQLITE",  # an outage; 28: no rights
    # Idle in a transaction for too long; the timeout of a transaction; that of a statement.
    TooSlow: "25P03 25P04 57014 SQLITE_INTERRUPT",
    # A sequence has no more numbers. The others may be a trigger of one command's own, too.
    Doubtful: "2200H 3F 42 XX",
    Conflict: "40 SQLITE_BUSY SQLITE_LOCKED",
    Locked: "55P03",
    Stale: "26 42P05 SQLITE_SCHEMA",  # a prepared statement
    Collision: "23505 SQLITE_CONSTRAINT_PRIMARYKEY SQLITE_CONSTRAINT_UNIQUE",
    # Somebody went on after an error of his own; a view takes rows by INSERT, but not by the COPY
    # of a large batch; XX001, XX002: what is corrupt is a row, or a page.
    Refused: "25P02 42809 XX001 XX002 SQLITE_CONSTRAINT SQLITE_MISMATCH SQLITE_RANGE SQLITE_TOOBIG",
}
_MEANINGS = {code: meaning for meaning, codes in _CODES.items() for code in codes.split()}
# Some SQLSTATEs say too little, and words may be in any language; so the function of the server
# tells, too.
_MEANINGS_BY_FUNCTION: dict[str | None, type[PersistenceError]] = {
    "RevalidateCachedQuery": Stale,  # 0A000: a table has changed
    "ExecWithCheckOptions": Refused,  # 42501, 44000: policy or view
}
_NOT_UTF_8 = "Could not decode to UTF-8"  # the sqlite3 module's error for one stored text
_RAISE = "exec_stmt_raise"  # a trigger says so itself, of the row that it was given

# What `Database.errors` counts.
ERRORS = (*_CODES, Silent)

# Without a code, these are about a connection: no database has said them.
_OF_CONNECTIONS = (
    *(exc.OperationalError, exc.InterfaceError, exc.DisconnectionError, exc.TimeoutError, OSError),
    *(psycopg.OperationalError, psycopg.InterfaceError, sqlite3.OperationalError),
)

# The server's own words for these SQLSTATEs name no values: connections, rights, locks, disks.
_NO_VALUES = "08", "25", "28", "3D", "3F", "40", "42501", "53", "55", "57", "58"
# SQLite's words for these hold a piece of the statement, or what a trigger says.
_MAY_HOLD_VALUES = "SQLITE_ERROR", "SQLITE_CONSTRAINT_TRIGGER"

_MISSING_TABLE = "a table is missing: has this database been migrated?"
# What a person can do, by the SQLSTATE or by words of PostgreSQL, SQLite or a library.
_HINTS = {
    "42P01": _MISSING_TABLE,
    "no such table": _MISSING_TABLE,
    "certificate verify failed": "sslrootcert must name its authority, and its certificate may"
    " have expired",
    "does not match host name": "the URL must name the host as the certificate does",
    "requires a valid client certificate": "name one of ours by sslcert and sslkey",
    "alert unknown ca": "it does not accept ours, sslcert",
    "permission denied for schema": "migrations need GRANT CREATE ON SCHEMA for their user",
    "row-level security": "our role needs BYPASSRLS, or the table no row-level security",
    "no schema has been selected": "search_path must name one that exists",
    "no encryption": "it may want TLS, sslmode=verify-full",
}


@contextmanager
def driver_errors() -> Iterator[None]:
    """Turn every error of SQLAlchemy, a driver or the system into a `PersistenceError`."""
    try:
        yield
    except (
        *(exc.SQLAlchemyError, psycopg.Error, sqlite3.Error, OSError),
        *(ValueError, OverflowError),  # of a row that cannot be read; of a number beyond SQLite's
    ) as error:
        # SQLAlchemy's frames and it refer to each other, and they to all that the batch holds.
        error.__traceback__ = None
        raise _translated(error) from None  # a traceback would lead to words that hold rows


def name_of(error: type[PersistenceError]) -> str:
    """Return the error as people read it: `too-slow`."""
    return re.sub(r"(?!^)(?=[A-Z])", "-", error.__name__).lower()


def of_our_engine(error: Exception) -> PersistenceError | None:
    """Return what an error says that left a handler, where it is the answer of our database."""
    if isinstance(error, PersistenceError):
        return error
    # A handler may have others to talk to; and what it raises itself is a bug of its own.
    return _translated(error) if getattr(error, "is_of_our_engine", False) else None


def is_database_failure(error: BaseException) -> bool:
    """Tell whether an error is the database's, and not one of converting a value that was read."""
    if isinstance(error, PersistenceError):
        return True
    if not (isinstance(error, exc.DBAPIError) and getattr(error, "is_of_our_engine", False)):
        return False
    cause = error.orig if isinstance(error.orig, Exception) else error
    return _code(cause) is not None or meaning(error) is not Refused


def meaning(error: Exception) -> type[PersistenceError]:
    """Return the class of `PersistenceError` that says what an error of a driver means."""
    cause = getattr(error, "orig", None) or error
    if isinstance(cause, NoAnswer):
        return Silent
    if isinstance(cause, sqlite3.OperationalError) and str(cause).startswith(_NOT_UTF_8):
        return Refused
    if not (code := _code(cause)):  # the database has said nothing
        lost = isinstance(error, _OF_CONNECTIONS) or getattr(error, "connection_invalidated", False)
        return StorageUnavailable if lost else Refused
    function = _diagnosis(cause, "source_function")
    if function in _MEANINGS_BY_FUNCTION:
        return _MEANINGS_BY_FUNCTION[function]
    beginning = max(filter(code.startswith, _MEANINGS), key=len, default="")
    by_code = _MEANINGS.get(beginning, Refused)
    return Refused if by_code is Doubtful and function == _RAISE else by_code


def _code(error: Exception) -> str | None:
    return getattr(error, "sqlstate", None) or getattr(error, "sqlite_errorname", None)


def _translated(error: Exception) -> PersistenceError:
    """Name the error's class, its cause, and what may help; no words that may hold a value."""
    cause = getattr(error, "orig", None) or error
    code, text = _code(cause), type(cause).__name__
    first_line = str(cause).strip().partition("\n")[0]
    if _names_no_values(cause, code):
        text += f": {first_line}"
    elif code:
        parts = ("table", "column", "constraint")
        named = [f"{p} {name}" for p in parts if (name := _diagnosis(cause, f"{p}_name"))]
        text += f" ({code}){': ' if named else ''}{', '.join(named)}"
    hints = [hint for words, hint in _HINTS.items() if words in f"{code} {first_line}"]
    translated = meaning(error)(f"{text} ({hints[0]})" if hints else text)
    translated.said = f"{type(cause).__name__}: {first_line}"
    return translated


def _names_no_values(error: Exception, code: str | None) -> bool:
    if not isinstance(error, psycopg.Error | sqlite3.Error):
        return True  # of a type of a column, say: no words of a driver
    if code is None:
        return isinstance(error, _OF_CONNECTIONS) and not str(error).startswith(_NOT_UTF_8)
    if isinstance(error, sqlite3.Error):
        return code not in _MAY_HOLD_VALUES
    # A function of somebody's own can say anything under any SQLSTATE. Then there is a context.
    return code.startswith(_NO_VALUES) and _diagnosis(error, "context") is None


def _diagnosis(error: Exception, name: str) -> str | None:
    return getattr(getattr(error, "diag", None), name, None)
