"""The waiting commands whose time has come, as a consumer looks for them."""

from collections.abc import Iterator
from datetime import timedelta
from time import monotonic
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import Select, text

from persistence.engine import marks
from persistence.engine.bulk import PAGE_BYTES
from persistence.engine.database import Database
from persistence.engine.marks import EVER
from persistence.messages import retries as module
from persistence.messages.outbox import StoredCommand
from persistence.messages.retries import ATTEMPT, LOCK, NEVER, TURN, DueCommands
from persistence.unit_of_work import UnitOfWork
from tests.support.retrying import LONG_AGO

COMPONENT = "billing"


@pytest.fixture
def commands(database: Database) -> DueCommands:
    return DueCommands(database, COMPONENT)


def add(database: Database, *due_in: float, component: str = COMPONENT) -> None:
    """Store commands that are due in so many seconds."""
    with UnitOfWork(database, component) as unit:
        for seconds in due_in:
            due_at = database.now() + timedelta(seconds=seconds)
            unit.retries.add(StoredCommand(f"{seconds}".encode()), due_at)
        unit.commit()


def due(commands: DueCommands, limit: int = 10) -> list[str]:
    return [command.body.decode() for _, command in commands.first(limit)]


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
            unit.retries.add(StoredCommand(b"x" * int(bites * PAGE_BYTES)), LONG_AGO)
        unit.commit()
    assert len(commands.first(100)) == read


def test_a_command_comes_with_what_its_row_knows(database, commands):
    command_id, line = uuid4(), uuid4()
    with UnitOfWork(database, COMPONENT) as unit:
        options: dict[str, Any] = {"reason": LOCK, "line": line, "place": 7, "starts": 2}
        askers: list[Any] = [["sender", None]]
        unit.retries.add(StoredCommand(b""), LONG_AGO, command_id, 3, askers=askers, **options)
        unit.commit()
    ((row, _),) = commands.first(10)
    assert (row.command_id, row.attempt, row.askers) == (command_id, 3, askers)
    assert {name: getattr(row, name) for name in options} == options


def test_the_time_to_the_next_one_is_known(database, commands):
    assert commands.seconds_to_next() is None
    before = database.now()
    add(database, 6000, 3000, 9000)
    seconds = DueCommands(database, COMPONENT).seconds_to_next()
    passed = (database.now() - before).total_seconds()
    assert 3000 - passed - 1 < seconds <= 3000
    add(database, -60)
    assert DueCommands(database, COMPONENT).seconds_to_next() < 0


def test_components_that_share_a_database_see_only_their_own_commands(database, commands):
    add(database, -1, component="shipping")
    assert (due(commands), commands.seconds_to_next()) == ([], None)
    assert due(DueCommands(database, "shipping")) == ["-1"]


def test_a_clock_of_ours_that_is_ahead_makes_nothing_due_early(postgresql, monkeypatch):
    add(postgresql, 6000)
    monkeypatch.setattr("persistence.engine.database.time", lambda: 1e11)
    commands = DueCommands(postgresql, COMPONENT)
    assert due(commands) == []
    assert 5000 < commands.seconds_to_next() <= 6000


def test_one_that_comes_long_after_its_time_is_found_by_the_look_at_everything(
    database, commands, monkeypatch
):
    assert commands.seconds_to_next() is None
    add(database, -3600)
    assert commands.seconds_to_next() is None
    monkeypatch.setattr(marks, "monotonic", lambda: monotonic() + marks.FULL_INTERVAL)
    assert commands.seconds_to_next() < 0
    assert due(commands) == ["-3600"]


# Lines

LINES = UUID(int=1), UUID(int=2)


def stand(database: Database, line: UUID, *reasons: str, component: str = COMPONENT) -> None:
    """Add commands to a line; each is named by its place, and none is due."""
    with UnitOfWork(database, component) as unit:
        for place, reason in enumerate(reasons):
            due_at = NEVER if reason == TURN else database.now() + timedelta(hours=1)
            body = f"{line.int}.{place}".encode()
            unit.retries.add(StoredCommand(body), due_at, reason=reason, line=line, place=place)
        unit.commit()


def test_the_first_command_of_each_line_is_made_due(database, commands):
    for line in LINES:
        stand(database, line, TURN, TURN)
    assert due(commands) == []
    commands.go_on()
    assert sorted(due(commands)) == ["1.0", "2.0"]


def test_a_line_whose_first_command_waits_for_its_time_is_left_alone(database, commands):
    stand(database, LINES[0], ATTEMPT, TURN)
    commands.go_on()
    assert due(commands) == []


def test_the_lines_of_another_component_are_left_to_it(database, commands):
    stand(database, LINES[0], TURN, component="shipping")
    commands.go_on()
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


def pages(database: Database, query: Select[Any], since: object) -> int:
    """Return how many pages a look goes through."""
    own = {"component": COMPONENT, "limit": 1000, "now": database.now(), "since": since}
    with database.engine.connect() as connection:
        compiled = query.compile(connection)
        parameters = compiled.construct_params(own, extracted_parameters=None)
        explain = f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {compiled}"
        (plan,) = connection.exec_driver_sql(explain, parameters).scalar_one()
    return plan["Plan"]["Shared Hit Blocks"] + plan["Plan"]["Shared Read Blocks"]


def test_a_look_does_not_grow_with_rows_that_are_dead_but_kept(with_old_snapshot, monkeypatch):
    postgresql = with_old_snapshot
    monkeypatch.setattr(marks, "FULL_INTERVAL", 1e9)
    commands = DueCommands(postgresql, COMPONENT)
    pass_through(postgresql, 50_000)
    assert commands.seconds_to_next() is None  # the look at everything
    for query in (module._first_due, module.NEXT_DUE):
        assert pages(postgresql, query, EVER) > 500, "the dead rows are in the way"
        assert pages(postgresql, query, commands._mark.value) < 100
    add(postgresql, -1)
    assert commands.seconds_to_next() < 0
    assert due(commands) == ["-1"]
