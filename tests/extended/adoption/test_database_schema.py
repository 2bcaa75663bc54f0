"""With DATABASE_SCHEMA the component leaves the tables of other programs alone."""

import json
from collections.abc import Callable

import pytest
from sqlalchemy import create_engine, inspect, text

from tests.sample.things import make_table
from tests.support import interpreter
from tests.support.application import APPLICATION_TABLES, read_public_schema
from tests.support.foreign import create, update
from tests.support.postgresql import WORKER, as_worker, connect
from tests.support.system import System
from tests.support.waiting import wait_for

SCHEMA = "Guest-1"
GUEST = f'"{SCHEMA}"'
ALLOW = f"GRANT USAGE ON SCHEMA {GUEST} TO {WORKER}"
FORBID = f"REVOKE USAGE ON SCHEMA {GUEST} FROM {WORKER}"


@pytest.fixture
def guest(make_system: Callable[..., System], postgresql_database: str) -> System:
    """A component with a schema that does not exist yet. Its aggregates are in `public`."""
    system = make_system(postgresql_database, DATABASE_SCHEMA=SCHEMA)
    with connect(postgresql_database) as connection:
        make_table(connection)
    return system


@pytest.fixture
def twin(make_system: Callable[..., System], migrated_postgresql_url: str) -> System:
    """The same beside a whole installation in `public`, whose tables would accept any statement."""
    return make_system(migrated_postgresql_url, DATABASE_SCHEMA=SCHEMA)


def error_of(system: System, *arguments: str) -> str:
    return interpreter.worker_error(
        *arguments,
        DATABASE_URL=as_worker(system.database_url),
        DATABASE_SCHEMA=SCHEMA,
        AMQP_URL=system.amqp_url,
        COMPONENT_NAME=system.name,
    )


def test_all_parts_work_beside_an_application(guest: System) -> None:
    guest.execute(APPLICATION_TABLES)
    guest.execute("SELECT setval('audit_id_seq', 2147483000)")  # not the doctor's concern
    before = read_public_schema(guest.database_url)
    guest.call("migrate", AUDIT_RETENTION_DAYS="30")
    guest.execute(ALLOW)
    subscriber = guest.subscriber()
    creations = [create() for _ in range(300)]  # enough for COPY
    guest.sender().send([*creations, update(creations[0].body["thing_id"], "Annabel")])
    guest.work()
    wait_for(lambda: len(subscriber.all()) == 301, "the events")

    doctor = guest.start("doctor", "--json")
    doctor.wait(60)
    findings = json.loads(doctor.log())["findings"]
    about_database = [each for each in findings if each["subject"] == "database"]
    assert len(about_database) > 10
    problems = [each for each in about_database if each["state"] != "ok"]
    codes = [each["code"] for each in problems if "fsync" not in str(each)]
    assert codes == ["version-trigger-missing"]  # The sample's table is foreign.

    forgotten = json.loads(guest.call("forget", "Annabel", "--yes", "--json"))
    assert forgotten["aggregates"] == {"sample_things": 1}
    assert guest.count(f"{GUEST}.inbox", "outcome::text LIKE '%Annabel%'") == 0
    assert guest.count(f"{GUEST}.audit", "action = 'forget'") == 1
    assert read_public_schema(guest.database_url) == before


@pytest.mark.parametrize(
    ("preparation", "cause"),
    [
        ("SELECT", f"DATABASE_SCHEMA names the schema {SCHEMA}, which does not exist"),
        (f"CREATE SCHEMA {GUEST}", f"which the user {WORKER} may not use"),
        (f"CREATE SCHEMA {GUEST}; {ALLOW}", "The database schema is behind (at nothing)"),
    ],
    ids=["missing", "forbidden", "empty"],
)
def test_no_command_uses_other_tables_instead(twin: System, preparation: str, cause: str) -> None:
    twin.execute(preparation)
    before = read_public_schema(twin.database_url)
    assert cause in error_of(twin, "run")
    assert cause in error_of(twin, "forget", "Annabel", "--yes")
    consumer = twin.start("consume")
    assert consumer.wait() == 1
    assert cause in consumer.log()
    doctor = twin.start("doctor", "--json")
    assert doctor.wait(60) == 1
    assert cause in doctor.log()
    twin.call("send", "thing.Create")  # It writes to the audit if it can.
    assert read_public_schema(twin.database_url) == before


def test_a_schema_that_would_hide_the_tables_of_its_namesake_user_is_refused(guest: System) -> None:
    settings = {"DATABASE_URL": guest.database_url, "DATABASE_SCHEMA": WORKER}
    assert "also a database user" in interpreter.worker_error("migrate", **settings)
    assert guest.count("pg_namespace", f"nspname = '{WORKER}'") == 0


def test_a_user_who_may_not_create_the_schema_is_told_what_to_ask_for(guest: System) -> None:
    assert f"CREATE SCHEMA {GUEST} AUTHORIZATION" in error_of(guest, "migrate")


@pytest.mark.parametrize(
    ("fault", "repair"),
    [
        (FORBID, ALLOW),
        (f"ALTER SCHEMA {GUEST} RENAME TO away", f"ALTER SCHEMA away RENAME TO {GUEST}"),
    ],
    ids=["forbidden", "missing"],
)
def test_running_processes_wait_for_a_schema_that_they_have_lost(
    twin: System, fault: str, repair: str
) -> None:
    before = read_public_schema(twin.database_url)
    twin.call("migrate")
    twin.execute(ALLOW)
    subscriber = twin.subscriber()
    relay, consumer = twin.start("relay"), twin.start("consume")
    twin.sender().send([create()])
    wait_for(lambda: len(subscriber.all()) == 1, "the first event")
    wait_for(lambda: not twin.count(f"{GUEST}.outbox"), "its deletion, or it would come twice")

    twin.execute(fault)
    twin.sender().send([create() for _ in range(5)])
    consumer.wait_for_log("DATABASE_SCHEMA names the schema")
    relay.wait_for_log("DATABASE_SCHEMA names the schema")
    assert twin.count("sample_things") == 1
    twin.execute(repair)

    wait_for(lambda: len(subscriber.all()) == 6, "the other events")
    assert {event.type for event in subscriber.all()} == {"thing.Created"}
    assert (relay.code, consumer.code) == (None, None)
    assert twin.count(f"{GUEST}.inbox", "attempt = 1") == 6
    assert read_public_schema(twin.database_url) == before


VERSION = "CREATE TABLE alembic_version (version_num varchar(32) PRIMARY KEY)"


@pytest.mark.parametrize(
    "statements",
    [
        ["CREATE TABLE audit (id int)"],
        ["CREATE VIEW processes AS SELECT 1 AS id"],
        [VERSION, "INSERT INTO alembic_version VALUES ('3f2a9c1d7e55')"],
        [VERSION, "INSERT INTO alembic_version VALUES ('0001')", "CREATE TABLE inbox (id int)"],
    ],
    ids=["table", "view", "history", "history with our numbers"],
)
def test_without_the_setting_migrate_refuses_before_it_creates_anything(
    empty_database_url: str, statements: list[str]
) -> None:
    engine = create_engine(empty_database_url)
    with engine.begin() as connection:
        for statement in statements:
            connection.execute(text(statement))
    before = inspect(engine).get_table_names()

    error = interpreter.worker_error("migrate", DATABASE_URL=empty_database_url)

    assert "Set DATABASE_SCHEMA" in error
    assert inspect(engine).get_table_names() == before
    engine.dispose()


@pytest.mark.parametrize("name", ["a b", "a,public", 'a"', "$user", "pg_temp", "x" * 64])
def test_an_unusable_name_is_refused(name: str) -> None:
    assert '"DATABASE_SCHEMA" invalid' in interpreter.worker_error("migrate", DATABASE_SCHEMA=name)


def test_the_setting_is_refused_with_sqlite(sqlite_database: str) -> None:
    error = interpreter.worker_error("migrate", DATABASE_SCHEMA="a", DATABASE_URL=sqlite_database)
    assert "SQLite has no schemas" in error
