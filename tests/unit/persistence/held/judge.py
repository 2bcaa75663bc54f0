"""Runs a handler's body under a plain consumer and as an application service, to compare the two.

The plain consumer has one transaction for each message. It departs from a hand-written one in one
way: an exception also takes back what the body has committed, and the hooks of those commits.
"""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager, nullcontext
from functools import partial
from typing import Any, NamedTuple

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import Session, scoped_session, sessionmaker

from domain import DomainError
from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, outbox
from tests.support.callbacks import Account, Base, Consumer, create_tables

NAMES = ("first", "second", "third")

# A kind names the driver, and the form of the service's `database`.
DRIVERS = ("psycopg-maker", "psycopg2-scoped")
POSTGRESQL = (*DRIVERS, "psycopg-plain")
DJANGO = ("psycopg-django", "sqlite-django")


def on(*kinds: str) -> pytest.MarkDecorator:
    """Run a test with the fixture `judge` for each of these kinds."""
    cases = [
        pytest.param(kind, marks=() if kind.startswith("sqlite") else pytest.mark.server)
        for kind in kinds
    ]
    return pytest.mark.parametrize("judge", cases, indirect=True)


class Call:
    """What a body has of the application, for one message.

    Attributes:
        name: The message's content.
        heard: Where hooks record their calls.
    """

    def __init__(self, app: Application, name: str, get_session: Callable[[], Session]) -> None:
        self.app = app
        self.name = name
        self.heard = app.heard
        self._get_session = get_session

    @property
    def session(self) -> Session:
        return self._get_session()

    @property
    def engine(self) -> sa.Engine:
        return self.app.engine or self.session.bind

    def new_session(self, **options: Any) -> Session:
        """Return a session as a helper of the application makes it."""
        return Session(self.engine, **options)

    def sql(self, sql: str, **parameters: Any) -> Any:
        """Run SQL in the message's own transaction, and return the first value, if there is one."""
        return run_sql(self.session, sql, **parameters)


Body = Callable[[Call], object]


def run_sql(session: Session | sa.Connection, sql: str, **parameters: Any) -> Any:
    result = session.execute(sa.text(sql), parameters)
    return result.scalar() if result.returns_rows else None


class Application:
    """An application that uses SQLAlchemy.

    Attributes:
        source: The `database` of its service.
        engine: None if a service has the plain engine.
        heard: The calls of its hooks.
    """

    def __init__(self, source: Any, engine: sa.Engine | None) -> None:
        self.source = source
        self.engine = engine
        self.heard: list[object] = []

    @contextmanager
    def handling(self, plain_engine: sa.Engine) -> Iterator[Any]:
        """Enclose one message as a hand-written consumer does, and yield its session."""
        source = self.source or plain_engine
        session = Session(source) if isinstance(source, sa.Engine) else source()
        try:
            yield session
            session.commit()
        finally:
            session.close()
            if isinstance(source, scoped_session):
                source.remove()


class DjangoApplication(Application):
    def handling(self, plain_engine: sa.Engine) -> AbstractContextManager[None]:
        return nullcontext()


def create_engine(url: sa.URL, driver: str = "psycopg", **options: Any) -> sa.Engine:
    if url.get_backend_name() == "postgresql":
        return sa.create_engine(url.set(drivername=f"postgresql+{driver}"), **options)
    # This is SQLAlchemy's recipe for savepoints that work.
    engine = sa.create_engine(url, connect_args={"isolation_level": None}, **options)
    sa.event.listen(engine, "connect", lambda it, _: it.execute("PRAGMA synchronous = OFF"))
    sa.event.listen(engine, "begin", lambda connection: connection.exec_driver_sql("BEGIN"))
    return engine


def create_application(form: str, engine: sa.Engine) -> Application:
    if form == "plain":
        return Application(None, None)
    if form == "engine":
        return Application(engine, engine)
    maker = sessionmaker(engine)
    return Application(scoped_session(maker) if form == "scoped" else maker, engine)


class Outcome(NamedTuple):
    """All that a backlog leaves. Only an applied message has a result."""

    statuses: list[str]
    results: list[object]
    heard: list[object]
    rows: dict[str, list[tuple]]


class Judge:
    """Runs backlogs on the tables of `tests/support/callbacks.py`, each from the same rows."""

    def __init__(self, database: Database, app: Application, owner: sa.Engine) -> None:
        self.database = database
        self.app = app
        self._owner = owner
        create_tables(database)
        self.consumer = Consumer(database, source=app.source, max_attempts=1)
        self._first_rows = self._read_rows()
        self.last_error: Exception | None = None  # under the plain consumer

    def execute(self, sql: str) -> Any:
        """Commit SQL as the owner of the tables."""
        with self._owner.begin() as connection:
            result = connection.exec_driver_sql(sql.replace("%", "%%"))
            return result.all() if result.returns_rows else None

    def execute_unseen(self, sql: str) -> None:
        """Do the same as another program would, while a command runs."""
        with ThreadPoolExecutor(1) as thread:
            thread.submit(self.execute, sql).result()

    def reconnect(self) -> None:
        """Let each of the two consumers open new sessions."""
        self._owner.dispose()
        (self.app.engine or self.database.plain_engine).dispose()

    @property
    def nothing(self) -> Outcome:
        """The outcome of one message that has failed."""
        return Outcome(["failed"], [], [], self._first_rows)

    def compare(self, body: Body, names: Sequence[str] = NAMES) -> Outcome:
        """Assert that a backlog ends as under the plain consumer, and return how."""
        backlog = [(body, name) for name in names]
        expected = self.run_plainly(backlog)
        actual = self.run_as_service(backlog)
        assert actual == expected, f"{self.consumer.reasons()}\n{actual}\n{expected}"
        return expected

    def compare_each(self, bodies: Sequence[Body]) -> None:
        """Compare a backlog for each body. A test for each would spend its time on connecting."""
        differences = []
        for body in bodies:
            backlog = [(body, name) for name in NAMES]
            expected = self.run_plainly(backlog)
            if expected.statuses[0] != "applied":
                differences.append(f"{body.__name__} fails by itself: {self.last_error!r}")
            elif (actual := self.run_as_service(backlog)) != expected:
                reasons = self.consumer.reasons()[:1]
                differences.append(f"{body.__name__}: {reasons}\n  {actual}\n  {expected}")
        assert not differences, "\n".join(differences)

    def refusal_of(self, body: Body) -> str:
        """Assert that a message leaves only a dead letter, and return its reason."""
        outcome = self.run_as_service([(body, NAMES[0])])
        assert outcome == self.nothing, outcome
        (reason,) = self.consumer.reasons()
        return reason

    def run_plainly(self, backlog: Sequence[tuple[Body, str]]) -> Outcome:
        self._start()
        statuses, results = [], []
        for body, name in backlog:
            rows, heard_count = self._read_rows(), len(self.app.heard)
            try:
                with self.app.handling(self._owner) as session:
                    result = body(Call(self.app, name, lambda session=session: session))
            except Exception as error:  # Any error becomes a status.
                statuses.append("rejected" if isinstance(error, DomainError) else "failed")
                self.last_error = error
                del self.app.heard[heard_count:]
                if self._read_rows() != rows:
                    self._write_rows(rows)
            else:
                statuses.append("applied")
                results.append(result)
        return Outcome(statuses, results, list(self.app.heard), self._read_rows())

    def run_as_service(self, backlog: Sequence[tuple[Body, str]]) -> Outcome:
        self._start()
        with self.database.engine.begin() as connection:
            for table in (inbox, outbox, dead_letters):
                connection.execute(table.delete())
        results: list[object] = []

        def handle(body: Body, name: str, handler: Any) -> None:
            results.append(None)
            results[-1] = body(Call(self.app, name, lambda: handler.session))

        for body, name in backlog:
            self.consumer.send(partial(handle, body, name))
        self.consumer.settle()
        statuses = self.consumer.statuses()
        assert len(results) == len(backlog), "each handler is called once"
        kept = [each for each, status in zip(results, statuses, strict=True) if status == "applied"]
        return Outcome(statuses, kept, list(self.app.heard), self._read_rows())

    def _start(self) -> None:
        self.app.heard.clear()
        self._write_rows(self._first_rows)
        if self.database.is_postgresql:
            self.execute("SELECT setval('app_postings_id_seq', 1, false)")

    def _read_rows(self) -> dict[str, list[tuple]]:
        with self._owner.connect() as connection:
            return {
                table.name: sorted(map(tuple, connection.execute(table.select())))
                for table in Base.metadata.sorted_tables
            }

    def _write_rows(self, rows: dict[str, list[tuple]]) -> None:
        with self._owner.begin() as connection:
            if self.database.is_postgresql:  # No trigger runs.
                run_sql(connection, "SET LOCAL session_replication_role = replica")
            for table in reversed(Base.metadata.sorted_tables):
                connection.execute(table.delete())
            for table in Base.metadata.sorted_tables:
                values = [dict(zip(table.c.keys(), row, strict=True)) for row in rows[table.name]]
                if values:
                    connection.execute(table.insert(), values)


def balances(outcome: Outcome) -> list[int]:
    return [balance for _, balance in outcome.rows[Account.__tablename__]]


def remarks(outcome: Outcome) -> list[str]:
    return [text for (text,) in outcome.rows["app_remarks"]]
