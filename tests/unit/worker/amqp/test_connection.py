"""Deliveries arrive as they were sent, wherever the network cuts their bytes."""

from random import Random

import pika
import pytest
from pika import BasicProperties
from pika.channel import Channel
from pika.frame import Body, Header, Heartbeat, Method
from pika.spec import Basic

from worker.amqp.connection import BufferedConnection
from worker.amqp.pika_patches import patch_pika_to_tolerate_bad_headers

LOOKS_LIKE_A_FRAME = Method(1, Basic.Deliver("tag", 99, False, "", "q")).marshal()
BODIES = [b"{}", b"", LOOKS_LIKE_A_FRAME, b"x" * 700, b"\xce"]


class Unconnected(BufferedConnection):
    def _adapter_connect_stream(self) -> None: ...


def frames(tag: int, body: bytes, channel: int) -> list[bytes]:
    method = Basic.Deliver("tag", tag, tag % 2 == 0, "", "q")
    properties = BasicProperties(type=f"t{tag}", headers={"n": tag})
    parts = (Body(channel, body[at : at + 300]) for at in range(0, len(body), 300))
    whole = Method(channel, method), Header(channel, len(body), properties), *parts
    return [frame.marshal() for frame in whole]


@pytest.mark.parametrize("most", [1, 7, 100, 1000, 100_000])
def test_deliveries_arrive_whole_and_in_order_in_pieces_of_any_size(most):
    patch_pika_to_tolerate_bad_headers()
    connection, heard, source = Unconnected(pika.ConnectionParameters()), [], Random(most)
    connection._set_connection_state(connection.CONNECTION_OPEN)

    def hear(channel, method, properties, body) -> None:
        facts = method.delivery_tag, method.redelivered, properties.type, properties.headers
        heard.append((channel.channel_number, *facts, body))

    for number in (1, 2):
        channel = connection._channels[number] = Channel(connection, number, lambda _: None)
        channel._set_state(channel.OPEN)
        channel._consumers["tag"] = hear
    sent = [(1 + tag % 2, tag, source.choice(BODIES)) for tag in range(60)]
    stream = b""
    for number, tag, body in sent:
        some = frames(tag, body, number)
        if tag % 5 == 0:
            some.insert(source.randrange(len(some)), Heartbeat().marshal())
        stream += b"".join(some)
    at = 0
    while at < len(stream):
        size = source.randint(1, most)
        connection._on_data_available(stream[at : at + size])
        at += size
    connection.ioloop.close()
    assert heard == [(n, tag, tag % 2 == 0, f"t{tag}", {"n": tag}, body) for n, tag, body in sent]
    assert connection.bytes_received == len(stream)
