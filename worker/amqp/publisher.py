"""Publishes messages with publisher confirms, and tracks the broker's answer to each."""

from collections.abc import Callable
from itertools import takewhile
from time import monotonic
from typing import Any

from pika import BasicProperties
from pika.channel import Channel
from pika.exceptions import ChannelWrongStateError, ConnectionWrongStateError
from pika.spec import Basic

from worker.amqp.broker import Broker
from worker.amqp.intake import consume_with_auto_ack
from worker.amqp.wire import DIRECT_REPLY_QUEUE, ReceivedMessage
from worker.runtime.exceptions import BrokerUnavailable, Unsendable

CONFIRM_TIMEOUT_SECONDS = 60.0  # without any answer; does not run while the connection is blocked


class PublishStatus:
    """Flags that record whether RabbitMQ has confirmed, nacked or returned a published message.

    Attributes:
        return_key: The exchange, routing key and message id, which identify a returned message.
        confirmed: The broker has acknowledged the message.
        nacked: The broker has rejected the message.
        returned: The message was routed to no queue. The broker confirms it nevertheless.
    """

    __slots__ = ("confirmed", "nacked", "return_key", "returned")

    def __init__(self, exchange: str, routing_key: str, message_id: object) -> None:
        self.return_key = (exchange, routing_key, message_id)
        self.confirmed = False
        self.nacked = False
        self.returned = False


class Publisher:
    """Publishes messages on its own AMQP channel, and tracks each one's confirm, nack or return.

    Answers arrive while the connection is polled. Only `wait` blocks.

    Attributes:
        ready: Whether the channel has opened and is in confirm mode.
        error: The reason why the channel has closed, or None.
        was_refused: Whether the broker has nacked a message. Replace such a publisher: if a
            channel's first message for a quorum queue meets a dead leader, RabbitMQ 3.10 also
            nacks its later ones, although there is a new leader.
    """

    def __init__(self, broker: Broker) -> None:
        """Create a publisher, and start opening its AMQP channel without waiting for the broker."""
        self.ready = False
        self.error: BrokerUnavailable | None = None
        self.was_refused = False
        self._broker = broker
        self._last_sequence_number = 0
        self._unconfirmed: dict[int, PublishStatus] = {}  # by sequence number, in publishing order
        self._last_seen_progress: object = None
        self._progress_at = 0.0
        self._channel: Channel = broker.open_channel(
            self._on_channel_opened, self._on_channel_closed
        )

    @property
    def pending(self) -> int:
        """The number of published messages that the broker has neither confirmed nor nacked yet."""
        return len(self._unconfirmed)

    def publish(
        self, exchange: str, routing_key: str, body: bytes, properties: BasicProperties
    ) -> PublishStatus:
        """Publish a message, and return a status object that will record its confirm or nack.

        Raises `Unsendable`, with nothing sent, if the message cannot be encoded.
        """
        # RabbitMQ before 4.2 returns a mandatory direct reply even if it has delivered it.
        mandatory = not routing_key.startswith(f"{DIRECT_REPLY_QUEUE}.")
        try:
            self._channel.basic_publish(exchange, routing_key, body, properties, mandatory)
        except (ChannelWrongStateError, ConnectionWrongStateError) as error:
            raise self.error or BrokerUnavailable(str(error)) from error
        except Unsendable:
            raise
        except Exception as error:  # pika's encoder has no common exception class.
            raise Unsendable(f"{type(error).__name__}: {error}") from error
        self._last_sequence_number += 1
        status = PublishStatus(exchange, routing_key, properties.message_id)
        self._unconfirmed[self._last_sequence_number] = status
        return status

    def consume_direct_replies(self, on_reply: Callable[[ReceivedMessage], None]) -> None:
        """Pass the replies that arrive by RabbitMQ's direct reply-to to a callback."""
        consume_with_auto_ack(self._channel, DIRECT_REPLY_QUEUE, on_reply)

    def is_overdue(self, timeout: float = CONFIRM_TIMEOUT_SECONDS) -> bool:
        """Return whether publisher confirms have timed out. Any publish or ack restarts the timer.

        A nack counts as progress, too.
        """
        progress = (self.ready, self._last_sequence_number, len(self._unconfirmed))
        if progress != self._last_seen_progress or self._broker.blocked:
            self._last_seen_progress = progress
            self._progress_at = monotonic()
        return monotonic() > self._progress_at + timeout

    def refuse_pending(self) -> None:
        """Count the unanswered messages as nacked. Replace this publisher afterwards."""
        self.was_refused = True
        for status in self._unconfirmed.values():
            status.nacked = True
        self._unconfirmed.clear()

    def wait(self, condition: Callable[[], object]) -> None:
        """Process publisher confirms until a condition is true, or raise `BrokerUnavailable`."""
        while not condition():
            if self.is_overdue():
                raise BrokerUnavailable(f"no answer within {CONFIRM_TIMEOUT_SECONDS:g} s")
            self._broker.step(1.0)
            if self.error:
                raise self.error

    def close(self) -> None:
        """Start closing the channel. Messages that are still pending get no answer."""
        if self._channel.is_open:
            self._channel.close()

    def _on_channel_opened(self, channel: Channel) -> None:
        channel.add_on_return_callback(self._mark_returned_message_unroutable)
        channel.confirm_delivery(
            self._record_publisher_ack_or_nack, callback=lambda _: setattr(self, "ready", True)
        )

    def _on_channel_closed(self, error: BrokerUnavailable) -> None:
        self.error = error

    def _record_publisher_ack_or_nack(self, frame: Any) -> None:
        """Mark published messages as confirmed or nacked when a publisher confirm arrives."""
        method = frame.method
        tag = method.delivery_tag
        if method.multiple:
            sequence_numbers = list(takewhile(lambda number: number <= tag, self._unconfirmed))
        else:
            sequence_numbers = [tag]
        is_ack = isinstance(method, Basic.Ack)
        self.was_refused |= not is_ack
        for number in sequence_numbers:
            if status := self._unconfirmed.pop(number, None):  # not after `refuse_pending`
                status.confirmed = is_ack
                status.nacked = not is_ack

    def _mark_returned_message_unroutable(
        self, channel: Channel, method: Any, properties: BasicProperties, body: bytes
    ) -> None:
        """Handle RabbitMQ's `basic.return`: mark the returned published message as unroutable."""
        # A return has no sequence number. But it arrives before its message's confirm, and the
        # broker returns messages in the order in which they were published.
        key = (method.exchange, method.routing_key, properties.message_id)
        candidates = (status for status in self._unconfirmed.values() if not status.returned)
        matches = (status for status in candidates if status.return_key == key)
        if oldest_match := next(matches, None):  # not after `refuse_pending`
            oldest_match.returned = True
