"""Gives the SQL that migrations and declared tables would send to PostgreSQL."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar, copy_context
from io import StringIO
from threading import RLock
from time import monotonic
from typing import Any, NamedTuple

import sqlalchemy as sa
from alembic import op
from alembic.config import Config
from alembic.operations import Operations
from alembic.runtime.environment import EnvironmentContext
from sqlalchemy.engine.mock import MockConnection
from sqlalchemy.engine.result import IteratorResult, SimpleResultMetaData

from persistence.columns import metadata
from persistence.schema.history import MigrationHistory

# A loop may wait for a result that never comes, and sleep between its queries.
_MAX_REPEATS = 5
_MAX_SECONDS = 10.0  # for a loop whose statements differ

alembic_lock = RLock()  # Alembic's `op` is a global.
is_recording = ContextVar("is_recording", default=False)  # Our steps do nothing then.


class OfflineScript(NamedTuple):
    """The statements that a function has sent, and the error that has ended it early, if any."""

    sql: str
    error: BaseException | None


class _NeedsDatabase(BaseException):
    """Ends a migration's function, even one that tries again after each `Exception`."""


class _NoRows(IteratorResult[Any]):
    rowcount = 0


class _EmptyConnection(MockConnection):
    """Records each statement and returns no rows, so that a migration of data goes on."""

    def __init__(self, dialect: sa.Dialect, record: Callable[[Any], object]) -> None:
        super().__init__(dialect, record)
        self._record = record
        self._counts = Counter[tuple[str, str]]()  # by the SQL and its values
        self._deadline = monotonic() + _MAX_SECONDS

    def execute(self, statement: Any, *arguments: Any, **options: Any) -> _NoRows:  # type: ignore[override]  # as a `Connection` names it
        compiled = statement.compile(dialect=self.dialect)
        key = str(compiled), repr((compiled.params, arguments, options))
        self._counts[key] += 1
        if self._counts[key] > _MAX_REPEATS or monotonic() > self._deadline:
            raise _NeedsDatabase("a statement is repeated")
        self._record(statement)
        return _NoRows(SimpleResultMetaData(["nothing"]), iter([]))

    def exec_driver_sql(self, sql: str, *arguments: Any, **options: Any) -> _NoRows:
        return self.execute(sa.text(sql.replace(":", r"\:")), *arguments, **options)

    def scalars(self, statement: Any, *arguments: Any, **options: Any) -> sa.ScalarResult[Any]:
        return self.execute(statement, *arguments, **options).scalars()

    def scalar(self, statement: Any, *arguments: Any, **options: Any) -> None:
        self.execute(statement, *arguments, **options)


def record_sql(upgrade: Callable[[], object]) -> OfflineScript:
    """Run a migration's function without a database, and pass over our steps."""
    output = StringIO()
    environment = EnvironmentContext(Config(), MigrationHistory().script, as_sql=True)
    with alembic_lock, environment:
        environment.configure(
            url="postgresql+psycopg://",
            dialect_opts={"paramstyle": "named"},
            output_buffer=output,
        )
        context: Any = environment.get_context()
        context.connection = _EmptyConnection(context.dialect, context.impl.execute)
        context.impl.connection = context.connection
        variables = copy_context()
        variables.run(is_recording.set, True)
        with Operations.context(context), _refusing_connections():
            try:
                variables.run(upgrade)
            except (Exception, SystemExit, _NeedsDatabase) as error:  # The caller reports it.
                return OfflineScript(output.getvalue(), error)
    return OfflineScript(output.getvalue(), None)


@contextmanager
def _refusing_connections() -> Iterator[None]:
    """Keep an applied migration that has an engine of its own from changing a database again."""

    def refuse(*_connection: object) -> None:
        if is_recording.get():
            raise _NeedsDatabase("it opens a connection")

    sa.event.listen(sa.Pool, "checkout", refuse)
    try:
        yield
    finally:
        sa.event.remove(sa.Pool, "checkout", refuse)


def record_creation(tables: Iterable[sa.Table]) -> OfflineScript:
    """Return the SQL by which `create_all` makes these tables."""
    return record_sql(lambda: metadata.create_all(op.get_bind(), list(tables), checkfirst=False))
