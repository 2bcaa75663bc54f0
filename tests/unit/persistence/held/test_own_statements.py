"""The component reads and writes its own tables on the connection of an application."""

import json
from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import event, insert, make_url
from sqlalchemy.orm import sessionmaker

from domain import Publication
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.schema.migrating import migrate
from persistence.tables import inbox, incoming_commands
from tests.sample.things import THING
from tests.support.callbacks import Consumer, Run, create_tables, credit
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE
from tests.support.postgresql import connect
from tests.support.waiting import wait_for
from tests.unit.persistence.held.judge import create_engine, on
from worker.composition import check_service_databases
from worker.consumer.arrivals import Arrivals
from worker.dispatch import noop_heartbeat
from worker.runtime.exceptions import SettingsError

ODD_TEXT = "100% 'ä' %s %(a)s :b \\"


def take_incoming_rows(consumer):
    """Apply the commands in the table, as the loop does with those that it has taken."""
    parts = consumer.parts
    arrivals = Arrivals(
        consumer.component, parts.intake, parts.activity, noop_heartbeat, lambda: True
    )
    parts.loop._deliveries = arrivals

    def is_done():
        consumer.step()
        return not rows(consumer.database, incoming_commands)

    wait_for(is_done, "the end of the incoming commands")


def assert_all_kinds_of_rows_are_written(consumer, follow_up_count=1):
    """Apply an incoming command with all consequences, and then its waiting follow-ups."""
    calls = []
    follow_up = consumer.add(lambda handler: calls.append(handler.context))

    def body(handler):
        change = handler.done(handler.Ran(note=ODD_TEXT))
        for key in range(follow_up_count):
            change.then(Run(key=key, number=follow_up))
        change.then(Run(key=7, number=follow_up), after=timedelta(milliseconds=1))
        return change.then(Publication(exchange="bank", routing_key=ODD_TEXT, body=b"\x00\xff"))

    fields = {"command_id": str(uuid4()), "key": 1, "number": consumer.add(body)}
    row = {"component": "tests", "type": "callback.Run", "body": json.dumps(fields)}
    consumer.database.write(insert(incoming_commands).values(row))
    take_incoming_rows(consumer)
    consumer.settle_waiting()
    assert consumer.statuses() == ["applied"] * (follow_up_count + 2), consumer.reasons()
    assert len(calls) == follow_up_count + 1
    assert consumer.published()[0][1]["note"] == ODD_TEXT
    (publication,) = rows(consumer.database, inbox.metadata.tables["outbox_publications"])
    assert (publication["routing_key"], publication["body"]) == (ODD_TEXT, b"\x00\xff")


@on("psycopg2-scoped", "psycopg-django")
def test_a_command_may_have_more_than_a_hundred_follow_ups(judge):
    assert_all_kinds_of_rows_are_written(judge.consumer, follow_up_count=101)


@pytest.mark.parametrize(("schema", "driver"), [(None, "psycopg2"), ("Our Own", "psycopg")])
def test_the_grant_that_the_start_prints_is_enough(
    postgresql_url, postgresql_server, cleanup, schema, driver
):
    role = f"App {uuid4().hex}"
    server = cleanup.enter_context(connect(postgresql_url))
    server.exec_driver_sql(f"""CREATE ROLE "{role}" LOGIN PASSWORD 'secret'""")
    cleanup.callback(server.exec_driver_sql, f'DROP ROLE "{role}"')
    url = cleanup.enter_context(postgresql_server.database())
    database = cleanup.enter_context(Database(url, schema=schema))
    migrate(database)
    engine = create_engine(database.url.set(username=role, password="secret"), driver)
    cleanup.callback(engine.dispose)
    consumer = Consumer(database, source=engine, max_attempts=1)

    with pytest.raises(UnsuitableDatabase, match="may not write") as refusal:
        check_service_databases(consumer.component)
    with connect(url) as owner:
        owner.exec_driver_sql(refusal.value.remedy.removeprefix("Let their owner run: "))
    check_service_databases(consumer.component)
    assert_all_kinds_of_rows_are_written(consumer)

    failures = [ValueError()]

    def fail_once(handler):
        if failures:
            raise failures.pop()

    retrying = Consumer(database, source=engine, retry_delays=(0.001,))
    assert retrying.run(fail_once)[0] == "retrying"
    retrying.settle_waiting()
    assert retrying.statuses()[0] == "applied"


def test_the_start_refuses_another_database(database, postgresql_url, tmp_path, cleanup):
    other_urls = [
        database.url.create("sqlite", database=str(tmp_path / "other.db")),
        make_url(postgresql_url).set(database="postgres"),
    ]
    for url in other_urls:
        engine = create_engine(url)
        cleanup.callback(engine.dispose)
        with pytest.raises(UnsuitableDatabase, match="Let both name the same one"):
            check_service_databases(Consumer(database, source=engine).component)


def test_the_start_refuses_an_engine_without_transactions(postgresql, cleanup):
    engine = create_engine(postgresql.url, isolation_level="AUTOCOMMIT")
    cleanup.callback(engine.dispose)
    with pytest.raises(UnsuitableDatabase, match="Pass one that has transactions"):
        check_service_databases(Consumer(postgresql, source=engine).component)


def test_the_start_refuses_a_sessionmaker_without_an_engine(sqlite):
    with pytest.raises(UnsuitableDatabase, match="Give it `bind=engine`"):
        check_service_databases(Consumer(sqlite, source=sessionmaker()).component)


@pytest.mark.parametrize("name", ["do_orm_execute", "before_flush", "after_commit"])
def test_the_start_refuses_a_plain_service_that_would_miss_a_hook(sqlite, listen, cleanup, name):
    engine = create_engine(sqlite.url)
    cleanup.callback(engine.dispose)
    maker = sessionmaker(engine)
    create_tables(sqlite)
    plain = Consumer(sqlite)
    assert plain.run(credit()) == ["applied"]  # Our own hooks are there now, and do not count.
    check_service_databases(plain.component)
    listen(maker, name, lambda *_: None)
    with pytest.raises(SettingsError, match=f"hook for {name}.*as `database=`"):
        check_service_databases(plain.component)
    check_service_databases(Consumer(sqlite, source=maker).component)


def read_thing(consumer):
    thing_id, seen = uuid4(), []

    def read(handler):
        seen.append(THING.repository(handler.unit).get(thing_id).dto.value)

    consumer.send_command(CREATE, {"thing_id": str(thing_id)})
    consumer.send_command(UPDATE, {"thing_id": str(thing_id), "value": "tea"})
    consumer.run(read)
    return seen == ["tea"]


@on("psycopg-maker", "sqlite-engine")
def test_a_repository_reads_on_the_held_connection(judge):
    checkouts = []
    event.listen(judge.app.engine, "checkout", lambda *_: checkouts.append(1))
    assert read_thing(judge.consumer)
    assert checkouts == [1]


@on("psycopg2-scoped", "psycopg-django")
def test_a_repository_is_refused_where_values_would_load_differently(judge):
    assert not read_thing(judge.consumer)
    assert "`component.queries`" in judge.consumer.reasons()[0]
