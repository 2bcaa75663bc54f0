"""The steps of payment.feature that are not built in, for the order of the tutorial."""

import pytest
from pytest_bdd import given, parsers, scenarios, then, when
from worker.testing import World

from shop.domain.order import Pay, Place

# Run each scenario on each database.
pytestmark = pytest.mark.usefixtures("backend")

scenarios("payment.feature")


@given("an order was placed")
def place(world: World) -> None:
    world.handle(Place(order_id=7))


@when("it is paid")
def pay(world: World) -> None:
    world.handle(Pay(order_id=7))


@then(parsers.parse('the order is "{state}"'))
def check_state(world: World, state: str) -> None:
    assert world.view(7).state == state
