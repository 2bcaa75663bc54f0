"""Find the command handlers that keep timing out, and the time of the last applied command."""

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.inbox.results import APPLIED, RETRYING
from persistence.processes.reports import ROLE_CONSUMER, ProcessStatus
from persistence.tables import inbox

# The error of a waiting command that was stored because its consumer exited.
INTERRUPTED_COMMAND_ERROR = "a consumer exited while this command was unacknowledged"

_SELECT_LAST_APPLIED_AT = select_filtered_by_component(
    inbox, sa.func.max(inbox.c.recorded_at)
).where(inbox.c.status == APPLIED)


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
    parameters = {"component": component}
    timeouts: dict[UUID, list[ProcessStatus]] = defaultdict(list)
    for consumer in consumers:
        if consumer.hung_command:
            timeouts[consumer.hung_command].append(consumer)
    select_finished = select_filtered_by_component(inbox, inbox.c.command_id).where(
        inbox.c.command_id.in_(list(timeouts)), inbox.c.status != RETRYING
    )
    for (command_id,) in database.read(select_finished, parameters):
        del timeouts[command_id]
    ((last_applied_at,),) = database.read(_SELECT_LAST_APPLIED_AT, parameters)
    return ConsumerProgress(last_applied_at, dict(timeouts))
