"""When commands that wait for locks are tried again, and which of them may wait longer."""

from types import SimpleNamespace
from uuid import UUID

import pytest

from worker.processing.locks import locked_commands
from worker.processing.locks.locked_commands import (
    LockedCommands,
    lock_retry_delay,
    may_have_changed_hands,
)

ANN, BOB = UUID(int=1), UUID(int=2)
ROW, OTHER_ROW = ("wallet", 1), ("wallet", 2)


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(locked_commands, "monotonic", lambda: clock.now)
    return clock


@pytest.fixture
def commands(clock):
    return LockedCommands(max_wait_seconds=5)


def find_busy(commands, command_id, *rows):
    commands.note_skip(command_id)
    for holder in ("7", "8"):
        commands.note_holders(command_id, command_id, dict.fromkeys(rows, holder))


@pytest.mark.parametrize(
    ("locked", "round_seconds", "delay"),
    [(0, 0, 0.05), (0.4, 0, 0.4), (3600, 0.01, 2), (4, 9, 2), (40, 9, 10), (3600, 9, 225)],
)
def test_tries_become_rarer_as_a_lock_lasts_and_as_they_cost_more(locked, round_seconds, delay):
    assert lock_retry_delay(locked, round_seconds) == delay


@pytest.mark.parametrize(("note", "cost"), [("note_skip", 0.0005), ("note_deferral", 0.3)])
@pytest.mark.parametrize("count", [1, 50, 2000])
def test_tries_of_lasting_locks_take_little_time_however_many(commands, clock, note, cost, count):
    ids = [UUID(int=number) for number in range(count)]
    for _ in range(70):
        delay = max(map(getattr(commands, note), ids))
        clock.now += delay
    assert count * cost / delay < 0.05


@pytest.mark.parametrize("is_cancelled", [False, True], ids=["applied", "cancelled"])
def test_commands_that_are_gone_delay_no_other(commands, clock, is_cancelled):
    for number in range(10, 100):
        commands.note_deferral(UUID(int=number))
        if not is_cancelled:
            commands.forget(UUID(int=number))
    for clock.now in range(0, 101 if is_cancelled else 21, 10):
        delay = commands.note_skip(ANN)
    assert delay == 2


@pytest.mark.parametrize(
    ("before", "now", "is_busy"),
    [
        ({}, {ROW: "7"}, False),
        ({ROW: "7"}, {ROW: "7"}, False),
        ({ROW: "7"}, {ROW: "8"}, True),
        ({ROW: None}, {ROW: None}, True),
        ({ROW: "7", OTHER_ROW: "5"}, {ROW: "8", OTHER_ROW: "5"}, False),
        ({ROW: "7", OTHER_ROW: "5"}, {ROW: "8"}, True),
    ],
)
def test_a_wait_is_of_use_only_if_all_rows_change_hands(before, now, is_busy):
    assert may_have_changed_hands(before, now) is is_busy


def test_a_wait_in_vain_delays_the_next_for_that_row_but_not_the_first_of_another(commands, clock):
    find_busy(commands, ANN, ROW, OTHER_ROW)
    first = commands.take_busy_row()
    commands.note_vain_wait(first, 2)
    find_busy(commands, ANN, ROW, OTHER_ROW)
    find_busy(commands, BOB, ROW)
    rows = [first]
    for clock.now in (1, 2, 49, 50):
        rows.append(commands.take_busy_row())
    waits = [row and (row.command_id, row.aggregate, row.wait_seconds) for row in rows]
    assert waits == [(ANN, ROW, 2), None, (BOB, ROW, 2), None, (ANN, OTHER_ROW, 5)]


def test_waits_in_vain_take_little_time_however_many_rows_seem_busy(commands, clock):
    waited = 0
    while clock.now < 3600:
        find_busy(commands, UUID(int=int(clock.now)), ROW)
        clock.now += 1
        if row := commands.take_busy_row():
            clock.now += row.wait_seconds
            waited += row.wait_seconds
            commands.note_vain_wait(row, row.wait_seconds)
    assert 0 < waited < 0.05 * 3600


def test_a_list_that_has_got_its_row_goes_on_after_as_much_other_work(commands, clock):
    find_busy(commands, ANN, ROW)
    row = commands.take_busy_row()
    commands.forget(ANN)
    commands.note_wait(row, 0.8)
    assert commands.take_busy_row() is None
    commands.note_skip(BOB)
    commands.note_holders(BOB, row.list_key, {ROW: "9"})
    clock.now = 0.8
    assert commands.take_busy_row() == row
