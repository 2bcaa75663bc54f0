"""One connection to the broker, served by the one thread that owns it."""

import socket
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from time import monotonic
from typing import Any

from pika.adapters.select_connection import IOLoop
from pika.channel import Channel
from pika.exceptions import NoFreeChannels

from worker.amqp.connection import Connection
from worker.amqp.url import CONNECT_TIMEOUT, parameters, reachable, unavailable
from worker.runtime.exceptions import BrokerUnavailable

# Seconds for an answer on a connection beside another, whose work waits meanwhile.
GUEST_TIMEOUT = 2.0
TURN = 0.5  # seconds between two signs of life while an answer is waited for
GOODBYE = 5.0  # seconds that the broker has to say it
UNREAD = 2**22  # bytes of the socket that are looked at, at most


class Broker(AbstractContextManager["Broker"]):
    """An open connection. Call `step` at least every few seconds, to keep it alive.

    Every method raises `BrokerUnavailable` once the connection or one of its channels is lost. Then
    open a new one: delivery tags and confirms of a lost connection mean nothing.
    """

    def __init__(
        self,
        url: str,
        name: str,
        heartbeat: int,
        *,
        beside: "Broker | None" = None,
        alive: Callable[[], None] = lambda: None,  # who waits for a person is ended by a signal
    ) -> None:
        """Connect. `url` may name several nodes; RabbitMQ's management pages show the `name`.

        `beside`: another connection to the same node, whose `step` serves this one too. Then this
        does not wait: `is_open` tells when the connection can be used, `lost` that it has failed.
        `alive` is called repeatedly while we wait for an answer. What it raises ends the wait.
        """
        self.lost: BrokerUnavailable | None = None
        self._alive: Callable[[], None] = beside._alive if beside else alive
        self._is_guest = beside is not None
        self._timeout = GUEST_TIMEOUT if beside else 2 * CONNECT_TIMEOUT
        # The file with the URL may be wrong, or the loop may get no descriptor or loopback device.
        try:
            self.node = reachable(url)
            self._connection = Connection(
                parameters(self.node, name, heartbeat),
                on_open_error_callback=self._on_closed,
                on_close_callback=self._on_closed,
                custom_ioloop=beside and beside._loop,
            )
        except (ValueError, OSError) as error:
            raise BrokerUnavailable(str(error)) from error
        self._loop: IOLoop = self._connection.ioloop
        # All connections that this loop serves; each leaves when it is closed.
        self._served: list[Connection] = beside._served if beside else []
        self._served.append(self._connection)
        if beside is None:
            self._loop.activate_poller()
            with self.unless_ready():
                self._await(lambda: self.is_open, "the connection")

    def __exit__(self, *error: object) -> None:
        self.close()

    @contextmanager
    def unless_ready(self) -> Iterator[None]:
        """Close the connection when the block, which makes it ready for use, fails."""
        try:
            yield
        except BaseException:
            self.close()
            raise

    @property
    def user(self) -> str | None:
        """Return the user that we log in as. The broker accepts no other one in `user_id`."""
        return getattr(self._connection.params.credentials, "username", None)

    @property
    def is_open(self) -> bool:
        return bool(self._connection.is_open)

    @property
    def version(self) -> str:
        return str((self._connection.server_properties or {}).get("version", "unknown"))

    @property
    def blocked(self) -> bool:
        """Tell whether the broker has blocked one of the connections that we serve."""
        return any(connection.blocked for connection in list(self._served))

    @property
    def heard(self) -> float:
        """Return when data last came from the broker, by `monotonic`."""
        return self._connection.heard

    def unread(self, consumer_tag: str) -> int:
        """Return how many deliveries have arrived unread; 0 with TLS. Any thread may ask."""
        transport: Any = self._connection._transport
        with suppress(AttributeError, OSError, ValueError):  # it is closed, empty, or encrypted
            arrived: bytes = transport._sock.recv(UNREAD, socket.MSG_PEEK | socket.MSG_DONTWAIT)
            return arrived.count(consumer_tag.encode())  # each delivery names its consumer
        return 0

    def step(self, timeout: float = 0.0) -> None:
        """Serve the connection until something happened, at most `timeout` seconds."""
        if not self.lost:
            self._turn(timeout)
        if self.lost:
            raise self.lost

    def _turn(self, timeout: float) -> None:
        for connection in self._served:
            connection.flush()
        timer = self._loop.call_later(timeout, lambda: None)
        self._loop.poll()
        self._loop.process_timeouts()
        self._loop.remove_timeout(timer)

    def flush(self) -> None:
        """Hand over what was published, without waiting for the next `step`."""
        self._connection.flush()

    def watch(self, fileno: int, on_readable: Callable[[], None]) -> None:
        """From now on, also end a `step` when this descriptor is readable, and call back."""
        self._loop.add_handler(fileno, lambda *_: on_readable(), IOLoop.READ)

    def unwatch(self, fileno: int) -> None:
        """Undo `watch`. The descriptor must still be open."""
        self._loop.remove_handler(fileno)

    def channel(self, on_close: Callable[[BrokerUnavailable], None] | None = None) -> Channel:
        """Open a channel. Without `on_close`, its end takes the whole connection with it."""
        opened: list[Channel] = []
        channel = self.open_channel(opened.append, on_close or self.lose)
        self._await(lambda: opened, "a channel")
        return channel

    def open_channel(
        self, on_open: Callable[[Channel], None], on_close: Callable[[BrokerUnavailable], None]
    ) -> Channel:
        """Begin to open a channel. `on_close` is called when it, or the connection, ends."""
        try:
            channel = self._connection.channel(on_open_callback=on_open)
        except NoFreeChannels as error:
            most = self._connection.params.channel_max
            raise BrokerUnavailable(f"a connection may have {most} channels: too few") from error
        channel.add_on_close_callback(lambda _, reason: on_close(unavailable(reason)))
        return channel

    def call(self, method: Callable[..., Any], **arguments: Any) -> Any:
        answers: list[Any] = []
        method(**arguments, callback=answers.append)
        self._await(lambda: answers, method.__name__)
        return answers[0].method

    def attempt(
        self, method: str, *, before: Callable[[Channel], None] | None = None, **arguments: Any
    ) -> Any:
        """Call a method of a new channel, and return the answer's method.

        If the broker refuses, only this channel is lost. Raises `BrokerUnavailable` then, with the
        broker's `code`. `before` is called with the channel first.
        """
        done: list[Any] = []
        refused: list[BrokerUnavailable] = []
        channel = self.channel(refused.append)
        if before:
            before(channel)
        getattr(channel, method)(**arguments, callback=done.append)
        self._await(lambda: done or refused, method)
        if refused:
            raise refused[0]
        channel.close()
        return done[0].method

    def lose(self, error: BrokerUnavailable) -> None:
        """Give this connection up: from the next `step` on, everything raises the error."""
        self.lost = self.lost or error

    def close(self) -> None:
        """Send what is buffered, and close the connection, unless it is lost already."""
        if self._connection.is_open:
            self._connection.close()
        elif not (self._connection.is_closing or self._connection.is_closed):
            # pika cannot end a connection that it is only opening. So we end it when it is open;
            # the owner of the loop waits a moment for that.
            self._connection.add_on_open_callback(lambda connection: connection.close())
        if self._is_guest:
            return  # who owns the loop waits for the goodbyes of all whom it serves
        try:
            deadline = monotonic() + GOODBYE
            while self._served and monotonic() < deadline:
                self._turn(TURN)
                self._alive()
        finally:
            for connection in list(self._served):  # whose goodbye was not answered
                connection._terminate_stream(BrokerUnavailable("no goodbye"))
            self._turn(0)
            self._loop.deactivate_poller()
            self._loop.close()

    def break_off(self) -> None:
        """Send what is buffered, and drop the connection without a goodbye.

        RabbitMQ then takes back what we hold before it activates the next consumer. After a goodbye
        it does so the other way round, and later commands would overtake ours.
        """
        with suppress(BrokerUnavailable):
            self.step()
        if self._connection.is_open:
            self._connection._terminate_stream(BrokerUnavailable("we have left"))
            self._turn(0)

    def _await(self, condition: Callable[[], object], what: str) -> None:
        deadline = monotonic() + self._timeout
        while not condition():
            if monotonic() > deadline:
                raise BrokerUnavailable(f"the broker does not answer: no {what}")
            self._alive()
            self.step(TURN)

    def _on_closed(self, connection: Connection, reason: object) -> None:
        if connection in self._served:
            self._served.remove(connection)
        self.lose(unavailable(reason))


from worker.amqp.connection import CHUNK as CHUNK  # noqa  TEMPORARY
from worker.amqp.connection import Connection as Connection  # noqa  TEMPORARY
