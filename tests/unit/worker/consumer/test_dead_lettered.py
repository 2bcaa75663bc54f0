"""Commands that the broker has moved to the dead-letter queue."""

from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.messages.dead_letters import dead_letters
from persistence.messages.outbox import outbox
from tests.support.batch_harness import BatchHarness
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update


@pytest.fixture
def world(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_command_that_killed_every_worker_is_a_dead_letter(world):
    received = read(UPDATE, update(world.thing(), "blue"), reply_to="sender")
    assert world.processor.fail([received]) == {"failed": 1}
    assert (world.letter().kind, world.status(received)) == ("crash", "failed")
    assert world.sent() == [(None, "CommandFailed"), ("sender", "CommandFailed")]


def test_a_command_that_killed_every_worker_is_not_applied(world):
    thing_id = world.thing()
    world.processor.fail([read(UPDATE, update(thing_id, "blue"))])
    assert world.value(thing_id) == (None, 1)


def test_a_command_that_ended_all_the_same_did_not_crash(world):
    received = read(CREATE, create())
    world.apply(received)
    assert world.processor.fail([received]) == {"duplicate": 1}
    assert (world.status(received), rows(world.database, dead_letters)) == ("applied", [])


def test_a_crashed_copy_that_asks_gets_the_stored_outcome(world):
    received = read(CREATE, create(), reply_to="sender")
    world.apply(received)
    world.forget(outbox)
    assert world.processor.fail([received]) == {"duplicate": 1}
    assert world.sent() == [("sender", "thing.Created")]


def test_other_content_that_killed_every_worker_is_a_dead_letter(world):
    content = create()
    world.apply(read(CREATE, content))
    other = read(CREATE, {**content, "thing_id": str(uuid4())})
    assert world.processor.fail([other]) == {"dead": 1}
    assert world.letter().kind == "command-id-reused"


def death(queue: str = "tests.commands", reason: str = "expired") -> dict[str, Any]:
    return {"queue": queue, "reason": reason, "count": 1, "exchange": ""}


def test_a_command_that_waited_too_long_has_expired(world):
    received = read(CREATE, create(), headers={"x-death": [death(), death("elsewhere")]})
    assert world.processor.fail([received]) == {"failed": 1}
    assert world.letter().kind == "expired"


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
def test_what_did_not_expire_here_at_last_has_crashed(world, deaths):
    first = {"x-first-death-reason": "expired", "x-first-death-queue": "tests.commands"}
    received = read(CREATE, create(), headers={"x-death": deaths, **first})
    assert world.processor.fail([received]) == {"failed": 1}
    assert world.letter().kind == "crash"


def test_an_unidentifiable_message_that_killed_every_worker_is_a_dead_letter(world):
    assert world.processor.fail([read(None, b"\xff")]) == {"dead": 1}
    assert world.letter().kind == "crash"
