"""What a consumer shows of what it has, and of what it has settled."""

from contextlib import closing
from types import SimpleNamespace
from typing import Any

import pytest
from sqlalchemy import make_url
from sqlalchemy.exc import OperationalError

from persistence.engine.database import Database
from persistence.inbox.results import CommandResult
from tests.support.messages import codec, message, read
from tests.support.proxy import Proxy
from worker.amqp.intake import Delivery
from worker.consumer import counting as module
from worker.consumer.counting import ConsumerMetrics
from worker.processing.transaction import BatchResult
from worker.runtime.health import Health
from worker.runtime.metrics import Metrics


class CountingHarness:
    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = int(database.now().timestamp())
        metrics = Metrics("tests", codec().command_types())
        self.registry = metrics.registry
        self.health = Health(database, 30, metrics)
        self.counting = ConsumerMetrics(database, self.health)
        monkeypatch.setattr(module, "monotonic", lambda: 1000.0)
        monkeypatch.setattr("worker.runtime.activity.monotonic", lambda: 1000.0)

    def settle(self, ending: CommandResult, age: int | None = None, times: int = 1) -> None:
        timestamp = None if age is None else self.now - age
        settled = (read("thing.Create", {}, timestamp=timestamp), ending)
        self.counting.count_settled(BatchResult([settled] * times), 0.02)

    def has(self, *deliveries: Delivery) -> None:
        intake: Any = SimpleNamespace(oldest=next(iter(deliveries), None))
        self.health.activity.intake = intake

    def shown(self, name: str, **labels: str) -> float | None:
        labels = {"component": "tests", **labels}
        return self.registry.get_sample_value(f"component_{name}", labels)


@pytest.fixture
def harness(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> CountingHarness:
    return CountingHarness(sqlite, monkeypatch)


def test_the_size_and_the_time_of_a_batch_are_counted(harness):
    harness.settle("applied", times=7)
    assert harness.shown("batch_commands_sum") == 7
    assert harness.shown("batch_commands_bucket", le="5.0") == 0
    assert harness.shown("batch_commands_bucket", le="10.0") == 1
    assert harness.shown("batch_seconds_sum") == pytest.approx(0.02)


@pytest.mark.parametrize("ending", ["applied", "rejected", "failed"])
def test_the_age_of_a_command_that_has_ended_is_counted(harness, ending):
    harness.settle(ending, age=60, times=3)
    assert harness.shown("command_age_seconds_count") == 3
    assert harness.shown("command_age_seconds_bucket", le="30.0") == 0
    assert harness.shown("command_age_seconds_bucket", le="120.0") == 3


@pytest.mark.parametrize("ending", ["retrying", "duplicate", "dead", "ignored"])
def test_what_has_no_outcome_now_has_no_age(harness, ending):
    harness.settle(ending, age=60)
    assert harness.shown("command_age_seconds_count") == 0


def test_a_sender_s_clock_that_is_a_little_ahead_makes_no_negative_age(harness):
    harness.settle("applied", age=-60)
    assert harness.shown("command_age_seconds_bucket", le="1.0") == 1
    assert harness.shown("command_age_seconds_sum") == 0


@pytest.mark.parametrize("age", [None, -7200, -1_700_000_000_000, 400 * 86_400])
def test_a_time_that_cannot_be_meant_is_not_counted(harness, age):
    harness.settle("applied", age)
    assert harness.shown("command_age_seconds_count") == 0


def test_the_oldest_that_waits_is_as_old_as_its_publishing(harness):
    harness.has(Delivery(1, False, message("t", {}, timestamp=harness.now - 60), arrived=990.0))
    assert 60 <= (harness.shown("oldest_waiting_command_seconds") or 0) < 90


@pytest.mark.parametrize("properties", [{}, {"timestamp": 1}])
def test_where_a_sender_does_not_say_when_it_is_as_old_as_its_delivery(harness, properties):
    harness.has(Delivery(1, False, message("t", {}, **properties), arrived=990.0))
    assert harness.shown("oldest_waiting_command_seconds") == 10


def test_where_nothing_waits_nothing_is_old(harness):
    harness.has()
    assert harness.shown("oldest_waiting_command_seconds") == 0


def test_without_a_queue_nothing_is_known_of_it(harness):
    assert harness.shown("oldest_waiting_command_seconds") is None


@pytest.mark.parametrize("working", [True, False])
def test_a_consumer_is_attached_while_it_consumes(harness, working):
    harness.health.set_serving(working)
    assert harness.shown("consumer_attached") == working


def test_a_consumer_whose_loop_hangs_is_not_attached(harness):
    harness.health.set_serving(True)
    harness.health.last_tick_at -= 31
    assert harness.shown("consumer_attached") == 0


def test_a_consumer_that_holds_messages_and_settles_none_says_so(harness):
    harness.health.set_serving(True)
    harness.has(Delivery(1, False, message("thing.Create", {}), arrived=980.0))
    assert harness.health.states() == {"active": 0, "holding messages without settling any": 20}
    harness.health.activity.note_batch(0.02, 0.01)
    assert harness.health.states() == {"active": 0}


def test_ages_are_known_while_the_database_is_away(migrated_postgresql_url, monkeypatch):
    url = make_url(migrated_postgresql_url)
    with (
        closing(Proxy(url.port)) as proxy,
        Database(url.set(port=proxy.port).render_as_string(hide_password=False)) as database,
    ):
        harness = CountingHarness(database, monkeypatch)
        harness.has(Delivery(1, False, message("t", {}, timestamp=harness.now - 60), arrived=990.0))
        proxy.down()
        database.engine.dispose()
        with pytest.raises(OperationalError):
            database.engine.connect()

        assert 60 <= harness.shown("oldest_waiting_command_seconds") < 90
        harness.settle("applied", age=60)
        assert harness.shown("command_age_seconds_count") == 1
