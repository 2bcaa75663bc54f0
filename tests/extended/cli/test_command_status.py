"""`worker command ID`: what became of a command, in the states that everybody knows."""

import json
from collections.abc import Iterator
from io import StringIO
from typing import Any
from uuid import UUID, uuid4

import pytest
from click import unstyle
from rich.console import Console
from sqlalchemy import delete

from domain.messages import Command
from persistence.engine.database import Database
from persistence.inbox import reader as commands
from persistence.tables import inbox
from tests.support.command_line import worker
from tests.support.component import component
from tests.support.databases import on_sqlite
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.cli import printing
from worker.operations.actions import OperatorActions
from worker.processing.processor import Processor


@pytest.fixture
def database(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Database]:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    return database


def fail(command: Command) -> None:
    raise RuntimeError("a bug")


def came(database: Database, type: str, body: dict[str, Any], **properties: Any) -> str:
    """Let a command come, and return its id."""
    Processor(component(database)).apply([read(type, body, **properties)])
    return str(body["command_id"])


def failed(database: Database, body: dict[str, Any], attempts: int, **properties: Any) -> str:
    """Let the first of so many attempts fail, and return the command's id."""
    faulty = Processor(component(database, fail, max_attempts=attempts))
    faulty.apply([read(CREATE, body, **properties)])
    return str(body["command_id"])


def told(sought: str) -> Any:
    result = worker("command", sought, "--json")
    assert result.exit_code == 0, result.output
    return json.loads(result.stdout)


def test_one_that_was_applied_has_its_outcome_and_the_events_that_are_not_sent_yet(database):
    thing = uuid4()
    known = told(came(database, CREATE, create(thing)).upper())
    assert (known["state"], known["attempt"]) == ("applied", 1)
    assert known["outcome"]["headers"]["aggregate-id"] == str(thing)
    assert [event["type"] for event in known["unsent_events"]] == ["thing.Created"]
    assert known["dead_letters"] == known["commands"] == []


@on_sqlite
def test_one_that_was_rejected_says_why(database):
    known = told(came(database, UPDATE, update(uuid4())))
    assert (known["state"], known["outcome"]["body"]["code"]) == ("rejected", "not-found")


def test_one_that_waits_says_for_what(database):
    known = told(failed(database, create(), attempts=3))
    assert (known["state"], known["attempt"], known["outcome"]) == ("waiting", 2, None)
    assert known["waiting"]["error"].startswith("RuntimeError: a bug (at ")
    assert known["waiting"]["type"] == CREATE


def test_one_that_has_failed_names_its_dead_letter(database):
    known = told(failed(database, create(), attempts=1))
    assert known["state"] == "failed"
    (letter,) = known["dead_letters"]
    assert letter["reason"] == "RuntimeError: a bug"


@on_sqlite
def test_one_that_was_cancelled_has_failed(database):
    command_id = failed(database, create(), attempts=3)
    own = component(database)
    assert OperatorActions(own, "ann").cancel([UUID(command_id)]).unchanged_ids == []
    known = told(command_id)
    assert (known["state"], known["outcome"]["body"]["code"]) == ("failed", "cancelled")


def test_one_that_nobody_knows_is_unknown_whatever_it_is_called(database):
    for sought in (str(uuid4()), "order 7'--", "%"):
        known = told(sought)
        assert (known.pop("id"), known.pop("state")) == (sought, "unknown")
        assert not any(known.values())


@on_sqlite
def test_one_that_the_inbox_has_forgotten_is_unknown_though_its_letter_is_there(database):
    command_id = failed(database, create(), attempts=1)
    with database.engine.begin() as connection:
        connection.execute(delete(inbox))
    known = told(command_id)
    assert (known["state"], len(known["dead_letters"])) == ("unknown", 1)


def test_commands_are_found_by_aggregate_and_correlation_id(database):
    thing = uuid4()
    created = came(database, CREATE, create(thing), correlation_id="order 7")
    renamed = came(database, UPDATE, update(thing, str(uuid4())))
    waits = failed(database, create(), attempts=3, correlation_id="order 7")
    came(database, UPDATE, update(uuid4(), str(thing)))  # names it, and is another's
    assert [one["id"] for one in told(str(thing))["commands"]] == [renamed, created]
    assert {one["id"]: one["state"] for one in told("order 7")["commands"]} == {
        waits: "waiting",
        created: "applied",
    }
    assert told("order")["commands"] == []


def test_the_search_by_other_ids_ends_with_the_latest_commands(database, monkeypatch):
    thing = uuid4()
    came(database, CREATE, create(thing))
    latest = came(database, UPDATE, update(thing, "x"))
    monkeypatch.setattr(commands, "MAX_SEARCHED_ROWS", 1)
    assert [one["id"] for one in told(str(thing))["commands"]] == [latest]


@pytest.fixture
def screen(monkeypatch: pytest.MonkeyPatch) -> StringIO:
    shown = StringIO()
    terminal = Console(file=shown, force_terminal=True, width=80, no_color=True)
    monkeypatch.setattr(printing, "console", terminal)
    return shown


@on_sqlite
def test_a_person_reads_it_in_lines(database, screen):
    worker("command", failed(database, create(), attempts=3))
    assert "waiting" in screen.getvalue()
    assert "RuntimeError: a bug" in screen.getvalue()
    worker("command", str(uuid4()))
    assert "may still be in the queue" in " ".join(screen.getvalue().split())
    assert max(map(len, unstyle(screen.getvalue()).splitlines())) <= 80
