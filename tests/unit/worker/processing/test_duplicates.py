"""Commands whose `command_id` the inbox already knows."""

import json
from uuid import uuid4

import pytest
from sqlalchemy import event

from persistence.engine.database import Database
from persistence.tables import inbox, outbox
from tests.support.batch_harness import BatchHarness
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_duplicate_changes_nothing(harness):
    thing_id = harness.thing()
    received = read(UPDATE, update(thing_id, "blue"))
    harness.apply(received)
    harness.apply(read(UPDATE, update(thing_id, "green")))
    assert harness.apply(received) == {"duplicate": 1}
    assert harness.value(thing_id) == ("green", 3)


def test_a_duplicate_that_does_not_ask_gets_no_answer(harness):
    received = read(CREATE, create())
    harness.apply(received)
    harness.forget(outbox)
    harness.apply(received)
    assert harness.sent() == []


def test_outcomes_are_read_only_of_duplicates_that_ask_for_them(harness):
    contents = [create() for _ in range(3)]
    harness.apply(*(read(CREATE, content) for content in contents))
    asked: list[str] = []
    event.listen(harness.database.engine, "before_cursor_execute", lambda *a: asked.append(a[2]))
    harness.apply(*(read(CREATE, content) for content in contents))
    assert [statement for statement in asked if "outcome" in statement] == []
    harness.apply(
        *(read(CREATE, c, reply_to=to) for c, to in zip(contents, ("a", None, None), strict=True))
    )
    assert len([statement for statement in asked if "outcome" in statement]) == 1


@pytest.mark.parametrize("spell", [str.lower, str.upper])
def test_a_duplicate_that_asks_gets_the_stored_outcome(harness, spell):
    content = create()
    harness.apply(read(CREATE, content))
    (event,) = rows(harness.database, outbox)
    harness.forget(outbox)
    again = {name: spell(value) for name, value in content.items()}
    harness.apply(read(CREATE, again, reply_to="sender"))
    (reply,) = rows(harness.database, outbox)
    assert (reply["reply_to"], reply["message_id"], reply["body"], reply["headers"]) == (
        "sender",
        event["message_id"],
        event["body"],
        event["headers"],
    )


def test_who_asks_again_finds_the_outcome_by_his_own_correlation_id(harness):
    content = create()
    harness.apply(read(CREATE, content, reply_to="sender", correlation_id="first"))
    harness.apply(read(CREATE, content, reply_to="sender", correlation_id="second"))
    harness.apply(read(CREATE, content, reply_to="sender"))
    replies = [row["correlation_id"] for row in rows(harness.database, outbox) if row["reply_to"]]
    assert replies == ["first", "second", "first"]


def test_an_outcome_of_which_a_newer_release_has_stored_more_is_sent_again(harness):
    content = create()
    received = read(CREATE, content, reply_to="sender")
    harness.apply(received)
    (_, reply) = rows(harness.database, outbox)
    more = {**harness.known(received)["outcome"], "priority": 5}
    with harness.database.engine.begin() as connection:
        connection.execute(inbox.update().values(outcome=more))
    harness.forget(outbox)
    harness.apply(received)
    (again,) = rows(harness.database, outbox)
    assert {**again, "id": reply["id"]} == reply


@pytest.mark.parametrize(
    ("body", "ending"),
    [(update(uuid4()), "CommandRejected"), (update(uuid4(), 7), "CommandFailed")],
)
def test_a_duplicate_of_a_command_that_ended_badly_gets_the_stored_outcome(harness, body, ending):
    harness.apply(read(UPDATE, body))
    harness.forget(outbox)
    assert harness.apply(read(UPDATE, body, reply_to="sender")) == {"duplicate": 1}
    assert harness.sent() == [("sender", ending)]


def test_a_rejected_command_is_not_tried_again(harness):
    content = update(thing_id := uuid4(), "blue")
    harness.apply(read(UPDATE, content))
    harness.apply(read(CREATE, create(thing_id)))
    harness.apply(read(UPDATE, content))
    assert harness.value(thing_id) == (None, 1)


def test_a_bad_message_with_the_content_of_an_applied_command_is_a_dead_letter(harness):
    content = create()
    applied = read(CREATE, content)
    harness.apply(applied)
    harness.forget(outbox)
    assert harness.apply(read(CREATE, content, content_encoding="gzip")) == {"dead": 1}
    assert harness.letter().kind == "malformed"
    assert (harness.status(applied), harness.sent()) == ("applied", [])


def test_a_bad_message_under_a_known_id_names_the_wrong_fields(harness):
    content = create()
    harness.apply(read(CREATE, content))
    harness.apply(read(CREATE, {**content, "foo": 1}))
    assert harness.letter().errors == {"foo": ["Unknown field."]}


def test_a_bad_message_that_comes_again_adds_nothing(harness):
    bad = read(CREATE, create(), content_encoding="gzip")
    harness.apply(bad)
    assert harness.apply(bad) == {"duplicate": 1}
    assert harness.letter().kind == "malformed"


def test_a_duplicate_in_the_same_batch_changes_nothing(harness):
    received = read(UPDATE, update(harness.thing(), "blue"))
    assert harness.apply(received, received) == {"applied": 1, "duplicate": 1}


def test_a_duplicate_with_another_timestamp_is_a_duplicate(harness):
    content = create()
    harness.apply(read(CREATE, content))
    again = {**content, "timestamp": "2026-01-02T03:04:05Z"}
    assert harness.apply(read(CREATE, again)) == {"duplicate": 1}


def test_a_duplicate_leaves_the_inbox_as_it_is(harness):
    received = read(CREATE, create())
    harness.apply(received)
    before = harness.known(received)
    harness.apply(received)
    assert harness.known(received) == before


def test_another_command_of_the_same_id_is_a_dead_letter(harness):
    content = update(harness.thing(), "blue")
    harness.apply(read(UPDATE, content))
    assert harness.apply(read(UPDATE, {**content, "value": "green"})) == {"dead": 1}
    assert harness.letter().kind == "command-id-reused"


def test_another_command_of_the_same_id_changes_nothing(harness):
    content = update(thing_id := harness.thing(), "blue")
    harness.apply(read(UPDATE, content))
    harness.apply(read(UPDATE, {**content, "value": "green"}))
    assert harness.value(thing_id) == ("blue", 2)


def test_another_command_of_the_same_id_leaves_the_first_outcome(harness):
    received = read(UPDATE, update(harness.thing(), "blue"))
    harness.apply(received)
    before = harness.known(received)
    harness.forget(outbox)
    content = json.loads(received.message.body)
    harness.apply(read(UPDATE, {**content, "value": "green"}, reply_to="sender"))
    assert (harness.known(received), harness.sent()) == (before, [("sender", "CommandFailed")])


def test_an_unreadable_message_with_a_known_id_is_a_dead_letter_of_its_own_kind(harness):
    content = update(harness.thing(), "blue")
    received = read(UPDATE, content)
    harness.apply(received)
    harness.forget(outbox)
    assert harness.apply(read(UPDATE, {**content, "value": 7})) == {"dead": 1}
    assert (harness.letter().kind, harness.status(received), harness.sent()) == (
        "invalid",
        "applied",
        [],
    )
