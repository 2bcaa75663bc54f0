"""The waiting commands whose time has come, as a consumer looks for them."""

from collections.abc import Callable, Iterator
from datetime import timedelta
from time import monotonic
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event, text

from persistence.engine.database import Database
from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.stored_messages import StoredCommand
from persistence.unit_of_work import UnitOfWork
from persistence.waiting import due_scan
from persistence.waiting.due_commands import MAX_UNPLACED_ROWS, DueCommands
from persistence.waiting.kinds import (
    InList,
    NewWaitingCommand,
    Reason,
    ReplyAddress,
    WaitingCommand,
)
from tests.support.retrying import LONG_AGO
from worker.processing.scheduler import Scheduler

COMPONENT = "billing"


@pytest.fixture
def commands(database: Database) -> DueCommands:
    return DueCommands(database, COMPONENT)


def add(database: Database, *due_in: float, component: str = COMPONENT) -> None:
    """Store commands that are due in so many seconds."""
    with UnitOfWork(database, component) as unit:
        for seconds in due_in:
            due_at = database.now() + timedelta(seconds=seconds)
            unit.waiting.append_at(
                NewWaitingCommand(StoredCommand(f"{seconds}".encode())),
                None,
                due_at,
                Reason.ATTEMPT,
            )
        unit.commit()


def due(commands: DueCommands, limit: int = 10) -> list[str]:
    rows = [each.row for each in commands.due_rows(commands._database.now(), limit)]
    messages = commands.messages(row.id for row in rows)
    return [messages[row.id].body.decode() for row in rows]


def seconds_to_next(commands: DueCommands) -> float | None:
    now = commands._database.now()
    due_at = commands.next_due_at(now, now + timedelta(days=1))
    return due_at and (due_at - now).total_seconds()


def test_what_has_been_due_for_longest_comes_first(database, commands):
    add(database, -1, -3, -2)
    assert due(commands) == ["-3", "-2", "-1"]


def test_a_command_whose_time_has_not_come_is_not_due(database, commands):
    add(database, -1, 60)
    assert due(commands) == ["-1"]


def test_no_more_are_taken_than_asked_for(database, commands):
    add(database, -1, -2, -3)
    assert due(commands, 2) == ["-3", "-2"]


@pytest.mark.parametrize(("bites", "read"), [(0.4, 3), (1.1, 1)])
def test_no_more_is_read_than_a_bite_holds(database, commands, bites, read):
    with UnitOfWork(database, COMPONENT) as unit:
        for _ in range(4):
            unit.waiting.append_at(
                NewWaitingCommand(StoredCommand(b"x" * int(bites * MAX_QUERY_PAGE_BYTES))),
                None,
                LONG_AGO,
                Reason.ATTEMPT,
            )
        unit.commit()
    scheduler = Scheduler(database, COMPONENT, lambda: True)
    assert len(scheduler.take_due(100)) == read


def test_a_command_comes_with_what_its_row_knows(database, commands):
    command_id, line = uuid4(), uuid4()
    addresses = (ReplyAddress("sender", None),)
    new = NewWaitingCommand(StoredCommand(b""), command_id, 3, "Oops", 2, addresses)
    with UnitOfWork(database, COMPONENT) as unit:
        unit.waiting.put_first(new, line, LONG_AGO, Reason.LOCK, place=7)
        unit.commit()
    ((row, *_),) = commands.due_rows(database.now(), 10)
    wait = InList(line, 7, LONG_AGO)
    assert row == WaitingCommand(row.id, command_id, 3, wait, Reason.LOCK, "Oops", 2, addresses)


def test_each_list_of_a_page_is_examined_by_itself(database, commands):
    short_list, long_list, list_with_line = uuid4(), uuid4(), uuid4()
    long_count = MAX_UNPLACED_ROWS + 1
    new = NewWaitingCommand(StoredCommand(b""))
    with UnitOfWork(database, COMPONENT) as unit:
        unit.waiting.put_first(new, list_with_line, LONG_AGO, Reason.LOCK)
        keys = [short_list, *[long_list] * long_count, short_list, list_with_line]
        for seconds, key in enumerate(keys, start=1):
            due_at = LONG_AGO + timedelta(seconds=seconds)
            unit.waiting.append_at(new, key, due_at, Reason.ATTEMPT)
        unit.commit()

    first_in_line, *dated = commands.due_rows(database.now(), 100)

    assert not first_in_line.needs_place
    assert [each.needs_place for each in dated] == [key != short_list for key in keys]


def test_the_time_to_the_next_one_is_known(database, commands):
    assert seconds_to_next(commands) is None
    before = database.now()
    add(database, 6000, 3000, 9000)
    seconds = seconds_to_next(DueCommands(database, COMPONENT))
    passed = (database.now() - before).total_seconds()
    assert 3000 - passed - 1 < seconds <= 3000


def test_components_that_share_a_database_see_only_their_own_commands(database, commands):
    add(database, -1, component="shipping")
    assert (due(commands), seconds_to_next(commands)) == ([], None)
    assert due(DueCommands(database, "shipping")) == ["-1"]


def test_a_clock_of_ours_that_is_ahead_makes_nothing_due_early(postgresql, monkeypatch):
    add(postgresql, 6000)
    monkeypatch.setattr("persistence.engine.database.time", lambda: 1e11)
    commands = DueCommands(postgresql, COMPONENT)
    assert due(commands) == []
    assert 5000 < seconds_to_next(commands) <= 6000


def test_one_that_comes_long_after_its_time_is_found_by_the_look_at_everything(
    database, commands, monkeypatch
):
    monkeypatch.setattr(due_scan, "FULL_SCAN_SECONDS", 30)
    assert due(commands) == []
    add(database, -3600)
    assert due(commands) == []
    monkeypatch.setattr(due_scan, "monotonic", lambda: monotonic() + 60)
    assert due(commands) == ["-3600"]


# Lines

LINES = UUID(int=1), UUID(int=2)


def stand(database: Database, line: UUID, *reasons: str, component: str = COMPONENT) -> None:
    """Add commands to a line; each is named by its place, and none is due."""
    with UnitOfWork(database, component) as unit:
        for place, reason in enumerate(reasons):
            new = NewWaitingCommand(StoredCommand(f"{line.int}.{place}".encode()))
            if reason == Reason.TURN:
                unit.waiting.append(new, line)
            else:
                unit.waiting.put_first(new, line, database.now() + timedelta(hours=1), reason)
        unit.commit()


def test_the_first_command_of_each_line_is_made_due(database, commands):
    for line in LINES:
        stand(database, line, Reason.TURN, Reason.TURN)
    assert due(commands) == []
    commands.restart_stalled_lists()
    assert sorted(due(commands)) == ["1.0", "2.0"]


def test_a_line_whose_first_command_waits_for_its_time_is_left_alone(database, commands):
    stand(database, LINES[0], Reason.ATTEMPT, Reason.TURN)
    commands.restart_stalled_lists()
    assert due(commands) == []


def test_the_lines_of_another_component_are_left_to_it(database, commands):
    stand(database, LINES[0], Reason.TURN, component="shipping")
    commands.restart_stalled_lists()
    assert due(DueCommands(database, "shipping")) == []


# Rows that are dead but kept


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


@pytest.mark.parametrize("seconds_late", [0.2, 1.5, 4, 3600])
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
        with UnitOfWork(database, COMPONENT) as unit:
            assert unit.waiting.find_lists_and_read_inbox(keys, now, unit.inbox, []) == set(
                keys[:2]
            )
            assert unit.list_heads(keys, [1, 2], now).keys() == set(keys[:2])

    ((pages_of_one_list,),) = database.read(text("SELECT pg_relation_size('retries') / 8192 / 3"))
    assert pages_read(database, use_every_statement) < pages_of_one_list
