"""Unreachable servers and broken connections delay commands, but none is lost."""

import pytest

from tests.support.health import metric
from tests.support.proxied import ProxiedSystem, lines
from tests.support.proxy import Proxy
from tests.support.waiting import wait_for


@pytest.mark.parametrize("server", ["broker", "database"])
def test_an_outage_costs_time_only(proxied: ProxiedSystem, server: str) -> None:
    proxy: Proxy = getattr(proxied, server)
    proxied.send(50)
    proxy.down()
    assert proxy.cut > 0
    for process in (proxied.consumer, proxied.relay):
        process.wait_for_log(f'"event": "the {server} is away"')
    proxied.wait_until_not_ready()
    gauge = {"broker": "broker_connected", "database": "database_available"}[server]
    assert [metric(port, gauge) for port in proxied.ports] == [0, 0]
    proxied.send(20)
    proxy.up()
    proxied.wait_until_settled()
    proxied.wait_until_ready()
    proxied.check()
    counter = {"broker": "broker_reconnects_total", "database": "database_errors_total"}[server]
    for process, port in zip((proxied.consumer, proxied.relay), proxied.ports, strict=True):
        assert lines(process, f'"event": "the {server} is away"') == 1
        assert lines(process, f"the {server} is back") == 1
        assert metric(port, gauge) == 1
        assert metric(port, counter) >= 1


@pytest.mark.parametrize("done", [True, False], ids=["done", "not done"])
def test_a_commit_with_an_unknown_result_is_settled_once(
    proxied: ProxiedSystem, done: bool
) -> None:
    proxied.database.lose_commits(5, done=done)
    proxied.send(250)  # five batches at least
    wait_for(lambda: proxied.database.lost_commits == 5, "five commits without an answer")
    proxied.wait_until_settled()
    proxied.check()
    assert proxied.consumer.stop() == 0  # it says then what it did
    assert ('"duplicate"' in proxied.consumer.log()) == done, "the inbox tells what became of it"


@pytest.mark.long
def test_a_queue_that_is_deleted_is_made_again(proxied: ProxiedSystem) -> None:
    proxied.system.delete_queue()
    proxied.wait_until_not_ready("not connected to the broker")
    proxied.consumer.wait_for_log("cancelled our consumer")
    proxied.wait_until_ready()
    wait_for(proxied.system.queue_exists, "the queue")
    proxied.send(50)
    proxied.wait_until_settled()
    proxied.check()
