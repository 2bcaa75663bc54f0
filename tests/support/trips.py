"""Proxies that record a process's round trips to PostgreSQL, and what it sends to the broker."""

import re
import socket
from dataclasses import dataclass
from itertools import count
from math import inf

from tests.support.proxy import COMMIT, Proxy

READY_FOR_QUERY = re.compile(rb"Z\0\0\0\x05[ITE]")

_moments = count()  # These order what all proxies see.


@dataclass
class Request:
    """What a client has sent. Only PostgreSQL's answers are recognized."""

    client: socket.socket
    data: bytes
    sent: int
    answered: float = inf


class RecordingProxy(Proxy):
    """Lists the requests of all its clients."""

    def __init__(self, port: int) -> None:
        self.requests: list[Request] = []
        self._latest: dict[socket.socket, Request] = {}
        super().__init__(port)

    def first(self, text: str, after: float) -> Request:
        """Return the first request with this text that was sent after a moment."""
        later = (each for each in self.requests if each.sent > after)
        return next(each for each in later if text.encode() in each.data)

    def commit_of(self, write: Request) -> Request:
        own = (each for each in self.requests if each.client is write.client)
        return next(each for each in own if each.sent > write.sent and COMMIT.search(each.data))

    def trips(self, after: float, until: float) -> int:
        """Count the round trips that have begun and ended between two moments."""
        return sum(after < each.sent and each.answered < until for each in self.requests)

    def _pass_on(self, source: socket.socket, data: bytes) -> None:
        if source in self._clients:
            self._latest[source] = Request(source, data, now())
            self.requests.append(self._latest[source])
        elif READY_FOR_QUERY.search(data):
            self._latest[self._pairs[source]].answered = now()
        super()._pass_on(source, data)


def now() -> int:
    return next(_moments)
