"""`python -m benchmarks.proxy HOST PORT SECONDS`: a TCP proxy on loopback that adds a delay.

It prints its port, answers each line of its input with the number of round trips so far, and ends
when its input does. Only what the server says is delayed, by the whole time. Clients cannot tell
that from half the time in each direction, and it takes half the timers.
"""

import os
import select
import socket
import sys
from collections import deque
from dataclasses import dataclass, field
from functools import partial
from selectors import EVENT_READ, EVENT_WRITE, DefaultSelector
from time import monotonic

CHUNK_BYTES = 65_536


@dataclass
class End:
    """One socket of a connection, and the bytes that it has had no room for."""

    socket: socket.socket
    unsent: bytearray = field(default_factory=bytearray)
    is_closing: bool = False

    @property
    def is_closed(self) -> bool:
        return self.socket.fileno() < 0


@dataclass
class Connection:
    client: End
    server: End
    awaits_answer: bool = False


class Proxy:
    """A round trip begins when a client speaks first, or after it has heard from the server."""

    def __init__(self, server_address: tuple[str, int], delay_seconds: float) -> None:
        self._server_address = server_address
        self._delay_seconds = delay_seconds
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._selector = DefaultSelector()
        self._answers: deque[tuple[float, Connection, bytes]] = deque()
        self._round_trip_count = 0
        self._has_input = True

    def run(self) -> None:
        self._selector.register(self._listener, EVENT_READ, self._accept)
        self._selector.register(sys.stdin, EVENT_READ, self._print_count)
        print(self._listener.getsockname()[1], flush=True)
        while self._has_input:
            timeout = max(0, self._answers[0][0] - monotonic()) if self._answers else None
            # epoll rounds its timeout up to a millisecond, and `select` does not.
            if select.select([self._selector], [], [], timeout)[0]:
                for key, events in self._selector.select(0):
                    key.data(events)
            while self._answers and self._answers[0][0] <= monotonic():
                _, connection, chunk = self._answers.popleft()
                connection.awaits_answer = False
                self._pass_on(connection.client, chunk)

    def _print_count(self, _events: int) -> None:
        self._has_input = bool(os.read(sys.stdin.fileno(), CHUNK_BYTES))
        if self._has_input:
            print(self._round_trip_count, flush=True)

    def _accept(self, _events: int) -> None:
        client, _ = self._listener.accept()
        server = socket.create_connection(self._server_address)
        connection = Connection(End(client), End(server))
        for end in (connection.client, connection.server):
            end.socket.setblocking(False)
            end.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._selector.register(end.socket, EVENT_READ, partial(self._serve, connection, end))

    def _serve(self, connection: Connection, end: End, events: int) -> None:
        if events & EVENT_WRITE:
            self._flush(end)
        if end.is_closed or not events & EVENT_READ:
            return
        chunk = self._receive(end)
        if end is connection.server:
            self._answers.append((monotonic() + self._delay_seconds, connection, chunk))
            return
        if chunk and not connection.awaits_answer:
            connection.awaits_answer = True
            self._round_trip_count += 1
        self._pass_on(connection.server, chunk)

    def _receive(self, end: End) -> bytes:
        try:
            chunk = end.socket.recv(CHUNK_BYTES)
        except ConnectionError:
            chunk = b""
        if not chunk:
            self._close(end)
        return chunk

    def _pass_on(self, end: End, chunk: bytes) -> None:
        """Send a chunk. An empty one means that the other side has closed."""
        end.unsent += chunk
        end.is_closing = not chunk
        self._flush(end)

    def _flush(self, end: End) -> None:
        if end.is_closed:
            return
        try:
            del end.unsent[: end.socket.send(end.unsent)]
        except BlockingIOError:
            pass
        except ConnectionError:
            # The next read finds the connection closed.
            end.unsent.clear()
        key = self._selector.get_key(end.socket)
        events = EVENT_READ | EVENT_WRITE if end.unsent else EVENT_READ
        if end.is_closing and not end.unsent:
            self._close(end)
        elif events != key.events:
            self._selector.modify(end.socket, events, key.data)

    def _close(self, end: End) -> None:
        self._selector.unregister(end.socket)
        end.socket.close()


if __name__ == "__main__":
    host, port, seconds = sys.argv[1:]
    Proxy((host, int(port)), float(seconds)).run()
