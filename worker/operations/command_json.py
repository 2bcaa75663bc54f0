"""The forms of a command in JSON. Programs read them, so keys may be added, but never changed."""

from typing import Any

from persistence.inbox.reader import WAITING
from persistence.waiting.states import WaitState
from worker.operations.command_view import CommandView, EntryKind

Json = dict[str, Any]


def waiting_json(command: CommandView) -> Json:
    """Return the form for lists of waiting commands.

    It has the fields of `WaitingCommandView` and of `CommandOrigin`, and these keys among others:

    - `is_planned`: whether it only waits for a date that has not come, also after `RetryLater`.
    - `is_task`, `is_internal`: whether it is a task, and whether it is an internal command.
    - `is_running`: whether a process holds the task's lease. If that process dies, the value stays
      true until the lease ends.
    - `next_attempt`: the attempt that it waits for, such as `4 of 5`. The limit is the
      `MAX_ATTEMPTS` of the program that shows it. A task has only the number.
    - `aggregate_id`: the id of its aggregate, or of the only aggregate that a task names, as the
      body has it. In a list, it is null if the body is larger than `MAX_LISTED_BODY_BYTES`.
    """
    assert command.wait is not None
    row = command.wait._asdict()
    del row["command"]
    return {
        **row,
        **_common_json(command),
        "sent": 0,
        "is_running": command.is_running,
        "is_planned": command.state == WaitState.PLANNED,
        "is_task": command.wait.is_task,
        "is_internal": command.is_internal,
        "explanation": command.summary,
        "next_attempt": command.next_attempt,
    }


def status_json(command: CommandView) -> Json:
    """Return the form for a command that was looked up, or that a search has found.

    It has the fields of `CommandOrigin`, and these keys among others:

    - `state`: `applied`, `rejected`, `failed`, `waiting` or `unknown`. A task is `waiting` even
      while it runs. A terminal and the console show the exact `WaitState` instead.
    - `waiting`: the details of an unfinished command or task, as `waiting_json` returns them.
    - `error`: the last error of a command that has failed before it ended.
    """
    return _common_json(command) | {
        "state": WAITING if command.wait else command.state,
        "at": command.at,
        "outcome": command.outcome,
        "waiting": waiting_json(command) if command.wait else None,
        "error": None if command.wait else command.error,
        "is_task": command.kind is EntryKind.TASK and command.type is not None,
    }


def entry_json(command: CommandView) -> Json:
    """Return the form for an entry of a timeline.

    `depth` tells its nesting under its parents. `at` is when it ended, or began to wait.
    """
    aggregate_type, aggregate_id = command.subject or (None, None)
    return _common_json(command) | {
        "type": command.type or command.reported_type,
        "aggregate_type": aggregate_type,
        "aggregate_id": aggregate_id,
        "attempt": command.attempt or 1,
        "error": command.last_error,
        "kind": command.kind,
        "state": command.state,
        "summary": command.summary,
        "at": command.at,
        "due_at": command.due_at,
        "failed_at": command.failed_at,
        "reason": command.reason,
        "events": command.events,
        "dead_letter": command.dead_letter,
        "headers": command.headers,
        "depth": command.depth,
    }


def running_json(command: CommandView) -> Json:
    """Return the form for a command whose handler is slow or has timed out.

    It has the command's `type` and its aggregate. `is_running` is false if the handler has timed
    out, or if its consumer has exited or does not respond. A terminal and the console then show
    `interrupted` instead of `running`.
    """
    return _names_json(command) | {"is_running": command.is_running, "explanation": command.summary}


def _common_json(command: CommandView) -> Json:
    attempts = {"attempt": command.attempt, "error": command.error}
    return _names_json(command) | attempts | command.origin._asdict()


def _names_json(command: CommandView) -> Json:
    aggregate = {"aggregate_type": command.aggregate_type, "aggregate_id": command.aggregate_id}
    return {"id": command.id, "type": command.type, **aggregate}
