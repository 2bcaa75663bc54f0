"""Ends the tasks that `wire` has stored, by the code with which a task process records them."""

from collections.abc import Sequence
from uuid import uuid4

from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from domain.messages import Task
from domain.plain_errors import rejection_code
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting.task_claims import ClaimedTask
from worker.amqp.storable import to_storable_text
from worker.amqp.wire import message_from_stored_command
from worker.component import Component
from worker.processing.follow_ups import FollowUpEncoder
from worker.tasks.recording import record_attempts
from worker.tasks.results import FailedForGood, FinishedAttempt, Succeeded


def record_task_success(component: Component, task: Task, follow_ups: Sequence[FollowUp]) -> None:
    """Replace a stored task by its follow-ups.

    Raises:
        InvalidFollowUp: One cannot be encoded and read back. The task keeps waiting.
    """
    claimed = _claim(component, task)
    message = message_from_stored_command(claimed.message)
    now = component.database.now()
    encoded = FollowUpEncoder(component).encode(follow_ups, task, message, now)
    record_attempts(component, [FinishedAttempt(claimed, Succeeded(encoded))])


def record_task_rejection(component: Component, task: Task, rejection: DomainError) -> None:
    """Turn a stored task into a dead letter of the kind `rejected`."""
    code = rejection_code(rejection)
    reason = to_storable_text(f"{code}: {to_storable_text(rejection)}")
    failure = FailedForGood(DEAD_LETTER_KIND_REJECTED, reason)
    record_attempts(component, [FinishedAttempt(_claim(component, task), failure)])


def _claim(component: Component, task: Task) -> ClaimedTask:
    """Give one task a lease that has already ended, so that it stays due until it is recorded."""
    lease_id = uuid4()
    statement = (
        retries.update()
        .where(retries.c.command_id == task.command_id)
        .values(task_lease=lease_id)
        .returning(retries.c.task_type, retries.c.body, retries.c.properties)
    )
    with component.database.autocommit_connection() as connection:
        row = connection.execute(statement).one()
    message = StoredCommand(row.body, row.properties)
    return ClaimedTask(task.command_id, row.task_type, message, lease_id, crash_count=0)
