"""A call to another system must not rely on a commit that is not real yet."""

import logging
import socket
from contextlib import closing, suppress
from logging.handlers import SysLogHandler

import pytest
from sqlalchemy import event

from tests.support.callbacks import Account, Consumer
from tests.support.databases import on_both


class Peer:
    """Another system, which has received what it can read."""

    def __init__(self, server):
        self.address = server.getsockname()
        self._server = server

    def call(self):
        with socket.create_connection(self.address) as client:
            client.sendall(b"GET / HTTP/1.0\r\n\r\n")

    def received(self):
        connection, _ = self._server.accept()
        with connection:
            return connection.recv(1000)


@pytest.fixture
def peer():
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(10)
        yield Peer(server)


@on_both
def test_a_call_after_a_commit_is_refused_also_if_the_error_is_caught(consume, credit, peer):
    def callback(*_):
        credit()
        with suppress(Exception):
            peer.call()

    consumer = consume(callback, auto_ack=True)
    assert consumer.run() == ["failed"]
    assert (consumer.balance(), peer.received()) == (10, b"")
    for words in (f"port {peer.address[1]}", "`on_commit`", "`after_commit`", "`early_calls=True`"):
        assert words in consumer.reason()


@pytest.mark.parametrize("way", ["before", "after a read", "in a hook", "allowed"])
def test_other_calls_pass(consume, sessions, peer, way):
    def callback(*_):
        with sessions.begin() as session:
            session.get(Account, 1).balance += way != "after a read"
            if way == "before":
                session.flush()
                peer.call()
            elif way == "in a hook":
                event.listen(session, "after_commit", lambda _: peer.call())
        if way in ("after a read", "allowed"):
            peer.call()

    assert consume(callback, auto_ack=True, early_calls=way == "allowed").run() == ["applied"]
    assert peer.received().startswith(b"GET")


def test_logging_and_datagrams_are_spared(consume, credit, peer):
    logger = logging.Logger("application")

    def callback(*_):
        credit()
        logger.warning("booked")
        with socket.socket(type=socket.SOCK_DGRAM) as statistics:
            statistics.connect(peer.address)
            statistics.send(b"bookings:1|c")

    with closing(SysLogHandler(peer.address, socktype=socket.SOCK_STREAM)) as handler:
        logger.addHandler(handler)
        assert consume(callback, auto_ack=True).run() == ["applied"]
    assert b"booked" in peer.received()


@pytest.mark.parametrize(("names_database", "status"), [(True, "failed"), (False, "applied")])
def test_a_service_with_a_database_has_the_same_rule(
    database, sessions, peer, names_database, status
):
    def body(handler):
        handler.session.get(Account, 1).balance += 1
        handler.session.commit()
        peer.call()

    consumer = Consumer(database, source=sessions if names_database else None)
    assert consumer.run(body) == [status]
    assert bool(peer.received()) != names_database
