"""On SQLite, `batch_alter_table` keeps all of a table, or the migration is rolled back."""

import sqlite3
from contextlib import closing

import pytest
from sqlalchemy import make_url

from tests.support.table_shop import TableShop

pytestmark = pytest.mark.slow
TRIGGER = "CREATE TRIGGER noted AFTER INSERT ON items BEGIN INSERT INTO log VALUES (new.mail); END"
LOWER = "CREATE UNIQUE INDEX ix_lower ON items (lower(mail))"
ITEMS = [
    """CREATE TABLE items (
        id INTEGER PRIMARY KEY AUTOINCREMENT, mail TEXT, code TEXT, size INT CHECK (size > 0),
        name TEXT COLLATE NOCASE, net_twice INT AS (size * 4), twice INT AS (size * 2) STORED,
        tags TEXT DEFAULT '{"a"\\:1}', spare INT, CONSTRAINT plain CHECK (code <> ' \\:x'))""",
    "CREATE TABLE log (mail TEXT)",
    "CREATE UNIQUE INDEX ix_code ON items (code COLLATE NOCASE DESC)",
    LOWER,
    TRIGGER,
    "INSERT INTO items (id) VALUES (70)",
    "DELETE FROM items",
]
BATCH = 'with op.batch_alter_table("items", recreate="always") as batch_op:'
UNIQUE = '    batch_op.create_unique_constraint("uq_spare", ["spare"])'
RENAME = '    batch_op.alter_column("mail", new_column_name="address")'


def execution(*statements):
    return [f"op.execute({each!r})" for each in statements]


@pytest.fixture
def shop(new_shop, tmp_path, sqlite_database):
    shop = TableShop(new_shop, tmp_path, sqlite_database)
    shop.settings["PYTHONWARNINGS"] = "ignore"
    shop.write_by_hand(*execution(*ITEMS))
    shop.migrate()
    return shop


def query(url, sql):
    with closing(sqlite3.connect(make_url(url).database)) as connection, connection:
        return connection.execute(sql).fetchall()


def names(url):
    sql = "SELECT name FROM sqlite_master WHERE tbl_name = 'items' AND sql IS NOT NULL"
    return {name for (name,) in query(url, sql)}


@pytest.mark.parametrize("command", ["shop migrate", "alembic upgrade heads"])
def test_a_batch_keeps_all_of_the_table(shop, command):
    (url,) = shop.urls
    shop.write_by_hand(BATCH, UNIQUE, BATCH, "    pass")
    shop.run(url, *command.split())

    query(url, "INSERT INTO items (mail, code, size, name) VALUES ('a', 'a', 3, 'Ann')")
    row = query(url, "SELECT id, twice, net_twice, tags FROM items WHERE name = 'ANN'")
    assert row == [(71, 6, 12, '{"a":1}')]
    assert ("a",) in query(url, "SELECT mail FROM log")
    for column, value in (("mail", "'A'"), ("code", "'A'"), ("code", "' :x'"), ("size", 0)):
        with pytest.raises(sqlite3.IntegrityError):
            query(url, f"INSERT INTO items ({column}) VALUES ({value})")


def test_a_migration_may_create_again_or_drop_what_a_batch_used_to_lose(shop, tmp_path):
    shop.write_by_hand(BATCH, UNIQUE, *execution(TRIGGER))
    shop.migrate()
    shop.write_by_hand(*execution(LOWER.replace("lower(", "upper(")))
    shop.write_by_hand(
        BATCH, '    batch_op.drop_index("ix_code")', *execution("DROP TRIGGER IF EXISTS noted")
    )
    for url in (shop.urls[0], f"sqlite:///{tmp_path}/new.db"):
        shop.run(url, "shop", "migrate")
        assert names(url) == {"items", "ix_lower"}
        assert query(url, "SELECT 1 FROM sqlite_master WHERE sql LIKE '%upper(mail)%'")


def test_an_index_and_a_check_go_with_their_column(shop):
    shop.write_by_hand(
        *execution("DROP TRIGGER noted"),
        BATCH,
        *(f"    batch_op.drop_column({name!r})" for name in ("mail", "size", "twice", "net_twice")),
    )
    shop.migrate()
    assert names(shop.urls[0]) == {"items", "ix_code"}


def test_what_cannot_be_kept_stops_the_migration_unless_the_database_is_new(shop, tmp_path):
    (url,) = shop.urls
    shop.write_by_hand(BATCH, RENAME)
    said = " ".join(shop.refusal(url, "shop", "migrate").split())
    assert "would lose the index ix_lower, which names items.mail, and the trigger noted" in said
    assert names(url) == {"items", "ix_code", "ix_lower", "noted"}
    assert "has lost the index" in shop.run(f"sqlite:///{tmp_path}/new.db", "shop", "migrate")

    shop.prepend(
        "".join(f"    {line}\n" for line in execution("DROP TRIGGER noted", "DROP INDEX ix_lower"))
    )
    shop.migrate()


def test_a_trigger_and_an_index_serve_the_rest_of_the_migration(shop):
    shop.write_by_hand(
        BATCH,
        UNIQUE,
        BATCH.replace("items", "log"),
        "    pass",
        'op.rename_table("items", "goods")',
        *execution("INSERT INTO goods (mail) VALUES ('a')"),
    )
    shop.migrate()
    assert ("a",) in query(shop.urls[0], "SELECT mail FROM log")
    with pytest.raises(sqlite3.IntegrityError):
        query(shop.urls[0], "INSERT INTO goods (mail) VALUES ('A')")


@pytest.mark.parametrize(
    ("statements", "logged"),
    [
        (["ALTER TABLE items DROP COLUMN mail"], []),
        (["DROP TABLE log", "CREATE TABLE log (other TEXT, more TEXT)"], []),
        ([TRIGGER.replace("noted", "noted_anew")], [(1,)]),
        (["INSERT INTO items (id) VALUES (1)", "DELETE FROM log", TRIGGER], [(1,)]),
    ],
    ids=["column", "table", "other name", "pause"],
)
def test_a_migration_that_relies_on_a_loss_builds_a_new_database(
    shop, tmp_path, statements, logged
):
    shop.write_by_hand(*execution("DELETE FROM log"), BATCH, UNIQUE, *execution(*statements))
    assert "would lose" in shop.refusal(shop.urls[0], "shop", "migrate")
    new = f"sqlite:///{tmp_path}/new.db"
    shop.run(new, "shop", "migrate")
    query(new, "INSERT INTO items DEFAULT VALUES")
    assert query(new, "SELECT 1 FROM log") == logged


@pytest.mark.parametrize(
    "part",
    [
        "a INT REFERENCES items (id) ON DELETE CASCADE",
        "a TEXT, UNIQUE (a COLLATE NOCASE)",
        "a TEXT UNIQUE ON CONFLICT IGNORE",
    ],
)
def test_a_clause_that_reflection_overlooks_stops_the_migration(shop, part):
    creation = execution(f"CREATE TABLE notes ({part})")
    shop.write_by_hand(*creation, BATCH.replace("items", "notes"), "    pass")
    assert "would lose a clause" in shop.refusal(shop.urls[0], "shop", "migrate")
