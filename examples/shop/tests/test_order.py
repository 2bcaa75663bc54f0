"""The steps of the scenarios in order.feature, and the cases that are easier to say in Python."""

from datetime import timedelta
from decimal import Decimal

import httpx
import pytest
from pytest_bdd import given, parsers, scenarios, then, when
from worker.testing import World

from shop import integrations
from shop.domain.order import Charge, Line, OrderID, OrderState, Pay, Place, RecordRefund
from shop.fake_provider import RETRY_AFTER_SECONDS, FakeProvider

# Steps request their fixtures at run time, which is too late for pytest to parametrize `backend`.
pytestmark = pytest.mark.usefixtures("backend")

scenarios("order.feature")

ORDER_ID = OrderID(1001)
LINES = (
    Line(sku="tea", quantity=2, unit_price=Decimal("4.50")),
    Line(sku="mug", quantity=1, unit_price=Decimal("12.00")),
)


@given(parsers.parse('an order is placed with the card "{card}"'))
@when(parsers.parse('an order is placed with the card "{card}"'))
def place(world: World, card: str) -> None:
    world.handle(Place(order_id=ORDER_ID, lines=LINES, card=card))


@when("an attempt to charge fails")
def fail_to_charge(world: World) -> None:
    (charge,) = world.tasks
    with pytest.raises(httpx.HTTPStatusError):
        world.run_task(charge)


@when(parsers.parse("the provider's answer takes {minutes:d} minutes"))
def answer_late(world: World, provider: FakeProvider, minutes: int) -> None:
    (task,) = world.tasks
    assert isinstance(task, Charge)
    key = f"shop-charge-{task.command_id}"
    charge = provider.ledger.charge(key, task.order_id, str(task.amount))
    world.advance(timedelta(minutes=minutes))
    world.complete_task(task, Pay(order_id=task.order_id, charge_id=charge["id"]))
    world.advance()


@when("its parcel is announced")
def announce_parcel(world: World) -> None:
    world.deliver("parcel.Dispatched", {"parcel_id": ORDER_ID, "order_id": ORDER_ID})


@then(parsers.parse("the order is {state}"))
def check_state(world: World, state: str) -> None:
    assert world.error is None  # A rejected internal command would be a dead letter.
    assert world.view(ORDER_ID).state is OrderState(state)


@then(parsers.parse("the provider keeps {amount}"))
def check_money(provider: FakeProvider, amount: str) -> None:
    kept = [charge for charge in provider.ledger.charges() if not charge["is_refunded"]]
    assert sum(Decimal(charge["amount"]) for charge in kept) == Decimal(amount)


def test_an_outage_of_the_provider_only_delays_the_payment(
    world: World, provider: FakeProvider
) -> None:
    place(world, "ok")
    provider.mode = "down"
    fail_to_charge(world)

    provider.mode = "up"
    world.run_task(world.tasks[0])
    world.advance()
    check_state(world, "paid")


def test_a_busy_provider_is_called_again_when_it_says(world: World, provider: FakeProvider) -> None:
    place(world, "ok")
    (charge,) = world.tasks
    provider.mode = "busy"
    world.run_task(charge)
    assert not world.tasks

    provider.mode = "up"
    world.advance(timedelta(seconds=RETRY_AFTER_SECONDS))
    world.run_task(charge)
    world.advance()
    check_state(world, "paid")


def test_a_failed_refund_is_made_up_for_by_its_replay(world: World, provider: FakeProvider) -> None:
    place(world, "ok")
    answer_late(world, provider, minutes=31)
    (refund,) = world.tasks
    world.give_up(refund)
    world.advance()
    check_state(world, "refund-failed")

    world.handle(RecordRefund(order_id=ORDER_ID, charge_id=refund.charge_id))
    check_state(world, "refunded")


def test_the_reconciliation_reads_every_page(
    world: World, provider: FakeProvider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(integrations, "CHARGES_PER_PAGE", 2)
    order_ids = [OrderID(number) for number in (1, 2, 3)]
    for order_id in order_ids:
        world.handle(Place(order_id=order_id, lines=LINES, card="ok"))
        provider.ledger.charge(f"key {order_id}", order_id, "21.00")
        world.complete_task(world.tasks[0])

    world.run_schedule("nightly")
    for _page in range(2):
        world.run_task(world.tasks[0])
    world.advance()
    assert not world.tasks
    assert {world.view(order_id).state for order_id in order_ids} == {OrderState.PAID}
