"""What is refused at the start, in a sentence, as no waiting would help."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from threading import Event
from time import monotonic

import psycopg
import pytest
from sqlalchemy import Column, Integer, Table, text

from persistence.columns import metadata
from persistence.engine import poolers
from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import (
    DatabaseUnavailable,
    MigrationMissing,
    TransactionConflict,
    UnsuitableDatabase,
)
from persistence.engine.locks import LockSession
from persistence.schema.migrating import check_migrations_applied, migrate
from persistence.schema.table_check import check_tables_and_columns_exist
from persistence.tables import inbox
from tests.support.component import component, ping
from tests.support.postgresql import connect
from tools.pgbouncer import pgbouncer
from worker.consumer.consumer import Consumer
from worker.relay.relay import Relay
from worker.runtime.health import Health, require_schema
from worker.runtime.stop import StopFlag


@pytest.fixture
def forgotten() -> Iterator[Table]:
    """A table for which nobody has written a migration."""
    table = Table("forgotten", metadata, Column("id", Integer, primary_key=True))
    yield table
    metadata.remove(table)


@pytest.fixture
def colour() -> Iterator[None]:
    """A column for which nobody has written a migration."""
    column = Column("Colour", Integer)
    inbox.append_column(column)
    yield
    inbox._columns.remove(column)  # what no program ever does


WRITE_ONE = ' Write one: `python -m worker new migration "what it does"`.'


def test_a_table_that_no_migration_makes_is_named(database, forgotten):
    with pytest.raises(MigrationMissing) as error:
        check_tables_and_columns_exist(database)
    assert str(error.value) == (
        f"The program has tables or columns that no migration makes: forgotten.{WRITE_ONE}"
    )


def test_a_column_that_no_migration_makes_is_named(database, colour):
    with pytest.raises(MigrationMissing, match=r"no migration makes: inbox\.Colour\. Write"):
        check_tables_and_columns_exist(database)


def test_who_migrates_hears_of_it_after_everything_else_is_done(empty_database_url, forgotten):
    with Database(empty_database_url) as database:
        with pytest.raises(MigrationMissing):
            migrate(database)
        assert check_migrations_applied(database) is True


@pytest.mark.parametrize("program", [Consumer, Relay])
def test_each_process_hears_of_it_when_it_starts(program, database, forgotten):
    with pytest.raises(MigrationMissing):
        program(component(database), StopFlag(1), Health(database, 30)).run()


def test_what_a_newer_release_has_added_is_nobody_s_fault(database):
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE inbox ADD COLUMN theirs INTEGER"))
        connection.execute(text("CREATE TABLE theirs (id INTEGER PRIMARY KEY)"))
    check_tables_and_columns_exist(database)


def test_a_newer_release_answers_for_its_own_tables(database, forgotten):
    with database.engine.begin() as connection:
        connection.execute(text("CREATE TABLE forgotten (other INTEGER)"))
        connection.execute(text("INSERT INTO alembic_version VALUES ('9999')"))
    assert migrate(database) is False
    require_schema(database)


def test_a_table_whose_name_needs_quotes_is_found(database):
    quoted = Table('The "Table"', metadata, Column("id", Integer, primary_key=True))
    try:
        with database.engine.begin() as connection:
            quoted.create(connection)
        check_tables_and_columns_exist(database)
    finally:
        metadata.remove(quoted)


def test_tables_are_found_where_statements_find_them(postgresql):
    with postgresql.engine.begin() as connection:
        connection.execute(text("CREATE SCHEMA first"))
    path = {"options": "-c search_path=first,public"}
    url = postgresql.url.update_query_dict(path).render_as_string(hide_password=False)
    with Database(url) as elsewhere:
        check_tables_and_columns_exist(elsewhere)


def refusal(url: str, deadline: float = 15) -> str:
    with Database(url, deadline) as database, pytest.raises(UnsuitableDatabase) as error:
        check_database_is_supported(database)
    return str(error.value)


@pytest.mark.parametrize(
    ("mode", "size"), [("transaction", 20), ("transaction", 1), ("statement", 20)]
)
def test_a_pooler_that_shares_sessions_is_refused(postgresql_database, mode, size):
    with pgbouncer(postgresql_database, mode, size) as url:
        assert "Set pool_mode = session" in refusal(url, deadline=2)


def plain_connection(url: str, **options) -> psycopg.Connection:
    url = url.replace("+psycopg", "")
    return psycopg.connect(url, autocommit=True, prepare_threshold=None, **options)


def configure_pooler(url: str, setting: str) -> None:
    with plain_connection(url, dbname="pgbouncer") as console:
        console.execute(f"SET {setting}")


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
def test_a_pooler_that_shares_sessions_is_refused_among_other_clients(
    postgresql_database, round_robin
):
    with pgbouncer(postgresql_database, "transaction") as url, two_busy_clients(url):
        configure_pooler(url, f"server_round_robin = {round_robin}")
        for _ in range(30):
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


def test_a_server_of_our_own_is_taken(postgresql):
    assert check_database_is_supported(postgresql) is None


@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1"])
def test_a_database_that_cannot_hold_every_text_is_refused(postgresql_server, encoding):
    with postgresql_server.database(encoding=encoding) as url:
        sentence = refusal(url)
    assert sentence.startswith(f"The database's encoding is {encoding}")
    assert "ENCODING 'UTF8'" in sentence


def test_a_server_that_is_away_is_waited_for():
    database = Database("postgresql+psycopg://nobody:s3cret@127.0.0.1:1/nowhere")
    with pytest.raises(DatabaseUnavailable) as error:
        check_database_is_supported(database)
    assert "s3cret" not in str(error.value)


def test_an_sqlite_file_in_a_folder_that_is_missing_is_refused(tmp_path):
    path = tmp_path / "missing" / "x.db"
    sentence = refusal(f"sqlite:///{path}")
    assert str(path) in sentence
    assert "DATABASE_URL" in sentence


def test_a_folder_is_refused_as_an_sqlite_file(tmp_path):
    assert str(tmp_path) in refusal(f"sqlite:///{tmp_path}")


def test_a_file_that_is_no_database_is_refused(tmp_path):
    path = tmp_path / "x.db"
    path.write_text("This is a letter to my aunt." * 100)
    assert "file is not a database" in refusal(f"sqlite:///{path}")


def test_a_file_that_cannot_be_written_is_refused(sqlite, monkeypatch):
    path = Path(sqlite.url.database)
    # Root may write everywhere; so the system is made to say no.
    monkeypatch.setattr("os.access", lambda place, _: place != path.parent)
    assert f"{path.parent} cannot be written" in refusal(str(sqlite.url))


def test_an_sqlite_file_that_somebody_writes_is_taken(sqlite):
    with sqlite.autocommit_connection() as writer, Database(str(sqlite.url), 0.1) as other:
        writer.exec_driver_sql("PRAGMA journal_mode = DELETE")
        writer.exec_driver_sql("BEGIN EXCLUSIVE")
        with pytest.raises(TransactionConflict):
            ping(other)
        assert check_database_is_supported(other) is None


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
