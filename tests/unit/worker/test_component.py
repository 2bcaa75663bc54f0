"""The options of an `Aggregate`, the project's settings, and the queries of a `Component`."""

import subprocess
from dataclasses import dataclass, replace
from typing import Any
from uuid import UUID, uuid4

import pytest

from domain import Change, handles
from domain.messages import Command, Event
from persistence import UnitOfWork
from persistence.batches.batch import Batch
from persistence.engine.database import Database
from tests.sample.thing import CommandHandler, Create, ThingID
from tests.sample.things import THING
from tests.support.component import settings
from tests.support.project import PYTHON, ROOT
from worker import Aggregate
from worker.component import Component
from worker.composition import compose
from worker.dispatch import Dispatcher
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings, TeamSettings


@dataclass(frozen=True, kw_only=True)
class Swap(Command):
    """A command that touches two things."""

    thing_id: ThingID
    other_id: ThingID | None = None


def component(database: Database, aggregate: Aggregate, **changes: Any) -> Component:
    given = settings(database.url.render_as_string(hide_password=False), **changes)
    return Component(given, [aggregate], codec=None)


def test_a_handler_is_made_with_its_dependencies(sqlite):
    @dataclass(frozen=True, kw_only=True)
    class Prices(TeamSettings):
        price: int = 7

    class Handler(CommandHandler):
        def __init__(self, repository: Any, *, unit: UnitOfWork, price: int) -> None:
            super().__init__(repository)
            self.given = unit.session, price

    def dependencies(unit: UnitOfWork, settings: Settings) -> dict[str, Any]:
        return {"unit": unit, "price": settings.of(Prices).price}

    aggregate = replace(THING, handler=Handler, dependencies=dependencies)
    with Batch(sqlite, "tests") as batch:
        handlers = component(sqlite, aggregate, team=Prices()).handlers(batch)
        assert handlers.handler_of(aggregate).given == (batch.session, 7)


def test_a_listener_is_made_for_each_unit_of_work_and_hears_in_it(sqlite):
    heard: list[tuple[Any, Event]] = []

    def listener(unit: UnitOfWork) -> Any:
        return lambda event: heard.append((unit.session, event))

    with Batch(sqlite, "tests") as batch:
        handlers = component(sqlite, replace(THING, listeners=[listener])).handlers(batch)
        events = handlers.handle(Create())
        assert heard == [(batch.session, events[0])]


class Swapper(CommandHandler):
    @handles(Swap)
    def swap(self, command: Swap) -> list[Change]:
        raise NotImplementedError


@pytest.fixture
def locked(monkeypatch: pytest.MonkeyPatch) -> list[set[UUID]]:
    """Which ids were locked, query by query."""
    locked: list[set[UUID]] = []

    def lock(self: object, ids: set[UUID], *, wait: bool = True) -> set[UUID]:
        locked.append(set(ids))
        return set()

    monkeypatch.setattr("persistence.aggregates.repository.ORMRepository.lock", lock)
    return locked


def handlers(database: Database, aggregate: Aggregate) -> Dispatcher:
    with Batch(database, "tests") as batch:
        return component(database, aggregate).handlers(batch)


def test_all_aggregates_that_a_command_names_are_locked_together(sqlite, locked):
    aggregate = replace(THING, handler=Swapper, keys=("thing_id", "other_id"))
    one, other = uuid4(), uuid4()
    handlers(sqlite, aggregate).lock([Swap(thing_id=one, other_id=other), Create(thing_id=one)])
    assert locked == [{one, other}]


def test_a_key_that_a_command_leaves_empty_locks_nothing(sqlite, locked):
    aggregate = replace(THING, handler=Swapper, keys=("thing_id", "other_id"))
    one = uuid4()
    handlers(sqlite, aggregate).lock([Swap(thing_id=one)])
    assert locked == [{one}]


def test_aggregates_of_another_kind_are_locked_too(sqlite, locked):
    class Peer(CommandHandler):
        _methods: dict[Any, Any] = {}

    Peer._methods = {}
    first = replace(THING, handler=Swapper, others={"other_id": "peer"})
    second = replace(THING, name="peer", handler=Peer)
    one, other = uuid4(), uuid4()
    with Batch(sqlite, "tests") as batch:
        both = Component(settings(str(sqlite.url)), [first, second], codec=None)
        both.handlers(batch).lock([Swap(thing_id=one, other_id=other)])
    assert locked == [{one}, {other}]


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("nowhere.at_all", "AGGREGATES: there is no module nowhere.at_all."),
        ("tests.support", "AGGREGATES: the module tests.support has no AGGREGATES."),
    ],
)
def test_a_module_without_aggregates_is_told_by_name(monkeypatch, name, sentence):
    monkeypatch.setenv("AGGREGATES", name)
    with pytest.raises(SettingsError) as told:
        compose(settings())
    assert str(told.value) == sentence


def test_a_process_takes_the_aggregates_of_the_module_that_is_named(monkeypatch):
    monkeypatch.setenv("AGGREGATES", "tests.support.renamed_aggregate")
    names = [aggregate.name for aggregate in compose(settings()).aggregates]
    assert names == ["first"]


@dataclass(frozen=True, kw_only=True)
class ShopSettings(TeamSettings):
    limit: int = 3


def test_settings_of_returns_the_project_settings_for_their_class_or_a_base():
    own = ShopSettings()
    assert settings(team=own).of(ShopSettings) is own
    assert settings(team=own).of(TeamSettings) is own


def test_settings_of_another_class_stops_the_start_and_names_both_classes():
    entry = replace(THING, dependencies=lambda _, given: {"limit": given.of(ShopSettings).limit})
    with pytest.raises(SettingsError) as raised:
        compose(settings(), [entry])
    assert str(raised.value) == (
        "settings.of(ShopSettings) failed: the project's settings are of the class TeamSettings."
        " Return an instance of ShopSettings from `read_team_settings`."
    )


@dataclass(frozen=True)
class VersionView:
    id: UUID
    version: int


def test_queries_takes_the_class_of_a_view_or_a_name(sqlite):
    things = component(sqlite, replace(THING, view=VersionView))
    thing_id = uuid4()
    with Batch(sqlite, "tests") as batch:
        things.handlers(batch).handle(Create(thing_id=thing_id))
        batch.commit()
    assert things.queries(VersionView, sqlite).get(thing_id) == VersionView(thing_id, 1)
    assert things.queries("thing", sqlite).get(thing_id) == VersionView(thing_id, 1)


def test_queries_rejects_an_unknown_view_or_name(sqlite):
    things = component(sqlite, THING)
    with pytest.raises(KeyError, match="No aggregate has the view VersionView"):
        things.queries(VersionView, sqlite)
    with pytest.raises(KeyError, match="order"):
        things.queries("order", sqlite)


def test_queries_rejects_a_view_that_two_aggregates_share(sqlite):
    entries = [replace(THING, name=name, view=VersionView) for name in ("thing", "peer")]
    both = Component(settings(str(sqlite.url)), entries, codec=None)
    with pytest.raises(ValueError, match="have the view VersionView: thing, peer"):
        both.queries(VersionView, sqlite)


TYPED_PROGRAM = """
from typing import Any, assert_type
from uuid import uuid4

from worker import TeamSettings, compose, read_settings

class ShopSettings(TeamSettings): ...
class OrderView: ...

component = compose(read_settings())
database = component.read_database()
assert_type(component.settings.of(ShopSettings), ShopSettings)
assert_type(component.queries(OrderView, database).get(uuid4()), OrderView)
assert_type(component.queries("order", database).get(uuid4()), Any)
"""


@pytest.mark.long
def test_a_type_checker_knows_the_project_settings_and_the_view(tmp_path):
    program = tmp_path / "program.py"
    program.write_text(TYPED_PROGRAM)
    command = [PYTHON, "-m", "mypy", str(program)]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
