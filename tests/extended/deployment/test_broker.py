"""A connection that cannot even begin, and one that is not answered any more."""

import socket
from contextlib import closing

import pytest
from pika import URLParameters
from pika.adapters.select_connection import _PollerBase

from tests.support.proxy import Proxy
from tests.support.waiting import wait_for
from worker.amqp import broker as broker_module
from worker.amqp import url as url_module
from worker.amqp.broker import Broker
from worker.runtime.exceptions import BrokerUnavailable


def test_where_no_descriptor_is_left_the_broker_cannot_be_used(monkeypatch):
    def pair(poller: object) -> None:
        raise OSError(24, "Too many open files")

    monkeypatch.setattr(_PollerBase, "_get_interrupt_pair", pair)
    with pytest.raises(BrokerUnavailable, match="Too many open files"):
        Broker("amqp://127.0.0.1:1/", "name", 30)


def test_the_largest_message_that_rabbitmq_allows_does_not_cost_the_connection():
    largest = 512 * 2**20
    given = url_module.build_connection_parameters("amqp://127.0.0.1:1/", "name", 30)
    assert getattr(given, "max_inbound_message_body_size", largest) == largest  # from pika 1.5 on


@pytest.mark.server
def test_who_has_a_connection_beside_it_does_not_wait_long_for_that_one(amqp_url, monkeypatch):
    # A connection alone would wait for longer than a test may take.
    monkeypatch.setattr(broker_module, "CONNECT_TIMEOUT_SECONDS", 3600.0)
    port = URLParameters(amqp_url).port
    signs: list[None] = []

    def alive() -> None:
        signs.append(None)

    with closing(Proxy(port)) as proxy, Broker(amqp_url, "main", 60, while_waiting=alive) as main:
        guest = Broker(amqp_url.replace(str(port), str(proxy.port)), "guest", 60, primary=main)

        def is_open() -> bool:
            main.step(0.05)
            return guest.is_open

        wait_for(is_open, "the connection beside")
        proxy.silent()
        signs.clear()
        with pytest.raises(BrokerUnavailable, match="waited for a channel"):
            guest.channel()
        assert len(signs) > 1, "who waits would be taken for hung"
        assert main.channel().is_open
        proxy.down()

        def is_lost() -> object:
            main.step(0.05)
            return guest.lost

        wait_for(is_lost, "its end")


@pytest.mark.server
def test_a_broker_that_answers_no_goodbye_is_let_go_of(amqp_url, monkeypatch):
    monkeypatch.setattr(broker_module, "CLOSE_TIMEOUT_SECONDS", 0.1)
    port = URLParameters(amqp_url).port
    with closing(Proxy(port)) as proxy:
        broker = Broker(amqp_url.replace(str(port), str(proxy.port)), "name", 60)
        proxy.silent()
        broker.close()
        wait_for(lambda: proxy.connections == 0, "the end of the connection")


def test_who_takes_connections_and_says_nothing_does_not_answer(monkeypatch):
    monkeypatch.setattr(url_module, "CONNECT_TIMEOUT_SECONDS", 0.1)
    with socket.create_server(("127.0.0.1", 0)) as mute:
        url = f"amqp://127.0.0.1:{mute.getsockname()[1]}/%2F"
        with pytest.raises(BrokerUnavailable, match=r"^it does not answer$"):
            Broker(url, "name", 30)
