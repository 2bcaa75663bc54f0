"""Defines the relay's publishing settings for each kind of message: event, reply and snapshot."""

from dataclasses import dataclass
from logging import ERROR, WARNING
from math import inf

from persistence.outbox.store import MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY

MAX_BROKER_INTERNAL_ERRORS_IN_A_ROW = 20


@dataclass(frozen=True, kw_only=True)
class PublishingPolicy:
    """The rules by which a publisher treats one kind of message.

    Attributes:
        kind: The name of the kind in metrics, logs and notifications.
        uses_event_exchange: Whether the messages go to the event exchange. They are then published
            on the relay's main connection, which has declared it. Other kinds get a connection of
            their own, because a sender can cause messages for which the broker closes it.
        undelivered_log_level: The level at which messages that reach no queue are logged.
        max_internal_errors: After the broker has reported internal errors for this many messages
            in a row, the broker itself may be at fault. The publisher then pauses after each one.
    """

    kind: str
    uses_event_exchange: bool = False
    undelivered_log_level: int = WARNING
    max_internal_errors: float = MAX_BROKER_INTERNAL_ERRORS_IN_A_ROW


EVENT_PUBLISHING_POLICY = PublishingPolicy(
    kind=MESSAGE_KIND_EVENT, uses_event_exchange=True, undelivered_log_level=ERROR
)
# A single sender can cause any number of errors, which must not slow down the replies to others.
REPLY_PUBLISHING_POLICY = PublishingPolicy(kind=MESSAGE_KIND_REPLY, max_internal_errors=inf)
SNAPSHOT_PUBLISHING_POLICY = PublishingPolicy(kind="snapshot")
