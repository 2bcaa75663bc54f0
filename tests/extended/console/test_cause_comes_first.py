"""The headline, the banner, the handover and the doctor name a cause before its symptoms."""

import json
from collections.abc import Iterator
from contextlib import ExitStack

import pika
import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from tests.sample import with_foreign_queues
from tests.support.command_line import worker
from tests.support.console import console
from tests.support.doctor import CODES
from tests.support.health_pages import (
    headlines,
    page,
    refusing_address,
    store_late_incoming_command,
)
from tests.support.page_reader import names_of_its_own
from tests.support.waiting import wait_for
from worker import Subscription, read_settings
from worker.operations.doctor.report import CAUSES_DEEPEST_FIRST


@pytest.fixture
def nowhere() -> Iterator[str]:
    with refusing_address() as address:
        yield address


@pytest.fixture
def name(amqp_url, sqlite, nowhere, monkeypatch) -> Iterator[str]:
    """Yield the name of a declared component with a foreign queue. No process of it runs."""
    with ExitStack() as stack:
        name = stack.enter_context(names_of_its_own(amqp_url))
        channel = stack.enter_context(connect(amqp_url)).channel()
        channel.queue_declare(f"{name}-old", durable=True)
        stack.callback(channel.queue_delete, f"{name}-old")
        subscription = Subscription.of_queue(f"{name}-old", with_foreign_queues.translate)
        monkeypatch.setattr(with_foreign_queues, "SUBSCRIPTIONS", (subscription,))
        monkeypatch.setenv("AGGREGATES", with_foreign_queues.__name__)
        monkeypatch.setenv("COMPONENT_NAME", name)
        monkeypatch.setenv("AMQP_URL", amqp_url)
        monkeypatch.setenv("MANAGEMENT_URL", f"http://{nowhere}")
        monkeypatch.setenv("DATABASE_URL", sqlite.configured_url)
        assert worker("declare").exit_code == 0
        yield name


def connect(amqp_url: str) -> pika.BlockingConnection:
    return pika.BlockingConnection(pika.URLParameters(amqp_url))


def first_headlines() -> dict[str, str]:
    """Return what each page, and the command line, says first."""
    own = read_settings()
    names = ("amqp_url", "management_url", "component_name", "command_queue", "event_exchange")
    changes = {name: getattr(own, name) for name in names}
    with (
        Database(own.database_url) as database,
        console(database, aggregates=None, **changes) as client,
        client,
    ):
        wait_for(lambda: client.get("/").json()["now"], "a sample")
        paths = ("/", "/events", "/handover", "/doctor")
        first = {path: headlines(page(client, path))[0] for path in paths}
    return first | {"doctor": doctor_findings()[0]["headline"]}


def doctor_findings() -> list[dict[str, str]]:
    return json.loads(worker("doctor", "--json").stdout)["findings"]


def assert_named_first(headline: str) -> None:
    first = first_headlines()
    assert first == dict.fromkeys(first, headline)


def test_postgresql_is_down(name, nowhere, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", f"postgresql://worker@{nowhere}/shop")
    assert_named_first("Cannot connect to PostgreSQL.")


def test_a_reader_is_not_taken_for_a_stranger_while_the_database_is_down(
    name, amqp_url, nowhere, monkeypatch
):
    monkeypatch.setenv("DATABASE_URL", f"postgresql://worker@{nowhere}/shop")
    with connect(amqp_url) as connection:
        connection.channel().basic_consume(f"{name}-old", lambda *_: None)
        findings = doctor_findings()
    (finding,) = [each for each in findings if each["code"].startswith("foreign-queue")]
    assert (finding["code"], finding["state"]) == ("foreign-queue-unchecked", "unknown")


def test_the_broker_is_down(name, sqlite, nowhere, monkeypatch):
    store_late_incoming_command(sqlite, name)
    monkeypatch.setenv("AMQP_URL", f"amqp://{nowhere}/")
    assert_named_first("Cannot connect to RabbitMQ.")


def test_nothing_has_been_migrated(name, postgresql_database, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", postgresql_database)
    assert_named_first("The database cannot be used.")


def test_a_migration_is_missing(name, sqlite):
    sqlite.write(text("DELETE FROM alembic_version"))
    assert_named_first("The database cannot be used.")


def test_no_consumer_runs(name, sqlite):
    store_late_incoming_command(sqlite, name)
    assert_named_first("The command queue has no consumer.")


def test_the_causes_are_codes_of_the_doctor():
    assert set().union(*CAUSES_DEEPEST_FIRST) <= CODES
