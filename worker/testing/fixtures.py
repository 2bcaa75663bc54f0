"""What tests of an aggregate speak with, on memory and databases: classes, fixtures and steps."""

import json
import shutil
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import dataclass, field, fields, replace
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple, NoReturn
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from pytest_bdd import parsers, then

from domain.exceptions import DomainError
from domain.handling import CommandHandler, QueryHandler, Repository, Views
from domain.messages import Command, Event
from persistence.config import project
from persistence.engine.database import Database
from persistence.messages.outbox import StoredCommand
from persistence.schema.migrating import migrate
from persistence.tables import outbox
from persistence.unit_of_work import UnitOfWork
from schemas.message import Undecodable
from worker.component import Aggregate
from worker.composition import aggregates_of_environment, compose
from worker.consumer.batch import BatchProcessor
from worker.operations.letters import read_stored
from worker.settings import Settings, read_settings

COMPONENT = "tests"
Kept = dict[str, dict[UUID, Any]]  # DTOs, by the names of their kinds


def settings() -> Settings:
    """Return the settings of the environment, with the team's own, for a component of tests."""
    return replace(read_settings(), component_name=COMPONENT)


class Saved(NamedTuple):
    """An event as it was saved, with the version that its aggregate had then."""

    event: Event
    aggregate_id: UUID
    version: int


@dataclass(eq=False)
class MemoryRepository(Repository[Any]):
    """Aggregates in a dictionary. As in a transaction, who asks again gets the same DTO."""

    aggregate: type[Any]
    name: str
    dtos: dict[UUID, Any] = field(default_factory=dict)
    saved: list[Saved] = field(default_factory=list)
    _loaded: dict[UUID, Any] = field(default_factory=dict)

    def find(self, aggregate_id: UUID) -> Any:
        if aggregate_id not in self.dtos:
            return None
        dto = self._loaded.setdefault(aggregate_id, deepcopy(self.dtos[aggregate_id]))
        return self.aggregate(dto)

    def save(self, aggregate: Any, events: Sequence[Event]) -> None:
        for event in events:
            aggregate.dto.version += 1
            self.saved.append(Saved(event, aggregate.id, aggregate.dto.version))
        self._loaded[aggregate.id] = aggregate.dto
        self.dtos[aggregate.id] = deepcopy(aggregate.dto)

    def remove(self, aggregate: Any, events: Sequence[Event]) -> None:
        self.save(aggregate, events)
        del self.dtos[aggregate.id]


@dataclass(eq=False)
class MemoryViews(Views[Any]):
    """Reads what was committed."""

    view: type[Any]
    name: str
    kept: Kept

    def list(self, *, after: UUID | None = None, limit: int = 100, **equal: Any) -> Sequence[Any]:
        dtos = [
            dto
            for dto in sorted(self.kept[self.name].values(), key=lambda dto: str(dto.id))
            if all(getattr(dto, name) == value for name, value in equal.items())
            and (after is None or str(dto.id) > str(after))
        ]
        names = [field.name for field in fields(self.view)]
        return [self.view(**{n: getattr(dto, n) for n in names}) for dto in dtos[:limit]]


class _NoSQL:
    def __getattr__(self, name: str) -> NoReturn:
        pytest.skip("This needs SQL: it is tried on the databases.")


class MemoryBackend:
    """Where the aggregates of a scenario are kept."""

    def __init__(self) -> None:
        self.unit_of_work: Any = _NoSQL()
        self._kept: Kept = defaultdict(dict)

    def views(self, kind: Aggregate) -> Views[Any]:
        return MemoryViews(kind.view, kind.name, self._kept)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        """Give a repository for one command; a block that is left by an exception keeps nothing."""
        used: dict[str, MemoryRepository] = {}

        def repository(kind: Aggregate, _: object) -> MemoryRepository:
            new = MemoryRepository(kind.aggregate, kind.name, dict(self._kept[kind.name]))
            return used.setdefault(kind.name, new)

        # `dependencies` ask an aggregate's entry for its repository.
        with patch.object(Aggregate, "repository", repository):
            yield repository(kind, None)
        self._kept.update({name: repository.dtos for name, repository in used.items()})


class SQLBackend:
    """The same in a database. `reader`: the same database, as the query side sees it."""

    def __init__(self, database: Database, reader: Database) -> None:
        self._database, self._reader = database, reader

    def views(self, kind: Aggregate) -> Views[Any]:
        return kind.views(self._reader)

    @contextmanager
    def transaction(self, kind: Aggregate) -> Iterator[Repository[Any]]:
        with UnitOfWork(self._database, COMPONENT) as unit:
            self.unit_of_work: Any = unit
            repository = kind.repository(unit)
            try:
                with unit.command():
                    yield repository
            except DomainError:  # as in a batch: its command is undone, and the rest is committed
                unit.commit()
                raise
            unit.commit()


Backend = MemoryBackend | SQLBackend


def aggregate_named(name: str) -> Aggregate:
    return {aggregate.name: aggregate for aggregate in aggregates_of_environment()}[name]


class Facade:
    """The facades of one kind; every command has a transaction of its own.

    Commands of the component's other aggregates are handled too: a scenario may need some.
    `repository`: of the transaction that is open, or was the last.
    """

    def __init__(self, kind: Aggregate, backend: Backend) -> None:
        self.kind, self.backend = kind, backend
        self.repository: Repository[Any] = MemoryRepository(kind.aggregate, kind.name)
        self.commands = CommandHandler[Any](self.repository)  # has the listeners of each handler
        self.queries = QueryHandler(backend.views(kind))

    def handle(self, command: Command) -> list[Event]:
        for other in aggregates_of_environment():
            if type(command) in other.handler.commands() - self.kind.handler.commands():
                return Facade(other, self.backend).handle(command)
        with self.backend.transaction(self.kind) as self.repository:
            more = self.kind.dependencies
            dependencies = more(self.backend.unit_of_work, settings()) if more else {}
            handler = self.kind.handler(self.repository, **dependencies)
            for listener in self.commands._listeners:
                handler.register(listener)
            return handler.handle(command)


@dataclass
class World:
    """What one scenario has done so far with the aggregate `id` and its neighbour `other_id`."""

    facade: Facade
    id: UUID = field(default_factory=uuid4)
    other_id: UUID = field(default_factory=uuid4)
    commands: list[Command] = field(default_factory=list)
    outcomes: list[Event] = field(default_factory=list)
    error: Exception | None = None

    def handle(self, command: Command) -> None:
        self.commands.append(command)
        try:
            self.outcomes.append(self.facade.handle(command)[0])
        except (DomainError, Undecodable) as error:
            self.error = error

    def view(self, aggregate_id: UUID | None = None, of: str | None = None) -> Any:
        """Return what readers get. `of`: the name of another kind of aggregate."""
        facade = Facade(aggregate_named(of), self.facade.backend) if of else self.facade
        return facade.queries.get(aggregate_id or self.id)


class Published(NamedTuple):
    """An event as its subscribers get it."""

    type: str
    body: dict[str, Any]
    headers: dict[str, Any]


class Wire:
    """Takes a command its whole way, from the message to the events, within this process."""

    def __init__(self, database: Database, aggregates: str) -> None:
        """`aggregates`: the module that lists them."""
        url = database.url.render_as_string(hide_password=False)
        on_database = replace(settings(), database_url=url, read_database_url=url)
        self.component = compose(on_database, import_module(aggregates).AGGREGATES)
        self.component.database.dispose()
        self.component.database = database  # the fixture disposes of it

    def send(self, type: str, *, version: int = 1, **fields: Any) -> list[Published]:
        """Send one command, and return the events that came of it; UUIDs may be given as such."""
        body = json.loads(json.dumps({"command_id": uuid4(), **fields}, default=str))
        return self._heard(type, body, {"schema-version": version})

    def _heard(self, type: str, body: dict[str, Any], headers: dict[str, Any]) -> list[Published]:
        command = StoredCommand(json.dumps(body).encode(), {"type": type, "headers": headers})
        database, in_order = self.component.database, outbox.select().order_by(outbox.c.id)
        before = len(database.read(in_order))
        BatchProcessor(self.component).apply([read_stored(self.component, command)])
        rows = database.read(in_order)[before:]
        return [Published(row.type, json.loads(row.body), row.headers) for row in rows]


@pytest.fixture
def kind() -> Aggregate:
    """Which aggregate the scenarios are about: a test file says so."""
    pytest.fail('Write a fixture `kind` that returns the aggregate: aggregate_named("…").')


@pytest.fixture(params=["memory", "sqlite", "postgresql"])
def backend(request: pytest.FixtureRequest) -> Iterator[Backend]:
    """Where the aggregates of a scenario are kept: in each of these in turn."""
    if request.param == "memory":
        yield MemoryBackend()
        return
    database = request.getfixturevalue(request.param)
    url = database.url.render_as_string(hide_password=False)
    with Database(url, read_only=True) as reader:
        yield SQLBackend(database, reader)


@pytest.fixture
def world(kind: Aggregate, backend: Backend) -> World:
    return World(Facade(kind, backend))


@pytest.fixture
def aggregates() -> str:
    """Which module lists the aggregates that `wire` leads to: a test file may say another one."""
    return project.module_name()


@pytest.fixture(params=["sqlite", "postgresql"])
def wire(request: pytest.FixtureRequest, aggregates: str) -> Wire:
    return Wire(request.getfixturevalue(request.param), aggregates)


@pytest.fixture(scope="session")
def sqlite_template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("template") / "migrated.db"
    with Database(f"sqlite:///{path}") as database:
        migrate(database)
    return path


@pytest.fixture
def sqlite(sqlite_template: Path, tmp_path: Path) -> Iterator[Database]:
    """A migrated SQLite file of this test's own."""
    path = shutil.copy(sqlite_template, tmp_path / "component.db")
    with Database(f"sqlite:///{path}") as database:
        yield database


@pytest.fixture(scope="session")
def postgresql_template() -> Iterator[str]:
    with _new_postgresql("template0") as database:
        migrate(database)
        database.dispose()  # what somebody is connected to cannot be copied
        yield str(database.url.database)


@pytest.fixture
def postgresql(postgresql_template: str) -> Iterator[Database]:
    """A migrated database of this test's own, on the server that `DATABASE_URL` names."""
    with _new_postgresql(postgresql_template) as database:
        yield database


@contextmanager
def _new_postgresql(template: str) -> Iterator[Database]:
    """Copy the template; drop the copy at the end."""
    name = f"test_{uuid4().hex}"
    # On a busy server, a copy waits for the disk.
    with Database(read_settings().database_url, deadline=None) as server:
        if not server.is_postgresql:
            pytest.skip("DATABASE_URL names no PostgreSQL on which to create a database.")
        with server.autocommit_connection() as connection:
            connection.exec_driver_sql(f'CREATE DATABASE "{name}" TEMPLATE "{template}"')
            try:
                url = server.url.set(database=name).render_as_string(hide_password=False)
                with Database(url) as database:
                    yield database
            finally:
                connection.exec_driver_sql(f'DROP DATABASE "{name}" WITH (FORCE)')


@then(parsers.parse('the outcome is "{name}"'))
def the_outcome_is(world: World, name: str) -> None:
    assert type(world.outcomes[-1]).__name__ == name


@then(parsers.parse('the command is refused with "{code}"'))
@then(parsers.parse('the query is refused with "{code}"'))
def it_is_refused(world: World, code: str) -> None:
    assert isinstance(world.error, DomainError)
    assert world.error.code == code


@then(parsers.re(r"the reason names the \w+( \w+)*"))
def the_reason_names_it(world: World) -> None:
    assert str(world.id) in str(world.error)
