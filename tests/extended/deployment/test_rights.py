"""A component whose users may do no more than docs/reference/security.md gives them, behind TLS."""

import os
import re
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any, TextIO

import pika
import psycopg
import pytest
import yaml
from sqlalchemy import make_url

from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from tests.sample.things import make_table
from tests.support import pages
from tests.support.component import settings
from tests.support.foreign import create, update
from tests.support.project import ROOT, environment
from tests.support.restricted_client import RestrictedClient
from tests.support.system import System
from tests.support.tls_servers import PASSWORD, TLSServers
from tests.support.waiting import wait_for
from tools.postgresql import PostgreSQLCluster, postgresql_programs
from tools.servers import install_programs, server_folder
from worker.console.live_events import LiveEventFeed, LiveEventPageBuffer

USERS = ROOT / "deploy" / "postgresql" / "users.sql"


@pytest.fixture(scope="module")
def component(servers: TLSServers, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """A component that works as the users of docs/reference/security.md, behind TLS."""
    servers.make_users()
    system = System(
        servers.broker.url,
        servers.database.url("component"),
        tmp_path_factory.mktemp("component"),
        COMPONENT_NAME="component",
        AMQP_URL=servers.amqps("component"),
        DATABASE_URL=servers.postgresql("component_worker", "component"),
        READ_DATABASE_URL=servers.postgresql("component_reader", "component"),
        RETRY_DELAYS="0",
        ALLOWED_SENDERS="*=billing,operator,component_console",
    )
    system.name, system.queue = "component", "component.commands"
    system.exchange = "component.events"
    owner = servers.postgresql("component_owner", "component")
    system.call("migrate", DATABASE_URL=owner)
    with Database(owner) as database:
        make_table(database.engine)
    system.start("consume", module="tests.support.misbehaving").wait_for_log("consuming")
    system.start("relay").wait_for_log("relaying")
    try:
        yield system
    finally:
        system.close()


@pytest.fixture
def billing(servers: TLSServers, component: System) -> Iterator[RestrictedClient]:
    result = RestrictedClient(servers.broker.url.replace("guest:guest", f"billing:{PASSWORD}"))
    yield result
    result.close()


def test_worker_and_neighbour_do_all_they_must_with_the_documented_rights(
    component: System, billing: RestrictedClient
) -> None:
    who = {"user-id": "u-1", "session-id": 7}
    among_many = {f"h{i:03}": i for i in range(100)} | who
    made = create()
    billing.send(made, user_id="billing", headers=who)
    assert billing.take("billing.replies")[0] == "thing.Created"
    billing.send(
        update(made.body["thing_id"], "bug until 2"), user_id="billing", headers=among_many
    )
    kind, headers = billing.take("billing.replies")
    assert kind == "thing.Updated", "after a retry, which the relay has sent"
    assert headers.items() >= who.items()
    assert [billing.take("billing.events")[0] for _ in range(2)] == [
        "thing.Created",
        "thing.Updated",
    ]
    assert "bug until 2" in component.call("show", made.body["thing_id"])


def test_the_worker_takes_what_has_killed_workers_from_its_backstop_queue(
    component: System, billing: RestrictedClient
) -> None:
    billing.send(create(), queue="component.commands.dead", user_id="billing")
    wait_for(lambda: component.count("dead_letters", "kind = 'crash'"), "the dead letter")
    assert (
        billing.take("billing.events")[0] == billing.take("billing.replies")[0] == "CommandFailed"
    )


def test_rows_that_a_policy_hides_are_an_outage_and_no_wrong_outcome(
    component: System, servers: TLSServers, billing: RestrictedClient
) -> None:
    made = create()
    billing.send(made, user_id="billing")
    assert (
        billing.take("billing.events")[0] == billing.take("billing.replies")[0] == "thing.Created"
    )
    (log,) = component.folder.glob("*-consume.log")
    for table in ("sample_things", "inbox"):
        with log.open() as told:
            told.seek(0, os.SEEK_END)
            servers.run_sql(f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY", "component")
            billing.send(update(made.body["thing_id"], table), user_id="billing")
            wait_for(partial(says, told, "row-level security"), "the reason")
        servers.run_sql(f"ALTER TABLE {table} DISABLE ROW LEVEL SECURITY", "component")
        assert (
            billing.take("billing.events")[0]
            == billing.take("billing.replies")[0]
            == "thing.Updated"
        )


def says(log: TextIO, words: str) -> bool:
    return words in log.read()


def test_who_does_not_say_who_he_is_is_refused(
    component: System, billing: RestrictedClient
) -> None:
    made = create()
    billing.send(made)
    assert billing.take("billing.replies")[0] == "CommandFailed"
    assert component.count("dead_letters", "kind = 'not-allowed'") == 1
    billing.send(made, user_id="billing")  # the id is still free, and nobody else has heard of it
    assert (
        billing.take("billing.events")[0] == billing.take("billing.replies")[0] == "thing.Created"
    )


def test_a_person_sends_and_watches_with_the_documented_rights(
    component: System, servers: TLSServers
) -> None:
    operator = {"AMQP_URL": servers.amqps("operator")}
    watching = component.start("watch", **operator)
    watching.wait_for_log("Watching")
    component.call("send", "thing.Create", **operator)
    watching.wait_for_log("thing.Created")


def test_the_console_sends_and_hears_events_with_the_documented_rights(
    component: System, servers: TLSServers
) -> None:
    url = servers.amqps("component_console")
    live = LiveEventFeed(
        settings(component.database_url, amqp_url=url, event_exchange=component.exchange)
    )
    page = LiveEventPageBuffer(("thing.Created",))

    def hears() -> bool:
        component.call("send", "thing.Create", AMQP_URL=url)
        assert page.broker_error is None
        return bool(page.events)

    assert live.add_listener(page)
    try:
        wait_for(hears, "an event")
    finally:
        live.close()


@pytest.mark.parametrize(
    ("method", "arguments"),
    [
        ("basic_publish", ("component.events", "", b"{}")),
        ("basic_get", ("component.commands",)),
        ("queue_purge", ("component.commands.dead",)),
        ("queue_delete", ("component.commands",)),
        ("exchange_delete", ("component.events",)),
        ("queue_bind", ("component.commands", "component.events")),
        ("queue_declare", ("component.elsewhere",)),
    ],
)
def test_a_neighbour_can_do_no_more(
    billing: RestrictedClient, method: str, arguments: tuple[Any, ...]
) -> None:
    assert "refused" in billing.refuses(method, *arguments)


def test_a_neighbour_cannot_say_that_he_is_somebody_else(billing: RestrictedClient) -> None:
    as_operator = pika.BasicProperties(user_id="operator")
    reason = billing.refuses("basic_publish", "", "component.commands", b"{}", as_operator)
    assert "user_id" in reason


@pytest.mark.parametrize(
    "statement",
    [
        "CREATE TABLE more (id int)",
        "CREATE TEMPORARY TABLE more (id int)",
        "ALTER TABLE sample_things ADD COLUMN more int",
        "DROP TABLE inbox",
        "TRUNCATE inbox",
        "CREATE INDEX ON inbox (status)",
        "UPDATE alembic_version SET version_num = '0001'",
        "CREATE SCHEMA more",
    ],
)
def test_the_worker_cannot_change_the_schema(
    component: System, servers: TLSServers, statement: str
) -> None:
    refused(servers.postgresql("component_worker", "component"), statement)


@pytest.mark.parametrize("statement", ["DELETE FROM inbox", "INSERT INTO outbox DEFAULT VALUES"])
def test_who_only_reads_cannot_write(
    component: System, servers: TLSServers, statement: str
) -> None:
    refused(servers.postgresql("component_reader", "component"), statement)


@pytest.mark.server
def test_a_database_of_one_user_moves_to_three_with_the_documented_commands(tmp_path: Path) -> None:
    (dump,) = commands_in_database_container("../CHANGELOG.md", "dump-old-volume")
    others = commands_in_database_container("../CHANGELOG.md", "load-new-volume")
    install_programs()
    with server_folder("moving") as folder:
        cluster = PostgreSQLCluster(folder)
        cluster.start()
        try:
            execute(cluster, "CREATE ROLE component SUPERUSER LOGIN")
            execute(cluster, "CREATE DATABASE component OWNER component")
            left_behind = (ROOT / "tests/upgrades/releases/dade5c8/postgresql.sql").read_text()
            execute(cluster, left_behind, "component", "component")
            (before,) = execute(cluster, "SELECT count(*) FROM inbox", "component")
            run(dump, cluster, tmp_path)
            execute(cluster, "DROP DATABASE component")
            execute(cluster, "DROP ROLE component")
            for step in (f"psql --username=postgres --file={USERS}", *others):
                run(step, cluster, tmp_path)
            owner = cluster.url("component").replace("postgres@", "component_owner@")
            with Database(owner) as database:
                migrate(database)
            worker = "component", "component_worker"
            assert execute(cluster, "SELECT count(*) FROM inbox", *worker) == [before] != [(0,)]
            execute(cluster, "DELETE FROM inbox", *worker)
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                execute(cluster, "DELETE FROM alembic_version", *worker)
            execute(cluster, "SELECT * FROM inbox", "component", "component_reader")
        finally:
            cluster.kill()


@pytest.mark.server
def test_a_new_project_works_as_a_user_who_cannot_change_its_tables(tmp_path: Path) -> None:
    text = (ROOT / "worker" / "tooling" / "scaffold" / "project" / "docker-compose.yml").read_text()
    users = yaml.safe_load(text)["configs"]["database-users"]["content"]
    (tmp_path / "users.sql").write_text(re.sub(r"\$\{\w+\}", "s", users))
    install_programs()
    with server_folder("project") as folder:
        cluster = PostgreSQLCluster(folder)
        cluster.start()
        try:
            run("psql --username=postgres -v ON_ERROR_STOP=1 --file=users.sql", cluster, tmp_path)
            owner = cluster.url("component").replace("postgres@", "component_owner@")
            with Database(owner) as database:
                migrate(database)
            worker = "component", "component_worker"
            execute(cluster, "DELETE FROM inbox", *worker)
            for statement in ("CREATE TABLE more (id int)", "DROP TABLE inbox", "TRUNCATE inbox"):
                with pytest.raises(psycopg.errors.InsufficientPrivilege):
                    execute(cluster, statement, *worker)
            (dump,) = commands_in_database_container(
                "how-to/backup-and-restore.md", "back-up-compose"
            )
            run(dump, cluster, tmp_path)
            run("pg_restore --list component.dump | grep 'DATA public inbox'", cluster, tmp_path)
        finally:
            cluster.kill()


def commands_in_database_container(page: str, example: str) -> list[str]:
    """Return the commands that an example runs in the database's container."""
    script = pages.example(page, example)
    return re.findall(r"^docker compose exec -T database (.*)$", script, re.MULTILINE)


def run(command: str, cluster: PostgreSQLCluster, folder: Path) -> None:
    """Run a command of the docs as in the database's own container."""
    programs = postgresql_programs()
    names = "DATABASE_OWNER_PASSWORD", "DATABASE_PASSWORD", "DATABASE_READER_PASSWORD"
    place = {"PGHOST": "127.0.0.1", "PGPORT": str(cluster.port)}
    given = environment(
        PATH=f"{programs}:{os.environ['PATH']}", **place, **dict.fromkeys(names, "s")
    )
    subprocess.run(command, shell=True, cwd=folder, env=given, check=True)


def execute(
    cluster: PostgreSQLCluster, statement: str, database: str = "postgres", user: str = "postgres"
) -> list[Any]:
    address = f"host=127.0.0.1 port={cluster.port} dbname={database} user={user}"
    with psycopg.connect(address, autocommit=True) as connection:
        done = connection.execute(statement.encode())
        return done.fetchall() if done.description else []


def refused(url: str, statement: str) -> None:
    address = make_url(url).set(drivername="postgresql").render_as_string(hide_password=False)
    with (
        psycopg.connect(address) as connection,
        pytest.raises(psycopg.errors.InsufficientPrivilege),
    ):
        connection.execute(statement)
