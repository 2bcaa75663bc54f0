"""Our sessions look like the application's, and leave nothing behind in its pooler."""

import logging
from contextlib import closing
from datetime import UTC, datetime
from threading import Event
from unittest.mock import Mock

import psycopg
import pytest
import sqlalchemy as sa

from persistence.engine import poolers
from persistence.engine.database import Database
from persistence.engine.errors import NoAnswer, StatementRefused, UnsuitableDatabase
from persistence.engine.process_locks import LockSession, create_inter_process_lock
from tests.support.host import SETTINGS
from tests.support.postgresql import connect
from tests.support.system import System
from tools.pgbouncer import pgbouncer

SESSION_STATE = """
    SELECT name, setting FROM pg_settings WHERE source <> 'default'
    UNION ALL SELECT 'prepared', statement FROM pg_prepared_statements
    UNION ALL SELECT 'listens', channel FROM pg_listening_channels() AS channel
    UNION ALL SELECT 'lock', objid::text FROM pg_locks
    WHERE locktype = 'advisory' AND pid = pg_backend_pid()
    UNION ALL SELECT 'session', pg_backend_pid()::text
"""


@pytest.fixture
def pooled(host):
    """The URL of a pooler with one session for all, which must be unchanged at the end."""
    with pgbouncer(host.url, "transaction", pool_size=1) as url:
        plain = url.replace("+psycopg", "")
        with psycopg.connect(plain, autocommit=True, prepare_threshold=None) as application:
            application.execute("PREPARE of_the_application AS SELECT 1")
            before = set(application.execute(SESSION_STATE))
            yield url
            assert set(application.execute(SESSION_STATE)) ^ before == set()


def assert_each_process_is_refused(system: System, url: str) -> None:
    for command in ("migrate", "run", "consume", "relay", "tasks", "doctor"):
        process = system.start(command, DATABASE_URL=url)
        assert process.wait(60) == 1
        assert "pool_mode = session" in " ".join(process.log().split())


def test_no_process_leaves_anything_in_a_pooler_of_statements(host, make_system):
    with pgbouncer(host.url, "statement", pool_size=1) as url:
        plain = url.replace("+psycopg", "")
        with psycopg.connect(plain, autocommit=True, prepare_threshold=None) as application:
            before = set(application.execute(SESSION_STATE))
            Database(url).open_session().close()
            assert set(application.execute(SESSION_STATE)) == before
            assert_each_process_is_refused(make_system(host.url, **SETTINGS), url)
            changes = set(application.execute(SESSION_STATE)) ^ before
    # This pooler replaces a session in which a client begins a transaction.
    assert {name for name, _ in changes} <= {"session"}


def test_no_command_leaves_anything_in_a_pooler_that_shares_sessions(host, pooled, make_system):
    system = make_system(host.url, **SETTINGS, DATABASE_URL=pooled)
    assert_each_process_is_refused(system, pooled)
    assert "open" in system.call("show", "account", "1")
    assert system.call("verify") == ""
    assert "forgotten" in system.call("forget", "Annabel", "--yes", "--json")


def test_a_reader_has_its_settings_in_each_transaction_of_a_shared_session(pooled):
    query = sa.text("SELECT current_setting('search_path'), current_setting('lock_timeout')")
    with Database(pooled, schema="guest", read_only=True, refuses_writes=True) as database:
        for _ in range(10):  # often enough for the driver to prepare it
            assert database.read(query) == [("shop, extensions, guest", "5s")]
            assert database.read_without_transaction(sa.text("SELECT 1")) == [(1,)]
        with pytest.raises(StatementRefused, match="only reads"):
            database.write(sa.text("DELETE FROM accounts"))
        with LockSession(database, "due") as session, pytest.raises(UnsuitableDatabase):
            session.listen("due")


def test_a_full_pool_proves_nothing_if_our_own_query_had_to_wait_too(monkeypatch):
    """A real pooler gives us the same session after such a wait only by chance, so this is fake."""
    own, other, has_timed_out = Mock(), Mock(closed=False), Event()

    def time_out(_):
        other.closed = True
        has_timed_out.set()
        raise NoAnswer("no answer")

    def answer_late(_):
        assert own.query_scalar.call_count == 1 or has_timed_out.wait(10)
        return 7

    own.query_scalar.side_effect, other.query_scalar.side_effect = answer_late, time_out
    monkeypatch.setattr(poolers, "_connect_again", lambda _: other)

    assert poolers.is_shared(own, poolers.pin_session(own))


def test_no_lock_is_taken_in_a_shared_session(pooled):
    with Database(pooled) as database, database.autocommit_connection() as connection:
        lock = create_inter_process_lock(database, connection, "import")
        with pytest.raises(UnsuitableDatabase, match="pool_mode"):
            lock.acquire(wait=False)


def test_the_last_free_session_of_a_pooler_of_whole_sessions_is_enough(host):
    with pgbouncer(host.url, "session", pool_size=1) as url, Database(url) as database:
        assert database.read_without_transaction(sa.text("SHOW lock_timeout")) == [("5s",)]


@pytest.mark.parametrize(
    "namesake",
    [
        "TABLE {}.orders (id int)",
        "TYPE {}.orders AS ENUM ()",
        "SEQUENCE {}.orders",
        "FUNCTION {}.orders() RETURNS int RETURN 1",
    ],
    ids=["table", "type", "sequence", "function"],
)
def test_the_schema_comes_last_unless_that_hides_something_of_the_project(host, caplog, namesake):
    def searched():
        with Database(host.url, schema="guest") as database:
            return database.read(sa.text("SELECT CAST(current_schemas(false) AS text[])"))[0][0]

    name = f"orders_{namesake.split()[0].lower()}"  # Each warning is logged once.
    host.execute(f"CREATE {namesake.format('guest').replace('orders', name)}")
    assert searched() == ["shop", "extensions", "guest"]
    assert not caplog.records

    host.execute(f"CREATE {namesake.format('shop').replace('orders', name)}")
    assert searched() == ["guest", "shop", "extensions"]
    assert [(each.levelno, name in each.message) for each in caplog.records] == [
        (logging.WARNING, True)
    ]


@pytest.mark.parametrize("zone", ["Asia/Kathmandu", "America/New_York"])
def test_a_session_takes_the_zone_of_its_url_and_reads_every_time_in_utc(host, zone):
    times = [datetime.min, datetime(1880, 1, 1), datetime(2030, 7, 1, 0, 0, 0, 5), datetime.max]
    url = f"{host.url}?options=-cTimeZone%3D{zone}"
    with closing(Database(url).open_session()) as session:
        assert session.query_scalar("SHOW TimeZone") == zone
        for time in (each.replace(tzinfo=UTC) for each in times):
            assert repr(session.query_scalar("SELECT %(time)s", {"time": time})) == repr(time)
        with pytest.raises(psycopg.DataError, match="infinity"):
            session.query_scalar("SELECT CAST('infinity' AS timestamptz)")


def test_a_name_in_the_options_of_the_url_is_kept(postgresql_database):
    with Database(f"{postgresql_database}?options=-capplication_name%3Dmine") as database:
        assert database.read(sa.text("SHOW application_name")) == [("mine",)]


def test_a_shared_session_reads_committed_rows_whatever_the_default_is(postgresql_database):
    name = sa.make_url(postgresql_database).database
    with connect(postgresql_database) as direct:
        direct.exec_driver_sql(
            f"ALTER DATABASE {name} SET default_transaction_isolation = serializable"
        )
    with pgbouncer(postgresql_database, "transaction") as url, Database(url) as database:
        for _ in range(2):
            assert database.read(sa.text("SHOW transaction_isolation")) == [("read committed",)]
            database.read_without_transaction(sa.text("SELECT 1"))


def test_our_functions_stay_in_our_schema(host, make_system):
    system = make_system(host.url, **SETTINGS)
    system.call("migrate", AUDIT_RETENTION_DAYS="30")

    with connect(host.url) as connection:
        found = connection.exec_driver_sql(
            "SELECT pronamespace::regnamespace::text, prosrc FROM pg_proc"
            " WHERE proname = 'audit_days'"
        )
        assert found.all() == [("guest", "SELECT 30.0::float")]
