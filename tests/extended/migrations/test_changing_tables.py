"""Each change of a table gets a step, or is named with the lines that make it."""

import re

import pytest
from sqlalchemy import text

from tests.support.postgresql import connect
from tests.support.table_shop import TableShop, catalogue

pytestmark = pytest.mark.slow
NOTHING = "No migration is needed: the existing migrations match the classes.\n"
TABLES = r"""
sa.Table("shelves", metadata, sa.Column("id", sa.Integer, primary_key=True))
sa.Table(
    "items",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
    sa.Column("shelf", sa.Integer, sa.ForeignKey("shelves.id")),
    sa.Column("net", sa.Integer, server_default="100"),
    sa.Column("gross", sa.Integer, sa.Computed("net * 119 / 100", persisted=True), index=True),
    sa.Column("rest", sa.Integer, sa.Computed("net % 7", persisted=True)),
    sa.Column("twice", sa.Integer),
    sa.Column("mail", sa.Text),
    sa.Column("code", sa.Text().with_variant(sa.Text(collation="POSIX"), "postgresql")),
    sa.Column("note", sa.Text, server_default="none"),
    sa.Column("paid", sa.Boolean, server_default=sa.false()),
    sa.Column("seen", sa.DateTime),
    sa.Column("kind", sa.Text),
    sa.Column("made", sa.DateTime, server_default=sa.func.now()),
    sa.CheckConstraint("net > 0", name="net"),
    sa.CheckConstraint("gross < 1000", name="gross"),
    sa.CheckConstraint(r"mail NOT LIKE '%\:x'", name="mail"),
    sa.CheckConstraint(~sa.column("paid", sa.Boolean) | (sa.column("net") > 1), name="paid"),
    sa.Index("ix_mail", sa.text("lower(mail)")),
    sa.Index("ix_note", sa.text("length(note)")),
    sa.Index("ix_code", "code"),
    # more
)
"""
WITH_ENUM = TABLES.replace(
    "# more",
    """sa.Column("state", sa.Enum("OPEN", "LOST", "DONE", name="state"), server_default="OPEN"),
    sa.Index("ix_open", "net", postgresql_where=sa.text("state = 'OPEN'")),
    # more""",
)
NOCASE = 'sa.Text(collation="C").with_variant(sa.Text(collation="NOCASE"), "sqlite")'
CHANGES = {
    "new check": ("# more", 'sa.CheckConstraint("id > 0", name="id"), # more'),
    "changed check": ("net > 0", "net >= 0"),
    "removed check": ('sa.CheckConstraint("gross < 1000", name="gross"),', ""),
    "renamed check": ('name="paid"', 'name="payment"'),
    "new expression": ("# more", 'sa.Index("ix_abs", sa.text("abs(net)")), # more'),
    "changed expression": ('"lower(mail)")', '"upper(mail)"), unique=True'),
    "removed expression": ('sa.Index("ix_note", sa.text("length(note)")),', ""),
    "condition": ('"ix_code", "code"', '"ix_code", "code", sqlite_where=sa.text("net > 5")'),
    "tax rate": ("119", "120"),
    "new formula": ('"twice", sa.Integer', '"twice", sa.Integer, sa.Computed("id % 9 * 2", True)'),
    "removed formula": (', sa.Computed("net % 7", persisted=True)', ""),
    "new default": ("sa.DateTime)", "sa.DateTime, server_default=sa.func.now())"),
    "changed default": ('"none"', "\"50% 'off' :x\""),
    "changed flag": ("sa.false()", "sa.true()"),
    "removed default": (', server_default="100"', ""),
    "new collation": ('"mail", sa.Text', f'"mail", {NOCASE}'),
    "changed collation": ("POSIX", "C"),
    "foreign key": ('"shelves.id"', '"shelves.id", ondelete="CASCADE"'),
    "new foreign key": ("# more", 'sa.ForeignKeyConstraint(["id"], ["shelves.id"]), # more'),
}
CHANGES_FOR_POSTGRESQL = {
    "new label": ('"OPEN", "LOST"', '"NEW", "OPEN", "it\'s :paid", "LOST"'),
    "removed label": ('"LOST", ', ""),
    "label in a changed index": ("state = 'OPEN'", "state = 'SENT'", '"DONE"', '"DONE", "SENT"'),
    "label in a new index": (
        *("# more", 'sa.Index("ix_x", "id", postgresql_where=sa.text("state = \'X\'")), # more'),
        *('"DONE"', '"DONE", "X"'),
    ),
    "label as a default": ('default="OPEN"', 'default="FIRST"', 'Enum("', 'Enum("FIRST", "'),
    "text to enum": ('"kind", sa.Text', '"kind", sa.Enum("A", name="kind")'),
    "new enum column": ("# more", 'sa.Column("size", sa.Enum("S", "L", name="size")), # more'),
    "match": ('"shelves.id"', '"shelves.id", match="FULL"'),
    "method": ('"ix_code", "code"', '"ix_code", "code", postgresql_using="hash"'),
}


def change(source, edits):
    for old, new in zip(edits[::2], edits[1::2], strict=True):
        assert old in source
        source = source.replace(old, new, 1)
    return source


def case(source, is_on_server, changes, name):
    edits = [text for each in changes for text in each]
    marks = pytest.mark.long if len(changes) == 1 and "label in" not in name else ()
    return pytest.param(source, edits, is_on_server, id=name, marks=marks)


ALL = list(CHANGES.values())
CASES = [
    case(TABLES, False, ALL[:-2], "many without a step"),
    case(TABLES, False, ALL, "all without a server"),
    case(WITH_ENUM, True, [*ALL, *list(CHANGES_FOR_POSTGRESQL.values())[:3]], "all on a server"),
    *(case(TABLES, False, [edits], name) for name, edits in CHANGES.items()),
    *(
        case(WITH_ENUM, True, [edits], f"{name}, on a server")
        for name, edits in (CHANGES | CHANGES_FOR_POSTGRESQL).items()
    ),
]


@pytest.fixture
def shop(new_shop, tmp_path, sqlite_database, postgresql_database):
    shop = TableShop(new_shop, tmp_path, sqlite_database, postgresql_database)
    shop.settings["PYTHONWARNINGS"] = "ignore"  # A batch warns of each index on an expression.
    return shop


@pytest.mark.parametrize(("source", "edits", "is_on_server"), CASES)
def test_a_change_reaches_both_databases(shop, postgresql_server, source, edits, is_on_server):
    url = shop.urls[is_on_server]
    shop.declare(source)
    said = shop.new_migration(url)
    # Alembic writes that check without the backslash, so that `:x` counts as a parameter.
    assert re.findall(r"^ *(?:to do|note|skipped)  .*?(ck_\w+|$)", said, re.MULTILINE) == [
        "ck_items_mail"
    ], said
    shop.follow_advice(said)
    shop.migrate()
    for each in shop.urls:
        with connect(each) as connection:
            connection.execute(text("INSERT INTO shelves VALUES (1)"))
            connection.execute(text("INSERT INTO items (id, mail) VALUES (1, 'ann')"))

    shop.declare(change(source, edits))
    said = shop.new_migration(url)
    assert "match the classes" not in said
    shop.follow_advice(said)
    shop.newest.write_text(shop.newest.read_text().replace("convert=None", "convert=str"))
    shop.migrate()

    assert shop.new_migration(url) == NOTHING
    with postgresql_server.database() as declared:
        shop.create_all(declared)
        assert catalogue(shop.urls[1]) == catalogue(declared)
    for each in shop.urls:
        with connect(each) as connection:
            row = connection.execute(text("SELECT gross, rest, mail FROM items")).one()
        assert row == (120 if "120" in edits else 119, 2, "ann")
