"""Lines: whatever happens, each command ends once, and those of one aggregate in their order."""

import json
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest

from domain.messages import Command
from persistence.engine.errors import LockTimeout
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.due_commands import DueCommands
from tests.support.component import rows
from tests.support.databases import on_both, on_postgresql, sqlite_by_default
from tests.support.messages import CREATE, create, message, read
from tests.support.retrying import make_due
from tests.support.triggers import leave_out
from tests.support.wait_lists import THINGS, Crash, WaitListHarness, empty
from worker.operations.replaying import replay_dead_letter
from worker.processing import scheduler
from worker.processing.decisions import wait_after_database_error
from worker.processing.locks import locked_commands
from worker.processing.running import Runner
from worker.processing.wait_lists import WaitLists

__all__ = ["empty", "sqlite_by_default"]


@pytest.fixture(autouse=True)
def no_retry_comes_by_itself(monkeypatch):
    monkeypatch.setattr(locked_commands, "FIRST_LOCK_RETRY_SECONDS", 600.0)
    monkeypatch.setattr(locked_commands, "LOCK_RETRY_SECONDS", 600.0)
    # The locks are imitated. On a slow machine, their rows would seem busy and get another turn.
    monkeypatch.setattr(locked_commands, "WATCH_HOLDERS_AFTER_SECONDS", float("inf"))


def pass_by(harness: WaitListHarness, seconds: float) -> None:
    """Let so much time have passed for the commands that wait."""
    waiting = harness.waiting()
    with harness.database.engine.begin() as connection:
        for row in waiting:
            this = retries.update().where(retries.c.id == row["id"])
            connection.execute(this.values(due_at=row["due_at"] - timedelta(seconds=seconds)))


@on_both
def test_a_new_command_waits_for_the_rest_of_a_line_whose_first_is_due(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 3)
    make_due(harness.database)
    harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]


@on_both
def test_a_busy_aggregate_s_line_empties_while_new_commands_go_on_arriving(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 30)
    for _ in range(5):
        harness.send(thing)
        harness.take()
    assert not harness.waiting()
    assert harness.applied(thing) == harness.sent[thing]


@pytest.mark.parametrize("batch_size", [1, 4])
def test_a_list_empties_although_each_batch_brings_new_commands_for_it(empty, batch_size):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 2 * batch_size)

    lengths = harness.keep_busy(thing, batch_size, batches=7)

    assert lengths[-3:] == [0, 0, 0]
    assert lengths[1:] == sorted(lengths[1:], reverse=True)
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def test_another_aggregate_never_waits_for_a_line(empty):
    harness = WaitListHarness(empty(), 1)
    harness.locked = {THINGS[0]}
    for thing in THINGS * 3:
        harness.send(thing)
    harness.take()
    assert [len(harness.applied(thing)) for thing in THINGS] == [0, 3, 3]


def test_without_ordered_retries_a_failed_attempt_holds_nobody_back(empty):
    harness, thing = WaitListHarness(empty(), 1, ordered_retries=False), THINGS[0]
    harness.broken = {thing}
    harness.send(thing)
    harness.take()
    harness.broken = set()
    harness.send(thing)
    harness.take()
    assert harness.applied(thing) == harness.sent[thing][1:]
    harness.end()
    assert harness.applied(thing) == harness.sent[thing][::-1]


@on_both
def test_one_that_ends_its_processes_is_applied_alone_and_the_others_soon(empty):
    """Each death is counted for all that were started, and only one is at fault."""
    harness, killer = WaitListHarness(empty(), 1, max_attempts=3), UUID(int=9)
    harness.queue.append(message(CREATE, create(killer)))
    harness.take()
    harness.locked = {*THINGS, killer}
    bad = harness.send(killer)
    good = [harness.send(thing) for thing in THINGS]
    harness.take()
    harness.locked.clear()

    def run(runner: Runner, command: Command, *more: Any) -> Any:
        if str(command.command_id) == bad:
            harness.end_process()
        return applied(runner, command, *more)

    applied, deaths = Runner._run_handler, 0
    with patch.object(Runner, "_run_handler", run):
        while harness.waiting():
            with suppress(Crash):
                harness.take_due()
                continue
            deaths += 1
            harness.consumers = [harness._consumer()]
    assert deaths == 3
    assert {harness.endings()[each] for each in good} == {"applied"}
    (letter,) = rows(harness.database, dead_letters)
    assert (letter["kind"], str(letter["command_id"])) == ("crash", bad)


def test_a_long_line_is_applied_a_command_at_a_time_where_each_takes_long(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, scheduler.MIN_BATCH_ROWS_PER_WAIT_LIST + 2)
    harness.consumers[0].processor._shared.max_seconds = 0
    harness.send(thing)
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def test_a_command_with_a_date_waits_for_it_and_holds_nobody_back(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    year = harness.database.now().year + 9
    later = harness.send(thing, **{"deliver-at": f"{year}-01-01T00:00:00Z"})
    now = harness.send(thing, **{"deliver-at": "2000-01-01T00:00:00Z"})
    harness.take()
    assert harness.applied(thing) == [now]
    (row,) = harness.waiting()
    assert (row["reason"], row["due_at"].year) == ("date", year)
    harness.end()
    assert harness.applied(thing) == [now, later]


def test_a_replayed_dead_letter_joins_the_end_of_the_line(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    first = harness.send(thing, **{"x-delay": 10**6})
    harness.take()
    harness.cancel(first)
    harness.take()
    harness.locked = {thing}
    others = [harness.send(thing) for _ in range(3)]
    harness.take()
    (letter,) = rows(harness.database, dead_letters)
    replay_dead_letter(harness.component, letter["id"], "ann")
    harness.take_due()
    assert [row["reason"] for row in harness.waiting()] == ["lock", "turn", "turn", "turn"]
    harness.end()
    assert harness.applied(thing) == [*others, first]


def test_a_command_can_be_cancelled_in_the_batch_in_which_it_comes(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    waits = harness.send(thing, **{"x-delay": 10**6})
    cancels = harness.cancel(waits)
    harness.take()
    assert (harness.endings()[waits], harness.endings()[cancels]) == ("failed", "applied")
    assert harness.waiting() == []


@on_both
def test_a_waiting_command_is_cancelled_once(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    waits = harness.send(thing, **{"x-delay": 10**6})
    harness.take()
    first, second, unknown = (
        harness.cancel(waits),
        harness.cancel(waits),
        harness.cancel(str(uuid4())),
    )
    harness.take()
    endings = harness.endings()
    assert [endings[each] for each in (waits, first, second, unknown)] == [
        *("failed", "applied", "rejected", "rejected")
    ]
    codes = [json.loads(row["body"]).get("code") for row in rows(harness.database, outbox)]
    assert codes[-4:] == ["cancelled", None, "not-waiting", "not-found"]
    assert harness.applied(thing) == []


def test_a_date_that_nobody_can_read_makes_the_command_invalid(empty):
    harness = WaitListHarness(empty(), 1)
    harness.send(THINGS[0], **{"deliver-at": "tomorrow"})
    harness.take()
    assert [letter["kind"] for letter in rows(harness.database, dead_letters)] == ["invalid"]
    assert harness.applied(THINGS[0]) == harness.waiting() == []


@on_both
def test_a_date_joins_the_line_at_its_time(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.locked = {thing}
    first = harness.send(thing)
    harness.take()
    soon = datetime.now(UTC) + timedelta(hours=1)
    dated = harness.send(thing, **{"deliver-at": soon.isoformat()})
    second = harness.send(thing)
    harness.take()
    with harness.database.engine.begin() as connection:
        has_date = retries.c.joins.is_not(None)
        connection.execute(retries.update().where(has_date).values(due_at=harness.database.now()))
    harness.consumers[0].scheduler.wake_up()
    harness._work(harness.consumers[0])
    third = harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == [first, second, dated, third]


@on_both
def test_a_new_command_comes_behind_what_was_due_before_it(empty):
    """Thousands may be due at once, and a consumer takes only some with each batch."""
    harness, thing = WaitListHarness(empty(), 1, batch_size=2), THINGS[0]
    for other in THINGS[1:]:
        harness.send(other, **{"x-delay": 10**6})
    dated = [harness.send(thing, **{"x-delay": 10**6 + place}) for place in range(2)]
    harness.take()
    pass_by(harness, 1001)
    new = harness.send(thing)
    harness.take()
    assert harness.applied(thing) == [*dated, new]


def test_what_the_database_refuses_in_a_line_costs_its_neighbours_no_attempt(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 3)
    leave_out(harness.database, "INSERT ON outbox", """NEW.body LIKE '%"1"%'""")
    for _ in range(9):
        harness.take_due()
    assert harness.applied(thing) == harness.sent[thing][:1]
    assert [row["reason"] for row in harness.waiting()] == ["turn", "attempt"]


def test_a_wish_to_cancel_that_meets_a_lock_waits_like_any_command(empty):
    harness = WaitListHarness(empty(), 1)
    wish = read("CancelCommand", {"command_id": str(uuid4()), "cancels": str(uuid4())})
    wait = wait_after_database_error(LockTimeout("lock timeout"), harness.database.now())
    assert harness.consumers[0].processor.defer([wish], wait).counts == {"retrying": 1}
    assert [(row["reason"], row["line"]) for row in harness.waiting()] == [("lock", None)]


@on_both
def test_a_line_goes_on_whose_first_command_others_have_ended(empty):
    """Who ended it did not see the next one, which was not committed yet."""
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 3)
    with harness.database.engine.begin() as connection:
        first = UUID(harness.sent[thing][0])
        connection.execute(retries.delete().where(retries.c.command_id == first))
        ended = inbox.update().where(inbox.c.command_id == first)
        connection.execute(ended.values(status="failed"))
    harness.end()
    assert harness.applied(thing) == harness.sent[thing][1:]


@on_postgresql
def test_a_line_that_others_have_locked_is_not_begun(empty):
    """Else a few busy consumers would count so many starts that all go through the queue."""
    harness, thing = WaitListHarness(empty(), 1, consumers=5), THINGS[0]
    harness.locked = {thing}
    for _ in range(20):
        harness.send(thing)
        harness.take()
    assert {row["starts"] for row in harness.waiting()} == {0}


@pytest.mark.parametrize(
    ("mutant", "finds"),
    [
        (
            patch.object(DueCommands, "restart_stalled_lists"),
            test_a_line_goes_on_whose_first_command_others_have_ended,
        ),
        (
            patch.object(WaitLists, "_count_join"),
            test_a_busy_aggregate_s_line_empties_while_new_commands_go_on_arriving,
        ),
        (
            patch.object(scheduler, "ROWS_OWED_PER_JOIN", 1),
            partial(
                test_a_list_empties_although_each_batch_brings_new_commands_for_it, batch_size=4
            ),
        ),
    ],
    ids=["no look for lines", "nothing owed", "one row owed"],
)
def test_a_mutant_is_caught(empty, mutant, finds):
    with mutant, pytest.raises(AssertionError):
        finds(empty)


@on_both
def test_the_first_batch_of_a_consumer_joins_the_end_of_a_line_whatever_its_clock_says(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 1)
    with harness.database.engine.begin() as connection:  # the last one's clock was an hour ahead
        connection.execute(retries.update().values(place=retries.c.place + 3600 * 10**6))
    harness.consumers = [harness._consumer()]
    harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]


def test_commands_of_a_line_that_are_due_together_keep_their_places(empty):
    """The date comes while the first waits for its next attempt, and no consumer looks."""
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.broken = {thing}
    harness.send(thing)
    harness.send(thing, **{"x-delay": 5000})
    harness.take()
    harness.broken.clear()
    pass_by(harness, 1000)
    harness.consumers = [harness._consumer()]
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def on_one_date(harness: WaitListHarness, thing: UUID, count: int) -> None:
    """Send commands that all have the same date, and let it come."""
    date = (harness.database.now() + timedelta(hours=1)).isoformat()
    for _ in range(count):
        harness.send(thing, **{"deliver-at": date})
    harness.take()
    pass_by(harness, 3601)


@pytest.mark.parametrize("size", [1, 50])
@pytest.mark.parametrize("fault", ["broken", "locked"])
def test_commands_of_one_date_keep_their_order_when_the_first_has_to_wait(empty, size, fault):
    harness, thing = WaitListHarness(empty(), 1, batch_size=size), THINGS[0]
    on_one_date(harness, thing, 3)
    getattr(harness, fault).add(thing)
    harness.take()
    assert [row["reason"] for row in harness.waiting()].count("turn") == 2
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]


@on_both
def test_commands_of_one_date_keep_their_order_wherever_their_rows_lie(empty):
    harness, thing = WaitListHarness(empty(), 1, batch_size=1), THINGS[0]
    on_one_date(harness, thing, 3)
    first = harness.waiting()[0]
    harness.database.write(retries.delete().where(retries.c.id == first["id"]))
    harness.database.write(retries.insert(), first)  # the same row, at the end of the file
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


@on_both
def test_a_command_with_a_date_that_ends_its_processes_holds_its_line(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    on_one_date(harness, thing, 1)
    for _ in range(2):  # after the second, it has a pause
        harness.die(harness.take)
    harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]
