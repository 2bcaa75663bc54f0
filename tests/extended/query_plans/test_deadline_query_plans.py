"""Neither a batch nor the scheduler reads more deadlines than it needs, however many are stored."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple
from uuid import UUID

import pytest
from sqlalchemy import event, text

from persistence.engine import sessions
from persistence.engine.database import Database
from persistence.waiting.due_commands import MAX_UNPLACED_ROWS, DueCommands
from tests.support.notes import Notes

FEW_DEADLINES = 20_000
# PostgreSQL may prefer to read all rows of a list that has only some hundred.
DUE_ROWS = 1500
# Each deadline has an aggregate of its own, but a tenth of them share that with the id 0.
STORE_DEADLINES_ON_POSTGRESQL = """
    WITH known AS (
        INSERT INTO inbox (component, command_id, digest, status, attempt, recorded_at)
        SELECT 'tests', lpad(to_hex(n), 32, '0')::uuid, '', 'retrying', 1, now()
        FROM generate_series(CAST(:first AS int), :last) AS n
    )
    INSERT INTO retries (component, due_at, body, properties, command_id, attempt, reason, joins)
    SELECT 'tests', now() + interval '1 hour' + n * interval '1 ms', '', '{}',
        lpad(to_hex(n), 32, '0')::uuid, 1, 'date',
        lpad(to_hex(CASE WHEN n % 10 = 0 THEN 0 ELSE n END), 32, '0')::uuid
    FROM generate_series(CAST(:first AS int), :last) AS n
"""
STORE_DEADLINES_ON_SQLITE = """
    INSERT INTO retries (component, due_at, body, properties, command_id, attempt, reason, joins)
    WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < :count)
    SELECT 'tests', '2100-01-01 00:00:00.000000', x'', '{}', printf('%032x', n), 1, 'date',
        printf('%032x', CASE WHEN n % 10 = 0 THEN 0 ELSE n END)
    FROM numbers
"""
STORE_DUE_LISTS = f"""
    INSERT INTO retries (component, due_at, body, properties, command_id, attempt, reason, joins)
    SELECT 'tests', now() - interval '1 second', convert_to(repeat('x', 400), 'UTF8'), '{{}}',
        gen_random_uuid(), 1, 'date', lpad(to_hex(n % :list_count), 32, 'f')::uuid
    FROM generate_series(1, {DUE_ROWS}) AS n
"""
SIZES = [FEW_DEADLINES, pytest.param(1_000_000, marks=pytest.mark.long)]
# A few rows are due in these tests, and a statement may look at each more than once.
MAX_ROWS_FOR_DUE_COMMANDS = 30
# To update some inbox entries, PostgreSQL reads the whole inbox while that has few pages.
MAX_PAGES_PER_STATEMENT = 500


class ExplainedStatement(NamedTuple):
    """The rows of `retries` that a statement has read, and the pages of any table or index."""

    rows: float
    pages: int
    statement: str


def rows_read_from_retries(plan: dict[str, Any]) -> float:
    """Add up the rows that the scans of an executed plan have returned or discarded."""
    rows = sum(rows_read_from_retries(child) for child in plan.get("Plans", ()))
    if plan.get("Relation Name") == "retries" and "Scan" in plan["Node Type"]:
        counts = ("Actual Rows", "Rows Removed by Filter", "Rows Removed by Index Recheck")
        rows += sum(plan.get(count, 0) for count in counts) * plan["Actual Loops"]
    return rows


@contextmanager
def explaining_statements(database: Database) -> Iterator[list[ExplainedStatement]]:
    """Run each statement on `retries` under EXPLAIN ANALYZE first, and roll that run back."""
    explained = []

    def explain(_connection, cursor, statement, parameters, _context, is_many):
        if "retries" not in statement or is_many:
            return
        with cursor.connection.transaction(force_rollback=True):
            prefix = "EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) "
            ((output,),) = cursor.connection.execute(prefix + statement, parameters).fetchall()
        plan = output[0]["Plan"]
        pages = plan["Shared Hit Blocks"] + plan["Shared Read Blocks"]
        explained.append(ExplainedStatement(rows_read_from_retries(plan), pages, statement))

    event.listen(database.engine, "before_cursor_execute", explain)
    yield explained
    event.remove(database.engine, "before_cursor_execute", explain)


def apply_commands_while_nothing_is_due(notes: Notes) -> None:
    notes.restart()
    assert notes.parts.scheduler.take_due(50) == []
    notes.deliver(notes.sent("one"), notes.sent("two"))
    assert notes.parts.loop.step().counts == {"applied": 2}


def apply_follow_ups_that_are_due(notes: Notes) -> None:
    notes.apply(notes.cause(notes.remind(), notes.remind()))
    notes.deliver(notes.sent("joins the wait list"))
    assert notes.run()["applied"] == 3


@pytest.mark.parametrize("count", SIZES)
def test_postgresql_reads_no_deadline_that_is_not_due(postgresql_copies, postgresql_url, count):
    with Database(postgresql_copies().url) as database:
        notes = Notes(database)
        notes.note_id = UUID(int=0)
        with database.engine.begin() as connection:
            connection.execute(text("ALTER TABLE retries SET (autovacuum_enabled = false)"))
        for first in range(0, count, FEW_DEADLINES):
            bounds = {"first": first + 1, "last": first + FEW_DEADLINES}
            with database.engine.begin() as connection:
                connection.execute(text(STORE_DEADLINES_ON_POSTGRESQL), bounds)

        for statistics in ("missing", "fresh"):
            with explaining_statements(database) as idle:
                apply_commands_while_nothing_is_due(notes)
            with explaining_statements(database) as busy:
                apply_follow_ups_that_are_due(notes)

            assert len(idle) >= 4
            assert [each for each in idle if each.rows] == [], statistics
            assert any(each.rows for each in busy)
            assert [each for each in busy if each.rows > MAX_ROWS_FOR_DUE_COMMANDS] == []
            assert [each for each in idle + busy if each.pages > MAX_PAGES_PER_STATEMENT] == []
            with database.autocommit_connection() as connection:
                connection.execute(text("ANALYZE retries, inbox"))


@pytest.mark.parametrize("statistics", ["missing", "outdated", "fresh"])
@pytest.mark.parametrize("other_count", [0, FEW_DEADLINES])
def test_postgresql_reads_the_start_of_a_long_due_list_only_once(
    postgresql_copies, postgresql_url, other_count, statistics
):
    limit = 100
    with Database(postgresql_copies().url) as database:
        with database.autocommit_connection() as connection:
            connection.execute(text("ALTER TABLE retries SET (autovacuum_enabled = false)"))
            others = {"first": 1, "last": other_count}
            connection.execute(text(STORE_DEADLINES_ON_POSTGRESQL), others)
            if statistics == "outdated":
                connection.execute(text("ANALYZE retries"))
            connection.execute(text(STORE_DUE_LISTS), {"list_count": 1})
            if statistics == "fresh":
                connection.execute(text("ANALYZE retries"))

        with explaining_statements(database) as explained:
            due = DueCommands(database, "tests").due_rows(database.now(), limit)

    assert [each.needs_place for each in due] == [True] * limit
    assert limit <= sum(each.rows for each in explained) <= limit + 2 * MAX_UNPLACED_ROWS


def count_rows_scanned_without_index(database: Database) -> int:
    with database.autocommit_connection() as connection:
        connection.execute(text("SELECT pg_stat_force_next_flush()"))
        return connection.scalar(
            text("SELECT seq_tup_read FROM pg_stat_user_tables WHERE relname = 'retries'")
        )


def test_a_plan_made_for_an_empty_table_examines_only_the_lists_of_returned_rows(
    postgresql_copies, postgresql_url, monkeypatch
):
    monkeypatch.setattr(sessions, "PLAN_LIFETIME_SECONDS", 600)
    limit = 10
    with Database(postgresql_copies().url) as database:
        with database.autocommit_connection() as connection:
            connection.execute(text("ALTER TABLE retries SET (autovacuum_enabled = false)"))
            connection.execute(text("VACUUM ANALYZE retries"))
        for _ in range(15):  # until psycopg has prepared the query, and the server keeps its plan
            assert DueCommands(database, "tests").due_rows(database.now(), limit) == []
        with database.autocommit_connection() as connection:
            connection.execute(text(STORE_DUE_LISTS), {"list_count": DUE_ROWS})

        assert len(DueCommands(database, "tests").due_rows(database.now(), limit)) == limit
        table_scans = count_rows_scanned_without_index(database) / DUE_ROWS

    assert table_scans > limit, "the old plan was not used"
    assert table_scans <= 1 + 3 * limit


@pytest.mark.parametrize("count", SIZES)
def test_sqlite_does_no_more_work_with_many_deadlines_than_with_none(sqlite, count):
    notes = Notes(sqlite)
    notes.note_id = UUID(int=0)
    progress_calls = []

    def count_instructions(connection, _record, _proxy):
        connection.set_progress_handler(lambda: progress_calls.append(None), 10)

    def measure_work() -> int:
        progress_calls.clear()
        apply_commands_while_nothing_is_due(notes)
        apply_follow_ups_that_are_due(notes)
        return len(progress_calls)

    with sqlite.engine.begin() as connection:
        connection.execute(text(STORE_DEADLINES_ON_SQLITE), {"count": count})
    event.listen(sqlite.engine, "checkout", count_instructions)
    work_with_deadlines = measure_work()
    with sqlite.engine.begin() as connection:
        connection.connection.set_progress_handler(None, 0)
        connection.execute(text("DELETE FROM retries"))
    assert 0 < work_with_deadlines < 1.5 * measure_work()
