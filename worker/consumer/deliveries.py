"""Takes messages from a queue, decodes them, and acknowledges them."""

from worker.amqp.intake import Intake
from worker.dispatch import HeartbeatCallback
from worker.processing.crash_probe import find_crashing_messages
from worker.processing.decoding import DecodedMessage, MessageBatch, MessageDecoder
from worker.runtime.activity import MainThreadActivity


class QueueDeliveries:
    """Takes, decodes and acknowledges one queue's messages. May raise `BrokerUnavailable`."""

    def __init__(
        self,
        intake: Intake,
        decoder: MessageDecoder,
        activity: MainThreadActivity,
        heartbeat: HeartbeatCallback,
    ) -> None:
        self._intake = intake
        self._decoder = decoder
        self._activity = activity
        self._heartbeat = heartbeat

    def __len__(self) -> int:
        """Return the number of messages that have arrived and are not taken yet."""
        return len(self._intake)

    def take(self, limit: int) -> list[DecodedMessage]:
        """Take and decode the next messages, in their order.

        A message that has returned to the queue twice is first decoded in a child process, because
        decoding it may be what ends its consumers.
        """
        deliveries = self._intake.take(limit)
        suspects = [delivery for delivery in deliveries if delivery.maybe_poison]
        messages = [delivery.message for delivery in suspects]
        crashing = find_crashing_messages(messages, self._decoder.decode, self._heartbeat)
        crashing_tags = {suspects[index].tag for index in crashing}
        items = [
            self._decoder.describe_crashing_message(delivery.message, delivery.tag)
            if delivery.tag in crashing_tags
            else self._decoder.decode(delivery.message, delivery.tag, delivery.maybe_poison)
            for delivery in deliveries
        ]
        if self._activity.previously_hung_commands:
            items = [self._mark_suspect_if_hung_before(item) for item in items]
        return items

    def acknowledge(self, items: MessageBatch) -> None:
        """Acknowledge messages whose transaction has been committed."""
        if items:
            self._intake.acknowledge([item.delivery_tag for item in items])

    def _mark_suspect_if_hung_before(self, item: DecodedMessage) -> DecodedMessage:
        has_hung = item.command_id in self._activity.previously_hung_commands
        return item._replace(is_suspected_poison=True) if has_hung else item
