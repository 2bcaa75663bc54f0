"""What a command leaves behind that the domain rejects."""

from uuid import uuid4

import pytest

from domain.messages import Command
from persistence.engine.database import Database
from persistence.tables import dead_letters
from tests.support.batch_harness import BatchHarness, NotToday
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_refused_command_is_rejected(harness):
    assert harness.apply(read(UPDATE, update(uuid4()))) == {"rejected": 1}


def test_a_rejection_is_announced_with_code_and_reason(harness):
    received = read(UPDATE, update(thing_id := uuid4()))
    harness.apply(received)
    (body,) = harness.bodies()
    assert (body["code"], body["reason"]) == ("not-found", f"There is no thing {thing_id}.")
    assert (body["command_id"], body["command_type"]) == (str(received.command_id), UPDATE)


def test_a_rejection_is_sent_to_who_asked(harness):
    harness.apply(read(UPDATE, update(uuid4()), reply_to="sender"))
    assert harness.sent() == [(None, "CommandRejected"), ("sender", "CommandRejected")]


def test_a_rejected_command_is_in_the_inbox(harness):
    received = read(UPDATE, update(uuid4()))
    harness.apply(received)
    assert harness.status(received) == "rejected"


def test_a_rejected_command_is_no_dead_letter(harness):
    harness.apply(read(UPDATE, update(uuid4())))
    assert rows(harness.database, dead_letters) == []


def test_a_command_refused_after_a_change_leaves_nothing(harness):
    thing_id = harness.thing()

    def refuse(command: Command) -> None:
        raise NotToday("Come again tomorrow.")

    harness.sabotage(refuse)
    harness.apply(read(UPDATE, update(thing_id, "blue")))
    assert harness.value(thing_id) == (None, 1)
    assert [body["code"] for body in harness.bodies()] == ["not-today"]


def test_a_thing_whose_creation_was_refused_does_not_exist(harness):
    def refuse(command: Command) -> None:
        raise NotToday("Come again tomorrow.")

    harness.sabotage(refuse)
    harness.apply(read(CREATE, create(thing_id := uuid4())))
    assert harness.value(thing_id) is None


def test_a_rejection_costs_its_neighbours_nothing(harness):
    thing_id = harness.thing()
    endings = harness.apply(
        read(UPDATE, update(thing_id, "1")),
        read(CREATE, create(thing_id)),
        read(UPDATE, update(thing_id, "2")),
    )
    assert endings == {"applied": 2, "rejected": 1}
    assert harness.value(thing_id) == ("2", 3)


def test_a_reason_that_cannot_be_stored_is_made_readable(database):
    harness = BatchHarness(database)

    def refuse(command: Command) -> None:
        raise NotToday("a\0b\ud800")

    harness.sabotage(refuse)
    harness.apply(read(CREATE, create()))
    assert harness.bodies()[0]["reason"] == "a\\x00b\\ud800"
