"""The interface between a publisher and the place that its messages come from."""

from collections.abc import Hashable, Sequence
from typing import Any, NamedTuple, Protocol, TypeVar

from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage
from worker.amqp.publisher import PublishStatus


class PublishableMessage(Protocol):
    """A message with its destination, such as a row of the outbox."""

    @property
    def id(self) -> Hashable:
        """The identifier of the message, which stays the same each time the message is read."""

    @property
    def reply_to(self) -> str | None:
        """The queue that gets the message; None for the event exchange."""

    @property
    def message(self) -> OutgoingMessage: ...

    @property
    def headers(self) -> dict[str, Any]: ...


Item = TypeVar("Item", bound=PublishableMessage)
# Messages with the broker's answers, in the order of publishing.
SentMessagesWithStatus = list[tuple[Item, PublishStatus]]


class BatchPublishResult(NamedTuple):
    """The numbers of confirmed, undelivered and refused messages in a published batch.

    Attributes:
        confirmed: The number of messages that the broker has confirmed.
        undelivered: The number of messages that reached no queue, and are not published again.
        refused: The number of messages that the broker has refused, and that are published again.
        target: The destination of the batch, for the log.
    """

    confirmed: int
    undelivered: int
    refused: int
    target: str


class RelayMessageSource(Protocol[Item]):
    """Supplies the messages of one kind, and records which of them have been published."""

    @property
    def next_read_at(self) -> float:
        """The `monotonic` time at which to read messages again; infinite until a wake-up call."""

    def wake_up(self) -> None:
        """Tell this message reader that the outbox may have new rows for it."""

    def request_read(self) -> None:
        """Make `read` due at once, because the last batch was not published completely."""

    def read(self, session: RelaySession, limit: int) -> Sequence[Item]:
        """Return the next messages to publish. They repeat until they are recorded as published."""

    def settle(
        self, session: RelaySession, sent: SentMessagesWithStatus[Item], seconds: float
    ) -> BatchPublishResult:
        """Record the broker's answers to a batch that was published `seconds` ago."""

    def give_up(self, item: Item, reason: str) -> None:
        """Record that a message can never be published, so that it is not read again."""

    def close(self) -> None:
        """Close this message reader's own database connections. The next read reopens them."""
