"""The envelope of a foreign event: all that a message says outside its body."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True, kw_only=True)
class Envelope:
    """Where a foreign event was published, and the properties and headers of its message.

    Give the dataclass of a subscription a field of this type. It is filled from the message, never
    from the body. It must be a field of the event's own class, and not of a nested one. The replay
    of a dead letter gets the same envelope as the first delivery.

    Attributes:
        exchange: The exchange to which the event was published, as the broker reports it.
        routing_key: The routing key with which it was published, as the broker reports it.
        type: The property `type`, or else the header of that name.
        message_id: The property `message_id`.
        correlation_id: The property `correlation_id`.
        timestamp: The property `timestamp` as it was sent. It should count seconds since 1970, but
            some publishers count milliseconds.
        headers: The publisher's headers as JSON values. Bytes, decimals and times become text.
            Those that the broker adds, such as `x-death`, and those that begin with `retry-`, are
            left out.

    Example:
        ```python
        @message
        class Paid:
            order: int
            envelope: Envelope


        Subscription("bus", "paid", paid, id=lambda event: event.envelope.headers["event-id"])
        ```
    """

    exchange: str = ""
    routing_key: str = ""
    type: str | None = None
    message_id: str | None = None
    correlation_id: str | None = None
    timestamp: int | None = None
    headers: Mapping[str, Any] = field(default_factory=dict, hash=False)
