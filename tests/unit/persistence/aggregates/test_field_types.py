"""A handler gets the type that its DTO declares, or the project is told."""

import json
import os
from collections.abc import Mapping as AnyMapping
from collections.abc import Sequence
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum, IntEnum, StrEnum
from typing import Any, Final, Literal, NewType, TypedDict
from uuid import UUID

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import composite, relationship

from persistence import Mapping
from persistence.aggregates.field_types import find_unfit_columns
from persistence.aggregates.foreign_rows import is_same_value
from persistence.aggregates.snapshot_pages import SnapshotPageReader
from persistence.aggregates.verification import verify_stored_aggregates_by_page
from persistence.aggregates.views import SQLViews
from persistence.batches.batch import Batch
from persistence.columns import Choice, ExactDecimal, Timestamp, metadata
from tests.support import interpreter


class State(Enum):
    OPEN = "open"
    BLOCKED = "blocked"


class Colour(StrEnum):
    RED = "red"


class Level(IntEnum):
    LOW = 1


class Options(TypedDict):
    size: int


@dataclass
class Address:
    street: str


class Trimmed(sa.TypeDecorator):
    impl = sa.Text
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value.strip()


class Parsed(Trimmed):
    cache_ok = True

    def process_result_value(self, value, dialect):
        return int(value)


def mapping_with(column_type, field_type, tables=None) -> Mapping:
    table = sa.Table(
        "purses",
        sa.MetaData() if tables is None else tables,
        sa.Column("id", sa.BigInteger, primary_key=True, autoincrement=False),
        sa.Column("version", sa.Integer),
        sa.Column("value", column_type),
    )
    fields = {"id": int, "version": int, "value": field_type}
    mapping = Mapping(make_dataclass("PurseDTO", fields.items()), table)
    mapping.apply()
    return mapping


FITTING = [
    (sa.Text, State),
    (sa.String(20), Colour | None),
    (Trimmed, State),
    (sa.Enum("open", name="state"), State),
    (sa.Uuid(as_uuid=False), UUID),
    (sa.Enum(State), State),
    (sa.Enum(Colour), str),
    (Choice(State), State),
    (sa.Text, NewType("Name", str)),
    (sa.Text, Literal["a"]),
    (sa.Text, int | str),
    (sa.Text, Any),
    (sa.Text, "NotImported"),
    (Timestamp, datetime),
    (ExactDecimal(9, 2), Decimal),
    (Parsed, int),
    (sa.JSON, dict[str, list[int | None]]),
    (sa.JSON, AnyMapping[str, Any]),
    (sa.JSON, Options),
    (sa.ARRAY(sa.Text), Sequence[str]),
    (sa.ARRAY(sa.Integer), list[list[int]] | None),
    (sa.ARRAY(sa.Text, as_tuple=True), tuple[str, ...]),
]
UNFIT = [
    (sa.Integer, Level),
    (sa.Text, Level),
    (sa.Text, Final[int]),
    (sa.Integer, bool),
    (sa.Boolean, int),
    (sa.Integer, Decimal),
    (sa.Text, Decimal | None),
    (sa.Text, date),
    (Timestamp, date),
    (sa.Date, datetime),
    (sa.Uuid, str),
    (sa.Enum(Colour), State),
    (Choice(State), str),
    (ExactDecimal(9, 0), int),
    (sa.JSON, Address),
    (sa.JSON, list[Address]),
    (sa.JSON, tuple[str, ...]),
    (sa.JSON, dict[int, str]),
    (sa.JSON, dict[str, Decimal]),
    (sa.ARRAY(sa.Text), list[State]),
    (sa.ARRAY(sa.Text), set[str]),
]


def test_exactly_the_columns_that_give_another_type_are_found():
    found = [pair for pair in FITTING + UNFIT if find_unfit_columns(mapping_with(*pair).dto)]
    assert found == UNFIT


@pytest.fixture
def own_tables():
    before = set(metadata.tables.values())
    yield metadata
    for table in set(metadata.tables.values()) - before:
        metadata.remove(table)


def store(database, dto, change=None):
    """Store a new aggregate, or load it and change it. Return the DTO."""
    with Batch(database, "tests") as batch:
        aggregates = batch.segment.identity_map(type(dto), "purse")
        if change:
            dto = aggregates.get(dto.id)
            change(dto)
        aggregates.put(dto, [])
        batch.commit()
    return dto


@pytest.mark.parametrize("default", [None, "unused"], ids=["in bulk", "by the ORM"])
@pytest.mark.parametrize(
    ("column_type", "value", "text"),
    [(sa.Text, State.BLOCKED, "blocked"), (sa.CHAR(32), UUID(int=10), f"{10:032x}")],
)
def test_a_text_column_of_our_own_converts(database, own_tables, column_type, value, text, default):
    mapping = mapping_with(column_type, type(value) | None, own_tables)
    mapping.table.c.value.default = default and sa.ColumnDefault(default)
    mapping.table.create(database.engine)
    seen = []

    new = store(database, mapping.dto(1, 1, value))
    store(database, new, lambda dto: seen.append(dto.value))

    views = SQLViews(database, mapping.view(), mapping, "purse")
    snapshot = SnapshotPageReader(database, "tests", "purse", mapping, mapping.view())
    seen += [new.value, views.list(value=value)[0].value, snapshot.read(None, 1).states[1]["value"]]
    assert seen == [value] * 4
    assert database.read(sa.select(mapping.table.c.value)) == [(text,)]


def test_a_text_that_no_command_has_changed_keeps_its_spelling(database, own_tables):
    mapping = mapping_with(sa.Text, UUID, own_tables)
    mapping.table.create(database.engine)
    database.write(mapping.table.insert().values(id=1, version=1, value="AB" * 16))

    store(database, mapping.dto(1, 1, None), lambda dto: None)

    assert database.read(sa.select(mapping.table.c.value)) == [("AB" * 16,)]


def test_the_columns_of_a_composite_are_checked():
    status = make_dataclass("Status", [("state", State), ("note", str)])
    key = sa.Column("id", sa.Integer, primary_key=True)
    state, note = sa.Column("state", sa.Text), sa.Column("note", sa.Text)
    table = sa.Table("purses", sa.MetaData(), key, state, note)
    purse = make_dataclass("PurseDTO", [("id", int), ("status", status)])
    Mapping(purse, table, {"status": composite(status, state, note)}).apply()
    assert [each.place for each in find_unfit_columns(purse)] == ["purses.state"]


def test_the_key_of_a_part_converts(database, own_tables):
    line = make_dataclass("LineDTO", [("state", State), ("count", int)])
    purse = make_dataclass("PurseDTO", [("id", int), ("version", int), ("lines", list)])
    lines = sa.Table(
        "purse_lines",
        own_tables,
        sa.Column("purse_id", sa.ForeignKey("purses.id"), primary_key=True),
        sa.Column("state", sa.Text, primary_key=True),
    )
    properties = {"lines": relationship(line, cascade="all, delete-orphan")}
    mapping = Mapping(purse, sa.Table("purses", own_tables), properties, (Mapping(line, lines),))
    mapping.apply()
    own_tables.create_all(database.engine, [mapping.table, lines])

    def keep_blocked(dto):
        dto.lines = [each for each in dto.lines if each.state is State.BLOCKED]
        dto.lines[0].count += 1

    store(database, store(database, purse(1, 1, [line(each, 1) for each in State])), keep_blocked)

    assert database.read(sa.select(lines.c.state, lines.c.count)) == [("blocked", 2)]


@pytest.mark.parametrize(("column_type", "stored"), [(Parsed, "7"), (sa.Text, None)])
def test_verify_finds_a_value_of_another_type(database, column_type, stored):
    mapping = mapping_with(column_type, str)
    mapping.table.create(database.engine)
    database.write(mapping.table.insert().values(id=5, version=1, value=stored))

    (page,) = verify_stored_aggregates_by_page(database, mapping.dto, lambda dto: dto)

    assert [(each.aggregate_id, each.place) for each in page.problems] == [(5, "purses.value")]


@pytest.mark.slow
def test_the_start_warns_and_verify_fails_without_any_row(sqlite, tmp_path):
    (tmp_path / "unfit.py").write_text(
        "import sqlalchemy as sa\n"
        "from tests.sample.thing_table import things\n"
        "things.c.value.type = sa.Integer()\n"
        "from tests.sample.things import AGGREGATES\n"
    )
    settings = {"AGGREGATES": "unfit", "PYTHONPATH": str(tmp_path), "DATABASE_URL": str(sqlite.url)}

    result = interpreter.run(["worker", "verify"], os.environ | settings, seconds=60)

    assert result.returncode == 1
    (problem,) = map(json.loads, result.stdout.splitlines())
    assert (problem["problem"], problem["id"], problem["field"]) == ("wrong-type", None, "value")
    assert "value is declared as str, which its column Integer() does not give" in result.stderr


@pytest.mark.parametrize(
    ("old", "new", "is_same"),
    [
        ({"a": [1, Address("x")]}, {"a": [1, Address("x")]}, True),
        ({"a": [1]}, {"a": [True]}, False),
        ([Address(1)], [Address(1.0)], False),
        ([1], [1, 2], False),
        (object(), object(), False),
    ],
)
def test_a_change_inside_a_value_is_noticed(old, new, is_same):
    assert is_same_value(old, new) == is_same
