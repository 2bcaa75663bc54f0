"""The connections and cursors that a command's code gets in place of the driver's.

Every statement passes here, whether SQLAlchemy, Django or the code itself sends it.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any, NoReturn, Self

from persistence.engine.errors import NotReproducible
from persistence.held.connection import AUTOCOMMIT_MESSAGE, HeldConnection
from persistence.held.statements import Kind, read_statements
from persistence.held.transactions import CodeTransaction, Transactions

# Gets the SQL of a statement, its parameters, and the function that executes it.
Execute = Callable[[str, Any, Callable[[], Any]], Any]

_OPAQUE_SQL = "CALL unknown"  # stands for a statement whose text is not at hand
_CHARACTERISTICS = frozenset({"isolation_level", "read_only", "readonly", "deferrable"})
_METHODS_THAT_COMMIT = frozenset(
    {"executescript", "pipeline", "set_autocommit", "set_session", "tpc_begin", "transaction"}
)
_OPAQUE_CURSOR_METHODS = frozenset({"callproc", "copy_expert", "copy_from", "copy_to", "stream"})
_PSYCOPG2_AUTOCOMMIT_LEVEL = 0


class StandIn:
    """What the code takes for a driver's connection. Other attributes are those of the real one.

    Args:
        held: The real connection.
        transactions: Those of all stand-ins of the command.
        autocommit: Whether each statement is a transaction, until the code turns that off.
    """

    __slots__ = (
        "__weakref__",
        "_autocommit",
        "_characteristics",
        "_has_explicit_begin",
        "_held",
        "_is_closed",
        "_transaction",
        "_transactions",
    )

    def __init__(self, held: HeldConnection, transactions: Transactions, autocommit: bool) -> None:
        self._held = held
        self._transactions = transactions
        self._autocommit = autocommit
        self._has_explicit_begin = False
        self._characteristics: dict[str, object] = {}
        self._transaction: CodeTransaction | None = None
        self._is_closed = False

    def __getattr__(self, name: str) -> Any:
        if name == "autocommit" and self._held.database.is_postgresql:
            return self._autocommit
        if name in self._characteristics:
            return self._characteristics[name]
        value = getattr(self._held.open(), name)
        if name in _METHODS_THAT_COMMIT:
            return partial(self.refuse_method, name)
        if name == "lock":
            return self._locking(value)
        return value

    def __setattr__(self, name: str, value: Any) -> None:
        is_sqlite_mode = name == "isolation_level" and not self._held.database.is_postgresql
        if name in StandIn.__slots__:
            object.__setattr__(self, name, value)
        elif name == "autocommit":
            self.switch_autocommit(bool(value))
        elif is_sqlite_mode:
            self.switch_autocommit(value is None)
        elif name in _CHARACTERISTICS:
            self._characteristics[name] = value
        else:
            setattr(self._held.open(), name, value)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error_class: object, *_: object) -> None:
        if error_class:
            self.rollback()
        else:
            self.commit()

    def set_isolation_level(self, level: object) -> None:
        if level == _PSYCOPG2_AUTOCOMMIT_LEVEL:
            self.switch_autocommit(True)
        else:
            self.isolation_level = level

    def switch_autocommit(self, is_on: bool) -> None:
        if is_on:
            self._held.end_with(NotReproducible(AUTOCOMMIT_MESSAGE))
        self._autocommit = False

    def refuse_method(self, name: str, *_: object, **__: object) -> NoReturn:
        self._held.end_with(
            NotReproducible(
                f"The code calls the driver's `{name}`, which can commit by itself. Use `commit`,"
                " `rollback` and the savepoints of the session instead."
            )
        )

    # Statements

    def cursor(self, *arguments: Any, **options: Any) -> StandInCursor:
        self._require_open()
        cursor = self._held.call(partial(self._held.open().cursor, *arguments, **options))
        return StandInCursor(cursor, self, self.run)

    def execute(self, *arguments: Any, **options: Any) -> StandInCursor:
        return self.cursor().execute(*arguments, **options)

    def executemany(self, *arguments: Any, **options: Any) -> StandInCursor:
        return self.cursor().executemany(*arguments, **options)

    def run(self, sql: str, parameters: Any, send: Callable[[], Any]) -> Any:
        """Execute a statement in this connection's transaction."""
        self._require_open()
        if [each.kind for each in read_statements(sql)] == [Kind.BEGIN]:  # as Django on SQLite
            self._has_explicit_begin = True
            return None
        if self._transaction is None:
            self._transaction = self._transactions.begin(self._characteristics)
        commits = self._autocommit and not self._has_explicit_begin
        try:
            result = self._transactions.execute(self._transaction, sql, parameters, send)
        except Exception:  # Each driver has its own classes.
            if commits:
                self.rollback()
            raise
        if commits:
            self.commit()
        return result

    @contextmanager
    def sending_rows(self, sql: str) -> Iterator[None]:
        """Enclose a statement that lasts for a block."""
        commits = self._autocommit and not self._has_explicit_begin
        self._has_explicit_begin |= commits
        try:
            self.run(sql, None, lambda: None)
            yield
        except Exception as error:  # Each driver has its own classes.
            self._held.note_error(error)
            if commits:
                self.rollback()
            raise
        if commits:
            self.commit()

    @contextmanager
    def _locking(self, lock: Any) -> Iterator[None]:
        """Enclose a statement of a psycopg cursor that was built on this object, as Django does."""
        with self.sending_rows(_OPAQUE_SQL), lock:
            yield

    def commit(self) -> None:
        self._require_open()
        transaction = self._transaction
        self._transaction = None
        self._has_explicit_begin = False
        if transaction:
            self._transactions.commit(transaction)

    def rollback(self) -> None:
        transaction = self._transaction
        self._transaction = None
        self._has_explicit_begin = False
        if transaction:
            self._transactions.roll_back(transaction)

    def close(self) -> None:
        self._is_closed = True
        self.rollback()

    def spoil(self) -> None:
        """Have the real connection closed after the command."""
        self._held.is_spoilt = True

    def _require_open(self) -> None:
        self._held.open()
        if self._is_closed:
            raise RuntimeError("The code has closed this connection of the driver.")


class AutocommitStandIn(StandIn):
    """A stand-in whose `autocommit` may be turned on again, as Django does after `atomic`."""

    __slots__ = ()

    def switch_autocommit(self, is_on: bool) -> None:
        self._autocommit = is_on


class StandInCursor:
    """A driver's cursor whose statements go through a function.

    Attributes:
        connection: The stand-in of its connection.
    """

    __slots__ = ("_cursor", "_run", "connection")

    def __init__(self, cursor: Any, connection: Any, run: Execute) -> None:
        self._cursor = cursor
        self._run = run
        self.connection = connection

    def __getattr__(self, name: str) -> Any:
        value = getattr(self._cursor, name)
        if name in _OPAQUE_CURSOR_METHODS:
            return partial(self._call_opaque, value)
        if name in _METHODS_THAT_COMMIT:
            return getattr(self.connection, name)
        return value

    def __setattr__(self, name: str, value: Any) -> None:
        if name in self.__slots__:
            object.__setattr__(self, name, value)
        else:
            setattr(self._cursor, name, value)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self._cursor.close()

    def __iter__(self) -> Iterator[Any]:
        yield from self._cursor

    def __next__(self) -> Any:
        return next(self._cursor)

    def execute(self, query: Any, *arguments: Any, **options: Any) -> Self:
        parameters = arguments[0] if arguments else options.get("params", options.get("vars"))
        send = partial(self._cursor.execute, query, *arguments, **options)
        sql = self._text_of(query)
        if getattr(self._cursor, "name", None):  # It lives on the server, and a rollback ends it.
            sql = f"DECLARE named CURSOR FOR {sql}"
        self._run(sql, parameters, send)
        return self

    def executemany(self, query: Any, *arguments: Any, **options: Any) -> Self:
        send = partial(self._cursor.executemany, query, *arguments, **options)
        self._run(self._text_of(query), None, send)
        return self

    @contextmanager
    def copy(self, statement: Any, *arguments: Any, **options: Any) -> Iterator[Any]:
        """Run a COPY of psycopg, whose rows are sent inside the block."""
        with (
            self.connection.sending_rows(self._text_of(statement)),
            self._cursor.copy(statement, *arguments, **options) as copy,
        ):
            yield copy

    def _call_opaque(self, method: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
        return self._run(_OPAQUE_SQL, None, partial(method, *arguments, **options))

    def _text_of(self, query: Any) -> str:
        if isinstance(query, str):
            return query
        if isinstance(query, bytes):
            return query.decode(errors="replace")
        return str(query.as_string(self._cursor)) if hasattr(query, "as_string") else _OPAQUE_SQL
