"""A handler gets the type that its DTO declares, or the start is refused."""

import os
from collections.abc import Mapping as AnyMapping
from collections.abc import Sequence
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from enum import Enum, Flag, IntEnum, IntFlag, StrEnum
from ipaddress import IPv4Address
from typing import Any, Final, Literal, NewType, TypedDict
from uuid import UUID

import pytest
import sqlalchemy as sa
from pydantic import AwareDatetime, EmailStr
from sqlalchemy.dialects import postgresql
from sqlalchemy.ext.mutable import MutableDict
from sqlalchemy.orm import composite, relationship

from domain import JsonValue
from persistence import Mapping
from persistence.aggregates.field_types import check_field_types
from persistence.aggregates.foreign_rows import is_same_value
from persistence.aggregates.snapshot_pages import SnapshotPageReader
from persistence.aggregates.verification import verify_stored_aggregates_by_page
from persistence.aggregates.views import SQLViews
from persistence.batches.batch import Batch
from persistence.columns import Choice, ExactDecimal, Timestamp, metadata
from persistence.engine.errors import MappingError, StatementRefused
from tests.support import interpreter
from tests.support.records import Records, record_aggregate


class State(Enum):
    OPEN = "open"
    BLOCKED = "blocked"


class Colour(StrEnum):
    RED = "red"


class Level(IntEnum):
    LOW = 1
    HIGH = 2


class Right(IntFlag):
    READ = 1
    WRITE = 2


class Grade(Enum):
    GOOD = 1


class Email(str):
    __slots__ = ()


class Graded(sa.Integer):
    def result_processor(self, dialect, coltype):
        return Grade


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
    (sa.Integer, Level),
    (sa.SmallInteger, Right | None),
    (sa.Integer, bool),
    (sa.Boolean, int),
    (sa.Integer, Decimal),
    (ExactDecimal(9, 0), int),
    (Graded, Grade),
    (sa.Text, Email),
    (sa.Text, EmailStr),
    (Timestamp, AwareDatetime),
    (sa.Enum(Colour), Literal["red"]),
    (sa.JSON, MutableDict),
    (sa.JSON, JsonValue),
    (postgresql.JSONB, dict[str, JsonValue]),
    (postgresql.INET, IPv4Address),
    (postgresql.INET, str),
    (postgresql.HSTORE, dict[str, str]),
    (sa.Interval, timedelta),
    (sa.PickleType, Address),
]
UNFIT = [
    (sa.Integer, Grade),
    (sa.BigInteger, Grade | None),
    (sa.Integer, Flag("Days", "MONDAY")),
    (sa.Integer, State),
    (sa.ARRAY(sa.Integer), list[Level]),
    (sa.Text, Level),
    (sa.Text, Final[int]),
    (sa.Text, Decimal | None),
    (sa.Text, date),
    (Timestamp, date),
    (sa.Date, datetime),
    (sa.Uuid, str),
    (sa.Enum(Colour), State),
    (Choice(State), str),
    (sa.JSON, Address),
    (sa.JSON, list[Address]),
    (sa.JSON, tuple[str, ...]),
    (sa.JSON, dict[int, str]),
    (sa.JSON, dict[str, Decimal]),
    (sa.ARRAY(sa.Text), list[State]),
    (sa.ARRAY(sa.Text), set[str]),
]


@pytest.mark.parametrize(("column_type", "field_type"), FITTING)
def test_a_column_that_gives_equal_values_is_accepted(column_type, field_type):
    check_field_types(mapping_with(column_type, field_type).dto)


@pytest.mark.parametrize(("column_type", "field_type"), UNFIT)
def test_a_column_that_gives_another_type_is_refused(column_type, field_type):
    with pytest.raises(MappingError, match=r"PurseDTO\.value is declared as"):
        check_field_types(mapping_with(column_type, field_type).dto)


def test_a_view_with_an_enum_that_is_not_converted_is_refused(sqlite):
    view = make_dataclass("PurseView", [("id", int), ("value", Grade)])
    with pytest.raises(MappingError, match=r"PurseView\.value .* extend IntEnum"):
        SQLViews(sqlite, view, mapping_with(sa.Integer, int), "purse")


def test_an_int_enum_may_stand_for_a_number_in_an_event_and_in_a_collection(sqlite):
    values = {"value": Level.HIGH, "all": (Right.WRITE,)}
    fields = {"value": int, "all": tuple[int, ...]}
    records = Records(sqlite, record_aggregate(fields, stored=values, published=values))
    (event,) = records.put({"value": 1, "all": []})
    assert (event.body["value"], event.body["all"], records.views()[0].all) == (2, [2], (2,))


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
    [
        (sa.Text, State.BLOCKED, "blocked"),
        (sa.CHAR(32), UUID(int=10), f"{10:032x}"),
        (sa.Integer, Level.HIGH, 2),
        (sa.SmallInteger, Right.READ | Right.WRITE, 3),
        (sa.BigInteger, Right(0), 0),
        (sa.Integer, True, 1),
    ],
)
def test_a_column_of_our_own_converts(database, own_tables, column_type, value, text, default):
    mapping = mapping_with(column_type, type(value) | None, own_tables)
    mapping.table.c.value.default = default and sa.ColumnDefault(default)
    mapping.table.create(database.engine)
    seen = []

    new = store(database, mapping.dto(1, 1, value))
    store(database, new, lambda dto: seen.append(dto.value))

    views = SQLViews(database, mapping.view(), mapping, "purse")
    snapshot = SnapshotPageReader(database, "tests", "purse", mapping, mapping.view())
    seen += [new.value, views.list(value=value)[0].value, snapshot.read(None, 1).states[1]["value"]]
    assert list(map(repr, seen)) == [repr(value)] * 4
    assert database.read(sa.select(mapping.table.c.value)) == [(text,)]


@pytest.mark.parametrize("kind", [Right, bool])
def test_a_number_that_its_class_would_change_is_kept(database, own_tables, kind):
    mapping = mapping_with(sa.Integer, kind, own_tables)
    mapping.table.create(database.engine)

    store(database, mapping.dto(1, 1, -1))

    assert database.read(sa.select(mapping.table.c.value)) == [(-1,)]


def test_a_column_of_our_own_with_a_zone_takes_no_naive_datetime(postgresql, own_tables):
    mapping = mapping_with(sa.DateTime(timezone=True), datetime, own_tables)
    mapping.table.create(postgresql.engine)
    with pytest.raises(StatementRefused, match="has no time zone"):
        store(postgresql, mapping.dto(1, 1, datetime.fromisoformat("2026-01-31T12:00")))


def test_a_text_that_no_command_has_changed_keeps_its_spelling(database, own_tables):
    mapping = mapping_with(sa.Text, UUID, own_tables)
    mapping.table.create(database.engine)
    database.write(mapping.table.insert().values(id=1, version=1, value="AB" * 16))

    store(database, mapping.dto(1, 1, None), lambda dto: None)

    assert database.read(sa.select(mapping.table.c.value)) == [("AB" * 16,)]


def mapping_with_composite(status, tables):
    state, level = sa.Column("state", sa.Text), sa.Column("level", sa.Integer)
    table = sa.Table("purses", tables, state, level)
    purse = make_dataclass("PurseDTO", [("id", int), ("version", int), ("status", status)])
    mapping = Mapping(purse, table, {"status": composite(status, state, level)})
    mapping.apply()
    return mapping


def test_the_columns_of_a_composite_are_checked(own_tables):
    status = make_dataclass("Status", [("state", State), ("level", Grade)])
    with pytest.raises(MappingError, match=r"Status\.level is declared as Grade"):
        check_field_types(mapping_with_composite(status, own_tables).dto)


@dataclass
class Status:
    state: State
    level: Level | None


@dataclass
class StatusThatConverts:
    state: State
    level: Grade

    def __post_init__(self):
        self.state, self.level = State(self.state), Grade(self.level)

    def __composite_values__(self):
        return self.state.value, self.level.value


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (Status(State.OPEN, Level.HIGH), Status(State.BLOCKED, None)),
        (Status(State.OPEN, None), Status(State.OPEN, Level.LOW)),
        (StatusThatConverts("open", 1), StatusThatConverts("blocked", 1)),
    ],
)
def test_a_composite_gets_its_types(database, own_tables, first, second):
    mapping = mapping_with_composite(type(first), own_tables)
    mapping.table.create(database.engine)
    seen = []

    def change(dto):
        seen.append(dto.status)
        dto.status = second

    store(database, store(database, store(database, mapping.dto(1, 1, first)), change), change)

    assert repr(seen) == repr([first, second])


def test_the_key_of_a_part_converts(database, own_tables):
    line = make_dataclass("LineDTO", [("state", State), ("level", Level)])
    purse = make_dataclass("PurseDTO", [("id", int), ("version", int), ("lines", list)])
    lines = sa.Table(
        "purse_lines",
        own_tables,
        sa.Column("purse_id", sa.ForeignKey("purses.id"), primary_key=True),
        sa.Column("state", sa.Text, primary_key=True),
        sa.Column("level", sa.Integer),
    )
    properties = {"lines": relationship(line, cascade="all, delete-orphan")}
    mapping = Mapping(purse, sa.Table("purses", own_tables), properties, (Mapping(line, lines),))
    mapping.apply()
    own_tables.create_all(database.engine, [mapping.table, lines])

    def keep_blocked(dto):
        dto.lines = [each for each in dto.lines if each.state is State.BLOCKED]
        assert dto.lines[0].level is Level.LOW
        dto.lines[0].level += 1

    store(database, store(database, purse(1, 1, [line(each, 1) for each in State])), keep_blocked)

    assert database.read(sa.select(lines.c.state, lines.c.level)) == [("blocked", 2)]


@pytest.mark.parametrize(("column_type", "stored"), [(Parsed, "7"), (sa.Text, None)])
def test_verify_finds_a_value_of_another_type(database, column_type, stored):
    mapping = mapping_with(column_type, str)
    mapping.table.create(database.engine)
    database.write(mapping.table.insert().values(id=5, version=1, value=stored))

    (page,) = verify_stored_aggregates_by_page(database, mapping.dto, lambda dto: dto)

    assert [(each.aggregate_id, each.place) for each in page.problems] == [(5, "purses.value")]


@pytest.mark.slow
def test_the_start_is_refused(sqlite, tmp_path):
    (tmp_path / "unfit.py").write_text(
        "import sqlalchemy as sa\n"
        "from tests.sample.thing_table import things\n"
        "things.c.value.type = sa.Integer()\n"
        "from tests.sample.things import AGGREGATES\n"
    )
    settings = {"AGGREGATES": "unfit", "PYTHONPATH": str(tmp_path), "DATABASE_URL": str(sqlite.url)}

    result = interpreter.run(["worker", "verify"], os.environ | settings, seconds=60)

    assert result.returncode != 0
    assert "Traceback" not in result.stderr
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
