"""What stops the work is the first thing that the console and the doctor say, with its numbers."""

import json
import signal
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from subprocess import CalledProcessError
from typing import Any

import pytest
from sqlalchemy import NullPool, create_engine, make_url, text

from persistence.engine.database import Database
from tests.support.console import console
from tests.support.doctor import ManagedBroker, with_code
from tests.support.foreign import update
from tests.support.health import get
from tests.support.overview import read_tiles
from tests.support.proxy import Proxy
from tests.support.system import System, running_system
from tests.support.traffic import Traffic, settled, start_consumers
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

HTML = {"accept": "text/html"}
MISBEHAVING = {"AGGREGATES": "tests.support.misbehaving_things"}


class MonitoredComponent:
    """A component with some things, on a broker with a management API, and its console."""

    def __init__(self, system: System, client) -> None:
        self.system, self.client = system, client
        self.traffic = Traffic(system)

    def begin(self, **settings: str):
        (consumer,) = start_consumers(self.system, 1, **MISBEHAVING, **settings)
        # The inbox has a command before its consumer has heard of the commit, and acknowledged it.
        wait_for(lambda: settled(consumer) == len(self.traffic.things), "the things")
        return consumer

    def headline(self, code: str, *facts: str) -> str:
        """Wait until the overview begins with this finding, and return its sentence."""
        seen: list[dict[str, Any]] = []

        def says() -> bool:
            seen[:] = self.client.get("/").json()["findings"]
            return bool(with_code(seen[:1], code, *facts))

        try:
            wait_for(says, "the headline", 40)
        except AssertionError:
            pytest.fail(f"{code} with {facts} is not the first of {seen}")
        return str(seen[0]["sentence"])

    def page(self, path: str) -> str:
        return str(self.client.get(path, headers=HTML).text)

    def doctor(self, **settings: str) -> list[dict[str, Any]]:
        try:
            printed = self.system.call("doctor", "--json", **settings)
        except CalledProcessError as error:
            printed = error.stdout
        return list(json.loads(printed)["findings"])

    def handover(self) -> str:
        return self.system.call_in_process("handover")


@pytest.fixture
def make_monitored(
    managed_broker: ManagedBroker, tmp_path: Path, monkeypatch
) -> Iterator[Callable[..., MonitoredComponent]]:
    monkeypatch.setattr("worker.console.sampling.SAMPLE_INTERVAL_SECONDS", 0.5)
    with ExitStack() as stack:

        def make(url: str, seen_at: str = "", amqp_url: str = "") -> MonitoredComponent:
            """`seen_at`, `amqp_url`: where the console finds the servers."""
            api = managed_broker.management.replace("//", "//guest:guest@")
            system = stack.enter_context(
                running_system(managed_broker.node.url, url, tmp_path, MANAGEMENT_URL=api)
            )
            system.call_in_process("declare")
            own = {
                "component_name": system.name,
                "command_queue": system.queue,
                "event_exchange": system.exchange,
                "amqp_url": amqp_url or managed_broker.node.url,
                "management_url": api,
                "single_active_consumer": None,
            }
            client = stack.enter_context(console(Database(seen_at or url), **own))
            return MonitoredComponent(system, stack.enter_context(client))

        yield make


@pytest.mark.parametrize("kind", ["postgresql", "sqlite"])
def test_a_handler_that_hangs_is_named_with_all_that_wait_behind_it(
    managed_broker, make_monitored, kind, request
):
    monitored = make_monitored(request.getfixturevalue(f"migrated_{kind}_url"))
    monitored.system.start("relay")
    monitored.begin()
    # On SQLite, no process can write its first report while a handler hangs.
    wait_for(lambda: monitored.system.count("processes") == 2, "the reports of both processes")
    bad = update(monitored.traffic.things[0], "hang")
    monitored.traffic.send_bad(bad)
    monitored.headline("handler-hangs", f"stuck in command {bad.command_id}")
    monitored.traffic.change(220)
    words = (
        "handler-hangs",
        "Unacknowledged: at least 221.",
        f"stuck in command {bad.command_id}",
    )
    monitored.headline(*words)
    first = monitored.doctor()[0]
    assert with_code([first], *words), first
    assert f"/command?id={bad.command_id}" in monitored.page("/processes")
    assert "Ready: 0. Unacknowledged: at least 221." in monitored.page("/")
    assert read_tiles(monitored.page("/"))["Consumers"].colour == "bad"
    wait_for(lambda: '"held": 221' in monitored.system.call("processes", "--json"), "its next sign")
    listed = json.loads(monitored.system.call("processes", "--json"))
    assert [(one["role"], one["command"]) for one in listed] == [
        ("consumer", bad.command_id),
        ("relay", None),
    ]


def test_a_frozen_consumer_is_seen_and_its_return_is_in_the_handover(
    managed_broker, make_monitored, migrated_postgresql_url
):
    monitored = make_monitored(migrated_postgresql_url)
    monitored.system.start("relay")
    consumer = monitored.begin()
    wait_for(lambda: monitored.system.count("processes", "is_active") == 2, "both at work")
    consumer.signal(signal.SIGSTOP)
    monitored.traffic.change(30)
    monitored.headline(
        "consumer-unresponsive", "Unacknowledged: at least 30.", f"(process {consumer.pid} on"
    )
    consumer.signal(signal.SIGCONT)
    monitored.traffic.settle()
    wait_for(
        lambda: "consumer: frozen for" in monitored.handover(), "the time in which it was frozen"
    )
    assert consumer.stop() == 0
    assert ") stopped" in monitored.handover()


def test_a_lock_is_named_with_its_session_and_what_waits_behind_it(
    managed_broker, make_monitored, migrated_postgresql_url
):
    monitored = make_monitored(migrated_postgresql_url)
    monitored.system.start("relay")
    monitored.begin(
        AMQP_URL=f"{managed_broker.node.url}?heartbeat=8"
    )  # and a lock is waited for a second
    thing, other = monitored.traffic.things[:2]
    locking = text("SELECT pg_backend_pid() FROM sample_things WHERE id = :id FOR UPDATE")
    engine = create_engine(f"{migrated_postgresql_url}?application_name=psql", poolclass=NullPool)
    with engine.begin() as bystander, engine.begin() as holder:
        innocent, pid = (
            bystander.scalar(locking, {"id": other}),
            holder.scalar(locking, {"id": thing}),
        )
        monitored.traffic.send([update(thing, str(number)) for number in range(3)])
        sentence = monitored.headline(
            "commands-locked",
            "3 commands of 1 aggregate",
            f"Session {pid} (",
            "application psql) holds locks in the table sample_things",
        )
        assert f"Session {innocent} " not in sentence
        locks_section = monitored.page("/waiting").partition('id="locks"')[2]
        assert f'href="/command?id={thing}"' in locks_section
        names = monitored.system.query(
            "SELECT application_name FROM pg_stat_activity"
            " WHERE usename = 'tests_worker' AND datname = current_database()"
        )
        assert {str(name).split()[0] for (name,) in names} == {"ddd-component"}
        wait_for(lambda: "wait for a lock for" in monitored.handover(), "the lock in the handover")
    monitored.traffic.settle()


def test_while_the_database_is_away_what_consumers_hold_counts(
    managed_broker, make_monitored, migrated_postgresql_url
):
    url = make_url(migrated_postgresql_url)
    with closing(Proxy(url.port)) as proxy:
        behind = url.set(port=proxy.port).render_as_string(hide_password=False)
        monitored, port = make_monitored(migrated_postgresql_url, behind), str(find_free_port())
        monitored.system.start("relay", DATABASE_URL=behind, HTTP_PORT=port)
        monitored.begin(DATABASE_URL=behind)
        proxy.down()
        monitored.traffic.change(157)
        monitored.headline("database-unavailable", "Unacknowledged: at least 157.")
        assert read_tiles(monitored.page("/"))["Consumers"].detail == "The database cannot be read."
        page = monitored.page("/letters")
        assert "The database has been unavailable since" in page
        assert 'http-equiv="refresh"' in page
        wait_for(lambda: get(int(port), "/readyz")[0] == 503, "a relay that is not ready")
        findings = monitored.doctor(DATABASE_URL=behind, HTTP_PORT=port)
        assert "Unacknowledged: at least 157." in findings[0]["sentence"]
        assert "not connected to the broker" not in str(findings)
        proxy.up()
        monitored.traffic.settle()


def test_while_the_broker_is_away_a_relay_that_runs_is_not_missed(
    managed_broker, make_monitored, migrated_postgresql_url
):
    with closing(Proxy(managed_broker.node.port)) as proxy:
        behind = managed_broker.node.url.replace(str(managed_broker.node.port), str(proxy.port))
        monitored = make_monitored(migrated_postgresql_url, amqp_url=behind)
        monitored.system.start("relay", AMQP_URL=behind).wait_for_log("relaying")
        proxy.down()
        monitored.headline("broker-unavailable")
        wait_for(
            lambda: "disconnected from RabbitMQ" in monitored.page("/"), "the relay's own word"
        )
        assert "Start one" not in monitored.page("/")
        assert "relay: disconnected from RabbitMQ for" in monitored.handover()
