"""The round trips to PostgreSQL for a batch of one command, as libpq's trace shows them."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from math import inf
from tempfile import TemporaryFile
from typing import Any
from uuid import UUID, uuid4

import pytest
from psycopg import pq
from sqlalchemy import Connection, text

from persistence.engine import sessions
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import TransactionConflict
from persistence.relay_session import RelaySession
from persistence.waiting.tasks.pauses import read_paused_types
from tests.support import callbacks
from tests.support.component import component
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.notes import Notes
from worker.amqp.publisher import PublishStatus
from worker.processing.locks.lock_policy import ActiveConsumerLocks
from worker.processing.processor import Processor
from worker.relay.outbox_source import EventSource
from worker.runtime.metrics import Metrics

# A round trip is a simple query, or a parsed statement with the messages that follow it.
STATEMENT = re.compile(r'^F\t\d+\t(?:Query\t|Parse\t "")\s*"(\w+)', re.MULTILINE)
ANSWER = re.compile(r"^B\t\d+\tReadyForQuery", re.MULTILINE)
SELECT_PLAN_COUNTS = """
    SELECT generic_plans, custom_plans FROM pg_prepared_statements
    WHERE statement LIKE 'SELECT inbox.%list_keys%'
"""


@pytest.fixture(autouse=True)
def plans_are_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    """Leave out `DISCARD PLANS`, which is sent once a second and not once a batch."""
    monkeypatch.setattr(sessions, "PLAN_LIFETIME_SECONDS", inf)


@contextmanager
def round_trips(driver: Any) -> Iterator[list[str]]:
    """Yield a list that gets the first word of each statement that the block sends."""
    verbs: list[str] = []
    with TemporaryFile("w+") as file:
        driver.pgconn.trace(file.fileno())
        driver.pgconn.set_trace_flags(pq.Trace.SUPPRESS_TIMESTAMPS)
        try:
            yield verbs
        finally:
            driver.pgconn.untrace()
        file.seek(0)
        trace = file.read()
    verbs += STATEMENT.findall(trace)
    assert len(ANSWER.findall(trace)) == len(verbs)


def driver_of(connection: Connection) -> Any:
    return connection.connection.driver_connection


def created_thing(processor: Processor) -> UUID:
    thing_id = uuid4()
    assert processor.apply([read(CREATE, create(thing_id))]).counts == {"applied": 1}
    return thing_id


def test_the_consumer_updates_an_aggregate_in_five_round_trips(postgresql: Database):
    processor = Processor(component(postgresql))
    thing_id = created_thing(processor)
    with postgresql.engine.connect() as connection:
        driver = driver_of(connection)  # The pool keeps one connection, and hands it out again.

    with round_trips(driver) as verbs:
        policy = ActiveConsumerLocks().policy()
        processor.apply([read(UPDATE, update(thing_id, "blue"))], policy)

    assert verbs == ["BEGIN", "SELECT", "SELECT", "WITH", "DECLARE"]  # the last one commits
    assert postgresql.read(text("SELECT value, version FROM sample_things")) == [("blue", 2)]


def test_a_backlog_of_a_service_takes_three_round_trips_beside_the_handlers(postgresql: Database):
    callbacks.create_tables(postgresql)
    consumer = callbacks.Consumer(postgresql)
    consumer.parts.scheduler.stop()
    consumer.run(callbacks.credit())
    with postgresql.engine.connect() as own, postgresql.plain_engine.connect() as held:
        drivers = driver_of(own), driver_of(held)
    for driver in drivers:
        driver.prepare_threshold = None
    consumer.send(callbacks.credit())
    consumer.send(callbacks.credit())

    with round_trips(drivers[0]) as own_verbs, round_trips(drivers[1]) as verbs:
        consumer.step()

    assert own_verbs == ["SELECT"]
    assert verbs == ["BEGIN", "SELECT", "UPDATE", "WITH", "COMMIT"] * 2


def test_plans_are_discarded_in_the_round_trip_of_begin(postgresql: Database, monkeypatch):
    monkeypatch.setattr(sessions, "PLAN_LIFETIME_SECONDS", 0)
    with Transaction(postgresql) as transaction:
        with round_trips(driver_of(transaction.connection)) as verbs:
            ((sent,),) = transaction.begin_and_read(text("SELECT current_query()"), {})

        assert verbs == ["BEGIN"]
        assert "DISCARD PLANS" in sent


def test_a_new_aggregate_and_its_follow_up_take_five_and_seven_round_trips(postgresql: Database):
    notes = Notes(postgresql)
    notes.apply(notes.sent("first"))
    notes.parts.scheduler.take_due(100)  # Only the first look sweeps the wait lists.
    notes.note_id = uuid4()
    with postgresql.engine.connect() as connection:
        driver = driver_of(connection)
        driver.prepare_threshold = None

    with round_trips(driver) as verbs:
        notes.apply(notes.cause(notes.remind()))
    assert verbs == ["BEGIN", "SELECT", "SELECT", "WITH", "DECLARE"]

    (due,) = notes.parts.scheduler.take_due(100)
    with round_trips(driver) as verbs:
        assert notes.apply(due) == {"applied": 1}
    assert verbs == ["UPDATE", "BEGIN", "SELECT", "SELECT", "SELECT", "WITH", "DECLARE"]


def test_the_query_for_the_wait_list_of_one_command_keeps_its_plan(postgresql_copies):
    with Database(postgresql_copies().url) as database:
        notes = Notes(database)
        with database.autocommit_connection() as connection:
            connection.execute(text("ANALYZE"))  # The first plans are made for empty tables.
        # The driver prepares the sixth query. The table gets a row while PostgreSQL compares plans.
        for number in range(25):
            notes.note_id = uuid4()
            notes.apply(notes.cause(notes.remind()) if number == 6 else notes.sent("first"))
        ((reused, made),) = database.read_without_transaction(text(SELECT_PLAN_COUNTS))

    assert reused > made


def test_the_poll_for_pauses_has_no_rollback_that_would_discard_statements(postgresql: Database):
    with postgresql.engine.connect() as connection:
        driver = driver_of(connection)

    with round_trips(driver) as verbs:
        read_paused_types(postgresql, "tests")

    assert verbs == ["SELECT"]


def test_the_relay_reads_and_deletes_an_event_in_two_round_trips(postgresql: Database):
    parts = component(postgresql)
    created_thing(Processor(parts))
    source = EventSource(parts, Metrics())
    confirmed = PublishStatus("events", "thing.Created", None)
    confirmed.confirmed = True

    with RelaySession(postgresql, "tests") as session:
        (first,) = source.read(session, 1000)  # The first event of a term also records its route.
        source.settle(session, [(first, confirmed)], 0.0)
        created_thing(Processor(parts))
        with round_trips(driver_of(session._connection)) as verbs:
            (row,) = source.read(session, 1000)
            source.settle(session, [(row, confirmed)], 0.0)
        assert session.lowest_outbox_id() is None

    assert verbs == ["SELECT", "DELETE"]
    assert source.next_read_at == inf


def test_a_table_with_a_rule_is_written_separately_when_the_batch_is_repeated(postgresql: Database):
    processor = Processor(component(postgresql))
    batch = [read(UPDATE, update(created_thing(processor), "blue"))]
    postgresql.write(text("CREATE TABLE history (value text)"))
    keep_history = "DO ALSO INSERT INTO history VALUES (NEW.value)"
    postgresql.write(text(f"CREATE RULE keep AS ON UPDATE TO sample_things {keep_history}"))

    with pytest.raises(TransactionConflict):
        processor.apply(batch)

    assert processor.apply(batch).counts == {"applied": 1}
    assert postgresql.read(text("SELECT value FROM history")) == [("blue",)]
