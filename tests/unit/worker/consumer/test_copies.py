"""Copies of a waiting command, and the replies that their senders get."""

import json
from uuid import uuid4

import pytest
from sqlalchemy import event

from persistence.engine.database import Database
from persistence.messages.outbox import outbox
from persistence.tables import retries
from tests.support.batch_harness import BatchHarness, copy, failing, waiting
from tests.support.component import rows
from tests.support.messages import UPDATE, read, update


@pytest.fixture
def world(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_copy_in_the_batch_in_which_a_command_begins_to_wait_is_a_duplicate(world):
    received = read(UPDATE, update(world.thing(), "bug"))
    world.sabotage(failing("bug"))
    own = copy(received, headers={"retry-attempt": 2})
    assert world.apply(received, received, own) == {"retrying": 1, "duplicate": 2}
    assert len(rows(world.database, retries)) == 1


@pytest.mark.parametrize("settle", ["apply", "fail"])
@pytest.mark.parametrize("headers", [{}, {"retry-attempt": 2}, {"retry-attempt": "2"}], ids=str)
def test_a_copy_of_a_waiting_command_changes_nothing(world, settle, headers):
    received = waiting(world)
    before = rows(world.database, retries)
    copies = [copy(received, headers=headers)]
    assert getattr(world.processor, settle)(copies) == {"duplicate": 1}
    assert rows(world.database, retries) == before
    assert (world.value(received.command.thing_id), world.status(received)) == (
        (None, 1),
        "retrying",
    )


def test_other_content_with_the_number_of_the_attempt_is_a_dead_letter(world):
    received = waiting(world)
    before = rows(world.database, retries)
    content = {**json.loads(received.message.body), "value": "mine"}
    assert world.apply(read(UPDATE, content, headers={"retry-attempt": 2})) == {"dead": 1}
    assert (world.status(received), rows(world.database, retries)) == ("retrying", before)


def told(world: BatchHarness) -> list[tuple[str, str | None]]:
    """Return (reply_to, correlation_id) of each reply."""
    return [
        (row["reply_to"], row["correlation_id"])
        for row in rows(world.database, outbox)
        if row["reply_to"]
    ]


def test_everybody_who_asks_hears_how_a_waiting_command_ends(database):
    world = BatchHarness(database)
    received = waiting(world, reply_to="sender", correlation_id="1")
    world.apply(copy(received, reply_to="another", correlation_id="1"))
    world.apply(copy(received, reply_to="sender", correlation_id="2"))
    world.sabotage(failing("bug"))
    world.apply(world.next_attempt())
    assert world.sent() == []
    world.sabotage(failing())
    world.apply(world.next_attempt())
    assert told(world) == [("sender", "1"), ("another", "1"), ("sender", "2")]
    assert {type for _, type in world.sent()} == {"thing.Updated"}


def test_who_asks_again_hears_once(world):
    received = waiting(world, reply_to="sender", correlation_id="1")
    another = copy(received, reply_to="another", correlation_id="1")
    world.apply(received, another, another)
    world.apply(received, another)
    world.apply(world.next_attempt())
    assert told(world) == [("sender", "1"), ("another", "1")]


def test_who_asks_in_the_batch_in_which_a_command_begins_to_wait_hears_how_it_ends(world):
    received = read(UPDATE, update(world.thing(), "bug"), reply_to="sender", correlation_id="1")
    world.sabotage(failing("bug"))
    another = copy(received, reply_to="another", correlation_id="1")
    assert world.apply(received, another) == {"retrying": 1, "duplicate": 1}
    world.sabotage(failing())
    world.apply(world.next_attempt())
    assert told(world) == [("sender", "1"), ("another", "1")]


@pytest.mark.parametrize("is_first", [False, True])
def test_who_asks_in_the_batch_that_ends_the_command_hears_how_it_ends(world, is_first):
    received = waiting(world, reply_to="sender", correlation_id="1")
    batch = [world.next_attempt(), copy(received, reply_to="another", correlation_id="1")]
    assert world.apply(*(batch[::-1] if is_first else batch)) == {"applied": 1, "duplicate": 1}
    assert told(world) == [("sender", "1"), ("another", "1")]


def test_all_who_ask_hear_that_the_command_was_cancelled(world):
    received = waiting(world, reply_to="sender", correlation_id="1")
    world.apply(copy(received, reply_to="another", correlation_id="1"))
    wish = {"command_id": str(uuid4()), "cancels": str(received.command_id)}
    assert world.apply(read("CancelCommand", wish)) == {"applied": 1}
    assert told(world) == [("sender", "1"), ("another", "1")]
    assert [body.get("code") for body in world.bodies()] == [*["cancelled"] * 3, None]


@pytest.mark.slow
def test_ten_hear_of_it_besides_the_first_and_thousands_more_cost_no_write(world):
    received = waiting(world, reply_to="sender", correlation_id="0")
    askers = [copy(received, reply_to="sender", correlation_id=f"{i}") for i in range(3000)]
    world.apply(*askers[:11])
    before = rows(world.database, retries)
    asked: list[str] = []
    event.listen(world.database.engine, "before_cursor_execute", lambda *a: asked.append(a[2]))
    while askers:  # a batch ends when its time is over
        del askers[: world.apply(*askers)["duplicate"]]
    assert [each for each in asked if each.startswith(("INSERT", "UPDATE", "DELETE"))] == []
    assert rows(world.database, retries) == before
    world.apply(world.next_attempt())
    assert told(world) == [("sender", f"{i}") for i in range(11)]
