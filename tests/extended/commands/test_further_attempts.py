"""A failed command is tried again, and one that has ended well is not."""

from subprocess import CalledProcessError
from uuid import uuid4

import pytest

from tests.support.foreign import create, update
from tests.support.system import System
from tests.support.waiting import wait_for

MISBEHAVING = "tests.support.misbehaving"


def test_a_command_whose_handler_fails_for_a_while_is_tried_again(either_system: System) -> None:
    system = either_system
    subscriber, replies = system.subscriber(), system.replies()
    system.start("consume", module=MISBEHAVING, RETRY_DELAYS="0.1")
    system.start("relay")
    thing = str(uuid4())
    command = update(thing, "bug until 3", reply_to=replies.queue, correlation_id="c")
    system.sender().send([create(thing), command, update(thing, "a later command")])
    wait_for(lambda: len(subscriber.heard) == 3, "all events")
    assert [event.body.get("value") for event in subscriber.heard] == [
        None,
        "bug until 3",
        "a later command",
    ]
    assert [event.headers["aggregate-version"] for event in subscriber.heard] == [1, 2, 3]
    wait_for(lambda: replies.heard, "the reply")
    assert replies.heard[0].properties.correlation_id == "c"
    assert system.query("SELECT status, attempt FROM inbox WHERE attempt > 1") == [("applied", 3)]
    assert system.count("dead_letters") == system.count("retries") == 0


def test_a_dead_letter_of_a_command_that_ended_well_is_not_replayed(
    either_system: System,
) -> None:
    system = either_system
    subscriber = system.subscriber()
    system.work()
    first = create()
    other = create()
    other.body["command_id"] = first.command_id
    system.sender().send([first, other])
    wait_for(lambda: system.count("dead_letters") == 1, "the dead letter")
    ((letter_id,),) = system.query("SELECT id FROM dead_letters")
    with pytest.raises(CalledProcessError) as error:
        system.call("dead", "replay", str(letter_id))
    assert "is applied; only a failed one" in error.value.stderr
    assert system.count("dead_letters") == 1
    purge = ["dead", "purge", "--older-than", "0", "--yes"]
    assert system.call_in_process(*purge, "--kind", "crash") == "Purged 0 dead letters.\n"
    assert system.call_in_process(*purge) == "Purged 1 dead letters.\n"
    assert len(subscriber.heard) == 1
