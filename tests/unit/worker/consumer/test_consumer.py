"""What the consumer does around its batches: it waits, gives back, and comes again."""

from collections.abc import Iterator
from math import inf
from types import SimpleNamespace
from typing import Any

import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import (
    DatabaseUnavailable,
    PersistenceError,
    TransactionConflict,
    UnsuitableDatabase,
)
from persistence.inbox.results import CommandResult
from persistence.inbox.senders import read_sender_counts
from tests.support.component import component
from tests.support.intake import FakeIntake
from tests.support.messages import CREATE, create, read
from worker.amqp.intake import MAX_BATCH_BYTES
from worker.consumer import consumer as module
from worker.consumer.consumer import Consumer
from worker.consumer.lock import NotActive
from worker.processing.transaction import BatchResult
from worker.runtime.exceptions import BrokerUnavailable, StopRequested
from worker.runtime.health import Health
from worker.runtime.metrics import Metrics
from worker.runtime.stop import StopFlag

GONE = DatabaseUnavailable("gone")


class FakeBatches:
    """Ends as it is told to."""

    def __init__(self, *steps: PersistenceError | BatchResult) -> None:
        self._steps = list(steps)
        self.batch_for_dry_run = ()

    @property
    def unsettled(self) -> bool:
        return bool(self._steps)

    def step(self) -> BatchResult:
        step = self._steps.pop(0)
        if isinstance(step, Exception):
            raise step
        return step


class FakeBroker:
    blocked = False
    virtual_host = None

    def __init__(self) -> None:
        self.steps = 0
        self.error: Exception | None = None

    def __enter__(self) -> "FakeBroker":
        return self

    def __exit__(self, *error: object) -> None:
        """Nothing to close."""

    def drop_connection(self) -> None:
        """Nothing to drop."""

    def step(self, timeout: float = 0) -> None:
        """Serve the connection; no test waits for it."""
        self.steps += 1
        if self.error:
            raise self.error


class ConsumerHarness:
    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.database = database
        parts = component(database)
        metrics = Metrics("tests", parts.codec.command_types())
        self.health = Health(database, 30, metrics)
        self.stop = StopFlag(0)
        self.consumer = Consumer(parts, self.stop, self.health)
        self.broker = FakeBroker()
        self.serve()

    def serve(self) -> None:
        """Let the consumer have this connection, and no other."""

        def keep_alive(seconds: float) -> None:
            self.broker.step(seconds)

        self.consumer._pause._poll_connection = keep_alive
        self.consumer._dead_letter_queue.stop()

    def shown(self, name: str, **labels: str) -> float | None:
        """Return what the metrics say."""
        registry = self.health.metrics.registry
        return registry.get_sample_value(f"component_{name}", {"component": "tests", **labels})

    def work(self, batches: FakeBatches, times: int = 1) -> list[bool]:
        return [self.consumer._run_batch(batches) for _ in range(times)]


@pytest.fixture
def harness(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[ConsumerHarness]:
    harness = ConsumerHarness(sqlite, monkeypatch)
    yield harness
    harness.consumer._lock.release()


def endings(*kinds: CommandResult, type: str = "thing.Create", **properties: Any) -> BatchResult:
    return BatchResult([(read(type, {}, **properties), ending) for ending in kinds])


APPLIED = endings("applied", "applied")


def test_who_has_sent_what_is_written_beside_the_work(harness):
    harness.consumer._senders.count([read(CREATE, create(), app_id="shop")])
    harness.consumer._senders._due = 0
    harness.work(FakeBatches(APPLIED))
    assert [seen.sender for seen in read_sender_counts(harness.database, "tests")] == ["shop"]


def test_who_has_sent_what_is_written_when_nothing_more_comes(harness):
    harness.consumer._senders.count([read(CREATE, create(), app_id="shop")])
    harness.work(FakeBatches(APPLIED))
    assert read_sender_counts(harness.database, "tests") == []  # it is not yet time
    harness.consumer._senders._due = 0
    harness.work(FakeBatches(BatchResult()))
    assert [seen.sender for seen in read_sender_counts(harness.database, "tests")] == ["shop"]


def test_nothing_is_written_of_senders_while_the_database_is_away(harness):
    harness.consumer._senders.count([read(CREATE, create(), app_id="shop")])
    harness.consumer._senders._due = 0
    harness.work(FakeBatches(GONE, BatchResult(), APPLIED), 2)
    assert read_sender_counts(harness.database, "tests") == []


def test_what_was_settled_is_counted(harness):
    assert harness.work(FakeBatches(APPLIED)) == [True]
    assert harness.shown("commands_total", type="thing.Create", ending="applied") == 2


def test_a_line_for_each_batch_is_for_debugging_only(harness):
    with capture_logs() as logs:
        harness.work(FakeBatches(APPLIED))
    assert [(log["event"], log["log_level"]) for log in logs] == [("batch", "debug")]


@pytest.mark.parametrize(
    "error", [GONE, TransactionConflict("locked"), UnsuitableDatabase("SQL_ASCII")]
)
def test_the_broker_is_served_while_the_database_is_away(harness, error):
    assert harness.work(FakeBatches(error, APPLIED), 2) == [False, True]
    assert harness.broker.steps > 0


def gathered(
    harness: ConsumerHarness, monkeypatch: pytest.MonkeyPatch, held: int
) -> tuple[Any, Any]:
    """Gather while every read brings one more; return what waits then, and the longest wait."""
    intake: Any = FakeIntake()
    intake.unacknowledged_bytes = held
    waits: list[float] = []

    def step(timeout: float = 0) -> None:
        intake.waiting.append(object())

    def moment(most: float) -> None:
        waits.append(most)
        step()

    monkeypatch.setattr(harness.broker, "step", step)
    monkeypatch.setattr(harness.consumer, "_pause", SimpleNamespace(wait_for_data=moment))
    harness.consumer._wait_for_work(harness.broker, intake, SimpleNamespace(seconds_until_work=inf))
    return intake.waiting, waits


def test_while_too_much_is_held_little_is_read_and_what_comes_is_still_taken(harness, monkeypatch):
    waiting, waits = gathered(harness, monkeypatch, held=MAX_BATCH_BYTES)
    assert (len(waiting), waits) == (1, [module.READ_INTERVAL_WHEN_FULL_SECONDS])


def test_while_little_is_held_all_that_has_arrived_is_read(harness, monkeypatch):
    waiting, waits = gathered(harness, monkeypatch, held=MAX_BATCH_BYTES - 1)
    assert (len(waiting), waits) == (harness.consumer._sizer.size, [inf])


def test_an_outage_is_told_once_a_reason_and_ends_with_the_first_success(harness):
    with capture_logs() as logs:
        harness.work(FakeBatches(GONE, TransactionConflict("locked"), GONE, APPLIED), 4)
    told = [log["event"] for log in logs if log["log_level"] != "debug"]
    assert told == ["the database is away", "the database still is away", "the database is back"]


def test_during_an_outage_it_is_not_ready_and_says_why(harness, monkeypatch):
    seen = []
    harness.health.set_serving(True)
    monkeypatch.setattr(
        harness.broker, "step", lambda timeout=0: seen.append(harness.health.why_not_ready())
    )
    harness.work(FakeBatches(GONE))
    assert seen[0] == "cannot write to the database: gone"


def test_a_batch_that_must_become_smaller_ends_no_outage(harness):
    harness.work(FakeBatches(GONE, BatchResult(), APPLIED), 2)
    assert harness.consumer._database_outage.seconds > 0


def test_a_success_of_the_backstop_ends_no_outage_of_the_commands(harness):
    harness.work(FakeBatches(GONE, APPLIED))
    harness.work(FakeBatches(APPLIED))
    assert harness.consumer._database_outage.seconds > 0


def test_after_a_long_outage_everything_is_given_back(harness, monkeypatch):
    monkeypatch.setattr("worker.consumer.consumer.GIVE_BACK_AFTER_SECONDS", -1)
    with pytest.raises(NotActive):
        harness.work(FakeBatches(GONE))


def test_a_connection_lost_in_an_outage_is_noticed_at_once(harness):
    harness.broker.error = BrokerUnavailable("consumer timeout")
    with pytest.raises(BrokerUnavailable):
        harness.work(FakeBatches(GONE))
    assert harness.consumer._database_outage.seconds > 0


def test_nothing_is_taken_again_before_the_work_that_failed_would_pass(harness, monkeypatch):
    order = []

    def subscribe(*arguments: object) -> None:
        order.append("subscribed")
        raise BrokerUnavailable("gone")

    harness.consumer._database_outage.record_failure(GONE)
    monkeypatch.setattr(
        harness.consumer._database_outage, "_become_active", lambda _: order.append("dry run")
    )
    monkeypatch.setattr(harness.consumer._takeover, "wait_for_queue", lambda *_, **__: None)
    monkeypatch.setattr(module, "Intake", subscribe)
    harness.consumer._consume_on_one_connection(harness.broker)
    assert order == ["dry run", "subscribed"]
    assert harness.consumer._database_outage.seconds == 0


def test_a_stop_during_an_outage_waits_no_longer_than_there_is_time_to_drain(harness):
    harness.stop.set()
    with pytest.raises(StopRequested):
        harness.work(FakeBatches(GONE))


def told(harness: ConsumerHarness, monkeypatch: pytest.MonkeyPatch, *, held: bool) -> list[str]:
    """Return what is said when the time to drain ends, with or without something unsettled."""
    batches = FakeBatches(*[APPLIED] * held)

    def never_enough_time(*arguments: object) -> None:
        raise StopRequested

    monkeypatch.setattr(harness.consumer, "_wait_for_work", never_enough_time)
    monkeypatch.setattr(harness.consumer, "_new_batcher", lambda *_: batches)
    with capture_logs() as logs, pytest.raises(StopRequested):
        harness.consumer._consume_and_drain(harness.broker, None)
    return [log["event"] for log in logs]


def test_what_goes_back_at_the_end_is_told(harness, monkeypatch):
    assert (
        told(harness, monkeypatch, held=True)[-1] == "what was not settled goes back to the queue"
    )


def test_where_nothing_was_held_nothing_is_said_to_go_back(harness, monkeypatch):
    assert told(harness, monkeypatch, held=False) == ["consuming"]


def test_a_stop_before_anything_was_taken_is_told_as_that_alone(harness, monkeypatch):
    harness.consumer._pause._poll_connection = None
    harness.stop.set()
    monkeypatch.setattr(
        harness.consumer._database_outage, "_require_usable", lambda _: raise_gone()
    )
    with capture_logs() as logs:
        harness.consumer.run()
    assert [log["event"] for log in logs] == ["the database is away", "stopped"]


def raise_gone() -> None:
    raise GONE


def test_a_drain_ends_when_the_queue_has_heard_of_what_was_acknowledged(harness):
    said: list[str] = []

    class Intake:
        def __len__(self) -> int:
            return 0

        def stop(self, *, cancel: bool) -> None:
            said.append("stop")

        def flush_acknowledgements(self) -> None:
            said.append("finish")

    class Batches(FakeBatches):
        def stop(self) -> None:
            said.append("stop what waits")

        def step(self) -> BatchResult:
            said.append("settle")
            return super().step()

    harness.consumer._drain(Intake(), Batches(APPLIED))
    assert said == ["stop what waits", "stop", "settle", "finish"]
