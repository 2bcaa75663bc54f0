"""Consumes the queue of subscriptions, and marks each message with the place it came from."""

from typing import Any

from persistence.waiting.encoding import (
    FOREIGN_EVENT_HEADER,
    INTERNAL_COMMAND_HEADER,
    encode_origin,
)
from persistence.waiting.kinds import FromEvent
from worker.amqp.intake import MAX_BATCH_BYTES, Intake
from worker.amqp.storable import to_storable_text
from worker.amqp.wire import ReceivedMessage


class EventIntake(Intake):
    """An intake whose messages are foreign events, never commands."""

    def read_arrived(self, max_count: int) -> None:
        """Read on while events keep arriving, up to one batch, so that batches grow with load."""
        previous_count = 0
        while (
            previous_count < len(self) < max_count and self.unacknowledged_bytes < MAX_BATCH_BYTES
        ):
            previous_count = len(self)
            self._broker.step()

    def _add_origin(self, message: ReceivedMessage, method: Any) -> ReceivedMessage:
        return as_foreign_event(message, method.exchange, method.routing_key)


def as_foreign_event(message: ReceivedMessage, exchange: str, routing_key: str) -> ReceivedMessage:
    """Replace the publisher's `retry-*` headers by ours, which name the event's origin.

    The `reply_to` is dropped: the publisher of an event gets no outcome.
    """
    headers = {
        name: value
        for name, value in message.headers.items()
        if not to_storable_text(name).startswith("retry-")
    }
    origin = FromEvent(to_storable_text(exchange), to_storable_text(routing_key))
    headers |= encode_origin(origin)
    headers[FOREIGN_EVENT_HEADER] = 1
    headers[INTERNAL_COMMAND_HEADER] = 1  # If it becomes a dead letter, nothing is published.
    return message._replace(headers=headers, reply_to=None, is_stored=True)
