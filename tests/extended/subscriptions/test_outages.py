"""Subscriptions through missing exchanges, locks and outages, with real processes."""

import os
import re
from pathlib import Path
from urllib.parse import quote, urlsplit

import pytest

from benchmarks.delay import delay_to
from tests.sample.with_events_and_commands import JOURNEY
from tests.support.journeys import READING, journeys_of
from tests.support.system import running_system
from tests.support.waiting import hold, wait_for

TABLE = JOURNEY.mapping.table.name
CANNOT_BIND = "cannot bind to a subscribed exchange"


def cpu_seconds(process):
    fields = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def resident_megabytes(process):
    status = Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"VmRSS:\s+(\d+)", status)[1]) / 1024


@pytest.fixture
def sample(system):
    with journeys_of(system) as sample:
        yield sample


def with_short_lock_waits(amqp_url):
    """Shorten the heartbeat, of which a batch waits a sixth for a lock."""
    return f"{amqp_url}{'&' if '?' in amqp_url else '?'}heartbeat=10"


@pytest.mark.parametrize("line", ['"consuming"', READING])
def test_an_event_after_the_line_in_the_log_finds_its_binding(sample, line):
    url = sample.system.amqp_url
    with delay_to("127.0.0.1", urlsplit(url).port, 0.04) as delay:
        # A parallel consumer waits for no predecessor, which would give the bindings time.
        consumer = sample.consume(AMQP_URL=delay.reroute(url), SINGLE_ACTIVE_CONSUMER="false")
        wait_for(lambda: line in consumer.log(), "the line", every=0.005)
        assert sample.arrive("first", kind="topic", key="trip.Departed")  # It is bound last.
        assert consumer.stop() == 0


@pytest.mark.parametrize("is_standby", [False, True])
def test_a_ready_consumer_has_its_bindings(sample, is_standby):
    if is_standby:
        sample.system.start("consume").wait_for_log('"consuming"')  # It subscribes to nothing.
    sample.channel.exchange_delete(sample.exchange("direct"))
    url = sample.system.amqp_url
    with delay_to("127.0.0.1", urlsplit(url).port, 0.04) as delay:
        consumer = sample.consume(AMQP_URL=delay.reroute(url))
        wait_for(sample.is_ready, "readiness", every=0.005)
        assert sample.arrive("first", kind="topic", key="trip.Departed")  # It is bound last.
        assert consumer.stop() == 0


def test_commands_go_on_while_the_exchange_or_the_queue_is_missing(sample):
    exchange = sample.exchange("fanout")
    sample.channel.exchange_delete(exchange)
    consumer = sample.consume()
    for times, place in enumerate(("created-late", "created-again"), start=1):
        wait_for(lambda n=times: consumer.log().count(CANNOT_BIND) == n, "the refusal")
        sample.apply_a_command()
        assert sample.is_ready()
        sample.declare_exchange("fanout")
        wait_for(lambda place=place: sample.arrive(place), "the binding")
        sample.wait_for_place(place)
        if times == 1:
            sample.channel.exchange_delete(exchange)

    sample.channel.queue_delete(sample.queue)
    consumer.wait_for_log("cannot read the queue of subscriptions")
    sample.apply_a_command()
    assert sample.is_ready()
    wait_for(lambda: sample.arrive("new-queue"), "the queue")
    sample.wait_for_place("new-queue")
    assert consumer.log().count('"consuming"') == 1
    assert consumer.stop() == 0


def test_a_forbidden_exchange_and_a_lost_connection_stop_no_commands(
    managed_broker, migrated_postgresql_url, tmp_path
):
    def find_connection():
        names = {
            each["client_properties"].get("connection_name"): each["name"]
            for each in managed_broker.get("connections")
            if "client_properties" in each
        }
        return names.get(f"{system.name} subscriptions")

    with (
        running_system(managed_broker.node.url, migrated_postgresql_url, tmp_path) as system,
        journeys_of(system) as sample,
    ):
        url = managed_broker.user(read=r"\.(commands|dead|subscriptions|direct|topic)$")
        consumer = sample.consume(AMQP_URL=url)
        consumer.wait_for_log(CANNOT_BIND)
        assert "ACCESS_REFUSED" in consumer.log()
        sample.apply_a_command()
        assert sample.is_ready()
        rights = dict.fromkeys(("configure", "write", "read"), ".*")
        managed_broker.put(f"permissions/%2F/{urlsplit(url).username}", rights)
        wait_for(lambda: sample.arrive("allowed"), "the binding")
        sample.wait_for_place("allowed")

        wait_for(find_connection, "the connection")
        managed_broker.put(f"connections/{quote(find_connection())}", {}, method="DELETE")
        consumer.wait_for_log("cannot read the queue of subscriptions")
        sample.arrive("reconnected")
        sample.apply_a_command()
        assert sample.is_ready()
        sample.wait_for_place("reconnected")
        assert consumer.log().count('"consuming"') == 1
        assert consumer.stop() == 0


def test_a_locked_row_delays_only_the_events_of_its_aggregate(sample):
    sample.declare_and_bind_queue()
    sample.arrive("a")
    sample.consume(AMQP_URL=with_short_lock_waits(sample.system.amqp_url))
    sample.wait_for_place("a")
    with sample.system.locked_row(TABLE, "1"):
        sample.arrive("b")
        sample.arrive("c")
        sample.arrive("other", journey=2)
        sample.wait_for_place("other", journey=2)
        sample.apply_a_command()
        assert sample.places() == ["a"]
    sample.arrive("d")
    sample.wait_for_place("d")
    assert sample.places() == ["a", "b", "c", "d"]


def test_a_locked_table_of_the_events_is_no_outage_and_no_busy_loop(sample):
    sample.declare_and_bind_queue()
    sample.arrive("a")
    consumer = sample.consume(AMQP_URL=with_short_lock_waits(sample.system.amqp_url))
    sample.wait_for_place("a")
    with sample.system.locked(TABLE):
        sample.arrive("b")
        sample.arrive("c")
        consumer.wait_for_log("a table is locked")
        sample.apply_a_command()
        cpu_seconds_before = cpu_seconds(consumer)
        hold(2.5, always=sample.is_ready)
        assert cpu_seconds(consumer) - cpu_seconds_before < 1
    sample.wait_for_place("c")
    assert sample.places() == ["a", "b", "c"]


def test_an_outage_fails_no_event_and_leaves_large_ones_with_the_broker(sample):
    sample.declare_and_bind_queue()
    sample.arrive("first")
    consumer = sample.consume()
    sample.wait_for_place("first")
    places = [str(number) for number in range(120)]
    megabytes_before = resident_megabytes(consumer)
    with sample.system.only_reading():
        sample.arrive("held")
        wait_for(lambda: not sample.is_ready(), "the outage")
        for place in places:
            sample.publish({"journey": 1, "place": place, "padding": "x" * 500_000})
        hold(1, always=lambda: resident_megabytes(consumer) - megabytes_before < 35)
    sample.wait_for_place(places[-1])

    assert sample.places() == ["first", "held", *places]
    assert sample.system.count("dead_letters") == 0
    wait_for(sample.is_ready, "readiness")
