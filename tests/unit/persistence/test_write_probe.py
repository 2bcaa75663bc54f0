"""What is asked before work begins again after an outage; it leaves everything as it was."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from sqlalchemy import Connection, text
from sqlalchemy.event import listen

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable, StatementRefused
from persistence.outbox.store import check_outbox_deletable
from persistence.stored_messages import OutgoingMessage
from persistence.tables import inbox, outbox
from persistence.write_probe import check_database_writable
from tests.support.component import rows
from tests.support.postgresql import connect
from tests.support.triggers import leave_out, refuse
from tests.support.waiting import wait_for

MESSAGE = OutgoingMessage("t", "{}", "m", "c", 0, {})


@pytest.fixture
def waiting(database: Database) -> Database:
    """A database with an event and a reply that wait for a relay."""
    with Batch(database, "tests") as batch:
        batch.outbox.add(MESSAGE)
        batch.outbox.add(MESSAGE, reply_to="sender")
        batch.commit()
    return database


def test_a_relay_that_could_work_has_not_worked_yet(waiting):
    before = rows(waiting, outbox)
    check_outbox_deletable(waiting, "tests")
    assert rows(waiting, outbox) == before


def test_a_relay_cannot_work_where_what_it_has_published_would_stay(waiting):
    refuse(waiting, "DELETE ON outbox")
    with pytest.raises(StatementRefused):
        check_outbox_deletable(waiting, "tests")
    check_outbox_deletable(waiting, "another")


def test_a_relay_cannot_work_where_nothing_is_deleted_in_silence(waiting):
    leave_out(waiting, "DELETE ON outbox")
    with pytest.raises(StatementRefused, match="stay"):
        check_outbox_deletable(waiting, "tests")


@pytest.mark.parametrize("table", ["inbox", "outbox"])
def test_a_database_that_keeps_nothing_of_what_it_takes_is_no_place_to_write(database, table):
    check_database_writable(database)
    assert rows(database, inbox) == rows(database, outbox) == []
    leave_out(database, f"INSERT ON {table}")
    with pytest.raises(StatementRefused, match="left out"):
        check_database_writable(database)


def test_a_database_on_which_no_commit_ends_is_away(postgresql):
    with Database(postgresql.url.render_as_string(hide_password=False), deadline=1) as database:

        def is_away() -> bool:
            try:
                check_database_writable(database)
            except DatabaseUnavailable:
                return True
            return False

        wait_for(lambda: not is_away(), "a database that writes")
        with standby_away(postgresql):  # the server takes a moment to learn it
            wait_for(is_away, "commits that do not end")
            with pytest.raises(DatabaseUnavailable):
                check_database_writable(database)
        wait_for(lambda: not is_away(), "commits that end again")


@contextmanager
def standby_away(database: Database) -> Iterator[None]:
    """Let every commit wait for a standby that there is not."""
    with database.autocommit_connection() as connection:
        try:
            connection.execute(text("ALTER SYSTEM SET synchronous_standby_names = 'nobody'"))
            connection.execute(text("SELECT pg_reload_conf()"))
            yield
        finally:
            connection.execute(text("ALTER SYSTEM RESET synchronous_standby_names"))
            connection.execute(text("SELECT pg_reload_conf()"))


def test_a_server_that_ends_while_it_is_asked_is_away(postgresql):
    def end(_: Connection, __: object, statement: str, *___: object) -> None:
        if "pg_logical_emit_message" in statement:
            with connect(postgresql.url) as other:
                ours = "datname = current_database() AND state = 'idle in transaction'"
                ended = f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {ours}"
                assert other.execute(text(ended)).all()

    listen(postgresql.engine, "before_cursor_execute", end)
    with pytest.raises(DatabaseUnavailable):
        check_database_writable(postgresql)
