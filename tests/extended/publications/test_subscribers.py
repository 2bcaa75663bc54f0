"""Subscribers and callers get exactly what was given, with the libraries that they use."""

import asyncio
import json
from time import time
from uuid import UUID

import aio_pika
import kombu
import pika
import pytest

from tests.sample import with_callers
from tests.support.foreign import create
from tests.support.waiting import hold, wait_for

BODY = {"name": "Žofie", "large": 2**70, "rate": 0.1, "parts": [None, True, {}]}
HEADERS = {"kind": "gauge", "n": 2**40, "rate": 1.5, "none": None, "deep": {"list": [-1, False]}}
PROPERTIES = {
    "type": "Booked",
    "message_id": "m-1",
    "correlation_id": "c-1",
    "content_type": "application/x-own",
    "content_encoding": "binary",
    "reply_to": "answers",
    "expiration": "600000",
    "priority": 0,
}
RAW = b"\xff\0<a/>"


@pytest.fixture
def sent(bus):
    """The queue has one publication with all defaults, and one with none."""
    bus.declare(kind="topic")
    bus.start("consume")
    bus.start("relay")
    with_defaults = {"routing_key": "a.b", "body": BODY}
    without = {"routing_key": "é", "body": RAW.hex(), "headers": HEADERS, **PROPERTIES}
    bus.publish(with_defaults, without, correlation_id="of the command")
    wait_for(lambda: bus.system.waiting(bus.name()) == 2, "both publications")
    return bus


def test_kombu_gets_what_was_given(sent):
    with kombu.Connection(sent.system.amqp_url.replace("%2F", "/")) as connection:
        queue = kombu.Queue(sent.name(), no_declare=True)(connection.default_channel)
        first, second = queue.get(no_ack=True), queue.get(no_ack=True)
    assert (first.payload, first.headers, first.delivery_info["routing_key"]) == (BODY, {}, "a.b")
    assert UUID(first.properties.pop("message_id"))
    assert abs(first.properties.pop("timestamp") - time()) < 60
    always = {"delivery_mode": 2, "app_id": sent.system.name}
    assert first.properties == always | {
        "content_type": "application/json",
        "correlation_id": "of the command",
        "application_headers": {},
    }
    assert (second.body, second.delivery_info["routing_key"]) == (RAW, "é")
    del second.properties["timestamp"]
    assert second.properties == always | PROPERTIES | {"application_headers": HEADERS}


def test_aio_pika_gets_what_was_given(sent):
    async def receive():
        async with await aio_pika.connect(sent.system.amqp_url) as connection:
            queue = await (await connection.channel()).get_queue(sent.name())
            return [await queue.get(no_ack=True) for _ in range(2)]

    first, second = asyncio.run(receive())
    assert (json.loads(first.body), first.headers, first.routing_key) == (BODY, {}, "a.b")
    assert (first.content_type, first.content_encoding) == ("application/json", None)
    assert (second.body, second.headers, second.routing_key) == (RAW, HEADERS, "é")
    in_seconds = {"expiration": 600.0}
    assert {name: getattr(second, name) for name in PROPERTIES} == PROPERTIES | in_seconds


@pytest.fixture
def channel(bus):
    """A caller's channel. The component reads its calls."""
    bus.declare(kind="fanout")
    with bus.channel() as channel:
        channel.queue_declare(bus.name("calls"), durable=True)
        for role in ("consume", "relay"):
            bus.start(role, AGGREGATES=with_callers.__name__)
        yield channel


def call(bus, channel, reply_to, body=b"[]", **properties):
    given = pika.BasicProperties(reply_to=reply_to, **properties)
    channel.basic_publish("", bus.name("calls"), body, given)


def listen(channel, queue):
    answers = []
    channel.basic_consume(queue, lambda _, __, *message: answers.append(message), auto_ack=True)

    def wait():
        wait_for(lambda: channel.connection.process_data_events() or answers, "the answer")
        return answers.pop()

    return wait


def test_callers_get_their_answers_whatever_the_others_name(bus, channel):
    system = bus.system
    full = system.full_queue()
    own_queues = [system.queue, f"{system.queue}.dead", f"{system.name}.subscriptions"]
    own_queues.append(bus.name("calls"))
    for queue in ("gone", "amq.rabbitmq.reply-to.nonsense", full, full, full, *own_queues):
        call(bus, channel, queue, json.dumps(create().body), type="thing.Create")
    private = channel.queue_declare("", exclusive=True).method.queue
    for queue in (private, "amq.rabbitmq.reply-to"):
        wait_for_answer = listen(channel, queue)
        call(bus, channel, queue, b'{"n": 1}', correlation_id=f"for {queue}")
        properties, body = wait_for_answer()
        assert (properties.correlation_id, body) == (f"for {queue}", b'{"n":1}')

    wait_for(lambda: not system.count("outbox_publications"), "the relay")
    assert system.count("dead_letters", "reason LIKE '%this component reads%'") == len(own_queues)
    assert system.count("dead_letters", "reason LIKE '%queue has refused%'") >= 1
    assert system.query("SELECT DISTINCT kind FROM dead_letters") == [("unsendable",)]
    assert system.query("SELECT type, count(*) FROM inbox GROUP BY 1") == [("gauge.Publish", 11)]


def test_a_subscription_to_every_event_does_not_hear_our_publications(bus, channel):
    system = bus.system
    wait_for(lambda: system.has_consumer(f"{system.name}.subscriptions"), "the subscription")
    for _ in range(10):
        channel.basic_publish(bus.name(), "", b"{}")
    wait_for(lambda: system.waiting(bus.name()) >= 20, "the requests and their echoes")
    hold(1, lambda: system.count("inbox") == 10)
