"""An exchange that takes nothing delays only itself, and the doctor's advice repairs it."""

import json
import re
import shlex
import signal

import pytest

from tests.support.health import metric
from tests.support.publications import FULL, SAMPLE, TABLE, bus_of
from tests.support.samples import command
from tests.support.system import running_system
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port


@pytest.fixture
def bus(managed_broker, migrated_postgresql_url, tmp_path):
    url = managed_broker.node.url
    with running_system(url, migrated_postgresql_url, tmp_path) as system, bus_of(system) as bus:
        yield bus


def problems(bus, **settings):
    """Return the doctor's findings about the sample's exchanges, by their code and the suffix."""
    doctor = bus.start("doctor", "--json", **settings)
    doctor.wait()
    found = {}
    for each in json.loads(doctor.log())["findings"]:
        if each["state"] == "wrong" and (name := re.search(bus.name(r"(\w+)"), each["sentence"])):
            found[each["code"], name[1]] = each
    return found


def wait_for_obstacles(bus, *obstacles):
    query = f"SELECT obstacle FROM {TABLE} WHERE obstacle IS NOT NULL ORDER BY obstacle"
    wait_for(lambda: bus.system.query(query) == [(each,) for each in obstacles], str(obstacles))


def test_a_missing_a_forbidden_and_a_full_exchange_delay_only_themselves(bus, managed_broker):
    system = bus.system
    bus.declare()
    bus.declare("third")
    bus.declare("fourth", limits=FULL)
    own = rf"^({system.name}\..*|amq\.default)$"
    user = {"AMQP_URL": managed_broker.user(own, rf"{own}|-(bus|second|fourth)$", own)}
    port = find_free_port()
    subscriber, replies = system.subscriber(), system.replies()
    bus.start("consume")
    relay = bus.start("relay", HTTP_PORT=str(port), **user)
    for suffix in ("second", "third", "fourth"):
        bus.set_values(3, 5, suffix)
    wait_for_obstacles(bus, "forbidden", "missing", "refused")

    bus.set_values(3, 5)
    bus.send([command("gauge.Set", {"reply_to": replies.queue}, gauge_id=9, value=-1)])
    bus.wait_for_values(3, 5)
    wait_for(lambda: replies.heard and subscriber.distinct() == 61, "the reply and the events")

    lines = [json.loads(line) for line in relay.log().splitlines()]
    assert {(each["event"], each["exchange"]) for each in lines if each["level"] == "warning"} == {
        ("publications wait for their missing exchange", bus.name("second")),
        ("messages may not be published", bus.name("third")),
        ("the broker refuses messages", bus.name("fourth")),
    }
    ages = {
        suffix: metric(port, "oldest_unsent_publication_seconds", f'exchange="{bus.name(suffix)}"')
        for suffix in ("bus", "second", "third", "fourth")
    }
    assert ages.pop("bus") == 0 < min(ages.values())
    assert metric(port, "published_total", 'kind="publication"') >= 15

    found = problems(bus, **user)
    assert "found it missing" in found.pop(("publications-late", "second"))["sentence"]
    assert "may not publish" in found.pop(("publications-late", "third"))["sentence"]
    assert "catch up" in found.pop(("publications-late", "fourth"))["way_out"]
    assert "declare and bind" in found.pop(("publication-exchange-missing", "second"))["way_out"]
    grant = found.pop(("permission-missing", "third"))["way_out"].partition("rabbitmqctl ")[2]
    assert not found

    managed_broker.node.ctl(*shlex.split(grant))
    bus.declare_exchange("second")
    hold(2.5, lambda: bus.unsent("second") == 15)  # The subscriber binds a moment later.
    bus.bind("second")
    for suffix in ("fourth", "third", "second"):
        bus.wait_for_values(3, 5, suffix)
    assert not problems(bus, **user)
    assert system.count("dead_letters") == 0


def test_the_next_relay_also_waits_for_the_bindings_of_an_exchange_that_was_missing(bus):
    bus.declare_exchange()
    bus.start("consume")
    first = bus.start("relay")
    first.wait_for_log("relaying")
    with bus.channel() as channel:
        channel.exchange_delete(bus.name())
    bus.set_values(2, 2)
    wait_for_obstacles(bus, "missing")
    first.signal(signal.SIGKILL)
    first.wait()
    bus.declare_exchange()
    with bus.channel() as channel:  # One subscriber is quicker.
        channel.queue_declare(bus.name("second"), durable=True)
        channel.queue_bind(bus.name("second"), bus.name())
    bus.start("relay").wait_for_log("relaying")
    hold(1, lambda: bus.unsent() == 4)
    bus.bind()
    bus.wait_for_values(2, 2)


def test_a_backlog_survives_an_exchange_that_was_declared_just_before_the_relay_started(bus):
    bus.start("consume")
    bus.set_values(2, 2)
    bus.wait_until_unsent(4)
    bus.declare_exchange()
    bus.start("relay")
    bus.wait_until_unsent(0)
    bus.bind()
    bus.system.call("dead", "replay", "--all", "--yes", **SAMPLE)
    bus.wait_for_values(2, 2)


def test_a_queue_that_does_not_confirm_holds_up_other_callers_only_briefly(bus, managed_broker):
    silent, healthy = bus.name("second"), bus.name("third")
    with bus.channel() as channel:
        for queue in (silent, healthy):
            channel.queue_declare(queue, durable=True)
    find = f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"{silent}">>))'
    managed_broker.node.ctl("eval", f"{find}, sys:suspend(amqqueue:get_pid(Q)).")
    try:
        bus.start("consume")
        bus.publish(*[{"exchange": "", "routing_key": silent}] * 950)
        bus.publish({"exchange": "", "routing_key": healthy})
        wait_for(lambda: bus.system.count(TABLE) == 951, "all answers")
        relay = bus.start("relay")
        wait_for(lambda: bus.system.count("dead_letters"), "the dead letters", 30)
        bus.publish({"exchange": "", "routing_key": healthy})
        wait_for(lambda: bus.system.waiting(healthy) == 2, "the other answers", 30)
    finally:
        managed_broker.node.ctl("eval", f"{find}, sys:resume(amqqueue:get_pid(Q)).")
    bus.publish({"exchange": "", "routing_key": healthy})
    wait_for(lambda: bus.system.waiting(healthy) == 3, "an answer after the late confirm")
    assert relay.stop() == 0


@pytest.mark.parametrize(
    ("crowd_count", "length", "padding"),
    [(1, 1500, 0), (1, 100, 100_000), pytest.param(3, 1500, 0, marks=pytest.mark.long)],
)
def test_other_aggregates_overtake_those_with_a_long_backlog(bus, crowd_count, length, padding):
    bus.declare()
    bus.start("consume", MAX_MESSAGE_BYTES="16000000")

    def publish(gauge, count):
        bodies = ({"gauge": gauge, "value": value, "x": "x" * padding} for value in range(count))
        bus.publish(*({"headers": {"kind": "gauge"}, "body": b} for b in bodies), gauge_id=gauge)

    for gauge in range(crowd_count):
        publish(gauge, length)
    publish(99, 3)
    bus.wait_until_unsent(crowd_count * length + 3)
    bus.start("relay")
    bus.wait_until_unsent(0)
    with bus.channel() as channel:
        firsts = [json.loads(channel.basic_get(bus.name())[2]) for _ in range(20)]
    assert [each["value"] for each in firsts if each["gauge"] == 99] == [0, 1, 2]
    assert bus.take() == {99: [0, 1, 2]} | {each: [*range(length)] for each in range(crowd_count)}


def test_a_key_that_topic_permissions_refuse_repeats_no_earlier_publication_for_ever(
    bus, managed_broker
):
    bus.declare(kind="topic")
    url = managed_broker.user()
    name = re.findall(r"//(\w+):", url)[0]
    rights = {"exchange": bus.name(), "write": "^set$", "read": ".*"}
    managed_broker.put(f"topic-permissions/%2F/{name}", rights)
    bus.start("consume")
    bus.set_values(3, 1)
    bus.publish({"routing_key": "other", "body": {"gauge": 3, "value": 0}}, gauge_id=3)
    bus.wait_until_unsent(4)
    relay = bus.start("relay", AMQP_URL=url)
    relay.wait_for_log("access to topic 'other'")
    bus.wait_until_unsent(1)
    wait_for_obstacles(bus, "forbidden")
    assert "topic permissions" in problems(bus)["publications-late", "bus"]["way_out"]
    managed_broker.put(f"topic-permissions/%2F/{name}", rights | {"write": ".*"})
    bus.wait_for_values(4, 1)


def test_the_doctor_names_an_exchange_that_is_no_longer_listed_and_its_advice_works(bus):
    bus.start("consume")
    bus.set_values(1, 2)
    bus.wait_until_unsent(2)
    without = {"AGGREGATES": "tests.sample.things"}
    advice = problems(bus, **without)["publications-unlisted", "bus"]["way_out"]
    _, *arguments = shlex.split(re.findall("`(.*?)`", advice)[0].removeprefix("python -m "))
    assert "Set 2 publications aside" in bus.system.call(*arguments, "--yes", **without)
    assert not problems(bus, **without)

    preview = bus.system.call("dead", "replay", "--all", "--dry-run", **without)
    assert "is not in PUBLICATION_EXCHANGES" in preview
    bus.declare()
    bus.start("relay")
    bus.system.call("dead", "replay", "--all", "--yes", **SAMPLE)
    bus.wait_for_values(1, 2)


def test_publications_that_no_relay_has_tried_are_late_after_a_minute(bus):
    for suffix in ("bus", "second", "third", "fourth"):
        bus.declare_exchange(suffix)
    bus.start("consume")
    bus.set_values(1, 1)
    bus.wait_until_unsent(1)
    assert not problems(bus)
    bus.system.execute(f"UPDATE {TABLE} SET stored_at = now() - interval '61 s'")
    assert "a relay is active" in problems(bus)["publications-late", "bus"]["way_out"]
