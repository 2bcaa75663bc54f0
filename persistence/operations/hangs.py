"""Find the command handlers that keep timing out, and the time of the last applied command."""

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from persistence.engine.database import Database
from persistence.inbox.status import ended_ids_among, read_last_applied_at
from persistence.processes.reports import ROLE_CONSUMER, ProcessStatus


class ConsumerProgress(NamedTuple):
    """The facts that tell whether consumers with a problem still apply commands.

    Attributes:
        last_applied_at: When a command was last applied. None if the inbox has no such command,
            or if no consumer has a problem.
        timeouts: For each unfinished command whose handler has timed out, the consumers that
            exited because of it.
    """

    last_applied_at: datetime | None
    timeouts: dict[UUID, list[ProcessStatus]]


def read_consumer_progress(
    database: Database, component: str, processes: Sequence[ProcessStatus]
) -> ConsumerProgress:
    """Read the progress of these processes' consumers. May raise `PersistenceError`."""
    consumers = [process for process in processes if process.role == ROLE_CONSUMER]
    if not any(consumer.trouble or consumer.hung_command for consumer in consumers):
        return ConsumerProgress(None, {})
    timeouts: dict[UUID, list[ProcessStatus]] = defaultdict(list)
    for consumer in consumers:
        if consumer.hung_command:
            timeouts[consumer.hung_command].append(consumer)
    for command_id in ended_ids_among(database, component, list(timeouts)):
        del timeouts[command_id]
    return ConsumerProgress(read_last_applied_at(database, component), dict(timeouts))
