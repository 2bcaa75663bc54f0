"""What fits into one transaction."""

from collections.abc import Sequence
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import LockTimeout
from persistence.tables import inbox, retries
from tests.support.component import component, rows
from tests.support.messages import CREATE, codec, create, message
from tests.support.retrying import make_due, read_due
from worker.processing import transaction
from worker.processing.decisions import wait_after_database_error
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.locks.lock_policy import LockPolicy
from worker.processing.processor import Processor
from worker.runtime.exceptions import BrokerUnavailable


class Clock:
    """Goes on by so many seconds with each command."""

    def __init__(self) -> None:
        self.now = 0.0
        self.each = 0.0

    def __call__(self) -> float:
        return self.now

    def tick(self, command: object) -> None:
        self.now += self.each


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr(transaction, "monotonic", clock)
    return clock


@pytest.fixture
def processor(database: Database, clock: Clock) -> Processor:
    return Processor(component(database, clock.tick))


def commands(count: int) -> Sequence[DecodedMessage]:
    reader = CommandDecoder(codec(), 10_000)
    messages = [message(CREATE, create(uuid4())) for _ in range(count)]
    return [reader.decode(one) for one in messages]


def test_a_batch_ends_when_its_time_is_used_up(processor, clock, database):
    clock.each = 0.5  # of nearly two seconds
    batch = commands(10)
    assert processor.apply(batch).counts == {"applied": 4}
    done = {row["command_id"] for row in rows(database, inbox)}
    assert done == {received.command_id for received in batch[:4]}


def test_one_command_is_done_however_long_it_takes(processor, clock):
    clock.each = 60
    assert processor.apply(commands(3)).counts == {"applied": 1}


def test_a_batch_with_time_is_done_whole(processor):
    assert processor.apply(commands(10), LockPolicy(waits_for_aggregates=False)).counts == {
        "applied": 10
    }


def test_a_slow_database_is_no_silence(database, clock):
    steps: list[str] = []
    slow = component(database, lambda command: steps.append("handled"))
    Processor(slow, heartbeat=lambda: steps.append("alive")).apply(commands(1))
    handled = steps.index("handled")
    assert steps[handled - 1] == "alive"
    assert steps[handled + 1 :].count("alive") >= 4, "what is written has four parts or more"


@pytest.mark.parametrize("when", range(0, 6, 2))
def test_a_connection_lost_meanwhile_ends_the_batch_and_is_no_fault_of_it(database, clock, when):
    signs = iter(range(when))
    lost = component(database)

    def alive() -> None:
        if next(signs, None) is None:
            raise BrokerUnavailable("lost")

    with pytest.raises(BrokerUnavailable):
        Processor(lost, heartbeat=alive).apply(commands(1))
    assert rows(database, inbox) == rows(database, retries) == []


def test_a_dry_run_leaves_nothing(processor, database):
    processor.dry_run(commands(3))
    assert rows(database, inbox) == []


def test_what_is_postponed_is_applied_from_its_row_as_the_same_attempt(processor, database):
    (postponed,) = commands(1)
    wait = wait_after_database_error(LockTimeout("lock timeout"), database.now())
    assert processor.defer([postponed], wait).counts == {"retrying": 1}
    assert [(row["status"], row["attempt"]) for row in rows(database, inbox)] == [("retrying", 1)]
    assert processor.apply([postponed]).counts == {"duplicate": 1}
    make_due(database)
    assert processor.apply(read_due(database)).counts == {"applied": 1}
    assert [(row["status"], row["attempt"]) for row in rows(database, inbox)] == [("applied", 1)]
