"""The checker of `make chaos ARGS=--subscriptions`, and the mutants that its run must catch."""

import json
from dataclasses import replace
from pathlib import Path
from uuid import uuid4

import pika
import pytest

from tests.chaos.order_runs import private_broker
from tests.chaos.subscriptions.checker import DISPATCHED, PAID, SHIPPED, Harm, Records, check
from tests.chaos.subscriptions.run import Outcome, run
from tests.chaos.subscriptions.scene import Moment
from tests.support.foreign import ReceivedMessage


def run_mutant(mutant: str, *further_moments: Moment) -> Outcome:
    with private_broker() as amqp_url:
        outcome = run(amqp_url, print, (*Moment, *further_moments), mutant)
    print({harm.value: len(found) for harm, found in outcome.harm.items()})
    return outcome


@pytest.mark.long
@pytest.mark.server
@pytest.mark.timeout(600)
def test_the_run_catches_a_mutant_that_acknowledges_before_the_commit(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAST_BATCHES_FOLDER", str(tmp_path))
    # A kill loses nothing if it comes before the events are taken, so there are more kills.
    harm = run_mutant("ack_event_before_commit", Moment.RANDOM, Moment.RANDOM).harm
    lost = {*harm.get(Harm.NEVER_DISPATCHED, ()), *harm.get(Harm.NEVER_SHIPPED, ())}
    assert lost
    last_batches = [json.loads(file.read_text()) for file in tmp_path.glob("*.json")]
    assert lost <= set().union(*last_batches), "an event was lost, but not by a kill"
    assert set(harm[Harm.WRONG_ROW]) == lost
    assert harm.keys() <= {Harm.NEVER_DISPATCHED, Harm.NEVER_SHIPPED, Harm.WRONG_ROW}


@pytest.mark.long
@pytest.mark.server
@pytest.mark.timeout(600)
def test_the_run_catches_a_mutant_that_gives_random_ids() -> None:
    harm = run_mutant("random_id_for_each_delivery").harm
    assert harm[Harm.EXTRA_COMMANDS] == ["shop", "shipping"]


def event(type_: str) -> ReceivedMessage:
    properties = pika.BasicProperties(message_id=str(uuid4()))
    return ReceivedMessage(type_, {"order_id": 0}, properties, "", "")


EVENTS = [event(PAID), event(DISPATCHED), event(SHIPPED)]
FLAWLESS = Records(EVENTS, {0: ("shipped", 3)}, ended_commands={"shop": 4, "shipping": 2})
FLAWED = {
    Harm.NOT_PAID_ONCE: replace(FLAWLESS, messages=[]),
    Harm.NEVER_DISPATCHED: replace(FLAWLESS, messages=EVENTS[:1]),
    Harm.DISPATCHED_TWICE: replace(FLAWLESS, messages=[*EVENTS, event(DISPATCHED)]),
    Harm.NEVER_SHIPPED: replace(FLAWLESS, messages=EVENTS[:2]),
    Harm.SHIPPED_TWICE: replace(FLAWLESS, messages=[*EVENTS, event(SHIPPED)]),
    Harm.WRONG_ROW: replace(FLAWLESS, order_rows={0: ("shipped", 4)}),
    Harm.EXTRA_COMMANDS: replace(FLAWLESS, ended_commands={"shop": 5, "shipping": 2}),
    Harm.WORK_LEFT: replace(FLAWLESS, places_with_work=["shop.subscriptions"]),
    Harm.DEAD_LETTER: replace(FLAWLESS, dead_letters=[("order.Ship", "a reason")]),
}


def test_the_checker_allows_an_event_to_be_published_again() -> None:
    assert check(range(1), replace(FLAWLESS, messages=EVENTS * 2)) == {}


@pytest.mark.parametrize("harm", Harm)
def test_the_checker_finds_each_harm_and_no_other(harm: Harm) -> None:
    assert list(check(range(1), FLAWED[harm])) == [harm]
