"""The dead letter and the outcome of a command whose last attempt has failed."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from domain.messages import Command
from persistence.engine.database import Database
from persistence.tables import retries
from tests.support.batch_harness import BatchHarness, Bug, failing
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.consumer.decoding import DecodedMessage


@pytest.fixture
def world(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def exhausted(world: BatchHarness, **properties: Any) -> DecodedMessage:
    """Let a command fail as often as it may, three times."""
    received = read(UPDATE, update(world.thing(), "bug"), **properties)
    world.sabotage(failing("bug"))
    assert world.apply(received) == {"retrying": 1}
    assert world.apply(world.next_attempt()) == {"retrying": 1}
    assert world.apply(world.next_attempt()) == {"failed": 1}
    return received


def test_after_the_last_attempt_the_command_is_a_dead_letter(world):
    received = exhausted(world)
    letter = world.letter()
    assert (letter.kind, letter.reason) == ("failed", "Bug: cannot stand bug")
    assert (letter.command_id, letter.body) == (received.command_id, received.message.body)


def test_after_the_last_attempt_the_inbox_says_failed(world):
    received = exhausted(world)
    assert (world.known(received)["status"], world.known(received)["attempt"]) == ("failed", 3)
    assert rows(world.database, retries) == []


def test_after_the_last_attempt_the_failure_is_announced(world):
    exhausted(world, reply_to="sender")
    assert world.sent() == [(None, "CommandFailed"), ("sender", "CommandFailed")]
    assert world.bodies()[0]["code"] == "failed"


def test_the_dead_letter_has_the_time_of_every_attempt(world):
    before = datetime.now(UTC) - timedelta(milliseconds=1)
    exhausted(world)
    times = [datetime.fromisoformat(text) for text in world.letter().attempts]
    assert len(times) == 3
    assert [before, *times] == sorted([before, *times])


def test_the_dead_letter_has_the_traceback(world):
    exhausted(world)
    assert "in sabotage" in world.letter().traceback
    assert world.letter().traceback.endswith("Bug: cannot stand bug\n")


def test_a_long_traceback_keeps_its_end(world):
    def dig(depth: int) -> None:
        if not depth:
            raise Bug("at the bottom")
        try:
            dig(depth - 1)
        except Bug as error:
            raise Bug(f"level {depth}") from error

    world.sabotage(lambda command: dig(100), max_attempts=1)
    world.apply(read(CREATE, create()))
    assert world.letter().traceback.endswith("Bug: level 100\n")


def test_a_traceback_is_kept_up_to_eight_kilobytes(world):
    def sabotage(command: Command) -> None:
        raise Bug("ž" * 10_000)

    world.sabotage(sabotage, max_attempts=1)
    world.apply(read(CREATE, create()))
    assert 4000 < len(world.letter().traceback.encode()) <= 8192


def test_with_one_attempt_a_bug_is_a_dead_letter_at_once(world):
    received = read(UPDATE, update(world.thing(), "bug"))
    world.sabotage(failing("bug"), max_attempts=1)
    assert world.apply(received) == {"failed": 1}
    assert len(world.letter().attempts) == 1


def test_a_failed_command_is_not_tried_again(world):
    received = exhausted(world)
    world.sabotage(failing())
    assert world.apply(received) == {"duplicate": 1}
    assert world.status(received) == "failed"


def test_a_bug_whose_message_cannot_be_stored_still_makes_a_dead_letter(database):
    world = BatchHarness(database)

    def sabotage(command: Command) -> None:
        raise Bug("a\0b\ud800")

    world.sabotage(sabotage, max_attempts=1)
    assert world.apply(read(CREATE, create())) == {"failed": 1}
    assert world.letter().reason == "Bug: a\\x00b\\ud800"


@pytest.mark.parametrize("first", [10**6, -5, 0, "2", None, 1.5, [2], b"\xff"])
def test_a_sender_cannot_count_attempts_for_us(world, first):
    headers = {"retry-attempt": 99, "retry-first": first, "retry-history": "x"}
    exhausted(world, headers=headers)
