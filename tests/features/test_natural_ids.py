"""Scenarios and `wire` with integer and text ids."""

from collections.abc import Callable

import pytest

from persistence.engine.database import Database
from tests.sample import natural_ids
from tests.sample.natural_ids import AddArticle, PackParcel, Sku
from worker.testing import Wire, World, aggregate_named
from worker.testing.backends import Backend, SQLBackend
from worker.testing.scenarios import Facade

SORTED_TEXT_IDS = ["007", "10", "7", "LAMP", "a/b", "lamp", "Žofie"]
SORTED_INTEGER_IDS = [-1, 0, 7, 10, 2**53 + 1]

WorldFactory = Callable[[str], World]


@pytest.fixture
def world_of(backend: Backend, monkeypatch: pytest.MonkeyPatch) -> WorldFactory:
    monkeypatch.setenv("AGGREGATES", natural_ids.__name__)
    if isinstance(backend, SQLBackend):
        natural_ids.make_table(backend._database.engine)
    return lambda name: World(Facade(aggregate_named(name), backend))


@pytest.mark.parametrize(("name", "id_type"), [("article", str), ("invoice", int)])
def test_the_ids_have_the_aggregate_s_type(
    world_of: WorldFactory, name: str, id_type: type
) -> None:
    world = world_of(name)
    assert type(world.id) is type(world.other_id) is id_type
    assert world.id != world.other_id


def test_the_id_zero_is_not_taken_for_the_default(world_of: WorldFactory) -> None:
    world = world_of("parcel")
    world.handle(PackParcel(parcel_id=world.id, weight=1))
    world.handle(PackParcel(parcel_id=0, weight=2))
    assert (world.view().weight, world.view(0).weight) == (1, 2)


def test_integer_ids_are_listed_by_value(world_of: WorldFactory) -> None:
    world = world_of("parcel")
    for parcel_id in reversed(SORTED_INTEGER_IDS):
        world.handle(PackParcel(parcel_id=parcel_id))
    views = world.facade.queries.views
    assert [view.id for view in views.list()] == SORTED_INTEGER_IDS
    assert [view.id for view in views.list(after=0, limit=2)] == [7, 10]


def test_text_ids_are_listed_by_code_point(world_of: WorldFactory) -> None:
    world = world_of("article")
    for sku in reversed(SORTED_TEXT_IDS):
        world.handle(AddArticle(sku=Sku(sku)))
    views = world.facade.queries.views
    assert [view.id for view in views.list()] == SORTED_TEXT_IDS
    assert [view.id for view in views.list(after="7", limit=2)] == ["LAMP", "a/b"]


def test_wire_passes_ids_unchanged(database: Database) -> None:
    natural_ids.make_table(database.engine)
    wire = Wire(database, natural_ids.__name__)
    for sku in SORTED_TEXT_IDS:
        (added,) = wire.send("article.AddArticle", sku=sku)
        assert (added.type, added.body["sku"]) == ("article.Added", sku)
    for parcel_id in SORTED_INTEGER_IDS:
        (packed,) = wire.send("parcel.PackParcel", parcel_id=parcel_id)
        assert (packed.type, packed.body["parcel_id"]) == ("parcel.Packed", parcel_id)


def test_an_invalid_id_is_refused_on_every_backend(world_of: WorldFactory) -> None:
    world = world_of("article")
    world.handle(AddArticle(sku=Sku("")))
    assert str(world.error) == "sku: Has 0 characters: 1 to 200 are allowed."
    world.handle(AddArticle(sku=7))  # type: ignore[arg-type]  # the wrong type is under test
    assert str(world.error) == "sku: Not a valid string."
