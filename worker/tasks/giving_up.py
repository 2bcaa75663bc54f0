"""Builds the give-up task, which calls the method under `@on_give_up` for a task that has failed.

It is a follow-up with the same body, under another id and type. So operators can read, find, replay
and erase it like the task itself. No code of the project runs here: the task may have crashed.
"""

from copy import copy
from uuid import UUID

from domain.ids import derive_command_id
from domain.messages import Task
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import (
    EARLIER_ERROR_HEADER,
    GIVE_UP_REASON_HEADER,
    GIVEN_UP_HEADER,
    INTERNAL_COMMAND_HEADER,
    LAST_TASK_ATTEMPT_HEADER,
    REPLAY_ORIGIN_HEADER,
    encode_attempt,
    encode_origin,
    without_origin,
)
from persistence.waiting.kinds import FromCommand
from worker.amqp.wire import ReceivedMessage, message_from_stored_command, to_storable_text
from worker.component import Component
from worker.definition.give_up import give_up_type
from worker.processing.decoding import DecodedMessage
from worker.processing.follow_ups import FIRST_ATTEMPT
from worker.processing.inspection import inspect_message


def give_up_task_id(task_id: UUID) -> UUID:
    """Return the id of the give-up task for a task. The rule must not change."""
    return derive_command_id(task_id, "give-up")


def build_give_up_task(
    component: Component, task: ReceivedMessage, task_id: UUID, reason: str
) -> DecodedMessage | None:
    """Return the give-up task for a task that becomes a dead letter; None if it gets none."""
    new_type = give_up_type(task.type or "")
    if new_type not in component.handler_by_task_type or GIVEN_UP_HEADER in task.headers:
        return None
    new_id = give_up_task_id(task_id)
    properties = task.to_stored_command().properties
    headers = {
        name: value
        for name, value in without_origin(properties["headers"]).items()
        if name not in (EARLIER_ERROR_HEADER, LAST_TASK_ATTEMPT_HEADER, REPLAY_ORIGIN_HEADER)
    }
    headers |= encode_origin(FromCommand(task_id)) | encode_attempt(FIRST_ATTEMPT)
    headers[INTERNAL_COMMAND_HEADER] = 1
    headers[GIVE_UP_REASON_HEADER] = to_storable_text(reason)
    properties |= {"type": new_type, "message_id": str(new_id), "headers": headers}
    body = task.body.replace(str(task_id).encode(), str(new_id).encode())
    return inspect_message(component, message_from_stored_command(StoredCommand(body, properties)))


def given_up_task_and_reason(decoded: Task, message: ReceivedMessage) -> tuple[Task, str]:
    """Return the arguments of the method: the task under its own id, and the reason."""
    task = copy(decoded)
    object.__setattr__(task, "command_id", message.cause_id)
    return task, str(message.headers.get(GIVE_UP_REASON_HEADER, ""))
