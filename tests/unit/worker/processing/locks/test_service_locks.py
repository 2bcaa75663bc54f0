"""A command of an application service that meets a lock is undone, and waits without an attempt."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from uuid import UUID

import psycopg
import pytest
from persistence.schema.stored_functions import functions_that_swallow_locks, swallows_locks
from sqlalchemy import func, select, text
from sqlalchemy.exc import DBAPIError

from domain import DomainError
from tests.support.callbacks import Account, Consumer, create_tables, credit
from tests.support.retrying import make_due
from tests.support.waiting import wait_for
from worker.processing.locks import locked_commands

LOCK_SQL = "SELECT FROM app_accounts WHERE id = {} FOR UPDATE"
ADVISED_HANDLER = "WHEN lock_not_available OR deadlock_detected THEN RAISE;"
CAREFUL_FUNCTION = """
    CREATE FUNCTION careful() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
        UPDATE app_accounts SET balance = balance + 1 WHERE id = 1;
    EXCEPTION {} WHEN OTHERS THEN NULL;
    END $$
"""


@pytest.fixture
def consumer(postgresql):
    create_tables(postgresql, 3)
    return Consumer(postgresql, max_attempts=1)


@pytest.fixture
def application(consumer, migrated_postgresql_url):
    """A session that holds the account 1."""
    with psycopg.connect(migrated_postgresql_url.replace("+psycopg", "")) as connection:
        connection.execute(LOCK_SQL.format(1))
        yield connection


def retry(consumer):
    make_due(consumer.database)
    consumer.parts.scheduler.wake_up()
    return consumer.step()


def as_rejection(handler):
    try:
        credit()(handler)
    except DBAPIError:
        raise DomainError("No.") from None


def with_rollback(handler):
    try:
        credit()(handler)
    except DBAPIError:
        handler.session.rollback()


def in_savepoint(handler):
    with suppress(DBAPIError), handler.session.begin_nested():
        credit()(handler)


def at_last_flush(handler):
    handler.session.get(Account, 1).balance += 1


def by_cursor(handler):
    cursor = handler.session.connection().connection.cursor()
    with suppress(psycopg.Error):
        cursor.execute("UPDATE app_accounts SET balance = balance + 1 WHERE id = 1")


def without_waiting(handler):
    handler.session.get(Account, 1, with_for_update={"nowait": True}).balance += 1


def by_function(handler):
    handler.session.execute(select(func.careful()))


@pytest.mark.parametrize(
    "meet_lock",
    [
        credit(),
        as_rejection,
        with_rollback,
        in_savepoint,
        at_last_flush,
        by_cursor,
        without_waiting,
        by_function,
    ],
)
def test_the_command_is_undone_and_holds_back_only_its_key(consumer, application, meet_lock):
    consumer.database.write(text(CAREFUL_FUNCTION.format(ADVISED_HANDLER)))

    def body(handler):
        credit(2)(handler)
        meet_lock(handler)

    consumer.send(body, key=7)
    consumer.send(credit(2), key=7)
    consumer.send(credit(3), key=8)
    assert consumer.settle() == [3]
    assert consumer.statuses() == ["retrying", "retrying", "applied"]
    assert [row["reason"] for row in consumer.waiting()] == ["lock", "turn"]
    assert consumer.balances() == [10, 10, 11]
    application.rollback()
    wait_for(lambda: not retry(consumer) and not consumer.waiting(), "both commands")
    assert consumer.statuses() == ["applied"] * 3
    assert consumer.balances() == [11, 12, 11]


def test_a_handler_that_has_asked_not_to_wait_may_reject(consumer, application):
    def body(handler):
        try:
            without_waiting(handler)
        except DBAPIError:
            raise DomainError("It is in use.") from None

    assert consumer.run(body) == ["rejected"]


def test_after_a_lock_the_rest_of_the_batch_waits_briefly(consumer, application):
    timeouts = []

    def show(handler):
        timeouts.append(handler.session.scalar(text("SHOW lock_timeout")))

    consumer.run(credit(), show)
    consumer.run(show)
    assert timeouts == ["10ms", "200ms"]


@pytest.mark.parametrize(
    "change",
    [
        text("SET LOCAL lock_timeout = 0"),
        text("SELECT set_config('lock_timeout', '0', true)"),
        select(func.set_config("lock_timeout", "0", True)),
    ],
)
def test_the_lock_timeout_of_a_handler_ends_with_its_command(consumer, monkeypatch, change):
    monkeypatch.setattr("worker.processing.locks.service_locks.MAX_HOLDING_SECONDS", 60)
    timeouts = []

    def body(handler):
        # The name is a parameter, since a statement that has it in its text causes a reset.
        timeouts.append(handler.session.scalar(select(func.current_setting("lock_timeout"))))
        handler.session.execute(change)

    consumer.run(body, body)
    assert timeouts == ["200ms", "200ms"]


def tries_until_busy(consumer, between):
    """Retry the waiting command. Return whether it was found to need a busy row."""
    for _ in range(3):
        between()
        assert retry(consumer).counts == {"retrying": 1}
        if consumer.parts.processor.locked_commands.take_busy_row():
            return True
    return False


def test_only_a_row_that_changes_is_busy(consumer, application, monkeypatch):
    monkeypatch.setattr(locked_commands, "WATCH_HOLDERS_AFTER_SECONDS", 0)

    def update_and_hold_again():
        application.execute("UPDATE app_accounts SET balance = balance WHERE id = 1")
        application.commit()
        application.execute(LOCK_SQL.format(1))

    assert consumer.run(credit()) == ["retrying"]
    assert not tries_until_busy(consumer, between=lambda: None)
    assert tries_until_busy(consumer, between=update_and_hold_again)
    monkeypatch.setattr(locked_commands, "TRUST_ROW_VERSION_SECONDS", 0)
    assert tries_until_busy(consumer, between=lambda: None)


def test_in_a_long_wait_the_command_gives_way_in_a_deadlock(consumer, application, monkeypatch):
    monkeypatch.setattr(locked_commands, "WATCH_HOLDERS_AFTER_SECONDS", 0)
    monkeypatch.setattr(locked_commands, "TRUST_ROW_VERSION_SECONDS", 0)
    # Only the guard can end that wait in time.
    monkeypatch.setattr(locked_commands, "FIRST_BUSY_ROW_WAIT_SECONDS", 5)
    application.execute("SET deadlock_timeout = '1 h'")
    errors, waits = [], []

    def body(handler):
        credit(2)(handler)
        handler.session.execute(text("SET LOCAL deadlock_timeout = '1 h'"))
        if handler.session.scalar(text("SHOW lock_timeout")) == "5s":
            waits.append(threads.submit(application.execute, LOCK_SQL.format(2)))
        try:
            credit(1)(handler)
        except DBAPIError as error:
            errors.append(type(error.orig))

    with ThreadPoolExecutor(1) as threads:
        consumer.run(body)
        wait_for(lambda: retry(consumer) and waits, "a long wait")
        waits[0].result(timeout=30)
    assert errors[-1] is psycopg.errors.QueryCanceled
    assert [(row["command_id"], row["reason"]) for row in consumer.waiting()] == [
        (UUID(int=1), "lock")
    ]
    application.rollback()
    wait_for(lambda: not retry(consumer) and not consumer.waiting(), "the command")
    assert consumer.balances() == [11, 11, 10]


def test_a_function_that_catches_every_error_is_named(postgresql):
    assert functions_that_swallow_locks(postgresql) == []
    postgresql.write(text(CAREFUL_FUNCTION.format("")))
    assert functions_that_swallow_locks(postgresql) == ["careful"]


@pytest.mark.parametrize(
    ("handlers", "swallows"),
    [
        ("when others then return null;", True),
        ("WHEN unique_violation THEN RAISE; WHEN OTHERS THEN NULL;", True),
        ("WHEN unique_violation OR OTHERS THEN RAISE EXCEPTION 'no';", True),
        ("WHEN OTHERS THEN IF is_serious THEN RAISE; END IF;", True),
        ("WHEN OTHERS THEN NULL; -- RAISE;", True),
        (f"{ADVISED_HANDLER} WHEN OTHERS THEN NULL; END; BEGIN EXCEPTION WHEN OTHERS THEN", True),
        (f"{ADVISED_HANDLER} WHEN OTHERS THEN NULL;", False),
        ("WHEN OTHERS THEN RAISE NOTICE 'failed'; RAISE;", False),
        ("WHEN unique_violation THEN PERFORM others();", False),
    ],
)
def test_a_handler_that_raises_again_swallows_nothing(handlers, swallows):
    assert swallows_locks(f"BEGIN PERFORM 1; EXCEPTION {handlers} END") == swallows
