"""What becomes of a publication that the broker returns."""

import json
import signal

import pytest

from tests.support.publications import SAMPLE, TABLE
from tests.support.waiting import wait_for

OPTIONAL = {"mandatory": False}
DELAYED = {"headers": {"x-delay": 1000}}


def value(number, gauge=1):
    return {"headers": {"kind": "gauge"}, "body": {"gauge": gauge, "value": number}}


def kept_keys(bus):
    rows = bus.system.query("SELECT body FROM dead_letters ORDER BY id")
    return [json.loads(bytes(body))["key"] for (body,) in rows]


def named(key, arguments=None):
    return {"body": {"key": key}} | (arguments or {})


def wait_until_found_missing(bus):
    wait_for(lambda: bus.system.count(TABLE, "obstacle = 'missing'"), "the relay to find out")


def replay(bus):
    return bus.start("dead", "replay", "--all", "--yes")


def test_it_is_kept_unless_it_is_optional_delayed_or_an_answer(bus):
    bus.declare_exchange()
    bus.start("consume")
    answer = {"exchange": "", "routing_key": "gone"}
    bus.publish(
        named("plain"),
        named("optional", OPTIONAL),
        named("delayed", DELAYED),
        named("not delayed", {"headers": {"x-delay": 0}}),
        named("mandatory delayed", DELAYED | {"mandatory": True}),
        named("answer", answer),
        named("mandatory answer", answer | {"mandatory": True}),
    )
    bus.wait_until_unsent(5)
    bus.start("relay")
    wait_for(lambda: not bus.system.count(TABLE), "the relay", 60)
    assert sorted(kept_keys(bus)) == ["mandatory answer", "mandatory delayed", "plain"]


@pytest.mark.parametrize("restarts", [False, True])
def test_a_backlog_is_kept_if_its_exchange_comes_back_without_bindings(bus, restarts):
    bus.start("consume")
    relay = bus.start("relay")
    bus.publish(value(0), value(1) | OPTIONAL, DELAYED, value(2) | OPTIONAL)
    bus.wait_until_unsent(4)
    wait_until_found_missing(bus)
    if restarts:
        relay.signal(signal.SIGKILL)
        relay.wait()
    bus.declare_exchange()
    if restarts:
        bus.start("relay")
    bus.wait_until_unsent(0)
    assert bus.system.count("dead_letters") == 3

    bus.publish(OPTIONAL)  # This one has not waited.
    wait_for(lambda: bus.system.count("inbox") == 2, "the command")
    too_early = replay(bus)
    assert too_early.wait(60) == 1
    assert "is stopped: 0 of 3 applied, 1 failed again, 2 not sent." in too_early.log()
    assert bus.system.count("dead_letters") == 3
    doctor = bus.start("doctor", "--json")
    doctor.wait()
    assert "Bind a queue" in doctor.log()

    bus.bind()
    assert replay(bus).wait(60) == 0
    assert bus.take() == {1: [0, 1, 2]}


def test_a_long_backlog_stays_mandatory_for_the_next_relay(bus):
    count = 1200
    bus.start("consume")
    relay = bus.start("relay")
    bus.publish(*(value(number) | OPTIONAL for number in range(count)))
    bus.wait_until_unsent(count)
    wait_until_found_missing(bus)
    bus.declare_exchange()
    wait_for(lambda: bus.system.count("dead_letters"), "the first dead letter", 60)
    relay.signal(signal.SIGKILL)
    relay.wait()
    assert bus.system.count(TABLE, "mandatory") + bus.system.count("dead_letters") == count


def test_an_optional_one_that_was_set_aside_survives_a_replay_before_the_binding(bus):
    bus.start("consume")
    bus.publish(named("optional", OPTIONAL), named("delayed", DELAYED))
    bus.wait_until_unsent(2)
    bus.system.call("set-aside", bus.name(), "--yes", **SAMPLE)
    bus.declare_exchange()
    assert replay(bus).wait(60) == 0  # No relay runs yet.
    bus.start("relay")
    bus.wait_until_unsent(0)
    assert kept_keys(bus) == ["optional"]


@pytest.mark.parametrize("arguments", [DELAYED, OPTIONAL, {}])
def test_it_is_sent_once_to_an_exchange_that_was_never_missing(bus, arguments):
    """The plugin for delayed messages returns each one, like this exchange, but delivers it."""
    bus.declare_exchange()
    bus.start("consume")
    for gauge in range(10):
        bus.publish(arguments, gauge_id=gauge)
    bus.wait_until_unsent(10)
    relay = bus.start("relay", LOG_LEVEL="debug")
    bus.wait_until_unsent(0)
    assert relay.stop() == 0
    lines = [json.loads(line) for line in relay.log().splitlines()]
    batches = [each for each in lines if each["event"] == "relayed" and "exchange" in each]
    assert [each["messages"] for each in batches] == [10]
