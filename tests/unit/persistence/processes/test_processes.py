"""What the processes of a component say of themselves, and who reads it."""

import os
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from itertools import count
from pathlib import Path
from uuid import UUID, uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import TransactionConflict
from persistence.processes.reports import (
    ProcessStatus,
    list_processes,
    mark_consumers_inactive,
    read_hung_commands,
    record_hung_command,
    store_status_report,
)
from persistence.processes.states import StatePeriod
from persistence.tables import processes as table
from tests.support.processes import SIGN


@pytest.fixture
def steady_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Advance the database's clock by a millisecond at each reading, however slow a test is."""
    start, readings = datetime.now(UTC), count()
    monkeypatch.setattr(Database, "now", lambda _: start + timedelta(milliseconds=next(readings)))


def age(database: Database, **by: float) -> None:
    """Let the last sign of every process be so much older."""
    with database.engine.begin() as connection:
        connection.execute(table.update().values(seen_at=database.now() - timedelta(**by)))


def only(database: Database) -> ProcessStatus:
    (process,) = list_processes(database, "tests")
    return process


@pytest.mark.usefixtures("steady_clock")
def test_a_process_is_known_by_its_latest_sign(database):
    store_status_report(database, "tests", SIGN)
    first = only(database)
    latest = replace(SIGN, is_active=True, held=7, busy=0.75, waiting=0.5)
    store_status_report(database, "tests", latest)
    process = only(database)
    assert {name: getattr(process, name) for name in vars(latest)} == vars(latest)
    assert process.began_at == first.began_at < process.seen_at
    assert 0 <= process.silent < 10
    assert (first.state, process.state) == ("standby", "active")


@pytest.mark.usefixtures("steady_clock")
def test_a_silent_process_has_gone_once_another_has_begun_in_its_place(database):
    store_status_report(database, "tests", SIGN)
    age(database, seconds=10)
    assert only(database).state == "standby"
    store_status_report(database, "tests", replace(SIGN, id=uuid4()))
    assert [one.state for one in list_processes(database, "tests")] == ["gone", "standby"]


def test_a_process_that_has_stopped_is_not_missed(database):
    store_status_report(database, "tests", replace(SIGN, has_stopped=True))
    age(database, minutes=5)
    assert (only(database).state, only(database).trouble) == ("stopped", None)


@pytest.mark.usefixtures("steady_clock")
def test_what_keeps_a_process_from_working_is_known_with_its_length(database):
    spans = [
        StatePeriod("frozen", 90, 60),
        StatePeriod("active", 50),
        StatePeriod("without the broker", 20),
    ]
    store_status_report(database, "tests", replace(SIGN, spans=spans))
    what, seconds, _ = only(database).trouble
    assert (what, 20 <= seconds < 25) == ("without the broker", True)
    age(database, seconds=10)
    assert only(database).trouble.what == "without a sign of life"


def test_a_stuck_handler_that_has_locked_the_database_is_known_and_the_others_are_not_missed(
    sqlite,
):
    for sign in (SIGN, replace(SIGN, id=uuid4(), role="relay")):
        store_status_report(sqlite, "tests", sign)
    age(sqlite, seconds=40)
    stuck = replace(SIGN, command=UUID(int=7), spans=[StatePeriod("stuck", 40)])
    with (
        sqlite.engine.begin(),
        Database(str(sqlite.url), 0.03) as own,
        pytest.raises(TransactionConflict),
    ):
        store_status_report(own, "tests", stuck)
    consumer, relay = list_processes(sqlite, "tests")
    assert (consumer.command, consumer.trouble.what, relay.trouble) == (UUID(int=7), "stuck", None)
    store_status_report(sqlite, "tests", SIGN)
    assert list_processes(sqlite, "tests")[0].trouble is None


@pytest.mark.usefixtures("steady_clock")
def test_a_process_without_a_sign_has_gone_and_is_forgotten_in_time(database):
    store_status_report(database, "tests", replace(SIGN, is_active=True))
    age(database, seconds=25)
    assert only(database).state == "active"
    age(database, seconds=31)
    assert only(database).state == "gone"
    age(database, hours=2)
    assert list_processes(database, "tests") == []
    assert len(list_processes(database, "tests", within=86400)) == 1


def test_a_command_that_hung_is_known_for_a_day(database):
    command = UUID(int=7)
    store_status_report(database, "tests", SIGN)
    assert read_hung_commands(database, "tests") == set()
    record_hung_command(database, "tests", SIGN.id, command)
    assert read_hung_commands(database, "tests") == {command}
    age(database, hours=25)
    for file in Path(str(database.url.database)).parent.glob("*.hung"):  # on SQLite
        os.utime(file, (0, 0))
    assert read_hung_commands(database, "tests") == set()


def test_a_hung_handler_that_has_locked_the_database_is_noted_all_the_same(sqlite):
    with sqlite.engine.begin():
        record_hung_command(sqlite, "tests", SIGN.id, UUID(int=7))
    assert read_hung_commands(sqlite, "tests") == {UUID(int=7)}


def test_a_consumer_that_died_is_not_active_when_another_begins(database):
    store_status_report(database, "tests", replace(SIGN, is_active=True))
    mark_consumers_inactive(database, "tests")
    assert only(database).state == "standby"


def test_a_component_knows_its_own_processes_alone(database):
    store_status_report(database, "another", SIGN)
    record_hung_command(database, "another", SIGN.id, UUID(int=7))
    assert list_processes(database, "tests") == []
    assert read_hung_commands(database, "tests") == set()
