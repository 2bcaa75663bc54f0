"""The dead-letter queue: losing it costs the commands nothing."""

from typing import Any
from unittest.mock import patch

import pytest
from sqlalchemy import event
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import StatementRefused, StatementTimeout
from persistence.tables import dead_letters, incoming_commands, retries
from tests.sample.thing_table import things
from tests.support.batch_loops import LoopParts
from tests.support.component import component, rows
from tests.support.intake import FakeIntake
from tests.support.messages import CREATE, create, message
from worker.amqp.intake import Delivery
from worker.consumer import dead_letter_queue as module
from worker.consumer import side_connection
from worker.consumer.dead_letter_queue import MAX_RECONNECT_DELAY_SECONDS, DeadLetterQueue
from worker.consumer.pending import Deliveries
from worker.dispatch import noop_heartbeat
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.incoming import open_reader
from worker.processing.processor import Processor
from worker.runtime.activity import Activity
from worker.runtime.exceptions import BrokerUnavailable


class FakeBroker:
    def __init__(self) -> None:
        self.lost: BrokerUnavailable | None = None
        self.is_open = True
        self.closed = False

    def close(self) -> None:
        self.closed = True


class DeadLetterQueueHarness:
    """A broker that is there, or loses us with the words given; and a clock."""

    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 1000.0
        self.words = ""
        self.opened: list[float] = []
        self.brokers: list[FakeBroker] = []
        self.intakes: list[Any] = []
        for part in (module, side_connection):
            monkeypatch.setattr(part, "monotonic", lambda: self.now)
        monkeypatch.setattr(module, "Intake", self._intake)
        parts = component(database)
        decoder = CommandDecoder(parts.codec, parts.settings.max_message_bytes)
        self.queue = DeadLetterQueue(
            parts.settings,
            Processor(parts),
            open_reader(database, "tests", parts.settings.max_message_bytes),
            self._connect,
            lambda intake: Deliveries(intake, decoder, Activity(), noop_heartbeat),
        )

    def _connect(self, main: FakeBroker) -> FakeBroker:
        self.opened.append(self.now)
        self.brokers.append(FakeBroker())
        return self.brokers[-1]

    def _intake(self, broker: FakeBroker, queue: str, prefetch: int, *others: Any) -> Any:
        if self.words:
            broker.lost = BrokerUnavailable(self.words, 541)
        self.intake = FakeIntake()
        self.intakes.append(self.intake)
        return self.intake

    def live(self, seconds: float) -> None:
        for _ in range(int(seconds)):
            self.now += 1
            self.queue.serve(FakeBroker())
            self.queue.step()


@pytest.fixture
def harness(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> DeadLetterQueueHarness:
    return DeadLetterQueueHarness(sqlite, monkeypatch)


def test_what_comes_becomes_a_dead_letter(harness, sqlite):
    harness.live(2)
    harness.intake.waiting.append(Delivery(7, False, message(CREATE, create())))
    harness.live(2)
    assert harness.intake.settled == [7]
    assert [letter["kind"] for letter in rows(sqlite, dead_letters)] == ["crash"]


def test_a_loss_is_told_once_with_the_queue_and_the_brokers_words(harness):
    harness.words = "INTERNAL_ERROR"
    with capture_logs() as logs:
        harness.live(300)
    assert len(harness.opened) > 3, "it was lost several times"
    (log,) = logs
    assert (log["log_level"], log["error"]) == ("error", "INTERNAL_ERROR")
    assert log["queue"] == "tests.commands.dead"


def test_it_is_opened_again_with_growing_pauses_up_to_a_minute(harness):
    harness.words = "INTERNAL_ERROR"
    harness.live(1000)
    pauses = [
        later - earlier for earlier, later in zip(harness.opened, harness.opened[1:], strict=False)
    ]
    assert pauses[:4] == sorted(pauses[:4])
    assert pauses[0] < 6
    assert MAX_RECONNECT_DELAY_SECONDS <= pauses[-1] <= MAX_RECONNECT_DELAY_SECONDS + 4


def test_a_broker_that_cannot_be_reached_is_a_loss_too(harness, monkeypatch):
    def refuse(main: FakeBroker) -> FakeBroker:
        raise BrokerUnavailable("refused")

    harness.queue._connection._connect = refuse
    harness.live(10)
    assert not harness.queue.unsettled


def test_a_new_loss_after_a_long_life_is_told_again(harness):
    with capture_logs() as logs:
        for _ in range(2):
            harness.live(2 * MAX_RECONNECT_DELAY_SECONDS)
            harness.brokers[-1].lost = BrokerUnavailable("reset")
            harness.live(1)
    assert len(logs) == 2


def test_a_broker_that_takes_the_connection_and_says_nothing_is_not_waited_for(harness):
    harness.live(1)
    harness.brokers[-1].is_open = False
    harness.live(20)
    assert harness.intakes == []
    assert len(harness.brokers) == 1


def test_what_is_lost_is_closed(harness):
    harness.words = "INTERNAL_ERROR"
    harness.live(50)
    assert all(broker.closed for broker in harness.brokers[:-1])


def test_after_a_stop_it_is_not_opened_again(harness):
    harness.live(2)
    harness.queue.stop()
    harness.brokers[-1].error = BrokerUnavailable("reset")
    harness.live(300)
    assert len(harness.opened) == 1


def test_what_takes_too_long_to_give_up_gets_no_attempt(harness, sqlite):
    harness.live(2)
    harness.intake.waiting.append(Delivery(7, False, message(CREATE, create())))
    too_slow = patch.object(Processor, "fail", side_effect=StatementTimeout("statement timeout"))
    with too_slow:
        harness.live(1)
    harness.live(1)
    assert [letter["kind"] for letter in rows(sqlite, dead_letters)] == ["crash"]


def expired(tag: int) -> Delivery:
    headers = {"x-death": [{"queue": "tests.commands", "reason": "expired"}]}
    return Delivery(tag, False, message(CREATE, create(), headers=headers))


@pytest.mark.parametrize("sqlstate", ["P0001", "23505", "40001", "55P03", "57014"])
def test_an_expired_command_whose_dead_letter_is_refused_is_never_applied(
    postgresql, monkeypatch, sqlstate
):
    harness = DeadLetterQueueHarness(postgresql, monkeypatch)
    commands = LoopParts(component(postgresql))
    refusal = f"BEGIN RAISE EXCEPTION 'no' USING ERRCODE = '{sqlstate}'; END"
    with postgresql.engine.begin() as connection:
        connection.exec_driver_sql(
            f"CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ {refusal} $$;"
            "CREATE TRIGGER refuse BEFORE INSERT ON dead_letters EXECUTE FUNCTION refuse()"
        )
    harness.live(2)
    harness.intake.waiting.append(expired(7))
    with capture_logs() as logs:
        for tag in range(1, 6):
            harness.live(2)
            commands.intake.waiting.append(Delivery(tag, False, message(CREATE, create())))
            assert commands.loop.step().counts + commands.loop.step().counts == {"applied": 1}
    assert rows(postgresql, retries) == [], "it would be applied from there"
    assert (len(rows(postgresql, things)), harness.intake.settled) == (5, [])
    logged = [log["event"] for log in logs if log["log_level"] != "debug"]
    assert logged == ["cannot store a dead letter"]

    with postgresql.engine.begin() as connection:
        connection.exec_driver_sql("DROP FUNCTION refuse CASCADE")
    harness.live(10)
    assert [letter["kind"] for letter in rows(postgresql, dead_letters)] == ["expired"]
    assert (len(rows(postgresql, things)), harness.intake.settled) == (5, [7])


def test_a_dead_letter_waits_only_briefly_for_a_lock(postgresql, monkeypatch):
    """Commands are applied in the same thread."""
    harness = DeadLetterQueueHarness(postgresql, monkeypatch)
    harness.live(2)
    harness.intake.waiting.append(expired(7))
    statements: list[str] = []
    event.listen(postgresql.engine, "before_cursor_execute", lambda *a: statements.append(a[2]))
    with postgresql.engine.begin() as connection:
        connection.exec_driver_sql("LOCK TABLE dead_letters")
        harness.live(1)
    assert "SET LOCAL lock_timeout = 100" in statements
    assert harness.intake.settled == []
    harness.live(1)
    assert harness.intake.settled == [7]


def test_each_period_of_refusals_is_logged(harness):
    harness.live(2)
    with capture_logs() as logs:
        for tag in (1, 2):
            harness.intake.waiting.append(expired(tag))
            with patch.object(Processor, "fail", side_effect=StatementRefused("no")):
                harness.live(3)
            harness.live(3)
    assert [log["event"] for log in logs].count("cannot store a dead letter") == 2


def test_a_message_of_a_connection_that_was_lost_during_decoding_is_dropped(harness, monkeypatch):
    """The broker delivers it again, and its tag would mean another message on the next channel."""
    take = Deliveries.take

    def take_and_lose(deliveries: Deliveries, limit: int) -> list[DecodedMessage]:
        batch = take(deliveries, limit)
        harness.brokers[-1].lost = BrokerUnavailable("reset")
        harness.queue.serve(FakeBroker())  # as the heartbeat does
        return batch

    harness.live(2)
    harness.intake.waiting.append(expired(7))
    monkeypatch.setattr(Deliveries, "take", take_and_lose)
    with patch.object(Processor, "fail", side_effect=StatementRefused("no")):
        harness.live(1)
    harness.live(10)
    assert [intake.settled for intake in harness.intakes] == [[], []]


def commit_row(database: Database, row_id: int, original_of: Delivery | None = None) -> None:
    body = original_of.message.body.decode().upper() if original_of else "{}"
    row = {"id": row_id, "component": "tests", "type": CREATE, "body": body}
    database.write(incoming_commands.insert().values(row))


def test_only_the_repeat_of_an_incoming_command_waits(harness, sqlite):
    harness.live(2)
    repeat = expired(8)
    commit_row(sqlite, 1, repeat)
    harness.intake.waiting.extend([expired(7), repeat])
    harness.live(5)
    assert harness.intake.settled == [7]


def test_a_message_waits_for_a_backlog_but_not_for_later_rows(harness, sqlite, monkeypatch):
    monkeypatch.setattr("persistence.incoming.taking.MAX_SEARCHED_ROWS", 1)
    harness.live(2)
    commit_row(sqlite, 1)
    commit_row(sqlite, 2)
    harness.intake.waiting.extend([expired(7), expired(8)])
    harness.live(3)
    assert harness.intake.settled == []
    commit_row(sqlite, 3)
    sqlite.write(incoming_commands.delete().where(incoming_commands.c.id == 1))
    harness.live(3)
    assert harness.intake.settled == [7]


def test_a_waiting_repeat_does_not_delay_a_stop(harness, sqlite):
    harness.live(2)
    repeat = expired(7)
    commit_row(sqlite, 1, repeat)
    harness.intake.waiting.append(repeat)
    harness.queue.stop()
    harness.live(1)
    harness.now += 1
    assert not harness.queue.unsettled
    assert harness.intake.settled == []
