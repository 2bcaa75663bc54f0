"""A command of an application service that meets a lock is undone, and waits without an attempt."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from uuid import UUID, uuid4

import psycopg
import pytest
from sqlalchemy import func, select, text
from sqlalchemy.exc import DBAPIError

from domain import DomainError
from persistence.engine.attendant import Attendant
from persistence.engine.errors import DatabaseTimeout
from persistence.outbox.store import relay_lock_and_channel_name
from tests.support.callbacks import Account, Consumer, create_tables, credit
from tests.support.messages import CREATE
from tests.support.retrying import make_due
from tests.support.waiting import wait_for
from worker.processing import jobs
from worker.processing.locks import locked_commands

LOCK_SQL = "SELECT FROM app_accounts WHERE id = {} FOR UPDATE"
TOLERANT_FUNCTION = """
    CREATE FUNCTION tolerant() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
        UPDATE app_accounts SET balance = balance + 1 WHERE id = 1;
    EXCEPTION WHEN OTHERS THEN NULL;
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
    handler.session.execute(select(func.tolerant()))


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
    consumer.database.write(text(TOLERANT_FUNCTION))

    def body(handler):
        credit(2)(handler)
        meet_lock(handler)

    consumer.send(body, key=7)
    consumer.send(credit(2), key=7)
    consumer.send(credit(3), key=8)
    consumer.settle()
    assert consumer.statuses() == ["retrying", "retrying", "applied"]
    assert [row["reason"] for row in consumer.waiting()] == ["lock", "turn"]
    assert consumer.balances() == [10, 10, 11]
    assert list(+consumer.database.errors) == ["locked"]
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


def test_no_lock_timeout_is_set(consumer):
    timeouts = []
    consumer.run(lambda handler: timeouts.append(handler.session.scalar(text("SHOW lock_timeout"))))
    assert timeouts == ["0"]


def test_a_holder_that_has_outlasted_one_wait_gets_no_second(consumer, application, monkeypatch):
    def have_patience_from_now_on(handler):
        monkeypatch.setattr(jobs, "FIRST_LOCK_WAIT_SECONDS", 3600)

    assert consumer.run(credit(), have_patience_from_now_on, credit()) == [
        "retrying",
        "applied",
        "retrying",
    ]


@pytest.mark.parametrize("code", ["40001", "40P01", "55P03", "53100", "25006"])
def test_an_error_that_a_function_raises_is_neither_a_lock_nor_an_outage(consumer, code):
    block = text(f"DO $$ BEGIN RAISE EXCEPTION USING ERRCODE = '{code}'; END $$")
    assert consumer.run(lambda handler: handler.session.execute(block)) == ["failed"]


def test_a_wait_that_the_attendant_cannot_see_ends_as_an_outage(consumer, application, monkeypatch):
    def refuse():
        raise psycopg.OperationalError("too many connections")

    monkeypatch.setattr(consumer.database, "attendant", Attendant(refuse, deadline=0.2))
    consumer.send(credit())
    with pytest.raises(DatabaseTimeout):
        consumer.step()
    application.rollback()
    assert consumer.run() == ["applied"]
    assert consumer.balances() == [11, 10, 10]


def tries_until_busy(consumer, between):
    """Retry the waiting command. Return whether it was found to need a busy row."""
    for _ in range(3):
        between()
        assert retry(consumer).counts == {"retrying": 1}
        if consumer.parts.processor.locked_commands.take_busy_row():
            return True
    return False


def test_only_a_row_that_changes_hands_is_busy(consumer, application, monkeypatch):
    monkeypatch.setattr(locked_commands, "WATCH_HOLDERS_AFTER_SECONDS", 0)

    def hold_again():
        application.commit()
        application.execute(LOCK_SQL.format(1))

    assert consumer.run(credit()) == ["retrying"]
    assert not tries_until_busy(consumer, between=lambda: None)
    assert tries_until_busy(consumer, between=hold_again)


def test_the_command_gives_way_in_a_deadlock_at_once(consumer, application, monkeypatch):
    monkeypatch.setattr(jobs, "FIRST_LOCK_WAIT_SECONDS", 3600)
    application.execute("SET deadlock_timeout = '1 h'")
    waits = []

    def body(handler):
        credit(2)(handler)
        handler.session.execute(text("SET LOCAL deadlock_timeout = '1 h'"))
        if not waits:
            waits.append(threads.submit(application.execute, LOCK_SQL.format(2)))
        credit(1)(handler)

    with ThreadPoolExecutor(1) as threads:
        consumer.run(body)
        waits[0].result(timeout=30)
    assert [(row["command_id"], row["reason"]) for row in consumer.waiting()] == [
        (UUID(int=1), "lock")
    ]
    application.rollback()
    wait_for(lambda: not retry(consumer) and not consumer.waiting(), "the command")
    assert consumer.balances() == [11, 11, 10]


@pytest.mark.parametrize("kind", ["TRIGGER", "CONSTRAINT TRIGGER"])
def test_the_trigger_of_an_aggregate_cannot_swallow_a_lock(consumer, application, kind):
    when = "INITIALLY DEFERRED" if "CONSTRAINT" in kind else ""
    consumer.database.write(text(TOLERANT_FUNCTION))
    consumer.database.write(
        text(f"""
            CREATE FUNCTION count_thing() RETURNS trigger LANGUAGE plpgsql
            AS $$ BEGIN PERFORM tolerant(); RETURN NULL; END $$;
            CREATE {kind} counting AFTER INSERT ON sample_things {when}
            FOR EACH ROW EXECUTE FUNCTION count_thing()
        """)
    )
    consumer.send_command(CREATE, {"thing_id": str(uuid4())})
    assert consumer.run() == ["retrying"]
    application.rollback()
    wait_for(lambda: not retry(consumer) and not consumer.waiting(), "the command")
    assert consumer.statuses() == ["applied"]
    assert consumer.balances() == [11, 10, 10]


def test_a_backlog_wakes_the_relay_without_notifying_in_its_commits(consumer, application):
    application.rollback()
    application.autocommit = True
    channel = relay_lock_and_channel_name(consumer.component.settings.component_name)
    application.execute(f'LISTEN "{channel}"')
    pids = []

    def body(handler):
        pids.append(handler.session.scalar(select(func.pg_backend_pid())))

    def next_notification():
        first, *_ = application.notifies(timeout=30, stop_after=1)
        return first

    consumer.run(body)
    assert next_notification().pid == pids[0]
    consumer.run(body, body)
    assert next_notification().pid not in pids
