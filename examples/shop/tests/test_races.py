"""Tries every order of the steps that can race, and checks the money and the state after each."""

from datetime import timedelta
from decimal import Decimal
from functools import partial

from worker.testing import GIVE_UP, World

from shop.domain.order import (
    Charge,
    Decline,
    Line,
    OrderID,
    OrderState,
    Pay,
    Place,
    RecordRefund,
    Refund,
    Ship,
)
from shop.integrations import Dispatched

ORDER_ID = OrderID(1001)
LINES = (Line(sku="tea", quantity=2, unit_price=Decimal("4.50")),)


def place(world: World) -> None:
    world.handle(Place(order_id=ORDER_ID, lines=LINES, card="ok"))


def place_and_pay(world: World) -> None:
    place(world)
    world.complete_task(world.tasks[0], payment("ch_1"))
    world.advance()


def payment(charge_id: str) -> Pay:
    return Pay(order_id=ORDER_ID, charge_id=charge_id)


def record_refund(task: Refund) -> RecordRefund:
    return RecordRefund(order_id=task.order_id, charge_id=task.charge_id)


def check_order(world: World) -> None:
    """Check the rules for money and state that hold at the end of every sequence."""
    state = world.view(ORDER_ID).state
    events = [event.type.removeprefix("order.") for event in world.published]
    charged = {each.charge_id for each in world.commands if isinstance(each, Pay)}
    returned = [each.charge_id for each in world.commands if isinstance(each, RecordRefund)]
    failure_count = events.count("RefundFailed")
    is_paid = "Paid" in events
    has_parcel = any(isinstance(each, Ship) for each in world.commands)

    endings = [event for event in events if event in ("Paid", "Declined", "Expired")]
    assert endings, "No order stays open."
    assert len(endings) == 1, "An order is paid, declined or expired only once."
    assert is_paid == (state in (OrderState.PAID, OrderState.SHIPPED)), "A paid order stays paid."
    assert has_parcel == (state is OrderState.SHIPPED), "An order with a parcel stays shipped."
    assert has_parcel == events.count("Shipped"), "An order is shipped once."
    assert len(returned) == len(set(returned)), "No charge is returned twice."
    assert len(charged) == is_paid + len(returned) + failure_count, (
        "Each charge pays the order, is returned, or is announced as a failed refund."
    )
    assert (state is OrderState.REFUNDED) == (bool(charged) and charged == set(returned)), (
        "An order is refunded if, and only if, all its money was returned."
    )
    assert (state is OrderState.REFUND_FAILED) == (failure_count > 0 and not is_paid), (
        "An unpaid order shows that a refund has failed."
    )


def explore_second_charge(world: World) -> int:
    """Let `Charge` end in each way, while the reconciliation finds another charge."""
    return world.explore(
        partial(check_order, world),
        commands=[payment("ch_2")],
        results={
            Charge: lambda task: [payment("ch_1"), Decline(order_id=ORDER_ID), None, GIVE_UP],
            Refund: lambda task: [record_refund(task), GIVE_UP],
        },
    )


def explore_repeated_report(world: World) -> int:
    """Let the reconciliation report the same charge as `Charge`, which may lose its answer."""
    return world.explore(
        partial(check_order, world),
        commands=[payment("ch_1")],
        results={
            Charge: lambda task: [payment("ch_1"), None],
            Refund: lambda task: [record_refund(task)],
        },
    )


def explore_parcel(world: World) -> int:
    """Announce the parcel of a paid order twice, while a second charge is returned."""
    return world.explore(
        partial(check_order, world),
        commands=[payment("ch_2")],
        events=[Dispatched(order_id=ORDER_ID), Dispatched(order_id=ORDER_ID)],
        results={Refund: lambda task: [record_refund(task), GIVE_UP]},
        within=timedelta(0),  # The other searches try the deadline.
    )


def test_money_is_kept_only_for_a_paid_order(world: World) -> None:
    place(world)
    explore_second_charge(world)


def test_a_charge_that_is_reported_twice_counts_once(world: World) -> None:
    place(world)
    explore_repeated_report(world)


def test_a_paid_order_is_shipped_once(world: World) -> None:
    place_and_pay(world)
    explore_parcel(world)
