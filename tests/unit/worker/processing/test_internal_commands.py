"""Senders can neither send, cancel nor suppress an internal command, and hear no outcome of it."""

import json
from datetime import timedelta
from uuid import uuid4

import pytest

from domain.ids import derive_command_id
from persistence.tables import retries
from tests.sample.things import THING
from tests.support.databases import on_both, sqlite_by_default
from tests.support.notes import REMIND, WRITE, Notes
from worker.amqp.permissions import parse_allowed_senders
from worker.operations.replaying import replay_dead_letter
from worker.operations.waiting import cancel_waiting_command
from worker.runtime.exceptions import NotReplayable

__all__ = ["sqlite_by_default"]

HOUR = timedelta(hours=1)
FORGED_HEADERS = {"retry-cause": str(uuid4()), "retry-internal": 1, "retry-attempt": 1}
WAYS = ("queue", "forged headers", "dated", "suspected poison", "dead-letter queue", "as admin")


@pytest.fixture
def notes(database):
    return Notes(database)


def arrive(notes, way, type, body):
    """Let a sender's message reach the consumer in one of the `WAYS`; return the results."""
    properties = {"reply_to": "answers"}
    if way == "as admin":
        notes.restart(allowed_senders=parse_allowed_senders("*=admin"))
        properties["user_id"] = "admin"
    elif way == "dated":
        properties["headers"] = {"x-delay": 60_000, **FORGED_HEADERS}
    elif way != "queue":
        properties["headers"] = FORGED_HEADERS
    item = notes.read(type, body, **properties)
    if way == "dead-letter queue":
        return notes.processor.fail([item]).counts
    notes.deliver(item, is_suspected_poison=way == "suspected poison")
    return notes.run()


def assert_only_refused(notes):
    """Check that the sender got `not-allowed`, and that its dead letter cannot be replayed."""
    (reply,) = notes.replies()
    assert (reply["type"], json.loads(reply["body"])["code"]) == ("CommandFailed", "not-allowed")
    assert notes.published() == []
    (letter,) = notes.letters()
    assert not FORGED_HEADERS.keys() & letter["properties"]["headers"].keys()
    with pytest.raises(NotReplayable):
        replay_dead_letter(notes.component, letter["id"], "ann")


@pytest.mark.parametrize("way", WAYS)
def test_a_sender_cannot_send_an_internal_command(notes, way):
    assert arrive(notes, way, REMIND, {"note_id": str(notes.note_id), "text": "x"}) == {"dead": 1}
    assert_only_refused(notes)
    assert (notes.state(), notes.waiting(), notes.inbox()) == (None, [], {})


def test_an_internal_command_that_looks_like_a_retry_of_a_known_command_is_not_allowed(notes):
    known = notes.sent("known")
    notes.apply(known)
    forged = notes.sent("x", REMIND, known.command_id, headers=FORGED_HEADERS)
    assert notes.apply(forged) == {"dead": 1}
    assert notes.letters()[0]["kind"] == "not-allowed"


@pytest.mark.parametrize(
    ("way", "type"),
    [*((way, WRITE) for way in WAYS), ("queue", REMIND), ("queue", "no.Such"), ("queue", None)],
)
def test_a_sender_cannot_take_the_id_of_a_follow_up_first(notes, way, type):
    cause = notes.cause(notes.remind(), user_id="admin")
    follow_up_id = derive_command_id(cause.command_id, REMIND, 0)
    body = {"command_id": str(follow_up_id), "note_id": str(notes.note_id), "text": "first"}
    assert arrive(notes, way, type, body) == {"dead": 1}
    assert_only_refused(notes)

    notes.deliver(cause)
    assert notes.run() == {"applied": 2}
    assert notes.state() == ("cause reminded", 2)
    assert notes.inbox()[follow_up_id]["status"] == "applied"


@on_both
def test_nor_in_the_batch_of_the_cause_or_by_the_message_id_of_a_malformed_message(notes):
    cause = notes.cause(notes.remind())
    follow_up_id = derive_command_id(cause.command_id, REMIND, 0)
    taker = notes.sent("taken", command_id=follow_up_id)
    malformed = notes.read(WRITE, {"command_id": "none"}, message_id=str(follow_up_id))
    notes.deliver(taker, malformed, cause, taker, malformed)
    assert notes.run() == {"applied": 2, "dead": 4}
    assert notes.state() == ("cause reminded", 2)


@pytest.mark.parametrize("way", WAYS)
def test_an_exact_copy_of_a_waiting_internal_command_gets_no_outcome_and_changes_nothing(
    notes, way
):
    notes.schedule(notes.remind(), after=HOUR)
    (row,) = notes.waiting()
    assert arrive(notes, way, REMIND, json.loads(row["body"])) == {"dead": 1}
    assert_only_refused(notes)
    assert notes.waiting() == [row]

    assert notes.run_later() == {"applied": 1}
    assert len(notes.replies()) == 1


def test_an_exact_copy_of_an_internal_command_that_has_ended_does_not_get_its_outcome(notes):
    notes.schedule(notes.remind("nothing"))
    (row,) = notes.waiting()
    notes.run()
    assert arrive(notes, "forged headers", REMIND, json.loads(row["body"])) == {"dead": 1}
    assert_only_refused(notes)


@pytest.mark.parametrize("way", ["queue", "forged headers", "as admin"])
def test_a_sender_cannot_cancel_an_internal_command(notes, way):
    follow_up_id = notes.schedule(notes.remind(), after=HOUR)
    assert arrive(notes, way, "CancelCommand", {"cancels": str(follow_up_id)}) == {"dead": 1}
    assert_only_refused(notes)
    assert notes.run_later() == {"applied": 1}


@on_both
@pytest.mark.parametrize("way", ["dated", "suspected poison"])
def test_nor_by_a_cancellation_that_has_waited_as_a_row(notes, way):
    follow_up_id = notes.schedule(notes.remind(), after=HOUR)
    arrive(notes, way, "CancelCommand", {"cancels": str(follow_up_id)})
    is_cancellation = retries.c.command_id != follow_up_id
    notes.database.write(
        retries.update().where(is_cancellation).values(due_at=notes.database.now())
    )
    notes.run()
    assert [letter["kind"] for letter in notes.letters()] == ["not-allowed"]
    assert notes.run_later() == {"applied": 1}


def test_nor_in_the_batch_of_its_cause(notes):
    cause = notes.cause(notes.remind())
    follow_up_id = derive_command_id(cause.command_id, REMIND, 0)
    notes.deliver(cause, notes.read("CancelCommand", {"cancels": str(follow_up_id)}))
    assert notes.run() == {"applied": 2, "dead": 1}


def test_nor_while_the_consumer_does_not_know_its_type(notes):
    follow_up_id = notes.schedule(notes.remind(), after=HOUR)
    notes.restart([THING])
    assert arrive(notes, "queue", "CancelCommand", {"cancels": str(follow_up_id)}) == {"dead": 1}
    assert len(notes.waiting()) == 1


def test_a_sender_can_cancel_a_public_follow_up(notes):
    follow_up_id = notes.schedule(notes.write(), after=HOUR)
    assert arrive(notes, "queue", "CancelCommand", {"cancels": str(follow_up_id)}) == {"applied": 1}
    assert notes.waiting() == []


def test_forged_headers_do_not_hide_the_outcome_of_a_public_command(notes):
    command = notes.sent("reject", headers={"x-delay": 60_000, **FORGED_HEADERS})
    notes.apply(command)
    assert notes.run_later() == {"rejected": 1}
    assert notes.published() == ["CommandRejected"]
    assert "cause_id" not in notes.inbox()[command.command_id]["outcome"]


# Outcomes


@pytest.mark.parametrize(
    ("text", "status", "outcome", "kinds"),
    [
        ("nothing", "applied", "CommandAccepted", []),
        ("reject", "failed", "CommandFailed", ["rejected"]),
        ("fail", "failed", "CommandFailed", ["failed"]),
    ],
)
def test_the_outcome_of_an_internal_command_is_stored_but_not_published(
    notes, text, status, outcome, kinds
):
    notes.restart(max_attempts=2)
    follow_up_id = notes.schedule(notes.remind(text))
    notes.run()
    notes.run_later()

    assert (notes.outbox(), notes.waiting()) == ([], [])
    entry = notes.inbox()[follow_up_id]
    assert (entry["status"], entry["outcome"]["type"]) == (status, outcome)
    assert entry["outcome"]["aggregate_id"] == str(notes.note_id)
    assert [letter["kind"] for letter in notes.letters()] == kinds


def test_an_internal_command_that_an_operator_cancels_publishes_nothing(notes):
    follow_up_id = notes.schedule(notes.remind(), after=HOUR)
    assert cancel_waiting_command(notes.component, follow_up_id)
    assert (notes.outbox(), notes.waiting()) == ([], [])
    assert notes.letters()[0]["kind"] == "cancelled"


def test_an_internal_command_of_an_unknown_type_is_retried_and_then_publishes_nothing(notes):
    notes.schedule(notes.remind())
    notes.restart([THING], max_attempts=2)
    assert notes.run() == {"retrying": 1}
    assert notes.run_later() == {"failed": 1}
    assert notes.letters()[0]["kind"] == "unknown-type"
    assert notes.outbox() == []


@on_both
def test_an_internal_command_that_crashes_its_processes_publishes_nothing(notes):
    notes.schedule(notes.remind())
    notes.database.write(retries.update().values(starts=3))
    assert notes.run() == {"failed": 1}
    assert notes.letters()[0]["kind"] == "crash"
    assert notes.outbox() == []


@on_both
def test_a_rejected_internal_command_can_be_replayed_whoever_may_send_commands(notes):
    follow_up_id = notes.schedule(notes.remind("reject"))
    notes.run()
    (letter,) = notes.letters()
    assert letter["reason"] == "not-now: Not now."

    del notes.scripts["reject"]
    notes.restart(allowed_senders=parse_allowed_senders("*=admin"))
    assert replay_dead_letter(notes.component, letter["id"], "ann") == follow_up_id
    assert notes.run() == {"applied": 1}
    assert notes.published() == ["note.Written"]
    assert "cause_id" in notes.inbox()[follow_up_id]["outcome"]
