"""A few due rows of one aggregate run without getting places in its line, and keep their order."""

from datetime import timedelta

import pytest

from persistence.tables import retries
from persistence.waiting import due_scan
from persistence.waiting.due_commands import MAX_BODY_BYTES_READ_AHEAD, MAX_UNPLACED_ROWS
from tests.support.notes import Notes

HOUR = timedelta(hours=1)


@pytest.fixture
def notes(database):
    return Notes(database)


def store(notes, *texts, **when):
    follow_ups = [notes.remind(text) for text in texts]
    assert notes.apply(notes.cause(*follow_ups, when=when)) == {"applied": 1}
    return [row["id"] for row in notes.waiting()]


def change_row(notes, row_id, **values):
    notes.database.write(retries.update().where(retries.c.id == row_id).values(values))


@pytest.mark.parametrize(
    ("count", "is_placed"), [(MAX_UNPLACED_ROWS, False), (MAX_UNPLACED_ROWS + 1, True)]
)
def test_only_a_long_list_gets_places(notes, count, is_placed):
    texts = list(map(str, range(count)))
    store(notes, *texts)

    notes.parts.scheduler.take_due(100)
    assert {bool(row["line"]) for row in notes.waiting()} == {is_placed}

    assert notes.run() == {"applied": count}
    assert notes.state() == (" ".join(["cause", *texts]), count + 1)


def test_a_failure_holds_back_the_later_rows(notes):
    store(notes, "first", "fail", "last")
    notes.run()
    assert notes.state() == ("cause first", 2)

    del notes.scripts["fail"]
    assert notes.run_later() == {"applied": 2}
    assert notes.state() == ("cause first fail last", 4)


def test_a_row_before_the_start_of_the_scan_runs_first_and_at_once(notes, monkeypatch):
    monkeypatch.setattr(due_scan, "FULL_SCAN_SECONDS", 600)
    early_id, late_id = store(notes, "early", "late", after=HOUR)
    assert notes.parts.scheduler.take_due(100) == []  # the only scan from the beginning

    change_row(notes, early_id, due_at=notes.database.now() - HOUR)
    change_row(notes, late_id, due_at=notes.database.now())

    assert notes.run() == {"applied": 2}
    assert notes.state() == ("cause early late", 3)


def test_a_row_with_a_crash_count_does_not_pass_a_locked_one(postgresql):
    notes = Notes(postgresql)
    first_id, second_id = store(notes, "first", "second")
    change_row(notes, second_id, starts=1)

    with postgresql.engine.begin() as other:
        other.execute(retries.select().where(retries.c.id == first_id).with_for_update())
        for _ in range(3):
            notes.parts.loop.step()
    notes.restart()
    notes.run_later()

    assert notes.state() == ("cause first second", 3)


def test_a_row_that_is_moved_after_it_was_read_waits_for_its_new_date(notes):
    _, moved_id, _ = store(notes, "first", "moved", "last")
    batch = notes.parts.scheduler.take_due(100)
    change_row(notes, moved_id, due_at=notes.database.now() + HOUR)

    assert notes.apply(*batch) == {"applied": 2}

    assert notes.state() == ("cause first last", 3)
    assert [(row["id"], row["starts"]) for row in notes.waiting()] == [(moved_id, 0)]


def test_a_large_message_keeps_its_place_among_small_ones(notes):
    large = "x" * MAX_BODY_BYTES_READ_AHEAD
    store(notes, "first", large, "last")
    assert notes.run() == {"applied": 3}
    assert notes.state() == (f"cause first {large} last", 4)
