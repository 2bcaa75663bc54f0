"""Who still sends which version: counted once a command, written now and then."""

import json
import re
from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any
from uuid import uuid4

import pytest
from click.testing import CliRunner
from prometheus_client import generate_latest
from sqlalchemy import text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.inbox.senders import SenderCountKey, add_sender_counts, read_sender_counts
from tests.support.batch_loops import LoopParts
from tests.support.component import component
from tests.support.intake import FakeIntake
from tests.support.messages import CREATE, UPDATE, create, message, read, update
from worker.amqp.intake import Delivery
from worker.cli import cli
from worker.consumer.consumer import Consumer
from worker.consumer.counting import (
    MAX_SENDER_NAME_BYTES,
    MAX_TRACKED_SENDERS,
    SenderCounter,
)
from worker.runtime.health import Health
from worker.runtime.metrics import Metrics
from worker.runtime.stop import StopFlag


class SenderCountHarness:
    def __init__(self, database: Database) -> None:
        self.database = database
        self.component = component(database)
        self.metrics = Metrics()
        self.senders = SenderCounter(database, "tests", self.metrics)

    def hear(self, **properties: Any) -> None:
        self.senders.count([read(CREATE, create(), **properties)])

    def seen(self) -> Any:
        self.senders.write()
        return read_sender_counts(self.database, "tests")

    def counted(self) -> dict[tuple[int, str], int]:
        return {(one.version, one.sender): one.commands for one in self.seen()}


@pytest.fixture
def harness(database: Database) -> SenderCountHarness:
    return SenderCountHarness(database)


def test_a_sender_is_its_app_id_or_else_its_user_id_or_nameless(harness):
    harness.hear(app_id="shop", user_id="guest")
    harness.hear(user_id="guest")
    harness.hear()
    assert harness.counted() == {(1, "shop"): 1, (1, "guest"): 1, (1, "(says no name)"): 1}


def test_a_version_that_came_as_a_float_is_the_same(harness):
    harness.hear(app_id="shop", headers={"schema-version": 1.0})
    harness.hear(app_id="shop")
    assert harness.counted() == {(1, "shop"): 2}
    assert isinstance(harness.seen()[0].version, int)


def test_what_several_processes_count_is_added(harness):
    first, later = datetime(2026, 1, 1, tzinfo=UTC), datetime(2026, 1, 2, tzinfo=UTC)
    for commands, at in ((2, first), (3, later)):
        add_sender_counts(
            harness.database, "tests", {SenderCountKey(CREATE, 1, "shop"): commands}, at
        )
    add_sender_counts(harness.database, "other", {SenderCountKey(CREATE, 1, "shop"): 9}, later)
    assert harness.seen() == [(CREATE, 1, "shop", first, later, 5)]


def test_what_was_written_is_not_written_again(harness):
    harness.hear(app_id="shop")
    harness.senders.write()
    harness.hear(app_id="shop")
    assert harness.counted() == {(1, "shop"): 2}


def test_what_we_send_again_and_what_is_no_command_is_not_counted(harness):
    harness.hear(app_id="shop", headers={"retry-attempt": 2})
    harness.senders.count([read("thing.Odd", {}, app_id="shop")])
    assert harness.counted() == {}
    harness.hear(app_id="shop", user_id="shop", headers={"retry-attempt": 2})  # which is not ours
    assert harness.counted() == {(1, "shop"): 1}


def test_a_sender_that_calls_itself_ever_otherwise_fills_no_table(harness):
    for number in range(MAX_TRACKED_SENDERS + 10):
        harness.hear(app_id=f"shop {number}")
    counted = harness.counted()
    assert len(counted) == MAX_TRACKED_SENDERS + 1
    assert counted[1, "(others)"] == 10


def test_whatever_a_sender_is_called_can_be_stored(harness):
    harness.hear(app_id="\0" + "ä" * MAX_SENDER_NAME_BYTES)
    ((_, name),) = harness.counted()
    assert name.startswith("\\x00ää")
    assert len(name.encode()) <= MAX_SENDER_NAME_BYTES


def test_what_cannot_be_written_is_kept_for_the_next_time(harness):
    harness.hear(app_id="shop")
    harness.database.write(text("ALTER TABLE senders RENAME TO away"))
    try:
        with capture_logs() as logs:
            harness.senders.write()
    finally:
        harness.database.write(text("ALTER TABLE away RENAME TO senders"))
    assert [line["event"] for line in logs] == ["senders were not written yet"]
    assert harness.counted() == {(1, "shop"): 1}


def test_it_is_written_when_it_is_time_and_not_before(harness):
    harness.hear(app_id="shop")
    harness.senders.write_if_due()
    assert read_sender_counts(harness.database, "tests") == []
    harness.senders._due = 0
    harness.senders.write_if_due()
    assert len(read_sender_counts(harness.database, "tests")) == 1


def test_the_metric_has_type_version_and_sender(harness):
    harness.hear(app_id="shop")
    harness.senders.write()
    labels = {"type": CREATE, "version": "1", "sender": "shop", "component": "component"}
    assert (
        harness.metrics.registry.get_sample_value("component_commands_by_sender_total", labels) == 1
    )


def test_the_metric_shows_a_hostile_sender_harmlessly_and_without_secrets(harness):
    harness.hear(app_id="shop\x1b[2J\u202e amqp://u:secret@h")
    harness.senders.write()
    page = generate_latest(harness.metrics.registry).decode()
    (line,) = re.findall(r"^component_commands_by_sender_total\{.*", page, re.MULTILINE)
    assert r'sender="shop\\x1b[2J\\u202e amqp://u:***@h"' in line


def test_a_version_that_is_sent_as_text_is_counted_as_its_number(harness):
    harness.hear(app_id="shop", headers={"schema-version": "1"})
    harness.hear(app_id="shop")
    assert harness.counted() == {(1, "shop"): 2}


def test_a_batch_is_heard_once_it_has_been_settled(harness):
    intake: Any = FakeIntake()
    sent = [message(CREATE, create(), app_id="shop"), message(UPDATE, update(uuid4()))]
    intake.waiting += [Delivery(n, False, one) for n, one in enumerate(sent, 1)]
    batches = LoopParts(harness.component, intake=intake).loop
    consumer = Consumer(harness.component, StopFlag(1), Health(harness.database, 30))
    while batches.unsettled:
        consumer._run_batch(batches)
    consumer._lock.release()
    harness.senders = consumer._senders
    assert harness.counted() == {(1, "shop"): 1, (1, "(says no name)"): 1}


@pytest.fixture
def shown(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    url = sqlite.url.render_as_string(hide_password=False)
    for name, value in {"COMPONENT_NAME": "tests", "DATABASE_URL": url}.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    return SimpleNamespace(
        harness=SenderCountHarness(sqlite), call=lambda *a: CliRunner().invoke(cli, a)
    )


def test_programs_are_told_who_sends_what(shown):
    shown.harness.hear(app_id="shop")
    shown.harness.senders.write()
    (told,) = json.loads(shown.call("catalog", "senders", "--json").output)
    assert told["id"] == "thing.Create/1/shop"
    assert (told["version"], told["commands"]) == (1, 1)
    assert datetime.fromisoformat(told["first_seen"]).tzinfo is not None
