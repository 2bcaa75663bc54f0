"""Migrations that reach beyond the component's own PostgreSQL schema."""

import pytest
from sqlalchemy import inspect, text

from tests.support import pages
from tests.support.changing_shop import edit
from tests.support.postgresql import connect
from tests.support.table_shop import TableShop

pytestmark = pytest.mark.slow
KEY = 'sa.Column("id", sa.Integer, primary_key=True)'


@pytest.fixture
def shop(new_shop, tmp_path, postgresql_database):
    return TableShop(new_shop, tmp_path, postgresql_database)


def execute(shop, sql):
    with connect(shop.urls[0]) as connection:
        connection.execute(text(sql))


CITEXT = f"{pages.example('how-to/change-a-class.md', 'extension')}\n\ndef upgrade"
TRIGRAMS = 'postgresql_using="gin", postgresql_ops={"mail": "gin_trgm_ops"}'


@pytest.mark.parametrize(
    ("extension", "parts", "edits"),
    [
        (
            "citext",
            'sa.Column("mail", postgresql.CITEXT)',
            [(r"postgresql\.CITEXT\(\)", "Citext()"), ("\ndef upgrade", CITEXT)],
        ),
        (
            "pg_trgm",
            f'sa.Column("mail", sa.Text), sa.Index("ix_mail", "mail", {TRIGRAMS})',
            [("gin_trgm_ops", "public.gin_trgm_ops")],
        ),
    ],
    ids=["type", "operator class"],
)
def test_an_extension_in_another_schema_is_to_be_qualified(shop, extension, parts, edits):
    (url,) = shop.urls
    execute(shop, f"CREATE EXTENSION {extension}")
    shop.settings["DATABASE_SCHEMA"] = "own"
    shop.declare(f'sa.Table("items", metadata, {KEY}, {parts})')
    shop.write_migration()

    said = shop.refusal(url, "shop", "migrate")

    assert "DATABASE_SCHEMA" in said
    assert "Qualify a type, operator class" in said
    for pattern, replacement in edits:
        edit(shop.newest, pattern, replacement)
    shop.migrate()
    assert shop.new_migration().endswith("the existing migrations match the classes.\n")


def accounts(*columns: str) -> str:
    return f'sa.Table("accounts", metadata, {", ".join([KEY, *columns])}, schema="sales")'


def test_a_table_that_names_its_schema_gets_a_column_or_a_refusal(shop):
    (url,) = shop.urls
    execute(shop, "CREATE SCHEMA sales")
    shop.declare(accounts())
    shop.write_migration()
    shop.migrate()
    assert shop.new_migration().endswith("the existing migrations match the classes.\n")

    note = 'sa.Column("note", sa.Text)'
    shop.declare(accounts(note))
    assert "create_table" not in shop.write_migration().read_text()
    shop.migrate()
    with connect(url) as connection:
        assert len(inspect(connection).get_columns("accounts", "sales")) == 2

    shop.declare(accounts(note, 'sa.Column("owner", sa.Text, nullable=False)'))
    said = shop.refusal(url, "shop", "new", "migration", "owner")
    assert "sales.accounts" in said
    assert "DATABASE_SCHEMA" in said
