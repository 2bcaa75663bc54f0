"""A connection to RabbitMQ, whose I/O loop is polled by the one thread that owns it."""

import socket
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from operator import attrgetter
from time import monotonic
from typing import Any

from pika.adapters.select_connection import IOLoop
from pika.channel import Channel
from pika.exceptions import NoFreeChannels

from worker.amqp.connection import BufferedConnection, translate_pika_error
from worker.amqp.url import (
    CONNECT_TIMEOUT_SECONDS,
    build_connection_parameters,
    choose_reachable_broker_url,
)
from worker.amqp.wire import VirtualHost
from worker.runtime.exceptions import BrokerAlarm, BrokerUnavailable

# Short, because the work of the primary connection waits meanwhile.
SECONDARY_CONNECTION_TIMEOUT_SECONDS = 2.0
BROKER_REPLY_POLL_SECONDS = 0.5
CLOSE_TIMEOUT_SECONDS = 5.0
MAX_SOCKET_PEEK_BYTES = 2**22
# A connection whose large body has to wait still reads so often, or the broker would close it.
WAITING_BODY_READ_INTERVAL_SECONDS = 0.25


class Broker(AbstractContextManager["Broker"]):
    """An open connection to RabbitMQ. Call `step` every few seconds to keep it alive.

    Once the connection or one of its channels is lost, every method raises `BrokerUnavailable`.
    Open a new connection then: the old one's delivery tags and confirms are no longer valid.
    """

    def __init__(
        self,
        url: str,
        name: str,
        heartbeat: int,
        *,
        primary: Broker | None = None,
        while_waiting: Callable[[], None] = lambda: None,
    ) -> None:
        """Open a connection to RabbitMQ, with its own I/O loop or sharing another connection's.

        Args:
            url: The AMQP URL, or the comma-separated URLs of a cluster's nodes.
            name: The connection name that RabbitMQ's management UI shows.
            heartbeat: The AMQP heartbeat in seconds.
            primary: Another connection to the same node, whose I/O loop serves this one too. The
                constructor then returns without waiting: check `is_open` and `lost` later.
            while_waiting: Called during every wait for the broker. It may raise to end the
                wait. Interactive commands need none, because a signal terminates them.
        """
        self.heartbeat = heartbeat
        self.lost: BrokerUnavailable | None = None
        self._while_waiting: Callable[[], None] = while_waiting
        self._reply_timeout_seconds = 2 * CONNECT_TIMEOUT_SECONDS
        # All connections on this I/O loop. Each is removed when it closes.
        self._loop_connections: list[BufferedConnection] = []
        self._is_secondary = primary is not None
        if primary is not None:
            self._while_waiting = primary._while_waiting
            self._reply_timeout_seconds = SECONDARY_CONNECTION_TIMEOUT_SECONDS
            self._loop_connections = primary._loop_connections
        try:
            self.node_url = choose_reachable_broker_url(url)
            self._connection = BufferedConnection(
                build_connection_parameters(self.node_url, name, heartbeat),
                on_open_error_callback=self._on_connection_closed,
                on_close_callback=self._on_connection_closed,
                custom_ioloop=primary and primary._loop,
            )
        except (ValueError, OSError) as error:
            # The URL's file is invalid, or the I/O loop has no file descriptor or loopback device.
            raise BrokerUnavailable(str(error)) from error
        self._loop: IOLoop = self._connection.ioloop
        self._loop_connections.append(self._connection)
        if primary is None:
            self._loop.activate_poller()
            with self.close_on_error():
                self._poll_until(lambda: self.is_open, "the connection")

    def __exit__(self, *error: object) -> None:
        self.close()

    @contextmanager
    def close_on_error(self) -> Iterator[None]:
        """Close the connection if the block raises an exception."""
        try:
            yield
        except BaseException:
            self.close()
            raise

    @property
    def user(self) -> str | None:
        """The login name. The broker accepts no other value in a message's `user_id`."""
        return getattr(self._connection.params.credentials, "username", None)

    @property
    def is_open(self) -> bool:
        """Whether the connection is established and not closing."""
        return bool(self._connection.is_open)

    @property
    def version(self) -> str:
        """The RabbitMQ version of the connected node, or `unknown`."""
        return str((self._connection.server_properties or {}).get("version", "unknown"))

    @property
    def virtual_host(self) -> VirtualHost:
        return VirtualHost.of(self._connection)

    @property
    def blocked(self) -> bool:
        """Whether the broker blocks publishing on any connection of this I/O loop."""
        return self.alarm is not None

    @property
    def alarm(self) -> str | None:
        """The broker's reason for that, such as `low on memory`, or None."""
        alarms = (connection.alarm for connection in list(self._loop_connections))
        return next(filter(None, alarms), None)

    @property
    def last_received_at(self) -> float:
        """The monotonic time at which data last arrived from the broker."""
        return self._connection.last_received_at

    @property
    def is_receiving_new_large_body(self) -> bool:
        """Whether a large body has begun to arrive, and is no redelivery."""
        connection = self._connection
        return connection.large_body_began_at is not None and not connection.is_redelivering

    def count_unread_deliveries(self, consumer_tag: str) -> int:
        """Count the deliveries that wait in the socket's buffer. Thread-safe; always 0 with TLS."""
        transport: Any = self._connection._transport
        with suppress(AttributeError, OSError, ValueError):  # It is closed, empty or encrypted.
            flags = socket.MSG_PEEK | socket.MSG_DONTWAIT
            buffered: bytes = transport._sock.recv(MAX_SOCKET_PEEK_BYTES, flags)
            return buffered.count(consumer_tag.encode())  # Each delivery contains the tag.
        return 0

    def step(self, timeout: float = 0.0) -> None:
        """Send buffered frames and process incoming ones, waiting up to `timeout` seconds."""
        if not self.lost:
            self._run_io_loop_once(timeout)
        if self.lost:
            raise self.lost

    def _run_io_loop_once(self, timeout: float) -> None:
        """Run one iteration of pika's I/O loop, without raising if the connection is lost."""
        for connection in self._loop_connections:
            connection.flush()
        self._receive_large_bodies_in_turn()
        timer = self._loop.call_later(timeout, lambda: None)  # Limits how long `poll` blocks.
        self._loop.poll()
        self._loop.process_timeouts()
        self._loop.remove_timeout(timer)

    def _receive_large_bodies_in_turn(self) -> None:
        """Slow down a large body while another connection has one. Both may not fit into memory."""
        receiving = [each for each in self._loop_connections if each.large_body_began_at]
        receiving.sort(key=attrgetter("large_body_began_at"))
        for connection in receiving:
            others = (each for each in self._loop_connections if each is not connection)
            has_turn = connection is receiving[0] and not any(each.is_full for each in others)
            is_due = monotonic() - connection.last_received_at > WAITING_BODY_READ_INTERVAL_SECONDS
            connection.set_reading(has_turn or is_due)

    def watch_held_bytes(self, count_held_bytes: Callable[[], int]) -> None:
        """Take a function that tells the size of this connection's unacknowledged messages."""
        self._connection.watch_held_bytes(count_held_bytes)

    def flush(self) -> None:
        """Write as many buffered frames as the socket takes now. The next `step` reports a loss.

        pika writes only in its I/O loop. So this may run callbacks, and no callback may call it.
        """
        self._run_io_loop_once(0)

    def watch(self, fileno: int, on_readable: Callable[[], None]) -> None:
        """Register a file descriptor with the I/O loop, and a callback for when it is readable."""
        self._loop.add_handler(fileno, lambda *_: on_readable(), IOLoop.READ)

    def unwatch(self, fileno: int) -> None:
        """Remove a file descriptor from the I/O loop. It must still be open."""
        self._loop.remove_handler(fileno)

    def channel(self, on_close: Callable[[BrokerUnavailable], None] | None = None) -> Channel:
        """Open a channel and wait for it. Without `on_close`, its closing fails the connection."""
        opened: list[Channel] = []
        channel = self.open_channel(opened.append, on_close or self.mark_failed)
        self._poll_until(lambda: opened, "a channel")
        return channel

    def open_channel(
        self, on_open: Callable[[Channel], None], on_close: Callable[[BrokerUnavailable], None]
    ) -> Channel:
        """Start opening a channel. `on_close` is called when it, or the connection, closes."""
        try:
            channel = self._connection.channel(on_open_callback=on_open)
        except NoFreeChannels as error:
            limit = self._connection.params.channel_max
            raise BrokerUnavailable(f"too few channels: channel_max is {limit}") from error
        channel.add_on_close_callback(lambda _, reason: on_close(translate_pika_error(reason)))
        return channel

    def call(self, method: Callable[..., Any], **arguments: Any) -> Any:
        """Call an asynchronous method of a pika channel, and wait for the broker's reply."""
        replies: list[Any] = []
        method(**arguments, callback=replies.append)
        self._poll_until(lambda: replies, method.__name__)
        return replies[0].method

    def call_on_temporary_channel(
        self, method: str, *, before: Callable[[Channel], None] | None = None, **arguments: Any
    ) -> Any:
        """Call a pika channel method by name on a temporary channel; return the broker's reply.

        If the broker refuses, this raises `BrokerUnavailable` with the reply code, and the
        connection remains usable. `before` is called with the channel ahead of the method.
        """
        channel, reply = self._call_on_new_channel(method, before, **arguments)
        channel.close()
        return reply

    def consume_and_discard(self, queue: str) -> None:
        """Consume from a queue until the connection ends. A refusal does not end it."""
        self._call_on_new_channel(
            "basic_consume", queue=queue, on_message_callback=lambda *_: None, auto_ack=True
        )

    def _call_on_new_channel(
        self, method: str, before: Callable[[Channel], None] | None = None, **arguments: Any
    ) -> tuple[Channel, Any]:
        replies: list[Any] = []
        errors: list[BrokerUnavailable] = []
        channel = self.channel(on_close=errors.append)
        if before:
            before(channel)
        getattr(channel, method)(**arguments, callback=replies.append)
        self._poll_until(lambda: replies or errors, method)
        if errors:
            raise errors[0]
        return channel, replies[0].method

    def mark_failed(self, error: BrokerUnavailable) -> None:
        """Mark the connection as failed. Every later poll raises the first such error."""
        self.lost = self.lost or error

    def fail_on_alarm(self) -> None:
        """Raise `BrokerAlarm` from each poll once the broker blocks us, instead of waiting."""

        def fail(*_: object) -> None:
            self.mark_failed(BrokerAlarm(f"it is {self.alarm}"))

        self._connection.add_on_connection_blocked_callback(fail)

    def close(self) -> None:
        """Send buffered frames, and close the connection with AMQP's closing handshake."""
        if self._connection.is_open:
            self._connection.close()
        elif not (self._connection.is_closing or self._connection.is_closed):
            # pika cannot close a connection that is still opening, so close it once it is open.
            self._connection.add_on_open_callback(lambda connection: connection.close())
        if not self._is_secondary:
            self._shut_down_io_loop()

    def _shut_down_io_loop(self) -> None:
        """Wait for all connections on the I/O loop to close, drop the rest, and close the loop."""
        try:
            deadline = monotonic() + CLOSE_TIMEOUT_SECONDS
            while self._loop_connections and monotonic() < deadline:
                self._run_io_loop_once(BROKER_REPLY_POLL_SECONDS)
                self._while_waiting()
        finally:
            for connection in list(self._loop_connections):
                connection._terminate_stream(BrokerUnavailable("the close was not confirmed"))
            self._run_io_loop_once(0)
            self._loop.deactivate_poller()
            self._loop.close()

    def drop_connection(self) -> None:
        """Send buffered frames, and drop the connection without the closing handshake.

        RabbitMQ then requeues the unacknowledged messages before it activates the next consumer.
        After a clean close it does the reverse, and later commands would overtake them.
        """
        with suppress(BrokerUnavailable):
            self.step()
        if self._connection.is_open:
            self._connection._terminate_stream(BrokerUnavailable("dropped by this process"))
            self._run_io_loop_once(0)

    def _poll_until(self, condition: Callable[[], object], description: str) -> None:
        """Run the AMQP I/O loop until a condition is true; raise `BrokerUnavailable` on timeout."""
        deadline = monotonic() + self._reply_timeout_seconds
        while not condition():
            if monotonic() > deadline:
                raise BrokerUnavailable(f"the broker does not answer: waited for {description}")
            self._while_waiting()
            self.step(BROKER_REPLY_POLL_SECONDS)

    def _on_connection_closed(self, connection: BufferedConnection, reason: object) -> None:
        if connection in self._loop_connections:
            self._loop_connections.remove(connection)
        self.mark_failed(translate_pika_error(reason))
