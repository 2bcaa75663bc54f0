"""PostgreSQL with a standby: the URL for several hosts, a failover, and the doctor's findings."""

from collections.abc import Callable, Iterator
from contextlib import closing
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.engine.server import read_replication_status
from tests.support.checker import check
from tests.support.component import ping, settings
from tests.support.doctor import diagnosed, only_finding
from tests.support.foreign import create, update
from tests.support.postgresql import PostgreSQLServer, as_worker
from tests.support.proxy import Proxy
from tests.support.replicated import (
    STANDBY_NAME,
    ReplicatedPostgreSQL,
    replicated_postgresql,
    url_of_hosts,
)
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.operations.doctor import examine
from worker.operations.doctor.findings import CheckFinding
from worker.tooling.dev.ports import find_free_port

pytestmark = pytest.mark.server


@pytest.fixture(scope="module")
def shared_servers() -> Iterator[ReplicatedPostgreSQL]:
    with replicated_postgresql() as servers:
        PostgreSQLServer(servers.primary.url()).close()  # creates the worker's role
        yield servers


@pytest.fixture
def pair(shared_servers: ReplicatedPostgreSQL) -> Iterator[ReplicatedPostgreSQL]:
    """A primary and an asynchronous standby."""
    yield shared_servers
    shared_servers.primary.configure("synchronous_standby_names", "")
    if shared_servers.link is None:
        shared_servers.attach_standby()
    wait_for(lambda: shared_servers.standby_state() == "async", "an asynchronous standby")


def findings(url: str, code: str, *facts: str) -> list[CheckFinding]:
    """Return the doctor's findings with this code, as a role without special rights gets them."""
    return diagnosed(settings(as_worker(url)), code, *facts)


def test_the_doctor_warns_if_no_standby_is_synchronous(pair):
    finding = only_finding(findings(pair.url("postgres"), "replication-asynchronous"))
    assert finding.state == "warning"
    assert STANDBY_NAME in finding.sentence
    assert "synchronous_standby_names" in finding.remedy


def test_the_doctor_recognises_a_synchronous_standby_without_seeing_its_state(pair):
    pair.make_synchronous()
    url = pair.url("postgres")
    with Database(as_worker(url)) as database, database.engine.connect() as connection:
        states = connection.exec_driver_sql("SELECT sync_state FROM pg_stat_replication").all()
    assert states == [(None,)]
    (finding,) = findings(url, "replication-synchronous", "needs pg_monitor")
    assert finding.state == "ok"


def test_the_doctor_tells_a_monitor_when_a_synchronous_standby_is_behind(pair):
    pair.make_synchronous()
    monitor = settings(pair.url("postgres"))
    assert diagnosed(monitor, "replication-synchronous", f"{STANDBY_NAME} is streaming")
    pair.link.silent()
    try:
        pair.primary.query("SELECT pg_logical_emit_message(false, '', repeat('x', 30000000))")
        finding = only_finding(diagnosed(monitor, "standby-behind", STANDBY_NAME, "MiB behind"))
    finally:
        pair.link.up()
    assert finding.state == "warning"


def test_the_doctor_reports_a_synchronous_standby_that_is_missing(pair):
    pair.primary.configure("synchronous_standby_names", "standby_2")
    shown = "SHOW synchronous_standby_names"
    wait_for(lambda: pair.primary.query(shown) == [("standby_2",)], "the new setting")
    finding = only_finding(findings(pair.url("postgres"), "standby-missing"))
    assert finding.state == "wrong"
    assert "standby_2" in finding.sentence
    assert "need no restart" in finding.remedy


def test_a_standby_that_is_not_connected_is_known_by_its_slot(pair):
    pair.primary.query("SELECT pg_create_physical_replication_slot('standby_2')")
    try:
        assert findings(
            pair.url("postgres"), "replication-asynchronous", "slot standby_2, not connected"
        )
    finally:
        pair.primary.query("SELECT pg_drop_replication_slot('standby_2')")


def test_the_replication_of_a_standby_is_not_judged(pair):
    with Database(pair.standby.url()) as database:
        assert read_replication_status(database) is None


def test_the_doctor_warns_of_several_hosts_without_a_choice_of_the_primary(pair):
    url = pair.url("postgres")
    assert not findings(url, "may-connect-to-standby")
    finding = only_finding(
        findings(url.partition("&target_session_attrs")[0], "may-connect-to-standby")
    )
    assert finding.state == "warning"
    assert "target_session_attrs=read-write" in finding.remedy


def test_the_doctor_shows_the_hosts_as_they_were_written_and_no_password():
    ports = find_free_port(), find_free_port()
    url = url_of_hosts(*ports, database="component") + "&password=s3cret-of-query"
    finding = only_finding([f for f in examine(settings(url)).findings if f.subject == "database"])
    assert f"host=127.0.0.1:{ports[0]}&host=127.0.0.1:{ports[1]}" in finding.sentence
    assert "s3cret" not in finding.sentence


def test_an_error_names_the_reason_for_each_host(pair):
    url = url_of_hosts(pair.primary.port, pair.standby.port, find_free_port(), database="missing")
    with Database(url) as database, pytest.raises(DatabaseUnavailable) as error:
        ping(database)
    assert 'database "missing" does not exist' in str(error.value)
    assert "Connection refused" in str(error.value)


def test_a_silent_host_delays_only_the_first_connection(pair):
    with closing(Proxy(pair.standby.port)) as silent_host:
        silent_host.silent()
        url = url_of_hosts(silent_host.port, pair.primary.port, database="postgres")
        for _ in range(3):
            with Database(url, deadline=4) as database:
                assert ping(database) == 1
        assert silent_host.accepted == 1


@pytest.mark.slow
def test_all_processes_follow_a_failover_to_a_synchronous_standby(
    pair: ReplicatedPostgreSQL, make_system: Callable[..., System]
) -> None:
    pair.make_synchronous()
    with closing(PostgreSQLServer(pair.url("postgres"))) as server, server.database() as url:
        system = make_system(url)
        system.migrate()
        subscriber, thing = system.subscriber(), str(uuid4())
        before = [create(thing), *(update(thing, f"before {n}") for n in range(20))]
        after = [update(thing, f"after {n}") for n in range(20)]
        processes = [system.start("consume"), system.start("relay")]
        system.sender().send(before)
        wait_for(lambda: subscriber.distinct() == len(before), "the events before the failover")

        pair.fail_over()
        system.sender().send(after)
        wait_for(lambda: subscriber.distinct() == len(before + after), "all events", 60)

        assert check(system, before + after, subscriber.heard).problems == []
        assert [process.code for process in processes] == [None, None]
        assert "after 19" in system.call("show", "thing", thing)
        assert "up to date" in system.call("migrate")
        system.stop("consume")
        system.stop("relay")
