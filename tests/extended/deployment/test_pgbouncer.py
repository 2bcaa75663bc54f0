"""PgBouncer is refused if it shares sessions, and accepted if each client keeps its own."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event
from time import monotonic

import pytest
from sqlalchemy import text

from persistence.engine import poolers
from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import (
    DatabaseUnavailable,
    UnsuitableDatabase,
)
from persistence.engine.process_locks import LockSession
from persistence.schema.migrating import migrate
from tests.support.postgresql import connect
from tests.support.unsuitable import configure_pooler, plain_connection, refusal
from tools.pgbouncer import pgbouncer


@pytest.mark.parametrize(
    ("mode", "size"), [("transaction", 20), ("transaction", 1), ("statement", 20)]
)
def test_a_pooler_that_shares_sessions_is_refused(postgresql_database, mode, size):
    with pgbouncer(postgresql_database, mode, size) as url:
        assert "Set pool_mode = session" in refusal(url, deadline=2)


@contextmanager
def two_busy_clients(url: str) -> Iterator[None]:
    stop, deadline = Event(), monotonic() + 120

    def query() -> None:
        with plain_connection(url) as connection:
            while not stop.is_set() and monotonic() < deadline:
                connection.execute("SELECT 1")

    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(query) for _ in range(2)]
        try:
            yield
        finally:
            stop.set()
    for client in clients:
        client.result()


@pytest.mark.parametrize("round_robin", [0, 1])
@pytest.mark.parametrize("check_count", [5, pytest.param(30, marks=pytest.mark.long)])
def test_a_pooler_that_shares_sessions_is_refused_among_other_clients(
    postgresql_database, round_robin, check_count
):
    with pgbouncer(postgresql_database, "transaction") as url, two_busy_clients(url):
        configure_pooler(url, f"server_round_robin = {round_robin}")
        for _ in range(check_count):
            assert "Set pool_mode = session" in refusal(url)


def test_a_pooler_that_begins_to_share_sessions_ends_a_lock_and_gets_no_new_one(
    postgresql_database,
):
    with pgbouncer(postgresql_database, "session") as url, Database(url) as database:
        with LockSession(database, "first") as holder, plain_connection(url) as other:
            assert holder.acquire()
            configure_pooler(url, "pool_mode = 'transaction'")
            holder.keep_alive()  # Its session returns to the pool after this query.
            with other.transaction(), pytest.raises(UnsuitableDatabase, match="pool_mode"):
                holder.keep_alive()
        with LockSession(database, "second") as holder, pytest.raises(UnsuitableDatabase):
            holder.acquire()


def test_nothing_is_migrated_through_a_pooler_that_shares_sessions(postgresql_database):
    with (
        pgbouncer(postgresql_database, "transaction") as url,
        Database(url) as database,
        pytest.raises(UnsuitableDatabase),
    ):
        migrate(database)


def test_through_a_pooler_of_whole_sessions_we_migrate_and_work(postgresql_database):
    with pgbouncer(postgresql_database, "session") as url, Database(url) as database:
        assert migrate(database)
        assert check_database_is_supported(database) is None


def test_what_the_url_asks_for_holds_behind_a_pooler_that_leaves_it_out(postgresql_database):
    with connect(postgresql_database) as connection:
        connection.execute(text("CREATE SCHEMA billing"))
    with pgbouncer(postgresql_database, "session", ignored="options") as pooled:
        url = f"{pooled}?options=-csearch_path%3Dbilling,%5C%20public%20--work-mem%3D5MB"
        with Database(url) as database:
            assert migrate(database)
            with database.engine.connect() as session:
                assert session.scalar(text("SHOW work_mem")) == "5MB"
    with connect(postgresql_database) as connection:
        query = text("SELECT DISTINCT schemaname FROM pg_tables WHERE tableowner = current_user")
        found = {*connection.scalars(query)} - {"pg_catalog", "information_schema"}
    assert found == {"billing"}


@pytest.mark.parametrize("statement", [1, 2, 4])
def test_a_session_that_ends_during_the_check_is_an_outage_and_no_pooler(
    postgresql_database, monkeypatch, statement
) -> None:
    sessions = []

    def end_the_session(connection) -> int:
        sessions.append(read_session_id(connection))
        if len(sessions) == statement:
            with connect(postgresql_database) as other:
                assert other.scalar(text(f"SELECT pg_terminate_backend({sessions[-1]}, 5000)"))
        return read_session_id(connection)

    read_session_id = poolers.read_session_id
    monkeypatch.setattr(poolers, "read_session_id", end_the_session)
    with (
        pgbouncer(postgresql_database, "session") as url,
        Database(url) as database,
        pytest.raises(DatabaseUnavailable),
    ):
        check_database_is_supported(database)
