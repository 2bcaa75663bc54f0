"""Commands that the broker has moved to the dead-letter queue."""

from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.tables import dead_letters, outbox
from tests.support.batch_harness import BatchHarness
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_command_that_killed_every_worker_is_a_dead_letter(harness):
    received = read(UPDATE, update(harness.thing(), "blue"), reply_to="sender")
    assert harness.processor.fail([received]).counts == {"failed": 1}
    assert (harness.letter().kind, harness.status(received)) == ("crash", "failed")
    assert harness.sent() == [(None, "CommandFailed"), ("sender", "CommandFailed")]


def test_a_command_that_killed_every_worker_is_not_applied(harness):
    thing_id = harness.thing()
    harness.processor.fail([read(UPDATE, update(thing_id, "blue"))])
    assert harness.value(thing_id) == (None, 1)


def test_a_command_that_ended_all_the_same_did_not_crash(harness):
    received = read(CREATE, create())
    harness.apply(received)
    assert harness.processor.fail([received]).counts == {"duplicate": 1}
    assert (harness.status(received), rows(harness.database, dead_letters)) == ("applied", [])


def test_a_crashed_copy_that_asks_gets_the_stored_outcome(harness):
    received = read(CREATE, create(), reply_to="sender")
    harness.apply(received)
    harness.forget(outbox)
    assert harness.processor.fail([received]).counts == {"duplicate": 1}
    assert harness.sent() == [("sender", "thing.Created")]


def test_other_content_that_killed_every_worker_is_a_dead_letter(harness):
    content = create()
    harness.apply(read(CREATE, content))
    other = read(CREATE, {**content, "thing_id": str(uuid4())})
    assert harness.processor.fail([other]).counts == {"dead": 1}
    assert harness.letter().kind == "command-id-reused"


def death(queue: str = "tests.commands", reason: str = "expired") -> dict[str, Any]:
    return {"queue": queue, "reason": reason, "count": 1, "exchange": ""}


def test_a_command_that_waited_too_long_has_expired(harness):
    received = read(CREATE, create(), headers={"x-death": [death(), death("elsewhere")]})
    assert harness.processor.fail([received]).counts == {"failed": 1}
    assert harness.letter().kind == "expired"


@pytest.mark.parametrize(
    "deaths",
    [
        [death(reason="delivery_limit"), death("elsewhere")],
        [death(reason="delivery_limit"), death()],
        [death("elsewhere")],
        [death("elsewhere"), death()],
        [],
        [None],
        ["expired"],
        [[death()]],
        [{}],
        [{"queue": ["tests.commands"], "reason": None}],
        death(),
        "expired",
        b"\xff",
        7,
        None,
    ],
)
def test_what_did_not_expire_here_at_last_has_crashed(harness, deaths):
    first = {"x-first-death-reason": "expired", "x-first-death-queue": "tests.commands"}
    received = read(CREATE, create(), headers={"x-death": deaths, **first})
    assert harness.processor.fail([received]).counts == {"failed": 1}
    assert harness.letter().kind == "crash"


def test_an_unidentifiable_message_that_killed_every_worker_is_a_dead_letter(harness):
    assert harness.processor.fail([read(None, b"\xff")]).counts == {"dead": 1}
    assert harness.letter().kind == "crash"
