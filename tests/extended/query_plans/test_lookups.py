"""A look-up by id reads only its rows, whatever the statistics say about the tables."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import Column, Connection, Integer, MetaData, Table, event, text

from persistence.aggregates.removed_versions import RemovedVersions
from persistence.batches.batch import Batch
from persistence.engine.database import Database, Transaction
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.row_encoding import (
    build_bulk_write_from_json,
    encode_rows_as_json_parameter,
)
from persistence.inbox.history import SELECT_PERIOD_OF_COMMANDS, HistoryReader
from persistence.inbox.purge import INBOX_PURGE_RULE
from persistence.operations import aggregate_letters
from persistence.outbox.store import DELETE_OUTBOX_ROWS_BY_ID
from persistence.waiting.due_commands import MAX_UNPLACED_ROWS
from persistence.waiting.leases import Lease
from persistence.waiting.reports.reader import WaitingCommands
from persistence.waiting.tasks.claims import TaskClaimer
from persistence.waiting.tasks.lease_store import LeaseStore
from tests.support.notes import Notes
from tests.support.postgresql import connect
from tests.support.statement_cache import share_compiled

MANY = 4000  # PostgreSQL reads a table of a few pages whole, and that is cheaper.
MAX_ROWS_PER_STATEMENT = 400  # of one table or index
TABLES = ("inbox", "retries", "outbox", "removed", "dead_letters", "sample_notes")
FILL = """
    WITH numbers AS (
        SELECT gen_random_uuid() AS id, n % 2 = 0 AS is_even, repeat('x', 300) AS filler
        FROM generate_series(1, {count}) AS n
    ), entries AS (
        INSERT INTO inbox (component, command_id, digest, status, attempt, recorded_at)
        SELECT '{component}', id, filler, 'retrying', 1, now() FROM numbers UNION ALL
        SELECT '{component}', gen_random_uuid(), filler, 'applied', 1, now() FROM numbers
    ), deadlines AS (
        INSERT INTO retries (
            component, due_at, body, properties, command_id, attempt, reason, joins
        )
        SELECT '{component}', now() + interval '1 day', filler::bytea, '{{}}', id, 1, 'date', id
        FROM numbers WHERE is_even
    ), tasks AS (
        INSERT INTO retries (
            component, due_at, body, properties, command_id, attempt, reason, task_type, task_due_at
        )
        SELECT '{component}', '9000-01-01', filler::bytea, '{{}}', id, 1, 'task', 'task.Due', now()
        FROM numbers WHERE NOT is_even
    ), events AS (
        INSERT INTO outbox (component, type, body, message_id, correlation_id, timestamp, headers)
        SELECT '{component}', '', filler, '', '', 0, '{{}}' FROM numbers
    ), removals AS (
        INSERT INTO removed (component, aggregate_type, aggregate_id, version, text_id)
        SELECT '{component}', 'note', id, 1, filler FROM numbers
    ), letters AS (
        INSERT INTO dead_letters (
            component, kind, reason, command_id, errors, attempts, body, body_bytes, properties,
            died_at
        )
        SELECT '{component}', '', filler, id, '{{}}', '[]', '', 0, '{{}}', now() FROM numbers
    )
    INSERT INTO sample_notes (id, text, version) SELECT id, filler, 1 FROM numbers
"""
FILL_MANY = FILL.format(component="tests", count=MANY)
EMPTY_AGAIN = [FILL.format(component="tests", count=200), *(f"DELETE FROM {t}" for t in TABLES)]
STEPS_BY_STATISTICS = {
    "never analyzed": [FILL_MANY],
    "analyzed while empty": ["ANALYZE", FILL_MANY],
    "analyzed with only deleted rows": [*EMPTY_AGAIN, "ANALYZE", FILL_MANY],
    "vacuumed while empty": [*EMPTY_AGAIN, "VACUUM", FILL_MANY],
    "vacuumed while empty, behind a backup": [*EMPTY_AGAIN, "VACUUM", FILL_MANY],
    "analyzed with few rows": [FILL.format(component="tests", count=2), "ANALYZE", FILL_MANY],
    "analyzed with another component": [FILL.format(component="b", count=50), "ANALYZE", FILL_MANY],
    "up to date": [FILL_MANY, "ANALYZE"],
}
QUICK_STATISTICS = [
    "never analyzed",
    "analyzed with only deleted rows",
    "vacuumed while empty, behind a backup",
    "up to date",
]
SELECT_RELATIONS = "SELECT oid FROM pg_class WHERE relnamespace = 'public'::regnamespace"
SELECT_ROWS_READ = """
    SELECT oid::regclass::text, pg_stat_get_xact_tuples_returned(oid) FROM unnest(%s::oid[]) AS oid
"""


@contextmanager
def recording_scans(database: Database, plan_mode: str) -> Iterator[list[tuple[str, int, str]]]:
    """Yield a list that gets each table or index of which a statement reads too many rows."""
    relations = [oid for (oid,) in database.read(text(SELECT_RELATIONS))]
    scans = []
    read_before = {}

    def begin(_connection, cursor, *_):
        session = cursor.connection
        if session.autocommit:
            session.execute("BEGIN")  # The counters are reset between transactions.
        session.execute(f"SET LOCAL plan_cache_mode = {plan_mode}")
        read_before.update(session.execute(SELECT_ROWS_READ, [relations]).fetchall())

    def end(_connection, cursor, statement, *_):
        session = cursor.connection
        for relation, total in session.execute(SELECT_ROWS_READ, [relations]):
            if total - read_before[relation] > MAX_ROWS_PER_STATEMENT:
                scans.append((relation, total - read_before[relation], statement))
        if session.autocommit:
            session.execute("COMMIT")

    event.listen(database.engine, "before_cursor_execute", begin)
    event.listen(database.engine, "after_cursor_execute", end)
    yield scans
    event.remove(database.engine, "before_cursor_execute", begin)
    event.remove(database.engine, "after_cursor_execute", end)


def apply_commands(notes: Notes) -> None:
    """Apply a command, its duplicate, a long list of follow-ups, and a command that must wait."""
    notes.note_id = uuid4()
    command = notes.sent("first", reply_to="replies")
    assert notes.apply(command) == {"applied": 1}
    assert notes.apply(command) == {"duplicate": 1}

    follow_ups = [notes.remind() for _ in range(MAX_UNPLACED_ROWS + 1)]
    notes.apply(notes.cause(*follow_ups))
    assert notes.run()["applied"] == len(follow_ups)

    failing = notes.sent("fail")
    assert notes.apply(failing) == {"retrying": 1}
    notes.apply(notes.sent("fail", command_id=failing.command_id, reply_to="replies"))
    notes.apply(notes.sent("waits for its turn"))


def run_tasks(database: Database) -> list[UUID]:
    """Claim some tasks, record an attempt, delete one and release the others; return their ids."""
    claimer = TaskClaimer(database, "tests")
    lease = Lease(uuid4(), database.now() + timedelta(minutes=1))
    assert claimer.next_due_times(["task.Due", "task.None"], timedelta(0), with_suspects=True)
    failed, deleted, *others = claimer.claim("task.Due", 8, lease, with_suspects=True)
    ids = [task.command_id for task in (failed, deleted, *others)]
    with Batch(database, "tests") as batch:
        locked, _ = batch.tasks.lock([*ids, uuid4()])
        batch.inbox.read(ids)
        row_id = locked[failed.command_id].id
        batch.tasks.schedule_retry(row_id, failed.message, 1, lease.ends_at, None)
        assert batch.waiting.lock_commands(ids) == set()
        assert batch.waiting.delete_by_ids([locked[deleted.command_id].id]) == 1
        batch.commit()
    LeaseStore(database, "tests").release([lease.id])
    return [task.command_id for task in others]


def look_up_elsewhere(database: Database, ids: list[UUID]) -> None:
    """Run the look-ups of operators, of the relay, and in the other tables."""
    waiting = WaitingCommands(database, "tests")
    assert waiting.find(ids[0])
    assert len(waiting.find_many(ids)) == len(ids)
    assert list(waiting.batches(ids)) == [ids]
    assert len(HistoryReader(database, "tests").find(ids)) == len(ids)
    with Batch(database, "tests") as batch:
        assert batch.dead_letters.run_ids_among(ids) == set()
        assert batch.dead_letters.delete_by_ids(batch.dead_letters.lock([MANY])) == 1
    with Transaction(database) as transaction:
        assert len(RemovedVersions(transaction, "tests", "note").versions(ids)) == len(ids)
        assert all(*transaction.read(SELECT_PERIOD_OF_COMMANDS, {"component": "tests", "ids": ids}))
        assert transaction.execute(DELETE_OUTBOX_ROWS_BY_ID, {"ids": [MANY]}).rowcount == 1
        (purge,) = INBOX_PURGE_RULE.on_postgresql
        period = {"since": EARLIEST_TIME, "border": database.now()}
        transaction.execute(purge, {"own": "tests", "limit": 10, **period})


def hold_snapshot(connection: Connection) -> None:
    connection.execute(text("BEGIN ISOLATION LEVEL REPEATABLE READ"))
    connection.execute(text("SELECT count(*) FROM retries"))


@pytest.mark.parametrize(
    "statistics",
    [
        pytest.param(name, marks=[] if name in QUICK_STATISTICS else [pytest.mark.long])
        for name in STEPS_BY_STATISTICS
    ],
)
def test_no_statement_scans_a_table_or_an_index(postgresql_copies, postgresql_url, statistics):
    url = postgresql_copies().url
    with Database(url) as database, connect(url) as owner, connect(url) as backup:
        share_compiled(database.engine)
        notes = Notes(database)
        if statistics.endswith("behind a backup"):
            hold_snapshot(backup)
        for table in TABLES:
            owner.execute(text(f"ALTER TABLE {table} SET (autovacuum_enabled = false)"))
        for step in STEPS_BY_STATISTICS[statistics]:
            owner.execute(text(step))

        for plan_mode in ("force_custom_plan", "force_generic_plan"):
            with recording_scans(database, plan_mode) as scans:
                apply_commands(notes)
                look_up_elsewhere(database, run_tasks(database))
                assert scans == [], plan_mode

                database.read(text("SELECT max(body) FROM outbox"))
                assert len(scans) == 1, "a scan is noticed"


def test_a_wait_list_is_found_by_its_aggregate_if_hardly_any_row_seems_due(
    postgresql_copies, postgresql_url
):
    url = postgresql_copies().url
    with Database(url) as database, connect(url) as owner, connect(url) as backup:
        notes = Notes(database)
        hold_snapshot(backup)
        for step in (
            "ALTER TABLE retries SET (autovacuum_enabled = false)",
            FILL.format(component="tests", count=15_000).replace("+ interval", "- interval"),
            "DELETE FROM retries",
            FILL.format(component="tests", count=1000),
            "DELETE FROM retries WHERE id IN (SELECT id FROM retries WHERE joins NOTNULL OFFSET 3)",
            "ANALYZE retries",
        ):
            owner.execute(text(step))

        with recording_scans(database, "force_custom_plan") as scans:
            assert notes.apply(notes.sent("plain")) == {"applied": 1}
        assert scans == []


def test_an_update_does_not_compare_each_row_of_the_table_with_each_new_one(postgresql_database):
    table = Table("numbers", MetaData(), Column("id", Integer), Column("number", Integer))
    rows = [{"id": number, "number": 1} for number in range(100)]
    with connect(postgresql_database) as owner:
        for step in (
            "CREATE TABLE numbers (id int PRIMARY KEY, number int) WITH (autovacuum_enabled = off)",
            "INSERT INTO numbers SELECT generate_series(1, 100)",
            "DELETE FROM numbers",
            "ANALYZE numbers",
            "INSERT INTO numbers SELECT generate_series(1, 3000)",
        ):
            owner.execute(text(step))
        update = build_bulk_write_from_json(table, ("id", "number"), ("id",)).compile(owner)
        parameters = encode_rows_as_json_parameter(table, rows)
        plan = "\n".join(owner.exec_driver_sql(f"EXPLAIN ANALYZE {update}", parameters).scalars())
    compared = re.findall(r"Rows Removed by Join Filter: (\d+)", plan)
    assert sum(map(int, compared)) <= len(rows) ** 2, plan


def test_the_letters_of_aggregates_are_found_without_a_scan_of_the_inbox(
    postgresql_copies, postgresql_url, monkeypatch
):
    monkeypatch.setattr(aggregate_letters, "MAX_SEARCHED_LETTERS", 20)
    url = postgresql_copies().url
    with Database(url) as database, connect(url) as owner:
        Notes(database)
        owner.execute(text("ALTER TABLE inbox SET (autovacuum_enabled = false)"))
        for step in (FILL.format(component="b", count=MANY), "ANALYZE", FILL_MANY):
            owner.execute(text(step))

        with recording_scans(database, "force_custom_plan") as scans:
            found = aggregate_letters.find_letters_of_kind(database, "tests", "note", timedelta(1))
    assert found.is_partial
    assert [relation for relation, *_ in scans if "inbox" in relation] == []
