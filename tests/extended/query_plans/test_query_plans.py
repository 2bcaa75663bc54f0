"""PostgreSQL finds rows by their keys, also in tables that have grown since their first query."""

from datetime import UTC, datetime
from uuid import uuid4

import pytest
from sqlalchemy import text

from persistence.batches.batch import Batch
from persistence.engine import sessions
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import DatabaseUnavailable, translate_driver_errors
from persistence.engine.queries import ColumnInListCondition
from persistence.inbox.results import APPLIED
from persistence.inbox.store import InboxEntry
from persistence.waiting import store as retries
from persistence.waiting import wait_lists
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP, WAITING_COMMAND_COLUMNS
from persistence.waiting.wait_lists import read_wait_list_heads
from tests.support.waiting import wait_for

pytestmark = pytest.mark.server
MANY = 20_000
READ = "SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables"
FILL = """
    WITH known AS (
        INSERT INTO inbox (component, command_id, digest, status, attempt, recorded_at)
        SELECT 'plans', gen_random_uuid(), '', 'retrying', 1, now() FROM generate_series(1, :many)
        RETURNING command_id
    )
    INSERT INTO retries (component, due_at, body, properties, command_id, attempt, reason)
    SELECT 'plans', now() + interval '1 hour', '', '{}', command_id, 1, 'date' FROM known
"""


def settle_some(database, number=20):
    """Settle commands that wait; return how many rows were read for that."""
    query = (
        "SELECT command_id FROM inbox WHERE component = 'plans' AND status = 'retrying' LIMIT :n"
    )
    with Batch(database, "plans") as batch:
        ids = batch.session.execute(text(query), {"n": number}).scalars().all()
        before = batch.session.execute(text(READ)).scalar_one()
        batch.waiting.find_lists_and_read_inbox([uuid4()], batch.now(), batch.inbox, ids)
        for command_id in ids:
            batch.waiting.delete_rows_of_command(command_id)
            batch.inbox.record(InboxEntry(command_id, "", APPLIED, 1))
        batch.write()
        read = batch.session.execute(text(READ)).scalar_one() - before
        batch.commit()
    return read


def test_commands_are_settled_by_their_keys_when_the_tables_have_grown(postgresql):
    database = postgresql
    with database.engine.begin() as connection:
        connection.execute(text("DELETE FROM inbox"))
        connection.execute(text(FILL), {"many": 20})
    with database.autocommit_connection() as connection:
        connection.execute(text("VACUUM ANALYZE"))  # the server knows that the tables are small
    for _ in range(15):  # it keeps the plans of queries that come again and again
        settle_some(database, 1)
    with database.engine.begin() as connection:
        connection.execute(text(FILL), {"many": MANY})
    # To update some rows, it may prefer to read a whole table, but only once.
    wait_for(lambda: settle_some(database) < 2 * MANY, "rows found by their keys", 5, every=0.2)


def test_an_outage_that_is_met_while_plans_are_dropped_is_an_outage(postgresql, monkeypatch):
    monkeypatch.setattr(sessions, "PLAN_LIFETIME_SECONDS", 0)
    with postgresql.engine.connect() as ours:
        pid = ours.execute(text("SELECT pg_backend_pid()")).scalar_one()
        ours.commit()
        with Database(str(postgresql.url)) as other, other.engine.begin() as connection:
            connection.execute(text("SELECT pg_terminate_backend(:pid, 5000)"), {"pid": pid})
        with pytest.raises(DatabaseUnavailable), translate_driver_errors():
            ours.execute(text("SELECT 1"))
    assert postgresql.read(text("SELECT 1"))


def rows_read(connection, statement, **parameters):
    before = connection.execute(text(READ)).scalar_one()
    connection.execute(statement, {"component": "plans", **parameters}).all()
    return connection.execute(text(READ)).scalar_one() - before


@pytest.fixture
def many(postgresql_copies):
    """A transaction in a new database, in which many commands of 500 aggregates wait."""
    with Database(postgresql_copies().url) as database, database.engine.connect() as connection:
        connection.execute(text(FILL), {"many": MANY})
        connection.execute(text("UPDATE retries SET joins = md5((id % 500)::text)::uuid"))
        yield connection


def test_rows_are_locked_by_their_keys_before_there_are_statistics(many):
    many.execute(text("UPDATE retries SET body = repeat('x', 1000)::bytea"))
    many.execute(text("REINDEX TABLE retries"))  # as a vacuum, it only tells how many there are
    query = retries._build_lock_query(ColumnInListCondition)
    assert rows_read(many, query, ids=range(1, 201)) < 1000


def test_due_commands_of_aggregates_are_found_by_these_whatever_the_statistics_say(many):
    many.execute(text("ANALYZE retries"))  # by which none is due
    many.execute(text("UPDATE retries SET due_at = now() - interval '1 hour'"))
    parameters = wait_lists.wait_list_query_parameters(
        "plans", [uuid4() for _ in range(8)], datetime.now(UTC)
    )
    statement = wait_lists.select_first_rows_per_wait_list(
        wait_lists.select_due_scheduled_ids, WAITING_COMMAND_COLUMNS, is_postgresql=True
    )
    assert rows_read(many, statement, rows_per_list=500, **parameters) < 100


@pytest.mark.parametrize("is_analyzed", [False, True])
@pytest.mark.parametrize("step", ["read the head", "make it due"])
def test_the_first_of_a_long_line_is_found_without_reading_the_others(
    postgresql, step, is_analyzed
):
    line, count = uuid4(), 5000
    with Transaction(postgresql) as transaction:
        transaction.execute(text(FILL), {"many": count})
        in_line = text("UPDATE retries SET line = :line, place = id, due_at = :never")
        transaction.execute(in_line, {"line": line, "never": NEVER_DUE_TIMESTAMP})
        if is_analyzed:
            transaction.execute(text("ANALYZE retries"))

        before = transaction.execute(text(READ)).scalar_one()
        if step == "read the head":
            assert read_wait_list_heads(transaction, "plans", [line], [], datetime.now(UTC))
        else:
            wait_lists.make_wait_list_heads_due(transaction, "plans", [line])
        assert transaction.execute(text(READ)).scalar_one() - before < 10
