"""Messages that are no valid commands: their dead letters and their outcomes."""

import json
from uuid import uuid4

import pytest
from pika import BasicProperties

from persistence.engine.database import Database
from persistence.stored_messages import OutgoingMessage
from persistence.tables import dead_letters, inbox, outbox
from tests.support.batch_harness import BatchHarness
from tests.support.component import rows
from tests.support.messages import CREATE, MAX_BYTES, UPDATE, codec, create, read, update
from worker.amqp import wire
from worker.amqp.wire import amqp_properties_for_outbox_message
from worker.processing.decoding import CommandDecoder, DecodedMessage


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


@pytest.mark.parametrize(
    ("type", "body", "kind"),
    [
        (CREATE, b"{", "malformed"),
        (CREATE, b"\xff", "malformed"),
        ("thing.Explode", {}, "unknown-type"),
        (None, {}, "unknown-type"),
        (CREATE, {}, "invalid"),
        (CREATE, b" " * 10_001 + b"{}", "too-large"),
    ],
)
def test_what_cannot_be_identified_becomes_a_dead_letter_and_nothing_else(
    harness, type, body, kind
):
    assert harness.apply(read(type, body)) == {"dead": 1}
    assert harness.letter().kind == kind
    assert (harness.sent(), rows(harness.database, inbox)) == ([], [])


def test_what_can_be_identified_is_announced_as_failed(harness):
    received = read(UPDATE, update(uuid4(), 7))
    assert harness.apply(received) == {"failed": 1}
    (body,) = harness.bodies()
    assert (body["code"], body["reason"]) == ("invalid", "value: Not a valid string.")
    assert body["command_id"] == str(received.command_id)


def test_a_failure_is_sent_to_who_asked(harness):
    harness.apply(read(UPDATE, update(uuid4(), 7), reply_to="sender"))
    assert harness.sent() == [(None, "CommandFailed"), ("sender", "CommandFailed")]


def test_a_failed_command_is_in_the_inbox(harness):
    received = read(UPDATE, update(uuid4(), 7))
    harness.apply(received)
    assert harness.status(received) == "failed"


def test_a_dead_letter_keeps_what_came(harness):
    content = update(uuid4(), 7)
    harness.apply(read(UPDATE, content, reply_to="r", headers={"tenant": 7, "x-death": 1}))
    letter = harness.letter()
    assert json.loads(letter.body) == content
    assert letter.properties == {"type": UPDATE, "reply_to": "r", "headers": {"tenant": 7}}
    assert (letter.type, str(letter.command_id)) == (UPDATE, content["command_id"])


def test_a_dead_letter_names_the_wrong_fields(harness):
    harness.apply(read(UPDATE, update(uuid4(), 7)))
    assert harness.letter().errors == {"value": ["Not a valid string."]}


@pytest.mark.parametrize("body", [b"{", b"[]", b'{"command_id": "order-4711"}'])
def test_who_asks_is_told_of_a_message_without_command_id(harness, body):
    harness.apply(read(CREATE, body, reply_to="sender", correlation_id="c"))
    (reply,) = rows(harness.database, outbox)
    content = json.loads(reply["body"])
    assert (reply["reply_to"], reply["type"]) == ("sender", "CommandFailed")
    assert (content["command_id"], content["reason"]) == (None, harness.letter().reason)
    assert (reply["correlation_id"], reply["headers"]) == ("c", {"schema-version": 1})


def test_such_an_answer_is_correlated_by_the_message_id_where_there_is_nothing_else(harness):
    harness.apply(read(CREATE, b"{", reply_to="sender", message_id="their own"))
    assert rows(harness.database, outbox)[0]["correlation_id"] == "their own"


def test_who_asks_is_told_of_another_command_of_the_same_id(harness):
    content = update(harness.thing(), "blue")
    harness.apply(read(UPDATE, content))
    harness.forget(outbox)
    harness.apply(read(UPDATE, {**content, "value": "green"}, reply_to="sender"))
    (reply,) = harness.bodies()
    assert (reply["code"], reply["command_id"]) == ("command-id-reused", content["command_id"])


@pytest.mark.parametrize("queue", ["tests.commands", "tests.commands.dead"])
def test_nobody_has_answers_sent_to_our_own_queues(harness, queue):
    content = create()
    harness.apply(read(CREATE, content, reply_to=queue))
    harness.apply(read(CREATE, content, reply_to=queue))
    harness.apply(read(UPDATE, {**content, "value": "x"}, reply_to=queue))
    harness.apply(read(CREATE, b"{", reply_to=queue))
    assert harness.sent() == [(None, "thing.Created")]


def outcome_of(harness: BatchHarness, *received: DecodedMessage) -> DecodedMessage:
    """Return the last outcome as it comes to a queue that somebody named as `reply_to`."""
    harness.apply(*received)
    row = rows(harness.database, outbox)[-1]
    outgoing = OutgoingMessage(**{name: row[name] for name in OutgoingMessage._fields})
    harness.forget(outbox)
    encoded = b"".join(amqp_properties_for_outbox_message(outgoing, "other").encode())
    arrived = wire.message_from_pika(BasicProperties().decode(encoded), outgoing.body.encode())
    return CommandDecoder(codec(), MAX_BYTES).decode(arrived)


@pytest.mark.parametrize(
    ("type", "body"),
    [(CREATE, create()), (UPDATE, update(uuid4())), (UPDATE, update(uuid4(), 7)), (CREATE, b"{")],
    ids=["applied", "rejected", "failed", "unidentified"],
)
@pytest.mark.parametrize("settle", ["apply", "fail"])
def test_an_outcome_that_comes_to_a_command_queue_ends_quietly(harness, type, body, settle):
    outcome = outcome_of(harness, read(type, body, reply_to="another.commands"))
    harness.forget(dead_letters)
    before = rows(harness.database, inbox)
    assert getattr(harness.processor, settle)([outcome]).counts == {"ignored": 1}
    assert (harness.sent(), rows(harness.database, dead_letters)) == ([], [])
    assert rows(harness.database, inbox) == before


def test_an_unreadable_message_costs_its_neighbours_nothing(harness):
    thing_id = harness.thing()
    harness.apply(read(UPDATE, b"{"), read(UPDATE, update(thing_id, "blue")))
    assert harness.value(thing_id) == ("blue", 2)


@pytest.mark.parametrize("name", ["\0", "\ud800", "a\0b\udfff"])
def test_a_field_name_that_cannot_be_stored_still_makes_a_dead_letter(database, name):
    harness = BatchHarness(database)
    assert harness.apply(read(CREATE, create(**{name: 1}))) == {"failed": 1}
    assert harness.letter().kind == "invalid"


@pytest.mark.parametrize("type", ["\0", b"\xff", "x" * 255])
def test_a_type_that_cannot_be_stored_still_makes_a_dead_letter(database, type):
    harness = BatchHarness(database)
    assert harness.apply(read(type, create())) == {"failed": 1}
    assert harness.letter().kind == "unknown-type"


def test_properties_that_cannot_be_stored_do_no_harm(database):
    harness = BatchHarness(database)
    odd = {"correlation_id": "a\0b", "headers": {"a\0b": "\0", "tracestate": "\0"}}
    assert harness.apply(read(CREATE, create(), **odd)) == {"applied": 1}
