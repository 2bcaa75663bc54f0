"""A relay waits for the bindings of a new exchange, and reports the events that no queue takes."""

import json
import re
import shlex
from contextlib import closing
from signal import SIGKILL
from subprocess import CalledProcessError

import pika
import pytest

from tests.support.doctor import with_code
from tests.support.foreign import Subscriber, create, parameters_without_heartbeat, update
from tests.support.health import get
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port

NO_QUEUE = "no queue takes this event"


@pytest.fixture
def channel(amqp_url):
    with pika.BlockingConnection(parameters_without_heartbeat(amqp_url)) as connection:
        yield connection.channel()


def publish(system, *commands):
    """Send commands, and wait until the relay has published their events."""
    expected = system.count("inbox") + len(commands)
    system.sender().send_at_once(commands)
    wait_for(lambda: system.count("inbox") == expected, "the commands")
    wait_for(lambda: system.count("outbox") == 0, "their events")


def missed(system, **settings):
    """Return the doctor's finding about missed events, or None."""
    try:
        output = system.call("doctor", "--json", **settings)
    except CalledProcessError as error:  # Another finding may be wrong.
        output = error.stdout
    findings = json.loads(output)["findings"]
    return next(iter(with_code(findings, "events-missed")), None)


def follow_advice(system, finding, **settings):
    (options,) = re.findall(r"`.*? republish (.*?)`", finding["way_out"])
    system.call("republish", *shlex.split(options), "--yes", **settings)
    wait_for(lambda: system.count("outbox") == 0, "the republished events")


def causes(messages):
    return {message.headers["causation-id"] for message in messages}


@pytest.mark.parametrize("creator", ["relay", "consume", "declare"])
def test_a_relay_waits_for_bindings_whoever_has_created_the_exchange(system, channel, creator):
    system.start("consume")
    command = create()
    system.sender().send([command])
    wait_for(lambda: system.count("outbox"), "the event")
    system.stop("consume")
    channel.exchange_delete(system.exchange)
    if creator == "declare":
        system.call("declare")
    else:
        process = system.start(creator)
        process.wait_for_log("relaying" if creator == "relay" else "consuming")
        process.signal(SIGKILL)
    # The start of a process may take longer than the wait on a busy machine.
    assert system.count("outbox_exchanges") == 1
    system.execute("UPDATE outbox_exchanges SET missing_at = now() + interval '1 s'")

    system.start("relay").wait_for_log("relaying")
    hold(1, always=lambda: system.count("outbox") == 1)  # a slow subscriber
    subscriber = system.subscriber()
    wait_for(lambda: causes(subscriber.all()) == {command.command_id}, "the event")


def test_an_idle_relay_waits_when_another_process_creates_the_exchange(system, channel):
    system.work()
    publish(system, create())
    channel.exchange_delete(system.exchange)
    system.call("declare")
    system.execute("UPDATE outbox_exchanges SET missing_at = now() + interval '1 s'")
    hold(0.5, always=lambda: system.count("outbox") == 0)

    command = create()
    system.sender().send([command])
    wait_for(lambda: system.count("inbox") == 2, "the command")
    hold(1, always=lambda: system.count("outbox") == 1)
    subscriber = system.subscriber()
    wait_for(lambda: causes(subscriber.all()) == {command.command_id}, "the event")


def test_the_doctors_advice_sends_missed_events_again(either_system):
    system = either_system
    relay = system.start("relay")
    system.start("consume")
    publish(system, create(), create())  # Nobody has subscribed yet.
    with closing(Subscriber(system.amqp_url, system.exchange)):
        publish(system, create())
    assert missed(system) is None
    levels = [json.loads(line)["level"] for line in relay.log().splitlines() if NO_QUEUE in line]
    assert levels == ["warning"]

    # These wait in the outbox, and meet a relay that has never seen a subscriber.
    system.stop("relay")
    lost = [create(), create(), create()]
    system.sender().send(lost)
    wait_for(lambda: system.count("outbox") == len(lost), "the events")
    hold(2, always=lambda: system.count("outbox"))
    port = find_free_port()
    system.start("relay", HTTP_PORT=str(port))
    wait_for(lambda: system.count("outbox") == 0, "the returned events")
    finding = missed(system)
    assert "has returned 3 events" in finding["sentence"]
    assert "--until" not in finding["way_out"]
    assert re.search(r'component_missed_events{.*since="2.*until=""} 3', get(port, "/metrics")[1])

    follow_advice(system, finding)  # too early
    assert "Restore the subscriber's binding" in missed(system)["way_out"]

    subscriber = system.subscriber()
    publish(system, create())
    finding = missed(system)
    assert "--until" in finding["way_out"]
    follow_advice(system, finding)
    republished = [each for each in subscriber.all() if each.headers.get("republished")]
    assert causes(republished) >= {command.command_id for command in lost}
    assert missed(system) is None


def test_a_subscriber_that_has_left_for_good_is_dismissed(system):
    system.work()
    for _ in range(2):  # The second loss is reported like the first.
        with closing(Subscriber(system.amqp_url, system.exchange)):
            publish(system, create())
        publish(system, create())
        assert "Dismissed 1 returned event." in system.call("republish", "--dismiss", "--yes")
        publish(system, create())
        assert system.count("outbox_routes") == 0


def test_on_a_direct_exchange_only_types_that_had_a_queue_are_missed(system, channel):
    settings = {"DECLARE_EVENT_EXCHANGE": "false"}
    channel.exchange_delete(system.exchange)
    channel.exchange_declare(system.exchange, "direct")
    queue = channel.queue_declare("", exclusive=True).method.queue
    channel.queue_bind(queue, system.exchange, "thing.Created")
    system.work(**settings)
    first = create()
    publish(system, first, update(first.body["thing_id"], "nobody wants this"))
    assert missed(system, **settings) is None

    channel.queue_unbind(queue, system.exchange, "thing.Created")
    publish(system, create(), update(first.body["thing_id"], "nor this"))
    finding = missed(system, **settings)
    assert "1 event of thing.Created" in finding["sentence"]
    channel.queue_bind(queue, system.exchange, "thing.Created")
    follow_advice(system, finding, **settings)
    assert missed(system, **settings) is None


def test_events_go_to_one_queue_if_it_exists(system):
    other = system.subscriber()
    system.work()
    commands = [create() for _ in range(450)]  # more than two pages
    publish(system, *commands)
    late = system.replies()
    with pytest.raises(CalledProcessError) as refusal:
        system.call("republish", "--since", "1h", "--to", f"{system.name}.missing", "--yes")
    assert "There is no queue" in refusal.value.stderr

    system.call("republish", "--since", "1h", "--to", late.queue, "--yes")
    wait_for(lambda: late.distinct() == len(commands), "the events")
    assert len(other.all()) == len(commands)
