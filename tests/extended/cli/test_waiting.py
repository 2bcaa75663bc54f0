"""`worker waiting` and `worker audit`, as a person types them."""

import json
from collections.abc import Iterator
from datetime import datetime, timedelta
from io import StringIO
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from rich.console import Console

from domain.messages import Command
from persistence.engine.database import Database
from persistence.operations.audit import AuditLogReader
from persistence.tables import dead_letters, inbox
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.deferring import defer
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.cli import printing
from worker.processing.processor import Processor


def fail(command: Command) -> None:
    raise RuntimeError("a bug \x1b[31m")


@pytest.fixture
def database(migrated_sqlite_url: str, monkeypatch: pytest.MonkeyPatch) -> Iterator[Database]:
    monkeypatch.setenv("DATABASE_URL", migrated_sqlite_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    with Database(migrated_sqlite_url) as database:
        yield database


def waiting(database: Database, count: int) -> list[str]:
    """Let the first attempts at so many commands fail, and return their ids."""
    commands = [read(CREATE, create()) for _ in range(count)]
    Processor(component(database, fail)).apply(commands)
    database.dispose()
    return [str(command.command_id) for command in commands]


def statuses(database: Database) -> list[str]:
    return sorted(entry["status"] for entry in rows(database, inbox))


def audited(database: Database) -> list[tuple[str, dict[str, Any]]]:
    entries = AuditLogReader(database, "tests").all()
    return [(entry.action, entry.parameters) for entry in entries if entry.action != "read"]


def test_the_list_is_one_json_document_whose_items_have_ids(database):
    ids = waiting(database, 2)
    listed = json.loads(worker("waiting", "list", "--json").stdout)
    assert {item["id"] for item in listed} == set(ids)
    assert {"type", "attempt", "error", "due_at"} <= listed[0].keys()
    assert all(UUID(item["aggregate_id"]) for item in listed)


def test_an_empty_list_is_a_json_document_too(database):
    assert json.loads(worker("waiting", "list", "--json").stdout) == []


def test_the_list_is_filtered_by_type_and_time(database):
    waiting(database, 1)
    for filters, count in (
        (("--type", CREATE, "--since", "1h"), 1),
        (("--type", "thing.Other"), 0),
        (("--since", "0s"), 0),
    ):
        assert len(json.loads(worker("waiting", "list", "--json", *filters).stdout)) == count


@pytest.mark.parametrize("since", ["1", "h", "-1h", "1w", "", "1000000d"])
def test_a_time_that_is_none_is_refused_with_examples(database, since):
    result = worker("waiting", "list", "--since", since)
    assert result.exit_code == 2
    assert "90s, 30m, 1h or 7d" in result.output


def test_where_no_terminal_is_each_item_is_a_line(database):
    ids = waiting(database, 2)
    lines = worker("waiting", "list").stdout.splitlines()
    assert {json.loads(line)["id"] for line in lines} == set(ids)


def test_one_command_is_cancelled_once_somebody_has_said_yes(database):
    first, _ = waiting(database, 2)
    result = worker("waiting", "cancel", first)
    assert "Cancel 1 command? [y/N]" in result.output
    assert statuses(database) == ["retrying", "retrying"]
    result = worker("waiting", "cancel", first, "--yes")
    assert (result.exit_code, result.stdout) == (0, "Cancelled 1 command.\n")
    assert statuses(database) == ["failed", "retrying"]
    assert audited(database) == [("waiting cancel", {"ids": [first], "commands": 1})]


def test_one_that_does_not_wait_costs_the_others_nothing(database):
    (waits,) = waiting(database, 1)
    stranger = str(uuid4())
    result = worker("waiting", "cancel", "--yes", stranger, waits)
    assert (result.exit_code, statuses(database)) == (1, ["failed"])
    assert "Cancelled 1 command." in result.output
    assert f"{stranger} is not a waiting command." in result.output


def test_many_are_cancelled_once_somebody_has_said_yes(database):
    ids = waiting(database, 3)
    result = worker("waiting", "cancel", "--all", input="y\n")
    assert "Cancel 3 commands? [y/N]" in result.output
    assert "Cancelled 3 commands." in result.output
    assert len(rows(database, dead_letters)) == 3
    expected = {"ids": ids, "commands": 3}
    assert audited(database) == [("waiting cancel", expected)]


@pytest.mark.parametrize("answer", ["n\n", "\n", ""])
def test_who_does_not_say_yes_changes_nothing(database, answer):
    waiting(database, 2)
    for verb in ("cancel", "now"):
        assert worker("waiting", verb, "--all", input=answer).exit_code == 1
    assert statuses(database) == ["retrying", "retrying"]
    assert audited(database) == []


def test_all_of_one_type_are_cancelled(database):
    waiting(database, 2)
    worker("waiting", "cancel", "--all", "--type", "thing.Other", "--yes")
    assert statuses(database) == ["retrying", "retrying"]
    worker("waiting", "cancel", "--all", "--type", CREATE, "--yes")
    assert statuses(database) == ["failed", "failed"]


def test_commands_are_listed_by_cause_and_hurried_or_cancelled_by_it(database):
    ids = waiting(database, 2)
    Processor(component(database, lambda _: 1 / 0)).apply([read(CREATE, create())])
    first, second = json.loads(worker("waiting", "groups", "--json").stdout)
    assert (first["commands"], second["commands"]) == (2, 1)
    assert second["error"].startswith("ZeroDivisionError")
    worker("waiting", "cancel", "--group", first["id"], "--yes")
    assert statuses(database) == ["failed", "failed", "retrying"]
    assert audited(database) == [
        ("waiting cancel", {"cause": first["id"], "ids": ids, "commands": 2})
    ]


def test_many_are_hurried(database):
    ids = waiting(database, 2)
    result = worker("waiting", "now", "--all", "--yes")
    assert result.stdout == "Due now: 2 commands.\n"
    listed = json.loads(worker("waiting", "list", "--json").stdout)
    assert all(item["due_at"] <= database.now().isoformat() for item in listed)
    expected = {"ids": ids, "commands": 2}
    assert audited(database) == [("waiting now", expected)]


def test_commands_are_moved_to_a_time_or_by_a_span(database):
    first, second = waiting(database, 2)
    result = worker("waiting", "move", first, "--to", "2100-01-31T18:00")
    assert (result.exit_code, result.stdout) == (0, "Moved 1 command.\n")
    worker("waiting", "move", second, "--to", "2h")
    listed = json.loads(worker("waiting", "list", "--json").stdout)
    assert [item["id"] for item in listed] == [second, first]
    assert listed[1]["due_at"] == "2100-01-31T18:00:00+00:00"
    in_two_hours = datetime.fromisoformat(listed[0]["due_at"]) - database.now()
    assert timedelta(hours=1, minutes=50) < in_two_hours <= timedelta(hours=2)
    done, said = audited(database)[0]
    assert (done, said["to"]) == ("waiting move", "2100-01-31T18:00:00+00:00")


def test_who_waits_for_a_turn_is_listed_without_a_time_and_is_not_moved(database):
    processor = Processor(component(database))
    first, second = (read(UPDATE, update(UUID(int=1))) for _ in range(2))
    for one in (first, second):
        defer(processor, one)
    database.dispose()
    listed = json.loads(worker("waiting", "list", "--json").stdout)
    assert [(item["reason"], item["due_at"] is None) for item in listed] == [
        *(("lock", False), ("turn", True))
    ]
    screen = StringIO()
    terminal = Console(file=screen, force_terminal=True, width=160, no_color=True)
    with patch.object(printing, "console", terminal):
        worker("waiting", "list")
    assert f"blocked by command {str(first.command_id)[:8]}" in screen.getvalue()
    for verb in (["now"], ["move", "--to", "2h"]):
        result = worker("waiting", *verb, str(second.command_id))
        assert result.exit_code == 1
        assert f"{second.command_id} is blocked by command {first.command_id}." in result.output
    result = worker("waiting", "move", "--to", "2h", str(first.command_id))
    assert f"{first.command_id} waits for a lock, and cannot be postponed." in result.output


@pytest.mark.parametrize(
    "words",
    [
        [],
        ["--all", str(uuid4())],
        [str(uuid4()), "--type", CREATE],
        ["--group", "a", str(uuid4())],
        ["7"],
    ],
)
def test_who_does_not_say_which_is_told_how(database, words):
    assert worker("waiting", "now", *words).exit_code == 2


def test_the_audit_is_listed_the_newest_first_and_exported_the_oldest_first(database):
    (first, second, third) = waiting(database, 3)
    for command_id in (first, second, third):
        worker("waiting", "now", command_id)
    listed = json.loads(worker("audit", "list", "--json", "--limit", "2").stdout)
    assert [item["parameters"]["ids"] for item in listed] == [[third], [second]]
    before = worker("audit", "list", "--json", "--before", str(listed[-1]["id"])).stdout
    assert [item["parameters"]["ids"] for item in json.loads(before)] == [[first]]
    lines = [json.loads(line) for line in worker("audit", "export").stdout.splitlines()]
    assert [line["parameters"]["ids"] for line in lines] == [[first], [second], [third]]
    assert lines[-1] == listed[0]
