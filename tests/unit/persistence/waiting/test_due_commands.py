"""The waiting commands whose time has come, as a consumer looks for them."""

from datetime import datetime, timedelta
from time import monotonic
from unittest.mock import Mock
from uuid import UUID, uuid4

import pytest

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.stored_messages import StoredCommand
from persistence.waiting import due_scan
from persistence.waiting.due_commands import MAX_UNPLACED_ROWS, DueCommands
from persistence.waiting.kinds import (
    InList,
    NewWaitingCommand,
    Reason,
    ReplyAddress,
    WaitingCommand,
)
from tests.support.retrying import LONG_AGO
from worker.processing.scheduler import Scheduler

COMPONENT = "billing"


@pytest.fixture
def commands(database: Database) -> DueCommands:
    return DueCommands(database, COMPONENT)


def add(database: Database, *due_in: float, component: str = COMPONENT) -> None:
    """Store commands that are due in so many seconds."""
    with Batch(database, component) as batch:
        for seconds in due_in:
            due_at = database.now() + timedelta(seconds=seconds)
            batch.waiting.append_at(
                NewWaitingCommand(StoredCommand(f"{seconds}".encode())),
                None,
                due_at,
                Reason.ATTEMPT,
            )
        batch.commit()


def due(commands: DueCommands, limit: int = 10) -> list[str]:
    rows = [each.row for each in commands.due_rows(commands._database.now(), limit)]
    messages = commands.messages(row.id for row in rows)
    return [messages[row.id].body.decode() for row in rows]


def seconds_to_next(commands: DueCommands) -> float | None:
    now = commands._database.now()
    due_at = commands.next_due_at(now, now + timedelta(days=1))
    return due_at and (due_at - now).total_seconds()


def test_what_has_been_due_for_longest_comes_first(database, commands):
    add(database, -1, -3, -2)
    assert due(commands) == ["-3", "-2", "-1"]


def test_a_command_whose_time_has_not_come_is_not_due(database, commands):
    add(database, -1, 60)
    assert due(commands) == ["-1"]


def test_no_more_are_taken_than_asked_for(database, commands):
    add(database, -1, -2, -3)
    assert due(commands, 2) == ["-3", "-2"]


@pytest.mark.parametrize(("bites", "read"), [(0.4, 3), (1.1, 1)])
def test_no_more_is_read_than_a_bite_holds(database, commands, monkeypatch, bites, read):
    monkeypatch.setattr("worker.processing.scheduler.MAX_QUERY_PAGE_BYTES", 1000)
    with Batch(database, COMPONENT) as batch:
        for _ in range(4):
            batch.waiting.append_at(
                NewWaitingCommand(StoredCommand(b"x" * int(bites * 1000))),
                None,
                LONG_AGO,
                Reason.ATTEMPT,
            )
        batch.commit()
    scheduler = Scheduler(database, COMPONENT, lambda: True)
    assert len(scheduler.take_due(100)) == read


def test_a_command_comes_with_what_its_row_knows(database, commands):
    command_id, line = uuid4(), uuid4()
    addresses = (ReplyAddress("sender", None),)
    new = NewWaitingCommand(StoredCommand(b""), command_id, 3, "Oops", 2, addresses)
    with Batch(database, COMPONENT) as batch:
        batch.waiting.put_first(new, line, LONG_AGO, Reason.LOCK, place=7)
        batch.commit()
    ((row, *_),) = commands.due_rows(database.now(), 10)
    wait = InList(line, 7, LONG_AGO)
    assert row == WaitingCommand(row.id, command_id, 3, wait, Reason.LOCK, "Oops", 2, addresses)


def test_each_list_of_a_page_is_examined_by_itself(database, commands):
    short_list, long_list, list_with_line = uuid4(), uuid4(), uuid4()
    long_count = MAX_UNPLACED_ROWS + 1
    new = NewWaitingCommand(StoredCommand(b""))
    with Batch(database, COMPONENT) as batch:
        batch.waiting.put_first(new, list_with_line, LONG_AGO, Reason.LOCK)
        keys = [short_list, *[long_list] * long_count, short_list, list_with_line]
        for seconds, key in enumerate(keys, start=1):
            due_at = LONG_AGO + timedelta(seconds=seconds)
            batch.waiting.append_at(new, key, due_at, Reason.ATTEMPT)
        batch.commit()

    first_in_line, *dated = commands.due_rows(database.now(), 100)

    assert not first_in_line.needs_place
    assert [each.needs_place for each in dated] == [key != short_list for key in keys]


def test_the_time_to_the_next_one_is_known(database, commands):
    assert seconds_to_next(commands) is None
    before = database.now()
    add(database, 6000, 3000, 9000)
    seconds = seconds_to_next(DueCommands(database, COMPONENT))
    passed = (database.now() - before).total_seconds()
    assert 3000 - passed - 1 < seconds <= 3000


def test_components_that_share_a_database_see_only_their_own_commands(database, commands):
    add(database, -1, component="shipping")
    assert (due(commands), seconds_to_next(commands)) == ([], None)
    assert due(DueCommands(database, "shipping")) == ["-1"]


def test_a_clock_of_ours_that_is_ahead_makes_nothing_due_early(postgresql, monkeypatch):
    add(postgresql, 6000)
    monkeypatch.setattr("persistence.engine.database.time", lambda: 1e11)
    commands = DueCommands(postgresql, COMPONENT)
    assert due(commands) == []
    assert 5000 < seconds_to_next(commands) <= 6000


def test_one_that_comes_long_after_its_time_is_found_by_the_look_at_everything(
    database, commands, monkeypatch
):
    monkeypatch.setattr(due_scan, "FULL_SCAN_SECONDS", 30)
    assert due(commands) == []
    add(database, -3600)
    assert due(commands) == []
    monkeypatch.setattr(due_scan, "monotonic", lambda: monotonic() + 60)
    assert due(commands) == ["-3600"]


# Lines

LINES = UUID(int=1), UUID(int=2)


def stand(database: Database, line: UUID, *reasons: str, component: str = COMPONENT) -> None:
    """Add commands to a line; each is named by its place, and none is due."""
    with Batch(database, component) as batch:
        for place, reason in enumerate(reasons):
            new = NewWaitingCommand(StoredCommand(f"{line.int}.{place}".encode()))
            if reason == Reason.TURN:
                batch.waiting.append(new, line)
            else:
                batch.waiting.put_first(new, line, database.now() + timedelta(hours=1), reason)
        batch.commit()


def test_the_first_command_of_each_line_is_made_due(database, commands):
    for line in LINES:
        stand(database, line, Reason.TURN, Reason.TURN)
    assert due(commands) == []
    commands.restart_stalled_lists()
    assert sorted(due(commands)) == ["1.0", "2.0"]


def test_a_line_whose_first_command_waits_for_its_time_is_left_alone(database, commands):
    stand(database, LINES[0], Reason.ATTEMPT, Reason.TURN)
    commands.restart_stalled_lists()
    assert due(commands) == []


def test_the_lines_of_another_component_are_left_to_it(database, commands):
    stand(database, LINES[0], Reason.TURN, component="shipping")
    commands.restart_stalled_lists()
    assert due(DueCommands(database, "shipping")) == []


def test_a_command_that_comes_to_an_idle_consumer_waits_for_no_check_of_snapshots(
    postgresql, monkeypatch
):
    clock = Mock(return_value=0.0)
    monkeypatch.setattr(due_scan, "monotonic", clock)
    read_oldest_snapshot = Mock(return_value="7")  # A snapshot is held, so the checks go on.
    monkeypatch.setattr(due_scan, "read_oldest_snapshot", read_oldest_snapshot)
    commands = DueCommands(postgresql, COMPONENT)
    add(postgresql, -1)

    def count_checks(now: datetime) -> int:
        clock.return_value += due_scan.SNAPSHOT_CHECK_SECONDS
        read_oldest_snapshot.reset_mock()
        commands.due_rows(now, 10)
        return read_oldest_snapshot.call_count

    busy, idle = postgresql.now(), LONG_AGO
    counts = [count_checks(now) for now in (busy, busy, idle, idle, busy, busy)]
    assert counts == [0, 1, 1, 1, 0, 1]
