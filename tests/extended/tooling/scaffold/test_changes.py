"""Files change all together or not at all; the list of aggregates stays as a person wrote it."""

from pathlib import Path

import pytest

from tests.support.project import ROOT
from worker.runtime.exceptions import InvalidInput
from worker.tooling.scaffold.aggregate_list import AggregateList
from worker.tooling.scaffold.changes import apply_file_changes, print_planned_file_changes
from worker.tooling.scaffold.layout import read_python_source_file
from worker.tooling.scaffold.programs import format_with_ruff


def tree(root: Path) -> dict[str, str]:
    """Return what is there: the files with their texts, and the folders."""
    return {
        str(path.relative_to(root)): path.read_text() if path.is_file() else "folder"
        for path in root.rglob("*")
    }


@pytest.fixture
def root(tmp_path: Path) -> Path:
    (tmp_path / "old").mkdir()
    (tmp_path / "old" / "gone.py").write_text("gone")
    (tmp_path / "list.py").write_text("before")
    (tmp_path / "list.py").chmod(0o640)
    return tmp_path


def test_files_are_created_edited_and_deleted(root):
    apply_file_changes(root, {"new/deep/file.py": "new", "list.py": "after", "old/gone.py": None})
    assert tree(root) == {
        "new": "folder",
        "new/deep": "folder",
        "new/deep/file.py": "new",
        "list.py": "after",
    }


def test_a_file_that_is_edited_keeps_its_rights(root):
    apply_file_changes(root, {"list.py": "after"})
    assert (root / "list.py").stat().st_mode & 0o777 == 0o640


@pytest.mark.parametrize("mark", [b"", b"\xef\xbb\xbf", b"# coding: latin-1\r\n"])
def test_a_file_that_is_edited_keeps_its_encoding_and_its_line_ends(root, mark):
    file = root / "list.py"
    file.write_bytes(mark + b"first = 1\r\n")
    apply_file_changes(root, {"list.py": read_python_source_file(file) + "second = 'é'\n"})
    e = "é".encode("latin-1" if b"latin" in mark else "utf-8")
    assert file.read_bytes() == mark + b"first = 1\r\nsecond = '" + e + b"'\r\n"


def test_a_folder_may_have_any_name(tmp_path, monkeypatch):
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    root = tmp_path / 'Ann\'s "work" (new) \\ ü'
    root.mkdir()
    (root / "pyproject.toml").touch()
    assert format_with_ruff(root, {"a.py": "a=1"}) == {"a.py": "a = 1\n"}


def test_a_folder_goes_with_its_last_file_and_what_python_has_compiled(root):
    (root / "old" / "__pycache__").mkdir()
    (root / "old" / "__pycache__" / "gone.pyc").write_text("")
    apply_file_changes(root, {"old/gone.py": None})
    assert not (root / "old").exists()


def test_a_folder_in_which_something_else_is_stays(root):
    (root / "old" / "mine.txt").write_text("mine")
    apply_file_changes(root, {"old/gone.py": None})
    assert tree(root / "old") == {"mine.txt": "mine"}


def test_where_one_change_fails_none_is_left(root):
    before = tree(root)
    (root / "blocked").write_text("no folder")
    changes = {
        "new/deep/file.py": "new",
        "list.py": "after",
        "old/gone.py": None,
        "blocked/file.py": "cannot be",
    }
    with pytest.raises(OSError, match="blocked"):
        apply_file_changes(root, changes)
    assert tree(root) == before | {"blocked": "no folder"}


def test_what_will_be_done_is_shown_a_line_each(root, capsys):
    print_planned_file_changes(root, {"new.py": "new", "list.py": "after", "old/gone.py": None})
    lines = capsys.readouterr().out.splitlines()
    assert [line.split() for line in lines] == [
        ["create", "new.py"],
        ["edit", "list.py"],
        ["delete", "old/gone.py"],
    ]


SOURCE = '''"""The list — of all."""

import domain.entity.commands
import domain.order.commands
from schemas.order import SCHEMAS
from worker.component import Aggregate

AGGREGATES = (
    # The first.
    Aggregate(name="ž", commands=domain.entity.commands),
    # The second: „Ž“.
    Aggregate(
        name="order",
        commands=domain.order.commands,  # as ever
        schemas=SCHEMAS,
    ),
)
'''
NEW = "Aggregate(commands=domain.box.commands)"


def test_the_entries_are_known_by_their_packages():
    assert [*AggregateList(SOURCE).entries_by_name] == ["entity", "order"]


def test_an_entry_is_given_as_it_is_written():
    entry = AggregateList(SOURCE).entries_by_name["entity"]
    assert entry == 'Aggregate(name="ž", commands=domain.entity.commands)'


def test_a_new_entry_is_the_last_one():
    source = AggregateList(SOURCE).with_entry(NEW, "import domain.box.commands")
    assert [*AggregateList(source).entries_by_name] == ["entity", "order", "box"]
    assert "\nimport domain.box.commands\n" in source
    assert "# as ever" in source


def test_an_entry_goes_with_its_imports_and_nothing_else_does():
    source = AggregateList(SOURCE).without_entry("order")
    assert [*AggregateList(source).entries_by_name] == ["entity"]
    assert "order" not in source
    assert "# The first." in source


def test_the_first_of_two_entries_can_go():
    assert [*AggregateList(AggregateList(SOURCE).without_entry("entity")).entries_by_name] == [
        "order"
    ]


@pytest.mark.parametrize(
    "listed",
    ["AGGREGATES = ()", "AGGREGATES: tuple[Aggregate, ...] = ()", "AGGREGATES = (\n)\n"],
)
def test_the_first_entry_can_be_put_into_an_empty_list(listed):
    source = AggregateList(f"import worker\n\n{listed}").with_entry(
        NEW, "import domain.box.commands"
    )
    assert [*AggregateList(source).entries_by_name] == ["box"]


def test_the_other_lists_of_a_new_project_stay_when_an_aggregate_is_added_and_removed():
    template = (ROOT / "worker/tooling/scaffold/project/shop/component.py").read_text()
    _, heading, other_lists = template.partition("# Subclasses of `worker.TaskHandler`")
    assert "\nTASK_HANDLERS = " in other_lists
    assert "\nSCHEDULES: " in other_lists

    added = AggregateList(template).with_entry(NEW, "import domain.box.commands")
    assert list(AggregateList(added).entries_by_name) == ["box"]
    assert added.endswith(heading + other_lists)
    assert AggregateList(added).without_entry("box") == template


def test_an_entry_without_a_comma_behind_it_can_be_followed_and_can_go():
    source = "import a\n\nAGGREGATES = (Aggregate(domain.a.b), Aggregate(domain.c.d))"
    assert [*AggregateList(AggregateList(source).with_entry(NEW, "")).entries_by_name] == [
        "a",
        "c",
        "box",
    ]
    assert [*AggregateList(AggregateList(source).without_entry("c")).entries_by_name] == ["a"]


@pytest.mark.parametrize("listed", ["AGGREGATES = [Aggregate()]", "AGGREGATES = made()", "A = ()"])
def test_a_list_of_another_form_is_left_alone(listed):
    with pytest.raises(InvalidInput, match="has no `AGGREGATES = "):
        AggregateList(listed)


@pytest.mark.parametrize("head", ["", "import os\n", "from worker import Aggregate\n"])
def test_the_first_entry_brings_the_import_of_its_class(head):
    source = AggregateList(f"{head}AGGREGATES = ()\n").with_entry("Aggregate", "import json")
    names = {}
    exec(source, names)
    assert [each.__name__ for each in names["AGGREGATES"]] == ["Aggregate"]
    assert source.count("import Aggregate") == 1
