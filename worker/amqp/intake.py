from bisect import bisect_left
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass
from time import monotonic, sleep
from typing import Any, NamedTuple

from pika import BasicProperties
from pika.channel import Channel

from worker.amqp.broker import Broker
from worker.amqp.wire import Message, received
from worker.runtime.exceptions import BrokerUnavailable

BATCH_BYTES = 8 * 2**20  # of messages taken at a time, so that a batch meets its deadlines
FEW = 2  # returns to the queue after which a message may be poison; the queue's limit is 20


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
