"""Finding, claiming and locking tasks reads only the rows concerned, however many tasks wait."""

from datetime import timedelta
from functools import partial
from uuid import uuid4

import pytest
from sqlalchemy import event, text

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.waiting import due_scan
from persistence.waiting.leases import Lease
from persistence.waiting.tasks.claims import TaskClaimer
from tests.extended.query_plans.test_deadline_query_plans import explaining_statements

SIZES = [10_000, pytest.param(100_000, marks=pytest.mark.long)]
TYPES = ["task.Due", "task.Later", "task.None"]
FAR_AHEAD = timedelta(days=36_500)
COLUMNS = "component, due_at, body, properties, command_id, attempt, reason, task_type, task_due_at"
# The due tasks share one time, as the follow-ups of one command do.
STORE_TASKS_ON_POSTGRESQL = f"""
    INSERT INTO retries ({COLUMNS})
    SELECT 'tests', '9000-01-01', '', '{{}}', lpad(to_hex(n), 32, '0')::uuid, 1, 'task',
        CASE WHEN n % 2 = 0 THEN 'task.Due' ELSE 'task.Later' END,
        now() + CASE WHEN n % 2 = 0 THEN interval '-1 hour' ELSE interval '1 hour' END
    FROM generate_series(1, CAST(:count AS int)) AS n
"""
STORE_TASKS_ON_SQLITE = f"""
    INSERT INTO retries ({COLUMNS})
    WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < :count)
    SELECT 'tests', '9000-01-01 00:00:00.000000', x'', '{{}}', printf('%032x', n), 1, 'task',
        CASE WHEN n % 2 = 0 THEN 'task.Due' ELSE 'task.Later' END,
        CASE WHEN n % 2 = 0 THEN '2020' ELSE '2100' END || '-01-01 00:00:00.000000'
    FROM numbers
"""
MAX_ROWS_PER_STATEMENT = 30
MAX_PAGES_PER_STATEMENT = 500
MAX_SQLITE_INSTRUCTIONS = 10_000


def peek_claim_and_lock(database: Database) -> None:
    claimer = TaskClaimer(database, "tests")
    lease = Lease(uuid4(), database.now() + timedelta(minutes=1))
    assert list(claimer.next_due_times(TYPES, FAR_AHEAD, with_suspects=False)) == TYPES[:2]
    assert claimer.claim("task.Later", 8, lease, with_suspects=True) == []
    claimed = claimer.claim("task.Due", 8, lease, with_suspects=True)
    with Batch(database, "tests") as batch:
        locked, _ = batch.tasks.lock([uuid4(), *(task.command_id for task in claimed)])
    assert len(locked) == 8


@pytest.mark.parametrize("count", SIZES)
def test_postgresql_reads_only_the_tasks_that_it_claims(postgresql_copies, postgresql_url, count):
    with Database(postgresql_copies().url) as database:
        with database.engine.begin() as connection:
            connection.execute(text("ALTER TABLE retries SET (autovacuum_enabled = false)"))
            connection.execute(text(STORE_TASKS_ON_POSTGRESQL), {"count": count})

        for statistics in ("missing", "fresh"):
            with explaining_statements(database) as statements:
                peek_claim_and_lock(database)

            assert len(statements) == 5
            for each in statements:
                assert each.rows <= MAX_ROWS_PER_STATEMENT, (statistics, each)
                assert each.pages <= MAX_PAGES_PER_STATEMENT, (statistics, each)
            with database.autocommit_connection() as connection:
                connection.execute(text("ANALYZE retries"))


def test_an_idle_type_does_not_keep_a_busy_one_from_finding_a_late_task(sqlite, monkeypatch):
    elapsed = 0.0
    monkeypatch.setattr(due_scan, "monotonic", lambda: elapsed)
    sqlite.write(text(STORE_TASKS_ON_SQLITE), {"count": 4})
    claimer = TaskClaimer(sqlite, "tests")
    look = partial(claimer.next_due_times, within=timedelta(0), with_suspects=True)
    assert look(TYPES)["task.Due"].year == 2020

    sqlite.write(text("UPDATE retries SET task_due_at = '2019-01-01 00:00:00.000000' WHERE id = 4"))
    elapsed += 30
    assert look(["task.None"]) == {}
    assert look(TYPES)["task.Due"].year == 2019


def test_a_suspect_that_was_passed_over_is_found_as_soon_as_it_may_run(sqlite, monkeypatch):
    monkeypatch.setattr(due_scan, "monotonic", lambda: 0.0)  # No further full scan is due.
    sqlite.write(text(STORE_TASKS_ON_SQLITE), {"count": 4})
    crashed = "UPDATE retries SET starts = 2, task_due_at = '2019-01-01 00:00:00.000000'"
    sqlite.write(text(f"{crashed} WHERE id = 2"))
    look = partial(TaskClaimer(sqlite, "tests").next_due_times, TYPES, timedelta(0))

    assert look(with_suspects=False)["task.Due"].year == 2020
    assert look(with_suspects=True)["task.Due"].year == 2019


@pytest.mark.parametrize("count", SIZES)
def test_sqlite_reads_only_the_tasks_that_it_claims(sqlite, count):
    sqlite.write(text(STORE_TASKS_ON_SQLITE), {"count": count})
    progress_calls = []

    def count_instructions(connection, _record, _proxy):
        connection.set_progress_handler(lambda: progress_calls.append(None), 10)

    event.listen(sqlite.engine, "checkout", count_instructions)
    peek_claim_and_lock(sqlite)

    assert 0 < len(progress_calls) * 10 < MAX_SQLITE_INSTRUCTIONS
