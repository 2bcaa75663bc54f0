"""`worker show`, for aggregates of any type."""

import json
from dataclasses import dataclass
from enum import Enum
from io import StringIO
from typing import Any
from uuid import UUID, uuid4

import pytest
import structlog
from click.testing import CliRunner, Result
from rich.console import Console

from persistence.engine.database import Database
from tests.support.component import component
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.cli import cli, printing
from worker.component import Component
from worker.processing.processor import Processor


@pytest.fixture
def thing_id(migrated_sqlite_url: str, monkeypatch: pytest.MonkeyPatch) -> UUID:
    """Return a thing with a value."""
    monkeypatch.setenv("DATABASE_URL", migrated_sqlite_url)
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    thing_id = uuid4()
    with Database(migrated_sqlite_url) as database:
        Processor(component(database)).apply(
            [read(CREATE, create(thing_id)), read(UPDATE, update(thing_id, "blue"))]
        )
    return thing_id


def show(*words: str) -> Result:
    before = structlog.get_config()
    try:
        return CliRunner().invoke(cli, ["show", *words])
    finally:
        structlog.configure(**before)


def shown(*words: str) -> Any:
    result = show(*words)
    assert result.exit_code == 0, result.output
    return json.loads(result.stdout)


def test_an_aggregate_is_shown_by_its_type_and_id(thing_id):
    expected = {"thing_id": str(thing_id), "value": "blue", "version": 2}
    assert shown("thing", str(thing_id)) == expected


def test_the_type_may_be_left_out_where_there_is_one(thing_id):
    assert shown(str(thing_id))["value"] == "blue"


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (["thing", "7"], "The id must be a UUID"),
        (["animal", str(uuid4())], "There is no aggregate type 'animal'. Choose from: thing."),
        (["thing", str(UUID(int=7))], f"There is no thing {UUID(int=7)}."),
        (
            ["an", "thing", str(uuid4())],
            "There is no aggregate type 'an thing'. Choose from: thing.",
        ),
        ([], "Missing argument"),
    ],
)
def test_who_asks_wrongly_is_told_how(thing_id, words, sentence):
    result = show(*words)
    assert result.exit_code != 0
    assert sentence in result.output


def test_an_enumeration_is_shown_by_its_value_on_a_terminal(thing_id, monkeypatch):
    class Status(Enum):
        PAID = "paid"

    @dataclass(frozen=True)
    class View:
        id: UUID
        status: Status = Status.PAID

    output = StringIO()
    monkeypatch.setattr(printing, "console", Console(file=output, force_terminal=True))
    monkeypatch.setattr(Component, "queries", lambda *_: {thing_id: View(thing_id)})
    assert show("thing", str(thing_id)).exit_code == 0
    assert "paid" in output.getvalue()
    assert "PAID" not in output.getvalue()
