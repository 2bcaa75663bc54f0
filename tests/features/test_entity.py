"""The steps of the scenarios in entity.feature.

Each scenario runs in memory, on SQLite and on PostgreSQL. The fixture `world` holds its state.
"""

import pytest
from pytest_bdd import given, parsers, scenarios, then, when

from domain.entity import Create, UpdateValue
from worker import Aggregate
from worker.testing import World, aggregate_named

# Steps request their fixtures at run time, which is too late for pytest to parametrize `backend`.
pytestmark = pytest.mark.usefixtures("backend")

scenarios("entity.feature")


@pytest.fixture
def kind() -> Aggregate:
    """Select the aggregate that these scenarios test."""
    return aggregate_named("entity")


@given("the entity exists")
@when("the entity is created")
@when("the entity is created again")
def create(world: World) -> None:
    world.handle(Create(entity_id=world.id))


@when("the entity is created without an id")
def create_without_id(world: World) -> None:
    world.handle(Create())


@when(parsers.parse('the value is updated to "{value}"'))
def update_value(world: World, value: str) -> None:
    world.handle(UpdateValue(entity_id=world.id, value=value))


@then("the entity can be found by the id in the outcome")
def check_generated_id(world: World) -> None:
    assert world.view(world.outcomes[-1].entity_id).version == 1


@then(parsers.parse('the outcome has the value "{value}"'))
def check_outcome_value(world: World, value: str) -> None:
    assert world.outcomes[-1].value == value


@then("the entity has no value")
def check_no_value(world: World) -> None:
    assert world.view().value is None


@then(parsers.parse('the entity has the value "{value}"'))
def check_value(world: World, value: str) -> None:
    assert world.view().value == value


@then(parsers.parse("the entity has version {version:d}"))
def check_version(world: World, version: int) -> None:
    assert world.view().version == version
