"""Builds the give-up task, which calls the method under `@on_give_up` for a task that has failed.

It is a follow-up with the same body, under another id and type. So operators can read, find, replay
and erase it like the task itself. No code of the project runs here: the task may have crashed.
"""

from copy import copy
from uuid import UUID

from domain.ids import derive_command_id
from domain.messages import Task
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import encode_headers, without_failures, without_origin
from persistence.waiting.kinds import FromCommand
from worker.amqp.wire import ReceivedMessage, message_from_stored_command, to_storable_text
from worker.component import Component
from worker.definition.give_up import give_up_type
from worker.processing.decoding import DecodedMessage, inspect_message
from worker.processing.follow_ups import FIRST_ATTEMPT


def give_up_task_id(task_id: UUID) -> UUID:
    """Return the id of the give-up task for a task. The rule must not change."""
    return derive_command_id(task_id, "give-up")


def build_give_up_task(
    component: Component, task: ReceivedMessage, task_id: UUID, reason: str
) -> DecodedMessage | None:
    """Return the give-up task for a task that becomes a dead letter; None if it gets none."""
    new_type = give_up_type(task.type or "")
    if new_type not in component.handler_by_task_type or task.retry_headers.is_given_up:
        return None
    new_id = give_up_task_id(task_id)
    properties = task.to_stored_command().properties
    headers = without_failures(without_origin(properties["headers"]))
    headers |= encode_headers(origin=FromCommand(task_id), attempt=FIRST_ATTEMPT)
    headers |= encode_headers(is_internal=True, give_up_reason=to_storable_text(reason))
    properties |= {"type": new_type, "message_id": str(new_id), "headers": headers}
    body = task.body.replace(str(task_id).encode(), str(new_id).encode())
    return inspect_message(component, message_from_stored_command(StoredCommand(body, properties)))


def given_up_task_and_reason(decoded: Task, message: ReceivedMessage) -> tuple[Task, str]:
    """Return the arguments of the method: the task under its own id, and the reason."""
    task = copy(decoded)
    object.__setattr__(task, "command_id", message.cause_id)
    return task, message.retry_headers.give_up_reason
