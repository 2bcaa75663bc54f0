"""Ends the tasks that `wire` has stored, by the code with which a task process records them."""

from collections.abc import Sequence

from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from domain.messages import Task
from domain.plain_errors import rejection_code
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED
from persistence.waiting.task_claims import ClaimedTask, TaskClaimer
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
    claimer = TaskClaimer(component.database, component.settings.component_name)
    return claimer.claim_by_id(task.command_id)
