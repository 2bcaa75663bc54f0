"""What an applied command leaves in the tables and in the log."""

import json
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.tables import outbox
from tests.support.batch_harness import BatchHarness
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, message, read, update


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_command_is_applied(harness):
    thing_id = harness.thing()
    assert harness.apply(read(UPDATE, update(thing_id, "blue"))) == {"applied": 1}


def test_an_applied_command_has_changed_its_aggregate(harness):
    thing_id = harness.thing()
    harness.apply(read(UPDATE, update(thing_id, "blue")))
    assert harness.value(thing_id) == ("blue", 2)


def test_an_applied_command_is_in_the_inbox(harness):
    received = read(CREATE, create())
    harness.apply(received)
    known = harness.known(received)
    assert (known["status"], known["attempt"], known["digest"]) == ("applied", 1, received.digest)


def test_the_inbox_keeps_the_outcome(harness):
    received = read(CREATE, create())
    harness.apply(received)
    (event,) = rows(harness.database, outbox)
    assert harness.known(received)["outcome"]["message_id"] == event["message_id"]


def test_the_event_of_an_applied_command_waits_to_be_published(harness):
    thing_id = uuid4()
    harness.apply(read(CREATE, create(thing_id)))
    (event,) = rows(harness.database, outbox)
    headers = event["headers"]
    assert (event["type"], event["aggregate_id"]) == ("thing.Created", thing_id)
    assert (headers["aggregate-id"], headers["aggregate-version"]) == (str(thing_id), 1)


def test_events_wait_in_the_order_of_the_commands(harness):
    thing_id = harness.thing()
    harness.apply(*(read(UPDATE, update(thing_id, f"{i}")) for i in range(5)))
    versions = [row["headers"]["aggregate-version"] for row in rows(harness.database, outbox)]
    assert versions == [2, 3, 4, 5, 6]
    assert [body["value"] for body in harness.bodies()] == ["0", "1", "2", "3", "4"]


def test_without_reply_to_there_is_no_reply(harness):
    harness.apply(read(CREATE, create()))
    assert harness.sent() == [(None, "thing.Created")]


def test_the_outcome_is_sent_to_who_asked(harness):
    harness.apply(read(CREATE, create(), reply_to="sender"))
    assert harness.sent() == [(None, "thing.Created"), ("sender", "thing.Created")]


def test_the_reply_is_the_same_message(harness):
    harness.apply(read(CREATE, create(), reply_to="sender"))
    event, reply = rows(harness.database, outbox)
    same = ("type", "body", "message_id", "correlation_id", "timestamp", "headers")
    assert [event[name] for name in same] == [reply[name] for name in same]


def test_a_reply_belongs_to_no_aggregate(harness):
    # A reply that nobody confirms would else hold up the aggregate's events.
    harness.apply(read(CREATE, create(), reply_to="sender"))
    assert rows(harness.database, outbox)[1]["aggregate_id"] is None


def test_create_and_update_in_one_batch_are_both_applied(harness):
    thing_id = uuid4()
    harness.apply(read(CREATE, create(thing_id)), read(UPDATE, update(thing_id, "blue")))
    assert harness.value(thing_id) == ("blue", 2)


def test_the_log_tells_each_ending_at_debug(harness):
    received = read(CREATE, create())
    with capture_logs() as logs:
        harness.apply(received)
    assert logs == [
        {
            "event": "command settled",
            "log_level": "debug",
            "command_id": received.command_id,
            "aggregate_id": received.command.thing_id,
            "correlation_id": received.command_id,
            "type": CREATE,
            "ending": "applied",
        }
    ]


def test_a_message_reads_the_same_however_it_is_built():
    # The helpers of this module may not hide a difference between first delivery and retry.
    content = create()
    assert read(CREATE, content).message == message(CREATE, json.dumps(content).encode())
