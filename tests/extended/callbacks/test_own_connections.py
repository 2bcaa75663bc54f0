"""A callback's own connection, when its publications go to the outbox instead."""

import socket
from contextlib import closing
from functools import partial
from uuid import uuid4

import pika
import pytest

from tests.support.component import settings
from tests.support.old_callbacks import CallbackConsumer
from tests.support.waiting import wait_for
from worker.amqp.wire import VirtualHost
from worker.consumer.call_attendant import CallAttendant


@pytest.fixture
def consume(sqlite):
    return partial(CallbackConsumer, sqlite, database=None, auto_ack=True)


def test_it_is_kept_alive_and_delivers_nothing_inside_a_call(consume, amqp_url):
    deliveries = []
    with closing(pika.BlockingConnection(pika.URLParameters(amqp_url))) as connection:
        channel = connection.channel()
        queue = channel.queue_declare(str(uuid4()), exclusive=True).method.queue
        channel.basic_consume(queue, lambda *delivery: deliveries.append(delivery))
        received_bytes = connection._impl.bytes_received
        with pika.BlockingConnection(pika.URLParameters(amqp_url)) as sender:
            sender.channel().basic_publish("", queue, b"for another consumer")
        consumer = consume(lambda *_: channel.basic_publish("bank", "booked", b"1"))

        def has_read_its_socket():
            consumer.run()
            return connection._impl.bytes_received > received_bytes

        wait_for(has_read_its_socket, "the delivery")
        consumer.run()
    assert not deliveries
    assert set(consumer.bodies()) == {b"1"}


@pytest.mark.parametrize(
    ("host", "port", "is_ours"),
    [
        ("127.0.0.1", 5672, True),
        ("localhost", 5672, True),
        ("127.0.0.1", 5673, False),
        ("127.0.0.2", 5672, False),
    ],
)
def test_only_an_address_of_the_setting_is_that_of_our_broker(host, port, is_ours):
    attendant = CallAttendant(settings(amqp_url="amqp://127.0.0.1"), None, None, None, None)
    assert attendant.has_our_address(VirtualHost("rabbit@broker", "/", host, port)) == is_ours


def test_a_node_whose_name_is_gone_hides_no_other(monkeypatch):
    def resolve(name, port):
        if name == "gone":
            raise socket.gaierror("no such name")
        return [(("127.0.0.1" if name in ("second", "alias") else "127.0.0.2", 0),)]

    monkeypatch.setattr(socket, "getaddrinfo", resolve)
    attendant = CallAttendant(
        settings(amqp_url="amqp://gone,amqp://second"), None, None, None, None
    )
    assert attendant.has_our_address(VirtualHost("rabbit@broker", "/", "alias", 5672))
    with pytest.raises(socket.gaierror):
        attendant.has_our_address(VirtualHost("rabbit@broker", "/", "other", 5672))
