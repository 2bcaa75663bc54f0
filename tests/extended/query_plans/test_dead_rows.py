"""Looks for due commands stay cheap and complete while PostgreSQL keeps deleted rows."""

from collections.abc import Callable, Iterator
from datetime import timedelta
from uuid import UUID

import pytest
from sqlalchemy import event, text

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.waiting import due_scan
from persistence.waiting.due_commands import DueCommands
from tests.unit.persistence.waiting.test_due_commands import COMPONENT, add, due, seconds_to_next


@pytest.fixture
def with_old_snapshot(postgresql_copies) -> Iterator[Database]:
    """A database with an open transaction, so that the server keeps all rows that are deleted.

    It is new, and never analyzed: statistics that come at any moment would change the plans.
    """
    url = postgresql_copies().url
    with Database(url) as database, Database(url) as other, other.engine.connect() as connection:
        database.write(text("ALTER TABLE retries SET (autovacuum_enabled = false)"))
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))
        connection.execute(text("SELECT count(*) FROM retries"))
        yield database


def pass_through(database: Database, count: int) -> None:
    """Have so many commands come and go that were due a minute ago or more."""
    insert = (
        "INSERT INTO retries (component, due_at, body, properties)"
        f" SELECT '{COMPONENT}', now() - interval '1 minute' - n * interval '1 ms', '', '{{}}'"
        f" FROM generate_series(1, {count}) n"
    )
    for statement in (insert, "DELETE FROM retries"):
        with database.engine.begin() as connection:
            connection.execute(text(statement))


def pages_read(database: Database, action: Callable[[], object]) -> int:
    """Return how many pages the queries of an action go through."""
    queries = []

    def note(connection, cursor, sql, parameters, *_):
        queries.append((sql, parameters))

    event.listen(database.engine, "before_cursor_execute", note)
    action()
    event.remove(database.engine, "before_cursor_execute", note)
    pages = 0
    with database.engine.connect() as connection:  # rolled back
        for sql, parameters in queries:
            explain = f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {sql}"
            (plan,) = connection.exec_driver_sql(explain, parameters).scalar_one()
            pages += plan["Plan"]["Shared Hit Blocks"] + plan["Plan"]["Shared Read Blocks"]
    return pages


def test_a_look_does_not_grow_with_rows_that_are_dead_but_kept(with_old_snapshot, monkeypatch):
    postgresql = with_old_snapshot
    monkeypatch.setattr(due_scan, "FULL_SCAN_SECONDS", 30)
    commands = DueCommands(postgresql, COMPONENT)
    pass_through(postgresql, 50_000)
    assert pages_read(postgresql, lambda: due(commands)) > 500, "the dead rows are in the way"
    assert pages_read(postgresql, lambda: (due(commands), seconds_to_next(commands))) < 100
    add(postgresql, -1)
    assert due(commands) == ["-1"]


@pytest.mark.parametrize("seconds_late", [0.2, pytest.param(1.5, marks=pytest.mark.long), 4, 3600])
def test_a_row_that_is_committed_late_is_found_while_a_snapshot_is_held(
    with_old_snapshot, monkeypatch, seconds_late
):
    database = with_old_snapshot
    commands = DueCommands(database, COMPONENT)
    start = database.now()
    elapsed = 0.0
    monkeypatch.setattr(due_scan, "monotonic", lambda: elapsed)
    monkeypatch.setattr(database, "now", lambda: start + timedelta(seconds=elapsed))
    # The next full scan is a minute away, so only a look back can find the row sooner.
    monkeypatch.setattr(due_scan, "FULL_SCAN_SECONDS_PER_BATCH", due_scan.MAX_FULL_SCAN_SECONDS)
    while elapsed < 20:  # Commands come and go, ten a second.
        add(database, 0)
        assert due(commands) == ["0"]
        database.write(text("DELETE FROM retries"))
        elapsed += 0.1
    assert commands._scan._snapshot.batch_count > 100, "the snapshot was noticed"

    add(database, -seconds_late)
    added_at = elapsed
    while not due(commands) and elapsed < added_at + 100:
        elapsed += 0.1
    assert elapsed - added_at <= min(8 * seconds_late, due_scan.MAX_FULL_SCAN_SECONDS)


def test_rows_are_found_after_the_clock_steps_back_while_a_snapshot_is_held(
    with_old_snapshot, monkeypatch
):
    database = with_old_snapshot
    commands = DueCommands(database, COMPONENT)
    start = database.now()
    elapsed = clock_error = 0.0
    monkeypatch.setattr(due_scan, "monotonic", lambda: elapsed)
    monkeypatch.setattr(database, "now", lambda: start + timedelta(seconds=elapsed + clock_error))
    for number in range(100):
        clock_error = -20 if number >= 50 else 0
        add(database, -0.01)
        assert due(commands) == ["-0.01"], number
        database.write(text("DELETE FROM retries"))
        elapsed += 0.1
    assert commands._scan._snapshot.batch_count > 50, "the snapshot was noticed"


def test_rows_are_found_by_a_user_who_may_not_see_the_snapshots(postgresql_copies):
    with Database(postgresql_copies().url) as owner:
        add(owner, -1)
        # The role is only borrowed, so that the test creates none on the server.
        owner.write(text("GRANT SELECT ON retries TO pg_signal_backend"))
        owner.write(text("REVOKE SELECT ON pg_stat_activity FROM PUBLIC"))
        url = owner.url.update_query_dict({"options": "-c role=pg_signal_backend"})
    with Database(url.render_as_string(hide_password=False)) as database:
        commands = DueCommands(database, COMPONENT)
        assert [due(commands) for _ in range(3)] == [["-1"]] * 3
        assert database.errors["doubtful"] == 1


@pytest.mark.parametrize("is_analyzed", [False, True])
def test_no_statement_reads_a_whole_list(with_old_snapshot, is_analyzed):
    database = with_old_snapshot
    keys = [UUID(int=number) for number in range(1, 5)]
    for column, key, due_at in [
        ("line", keys[0], "'9000-01-01Z'"),
        ("joins", keys[1], "now() - interval '1 second'"),
        ("joins", keys[2], "now() + interval '1 day'"),
    ]:
        insert = (
            f"INSERT INTO retries (component, {column}, place, due_at, body, properties)"
            f" SELECT '{COMPONENT}', '{key}', n, {due_at}, repeat('x', 200)::bytea, '{{}}'"
            " FROM generate_series(1, 20000) n"
        )
        database.write(text(insert))
    if is_analyzed:
        database.write(text("ANALYZE retries"))
    commands = DueCommands(database, COMPONENT)

    def use_every_statement():
        now = database.now()
        commands.restart_stalled_lists()
        commands.due_rows(now, 30)
        commands.next_due_at(now, now + timedelta(seconds=1))
        commands.place_dated_rows(keys, 10, now)
        assert len(commands.first_in_lines(keys, 10, now)) == 2
        with Batch(database, COMPONENT) as batch:
            assert batch.waiting.find_lists_and_read_inbox(keys, now, batch.inbox, []) == set(
                keys[:2]
            )
            assert batch.list_heads(keys, [1, 2], now).keys() == set(keys[:2])

    ((pages_of_one_list,),) = database.read(text("SELECT pg_relation_size('retries') / 8192 / 3"))
    assert pages_read(database, use_every_statement) < pages_of_one_list
