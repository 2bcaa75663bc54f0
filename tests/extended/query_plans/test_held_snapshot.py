"""Tasks read few rows, also if a backup keeps all deleted ones, or if statistics mislead."""

from itertools import pairwise
from time import sleep
from uuid import uuid4

import pytest
from sqlalchemy import NullPool, create_engine, text

from persistence.engine.database import Database
from tests.extended.query_plans import long_leases
from tests.sample import with_tasks
from tests.support.foreign import SentCommand
from tests.support.waiting import wait_for

STEP_COUNT = 5
BACKLOG = 600
MAX_ROWS_PER_TASK = 150
MAX_INDEX_ROWS_PER_CLAIMED_TASK = 20  # Claims of 8 that read the whole backlog need about 40.
STATISTICS_DELAY_SECONDS = 1.6  # A session reports once a second, at the end of a transaction.
SELECT_STATISTICS = """
    SELECT seq_tup_read + (
        SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = 'retries'
    ), n_dead_tup
    FROM pg_stat_user_tables WHERE relname = 'retries'
"""
SELECT_READS_BY_INDEX = """
    SELECT indexrelname, idx_scan, idx_tup_read FROM pg_stat_user_indexes WHERE relname = 'retries'
"""
ANALYZE_BETWEEN_TWO_BURSTS = (
    "ANALYZE retries",
    "CREATE TABLE burst AS SELECT * FROM retries",
    "DELETE FROM retries",
    "ANALYZE retries",
    "INSERT INTO retries SELECT * FROM burst",
)


@pytest.fixture
def backup(system):
    """A connection that holds a snapshot."""
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    engine = create_engine(system.database_url, poolclass=NullPool)
    with engine.connect().execution_options(isolation_level="REPEATABLE READ") as connection:
        connection.execute(text("SELECT count(*) FROM retries"))
        yield connection


def book(sender, booking_ids):
    bodies = [{"command_id": str(uuid4()), "booking_id": number} for number in booking_ids]
    sender.send([SentCommand("booking.Book", body, {}) for body in bodies])


def book_and_wait(system, sender, booking_ids):
    book(sender, booking_ids)
    table = with_tasks.BOOKING.mapping.table.name
    wait_for(
        lambda: system.count(table, "version = 2") == booking_ids.stop, "the tasks", 120, every=0.3
    )


@pytest.mark.parametrize("tasks_per_step", [800, pytest.param(2000, marks=pytest.mark.long)])
def test_the_rows_read_for_each_task_do_not_grow(system, backup, tasks_per_step):
    # Looks also pass the lease ends of finished tasks, once their time has come. That cost does
    # not grow, but on a slow machine it would begin between the first steps and the last.
    for role in ("consume", "tasks"):
        system.start(role, AGGREGATES=long_leases.__name__)
    sender = system.sender()
    totals = [0]
    task_count = STEP_COUNT * tasks_per_step
    for first in range(0, task_count, tasks_per_step):
        book_and_wait(system, sender, range(first, first + tasks_per_step))
        sleep(STATISTICS_DELAY_SECONDS)
        ((rows_read, dead_rows),) = system.query(SELECT_STATISTICS)
        totals.append(int(rows_read))

    assert dead_rows > task_count
    assert backup.scalar(text("SELECT count(*) FROM inbox")) == 0, "the snapshot is still held"
    per_task = [(after - before) / tasks_per_step for before, after in pairwise(totals)]
    details = f"{per_task}, {system.query(SELECT_READS_BY_INDEX)}"
    assert max(per_task[-2:]) < 2 * max(per_task[:2]), details
    assert max(per_task[1:]) < MAX_ROWS_PER_TASK, details


def test_claims_do_not_read_a_backlog_that_the_statistics_miss(make_system, postgresql_copies):
    system = make_system(postgresql_copies().url)  # A reused database has counted other reads.
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    system.execute("ALTER TABLE retries SET (autovacuum_enabled = false)")
    consumer = system.start("consume", AGGREGATES=with_tasks.__name__)
    book(system.sender(), range(BACKLOG))
    wait_for(lambda: system.count("retries") == BACKLOG, "the backlog", 120, every=0.3)
    assert consumer.stop() == 0
    for statement in ANALYZE_BETWEEN_TWO_BURSTS:
        system.execute(statement)
    assert system.count("pg_class", "relname = 'retries' AND reltuples = 0 AND relpages > 0")

    tasks = system.start("tasks", AGGREGATES=with_tasks.__name__)
    # No index serves this condition, so the test's own reads are not counted below.
    wait_for(lambda: not system.count("retries", "reason = 'task'"), "the tasks", 120, every=0.3)
    assert tasks.stop() == 0

    rows_read = {index: rows for index, _, rows in system.query(SELECT_READS_BY_INDEX)}
    assert 0 < rows_read["ix_retries_tasks"] / BACKLOG < MAX_INDEX_ROWS_PER_CLAIMED_TASK
