"""How an integer or text key is found and checked, and the table and schema that it gets."""

import pytest
import sqlalchemy as sa
from alembic.operations import ops
from sqlalchemy.dialects import postgresql
from sqlalchemy.schema import CreateTable

from persistence.schema.column_types import column_types_differ
from persistence.schema.rendering import render_alembic_operations
from tests.sample.natural_ids import AGGREGATES, ARTICLE, INVOICE
from tests.unit.domain.introspection.helpers import ID, content
from worker.composition import build_message_catalogue

NUMBER = "Number = NewType('Number', int)"
TABLE = """
import sqlalchemy as sa
from persistence.columns import metadata
from persistence.mapping import Mapping
TABLE = sa.Table("accounts", metadata, sa.Column("id", sa.{}, primary_key=True))
"""
MAPPING = "mapping=Mapping(AccountDTO, TABLE)"

KEYS = {
    "its name": {"open": "size: int; account_id: int", "key": "account_id", "dto": "id: int"},
    "its NewType": {"open": "size: int; code: Number", "key": "code", "dto": "id: Number"},
    "keys": {
        "open": "size: int; code: int",
        "key": "code",
        "dto": "id: int",
        "entry": "keys=('code',)",
    },
}


@pytest.mark.parametrize("parts", KEYS.values(), ids=KEYS)
def test_an_integer_key_is_found_by(project, parts):
    wire = project.start(before=NUMBER, **parts)
    (event,) = wire.send("account.Open", size=3, **{parts["key"]: 7})
    assert content(event) == {parts["key"]: 7}


@pytest.mark.parametrize("fields", ["code: {}", "user_id: UUID; code: {}"])
@pytest.mark.parametrize("id_type", ["int", "str"])
def test_the_key_is_never_found_by_its_position(project, id_type, fields):
    line = project.refusal(open=fields.format(id_type), key="code", dto=f"id: {id_type}")
    assert line.startswith("Cannot tell which field of bank.Open, bank.Touch holds the id")
    assert f"`account_id: {id_type}`" in line


def test_two_fields_of_the_ids_type_need_keys(project):
    line = project.refusal(before=NUMBER, open="a: Number; b: Number", key="a", dto="id: Number")
    assert "'a' or 'b'. Name it in the aggregate's entry" in line


@pytest.mark.parametrize(
    ("key_type", "id_type"), [("UUID", "int"), ("str", "int"), ("bool", "int"), ("int", "str")]
)
def test_the_key_must_have_the_type_of_the_id(project, key_type, id_type):
    line = project.refusal(open=f"account_id: {key_type}", dto=f"id: {id_type}")
    assert line.startswith(f"bank.Open.account_id has the type {key_type}, but it is a key")
    assert f"Declare it as `{id_type}`" in line


def test_an_id_of_another_type_is_refused(project):
    line = project.refusal(dto="id: date")
    assert line.startswith("bank.AccountDTO.id has the type date")
    assert "must be a UUID, an int or a str" in line


WITH_ARTICLES = {
    "entry": "others={'sku': 'article'}",
    "after": "from tests.sample import natural_ids\nAGGREGATES += natural_ids.AGGREGATES",
}


def test_a_field_in_others_must_have_the_id_type_of_its_aggregate(project):
    line = project.refusal(touch="account_id: UUID; sku: UUID", **WITH_ARTICLES)
    assert line.startswith("bank.Touch.sku has the type UUID")
    assert "the id of the article is a str" in line


def test_an_invalid_id_in_others_is_refused(project):
    wire = project.start(touch="account_id: UUID; sku: str", **WITH_ARTICLES)
    (failed,) = wire.send("account.Touch", account_id=ID, sku="")
    assert (failed.type, failed.body["code"]) == ("CommandFailed", "invalid")
    assert failed.body["reason"].startswith("sku: A text id must have 1 to 200 characters")


def test_an_event_field_with_the_keys_name_must_have_the_ids_type(project):
    events = "@message\nclass Opened:\n    account_id: str"
    line = project.refusal(open="account_id: int", dto="id: int", events=events)
    assert line.startswith("bank.Account.Opened.account_id has the type str")


def test_an_event_field_with_the_keys_name_must_hold_the_id(project):
    wire = project.start(
        open="account_id: int",
        dto="id: int",
        events="@message\nclass Opened:\n    account_id: int",
        opened="Account.Opened(account_id=7)",
    )
    assert wire.send("account.Open", account_id=8) == []
    assert [content(event) for event in wire.send("account.Open", account_id=7)] == [
        {"account_id": 7}
    ]


@pytest.mark.parametrize(
    ("id_type", "column"),
    [("int", "Text"), ("str", "Integer"), ("str", "CHAR(8)"), ("str", "Text(collation='NOCASE')")],
)
def test_a_column_that_does_not_hold_the_id_exactly_is_refused(project, id_type, column):
    parts = {"open": f"account_id: {id_type}", "dto": f"id: {id_type}", "entry": MAPPING}
    assert "bank.AccountDTO.id is kept as" in project.refusal(before=TABLE.format(column), **parts)


def test_an_id_that_is_declared_as_text_is_refused_with_a_uuid_column(project):
    line = project.refusal(
        before=TABLE.format("Uuid"), open="code: UUID", key="code", dto="id: str", entry=MAPPING
    )
    assert line.startswith("bank.AccountDTO.id is declared as str, which its column Uuid() does")


@pytest.mark.parametrize(
    ("entry", "sql", "source"),
    [
        (INVOICE, "id BIGINT NOT NULL", "sa.BigInteger(), autoincrement=False"),
        (ARTICLE, 'id TEXT COLLATE "C" NOT NULL', "sa.Text(collation='C'), 'postgresql'"),
    ],
    ids=["int", "str"],
)
def test_the_column_of_the_id_is_the_same_in_a_migration(entry, sql, source):
    table = entry.mapping.table
    migration = render_alembic_operations(ops.UpgradeOps([ops.CreateTableOp.from_table(table)]))
    assert sql in str(CreateTable(table).compile(dialect=postgresql.dialect()))
    assert source in "\n".join(migration)


@pytest.mark.parametrize(
    ("entry", "reflected"), [(INVOICE, sa.BIGINT()), (ARTICLE, sa.TEXT())], ids=["int", "str"]
)
def test_the_migrated_column_of_the_id_needs_no_further_migration(entry, reflected):
    assert not column_types_differ(reflected, entry.mapping.table.c.id.type)


def test_the_json_schema_of_a_text_key_has_the_length_of_an_id():
    schema = build_message_catalogue(AGGREGATES).commands["article.Restock", 1]
    key = schema.fields["sku"].json_schema()
    assert (key["minLength"], key["maxLength"]) == (1, 200)
