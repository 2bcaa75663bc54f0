"""Failed attempts: the command waits as a row, and is tried again."""

from asyncio import CancelledError
from datetime import UTC, datetime, timedelta
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest

from domain.exceptions import DomainError
from domain.messages import Command
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.messages.dead_letters import dead_letters
from persistence.tables import NEVER_DUE, retries
from persistence.unit_of_work import UnitOfWork
from tests.sample.thing_table import things
from tests.support.batch_harness import BatchHarness, Bug, NotToday, failing, unwritable, waiting
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.amqp.wire import RETRY_HISTORY_HEADER
from worker.consumer.decoding import DecodedMessage


@pytest.fixture
def world(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


@pytest.mark.parametrize(
    "bug", [SystemExit(3), KeyboardInterrupt(), CancelledError(), GeneratorExit()], ids=repr
)
def test_what_would_end_a_process_is_a_bug_of_one_command(world, bug):
    bad, good = create(), create()

    def sabotage(command: Command) -> None:
        if str(command.command_id) == bad["command_id"]:
            raise bug

    world.sabotage(sabotage)
    assert world.apply(read(CREATE, bad), read(CREATE, good)) == {"retrying": 1, "applied": 1}
    assert [row["id"] for row in rows(world.database, things)] == [UUID(good["thing_id"])]
    (retry,) = rows(world.database, retries)
    assert type(bug).__name__ in retry["error"]


def test_a_command_that_meets_a_bug_is_retrying(world):
    received = read(UPDATE, update(world.thing(), "bug"))
    world.sabotage(failing("bug"))
    assert world.apply(received) == {"retrying": 1}
    assert (world.known(received)["status"], world.known(received)["attempt"]) == ("retrying", 2)


def test_what_a_bug_left_half_done_is_undone(world):
    thing_id = world.thing()
    world.sabotage(failing("bug"))
    world.apply(read(UPDATE, update(thing_id, "bug")))
    assert world.value(thing_id) == (None, 1)


def test_a_command_that_meets_a_bug_is_not_announced_while_it_waits(world):
    received = read(UPDATE, update(world.thing(), "bug"), reply_to="sender")
    world.sabotage(failing("bug"))
    world.apply(received)
    assert (world.sent(), rows(world.database, dead_letters)) == ([], [])


def test_a_bug_delays_only_the_later_commands_of_its_aggregate(world):
    thing_id, other_id = world.thing(), world.thing()
    world.sabotage(failing("bug"))
    results = world.apply(
        read(UPDATE, update(thing_id, "1")),
        read(UPDATE, update(thing_id, "bug")),
        read(UPDATE, update(thing_id, "2")),
        read(UPDATE, update(other_id, "other")),
    )
    assert results == {"applied": 2, "retrying": 2}
    assert (world.value(thing_id), world.value(other_id)) == (("1", 2), ("other", 2))
    world.sabotage(failing())
    assert world.apply(world.next_attempt()) == {"applied": 1}
    assert world.apply(world.next_attempt()) == {"applied": 1}
    assert [body["value"] for body in world.bodies()] == ["1", "other", "bug", "2"]


def test_without_ordered_retries_a_bug_costs_its_neighbours_nothing(world):
    thing_id = world.thing()
    world.sabotage(failing("bug"), ordered_retries=False)
    endings = world.apply(
        read(UPDATE, update(thing_id, "1")),
        read(UPDATE, update(thing_id, "bug")),
        read(UPDATE, update(thing_id, "2")),
    )
    assert endings == {"applied": 2, "retrying": 1}
    assert world.value(thing_id) == ("2", 3)
    assert [body["value"] for body in world.bodies()] == ["1", "2"]


def test_a_creation_that_meets_a_bug_leaves_room_for_another(world):
    thing_id = uuid4()
    doomed = create(thing_id)

    def sabotage(command: Command) -> None:
        if str(command.command_id) == doomed["command_id"]:
            raise Bug

    world.sabotage(sabotage, ordered_retries=False)
    endings = world.apply(read(CREATE, doomed), read(CREATE, create(thing_id)))
    assert endings == {"retrying": 1, "applied": 1}
    assert world.value(thing_id) == (None, 1)


@pytest.mark.parametrize("error", [RecursionError, MemoryError, AssertionError, StopIteration])
def test_a_bug_can_be_any_exception(world, error):
    def sabotage(command: Command) -> None:
        raise error

    world.sabotage(sabotage)
    assert world.apply(read(CREATE, create())) == {"retrying": 1}


@pytest.mark.parametrize("says", [Bug, SystemExit])
def test_an_exception_that_cannot_say_what_it_is_is_a_bug_too(world, says):
    class Mute(Exception):
        def __str__(self) -> str:
            raise says

    def sabotage(command: Command) -> None:
        raise Mute

    world.sabotage(sabotage, max_attempts=1)
    assert world.apply(read(CREATE, create())) == {"failed": 1}


def unbuilt(error: Exception) -> DecodedMessage:
    """Return a command that its own class would not build."""
    return read(CREATE, create())._replace(command=None, error=error)


def test_a_refusal_by_the_class_of_the_command_is_a_rejection(world):
    class Closed(DomainError):
        code = "closed"

    received = unbuilt(Closed("We are closed."))
    assert world.apply(received) == {"rejected": 1}
    assert (world.bodies()[0]["code"], world.status(received)) == ("closed", "rejected")
    assert world.apply(received) == {"duplicate": 1}


def test_a_bug_in_the_class_of_the_command_is_tried_again(world):
    received = unbuilt(Bug())
    assert world.apply(received) == {"retrying": 1}
    assert world.apply(received) == {"duplicate": 1}


def test_a_storage_that_is_away_is_no_fault_of_the_command(world):
    def sabotage(command: Command) -> None:
        raise DatabaseUnavailable("gone")

    received = read(CREATE, create())
    world.sabotage(sabotage)
    with pytest.raises(DatabaseUnavailable):
        world.apply(received)
    assert world.known(received) is None


@pytest.mark.parametrize(("attempt", "delay"), [(1, 10), (2, 100), (3, 100)])
def test_a_retry_is_due_after_the_delay_of_its_attempt(world, attempt, delay):
    received = read(UPDATE, update(world.thing(), "bug"))
    world.sabotage(failing("bug"), max_attempts=9)
    for _ in range(attempt - 1):
        world.apply(received)
        received = world.next_attempt()
    before = world.database.now()
    world.apply(received)
    (row,) = rows(world.database, retries)
    after = world.database.now()
    assert before + timedelta(seconds=delay) <= row["due_at"]
    assert row["due_at"] <= after + timedelta(seconds=1.25 * delay)


def test_retries_do_not_all_come_at_once(world):
    thing_ids = [world.thing() for _ in range(10)]
    world.sabotage(failing("bug"))
    world.apply(*(read(UPDATE, update(thing_id, "bug")) for thing_id in thing_ids))
    due = [row["due_at"] for row in rows(world.database, retries)]
    assert NEVER_DUE not in due
    assert max(due) - min(due) > timedelta(milliseconds=100)


def test_a_retry_is_the_command_as_it_came_with_the_number_of_its_attempt(world):
    received = read(UPDATE, update(world.thing(), "bug"), reply_to="sender", headers={"tenant": 7})
    world.sabotage(failing("bug"))
    world.apply(received)
    again = world.next_attempt().message
    assert (again.body, again.type, again.reply_to) == (received.message.body, UPDATE, "sender")
    assert (again.headers["retry-attempt"], again.headers["tenant"]) == (2, 7)


def test_the_next_attempt_is_applied_when_the_bug_is_gone(world):
    thing_id = world.thing()
    world.sabotage(failing("bug"))
    world.apply(received := read(UPDATE, update(thing_id, "bug"), reply_to="sender"))
    world.sabotage(failing())
    assert world.apply(world.next_attempt()) == {"applied": 1}
    assert (world.value(thing_id), world.status(received)) == (("bug", 2), "applied")
    assert world.sent() == [(None, "thing.Updated"), ("sender", "thing.Updated")]


def test_attempts_are_counted(world):
    received = read(UPDATE, update(world.thing(), "bug"))
    world.sabotage(failing("bug"))
    for attempt in (2, 3):
        assert world.apply(received) == {"retrying": 1}
        (row,) = rows(world.database, retries)
        assert (row["command_id"], row["attempt"]) == (received.command_id, attempt)
        assert world.known(received)["attempt"] == attempt
        received = world.next_attempt()


def test_the_row_stays_until_its_attempt_has_ended(world):
    waiting(world)
    with patch.object(UnitOfWork, "write", unwritable), pytest.raises(DatabaseUnavailable):
        world.apply(world.next_attempt())
    assert world.apply(world.next_attempt()) == {"applied": 1}
    assert rows(world.database, retries) == []


def test_an_attempt_is_applied_once(world):
    received = waiting(world)
    second = world.next_attempt()
    assert world.apply(second, second) == {"applied": 1, "duplicate": 1}
    assert world.apply(second) == {}  # Its row is gone.
    assert world.value(received.command.thing_id) == ("bug", 2)


def test_an_attempt_that_is_over_is_not_made_again(world):
    received = waiting(world)
    second = world.next_attempt()
    world.sabotage(failing("bug"))
    world.apply(second)
    world.apply(second)
    assert world.known(received)["attempt"] == 3
    assert [row["attempt"] for row in rows(world.database, retries)] == [3]


def test_a_waiting_command_that_is_refused_at_last_is_rejected(world):
    received = waiting(world)

    def refuse(command: Command) -> None:
        raise NotToday("Come again tomorrow.")

    world.sabotage(refuse)
    assert world.apply(world.next_attempt()) == {"rejected": 1}
    assert (world.status(received), rows(world.database, retries)) == ("rejected", [])


def test_the_history_of_a_retry_has_the_first_and_the_last_few_attempts(world):
    received = read(UPDATE, update(world.thing(), "bug"))
    world.sabotage(failing("bug"), max_attempts=1000)
    lengths, first = [], set()
    for _ in range(15):
        world.apply(received)
        received = world.next_attempt()
        history = received.message.headers[RETRY_HISTORY_HEADER].split()
        lengths.append(len(history))
        first.add(history[0])
    assert lengths == [*range(1, 11), *[10] * 5]
    assert len(first) == 1


def test_a_retry_is_due_by_the_clock_of_the_database(world, monkeypatch):
    then = datetime.now(UTC) + timedelta(days=31)
    monkeypatch.setattr(world.database, "now", lambda: then)
    thing_id = world.thing()
    world.sabotage(failing("red"))
    world.apply(read(UPDATE, update(thing_id, "red")))
    (retry,) = rows(world.database, retries)
    assert then < retry["due_at"] < then + timedelta(hours=1)
