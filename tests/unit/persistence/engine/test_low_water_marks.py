"""When the mark may rise, with a table and writers that the test makes up."""

from typing import NamedTuple

import pytest

from persistence.engine import marks
from persistence.engine.marks import MIN_IDS_TO_ADVANCE_LOW_WATER_MARK, LowWaterMark


class Row(NamedTuple):
    id: int


class MarkedTable:
    """Rows that wait, transactions that write, and from where on each look was."""

    def __init__(self) -> None:
        self.waiting: list[int] = []
        self.writers: set[str] = set()
        self.looked_from: list[int] = []
        self.mark = LowWaterMark(lambda: set(self.writers))
        self.look()  # at everything

    def look(self) -> list[int]:
        def read(mark: int) -> list[Row]:
            self.looked_from.append(mark)
            return [Row(id) for id in sorted(self.waiting) if id > mark]

        return [row.id for row in self.mark.read_and_advance(read)]


@pytest.fixture
def table(monkeypatch: pytest.MonkeyPatch) -> MarkedTable:
    monkeypatch.setattr(marks, "FULL_SCAN_INTERVAL_SECONDS", 1e9)
    return MarkedTable()


def test_where_nobody_writes_the_mark_rises_to_what_was_found(table):
    table.waiting = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]
    assert [table.look() for _ in range(3)] == [[3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]] * 3
    assert table.looked_from[-1] == 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK - 1


def test_the_mark_waits_for_who_was_writing(table):
    table.waiting, table.writers = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK], {"1/1"}
    for _ in range(5):
        table.look()
    assert table.mark.value == 0


def test_the_mark_does_not_wait_for_who_began_to_write_later(table):
    table.waiting, table.writers = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK], {"1/1"}
    table.look()
    table.writers = {"2/7"}
    table.look()
    table.look()
    assert table.mark.value == 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK - 1


def test_what_the_last_writer_left_below_is_found_and_keeps_the_mark_down(table):
    table.waiting, table.writers = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK], {"1/1"}
    table.look()
    table.writers, table.waiting = set(), [7, 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]
    assert table.look() == [7, 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]
    table.look()
    assert table.mark.value == 6


def test_what_the_last_writer_left_between_two_looks_is_found(table):
    table.waiting, table.writers = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK], {"1/1"}
    table.look()
    table.look()
    table.writers = set()
    table.look()  # the writer has gone; its row may be committed after this look has read
    table.waiting = [7, 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]
    assert table.look() == [7, 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]


def test_a_few_ids_are_not_worth_a_mark(table):
    table.waiting = [MIN_IDS_TO_ADVANCE_LOW_WATER_MARK // 2]
    for _ in range(5):
        table.look()
    assert table.looked_from == [0] * 6


def test_the_mark_rises_also_when_nothing_waits_any_more(table):
    table.waiting = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]
    table.look()
    table.waiting = []
    table.look()
    assert table.mark.value == 3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK - 1


def test_ids_against_all_order_are_found_by_a_look_at_everything(table):
    table.waiting = [3 * MIN_IDS_TO_ADVANCE_LOW_WATER_MARK]
    table.look()
    table.look()
    table.waiting = [7]
    assert table.look() == []
    table.mark._next_full_scan_at = 0.0
    assert [table.look(), table.look()] == [[7], [7]]


def test_looks_at_everything_are_rarer_the_longer_they_take(table, monkeypatch):
    times = iter([0.0, 2.0])
    monkeypatch.setattr(marks, "FULL_SCAN_INTERVAL_SECONDS", 5.0)
    monkeypatch.setattr(marks, "monotonic", lambda: next(times))
    table.mark._next_full_scan_at = 0.0
    table.look()
    assert table.mark._next_full_scan_at == 2.0 + 20 * 2.0
