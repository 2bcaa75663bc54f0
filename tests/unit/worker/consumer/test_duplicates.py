"""Commands whose `command_id` the inbox already knows."""

import json
from uuid import uuid4

import pytest
from sqlalchemy import event

from persistence.engine.database import Database
from persistence.messages.inbox import inbox
from persistence.messages.outbox import outbox
from tests.support.batch_harness import BatchHarness
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update


@pytest.fixture
def world(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_duplicate_changes_nothing(world):
    thing_id = world.thing()
    received = read(UPDATE, update(thing_id, "blue"))
    world.apply(received)
    world.apply(read(UPDATE, update(thing_id, "green")))
    assert world.apply(received) == {"duplicate": 1}
    assert world.value(thing_id) == ("green", 3)


def test_a_duplicate_that_does_not_ask_gets_no_answer(world):
    received = read(CREATE, create())
    world.apply(received)
    world.forget(outbox)
    world.apply(received)
    assert world.sent() == []


def test_outcomes_are_read_only_of_duplicates_that_ask_for_them(world):
    contents = [create() for _ in range(3)]
    world.apply(*(read(CREATE, content) for content in contents))
    asked: list[str] = []
    event.listen(world.database.engine, "before_cursor_execute", lambda *a: asked.append(a[2]))
    world.apply(*(read(CREATE, content) for content in contents))
    assert [statement for statement in asked if "outcome" in statement] == []
    world.apply(
        *(read(CREATE, c, reply_to=to) for c, to in zip(contents, ("a", None, None), strict=True))
    )
    assert len([statement for statement in asked if "outcome" in statement]) == 1


@pytest.mark.parametrize("spell", [str.lower, str.upper])
def test_a_duplicate_that_asks_gets_the_stored_outcome(world, spell):
    content = create()
    world.apply(read(CREATE, content))
    (event,) = rows(world.database, outbox)
    world.forget(outbox)
    again = {name: spell(value) for name, value in content.items()}
    world.apply(read(CREATE, again, reply_to="sender"))
    (reply,) = rows(world.database, outbox)
    assert (reply["reply_to"], reply["message_id"], reply["body"], reply["headers"]) == (
        "sender",
        event["message_id"],
        event["body"],
        event["headers"],
    )


def test_who_asks_again_finds_the_outcome_by_his_own_correlation_id(world):
    content = create()
    world.apply(read(CREATE, content, reply_to="sender", correlation_id="first"))
    world.apply(read(CREATE, content, reply_to="sender", correlation_id="second"))
    world.apply(read(CREATE, content, reply_to="sender"))
    replies = [row["correlation_id"] for row in rows(world.database, outbox) if row["reply_to"]]
    assert replies == ["first", "second", "first"]


def test_an_outcome_of_which_a_newer_release_has_stored_more_is_sent_again(world):
    content = create()
    received = read(CREATE, content, reply_to="sender")
    world.apply(received)
    (_, reply) = rows(world.database, outbox)
    more = {**world.known(received)["outcome"], "priority": 5}
    with world.database.engine.begin() as connection:
        connection.execute(inbox.update().values(outcome=more))
    world.forget(outbox)
    world.apply(received)
    (again,) = rows(world.database, outbox)
    assert {**again, "id": reply["id"]} == reply


@pytest.mark.parametrize(
    ("body", "ending"),
    [(update(uuid4()), "CommandRejected"), (update(uuid4(), 7), "CommandFailed")],
)
def test_a_duplicate_of_a_command_that_ended_badly_gets_the_stored_outcome(world, body, ending):
    world.apply(read(UPDATE, body))
    world.forget(outbox)
    assert world.apply(read(UPDATE, body, reply_to="sender")) == {"duplicate": 1}
    assert world.sent() == [("sender", ending)]


def test_a_rejected_command_is_not_tried_again(world):
    content = update(thing_id := uuid4(), "blue")
    world.apply(read(UPDATE, content))
    world.apply(read(CREATE, create(thing_id)))
    world.apply(read(UPDATE, content))
    assert world.value(thing_id) == (None, 1)


def test_a_bad_message_with_the_content_of_an_applied_command_is_a_dead_letter(world):
    content = create()
    applied = read(CREATE, content)
    world.apply(applied)
    world.forget(outbox)
    assert world.apply(read(CREATE, content, content_encoding="gzip")) == {"dead": 1}
    assert world.letter().kind == "malformed"
    assert (world.status(applied), world.sent()) == ("applied", [])


def test_a_bad_message_under_a_known_id_names_the_wrong_fields(world):
    content = create()
    world.apply(read(CREATE, content))
    world.apply(read(CREATE, {**content, "foo": 1}))
    assert world.letter().errors == {"foo": ["Unknown field."]}


def test_a_bad_message_that_comes_again_adds_nothing(world):
    bad = read(CREATE, create(), content_encoding="gzip")
    world.apply(bad)
    assert world.apply(bad) == {"duplicate": 1}
    assert world.letter().kind == "malformed"


def test_a_duplicate_in_the_same_batch_changes_nothing(world):
    received = read(UPDATE, update(world.thing(), "blue"))
    assert world.apply(received, received) == {"applied": 1, "duplicate": 1}


def test_a_duplicate_with_another_timestamp_is_a_duplicate(world):
    content = create()
    world.apply(read(CREATE, content))
    again = {**content, "timestamp": "2026-01-02T03:04:05Z"}
    assert world.apply(read(CREATE, again)) == {"duplicate": 1}


def test_a_duplicate_leaves_the_inbox_as_it_is(world):
    received = read(CREATE, create())
    world.apply(received)
    before = world.known(received)
    world.apply(received)
    assert world.known(received) == before


def test_another_command_of_the_same_id_is_a_dead_letter(world):
    content = update(world.thing(), "blue")
    world.apply(read(UPDATE, content))
    assert world.apply(read(UPDATE, {**content, "value": "green"})) == {"dead": 1}
    assert world.letter().kind == "command-id-reused"


def test_another_command_of_the_same_id_changes_nothing(world):
    content = update(thing_id := world.thing(), "blue")
    world.apply(read(UPDATE, content))
    world.apply(read(UPDATE, {**content, "value": "green"}))
    assert world.value(thing_id) == ("blue", 2)


def test_another_command_of_the_same_id_leaves_the_first_outcome(world):
    received = read(UPDATE, update(world.thing(), "blue"))
    world.apply(received)
    before = world.known(received)
    world.forget(outbox)
    content = json.loads(received.message.body)
    world.apply(read(UPDATE, {**content, "value": "green"}, reply_to="sender"))
    assert (world.known(received), world.sent()) == (before, [("sender", "CommandFailed")])


def test_an_unreadable_message_with_a_known_id_is_a_dead_letter_of_its_own_kind(world):
    content = update(world.thing(), "blue")
    received = read(UPDATE, content)
    world.apply(received)
    world.forget(outbox)
    assert world.apply(read(UPDATE, {**content, "value": 7})) == {"dead": 1}
    assert (world.letter().kind, world.status(received), world.sent()) == ("invalid", "applied", [])
