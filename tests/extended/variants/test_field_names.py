"""Fields may have any name, in a table and on the wire, or the start names the remedy."""

import keyword
import logging
import re
import sys
from dataclasses import dataclass, replace
from types import ModuleType
from typing import Dict, List, Tuple  # noqa: UP035 - these spellings are under test
from uuid import uuid4

import pytest
import sqlalchemy as sa
from click.testing import CliRunner

from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from persistence.engine.errors import MappingError
from schemas import fields
from schemas.base import CommandSchema, EventSchema
from schemas.catalogue import derive_missing_schemas_and_fields
from schemas.errors import CatalogueError
from tests.support.component import settings
from tests.support.project import ROOT
from tests.support.records import PUT, Records, record_aggregate
from worker.cli import cli
from worker.composition import compose
from worker.console.pages.send import form_fields_for_schema
from worker.operations.drafts import build_validated_command_draft
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.page import render_catalogue_page, snippets

# The keywords of SQLite that PostgreSQL does not list as its own.
SQLITE_KEYWORDS = """autoincrement exclusive fail glob ignore indexed pragma query regexp rowid
    virtual plan""".split()  # noqa: SIM905 - easier to compare with the manual
UNUSABLE_ON_POSTGRESQL = ["xmin", "xmax", "cmin", "cmax", "ctid", "tableoid", "a" * 64, "ž" * 32]


@pytest.mark.server
@pytest.mark.parametrize("orm", [False, True])
def test_a_field_may_be_named_like_any_keyword(database, postgresql, orm):
    keywords = [row.word for row in postgresql.read(sa.text("SELECT word FROM pg_get_keywords()"))]
    names = {*keywords, *SQLITE_KEYWORDS, "base", "described"}
    names -= {"version", "timestamp", *keyword.kwlist}
    columns = [sa.Column("returning", sa.BigInteger, server_default="0")] if orm else []
    aggregate = record_aggregate(dict.fromkeys(sorted(names), int), columns=columns)
    records = Records(database, aggregate)
    bodies = [
        {"record_id": str(uuid4()), **dict.fromkeys(names, 1)} for _ in range(MIN_ROWS_FOR_COPY + 1)
    ]
    records.put(*bodies[: 1 if orm else MIN_ROWS_FOR_COPY])
    records.put(bodies[-1], {**bodies[0], "returning": 2, "lateral": 3})
    assert {(view.returning, view.lateral) for view in records.views()} == {(1, 1), (2, 3)}


@pytest.mark.parametrize("name", UNUSABLE_ON_POSTGRESQL)
def test_a_name_that_postgresql_cannot_have_stops_the_start_there(name):
    never_opened = settings("postgresql+psycopg://127.0.0.1:1/never-opened")
    with pytest.raises(MappingError, match=rf"RecordDTO\.{name} .*[Rr]ename the field"):
        compose(never_opened, [record_aggregate({name: int})])


def test_such_a_field_works_with_a_column_of_another_name(database):
    columns = [sa.Column("x_min", sa.BigInteger, key="xmin")]
    records = Records(database, record_aggregate({"xmin": int}, columns=columns))
    record_id = str(uuid4())
    for value in (1, 2):
        records.put({"record_id": record_id, "xmin": value})
    assert [view.xmin for view in records.views()] == [2]


@pytest.mark.parametrize("name", ["xmin", "a" * 64])
def test_such_a_name_works_on_sqlite_with_one_warning(sqlite, name, caplog):
    with caplog.at_level(logging.WARNING):
        records = Records(sqlite, record_aggregate({name: int}))
        records.put({name: 7})
    assert getattr(records.views()[0], name) == 7
    (warning,) = caplog.messages
    assert re.search(rf"RecordDTO\.{name} .*PostgreSQL", warning)


@pytest.mark.parametrize(
    "bare",
    [list, List, dict, Dict, tuple, Tuple, set, frozenset, list[List]],  # noqa: UP006
)
def test_a_collection_without_item_type_is_refused_with_class_and_field(bare):
    with pytest.raises(MappingError, match=r"RecordDTO\.tags has no column: .*list\[X\]"):
        record_aggregate({"tags": bare})
    (command,) = record_aggregate({}).handler.commands()
    extended = dataclass(frozen=True)(type("Tag", (command,), {"__annotations__": {"tags": bare}}))
    with pytest.raises(CatalogueError, match=r"Tag\.tags .*name the type of its items"):
        derive_missing_schemas_and_fields([], {extended: "Tag"}, {})


@pytest.fixture
def renamed():
    """Return a component whose messages have other names for all standard fields."""
    aggregate = record_aggregate({"count": int})

    class PutSchema(CommandSchema):
        (message,) = aggregate.handler.commands()
        command_id = fields.Uuid(required=True, data_key="Request-Id")

    class StoredSchema(EventSchema):
        message = aggregate.aggregate.Stored
        event_id = fields.Uuid(data_key="Id")
        command_id = fields.Uuid(data_key="Cause")
        timestamp = fields.Timestamp(data_key="At")
        record_id = fields.Uuid(data_key="Record")

    return compose(settings(), [replace(aggregate, schemas=(PutSchema, StoredSchema))])


def test_the_catalogue_uses_the_wire_names_of_standard_fields(renamed):
    catalogue = build_asyncapi_document(renamed, "1")
    (example,) = catalogue["components"]["messages"]["record.Stored"]["examples"]
    assert example["headers"]["causation-id"] == example["payload"]["Cause"]
    assert example["headers"]["aggregate-id"] == example["payload"]["Record"]
    assert "Request-Id" in render_catalogue_page(catalogue)
    programs = snippets(catalogue["components"]["messages"][PUT], "queue")
    assert '"Request-Id": str(uuid.uuid4())' in programs["Python"]
    assert 'message_id=body["Request-Id"]' in programs["Python"]
    assert 'messageId: body["Request-Id"]' in programs["Node"]
    assert """Request-Id\\": \\"'"$command_id"'""" in programs["curl"]


def test_a_command_is_drafted_with_the_wire_name_of_its_id(renamed):
    command = build_validated_command_draft(
        renamed.codec, PUT, {"record_id": str(uuid4()), "count": 1}
    )
    assert command.content["Request-Id"] == command.command_id
    payload = build_asyncapi_document(renamed, "1")["components"]["messages"][PUT]["payload"]
    assert "Request-Id" not in [
        field["name"] for field in form_fields_for_schema(payload, "Request-Id")
    ]


@pytest.mark.parametrize("words", [["migrate"], ["new", "migration", "more", "--dry-run"]])
def test_a_name_that_postgresql_cannot_have_is_reported_before_a_migration(
    postgresql_database, monkeypatch, words
):
    module = ModuleType("boxes")
    module.__file__ = str(ROOT / "boxes.py")  # `new migration` looks for pyproject.toml beside it
    module.AGGREGATES = (record_aggregate({"xmin": int}),)
    monkeypatch.setitem(sys.modules, "boxes", module)
    monkeypatch.setenv("AGGREGATES", "boxes")
    monkeypatch.setenv("DATABASE_URL", postgresql_database)
    monkeypatch.setenv("AMQP_URL", settings().amqp_url)
    with pytest.raises(MappingError, match=r"RecordDTO\.xmin cannot be stored on PostgreSQL"):
        CliRunner().invoke(cli, words, catch_exceptions=False)
