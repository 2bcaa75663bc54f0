"""`verify` and `migrate` name the fields that do not equal the text in their column."""

import json
import sqlite3
from contextlib import closing
from dataclasses import dataclass, make_dataclass
from enum import Enum, IntEnum, StrEnum
from uuid import UUID

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import relationship

from domain import AggregateRoot, Change, Command, CommandHandler, handles
from persistence import Mapping
from persistence.aggregates.verification import find_fields_unlike_text
from persistence.columns import Choice
from tests.support.command_line import worker
from tests.support.project import ROOT
from worker import Aggregate

NOTICE = "a field does not equal its stored text"

State = Enum("State", {"OPEN": "open", "BLOCKED": "blocked"})
Colour = StrEnum("Colour", {"RED": "red"})
Size = Enum("Size", {"SMALL": "small"}, type=str)
Level = IntEnum("Level", {"LOW": 1})


def foreign_table(name, *columns, tables=None):
    key = sa.Column("id", sa.BigInteger, primary_key=True, autoincrement=False)
    return sa.Table(name, tables or sa.MetaData(), key, sa.Column("version", sa.Integer), *columns)


def dto_with(**fields):
    return make_dataclass("SomeDTO", ({"id": int, "version": int} | fields).items())


def mapping_with(column_type, field_type):
    table = foreign_table("cards", sa.Column("state", column_type))
    return Mapping(dto_with(state=field_type), table)


def places(mapping, view=None):
    return [each.place for each in find_fields_unlike_text(mapping, view or mapping.view())]


def test_exactly_the_fields_that_differ_from_their_text_are_found():
    unlike = [
        (sa.Text, State),
        (sa.String(9), State | None),
        (sa.Enum("open", "blocked", name="state"), State),
        (sa.CHAR(32), UUID),
        (sa.Uuid(as_uuid=False), UUID | None),
    ]
    others = [
        (sa.Text, str),
        (sa.Text, Colour),
        (sa.Text, Size | None),
        (sa.Integer, Level),
        (sa.Text, Level),
        (sa.Enum(State), State),
        (Choice(State), State),
        (sa.Uuid, UUID),
    ]
    assert [pair for pair in unlike + others if places(mapping_with(*pair))] == unlike


def test_a_field_that_only_the_view_converts_is_found():
    assert places(mapping_with(sa.Text, str), dto_with(state=State)) == ["cards.state"]


def test_a_field_of_a_part_is_found():
    cards = foreign_table("cards")
    columns = sa.Column("card_id", sa.ForeignKey("cards.id")), sa.Column("state", sa.Text)
    holds = foreign_table("holds", *columns, tables=cards.metadata)
    hold = dto_with(state=State)
    properties = {"holds": relationship(hold, cascade="all, delete-orphan")}
    mapping = Mapping(dto_with(holds=list), cards, properties, (Mapping(hold, holds),))
    assert places(mapping) == ["holds.state"]


@dataclass(frozen=True, kw_only=True)
class Issue(Command):
    card_id: int


@dataclass
class CardDTO:
    id: int
    version: int = 0
    state: State = State.OPEN


class Card(AggregateRoot[CardDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Issued:
        pass


class CardHandler(CommandHandler[Card]):
    @handles(Issue)
    def issue(self, command: Issue) -> Change:
        return self.saved(Card(CardDTO(command.card_id)), Card.Issued())


CARDS = foreign_table("cards", sa.Column("state", sa.Text))
AGGREGATES = (Aggregate(name="card", handler=CardHandler, mapping=Mapping(CardDTO, CARDS)),)


@pytest.fixture
def file(tmp_path, monkeypatch):
    """Return the SQLite file of a project with cards, which has only their table."""
    file = tmp_path / "cards.db"
    monkeypatch.setenv("DATABASE_URL", f"sqlite:///{file}")
    monkeypatch.setenv("AGGREGATES", __name__)
    monkeypatch.setenv("LOG_FORMAT", "json")
    execute(file, "CREATE TABLE cards (id BIGINT PRIMARY KEY, version INTEGER, state TEXT)")
    return file


def execute(file, script):
    with closing(sqlite3.connect(file)) as connection:
        connection.executescript(script)


def named_columns(result):
    assert result.exit_code == 0, result.output
    lines = [json.loads(line) for line in result.stderr.splitlines() if NOTICE in line]
    return [line["column"] for line in lines]


def test_a_first_migrate_names_none_and_verify_names_them_without_failing(file):
    assert named_columns(worker("migrate")) == []

    result = worker("verify", "--json")

    assert named_columns(result) == ["cards.state"]
    assert json.loads(result.stdout) == []


def test_the_migrate_from_a_release_that_gave_texts_names_them_once(file):
    execute(file, (ROOT / "tests/upgrades/releases/ac803f46/sqlite.sql").read_text())
    assert named_columns(worker("migrate")) == ["cards.state"]
    assert named_columns(worker("migrate")) == []
