"""Reads the message and consumer counts of the command queue from RabbitMQ."""

from typing import NamedTuple

from worker.amqp.management import ManagementClient
from worker.amqp.topology import DeclarationStatus
from worker.operations.doctor.broker import get_queue_or_exchange_json_or_none


class QueueStatus(NamedTuple):
    """The numbers of messages and consumers that RabbitMQ reports for the command queue.

    Attributes:
        ready: The number of messages that have not been delivered yet.
        consumers: The number of consumers.
        unacknowledged: The number of delivered messages without an acknowledgement. Only the
            management API reports it, up to ten seconds late. None without that API.
        nodes_down: The queue's member nodes that are offline. None without the management API.
        member_count: The number of the queue's member nodes. 0 without the management API.
    """

    ready: int
    consumers: int
    unacknowledged: int | None = None
    nodes_down: tuple[str, ...] | None = None
    member_count: int = 0

    def describe_counts(self, reported_unacknowledged: int = 0) -> str:
        """Return the queue's counts as sentences: `Ready: 0. Unacknowledged: at least 84`.

        Args:
            reported_unacknowledged: The number of messages that the consumers themselves report
                to hold. It counts if it is larger than the broker's number.
        """
        count = max(self.unacknowledged or 0, reported_unacknowledged)
        if not self.consumers:
            unacknowledged = "0"
        elif count:
            unacknowledged = f"at least {count:,}"
        else:
            unacknowledged = "unknown"
        return f"Ready: {self.ready:,}. Unacknowledged: {unacknowledged}."


def read_queue_status(
    queue: DeclarationStatus, management: ManagementClient | None
) -> QueueStatus | None:
    """Return a queue's message and consumer counts, or None if it is missing or inaccessible.

    Raises:
        ManagementApiError: The management API failed.
    """
    if not queue.exists:
        return None
    details = None
    if management:
        details = get_queue_or_exchange_json_or_none(management, "queue", queue.declaration.name)
    if not details:
        return QueueStatus(queue.messages, queue.consumers)
    members = details.get("members") or []
    offline_members = set(members) - set(details.get("online", members))
    return QueueStatus(
        ready=queue.messages,
        consumers=queue.consumers,
        # The management API lags by some seconds. For a queue without consumers, it may still
        # count requeued messages as unacknowledged.
        unacknowledged=details.get("messages_unacknowledged") if queue.consumers else None,
        nodes_down=tuple(sorted(offline_members)),
        member_count=len(members),
    )
