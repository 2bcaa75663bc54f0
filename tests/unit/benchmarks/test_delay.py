"""The proxy that delays PostgreSQL passes on every byte, and counts round trips."""

import random
import socket
from contextlib import contextmanager

import pytest

from benchmarks.delay import delay_to

TIMEOUT_SECONDS = 20


@contextmanager
def connected(delay_seconds=0.001):
    with (
        socket.create_server(("127.0.0.1", 0)) as listener,
        delay_to(*listener.getsockname(), delay_seconds) as delay,
        socket.create_connection(("127.0.0.1", delay.port), TIMEOUT_SECONDS) as client,
    ):
        listener.settimeout(TIMEOUT_SECONDS)
        with listener.accept()[0] as server:
            server.settimeout(TIMEOUT_SECONDS)
            yield delay, client, server


def say(sender, receiver):
    sender.sendall(b"x")
    assert receiver.recv(1) == b"x"


def test_a_round_trip_counts_once_however_many_chunks_it_has():
    with connected() as (delay, client, server):
        for _ in range(3):
            say(client, server)
            say(client, server)
            say(server, client)
            say(server, client)
        assert delay.count_round_trips() == 3


@pytest.mark.parametrize("from_server", [False, True])
def test_more_than_the_sockets_hold_arrives_in_order_before_the_end(from_server):
    content = random.Random(1).randbytes(20_000_000)
    with connected() as (_, client, server):
        sender, receiver = (server, client) if from_server else (client, server)
        sender.sendall(content)
        sender.close()
        with receiver.makefile("rb") as stream:
            is_intact = stream.read() == content
    assert is_intact


def test_an_answer_is_held_back_without_holding_up_the_client():
    with connected(delay_seconds=3600) as (_, client, server):
        server.sendall(b"x")
        say(client, server)
        say(client, server)
        client.setblocking(False)
        with pytest.raises(BlockingIOError):
            client.recv(1)
