"""Silent, slow, locked or read-only servers delay commands, but none is lost."""

import signal
import socket
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from resource import RLIMIT_NOFILE, getrlimit, prlimit, setrlimit
from threading import Thread
from time import monotonic

import pytest
from pika.frame import Method
from pika.spec import Connection
from sqlalchemy import make_url

from tests.support.checker import check
from tests.support.foreign import create
from tests.support.health import get, metric
from tests.support.proxied import HEARTBEAT, ProxiedSystem, lines
from tests.support.proxy import Proxy
from tests.support.system import System, running_system
from tests.support.unsuitable import configure_pooler
from tests.support.waiting import hold, wait_for
from tools.pgbouncer import pgbouncer


@pytest.mark.parametrize("server", ["broker", "database"])
def test_silence_is_noticed(proxied: ProxiedSystem, server: str) -> None:
    proxy: Proxy = getattr(proxied, server)
    proxy.silent()
    proxied.send(20)
    began = monotonic()
    proxied.wait_until_not_ready()
    available = [metric(port, "database_available") for port in proxied.ports]
    assert available == [server != "database"] * 2
    for process in (proxied.consumer, proxied.relay):
        process.wait_for_log(f"the {server} is away", 60)
    assert proxy.swallowed > 0
    assert monotonic() - began < 10 * HEARTBEAT
    proxy.up()
    proxied.wait_until_settled()
    proxied.wait_until_ready()
    proxied.check()


def test_a_broker_that_blocks_us_makes_us_wait(proxied: ProxiedSystem) -> None:
    proxied.broker.tell(Method(0, Connection.Blocked("low on memory")).marshal())
    proxied.wait_until_not_ready(*["the broker has blocked the connection"] * 2)
    assert [metric(port, "broker_blocked") for port in proxied.ports] == [1, 1]
    proxied.broker.tell(Method(0, Connection.Unblocked()).marshal())
    proxied.wait_until_ready()
    assert [metric(port, "broker_blocked") for port in proxied.ports] == [0, 0]
    proxied.check()


def disturb_under_load(proxied: ProxiedSystem, disturb: Callable[[], None]) -> None:
    """Call a function while commands are being sent and applied, and wait for the recovery."""
    under_way = proxied.subscriber.distinct() + 10
    sender = Thread(target=proxied.send, args=(80,))
    sender.start()
    wait_for(lambda: proxied.subscriber.distinct() > under_way, "some events", every=0.01)
    disturb()
    sender.join()
    proxied.wait_until_settled()


@pytest.mark.parametrize("server", ["broker", "database"])
def test_connections_torn_in_the_middle_of_a_frame_cost_nothing(
    proxied: ProxiedSystem, server: str
) -> None:
    proxy: Proxy = getattr(proxied, server)

    def tear() -> None:
        before = proxy.torn
        wait_for(lambda: proxy.tear() or proxy.torn > before, "a torn connection")

    for _ in range(3):
        disturb_under_load(proxied, tear)
    proxied.check()


@pytest.mark.parametrize("server", ["broker", "database"])
def test_a_slow_server_is_no_fault(proxied: ProxiedSystem, server: str) -> None:
    proxy: Proxy = getattr(proxied, server)
    proxy.slow()
    proxied.send(20)
    proxied.wait_until_settled()
    proxy.up()
    proxied.check()


@pytest.mark.parametrize("server", ["broker", "database"])
def test_a_stop_during_an_outage_ends_in_time_and_loses_nothing(
    proxied: ProxiedSystem, server: str
) -> None:
    proxy: Proxy = getattr(proxied, server)
    proxy.down()
    proxied.send(20)
    for process in (proxied.consumer, proxied.relay):
        process.wait_for_log(f"the {server} is away")
    for process in (proxied.consumer, proxied.relay):
        process.signal(signal.SIGTERM)
    assert proxied.consumer.wait(40) == 0
    assert proxied.relay.wait(40) == 0
    proxy.up()
    proxied.system.work()
    proxied.wait_until_settled()
    assert check(proxied.system, proxied.sent, proxied.subscriber.heard).problems == []


def test_rows_locked_for_long_cost_time_only(proxied: ProxiedSystem) -> None:
    with proxied.system.locked("sample_things"):
        proxied.send(20)
        wait_for(lambda: metric(proxied.ports[0], "oldest_waiting_command_seconds") > 0, "an age")
        proxied.consumer.wait_for_log("the database is away", 60)
        assert get(proxied.ports[0], "/readyz")[0] == 503
    proxied.wait_until_settled()
    proxied.check()


def test_everything_is_away_at_the_start(
    amqp_url: str, migrated_postgresql_url: str, tmp_path: Path
) -> None:
    amqp_port, database_port = make_url(amqp_url).port, make_url(migrated_postgresql_url).port
    assert amqp_port is not None
    assert database_port is not None
    with (
        closing(Proxy(amqp_port)) as broker,
        closing(Proxy(database_port)) as database,
        running_system(amqp_url, migrated_postgresql_url, tmp_path) as system,
    ):
        broker.down()
        database.down()
        proxied = ProxiedSystem(system, broker, database)
        proxied.consumer.wait_for_log("the database is away")
        database.up()
        proxied.consumer.wait_for_log("the broker is away")
        broker.up()
        proxied.send(20)
        proxied.wait_until_settled()
        proxied.check()


def test_a_long_outage_gives_deliveries_back_once_and_takes_them_again(
    proxied: ProxiedSystem,
) -> None:
    assert proxied.consumer.stop() == 0
    proxied.consumer = proxied.start_consumer(module="tests.support.short_timeouts")
    proxied.consumer.wait_for_log("consuming")
    proxied.database.down()
    proxied.send(20)
    proxied.consumer.wait_for_log("gave back what was delivered")
    wait_for(lambda: proxied.system.waiting() == 20, "everything back in the queue")
    assert get(proxied.ports[0], "/readyz")[0] == 503
    proxied.database.up()
    proxied.wait_until_settled()
    proxied.check()
    assert lines(proxied.consumer, "gave back") == 1


def test_a_command_whose_table_is_locked_for_long_goes_back_once_and_is_applied(
    proxied: ProxiedSystem,
) -> None:
    start_with_short_timeouts(proxied)
    with proxied.system.locked("sample_things"):
        proxied.send(1)
        proxied.consumer.wait_for_log("gave back what was delivered")
        hold(8, lambda: lines(proxied.consumer, "gave back what was delivered") == 1)
    proxied.wait_until_settled()
    proxied.check()


def start_with_short_timeouts(proxied: ProxiedSystem) -> None:
    assert proxied.consumer.stop() == 0
    proxied.consumer = proxied.start_consumer(module="tests.support.short_timeouts")
    proxied.consumer.wait_for_log('"consuming"')  # it is ready before, while it waits for the queue
    proxied.wait_until_ready()


@pytest.mark.parametrize("seconds", [5, pytest.param(90, marks=pytest.mark.long)])
def test_a_database_that_only_reads_is_away_until_a_new_session_may_write(
    proxied: ProxiedSystem, seconds: float
) -> None:
    start_with_short_timeouts(proxied)
    with proxied.system.only_reading():
        proxied.send(20)
        proxied.wait_until_not_ready("the database is not usable", "the database is not usable")
        hold(seconds, lambda: get(proxied.ports[0], "/readyz")[0] == 503)
        assert "read-only" in proxied.consumer.log()
        assert lines(proxied.consumer, "gave back what was delivered") == 1
    proxied.wait_until_settled()
    proxied.wait_until_ready()
    proxied.check()
    assert lines(proxied.consumer, '"event": "the database is away"') == 1
    assert lines(proxied.consumer, '"the database is back"') == 1


def test_nothing_is_taken_again_before_the_work_that_failed_would_pass(
    proxied: ProxiedSystem,
) -> None:
    with proxied.system.locked("inbox"):
        proxied.send(1)
        proxied.wait_until_not_ready("cannot write to the database")
        proxied.consumer.wait_for_log("the database is away")
        proxied.broker.reset()  # as a broker does that has waited too long for an ack
        proxied.consumer.wait_for_log("the broker is away")
        hold(5, lambda: get(proxied.ports[0], "/readyz")[0] == 503)
        assert lines(proxied.consumer, '"consuming"') == 1
    proxied.wait_until_settled()
    proxied.check()
    assert lines(proxied.consumer, '"event": "the database is away"') == 1
    assert lines(proxied.consumer, '"the database is back"') == 1


@pytest.mark.parametrize("consumers", [1, 2])
def test_one_locked_row_delays_only_its_own_commands(
    proxied: ProxiedSystem, consumers: int
) -> None:
    for _ in range(consumers - 1):
        proxied.consumers.append(proxied.system.start("consume", **proxied.behind))
    with proxied.system.locked_row("sample_things", proxied.things[0]):
        done = proxied.subscriber.distinct()
        proxied.send(60)  # three of them for the locked one
        wait_for(lambda: proxied.subscriber.distinct() >= done + 57, "the neighbours")
        waiting = "a command waits for a lock"
        wait_for(lambda: any(waiting in c.log() for c in proxied.consumers), waiting)
        wait_for(lambda: proxied.system.count("retries") == 3, "a line of three")
    wait_for(lambda: proxied.subscriber.distinct() >= done + 60, "the others")
    proxied.wait_until_settled()
    proxied.check()


def test_a_database_that_is_slow_with_each_row_gets_small_batches(proxied: ProxiedSystem) -> None:
    proxied.system.execute(
        "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS"
        " $$ BEGIN PERFORM pg_sleep(0.1); RETURN NEW; END $$;"
        " CREATE TRIGGER slow BEFORE INSERT ON inbox FOR EACH ROW EXECUTE FUNCTION slow()"
    )
    proxied.send(80)  # 8 seconds of sleep: five for a full batch, more than the deadline
    proxied.wait_until_settled(30)
    proxied.check()
    assert proxied.system.count("retries") == 0


def test_half_requests_to_the_health_port_cost_the_commands_nothing(proxied: ProxiedSystem) -> None:
    prlimit(proxied.consumer.pid, RLIMIT_NOFILE, (1024, 1024))
    ours, most = getrlimit(RLIMIT_NOFILE)
    with ExitStack() as stack:
        stack.callback(setrlimit, RLIMIT_NOFILE, (ours, most))
        setrlimit(RLIMIT_NOFILE, (most, most))  # for our side of them
        for _ in range(1021):
            half = stack.enter_context(socket.create_connection(("127.0.0.1", proxied.ports[0])))
            half.sendall(b"GET /li")
        proxied.broker.reset()  # a new connection needs a descriptor
        proxied.consumer.wait_for_log("the broker is away")
        proxied.send(20)
        proxied.wait_until_settled()
        assert get(proxied.ports[0], "/livez")[0] == 200
    proxied.check()


def test_a_relay_reports_one_outage_while_a_pooler_shares_sessions(system: System) -> None:
    with pgbouncer(system.database_url, "session") as url:
        relay = system.start("relay", DATABASE_URL=url)
        relay.wait_for_log('"relaying"')
        configure_pooler(url, "pool_mode = 'transaction'")
        system.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)"
            " WHERE locktype = 'advisory' AND datname = current_database()"
        )
        relay.wait_for_log("Set pool_mode = session")
        hold(3, lambda: "the database is back" not in relay.log())
        configure_pooler(url, "pool_mode = 'session'")
        wait_for(lambda: relay.log().count('"relaying"') == 2, "the relay's return", 60)


def test_a_consumer_that_was_replaced_in_an_outage_leaves_no_crash_count(
    proxied: ProxiedSystem,
) -> None:
    system = proxied.system
    system.execute(
        "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS"
        " $$ BEGIN PERFORM pg_sleep(1); RAISE 'no' USING ERRCODE = 'insufficient_privilege';"
        " END $$; CREATE TRIGGER slow BEFORE INSERT ON sample_things EXECUTE FUNCTION slow()"
    )
    system.sender().send([create(headers={"x-delay": 500})])
    is_running = "wait_event = 'PgSleep' AND datname = current_database()"
    wait_for(lambda: system.count("pg_stat_activity", is_running), "the waiting command's batch")
    proxied.database.down()
    system.execute("UPDATE retries SET due_at = now() + interval '1 day'")
    assert system.query("SELECT starts FROM retries") == [(1,)]
    system.start("consume").wait_for_log('"consuming"')
    proxied.database.up()
    wait_for(lambda: system.query("SELECT starts FROM retries") == [(0,)], "the lowered count")


@pytest.mark.parametrize("server", ["broker", "database"])
def test_connections_reset_in_the_middle_cost_nothing(proxied: ProxiedSystem, server: str) -> None:
    proxy: Proxy = getattr(proxied, server)

    def reset() -> None:
        before = proxy.cut
        wait_for(lambda: proxy.reset() or proxy.cut > before, "a connection to cut")

    for _ in range(3):
        disturb_under_load(proxied, reset)
    proxied.check()
