"""The short version of `make chaos ARGS=--deadlines`, and the checker that it relies on."""

from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pika
import pytest

from tests.chaos.deadlines.bookkeeper import Entry, new_commands
from tests.chaos.deadlines.checker import EXPIRED, PAID, PLACED, Harm, Records, check
from tests.chaos.deadlines.customers import Payment, new_order
from tests.chaos.deadlines.run import Plan, run
from tests.support.foreign import ReceivedMessage

SMALL_PLAN = Plan(orders=400, rounds=1)
PAID_ORDER, UNPAID_ORDER = new_order(0), new_order(1)
JOURNAL_COMMANDS = new_commands(tenant="Ann")


def test_each_unpaid_order_expires_once_despite_kills_and_crashes(amqp_url: str) -> None:
    report = run(SMALL_PLAN, amqp_url, say=print).report
    assert report.harm == {}
    assert report.states[Payment.NEVER, "expired"] == 160
    # A fault can come between an order and its payment, and last beyond the deadline.
    assert report.states[Payment.AT_ONCE, "paid"] >= 190


@pytest.mark.long
@pytest.mark.parametrize(
    ("mutant", "harm"),
    [
        ("follow_ups_after_commit", Harm.NEVER_EXPIRED),
        ("publish_internal_outcomes", Harm.STRAY_MESSAGE),
    ],
)
def test_the_run_catches_the_mutant(amqp_url: str, mutant: str, harm: Harm) -> None:
    assert harm in run(SMALL_PLAN, amqp_url, say=print, mutant=mutant).report.harm


def event(type_: str, order_id: int, version: int, seconds: float = 60) -> ReceivedMessage:
    """Return an event that has happened so many seconds after the orders were sent."""
    timestamp = UNPAID_ORDER.sent_at + timedelta(seconds=seconds)
    body = {"command_id": str(uuid4()), "order_id": order_id, "timestamp": timestamp.isoformat()}
    headers = {"aggregate-version": version}
    properties = pika.BasicProperties(message_id=str(uuid4()), headers=headers)
    return ReceivedMessage(type_, body, properties, "", "")


def entry(position: int, counted: int | None = None, tenant: str | None = None) -> Entry:
    created_at = UNPAID_ORDER.sent_at + timedelta(seconds=position)
    return Entry(JOURNAL_COMMANDS[position].command_id, counted, tenant, created_at, company=0)


ENTRIES = [entry(0, tenant="Ann"), entry(1), entry(2), entry(3, counted=3)]
EVENTS = [event(PLACED, 0, 1), event(PAID, 0, 2), event(PLACED, 1, 1), event(EXPIRED, 1, 2)]
FLAWLESS = Records(
    messages=EVENTS,
    order_rows={0: ("paid", 2), 1: ("expired", 2)},
    inbox={sent.command_id: "applied" for sent in PAID_ORDER.commands + UNPAID_ORDER.commands},
    deadlines={order.place.command_id: "applied" for order in (PAID_ORDER, UNPAID_ORDER)},
    entries=ENTRIES,
)


def with_last_entry(**changes: Any) -> Records:
    return replace(FLAWLESS, entries=[*ENTRIES[:-1], ENTRIES[-1]._replace(**changes)])


FLAWED = {
    Harm.NEVER_EXPIRED: replace(FLAWLESS, messages=EVENTS[:-1]),
    Harm.EXPIRED_TWICE: replace(FLAWLESS, messages=[*EVENTS, event(EXPIRED, 1, 3)]),
    Harm.EXPIRED_THOUGH_PAID: replace(FLAWLESS, messages=[*EVENTS, event(EXPIRED, 0, 3)]),
    Harm.EXPIRED_EARLY: replace(FLAWLESS, messages=[*EVENTS[:-1], event(EXPIRED, 1, 2, seconds=1)]),
    Harm.INCONSISTENT: replace(FLAWLESS, order_rows={0: ("paid", 3), 1: ("expired", 2)}),
    Harm.STRAY_MESSAGE: replace(FLAWLESS, messages=[*EVENTS, event("CommandAccepted", 0, 2)]),
    Harm.DEADLINE_NOT_APPLIED: replace(FLAWLESS, deadlines={}),
    Harm.SHARED_COMMIT: with_last_entry(company=1),
    Harm.WRONG_ENTRY: replace(FLAWLESS, entries=ENTRIES[:-1]),
    Harm.WRONG_TENANT: with_last_entry(tenant="Ann"),
    Harm.WRONG_COUNT: with_last_entry(counted=0),
    Harm.WRONG_TIME: with_last_entry(created_at=ENTRIES[-2].created_at),
    Harm.ROW_LEFT: replace(FLAWLESS, rows_left=[1]),
    Harm.DEAD_LETTER: replace(FLAWLESS, dead_letters=[1]),
}


def test_the_checker_allows_an_event_to_be_published_again() -> None:
    records = replace(FLAWLESS, messages=EVENTS * 2)
    assert check([PAID_ORDER, UNPAID_ORDER], JOURNAL_COMMANDS, records).harm == {}


@pytest.mark.parametrize("harm", Harm)
def test_the_checker_finds_each_harm(harm: Harm) -> None:
    assert harm in check([PAID_ORDER, UNPAID_ORDER], JOURNAL_COMMANDS, FLAWED[harm]).harm
