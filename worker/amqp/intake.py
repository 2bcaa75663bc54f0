"""Consumes a queue, and buffers its deliveries until they are processed and acknowledged."""

from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from time import monotonic, sleep
from typing import Any, ClassVar, NamedTuple

from pika import BasicProperties
from pika.channel import Channel

from worker.amqp.broker import Broker
from worker.amqp.foreign_events import as_foreign_event
from worker.amqp.verbatim import keep_delivery
from worker.amqp.wire import ReceivedMessage, message_from_pika
from worker.runtime.exceptions import BrokerUnavailable

MAX_BATCH_BYTES = 8 * 2**20  # A larger batch might miss its deadlines.
# A message that was requeued this often may be crashing its consumers. The queue's limit is 20.
REDELIVERIES_UNTIL_SUSPECTED_POISON = 2
# Messages that were counted in a queue may never arrive: they expire, or go to another consumer.
FIRST_DELIVERIES_WAIT_SECONDS = 1.0
# A receipt comes behind the deliveries that are on their way, which may be gigabytes.
MAX_BYTES_READ_BEFORE_RECEIPT = 8 * MAX_BATCH_BYTES
RECEIPT_WAIT_SECONDS = 0.05  # at a time, because commands wait meanwhile
RECEIPT_OVERDUE_SECONDS = 2.0  # of silence on its connection


class Delivery(NamedTuple):
    """A received message, with the delivery tag that acknowledges it on its channel."""

    tag: int
    # Whether it was redelivered so often that it may be crashing consumers.
    is_suspected_poison: bool
    message: ReceivedMessage
    arrived: float = 0.0  # monotonic time


class Intake:
    """A subscription to one queue, with a buffer of its unacknowledged deliveries.

    Every method raises `BrokerUnavailable` when the connection is lost.

    Attributes:
        unacknowledged_bytes: The approximate memory that the unacknowledged messages occupy.
    """

    _consumer_arguments: ClassVar[dict[str, Any] | None] = None

    def __init__(
        self, broker: Broker, queue: str, prefetch: int, priority_headers: Sequence[str] = ()
    ) -> None:
        """Start consuming a RabbitMQ queue, and wait until the broker has accepted the consumer.

        The full prefetch applies from the start. RabbitMQ puts requeued messages behind those that
        were requeued earlier, so a consumer that takes only some and dies would change the order.

        Args:
            broker: An open connection.
            queue: The name of the queue.
            prefetch: The maximum number of unacknowledged deliveries.
            priority_headers: The headers to keep first, if a message has too many.
        """
        self.queue = queue
        self.unacknowledged_bytes = 0
        self._broker = broker
        self._priority_headers = priority_headers
        self._is_stopped = False
        self._unacknowledged: dict[int, Delivery] = {}  # by tag, in the order of arrival
        self._not_yet_taken: deque[Delivery] = deque()
        broker.watch_held_bytes(lambda: self.unacknowledged_bytes)
        self._channel: Channel = broker.channel()
        cancelled = BrokerUnavailable(f"the broker cancelled our consumer of {queue}")
        self._channel.add_on_cancel_callback(lambda _: broker.mark_failed(cancelled))
        broker.call(self._channel.basic_qos, prefetch_count=prefetch)
        # Wait for the reply, because the broker may refuse the subscription.
        reply = broker.call(
            self._channel.basic_consume,
            queue=queue,
            on_message_callback=self._on_message,
            arguments=self._consumer_arguments,
        )
        self._consumer_tag: str | None = reply.consumer_tag

    def __len__(self) -> int:
        """Return the number of received messages that have not been taken for processing yet."""
        return len(self._not_yet_taken)

    @property
    def held(self) -> int:
        """The number of unacknowledged deliveries, with those still in the socket. Thread-safe."""
        consumer_tag = self._consumer_tag  # Read once: the main thread may set it to None.
        count = len(self._unacknowledged)
        if consumer_tag:
            count += self._broker.count_unread_deliveries(consumer_tag)
        return count

    @property
    def oldest(self) -> Delivery | None:
        """The oldest unacknowledged delivery, or None. Thread-safe."""
        deliveries = [*self._unacknowledged.values()]  # The main thread may change the dictionary.
        return deliveries[0] if deliveries else None

    def take(self, max_count: int) -> list[Delivery]:
        """Remove the next deliveries from the buffer, up to `max_count` and a batch's size limit.

        The first delivery is returned even if it alone exceeds the size limit.
        """
        taken: list[Delivery] = []
        remaining_bytes = MAX_BATCH_BYTES
        while self._not_yet_taken and len(taken) < max_count:
            remaining_bytes -= self._not_yet_taken[0].message.size
            if taken and remaining_bytes < 0:
                break
            taken.append(self._not_yet_taken.popleft())
        return taken

    def acknowledge(self, tags: Sequence[int]) -> None:
        """Acknowledge deliveries by tag, with one `multiple` ack where possible.

        The frames are buffered, and leave with the next `Broker.step`.
        """
        if self._broker.lost:
            raise self._broker.lost
        tags = sorted(tags)
        for tag in tags:
            self.unacknowledged_bytes -= self._unacknowledged.pop(tag).message.size
        oldest_remaining_tag = next(iter(self._unacknowledged), tags[-1] + 1)
        older_count = bisect_left(tags, oldest_remaining_tag)
        if older_count:
            self._channel.basic_ack(tags[older_count - 1], multiple=True)
        for tag in tags[older_count:]:
            self._channel.basic_ack(tag, multiple=False)

    def wait(self, seconds: float) -> None:
        """Wait for deliveries. If a full batch is in memory already, read only once and sleep."""
        if self.unacknowledged_bytes < MAX_BATCH_BYTES:
            self._broker.step(seconds)
        else:
            self.read_once_and_sleep(seconds)

    def read_once_and_sleep(self, seconds: float) -> None:
        """Keep the connection alive, but leave most of the deliveries in the socket."""
        self._broker.step()
        sleep(seconds)

    def stop(self, *, cancel: bool = True) -> None:
        """Stop taking messages from the queue. Those already received can still be acknowledged.

        With `cancel`, other consumers get the following messages at once. Without it, those return
        to their position in the queue when the connection is dropped.
        """
        self._is_stopped = True
        if cancel and self._consumer_tag is not None:
            self._broker.call(self._channel.basic_cancel, consumer_tag=self._consumer_tag)
            self._consumer_tag = None

    def flush_acknowledgements(self) -> None:
        """Wait until the queue has received all acknowledgements."""
        # A quorum queue may lose the last ones if the channel closes right after them, as in
        # RabbitMQ 3.10.
        self._broker.call(self._request_receipt)

    def _request_receipt(self, callback: Callable[[Any], None]) -> None:
        """Send a request that the queue answers only after it has received all before it."""
        self._channel.queue_declare(self.queue, passive=True, callback=callback)

    def _on_message(
        self, channel: Channel, method: Any, properties: BasicProperties, body: bytes
    ) -> None:
        if self._is_stopped:
            return
        message = message_from_pika(properties, body, self._priority_headers)
        message = self._add_envelope(message, method, properties)
        is_suspected_poison = method.redelivered and self._is_suspect(properties.headers or {})
        self.unacknowledged_bytes += message.size
        delivery = Delivery(method.delivery_tag, is_suspected_poison, message, monotonic())
        self._unacknowledged[delivery.tag] = delivery
        self._not_yet_taken.append(delivery)

    def _is_suspect(self, headers: dict[str, Any]) -> bool:
        """Tell whether a redelivered message has come back so often that it may crash consumers."""
        # A quorum queue counts redeliveries in `x-delivery-count`. Versions that also send
        # `x-acquired-count` count only failed deliveries there, so a missing header means 0.
        # Without any count, every redelivered message is suspect.
        default_count = 0 if "x-acquired-count" in headers else None
        count = headers.get("x-delivery-count", default_count)
        return not isinstance(count, int) or count >= REDELIVERIES_UNTIL_SUSPECTED_POISON

    def _add_envelope(
        self, message: ReceivedMessage, method: Any, properties: BasicProperties
    ) -> ReceivedMessage:
        """Let a subclass note how a message was published. For a command, that is irrelevant."""
        return message


class EventIntake(Intake):
    """An intake whose messages are foreign events, never commands.

    Attributes:
        has_been_alone: The broker is known to have counted this consumer, and no other.
    """

    has_been_alone = False
    _foreign_queue: str | None = None
    _due_receipt_count = 0
    _receipt_requested_at = 0.0

    @property
    def awaits_first_deliveries(self) -> bool:
        """Whether suspects may still be on their way that have to be stored before other work."""
        return False

    @property
    def holds_first_suspects(self) -> bool:
        """Whether such suspects have arrived, and are not acknowledged yet."""
        oldest = next(iter(self._unacknowledged.values()), None)
        return oldest is not None and oldest.is_suspected_poison

    def read_arrived(self, max_count: int) -> None:
        """Read on while events keep arriving, up to one batch, so that batches grow with load."""
        previous_count = 0
        while (
            previous_count < len(self) < max_count and self.unacknowledged_bytes < MAX_BATCH_BYTES
        ):
            previous_count = len(self)
            self._broker.step()

    def send_acknowledgements(self) -> None:
        """Send them at once, and ask the queue for a receipt."""
        self._due_receipt_count += 1
        self._receipt_requested_at = monotonic()
        self._request_receipt(self._on_receipt)
        self._broker.step()

    def await_receipt(self) -> bool:
        """Wait a moment for that receipt. Return False if the next batch has to wait longer."""
        deadline = monotonic() + RECEIPT_WAIT_SECONDS
        while self._needs_receipt:
            remaining_seconds = deadline - monotonic()
            if remaining_seconds <= 0 or self.is_receipt_overdue:
                return False
            self._broker.step(remaining_seconds)
        return True

    @property
    def is_receipt_overdue(self) -> bool:
        """Whether the next batch waits for a broker that has fallen silent."""
        silent_since = max(self._receipt_requested_at, self._broker.last_received_at)
        return self._needs_receipt and monotonic() - silent_since > RECEIPT_OVERDUE_SECONDS

    @property
    def _needs_receipt(self) -> bool:
        has_room = self.unacknowledged_bytes < MAX_BYTES_READ_BEFORE_RECEIPT
        return self._due_receipt_count > 0 and has_room

    def _on_receipt(self, _frame: object) -> None:
        self._due_receipt_count -= 1

    def _add_envelope(
        self, message: ReceivedMessage, method: Any, properties: BasicProperties
    ) -> ReceivedMessage:
        # No header is trimmed, because any of them may hold the id.
        message = message._replace(headers=properties.headers or {})
        return as_foreign_event(
            message, method.exchange, method.routing_key, self._foreign_queue, properties.priority
        )


class ForeignQueueIntake(EventIntake):
    """An intake of a foreign queue. With a delivery limit of 1, a second crash loses messages.

    The first redelivery makes a suspect. Those among the first `prefetch` deliveries are taken
    before any other message, whose translation might end the process.

    Args:
        broker: An open connection.
        queue: The name of the queue.
        prefetch: The maximum number of unacknowledged deliveries.
        ready_count: The messages in the queue, or None if this user may not count them.
    """

    # This changes nothing, but a stream refuses it. Otherwise it would skip its backlog silently.
    _consumer_arguments: ClassVar[dict[str, Any] | None] = {"x-priority": 0}

    def __init__(self, broker: Broker, queue: str, prefetch: int, ready_count: int | None) -> None:
        self._foreign_queue = queue
        self._prefetch = prefetch
        self._may_count = ready_count is not None
        # Tags count the deliveries from 1.
        self._awaited_tag = prefetch if ready_count is None else min(ready_count, prefetch)
        self._newest_tag = 0
        self._last_suspect_tag = 0
        super().__init__(broker, queue, prefetch)
        self._subscribed_at = monotonic()
        # The count before subscribing proves less: a queue without a leader reports no consumers.
        self._request_receipt(lambda _frame: None)

    @property
    def awaits_first_deliveries(self) -> bool:
        return self._newest_tag < self._awaited_tag

    @property
    def holds_first_suspects(self) -> bool:
        oldest_tag = next(iter(self._unacknowledged), None)
        return oldest_tag is not None and oldest_tag <= self._last_suspect_tag

    def read_arrived(self, max_count: int) -> None:
        super().read_arrived(max_count)
        if not self.awaits_first_deliveries:
            return
        self._broker.step()
        # Returned messages come first, unless a classic queue has priorities. That drops none.
        has_new_message = self._newest_tag > self._last_suspect_tag
        has_new_message |= self._broker.is_receiving_new_large_body
        since = self._subscribed_at if has_new_message else self._broker.last_received_at
        is_full = self.unacknowledged_bytes >= MAX_BATCH_BYTES and not self.holds_first_suspects
        if is_full or monotonic() - since > FIRST_DELIVERIES_WAIT_SECONDS:
            self._awaited_tag = 0

    def take(self, max_count: int) -> list[Delivery]:
        """Remove the next deliveries. Those ahead of a suspect become suspects, for their order."""
        waiting = self._not_yet_taken
        suspect_count = self._last_suspect_tag - waiting[0].tag + 1 if waiting else 0
        if suspect_count > 0:
            taken = super().take(min(max_count, suspect_count))
            return [each._replace(is_suspected_poison=True) for each in taken]
        return [] if self.awaits_first_deliveries else super().take(max_count)

    def _request_receipt(self, callback: Callable[[Any], None]) -> None:
        def note_count(frame: Any) -> None:
            self.has_been_alone |= frame.method.consumer_count == 1
            callback(frame)

        if self._may_count:
            super()._request_receipt(note_count)
        else:  # The channel, at least, has passed on all before it when it answers.
            self._channel.basic_qos(prefetch_count=self._prefetch, callback=callback)

    def _is_suspect(self, headers: dict[str, Any]) -> bool:
        return True

    def _on_message(
        self, channel: Channel, method: Any, properties: BasicProperties, body: bytes
    ) -> None:
        super()._on_message(channel, method, properties, body)
        self._newest_tag = method.delivery_tag
        if method.redelivered and method.delivery_tag <= self._prefetch:
            self._last_suspect_tag = method.delivery_tag


class CallbackIntake(ForeignQueueIntake):
    """An intake of the queue of a callback, which gets each delivery as it has arrived."""

    def _add_envelope(
        self, message: ReceivedMessage, method: Any, properties: BasicProperties
    ) -> ReceivedMessage:
        event = super()._add_envelope(message, method, properties)
        return keep_delivery(event, properties, is_redelivered=method.redelivered)


def listen_to_exchange(
    broker: Broker,
    exchange: str,
    on_message: Callable[[ReceivedMessage], None],
    keys: Iterable[str] = ("",),
) -> None:
    """Bind a temporary queue to the exchange, and call back for each message during polls."""
    channel = broker.channel()
    queue = broker.call(channel.queue_declare, queue="", exclusive=True).queue
    for key in keys:
        broker.call(channel.queue_bind, queue=queue, exchange=exchange, routing_key=key)
    consume_with_auto_ack(channel, queue, on_message)


def consume_with_auto_ack(
    channel: Channel, queue: str, on_message: Callable[[ReceivedMessage], None]
) -> None:
    """Consume a queue in automatic acknowledgement mode, passing each message to the callback."""

    def on_delivery(
        _channel: Channel, _method: object, properties: BasicProperties, body: bytes
    ) -> None:
        on_message(message_from_pika(properties, body))

    channel.basic_consume(queue, on_delivery, auto_ack=True)
