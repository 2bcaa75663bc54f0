"""Each row of the table of types in docs/reference/fields.md is true of messages and columns."""

import json
import re
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime, timedelta
from types import SimpleNamespace
from typing import Any, Literal, NamedTuple, get_origin
from uuid import UUID

import pytest
import sqlalchemy
from sqlalchemy import Column, Integer, MetaData, Table, select

import persistence.columns
import schemas.fields
from domain.introspection.annotations import parse_annotation
from persistence.columns.json_types import json_converter_for_type
from persistence.mapping import Mapping
from schemas.fields.fast_schema import FastSchema
from schemas.fields.parts import PartSchema, add_schema_fields_from_dataclass, make_schema_class
from schemas.json_body import to_compact_json
from tests.support import pages

PAGE = "reference/fields.md"
(TABLE,) = re.findall(r"<!-- table: types -->\n+((?:\|.*\n)+)", pages.page_path(PAGE).read_text())


class Row(NamedTuple):
    """One row of the table, as it stands there."""

    python: str
    wire: str
    field: str
    column: str


_HEADER, _RULE, *TABLE_LINES = TABLE.splitlines()
ROWS = [Row(*re.findall(r"`([^`]+)`", line)) for line in TABLE_LINES]

FIELDS: dict[str, Any] = {name: getattr(schemas.fields, name) for name in schemas.fields.__all__}
PYTHON: dict[str, Any] = {
    **{"dataclass": dataclass, "Literal": Literal},
    **{"date": date, "datetime": datetime, "timedelta": timedelta, "UUID": UUID},
}
exec(compile(pages.example(PAGE, "own types"), PAGE, "exec"), PYTHON)
FIELDS |= {name: PYTHON[name] for name in ("Line", "Status")}
FIELDS["LineSchema"] = make_schema_class(PartSchema, PYTHON["Line"], part=PYTHON["Line"])
COLUMNS = {
    **{
        name: getattr(sqlalchemy, name)
        for name in ("Text", "BigInteger", "Boolean", "Date", "Uuid")
    },
    **{name: getattr(persistence.columns, name) for name in persistence.columns.__all__},
    **{name: PYTHON[name] for name in ("Line", "Status", "JsonValue")},
}
every_row = pytest.mark.parametrize("row", ROWS, ids=lambda row: row.python)


def value_of(row: Row) -> Any:
    return schema_of(row).read({"field": json.loads(row.wire)})["field"]


def schema_of(row: Row) -> FastSchema:
    return type("One", (FastSchema,), {"field": eval(row.field, FIELDS)})()


def test_every_field_has_a_row():
    named = {name for row in ROWS for name in re.findall(r"[A-Z]\w+(?=\()", row.field)}
    assert named == set(schemas.fields.__all__) - {"Field", "PartSchema", "said"}


def test_every_column_of_ours_has_a_row():
    named = {name for row in ROWS for name in re.findall(r"[A-Z]\w+(?=\()", row.column)}
    assert named >= set(persistence.columns.__all__) - {"SerialKey", "metadata"}


@every_row
def test_field_and_column_follow_from_the_python_type(row):
    one = make_dataclass("One", [("field", eval(row.python, PYTHON))])
    schema = add_schema_fields_from_dataclass(FastSchema, one)()
    assert schema.fields["field"].json_schema() == schema_of(row).fields["field"].json_schema()
    (column,) = Mapping(one, Table("one", MetaData())).table.c
    assert repr(column.type) == repr(eval(row.column, dict(COLUMNS)))


@every_row
def test_what_the_field_reads_is_of_the_python_type(row):
    kind = parse_annotation(eval(row.python, PYTHON)).type
    value = value_of(row)
    origin = get_origin(kind) or kind
    assert type(value) is {Literal: str, PYTHON["JsonValue"]: dict}.get(origin, origin)
    json_converter_for_type(kind).write(value)  # which refuses what is of another type inside


@every_row
def test_what_the_field_writes_is_what_it_read(row):
    written = schema_of(row).write(SimpleNamespace(field=value_of(row)))
    assert json.loads(to_compact_json(written)) == {"field": json.loads(row.wire)}


@every_row
def test_what_the_column_takes_it_gives_back(row, database):
    column = Column("value", eval(row.column, dict(COLUMNS)))
    table = Table("tried", MetaData(), Column("id", Integer, primary_key=True), column)
    with database.engine.begin() as connection:
        table.create(connection)
        connection.execute(table.insert(), {"id": 1, "value": value_of(row)})
        assert connection.scalar(select(column)) == value_of(row)
