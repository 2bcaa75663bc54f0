import gc
import weakref
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta, timezone

import pytest
from sqlalchemy import Column, MetaData, Table, Text, text

from persistence.columns import Timestamp
from persistence.config.environment import ReloadableUrl, check_database_url
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import (
    ERROR_CLASSES_COUNTED_IN_METRICS,
    DatabaseUnavailable,
    PersistenceError,
    StatementRefused,
    metric_label_for_error_class,
    translate_driver_errors,
)
from tests.support.component import ping


@pytest.mark.parametrize(
    "url",
    [
        "sqlite:///component.db",
        "sqlite+pysqlite:///component.db",
        "postgresql://u@h/d",
        "postgres://u@h/d",
        "postgres+asyncpg://u@h/d",
        "pgsql://u@h/d",
        "psql://u@h/d",
        "postgis://u@h/d",
        "timescale://u@h/d",
        "timescalegis://u@h/d",
        "prometheus_postgresql://u@h/d",
        "prometheus_postgis://u@h/d",
        "postgresql+psycopg://u:p@h:5433/d?sslmode=require",
        "postgresql://u@/d?host=h:1&host=i:2&target_session_attrs=read-write",
        "postgresql://u@h/d?options=-csearch_path%3Dbilling&application_name=x",
        "sqlite:///component.db?timeout=5",
    ],
)
def test_a_url_we_can_use_is_taken(url):
    assert check_database_url(url) is None


@pytest.mark.parametrize(
    "url",
    [
        "",
        "component.db",
        "mysql://u@h/d",
        "postgresql+odbc://u@h/d",
        "postgres+odbc://h/d",
        "redshift://h/d",
    ],
)
def test_another_url_is_refused(url):
    with pytest.raises(ValueError, match=r"^Must be sqlite:///file or postgresql\+psycopg://"):
        check_database_url(url)


@pytest.mark.parametrize(
    "url", ["sqlite://", "sqlite:///:memory:", "sqlite:///file:component.db?uri=true"]
)
def test_what_is_no_path_of_a_file_is_refused(url):
    with pytest.raises(ValueError, match=r"^Must name a file by its path"):
        check_database_url(url)


@pytest.mark.parametrize(
    "url", ["sqlite:///component.db?timeout=secret", "postgresql://u@/d?host=h&port=secret"]
)
def test_a_parameter_that_the_driver_would_stumble_over_is_refused_in_a_sentence(url):
    with pytest.raises(ValueError, match=r"^A parameter behind its \? cannot be used\.$"):
        check_database_url(url)


@pytest.mark.parametrize("url", ["postgresql://u:s3cret@h/d", "sqlite:///component.db"])
@pytest.mark.parametrize(
    "parameter", ["schema=public", "pgbouncer=true", "mode=ro", "autocommit=true"]
)
def test_a_parameter_of_another_program_is_refused_by_name(url, parameter):
    name = parameter.partition("=")[0]
    with pytest.raises(ValueError, match=rf"parameter .{name}\b") as error:
        check_database_url(f"{url}?{parameter}")
    assert "s3cret" not in str(error.value)


def test_a_time_is_stored_in_utc():
    time = datetime(2026, 1, 2, 3, tzinfo=timezone(timedelta(hours=2)))
    stored = Timestamp().process_bind_param(time, None)
    assert (stored, stored.tzinfo) == (time, UTC)


def test_a_time_from_a_database_without_zones_is_utc():
    read = Timestamp().process_result_value(datetime(2026, 1, 2), None)
    assert read == datetime(2026, 1, 2, tzinfo=UTC)


def test_no_time_stays_none():
    assert Timestamp().process_bind_param(None, None) is None
    assert Timestamp().process_result_value(None, None) is None


def setting(database: Database, name: str) -> str:
    with database.engine.connect() as connection:
        return str(connection.execute(text(f"SHOW {name}")).scalar())


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("transaction_isolation", "read committed"),
        ("statement_timeout", "13500ms"),
        ("lock_timeout", "5s"),
        ("idle_in_transaction_session_timeout", "1min"),
    ],
)
def test_a_session_of_postgresql_is_set_up(postgresql, name, value):
    assert setting(postgresql, name) == value


def test_the_settings_of_a_session_survive_a_rollback(postgresql):
    with postgresql.engine.connect() as connection:
        connection.rollback()
    assert setting(postgresql, "lock_timeout") == "5s"


def test_a_session_of_sqlite_is_set_up(sqlite):
    with sqlite.engine.connect() as connection:
        assert connection.exec_driver_sql("PRAGMA journal_mode").scalar() == "wal"


def test_a_reader_of_sqlite_does_not_wait_for_a_writer(sqlite):
    reader = Database(sqlite.url.render_as_string(), read_only=True)
    try:
        with sqlite.engine.connect() as writer:
            writer.execute(text("SELECT 1"))
            assert ping(reader) == 1
    finally:
        reader.dispose()


def test_after_dispose_a_database_can_be_used_again(database):
    ping(database)
    database.dispose()
    assert ping(database) == 1


def test_errors_are_counted_by_what_they_mean(database):
    assert set(database.errors.values()) == {0}
    for _ in range(2):
        with (
            pytest.raises(PersistenceError),
            translate_driver_errors(),
            database.engine.connect() as it,
        ):
            it.execute(text("SELECT no_such_column FROM inbox"))
    told = {name: count for name, count in database.errors.items() if count}
    assert sum(told.values()) == 2
    assert set(told) < set(map(metric_label_for_error_class, ERROR_CLASSES_COUNTED_IN_METRICS))


def test_a_database_that_cannot_be_reached_is_counted_as_away():
    away = Database("postgresql+psycopg://nobody@127.0.0.1:1/nothing")
    with pytest.raises(DatabaseUnavailable), translate_driver_errors(), away.engine.connect():
        pass
    assert away.errors["storage-unavailable"] == 1


@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_as_many_connections_as_it_was_told_can_be_open_at_a_time(request, kind):
    url = request.getfixturevalue(f"migrated_{kind}_url")
    with Database(url, read_only=True, connections=3) as database, ExitStack() as connections:
        database.engine.pool._timeout = 0.01
        for _ in range(3):
            connections.enter_context(database.engine.connect()).execute(text("SELECT 1"))
        with pytest.raises(DatabaseUnavailable), translate_driver_errors():
            database.engine.connect()


def test_a_connection_is_made_with_what_the_file_says_then(migrated_postgresql_url, tmp_path):
    path = tmp_path / "url"
    path.write_text(migrated_postgresql_url)

    def read() -> str:
        check_database_url(path.read_text())
        return path.read_text()

    with Database(ReloadableUrl.from_loader(read)) as database:
        ping(database)
        path.write_text("sqlite:///component.db")
        assert ping(database) == 1, "what is open stays open"
        for url, reason in (("sqlite:///x", "another kind of database"), ("", "Must be sqlite")):
            database.dispose()
            path.write_text(url)
            with pytest.raises(DatabaseUnavailable, match=reason):
                ping(database)
        path.write_text(migrated_postgresql_url)
        assert ping(database) == 1


def test_a_commit_that_is_refused_leaves_no_transaction_open(database):
    with database.engine.begin() as connection:
        connection.exec_driver_sql(
            "CREATE TABLE parts (id int PRIMARY KEY,"
            " whole int REFERENCES parts DEFERRABLE INITIALLY DEFERRED)"
        )
    with Transaction(database) as transaction:
        transaction.execute(text("INSERT INTO parts VALUES (1, 2)"))
        with pytest.raises(StatementRefused), translate_driver_errors():
            transaction.commit()
    assert database.read(text("SELECT * FROM parts")) == []


def test_a_closed_database_keeps_no_statement(database):
    table = Table("inbox", MetaData(), Column("status", Text))
    with Database(database.configured_url) as closed:
        closed.read(table.select())
    reference = weakref.ref(table)
    del table
    gc.collect()
    assert reference() is None
