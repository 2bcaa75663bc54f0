"""Failed attempts: the command waits as a row, and is tried again."""

from asyncio import CancelledError
from datetime import UTC, datetime, timedelta
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest

from domain.exceptions import DomainError
from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import dead_letters, retries
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from tests.sample.thing_table import things
from tests.support.batch_harness import BatchHarness, Bug, NotToday, failing, unwritable, waiting
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.processing.decoding import DecodedMessage


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


@pytest.mark.parametrize(
    "bug", [SystemExit(3), KeyboardInterrupt(), CancelledError(), GeneratorExit()], ids=repr
)
def test_what_would_end_a_process_is_a_bug_of_one_command(harness, bug):
    bad, good = create(), create()

    def sabotage(command: Command) -> None:
        if str(command.command_id) == bad["command_id"]:
            raise bug

    harness.sabotage(sabotage)
    assert harness.apply(read(CREATE, bad), read(CREATE, good)) == {"retrying": 1, "applied": 1}
    assert [row["id"] for row in rows(harness.database, things)] == [UUID(good["thing_id"])]
    (retry,) = rows(harness.database, retries)
    assert type(bug).__name__ in retry["error"]


def test_a_command_that_meets_a_bug_is_retrying(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"))
    assert harness.apply(received) == {"retrying": 1}
    assert (harness.known(received)["status"], harness.known(received)["attempt"]) == (
        "retrying",
        2,
    )


def test_what_a_bug_left_half_done_is_undone(harness):
    thing_id = harness.thing()
    harness.sabotage(failing("bug"))
    harness.apply(read(UPDATE, update(thing_id, "bug")))
    assert harness.value(thing_id) == (None, 1)


def test_a_command_that_meets_a_bug_is_not_announced_while_it_waits(harness):
    received = read(UPDATE, update(harness.thing(), "bug"), reply_to="sender")
    harness.sabotage(failing("bug"))
    harness.apply(received)
    assert (harness.sent(), rows(harness.database, dead_letters)) == ([], [])


def test_a_bug_delays_only_the_later_commands_of_its_aggregate(harness):
    thing_id, other_id = harness.thing(), harness.thing()
    harness.sabotage(failing("bug"))
    results = harness.apply(
        read(UPDATE, update(thing_id, "1")),
        read(UPDATE, update(thing_id, "bug")),
        read(UPDATE, update(thing_id, "2")),
        read(UPDATE, update(other_id, "other")),
    )
    assert results == {"applied": 2, "retrying": 2}
    assert (harness.value(thing_id), harness.value(other_id)) == (("1", 2), ("other", 2))
    harness.sabotage(failing())
    assert harness.apply(harness.next_attempt()) == {"applied": 1}
    assert harness.apply(harness.next_attempt()) == {"applied": 1}
    assert [body["value"] for body in harness.bodies()] == ["1", "other", "bug", "2"]


def test_without_ordered_retries_a_bug_costs_its_neighbours_nothing(harness):
    thing_id = harness.thing()
    harness.sabotage(failing("bug"), ordered_retries=False)
    endings = harness.apply(
        read(UPDATE, update(thing_id, "1")),
        read(UPDATE, update(thing_id, "bug")),
        read(UPDATE, update(thing_id, "2")),
    )
    assert endings == {"applied": 2, "retrying": 1}
    assert harness.value(thing_id) == ("2", 3)
    assert [body["value"] for body in harness.bodies()] == ["1", "2"]


def test_a_creation_that_meets_a_bug_leaves_room_for_another(harness):
    thing_id = uuid4()
    doomed = create(thing_id)

    def sabotage(command: Command) -> None:
        if str(command.command_id) == doomed["command_id"]:
            raise Bug

    harness.sabotage(sabotage, ordered_retries=False)
    endings = harness.apply(read(CREATE, doomed), read(CREATE, create(thing_id)))
    assert endings == {"retrying": 1, "applied": 1}
    assert harness.value(thing_id) == (None, 1)


@pytest.mark.parametrize("error", [RecursionError, MemoryError, AssertionError, StopIteration])
def test_a_bug_can_be_any_exception(harness, error):
    def sabotage(command: Command) -> None:
        raise error

    harness.sabotage(sabotage)
    assert harness.apply(read(CREATE, create())) == {"retrying": 1}


@pytest.mark.parametrize("says", [Bug, SystemExit])
def test_an_exception_that_cannot_say_what_it_is_is_a_bug_too(harness, says):
    class Mute(Exception):
        def __str__(self) -> str:
            raise says

    def sabotage(command: Command) -> None:
        raise Mute

    harness.sabotage(sabotage, max_attempts=1)
    assert harness.apply(read(CREATE, create())) == {"failed": 1}


def unbuilt(error: Exception) -> DecodedMessage:
    """Return a command that its own class would not build."""
    return read(CREATE, create())._replace(command=None, error=error)


def test_a_refusal_by_the_class_of_the_command_is_a_rejection(harness):
    class Closed(DomainError):
        code = "closed"

    received = unbuilt(Closed("We are closed."))
    assert harness.apply(received) == {"rejected": 1}
    assert (harness.bodies()[0]["code"], harness.status(received)) == ("closed", "rejected")
    assert harness.apply(received) == {"duplicate": 1}


def test_a_bug_in_the_class_of_the_command_is_tried_again(harness):
    received = unbuilt(Bug())
    assert harness.apply(received) == {"retrying": 1}
    assert harness.apply(received) == {"duplicate": 1}


def test_a_storage_that_is_away_is_no_fault_of_the_command(harness):
    def sabotage(command: Command) -> None:
        raise DatabaseUnavailable("gone")

    received = read(CREATE, create())
    harness.sabotage(sabotage)
    with pytest.raises(DatabaseUnavailable):
        harness.apply(received)
    assert harness.known(received) is None


@pytest.mark.parametrize(("attempt", "delay"), [(1, 10), (2, 100), (3, 100)])
def test_a_retry_is_due_after_the_delay_of_its_attempt(harness, attempt, delay):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"), max_attempts=9)
    for _ in range(attempt - 1):
        harness.apply(received)
        received = harness.next_attempt()
    before = harness.database.now()
    harness.apply(received)
    (row,) = rows(harness.database, retries)
    after = harness.database.now()
    assert before + timedelta(seconds=delay) <= row["due_at"]
    assert row["due_at"] <= after + timedelta(seconds=1.25 * delay)


def test_retries_do_not_all_come_at_once(harness):
    thing_ids = [harness.thing() for _ in range(10)]
    harness.sabotage(failing("bug"))
    harness.apply(*(read(UPDATE, update(thing_id, "bug")) for thing_id in thing_ids))
    due = [row["due_at"] for row in rows(harness.database, retries)]
    assert NEVER_DUE_TIMESTAMP not in due
    assert max(due) - min(due) > timedelta(milliseconds=100)


def test_a_retry_is_the_command_as_it_came_with_the_number_of_its_attempt(harness):
    received = read(
        UPDATE, update(harness.thing(), "bug"), reply_to="sender", headers={"tenant": 7}
    )
    harness.sabotage(failing("bug"))
    harness.apply(received)
    again = harness.next_attempt().message
    assert (again.body, again.type, again.reply_to) == (received.message.body, UPDATE, "sender")
    assert (again.headers["retry-attempt"], again.headers["tenant"]) == (2, 7)


def test_the_next_attempt_is_applied_when_the_bug_is_gone(harness):
    thing_id = harness.thing()
    harness.sabotage(failing("bug"))
    harness.apply(received := read(UPDATE, update(thing_id, "bug"), reply_to="sender"))
    harness.sabotage(failing())
    assert harness.apply(harness.next_attempt()) == {"applied": 1}
    assert (harness.value(thing_id), harness.status(received)) == (("bug", 2), "applied")
    assert harness.sent() == [(None, "thing.Updated"), ("sender", "thing.Updated")]


def test_attempts_are_counted(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"))
    for attempt in (2, 3):
        assert harness.apply(received) == {"retrying": 1}
        (row,) = rows(harness.database, retries)
        assert (row["command_id"], row["attempt"]) == (received.command_id, attempt)
        assert harness.known(received)["attempt"] == attempt
        received = harness.next_attempt()


def test_the_row_stays_until_its_attempt_has_ended(harness):
    waiting(harness)
    with patch.object(Batch, "write", unwritable), pytest.raises(DatabaseUnavailable):
        harness.apply(harness.next_attempt())
    assert harness.apply(harness.next_attempt()) == {"applied": 1}
    assert rows(harness.database, retries) == []


def test_an_attempt_is_applied_once(harness):
    received = waiting(harness)
    second = harness.next_attempt()
    assert harness.apply(second, second) == {"applied": 1, "duplicate": 1}
    assert harness.apply(second) == {}  # Its row is gone.
    assert harness.value(received.command.thing_id) == ("bug", 2)


def test_an_attempt_that_is_over_is_not_made_again(harness):
    received = waiting(harness)
    second = harness.next_attempt()
    harness.sabotage(failing("bug"))
    harness.apply(second)
    harness.apply(second)
    assert harness.known(received)["attempt"] == 3
    assert [row["attempt"] for row in rows(harness.database, retries)] == [3]


def test_a_waiting_command_that_is_refused_at_last_is_rejected(harness):
    received = waiting(harness)

    def refuse(command: Command) -> None:
        raise NotToday("Come again tomorrow.")

    harness.sabotage(refuse)
    assert harness.apply(harness.next_attempt()) == {"rejected": 1}
    assert (harness.status(received), rows(harness.database, retries)) == ("rejected", [])


def test_the_history_of_a_retry_has_the_first_and_the_last_few_attempts(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"), max_attempts=1000)
    lengths, first = [], set()
    for _ in range(15):
        harness.apply(received)
        received = harness.next_attempt()
        history = received.message.headers["retry-history"].split()
        lengths.append(len(history))
        first.add(history[0])
    assert lengths == [*range(1, 11), *[10] * 5]
    assert len(first) == 1


def test_a_retry_is_due_by_the_clock_of_the_database(harness, monkeypatch):
    then = datetime.now(UTC) + timedelta(days=31)
    monkeypatch.setattr(harness.database, "now", lambda: then)
    thing_id = harness.thing()
    harness.sabotage(failing("red"))
    harness.apply(read(UPDATE, update(thing_id, "red")))
    (retry,) = rows(harness.database, retries)
    assert then < retry["due_at"] < then + timedelta(hours=1)
