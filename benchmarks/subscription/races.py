"""Samples the orders of steps in Ann's subscription, and checks her charges and mails."""

from collections.abc import Iterable
from functools import partial
from itertools import takewhile
from typing import Any

from domain import Command
from worker.testing import Causes, World

from .component import (
    DISCOUNT_CENTS,
    FIRST_DISCOUNTED_PERIOD,
    MONTH,
    TRIAL,
    Cancel,
    ChangeCard,
    ChangePlan,
    Charge,
    EndTrial,
    Expire,
    InvoiceFailed,
    InvoicePaid,
    RecordFailure,
    RecordPayment,
    Renew,
    SendFarewell,
    SendReminder,
    SendWelcome,
    Subscribe,
)

CANCEL = Cancel(customer_id="ann")
CHANGE_PLAN = ChangePlan(customer_id="ann", cents=1500)
CHANGE_CARD = ChangeCard(customer_id="ann", card="amex")


def start(world: World) -> None:
    world.handle(Subscribe(customer_id="ann", cents=900, card="visa"))


def paid(charge: Charge) -> InvoicePaid:
    return InvoicePaid(customer=charge.customer_id, period=charge.period)


def failed(charge: Charge) -> InvoiceFailed:
    return InvoiceFailed(customer=charge.customer_id, period=charge.period, card=charge.card)


def explore(world: World, **options: Any) -> int:
    """Call `world.explore` with further options, such as `sample` and `seed`."""
    return world.explore(
        partial(check, world),
        commands=[CANCEL, CHANGE_PLAN, CHANGE_CARD],
        results={
            Charge: lambda task: [Causes(paid(task)), Causes(failed(task))],
            SendWelcome: None,
            SendReminder: None,
            SendFarewell: None,
        },
        **options,
    )


def check(world: World) -> None:
    """Compare the tasks with what the order of the commands calls for."""
    customer = world.view("ann")
    tasks = world.completed_tasks
    prices = _price_by_period(world.commands)
    charges = _only(Charge, tasks)
    payments = [each.period for each in _only(RecordPayment, world.commands)]
    failures = {(each.period, each.card) for each in _only(RecordFailure, world.commands)}
    reminders = {each.period for each in _only(SendReminder, tasks)}
    farewells = _only(SendFarewell, tasks)

    assert {each.period for each in charges} == set(prices), "Only subscribed periods are charged."
    assert all(each.cents == prices[each.period] for each in charges), (
        "A period costs the price at its start."
    )
    assert customer.period_ends_at == customer.subscribed_at + TRIAL + len(prices) * MONTH, (
        "The day of billing never moves."
    )
    assert len(payments) == len(set(payments)), "No period is paid twice."
    for period in prices.keys() - payments:
        assert (period, customer.card) in failures, "The newest card is tried for each debt."
        assert period in reminders, "Each debt has a reminder."
    assert len(_only(SendWelcome, tasks)) == 1, "There is one welcome."
    assert len(farewells) == 1, "There is one farewell."
    assert farewells[0].paid_cents == sum(prices[period] for period in payments), (
        "The farewell states all that was paid."
    )


def _price_by_period(commands: Iterable[Command]) -> dict[int, int]:
    prices: dict[int, int] = {}
    cents = 0
    for command in takewhile(lambda each: not isinstance(each, Cancel | Expire), commands):
        if isinstance(command, Subscribe | ChangePlan):
            cents = command.cents
        elif isinstance(command, EndTrial | Renew):
            period = len(prices) + 1
            prices[period] = cents if period < FIRST_DISCOUNTED_PERIOD else cents - DISCOUNT_CENTS
    return prices


def _only[T](kind: type[T], messages: Iterable[object]) -> list[T]:
    return [each for each in messages if isinstance(each, kind)]
