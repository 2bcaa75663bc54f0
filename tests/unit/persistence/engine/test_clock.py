"""The database's time: asked now and then, so that a wrong local clock does not matter."""

from datetime import UTC, datetime, timedelta
from time import sleep
from typing import Any

import pytest
from sqlalchemy import text

from persistence.engine import database as clock
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.engine.sessions import PostgresConnection
from tests.support.component import ping
from tests.support.postgresql import CLEANER, connect

DAYS = timedelta(days=31).total_seconds()


@pytest.fixture
def later(monkeypatch: pytest.MonkeyPatch) -> Any:
    """Let time pass, as a clock tells it that cannot be set."""
    passed = [0.0]
    told = clock.monotonic
    monkeypatch.setattr(clock, "monotonic", lambda: told() + passed[0])

    def later(seconds: float) -> None:
        passed[0] += seconds

    return later


def test_the_time_is_the_server_s(postgresql):
    with postgresql.engine.connect() as connection:
        told = connection.scalar(text("SELECT clock_timestamp()"))
    assert abs(postgresql.now() - told) < timedelta(seconds=10)
    assert postgresql.now().tzinfo is UTC


@pytest.mark.parametrize(("before", "after"), [(0.3, 0), (0, 0.3)], ids=["question", "answer"])
def test_a_late_question_or_answer_does_not_shift_the_time(postgresql, monkeypatch, before, after):
    ask = PostgresConnection.query_scalar

    def ask_slowly(*arguments):
        sleep(before)
        answer = ask(*arguments)
        sleep(after)
        return answer

    server_time = text("SELECT clock_timestamp()")
    with postgresql.engine.connect() as connection:
        monkeypatch.setattr(PostgresConnection, "query_scalar", ask_slowly)
        postgresql.fetch_server_time(connection)
        assert connection.scalar(server_time) < postgresql.now() < connection.scalar(server_time)


@pytest.mark.parametrize(
    "pauses",
    [[(0.3, 0)], [(0, 0.3)], [(0, 0.01), (0.3, 0)]],
    ids=["before the first reading", "after it", "also before the second"],
)
def test_a_pause_between_two_clocks_does_not_put_the_time_ahead(sqlite, monkeypatch, pauses):
    tell = clock.time
    remaining = iter(pauses)

    def tell_slowly():
        before, after = next(remaining, (0, 0))
        sleep(before)
        told = tell()
        sleep(after)
        return told

    with sqlite.engine.connect() as connection:
        monkeypatch.setattr(clock, "time", tell_slowly)
        ahead = sqlite.fetch_server_time(connection) - datetime.now(UTC)
    assert ahead < timedelta(seconds=0.1)


def test_a_local_clock_that_is_far_off_is_never_believed(postgresql, later, monkeypatch):
    monkeypatch.setattr("persistence.engine.database.time", lambda: 0.0)
    assert abs(postgresql.now() - datetime.now(UTC)) < timedelta(seconds=10)
    later(61)
    ping(postgresql)  # asks again
    assert abs(postgresql.now() - datetime.now(UTC)) < timedelta(seconds=10)


def test_a_local_clock_that_jumps_moves_no_time_of_sqlite_s(sqlite, monkeypatch):
    ping(sqlite)
    monkeypatch.setattr("persistence.engine.database.time", lambda: DAYS)
    ping(sqlite)
    assert abs(sqlite.now() - datetime.now(UTC)) < timedelta(seconds=10)


def test_time_passes_without_a_question(database, later):
    before = database.now()
    database.dispose()
    later(100)
    assert timedelta(seconds=100) <= database.now() - before < timedelta(seconds=110)


def asked_for_the_time(database: Database, monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    asked: list[Any] = []
    ask = database._sync_clock
    monkeypatch.setattr(database, "_sync_clock", lambda c: (asked.append(c), ask(c)))
    return asked


def test_it_is_asked_again_when_a_transaction_begins_after_a_minute_and_not_before(
    database, later, monkeypatch
):
    ping(database)
    asked = asked_for_the_time(database, monkeypatch)
    ping(database)
    assert asked == []
    later(61)
    ping(database)
    ping(database)
    assert len(asked) == 1


def test_a_session_that_was_ended_meanwhile_is_away_and_the_next_one_works(postgresql, later):
    ping(postgresql)
    with connect(postgresql.url) as connection:
        ours = "datname = current_database() AND backend_type = 'client backend'"  # no autovacuum
        others = f"{ours} AND pid <> pg_backend_pid() AND application_name <> '{CLEANER}'"
        end = f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE {others}"
        assert connection.scalar(text(end)) == 1
    later(61)
    with pytest.raises(DatabaseUnavailable):
        ping(postgresql)
    assert ping(postgresql) == 1


def test_after_a_question_for_the_time_a_transaction_is_one(postgresql, later):
    ping(postgresql)
    later(61)
    with postgresql.engine.connect() as connection:
        connection.execute(text("CREATE TABLE undone (i INTEGER)"))
        connection.rollback()
        assert connection.scalar(text("SELECT to_regclass('undone')")) is None
