"""Lists on a terminal: tables that others' text can neither steer nor break."""

from datetime import UTC, datetime
from io import StringIO
from unittest.mock import patch

from rich.console import Console

from worker.cli import printing

NOW = datetime(2030, 6, 15, 12, 30, 45, tzinfo=UTC)


class StoppedClock(datetime):
    @classmethod
    def now(cls, tz=None):
        return NOW


def shown(*items: dict[str, object], width: int = 100) -> str:
    """Return what a terminal shows of the items."""
    screen = StringIO()
    terminal = Console(file=screen, force_terminal=True, width=width, color_system=None)
    with patch.object(printing, "console", terminal):
        columns = [name for name in ("id", "other_id", "what") if not items or name in items[0]]
        printing.print_items_as_table_or_json(items, columns, "There is nothing.")
    return screen.getvalue()


def test_an_empty_list_is_told_in_words():
    assert shown() == "There is nothing.\n"


def test_a_list_is_a_table_without_the_columns_that_no_item_fills():
    text = shown({"id": 7, "what": "a thing", "more": "unseen"}, {"id": 18, "what": None})
    assert [line.rstrip() for line in text.splitlines()] == ["id  what", " 7  a thing", "18  -"]
    assert "what" not in shown({"id": 7, "what": None}, {"id": 8, "what": 0})


def test_each_item_has_one_line_and_its_whole_id():
    long, other = {"id": "a" * 36, "what": "word " * 50}, {"id": "b" * 36, "what": "x"}
    head, first, second = shown(long, other, width=80).splitlines()
    assert first.startswith(f"{'a' * 36}  word word")
    assert first.rstrip().endswith("\N{HORIZONTAL ELLIPSIS}")
    assert len(head) == len(first) == len(second) == 80


def test_what_others_wrote_neither_steers_the_terminal_nor_is_markup():
    text = shown({"id": 7, "what": "\x9b31m[bold]x[/bold]"})
    assert "\\x9b31m[bold]x[/bold]" in text


def test_times_are_short_and_parameters_are_words(monkeypatch):
    monkeypatch.setattr(printing, "datetime", StoppedClock)
    day = StoppedClock(2030, 2, 25, 21, 5, 9, 5, UTC)
    assert " 02-25 21:05" in shown({"id": 7, "what": day})
    assert " 2031-02-25 21:05" in shown({"id": 7, "what": day.replace(year=2031)})
    assert " 21:05:09" in shown({"id": 7, "what": day.replace(month=6, day=15)})
    told = {"ids": ["\x85", 7], "up_to": 9}
    assert r" ids \x85 7, up to 9" in shown({"id": 7, "what": told})


def test_a_column_that_has_no_room_is_left_out():
    item: dict[str, object] = {"id": "a" * 36, "other_id": "b" * 20, "what": "word " * 9}
    assert "word word" in shown(item, width=88)
    assert "b" * 20 in shown(item, width=87)
    assert "word" not in shown(item, width=87)
