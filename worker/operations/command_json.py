"""The forms of a command in JSON. Programs read them, so keys may be added, but never changed."""

from typing import Any

from persistence.inbox.reader import WAITING
from persistence.waiting.reports.states import WaitState
from worker.operations.command_view import CommandView, EntryKind

Json = dict[str, Any]


def waiting_json(command: CommandView) -> Json:
    """Return the form for lists of waiting commands.

    JSON keys:
        aggregate_id (string or integer or null): The id of its aggregate, or of the only aggregate
            that a task names. In a list, it is null if the body is larger than 4,096 bytes.
        sent (integer): Always 0.
        is_running (boolean): Whether a process holds the task's lease. If that process dies, the
            value stays true until another one takes over.
        is_planned (boolean): Whether it only waits for a date that has not come, also after
            `RetryLater`.
        is_task (boolean): Whether it is a task.
        is_internal (boolean): Whether it is an internal command.
        explanation (string): What it waits for, in words.
        next_attempt (string): The attempt that it waits for, such as `4 of 5`. The limit is the
            `MAX_ATTEMPTS` of the program that shows it. A task has only the number.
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

    JSON keys:
        state (string): `applied`, `rejected`, `failed`, `waiting` or `unknown`. A task is `waiting`
            even while it runs. A command from the queue is `unknown` until its transaction commits.
        at (time or null): When it ended, or began to wait.
        outcome ([message] or null): Its outcome, if it has ended and `forget` has not erased that.
        waiting ([waiting command] or null): The details of an unfinished command or task.
        error (string or null): The last error of a command that has failed before it ended. While
            it waits, the error is in `waiting`.
        is_task (boolean): Whether it is a task.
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

    JSON keys:
        type (string or null): The message type, or else the type that its outcome names.
        aggregate_type (string or null): The type of the aggregate to whose history it belongs.
        aggregate_id (string or null): The id of that aggregate. Even an integer id is a string.
        attempt (integer): The number of the attempt that ended it, or that it waits for.
        error (string or null): Its last error, also from before a replay, or from its dead letter.
        kind (string): `command`, `task`, `foreign event` or `schedule run`.
        state (string): `applied`, `rejected` or `failed`. While it waits, this is its `wait_state`.
        summary (string): What became of it, or what it waits for, in words. It may be empty.
        at (time): When it ended, or began to wait.
        due_at (time or null): The time of its next attempt, if it has one.
        failed_at (array of time): The times of its first and its latest failed attempts.
        reason (string or null): The code and the reason of a rejection.
        events (array of [saved event]): The events that it has saved.
        dead_letter (integer or null): The id of its dead letter, if that is still stored.
        headers (object): Its headers that `CORRELATION_HEADERS` names.
        depth (integer): How many of its causes stand above it in the timeline, 4 at most.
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

    JSON keys:
        aggregate_id (string or null): The id of that aggregate. Even an integer id is a string.
        is_running (boolean): False if the handler has timed out, or if its consumer has exited or
            does not respond. A terminal and the console then show `interrupted`.
        explanation (string): What has happened to the handler, and in which process.
    """
    return _names_json(command) | {"is_running": command.is_running, "explanation": command.summary}


def _common_json(command: CommandView) -> Json:
    """Return a command's names, its attempt and its origin.

    JSON keys:
        attempt (integer or null): The number of the attempt that ended it, or that it waits for.
        error (string or null): The error of its last failed attempt.
    """
    attempts = {"attempt": command.attempt, "error": command.error}
    return _names_json(command) | attempts | command.origin._asdict()


def _names_json(command: CommandView) -> Json:
    """Return the keys that name a command and its aggregate.

    JSON keys:
        id (string): The `command_id`.
        type (string or null): The message type, if it is known.
        aggregate_type (string or null): The type of its aggregate, if that is known.
        aggregate_id (string or integer or null): The id of that aggregate.
    """
    aggregate = {"aggregate_type": command.aggregate_type, "aggregate_id": command.aggregate_id}
    return {"id": command.id, "type": command.type, **aggregate}
