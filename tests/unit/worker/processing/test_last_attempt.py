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
from worker.processing.decoding import DecodedMessage


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def exhausted(harness: BatchHarness, **properties: Any) -> DecodedMessage:
    """Let a command fail as often as it may, three times."""
    received = read(UPDATE, update(harness.thing(), "bug"), **properties)
    harness.sabotage(failing("bug"))
    assert harness.apply(received) == {"retrying": 1}
    assert harness.apply(harness.next_attempt()) == {"retrying": 1}
    assert harness.apply(harness.next_attempt()) == {"failed": 1}
    return received


def test_after_the_last_attempt_the_command_is_a_dead_letter(harness):
    received = exhausted(harness)
    letter = harness.letter()
    assert (letter.kind, letter.reason) == ("failed", "Bug: cannot stand bug")
    assert (letter.command_id, letter.body) == (received.command_id, received.message.body)


def test_after_the_last_attempt_the_inbox_says_failed(harness):
    received = exhausted(harness)
    assert (harness.known(received)["status"], harness.known(received)["attempt"]) == ("failed", 3)
    assert rows(harness.database, retries) == []


def test_after_the_last_attempt_the_failure_is_announced(harness):
    exhausted(harness, reply_to="sender")
    assert harness.sent() == [(None, "CommandFailed"), ("sender", "CommandFailed")]
    assert harness.bodies()[0]["code"] == "failed"


def test_the_dead_letter_has_the_time_of_every_attempt(harness):
    before = datetime.now(UTC) - timedelta(milliseconds=1)
    exhausted(harness)
    times = [datetime.fromisoformat(text) for text in harness.letter().attempts]
    assert len(times) == 3
    assert [before, *times] == sorted([before, *times])


def test_the_dead_letter_has_the_traceback(harness):
    exhausted(harness)
    assert "in sabotage" in harness.letter().traceback
    assert harness.letter().traceback.endswith("Bug: cannot stand bug\n")


def test_a_long_traceback_keeps_its_end(harness):
    def dig(depth: int) -> None:
        if not depth:
            raise Bug("at the bottom")
        try:
            dig(depth - 1)
        except Bug as error:
            raise Bug(f"level {depth}") from error

    harness.sabotage(lambda command: dig(100), max_attempts=1)
    harness.apply(read(CREATE, create()))
    assert harness.letter().traceback.endswith("Bug: level 100\n")


def test_a_traceback_is_kept_up_to_eight_kilobytes(harness):
    def sabotage(command: Command) -> None:
        raise Bug("ž" * 10_000)

    harness.sabotage(sabotage, max_attempts=1)
    harness.apply(read(CREATE, create()))
    assert 4000 < len(harness.letter().traceback.encode()) <= 8192


def test_with_one_attempt_a_bug_is_a_dead_letter_at_once(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"), max_attempts=1)
    assert harness.apply(received) == {"failed": 1}
    assert len(harness.letter().attempts) == 1


def test_a_failed_command_is_not_tried_again(harness):
    received = exhausted(harness)
    harness.sabotage(failing())
    assert harness.apply(received) == {"duplicate": 1}
    assert harness.status(received) == "failed"


def test_a_bug_whose_message_cannot_be_stored_still_makes_a_dead_letter(database):
    harness = BatchHarness(database)

    def sabotage(command: Command) -> None:
        raise Bug("a\0b\ud800")

    harness.sabotage(sabotage, max_attempts=1)
    assert harness.apply(read(CREATE, create())) == {"failed": 1}
    assert harness.letter().reason == "Bug: a\\x00b\\ud800"


@pytest.mark.parametrize("first", [10**6, -5, 0, "2", None, 1.5, [2], b"\xff"])
def test_a_sender_cannot_count_attempts_for_us(harness, first):
    headers = {"retry-attempt": 99, "retry-first": first, "retry-history": "x"}
    exhausted(harness, headers=headers)
