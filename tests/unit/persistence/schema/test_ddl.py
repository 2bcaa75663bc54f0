"""Two scripts that leave the same constraints, indexes and types are read alike."""

import pytest

from persistence.schema.ddl import Definitions

TABLE = "CREATE TABLE t (a INTEGER, b TEXT);"
CHECK = "ALTER TABLE t ADD CONSTRAINT c CHECK (a > 0);"
INDEX = "CREATE INDEX i ON t (a) WHERE b <> 'x; y';"
ENUM = "CREATE TYPE e AS ENUM ('a', 'b');"


def read(script):
    definitions = Definitions()
    definitions.read(script)
    return [(each.kind, each.table, each.name, each.text) for each in definitions.all]


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (CHECK, 'alter table only public."t" add constraint "c" check ((A>0)) not valid -- new'),
        (CHECK, "CREATE TABLE t (a INTEGER CONSTRAINT c CHECK (a > 0) NOT NULL)"),
        (CHECK, "ALTER TABLE t ADD COLUMN z INTEGER, ADD CONSTRAINT c CHECK (a > 0)"),
        (CHECK, CHECK.replace("(a", "(z") + "ALTER TABLE t RENAME z TO a"),
        (CHECK, CHECK.replace(" t ", " u ") + "ALTER TABLE u RENAME TO t"),
        (CHECK, CHECK.replace(" c ", " d ") + "ALTER TABLE t RENAME CONSTRAINT d TO c"),
        (CHECK, CHECK + INDEX + "ALTER TABLE t DROP COLUMN b"),
        (CHECK, CHECK + INDEX + "DROP INDEX CONCURRENTLY IF EXISTS i"),
        (INDEX, CHECK + INDEX + "ALTER TABLE t DROP CONSTRAINT c"),
        (INDEX, "CREATE INDEX IF NOT EXISTS i ON t USING btree (a ASC) WHERE (b != 'x; y')"),
        (ENUM, TABLE + CHECK + ENUM + "DROP TABLE t"),
        (ENUM, "CREATE TYPE e AS ENUM ('b'); ALTER TYPE e ADD VALUE 'a' BEFORE 'b'"),
        (ENUM, "CREATE TYPE e AS ENUM ('a', 'c'); ALTER TYPE e RENAME VALUE 'c' TO 'b'"),
        (
            "CREATE TABLE t (a INTEGER, PRIMARY KEY (a), FOREIGN KEY(a) REFERENCES u (id))",
            "CREATE TABLE t (a INTEGER PRIMARY KEY REFERENCES v (key));"
            "ALTER TABLE v RENAME COLUMN key TO id; ALTER TABLE v RENAME TO u",
        ),
        (
            "ALTER TABLE t ADD PRIMARY KEY (a)",
            "ALTER TABLE t ADD PRIMARY KEY (key); ALTER TABLE t RENAME key TO a",
        ),
    ],
)
def test_the_same(one, other):
    assert read(one)
    assert read(one) == read(other)


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (CHECK, CHECK.replace(">", ">=")),
        (CHECK.replace("a > 0", "(a OR b) AND c"), CHECK.replace("a > 0", "a OR (b AND c)")),
        (INDEX, INDEX.replace("x; y", "X; y")),
        (INDEX.replace("x; y", "an asc"), INDEX.replace("x; y", "an")),
        (INDEX, INDEX.replace("INDEX", "UNIQUE INDEX")),
    ],
)
def test_different(one, other):
    assert read(one) != read(other)
