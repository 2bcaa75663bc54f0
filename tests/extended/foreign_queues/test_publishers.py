"""The functions of the page on subscriptions read what real libraries send by default."""

import asyncio
import gzip
import json

import aio_pika
import celery
import kombu
import pytest

from tests.extended.foreign_queues import listings
from tests.support.foreign_queues import owner_of
from tests.support.waiting import wait_for

SECRET = "Zoltan-the-customer"


@pytest.fixture
def queues(system):
    names = ("kombu.payments", "aio-pika.payments", "celery", *listings.FORMATS)
    queues = {name.partition(".")[0]: f"{system.name}-{name}" for name in names}
    yield queues
    for queue in queues.values():
        system.delete_queue(queue)


def send_by_kombu(url, name, order_id):
    with kombu.Connection(url) as connection:
        body = {"order_id": order_id, "name": SECRET}
        connection.Producer().publish(body, routing_key=name, declare=[kombu.Queue(name)])


async def send_by_aio_pika(url, name, order_id):
    async with await aio_pika.connect(url) as connection:
        channel = await connection.channel()
        await channel.declare_queue(name, durable=True)
        body = json.dumps({"order_id": order_id, "name": SECRET}).encode()
        await channel.default_exchange.publish(aio_pika.Message(body), name)


def send_by_celery(url, name, task, order_id, **options):
    with (
        celery.Celery(broker=url, set_as_current=False) as app,
        app.connection_for_write() as connection,
    ):
        arguments = {"order_id": order_id, "name": SECRET}
        app.send_task(task, kwargs=arguments, queue=name, connection=connection, **options)


def test_each_publisher_and_format_is_read_and_no_body_is_logged(system, queues):
    url = system.amqp_url
    for order_id in (1, 1, SECRET):
        send_by_kombu(url, queues["kombu"], order_id)
    for order_id in (2, SECRET):
        asyncio.run(send_by_aio_pika(url, queues["aio-pika"], order_id))
    for task in ("shop.pay", "shop.unknown"):
        send_by_celery(url, queues["celery"], task, 3)
    bodies = {
        "xml": ['<payment order="4"/>', f'<payment order="{SECRET}"/>'],
        "gzip": [gzip.compress(b'{"order_id": 5}'), SECRET],
        "array": ['[{"order_id": 6, "cents": 7}, {"order_id": 6, "cents": 8}]', f'["{SECRET}"]'],
    }
    with owner_of(system) as owner:
        for name, good_and_bad in bodies.items():
            owner.declare({}, queues[name])
            for body in good_and_bad:
                owner.channel.basic_publish("", queues[name], body)
        consumer = owner.consume(AGGREGATES=listings.__name__, LOG_LEVEL="debug")
        consumer.wait_for_log('"consuming"')
        wait_for(lambda: system.count("dead_letters") == 6, "the bad message of each queue")

        assert consumer.stop() == 0
        paid = ["paid"]
        assert owner.places() == {1: paid * 2, 2: paid, 3: paid, 4: paid, 5: paid, 6: ["7+8"]}
    assert all(SECRET.encode() in body for (body,) in system.query("SELECT body FROM dead_letters"))
    assert "Zoltan" not in consumer.log()


def test_a_task_that_needs_a_celery_worker_is_not_run(system, queues):
    url, queue = system.amqp_url, queues["celery"]
    follower = celery.signature("shop.ship")
    needs = [{"countdown": 3600}, {"expires": 3600}, {"link": follower}, {"chain": [follower]}]
    for options in needs:
        send_by_celery(url, queue, "shop.pay", 1, **options)
    send_by_celery(url, queue, "shop.pay", 2)
    with owner_of(system) as owner:
        owner.consume(AGGREGATES=listings.__name__)
        wait_for(lambda: 2 in owner.places(), "the plain task")
        assert owner.places() == {2: ["paid"]}
    assert system.count("dead_letters") == len(needs)
