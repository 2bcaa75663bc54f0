"""What the text of a statement tells."""

import pytest

from persistence.held.statements import Kind, Settings, read_settings, read_statements


def read_one(sql):
    (statement,) = read_statements(sql)
    return statement


@pytest.mark.parametrize(
    ("sql", "kinds"),
    [
        ("", []),
        ("-- COMMIT", []),
        ("(SELECT 1) UNION (SELECT 2);", [Kind.QUERY]),
        ("SELECT ';'; COMMIT", [Kind.QUERY, Kind.CONTROL]),
        ("SELECT CASE WHEN a THEN 1\nEND", [Kind.QUERY]),
        ("INSERT INTO notes VALUES ('a; commit'), (E'\\'; commit')", [Kind.QUERY]),
        ('SELECT 1 AS "a; end"', [Kind.QUERY]),
        ("DO $a$ BEGIN NULL; END $a$", [Kind.OPAQUE]),
        ("DO $$ BEGIN NULL; END $$; ABORT", [Kind.OPAQUE, Kind.CONTROL]),
        ("CREATE TRIGGER a AFTER INSERT ON b BEGIN SELECT 1; END", [Kind.OPAQUE]),
        ("CREATE PROCEDURE a() BEGIN ATOMIC SELECT 1; END; COMMIT", [Kind.OPAQUE, Kind.CONTROL]),
        ("CALL a(); TRUNCATE b; NOTIFY c; COPY d FROM STDIN", [Kind.OPAQUE] * 4),
        ("SHOW timezone; FETCH 1 FROM a", [Kind.HARMLESS] * 2),
        ("SET a = 1; RESET ALL", [Kind.SETTING] * 2),
        ("BEGIN; begin immediate", [Kind.BEGIN] * 2),
        ("BEGIN READ ONLY; START TRANSACTION; PREPARE TRANSACTION 'a'", [Kind.CONTROL] * 3),
        ("-- done\nCommit And Chain", [Kind.CONTROL]),
    ],
)
def test_each_statement_has_a_kind(sql, kinds):
    assert [each.kind for each in read_statements(sql)] == kinds


@pytest.mark.parametrize(
    ("sql", "kind"),
    [
        ("SAVEPOINT a_1", Kind.SAVEPOINT),
        ('RELEASE SAVEPOINT "a_1"', Kind.RELEASE),
        ("release A_1", Kind.RELEASE),
        ("ROLLBACK TO SAVEPOINT a_1", Kind.ROLLBACK_TO),
        ("rollback transaction to a_1", Kind.ROLLBACK_TO),
    ],
)
def test_a_savepoint_has_its_name(sql, kind):
    assert read_one(sql)[:2] == (kind, "a_1")


@pytest.mark.parametrize(
    ("sql", "tables"),
    [
        ("SELECT 'update a' FROM b FOR UPDATE OF b", ""),
        ("SELECT 1 FROM a FOR NO KEY UPDATE SKIP LOCKED", ""),
        ('INSERT INTO "Shop"."Order Lines" VALUES (1)', "order_lines"),
        ("INSERT INTO a VALUES (1) ON CONFLICT (id) DO UPDATE SET b = 1", "a"),
        ("INSERT OR REPLACE INTO a VALUES (1)", "a"),
        ("UPDATE ONLY shop.a SET b = 1", "a"),
        ("UPDATE OR IGNORE a SET b = 1", "a"),
        ("UPDATE shop . a SET b = 1", "a"),
        ("DELETE FROM main.shop.a", "a"),
        ("DELETE /* all */ FROM\na", "a"),
        ("WITH gone AS (DELETE FROM a RETURNING *) INSERT INTO b TABLE gone", "a b"),
        ("MERGE INTO a USING b ON true WHEN MATCHED THEN UPDATE SET c = 1", "a"),
        ("EXPLAIN ANALYZE UPDATE a SET b = 1", "a"),
        ("SELECT 1 INTO a", "a"),
    ],
)
def test_the_targets_of_writes_are_found(sql, tables):
    assert read_one(sql).written_tables == set(tables.split())


@pytest.mark.parametrize(
    ("sql", "is_read"),
    [
        ("SELECT b FROM a", True),
        ("SELECT 1 FROM b JOIN shop.a USING (id)", True),
        ("TABLE a", True),
        ("UPDATE a SET b = 1", True),
        ("INSERT INTO b VALUES ((SELECT max(id) FROM a))", True),
        ("INSERT INTO a (b) VALUES (1)", False),
        ("INSERT INTO a (b) SELECT c FROM (VALUES (1)) AS given (c)", False),
        ("SELECT a.id FROM b AS c WHERE d = 'a'", False),
    ],
)
def test_a_table_that_may_be_read_is_found(sql, is_read):
    assert ("a" in (read_one(sql).read_names or ())) == is_read


def test_the_functions_that_may_be_called_are_found():
    statement = read_one("""INSERT INTO a (b) SELECT shop.Book (1), "Pay Out"(2), 'c()'""")
    assert statement.calls == {"book", "pay_out"}


@pytest.mark.parametrize(
    ("sql", "has_effect"),
    [
        ("SELECT 1 FROM a FOR KEY SHARE", True),
        ("SELECT pg_try_advisory_xact_lock(1)", True),
        ("LOCK TABLE a", True),
        ("DECLARE a CURSOR FOR SELECT 1", True),
        ("SET a = 1", True),
        ("SET LOCAL a = 1", False),
        ("SELECT 'for update' FROM a", False),
    ],
)
def test_what_a_rollback_would_undo_is_an_effect(sql, has_effect):
    assert read_one(sql).has_effect == has_effect


@pytest.mark.parametrize(
    ("sql", "parameters", "settings"),
    [
        ("UPDATE a SET b = 1", None, None),
        ("UPDATE a\nSET b = 1", None, Settings()),
        ("SET TRANSACTION READ ONLY; SET CONSTRAINTS ALL DEFERRED", None, Settings()),
        ("SET LOCAL ROLE a; set local time  zone 'UTC'", None, Settings(("role", "timezone"))),
        ("SET LOCAL SCHEMA 'a'", None, Settings(("search_path",))),
        ("SET LOCAL \"App\".user TO 'a'", None, Settings(("app.user",))),
        ("SET SESSION a = 1", None, Settings((), True)),
        ("RESET ALL", None, Settings((), True)),
        ("SELECT set_config('a.b', lower('C'), TRUE)", None, Settings(("a.b",))),
        ("SELECT set_config('a.b', 'c', false)", None, Settings((), True)),
        ("SELECT set_config(%s, %s, %s)", ("a.b", "c, false)", True), Settings(("a.b",))),
        ("SELECT set_config(%(n)s::VARCHAR, 'c', %(l)s)", {"n": "a", "l": True}, Settings(("a",))),
        (
            "SELECT set_config('a.b', 'c', true), set_config('d', 'e', 'f')",
            None,
            Settings(("a.b",), True),
        ),
    ],
)
def test_settings_are_found(sql, parameters, settings):
    assert read_settings(sql, parameters) == settings


def test_a_long_text_is_read_to_its_end():
    sql = "INSERT INTO a VALUES " + ", ".join(["('; commit')"] * 2000) + "; COMMIT"
    assert [each.kind for each in read_statements(sql)] == [Kind.QUERY, Kind.CONTROL]
