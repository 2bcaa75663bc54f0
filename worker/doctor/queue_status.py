"""Reads the message and consumer counts of the command queue from RabbitMQ."""

from typing import NamedTuple

from worker.amqp.management import ManagementClient
from worker.amqp.topology import QueueOrExchangeStatus
from worker.doctor.management import get_queue_or_exchange_json_or_none
from worker.runtime.units import format_count_with_noun


class QueueStatus(NamedTuple):
    """The numbers of messages and consumers that RabbitMQ reports for the command queue.

    Attributes:
        ready: The number of messages that have not been delivered yet.
        consumers: The number of consumers.
        unacknowledged: The number of delivered messages without an acknowledgement. Only the
            management API reports it, up to ten seconds late. None without that API.
        nodes_down: The queue's member nodes that are offline. None without the management API.
    """

    ready: int
    consumers: int
    unacknowledged: int | None = None
    nodes_down: tuple[str, ...] | None = None

    def describe_backlog(self, reported_unacknowledged: int = 0) -> str:
        """Return the queue's backlog as a phrase, such as `at least 3 commands wait`.

        Args:
            reported_unacknowledged: The number of messages that the consumers themselves report
                to hold. It counts if it is larger than the broker's number.
        """
        count = self.ready + max(self.unacknowledged or 0, reported_unacknowledged)
        if self.consumers and not count:
            return "how many commands wait with consumers is not known"
        qualifier = "at least " if self.consumers else ""
        verb = "waits" if count == 1 else "wait"
        return f"{qualifier}{format_count_with_noun(count, 'command')} {verb}"


def read_queue_status(
    queue: QueueOrExchangeStatus, management: ManagementClient | None
) -> QueueStatus | None:
    """Return a queue's message and consumer counts, or None if it is missing or inaccessible.

    Raises:
        ManagementApiError: The management API failed.
    """
    if not queue.exists:
        return None
    details = None
    # The management API lags by some seconds. For a queue without consumers, it may still count
    # requeued messages as unacknowledged.
    if management and queue.consumers:
        details = get_queue_or_exchange_json_or_none(management, "queue", queue.declaration.name)
    if not details:
        return QueueStatus(queue.messages, queue.consumers)
    members = details.get("members") or []
    offline_members = set(members) - set(details.get("online", members))
    return QueueStatus(
        ready=queue.messages,
        consumers=queue.consumers,
        unacknowledged=details.get("messages_unacknowledged"),
        nodes_down=tuple(sorted(offline_members)),
    )
