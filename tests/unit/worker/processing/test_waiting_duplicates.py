"""Copies of a waiting command, and the replies that their senders get."""

import json
from uuid import uuid4

import pytest
from sqlalchemy import event

from persistence.engine.database import Database
from persistence.tables import outbox, retries
from tests.support.batch_harness import BatchHarness, copy, failing, waiting
from tests.support.component import rows
from tests.support.messages import UPDATE, read, update


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_copy_in_the_batch_in_which_a_command_begins_to_wait_is_a_duplicate(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"))
    own = copy(received, headers={"retry-attempt": 2})
    assert harness.apply(received, received, own) == {"retrying": 1, "duplicate": 2}
    assert len(rows(harness.database, retries)) == 1


@pytest.mark.parametrize("settle", ["apply", "fail"])
@pytest.mark.parametrize("headers", [{}, {"retry-attempt": 2}, {"retry-attempt": "2"}], ids=str)
def test_a_copy_of_a_waiting_command_changes_nothing(harness, settle, headers):
    received = waiting(harness)
    before = rows(harness.database, retries)
    copies = [copy(received, headers=headers)]
    assert getattr(harness.processor, settle)(copies).counts == {"duplicate": 1}
    assert rows(harness.database, retries) == before
    assert (harness.value(received.command.thing_id), harness.status(received)) == (
        (None, 1),
        "retrying",
    )


def test_other_content_with_the_number_of_the_attempt_is_a_dead_letter(harness):
    received = waiting(harness)
    before = rows(harness.database, retries)
    content = {**json.loads(received.message.body), "value": "mine"}
    assert harness.apply(read(UPDATE, content, headers={"retry-attempt": 2})) == {"dead": 1}
    assert (harness.status(received), rows(harness.database, retries)) == ("retrying", before)


def told(harness: BatchHarness) -> list[tuple[str, str | None]]:
    """Return (reply_to, correlation_id) of each reply."""
    return [
        (row["reply_to"], row["correlation_id"])
        for row in rows(harness.database, outbox)
        if row["reply_to"]
    ]


def test_everybody_who_asks_hears_how_a_waiting_command_ends(database):
    harness = BatchHarness(database)
    received = waiting(harness, reply_to="sender", correlation_id="1")
    harness.apply(copy(received, reply_to="another", correlation_id="1"))
    harness.apply(copy(received, reply_to="sender", correlation_id="2"))
    harness.sabotage(failing("bug"))
    harness.apply(harness.next_attempt())
    assert harness.sent() == []
    harness.sabotage(failing())
    harness.apply(harness.next_attempt())
    assert told(harness) == [("sender", "1"), ("another", "1"), ("sender", "2")]
    assert {type for _, type in harness.sent()} == {"thing.Updated"}


def test_who_asks_again_hears_once(harness):
    received = waiting(harness, reply_to="sender", correlation_id="1")
    another = copy(received, reply_to="another", correlation_id="1")
    harness.apply(received, another, another)
    harness.apply(received, another)
    harness.apply(harness.next_attempt())
    assert told(harness) == [("sender", "1"), ("another", "1")]


def test_who_asks_in_the_batch_in_which_a_command_begins_to_wait_hears_how_it_ends(harness):
    received = read(UPDATE, update(harness.thing(), "bug"), reply_to="sender", correlation_id="1")
    harness.sabotage(failing("bug"))
    another = copy(received, reply_to="another", correlation_id="1")
    assert harness.apply(received, another) == {"retrying": 1, "duplicate": 1}
    harness.sabotage(failing())
    harness.apply(harness.next_attempt())
    assert told(harness) == [("sender", "1"), ("another", "1")]


@pytest.mark.parametrize("is_first", [False, True])
def test_who_asks_in_the_batch_that_ends_the_command_hears_how_it_ends(harness, is_first):
    received = waiting(harness, reply_to="sender", correlation_id="1")
    batch = [harness.next_attempt(), copy(received, reply_to="another", correlation_id="1")]
    assert harness.apply(*(batch[::-1] if is_first else batch)) == {"applied": 1, "duplicate": 1}
    assert told(harness) == [("sender", "1"), ("another", "1")]


def test_all_who_ask_hear_that_the_command_was_cancelled(harness):
    received = waiting(harness, reply_to="sender", correlation_id="1")
    harness.apply(copy(received, reply_to="another", correlation_id="1"))
    wish = {"command_id": str(uuid4()), "cancels": str(received.command_id)}
    assert harness.apply(read("CancelCommand", wish)) == {"applied": 1}
    assert told(harness) == [("sender", "1"), ("another", "1")]
    assert [body.get("code") for body in harness.bodies()] == [*["cancelled"] * 3, None]


def test_ten_hear_of_it_besides_the_first_and_further_ones_cost_no_write(harness):
    received = waiting(harness, reply_to="sender", correlation_id="0")
    askers = [copy(received, reply_to="sender", correlation_id=f"{i}") for i in range(50)]
    harness.apply(*askers[:11])
    before = rows(harness.database, retries)
    asked: list[str] = []
    event.listen(harness.database.engine, "before_cursor_execute", lambda *a: asked.append(a[2]))
    while askers:  # a batch ends when its time is over
        del askers[: harness.apply(*askers)["duplicate"]]
    assert [each for each in asked if each.startswith(("INSERT", "UPDATE", "DELETE"))] == []
    assert rows(harness.database, retries) == before
    harness.apply(harness.next_attempt())
    assert told(harness) == [("sender", f"{i}") for i in range(11)]
