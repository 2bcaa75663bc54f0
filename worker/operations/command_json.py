"""The forms of a command in JSON. Programs read them, so keys may be added, but never changed."""

from typing import Any

from persistence.inbox.reader import WAITING
from persistence.waiting.states import WaitState
from worker.operations.command_view import CommandView, EntryKind

Json = dict[str, Any]


def waiting_json(command: CommandView) -> Json:
    """Return the form for lists of waiting commands."""
    wait = command.wait
    assert wait is not None
    return {
        "id": command.id,
        "type": command.type,
        "aggregate_type": command.aggregate_type,
        "aggregate_id": command.aggregate_id,
        "attempt": command.attempt,
        "error": command.error,
        "is_running": command.is_running,
        "reason": wait.reason,
        "due_at": wait.due_at,
        "since": wait.since,
        "may_have_run": wait.may_have_run,
        "blocked_by": wait.blocked_by,
        "unfinished_starts": wait.unfinished_starts,
        "has_failed": wait.has_failed,
        "wait_state": wait.wait_state,
        "overdue": wait.overdue,
        "is_task": wait.is_task,
        "sent": 0,
        "is_planned": command.state == WaitState.PLANNED,
        "explanation": command.summary,
        "next_attempt": command.next_attempt,
        "is_internal": command.is_internal,
        "cause_id": command.cause_id,
        "schedule": command.schedule,
        "planned_at": command.planned_at,
        "exchange": command.exchange,
        "routing_key": command.routing_key,
    }


def status_json(command: CommandView) -> Json:
    """Return the form for a command that was looked up, or that a search has found."""
    return {
        "id": command.id,
        "state": WAITING if command.wait else command.state,
        "type": command.type,
        "at": command.at,
        "attempt": command.attempt,
        "outcome": command.outcome,
        "aggregate_type": command.aggregate_type,
        "aggregate_id": command.aggregate_id,
        "cause_id": command.cause_id,
        "schedule": command.schedule,
        "planned_at": command.planned_at,
        "exchange": command.exchange,
        "routing_key": command.routing_key,
        "waiting": waiting_json(command) if command.wait else None,
        "error": None if command.wait else command.error,
        "is_task": command.kind is EntryKind.TASK and command.type is not None,
    }


def entry_json(command: CommandView) -> Json:
    """Return the form for an entry of a timeline."""
    aggregate_type, aggregate_id = command.subject or (None, None)
    return {
        "id": command.id,
        "type": command.type or command.reported_type,
        "kind": command.kind,
        "state": command.state,
        "summary": command.summary,
        "at": command.at,
        "due_at": command.due_at,
        "attempt": command.attempt or 1,
        "error": command.last_error,
        "failed_at": command.failed_at,
        "reason": command.reason,
        "events": command.events,
        "dead_letter": command.dead_letter,
        "aggregate_type": aggregate_type,
        "aggregate_id": aggregate_id,
        "cause_id": command.cause_id,
        "exchange": command.exchange,
        "routing_key": command.routing_key,
        "schedule": command.schedule,
        "headers": command.headers,
        "depth": command.depth,
    }


def running_json(command: CommandView) -> Json:
    """Return the form for a command whose handler is slow or has timed out."""
    return {
        "id": command.id,
        "type": command.type,
        "aggregate_type": command.aggregate_type,
        "aggregate_id": command.aggregate_id,
        "is_running": command.is_running,
        "explanation": command.summary,
    }
