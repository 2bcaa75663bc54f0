"""A task with an ordering key reads few rows, however many wait, and also during a backup."""

import pytest
from sqlalchemy import NullPool, create_engine, text

from tests.extended.query_plans.test_held_snapshot import SELECT_READS_BY_INDEX
from tests.support.jobs import Jobs
from tests.support.waiting import wait_for

MEASURED_TASKS = 600
MAX_ROWS_PER_TASK = 50
# Each copy has its position already, so the trigger leaves it alone.
COPY_TASK = """
    INSERT INTO retries (
        component, due_at, body, properties, command_id, attempt, reason, task_type, task_due_at,
        task_key, task_position
    )
    SELECT component, due_at,
        convert_to(replace(convert_from(body, 'UTF8'), command_id::text, new_id::text), 'UTF8'),
        replace(properties::text, command_id::text, new_id::text)::json, new_id, attempt, reason,
        task_type, {due_at}, {key}, task_position + n
    FROM retries, generate_series(1, {count}) AS n, CAST(md5(n::text) AS uuid) AS new_id
"""
COLUMNS = {
    "one key": {"due_at": "due_at", "key": "task_key"},
    "a key for each": {"due_at": "task_due_at", "key": "new_id"},
}
SELECT_READS = """
    SELECT n_tup_del, seq_tup_read + (
        SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = 'retries'
    )
    FROM pg_stat_user_tables WHERE relname = 'retries'
"""


@pytest.mark.parametrize("keys", COLUMNS)
@pytest.mark.parametrize("count", [30_000, pytest.param(1_000_000, marks=pytest.mark.long)])
def test_a_task_reads_at_most_50_rows(make_system, postgresql_copies, keys, count):
    system = make_system(postgresql_copies().url)  # A reused database has counted other reads.
    system.execute("ALTER TABLE retries SET (autovacuum_enabled = false)")
    jobs = Jobs(system)
    jobs.plan("a1")
    assert jobs.consumer.stop() == 0
    system.execute(COPY_TASK.format(count=count, **COLUMNS[keys]))

    engine = create_engine(system.database_url, poolclass=NullPool)
    with engine.connect().execution_options(isolation_level="REPEATABLE READ") as backup:
        backup.execute(text("SELECT count(*) FROM inbox"))
        process = jobs.start()
        wait_for(lambda: len(jobs.journal()) > 2 * MEASURED_TASKS, "the tasks", 180, every=0.5)
        assert process.stop() == 0

    wait_for(lambda: system.query(SELECT_READS)[0][0] >= MEASURED_TASKS, "the statistics")
    ((task_count, row_count),) = system.query(SELECT_READS)
    print(f"{row_count / task_count:.1f} rows for a task")
    assert row_count / task_count <= MAX_ROWS_PER_TASK, system.query(SELECT_READS_BY_INDEX)
