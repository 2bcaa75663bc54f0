"""Channels: one takes the deliveries of a queue, another publishes with confirms."""

from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import takewhile
from time import monotonic, sleep
from typing import Any, NamedTuple

from pika import BasicProperties
from pika.channel import Channel
from pika.exceptions import ChannelWrongStateError, ConnectionWrongStateError
from pika.spec import Basic

from worker.amqp.broker import Broker
from worker.amqp.wire import DIRECT_REPLY, Message, received
from worker.runtime.exceptions import BrokerUnavailable, Unsendable

BATCH_BYTES = 8 * 2**20  # of messages taken at a time, so that a batch meets its deadlines
FEW = 2  # returns to the queue after which a message may be poison; the queue's limit is 20
CONFIRM_TIMEOUT = 60.0  # seconds without any answer; a blocked connection may take longer


class Delivery(NamedTuple):
    """A message with the tag that acknowledges it, on the channel that brought it."""

    tag: int
    maybe_poison: bool
    message: Message
    arrived: float = 0.0  # by `monotonic`


@dataclass(eq=False)
class Intake:
    """Consumes one queue. Every method raises `BrokerUnavailable` when the connection is lost.

    It takes `prefetch` messages from the start. A queue puts returned messages behind those that
    were returned before: a consumer that takes only some of them, and dies, changes the order.

    A message may be poison when it has returned to the queue twice: it may end its consumers.
    """

    _broker: Broker
    queue: str
    _prefetch: int
    _kept: Sequence[str] = ()  # headers of a message that has too many

    def __post_init__(self) -> None:
        self._is_stopped = False
        self._unsettled: dict[int, Delivery] = {}  # what was delivered, by tag, in their order
        self._channel: Channel = self._broker.channel()
        cancelled = BrokerUnavailable(f"the broker cancelled our consumer of {self.queue}")
        self._channel.add_on_cancel_callback(lambda _: self._broker.lose(cancelled))
        self._waiting: deque[Delivery] = deque()
        self.bytes = 0  # of all that was delivered and is not settled
        self._broker.call(self._channel.basic_qos, prefetch_count=self._prefetch)
        # We wait for the broker's answer: without it we would believe that we consume, although
        # the broker may have refused.
        self._tag: str | None = self._broker.call(
            self._channel.basic_consume, queue=self.queue, on_message_callback=self._on_message
        ).consumer_tag

    def __len__(self) -> int:
        return len(self._waiting)

    @property
    def held(self) -> int:
        """Return how many deliveries are not settled, read or not; another thread may ask."""
        tag = self._tag
        return len(self._unsettled) + (self._broker.unread(tag) if tag else 0)

    @property
    def oldest(self) -> Delivery | None:
        """Return what was delivered first and is not settled; another thread may ask."""
        return next(iter([*self._unsettled.values()]), None)

    def take(self, most: int) -> list[Delivery]:
        """Take the next deliveries, at least one, at most so many and `BATCH_BYTES`."""
        taken: list[Delivery] = []
        room = BATCH_BYTES
        while self._waiting and len(taken) < most:
            room -= self._waiting[0].message.size
            if taken and room < 0:
                break
            taken.append(self._waiting.popleft())
        return taken

    def acknowledge(self, tags: Sequence[int]) -> None:
        """Acknowledge these deliveries, with one frame if nothing before them is unsettled."""
        tags = sorted(tags)
        for tag in tags:
            self.bytes -= self._unsettled.pop(tag).message.size
        first = next(iter(self._unsettled), tags[-1] + 1)
        together = bisect_left(tags, first)
        if together:
            self._channel.basic_ack(tags[together - 1], multiple=True)
        for tag in tags[together:]:
            self._channel.basic_ack(tag, multiple=False)

    def wait(self, seconds: float) -> None:
        """Serve the connection until something comes; but read little where much waits already."""
        if self.bytes < BATCH_BYTES:
            self._broker.step(seconds)
        else:
            self._broker.step()
            sleep(seconds)

    def stop(self, *, cancel: bool = True) -> None:
        """Take no more deliveries; earlier ones may still be settled.

        If we `cancel`, others take later messages at once. Otherwise those return to their place in
        the queue when the connection is dropped.
        """
        self._is_stopped = True
        if cancel and self._tag is not None:
            self._broker.call(self._channel.basic_cancel, consumer_tag=self._tag)
            self._tag = None

    def finish(self) -> None:
        """Wait until the queue has received our acknowledgements."""
        # A quorum queue may lose the last ones if the channel closes right after them (RabbitMQ
        # 3.10 does). Its answer comes after them.
        self._broker.call(self._channel.queue_declare, queue=self.queue, passive=True)

    def _on_message(
        self, channel: Channel, method: Any, properties: BasicProperties, body: bytes
    ) -> None:
        if self._is_stopped:
            return
        message = received(properties, body, self._kept)
        # A quorum queue counts the deliveries of a message. One that also counts how often it was
        # acquired counts only deliveries that failed. Without a count, every message that is
        # delivered again may be poison.
        none = 0 if "x-acquired-count" in message.headers else None
        count = message.headers.get("x-delivery-count", none)
        maybe_poison = method.redelivered and not (isinstance(count, int) and count < FEW)
        self.bytes += message.size
        delivery = Delivery(method.delivery_tag, maybe_poison, message, monotonic())
        self._unsettled[delivery.tag] = delivery
        self._waiting.append(delivery)


class Sending:
    """A published message, and the broker's answer. Confirmed and returned: no queue took it."""

    __slots__ = ("confirmed", "nacked", "place", "returned")

    def __init__(self, exchange: str, routing_key: str, message_id: object) -> None:
        self.place = exchange, routing_key, message_id
        self.confirmed = self.nacked = self.returned = False


class Publisher:
    """Publishes on a channel of its own, and notes the broker's answer in each `Sending`.

    Only `wait` waits: answers come while somebody steps the connection. `ready` tells that the
    channel is open, `error` that it has closed.
    """

    def __init__(self, broker: Broker) -> None:
        """Begin to open the channel of an open connection."""
        self._broker = broker
        self.ready = False
        self.error: BrokerUnavailable | None = None
        self._last = 0
        self._pending: dict[int, Sending] = {}  # by the broker's number, in their order
        self._progress: object = None
        self._deadline = 0.0
        self._channel: Channel = broker.open_channel(self._on_open, self._on_close)

    @property
    def pending(self) -> int:
        return len(self._pending)

    def publish(
        self, exchange: str, routing_key: str, body: bytes, properties: BasicProperties
    ) -> Sending:
        """Publish; the result will hold the answer. Raises `Unsendable`, with nothing sent."""
        # RabbitMQ before 4.2 also returns the direct replies that it has delivered.
        mandatory = not routing_key.startswith(f"{DIRECT_REPLY}.")
        try:
            self._channel.basic_publish(exchange, routing_key, body, properties, mandatory)
        except (ChannelWrongStateError, ConnectionWrongStateError) as error:
            raise self.error or BrokerUnavailable(str(error)) from error
        except Unsendable:
            raise
        except Exception as error:  # pika's encoder raises whatever it meets
            raise Unsendable(f"{type(error).__name__}: {error}") from error
        self._last += 1
        sending = Sending(exchange, routing_key, properties.message_id)
        self._pending[self._last] = sending
        return sending

    def hear_replies(self, hear: Callable[[Message], None]) -> None:
        """Have `hear` called with replies to what goes out with `DIRECT_REPLY` as reply_to."""
        self._channel.basic_consume(DIRECT_REPLY, _hearing(hear), auto_ack=True)

    def is_overdue(self) -> bool:
        """Tell whether the broker has not answered for too long. A nack is an answer, too."""
        progress = self.ready, self._last, len(self._pending)
        if progress != self._progress or self._broker.blocked:
            self._progress, self._deadline = progress, monotonic() + CONFIRM_TIMEOUT
        return monotonic() > self._deadline

    def wait(self, condition: Callable[[], object]) -> None:
        """Serve the connection until the condition holds. Raises `BrokerUnavailable`."""
        while not condition():
            if self.is_overdue():
                raise BrokerUnavailable(f"no answer within {CONFIRM_TIMEOUT:g} s")
            self._broker.step(1.0)
            if self.error:
                raise self.error

    def _on_open(self, channel: Channel) -> None:
        channel.add_on_return_callback(self._on_return)
        channel.confirm_delivery(self._on_confirm, callback=lambda _: setattr(self, "ready", True))

    def _on_close(self, error: BrokerUnavailable) -> None:
        self.error = error

    def _on_confirm(self, frame: Any) -> None:
        method, tag = frame.method, frame.method.delivery_tag
        numbers = list(takewhile(lambda n: n <= tag, self._pending)) if method.multiple else [tag]
        is_taken = isinstance(method, Basic.Ack)
        for sending in map(self._pending.pop, numbers):
            sending.confirmed, sending.nacked = is_taken, not is_taken

    def _on_return(
        self, channel: Channel, method: Any, properties: BasicProperties, body: bytes
    ) -> None:
        # A return has no number of ours. But it comes before the confirm of its message, and the
        # broker returns messages in the order in which they were published.
        place = method.exchange, method.routing_key, properties.message_id
        waiting = (sending for sending in self._pending.values() if not sending.returned)
        next(sending for sending in waiting if sending.place == place).returned = True


def tail(broker: Broker, exchange: str, hear: Callable[[Message], None]) -> None:
    """Have `hear` called with every message from now on, while somebody steps the broker."""
    channel = broker.channel()
    queue = broker.call(channel.queue_declare, queue="", exclusive=True).queue
    broker.call(channel.queue_bind, queue=queue, exchange=exchange)
    channel.basic_consume(queue, _hearing(hear), auto_ack=True)


def _hearing(hear: Callable[[Message], None]) -> Callable[..., None]:
    return lambda _, __, properties, body: hear(received(properties, body))
