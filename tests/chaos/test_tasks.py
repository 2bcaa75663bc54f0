"""The short version of `make chaos ARGS=--tasks`, and the provider and checker that it needs."""

from dataclasses import replace
from http.client import RemoteDisconnected
from uuid import uuid4

import pika
import pytest

from tests.chaos.tasks import giving_up
from tests.chaos.tasks.checker import PAID, PLACED, Harm, Records, check
from tests.chaos.tasks.provider import ProviderCharge, request_charge, running_provider
from tests.chaos.tasks.run import Plan, run
from tests.chaos.tasks.scene import Fault
from tests.support.foreign import ReceivedMessage

# No fault hits a task process, so no run has to wait for the end of a lease.
SMALL_PLAN = Plan(orders=200, faults=(Fault.KILL_CONSUMERS, Fault.CRASH_DATABASE))


@pytest.mark.long
def test_each_order_is_charged_once_despite_kills_and_crashes(amqp_url: str) -> None:
    outcome = run(SMALL_PLAN, amqp_url, say=print)
    assert outcome.repeated_keys
    assert outcome.harm == {}


@pytest.mark.long
@pytest.mark.parametrize(
    ("mutant", "harm"),
    [
        ("new_id_for_each_attempt", Harm.CHARGED_TWICE),
        ("keep_results_of_ended_tasks", Harm.RESULT_APPLIED_TWICE),
    ],
)
def test_the_run_catches_the_mutant(amqp_url: str, mutant: str, harm: Harm) -> None:
    assert harm in run(SMALL_PLAN, amqp_url, say=print, mutant=mutant).harm


@pytest.mark.long
def test_each_aggregate_is_told_once_that_its_task_was_given_up(amqp_url: str) -> None:
    outcome = giving_up.run(10, amqp_url, say=print)
    assert outcome.repeated_calls
    assert outcome.never_told == outcome.told_twice == []


@pytest.mark.long
def test_the_run_catches_a_mutant_that_gives_up_again(amqp_url: str) -> None:
    assert giving_up.run(10, amqp_url, say=print, mutant="give_up_after_each_replay").told_twice


def test_the_provider_fails_drops_the_connection_and_charges_once_for_each_key() -> None:
    order_id = 7
    with running_provider() as provider:
        with pytest.raises(ConnectionError, match="503"):
            request_charge(provider.server_port, order_id, "key")
        assert provider.charges == []
        with pytest.raises(RemoteDisconnected):
            request_charge(provider.server_port, order_id, "key")
        (charge,) = provider.charges
        assert request_charge(provider.server_port, order_id, "key") == charge.id
        assert request_charge(provider.server_port, order_id, "another key") != charge.id
        assert len(provider.charges) == 2


def event(type_: str, version: int, **fields: int) -> ReceivedMessage:
    headers = {"aggregate-version": version}
    properties = pika.BasicProperties(message_id=str(uuid4()), headers=headers)
    return ReceivedMessage(type_, {"order_id": 0, **fields}, properties, "", "")


CHARGE = ProviderCharge(id=5, order_id=0)
EVENTS = [event(PLACED, 1), event(PAID, 2, charge_id=5)]
FLAWLESS = Records([CHARGE], EVENTS, order_rows={0: ("paid", 2)}, inbox_counts={"applied": 3})
FLAWED = {
    Harm.NEVER_CHARGED: replace(FLAWLESS, charges=[]),
    Harm.CHARGED_TWICE: replace(FLAWLESS, charges=[CHARGE, CHARGE._replace(id=6)]),
    Harm.RESULT_LOST: replace(FLAWLESS, messages=EVENTS[:1]),
    Harm.RESULT_APPLIED_TWICE: replace(FLAWLESS, messages=[*EVENTS, event(PAID, 3, charge_id=5)]),
    Harm.INCONSISTENT: replace(FLAWLESS, charges=[CHARGE._replace(id=6)]),
    Harm.STRAY_MESSAGE: replace(FLAWLESS, messages=[*EVENTS, event("CommandAccepted", 2)]),
    Harm.WRONG_INBOX: replace(FLAWLESS, inbox_counts={"applied": 2, "retrying": 1}),
    Harm.ROW_LEFT: replace(FLAWLESS, rows_left=[1]),
    Harm.DEAD_LETTER: replace(FLAWLESS, dead_letters=[1]),
}


def test_the_checker_allows_an_event_to_be_published_again() -> None:
    assert check(range(1), replace(FLAWLESS, messages=EVENTS * 2)) == {}


@pytest.mark.parametrize("harm", Harm)
def test_the_checker_finds_each_harm(harm: Harm) -> None:
    assert harm in check(range(1), FLAWED[harm])
