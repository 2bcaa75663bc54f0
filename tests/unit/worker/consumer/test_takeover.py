"""A consumer takes over when its predecessor has left, and that one's messages are requeued."""

from collections.abc import Callable
from dataclasses import replace
from math import inf
from typing import Any
from unittest.mock import create_autospec
from uuid import UUID

import pytest
from sqlalchemy import text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.processes.reports import (
    read_last_taken_queue_token,
    record_taken_queue_token,
    store_status_report,
)
from tests.support.component import settings
from tests.support.processes import SIGN
from worker.amqp.declarations import (
    Declaration,
    subscription_queue_declaration,
    subscription_token_name,
)
from worker.amqp.token import Token
from worker.amqp.topology import DeclarationStatus
from worker.consumer import subscriptions
from worker.consumer import takeover as module
from worker.consumer.lock import ConsumerLock, NotActive
from worker.consumer.takeover import (
    BROKER_REQUEUE_WAIT_SECONDS,
    LOST_BROKER_NODE_TIMEOUT_SECONDS,
    Occupancy,
    Predecessors,
    QueueState,
    Takeover,
    judge_occupancy,
)
from worker.runtime.health import Health

NONE, WITH_TOKENS, WITHOUT_TOKEN = Predecessors
TOKENS = [f"tests.commands.lock{number}" for number in (1, 2, 3)]
GAVE_UP = "another consumer stays on the queue: the order is not certain"
HEARTBEAT_SECONDS = settings().heartbeat
EVENT_QUEUE = subscription_queue_declaration("tests")


@pytest.mark.parametrize(
    ("token", "consumers", "ready", "predecessors", "verdict"),
    [
        # The previous consumer is connected, whatever the queue reports.
        (Token.TAKEN, 1, 5, WITH_TOKENS, Occupancy.TOKEN_IS_TAKEN),
        (Token.TAKEN, 0, 0, WITH_TOKENS, Occupancy.TOKEN_IS_TAKEN),
        (Token.TAKEN, 0, 5, NONE, Occupancy.TOKEN_IS_TAKEN),
        (Token.TAKEN, None, 0, WITH_TOKENS, Occupancy.TOKEN_IS_TAKEN),
        # The leader answers, and has no consumer.
        (Token.OURS, 0, 5, WITH_TOKENS, Occupancy.FREE),
        (Token.REFUSED, 0, 5, WITHOUT_TOKEN, Occupancy.FREE),
        # The queue is empty, or has no leader.
        (Token.OURS, 0, 0, NONE, Occupancy.FREE),
        (Token.OURS, 0, 0, WITH_TOKENS, Occupancy.PROBABLY_FREE),
        (Token.REFUSED, 0, 0, WITHOUT_TOKEN, Occupancy.PROBABLY_FREE),
        # The broker does not show the queue.
        (Token.REFUSED, None, 0, NONE, Occupancy.PROBABLY_FREE),
        # A consumer is counted that would have the token if it were connected.
        (Token.OURS, 1, 5, WITH_TOKENS, Occupancy.PROBABLY_FREE),
        (Token.OURS, 1, 0, WITH_TOKENS, Occupancy.PROBABLY_FREE),
        (Token.OURS, 1, 0, NONE, Occupancy.PROBABLY_FREE),
        # A consumer is counted that may be frozen with messages.
        (Token.OURS, 1, 5, WITHOUT_TOKEN, Occupancy.HAS_CONSUMER),
        (Token.REFUSED, 1, 5, WITH_TOKENS, Occupancy.HAS_CONSUMER),
        (Token.REFUSED, 1, 0, NONE, Occupancy.HAS_CONSUMER),
    ],
)
def test_the_rule(token, consumers, ready, predecessors, verdict):
    seen = QueueState(
        token=token, consumers=consumers, ready_messages=ready, predecessors=predecessors
    )
    assert judge_occupancy(seen) is verdict


class Simulation:
    """A `Takeover` with a real database, and a simulated broker and clock."""

    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.database = database
        self.now = 0.0
        self.pauses: list[float] = []
        self.reasons_not_ready: set[str | None] = set()
        self.states: set[str] = set()
        self.ready = 0
        self.consumers: Callable[[], int] = lambda: 0
        self.taken_until: dict[str, float] = {}
        self.may_declare = True
        self.lock = create_autospec(ConsumerLock, instance=True, is_ours=False)
        self.lock.is_held_by_another.return_value = False
        self.health = Health(database, HEARTBEAT_SECONDS)
        self.health.set_standby()
        pause: Any = self._pause
        own_settings = settings(single_active_consumer=True)
        self.takeover = Takeover(own_settings, database, self.lock, self.health, pause)
        store_status_report(database, "tests", replace(SIGN, id=self.health.activity.process_id))
        for part in (module, subscriptions):
            monkeypatch.setattr(part, "monotonic", lambda: self.now)
        monkeypatch.setattr(module, "POLL_INTERVAL_SECONDS", 0.5)  # Each poll reads the database.
        monkeypatch.setattr(module, "inspect_declaration", self._see)
        monkeypatch.setattr(module, "claim_token", self._claim_token)
        monkeypatch.setattr(module, "inspect_token", self._inspect_token)

    def add_predecessor(self, **fields: Any) -> None:
        store_status_report(self.database, "tests", replace(SIGN, **fields))

    def take_lock(self) -> bool:
        broker: Any = None
        return self.takeover.take_lock(broker)

    def wait(self, *, after_outage: bool = False) -> list[str]:
        """Take over, and return the events that were logged."""
        broker: Any = None
        with capture_logs() as logs:
            self.takeover.wait_for_queue(broker, after_outage=after_outage)
        return [entry["event"] for entry in logs]

    def wait_for_events(self) -> list[str]:
        """Take over the queue of subscriptions, and return the events that were logged."""
        broker: Any = None
        own_settings = settings(single_active_consumer=True)
        setup = subscriptions._QueueSetup(broker, own_settings, EVENT_QUEUE, [])
        with capture_logs() as logs:
            while not setup.may_subscribe() and self.now < 1000:
                self._pause(0.05)
        return [entry["event"] for entry in logs]

    def has_waited(self, seconds: float) -> bool:
        return self.now == pytest.approx(seconds, abs=0.5)

    def _pause(self, seconds: float) -> None:
        self.pauses.append(seconds)
        self.now += seconds
        self.health.tick()
        self.reasons_not_ready.add(self.health.not_ready_reason)
        self.states.update(self.health.states())

    def _see(self, broker: object, queue: Declaration) -> DeclarationStatus:
        return DeclarationStatus(queue, True, self.ready, self.consumers())

    def _inspect_token(self, broker: object, name: str) -> Token:
        return Token.TAKEN if self.now < self.taken_until.get(name, 0) else Token.FREE

    def _claim_token(self, broker: object, name: str) -> Token:
        if not self.may_declare:
            return Token.REFUSED
        return Token.TAKEN if self.now < self.taken_until.get(name, 0) else Token.OURS


@pytest.fixture
def simulation(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> Simulation:
    return Simulation(sqlite, monkeypatch)


@pytest.mark.parametrize(
    ("after_outage", "pauses"), [(False, []), (True, [BROKER_REQUEUE_WAIT_SECONDS])]
)
def test_a_broker_that_has_just_started_gets_time(simulation, after_outage, pauses):
    simulation.ready = 5  # It has messages and no consumer, but may not have requeued all of them.
    simulation.wait(after_outage=after_outage)
    assert simulation.pauses == pauses


def test_only_the_first_subscription_to_an_empty_queue_does_not_wait(simulation):
    simulation.wait()
    assert simulation.pauses == []
    simulation.wait()
    assert simulation.has_waited(BROKER_REQUEUE_WAIT_SECONDS)


@pytest.mark.parametrize("predecessor", [{"uses_token": True}, {"has_stopped": True}])
def test_the_consumer_of_a_lost_node_is_not_waited_for(simulation, predecessor):
    simulation.add_predecessor(**predecessor)
    simulation.consumers = lambda: 1
    assert simulation.wait() == []
    assert simulation.has_waited(BROKER_REQUEUE_WAIT_SECONDS)
    assert simulation.reasons_not_ready == {None}


@pytest.mark.parametrize("uses_token", [None, False], ids=["previous release", "no right"])
def test_a_predecessor_without_a_token_is_waited_for(simulation, uses_token):
    simulation.add_predecessor(uses_token=uses_token)
    simulation.ready = 5
    simulation.consumers = lambda: int(simulation.now < 40)
    assert GAVE_UP not in simulation.wait()
    assert simulation.has_waited(40)


def test_without_the_right_to_the_token_the_wait_ends_after_three_heartbeats(simulation):
    simulation.may_declare = False
    simulation.consumers = lambda: 1
    assert simulation.wait()[-1] == GAVE_UP
    assert simulation.has_waited(3 * HEARTBEAT_SECONDS)
    assert not simulation.health.activity.uses_token


def test_the_token_is_waited_for_while_the_queue_has_no_leader(simulation):
    simulation.add_predecessor(uses_token=True)
    simulation.taken_until[TOKENS[0]] = 70
    assert GAVE_UP not in simulation.wait()
    assert simulation.has_waited(70 + BROKER_REQUEUE_WAIT_SECONDS)


def test_a_long_wait_is_reported_while_it_lasts(simulation):
    simulation.taken_until[TOKENS[0]] = 10
    assert simulation.wait() == ["waiting to take over the queue"]
    reason = "waiting to take over the queue: the previous consumer still has the token"
    assert simulation.reasons_not_ready == {None, reason}
    assert simulation.states == {"waiting to take over the queue"}
    assert simulation.health.not_ready_reason is None


def test_a_token_that_stays_is_replaced_by_a_spare(simulation):
    simulation.taken_until[TOKENS[0]] = inf
    assert simulation.wait()[-1] == GAVE_UP
    assert simulation.has_waited(LOST_BROKER_NODE_TIMEOUT_SECONDS)
    assert read_last_taken_queue_token(simulation.database, "tests", TOKENS) == TOKENS[1]
    assert simulation.health.activity.uses_token


def test_only_the_token_of_the_last_consumer_is_waited_for(simulation):
    simulation.add_predecessor(uses_token=True)
    record_taken_queue_token(simulation.database, SIGN.id, TOKENS[1], TOKENS)
    simulation.taken_until = {TOKENS[0]: inf, TOKENS[1]: 10}
    assert GAVE_UP not in simulation.wait()
    assert simulation.has_waited(10 + BROKER_REQUEUE_WAIT_SECONDS)


def test_without_the_table_of_processes_a_counted_consumer_is_waited_for(simulation):
    with simulation.database.engine.begin() as connection:
        connection.execute(text("DROP TABLE processes"))
    simulation.consumers = lambda: 1
    assert "the table of processes cannot be used" in simulation.wait()
    assert simulation.has_waited(3 * HEARTBEAT_SECONDS)
    assert not simulation.health.activity.uses_token


def test_the_wait_ends_when_the_lock_is_lost(simulation):
    simulation.taken_until[TOKENS[0]] = inf
    simulation.lock.ensure_held.side_effect = [*[None] * 30, NotActive("another is active")]
    with pytest.raises(NotActive):
        simulation.wait()
    assert len(simulation.reasons_not_ready) == 2
    assert simulation.health.not_ready_reason is None


def test_the_time_for_a_requeue_begins_again_when_a_consumer_is_counted(simulation):
    simulation.add_predecessor(uses_token=False)
    simulation.consumers = lambda: int(1 < simulation.now < 5)
    simulation.wait()
    assert simulation.has_waited(5 + BROKER_REQUEUE_WAIT_SECONDS)


@pytest.mark.parametrize(
    ("is_token_taken", "consumers", "ready", "seconds", "logged"),
    [
        (False, 0, 5, 0, []),
        (False, 1, 5, BROKER_REQUEUE_WAIT_SECONDS, []),
        (True, 0, 5, 0, []),
        (True, 0, 0, BROKER_REQUEUE_WAIT_SECONDS, []),
        (True, 1, 5, 3 * HEARTBEAT_SECONDS, [GAVE_UP]),
    ],
)
def test_the_queue_of_subscriptions_waits_for_a_consumer_but_not_for_its_token(
    simulation, is_token_taken, consumers, ready, seconds, logged
):
    if is_token_taken:
        simulation.taken_until[subscription_token_name(EVENT_QUEUE)] = inf
    simulation.consumers = lambda: consumers
    simulation.ready = ready
    assert simulation.wait_for_events() == logged
    assert simulation.has_waited(seconds)


def test_recording_a_token_replaces_only_that_of_the_same_queue(database):
    signs = [replace(SIGN, id=UUID(int=number)) for number in range(3)]
    for sign in signs:
        store_status_report(database, "tests", sign)
    record_taken_queue_token(database, signs[0].id, "other.lock1", ["other.lock1"])
    record_taken_queue_token(database, signs[1].id, TOKENS[0], TOKENS)
    record_taken_queue_token(database, signs[2].id, TOKENS[1], TOKENS)
    store_status_report(database, "tests", signs[2])
    assert read_last_taken_queue_token(database, "tests", TOKENS[:1]) is None
    assert read_last_taken_queue_token(database, "tests", TOKENS) == TOKENS[1]
    assert read_last_taken_queue_token(database, "tests", ["other.lock1"]) == "other.lock1"


@pytest.mark.parametrize(
    ("token_until", "consumer_until", "uses_token", "seconds"),
    [
        pytest.param(0, 0, True, 0, id="killed"),
        pytest.param(0, inf, True, 0, id="its node is down"),
        pytest.param(20, 20, True, 20, id="leaves later"),
        pytest.param(0, 20, False, 20, id="leaves later, and has no token"),
        pytest.param(inf, inf, True, LOST_BROKER_NODE_TIMEOUT_SECONDS, id="stays"),
    ],
)
def test_a_free_lock_is_taken_when_its_last_holder_has_left_the_queue(
    simulation, token_until, consumer_until, uses_token, seconds
):
    simulation.add_predecessor(uses_token=uses_token)
    simulation.taken_until[TOKENS[0]] = token_until
    simulation.consumers = lambda: int(simulation.now < consumer_until)
    assert simulation.take_lock()
    assert simulation.has_waited(seconds)


def test_the_wait_for_the_lock_counts_towards_that_for_the_queue(simulation):
    simulation.taken_until[TOKENS[0]] = inf
    simulation.consumers = lambda: 1
    assert simulation.take_lock()
    assert simulation.wait() == [GAVE_UP]
    assert simulation.has_waited(LOST_BROKER_NODE_TIMEOUT_SECONDS)


def test_a_standby_is_ready_again_when_the_last_holder_has_its_lock_back(simulation):
    simulation.taken_until[TOKENS[0]] = inf
    simulation.consumers = lambda: 1
    simulation.lock.is_held_by_another.side_effect = lambda: simulation.now > 5
    assert not simulation.take_lock()
    simulation.lock.acquire.assert_not_called()
    assert simulation.states == {"waiting to take over the queue"}
    assert simulation.health.not_ready_reason is None
