"""While a backup holds a snapshot, PostgreSQL keeps all deleted rows. Tasks do not read them."""

from itertools import pairwise
from time import sleep
from uuid import uuid4

import pytest
from sqlalchemy import NullPool, create_engine, text

from persistence.engine.database import Database
from tests.sample import with_tasks
from tests.support.foreign import SentCommand
from tests.support.waiting import wait_for

TASKS = 10_000
TASKS_PER_STEP = 2000
MAX_ROWS_PER_TASK = 150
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


@pytest.fixture
def backup(system):
    """A connection that holds a snapshot."""
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    engine = create_engine(system.database_url, poolclass=NullPool)
    with engine.connect().execution_options(isolation_level="REPEATABLE READ") as connection:
        connection.execute(text("SELECT count(*) FROM retries"))
        yield connection


def book_and_wait(system, sender, booking_ids):
    bodies = [{"command_id": str(uuid4()), "booking_id": number} for number in booking_ids]
    sender.send([SentCommand("booking.Book", body, {}) for body in bodies])
    table = with_tasks.BOOKING.mapping.table.name
    wait_for(
        lambda: system.count(table, "version = 2") == booking_ids.stop, "the tasks", 120, every=0.3
    )


def test_the_rows_read_for_each_task_do_not_grow(system, backup):
    for role in ("consume", "tasks"):
        system.start(role, AGGREGATES=with_tasks.__name__)
    sender = system.sender()
    totals = [0]
    for first in range(0, TASKS, TASKS_PER_STEP):
        book_and_wait(system, sender, range(first, first + TASKS_PER_STEP))
        sleep(STATISTICS_DELAY_SECONDS)
        ((rows_read, dead_rows),) = system.query(SELECT_STATISTICS)
        totals.append(int(rows_read))

    assert dead_rows > TASKS
    assert backup.scalar(text("SELECT count(*) FROM inbox")) == 0, "the snapshot is still held"
    per_task = [(after - before) / TASKS_PER_STEP for before, after in pairwise(totals)]
    details = f"{per_task}, {system.query(SELECT_READS_BY_INDEX)}"
    assert max(per_task[-2:]) < 2 * max(per_task[:2]), details
    assert max(per_task[1:]) < MAX_ROWS_PER_TASK, details
