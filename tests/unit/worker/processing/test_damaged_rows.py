"""Waiting commands whose row is missing, left over or damaged."""

from typing import Any

import pytest

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.tables import retries
from persistence.waiting.kinds import NewWaitingCommand, Reason
from tests.support.batch_harness import BatchHarness, copy, waiting
from tests.support.component import rows
from tests.support.messages import UPDATE, read, update
from tests.support.retrying import LONG_AGO, read_due


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def change(harness: BatchHarness, **values: Any) -> None:
    """Change the one row that waits."""
    with harness.database.engine.begin() as connection:
        assert connection.execute(retries.update().values(values)).rowcount == 1


@pytest.mark.parametrize("settle", ["apply", "fail"])
@pytest.mark.parametrize("headers", [{}, {"retry-attempt": 2}], ids=str)
def test_a_copy_brings_back_a_row_that_an_older_release_has_deleted(harness, settle, headers):
    received = waiting(harness, reply_to="sender")
    harness.forget(retries)
    copies = [copy(received, reply_to="sender", headers=headers)] * 2
    assert getattr(harness.processor, settle)(copies).counts == {"duplicate": 2}
    assert harness.apply(harness.next_attempt()) == {"applied": 1}
    assert harness.sent() == [(None, "thing.Updated"), ("sender", "thing.Updated")]
    assert rows(harness.database, retries) == []


def test_a_row_that_is_brought_back_is_not_overtaken(harness):
    received = waiting(harness)
    harness.forget(retries)
    later = read(UPDATE, update(received.command.thing_id, "later"))
    assert harness.apply(copy(received), later) == {"duplicate": 1, "retrying": 1}
    assert harness.apply(*read_due(harness.database)) == {"applied": 2}
    assert harness.value(received.command.thing_id) == ("later", 3)


def test_a_row_of_an_attempt_that_is_not_awaited_is_deleted(harness):
    received = waiting(harness)
    stray = received.message.to_stored_command(**{"retry-attempt": 1})
    with Batch(harness.database, "tests") as batch:
        batch.waiting.append_at(
            NewWaitingCommand(stray, received.command_id, 1), None, LONG_AGO, Reason.ATTEMPT
        )
        batch.commit()
    assert harness.apply(*read_due(harness.database)) == {"duplicate": 1}
    assert [row["attempt"] for row in rows(harness.database, retries)] == [2]


def test_a_row_that_names_no_command_and_cannot_be_read_is_a_dead_letter(harness):
    waiting(harness)
    change(harness, command_id=None, attempt=None, body=b"{")
    assert harness.apply(harness.next_attempt()) == {"dead": 1}
    assert (harness.letter().kind, rows(harness.database, retries)) == ("malformed", [])


@pytest.mark.parametrize(
    "damage",
    [
        {"body": b"{"},
        {"body": b""},
        {"properties": {}},
        {"properties": []},
        {"properties": "text"},
    ],
    ids=str,
)
def test_a_damaged_message_in_a_row_ends_the_command_that_the_row_names(harness, damage):
    received = waiting(harness)
    change(harness, **damage)
    assert harness.apply(harness.next_attempt()) == {"failed": 1}
    assert harness.letter().command_id == received.command_id
    assert (harness.status(received), rows(harness.database, retries)) == ("failed", [])
    assert harness.apply(received) == {"duplicate": 1}


def test_a_row_with_a_damaged_type_fails_after_its_last_attempt(harness):
    received = waiting(harness)
    change(harness, properties={"type": 7, "headers": {"n": 2**70}})
    assert harness.apply(harness.next_attempt()) == {"retrying": 1}
    assert harness.apply(harness.next_attempt()) == {"failed": 1}
    assert harness.letter().command_id == received.command_id
    assert (harness.status(received), rows(harness.database, retries)) == ("failed", [])
    assert harness.apply(received) == {"duplicate": 1}
