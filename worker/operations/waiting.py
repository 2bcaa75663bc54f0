"""Explain and cancel waiting commands, which are stored to be applied later."""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches
from uuid import UUID

from domain.exceptions import DomainError
from persistence.engine.errors import ConcurrentWrite
from persistence.waiting.kinds import INTERRUPTED_COMMAND_ERROR, Reason
from persistence.waiting.reports.groups import WaitingCommandGroup
from persistence.waiting.reports.reader import WaitingCommands, WaitingCommandView
from persistence.waiting.reports.states import WaitState
from worker.component import Component
from worker.processing.builtin import BuiltinHandlers
from worker.processing.recorder import Recorder
from worker.runtime.units import format_duration, format_estimate

MAX_CANCEL_ATTEMPTS = 5  # a cancellation is repeated if it collides with a consumer's attempt
SHORT_ID_LENGTH = 8
MIN_OVERDUE_SECONDS = 5  # a command that has been due for less is about to run
OMITTED_PLANNED_NOTICE = (
    "Too many commands are planned to check them all against this period."
    " Only the next and the newest of them are listed, and the others are estimated."
)

_PAUSED_TEXT = "waits for the end of a pause"
_TEXT_BY_WAIT_REASON: dict[str, str] = {
    Reason.LOCK: "waits for a lock",
    Reason.ATTEMPT: "waits for a retry",
    Reason.DATE: "waits for its due time",
    Reason.TURN: "blocked by an earlier command",
    Reason.TASK: "waits for a task process",
}


def explain_wait_reason(reason: str) -> str:
    """Return a phrase for a stored reason, which a newer release may have introduced."""
    return _TEXT_BY_WAIT_REASON.get(reason, f"waits for {reason}")


def explain_group_wait(group: WaitingCommandGroup) -> str:
    """Return a phrase that says why the commands of a group wait. It never quotes an error."""
    if group.planned:
        return explain_wait_reason(Reason.DATE)
    if group.paused:
        return _PAUSED_TEXT
    if 2 * group.blocked >= group.commands:
        return "blocked by an earlier task"
    if group.reason == Reason.TASK and group.failed:
        return explain_wait_reason(Reason.ATTEMPT)
    if group.reason == Reason.DATE:
        return "due, waits for a consumer"
    return explain_wait_reason(group.reason)


def planned_commands_notice(count: int) -> str:
    """Return the warning for an action on many commands, of which `count` are only planned."""
    verb = "is" if count == 1 else "are"
    return f"{count:,} of the selected commands {verb} only planned: not failed, and not due yet."


def suggest_command_types(waiting: WaitingCommands) -> list[str]:
    """Return the types of waiting commands that resemble a type filter which none of them has."""
    if not waiting.type:
        return []
    groups = replace(waiting, type=None, only_failed=False).causes()
    types = sorted({group.type for group in groups if group.type})
    if waiting.type in types:
        return []
    containing = [name for name in types if waiting.type.casefold() in name.casefold()]
    return containing or get_close_matches(waiting.type, types, cutoff=0.8)


def explain_wait(row: WaitingCommandView) -> str:  # noqa: PLR0911 - one return for each phrase
    """Return a phrase that says why a command waits. It never quotes a message or an error."""
    if row.blocked_by:
        return f"blocked by {_noun_for(row)} {str(row.blocked_by)[:SHORT_ID_LENGTH]}"
    if row.is_abandoned:
        return "its task process is silent; another one takes over once that has ended"
    if row.wait_state is WaitState.RUNNING:
        return "running in a task process"
    if row.wait_state is WaitState.PAUSED:
        return _PAUSED_TEXT
    if row.unfinished_starts:
        return f"started {row.unfinished_starts} times without a result"
    if row.error == INTERRUPTED_COMMAND_ERROR:
        return "waits for a retry; not known to have caused the exit"
    if row.reason == Reason.DATE and row.wait_state is WaitState.DUE:
        return _explain_due_command(row.overdue)
    if row.is_task and row.has_failed:
        return explain_wait_reason(Reason.ATTEMPT)
    if row.wait_state is WaitState.PLANNED:
        return explain_wait_reason(Reason.DATE)
    if row.reason == Reason.TURN and row.due_at:
        return "waits for a consumer"  # The commands before it have ended.
    return explain_wait_reason(row.reason)


def _noun_for(row: WaitingCommandView) -> str:
    return "task" if row.is_task else "command"


def _explain_due_command(seconds: float) -> str:
    if seconds < MIN_OVERDUE_SECONDS:
        return "due, waits for a consumer"
    return f"overdue by {format_duration(seconds)}, waits for a consumer"


def explain_failed_cancel_or_reschedule(row: WaitingCommandView | None) -> str:
    """Return a phrase that says why a waiting command could not be rescheduled or cancelled."""
    if row is None:
        return "is not a waiting command"
    if row.blocked_by:
        return f"is blocked by {_noun_for(row)} {row.blocked_by}"
    if row.is_abandoned:
        return "is a task whose lease has not ended, and was not changed"
    if row.wait_state is WaitState.RUNNING:
        return "is a task that is running, and was not changed"
    if row.reason == Reason.LOCK:
        return "waits for a lock, and cannot be postponed"
    return "is due or is being applied, and was not changed"


def cancel_waiting_command(
    component: Component, command_id: UUID, dead_lease_ids: Collection[UUID] = ()
) -> bool:
    """End a waiting command as failed, with a dead letter. Return False if it is not waiting.

    If a consumer is applying the command, the transaction that commits first wins. After the
    cancellation, a copy of the command that is still in the queue counts as a duplicate.

    An internal command has no sender, so nobody is notified. The replay of a cancelled command
    applies it at once, whatever its date.
    """
    for _ in range(MAX_CANCEL_ATTEMPTS):
        with suppress(ConcurrentWrite):
            # A consumer's attempt has just failed, or has ended the command.
            return bool(cancel_commands_in_one_transaction(component, [command_id], dead_lease_ids))
    raise ConcurrentWrite(
        f"The command {command_id} was not cancelled, because a consumer keeps retrying it."
        " Try again."
    )


def cancel_commands_in_one_transaction(
    component: Component, command_ids: Sequence[UUID], dead_lease_ids: Collection[UUID] = ()
) -> set[UUID]:
    """Cancel waiting commands in one transaction. Return the ids of those that were cancelled."""
    cancelled_ids = set()
    with component.open_batch() as batch:
        handlers = BuiltinHandlers(batch, component, Recorder(batch, component))
        batch.inbox.read(command_ids)
        for command_id in command_ids:
            with suppress(DomainError):
                handlers.cancel(command_id, dead_lease_ids)
                cancelled_ids.add(command_id)
        batch.commit()
    return cancelled_ids


def describe_states(counts: Mapping[WaitState, int], *, is_estimate: bool) -> str:
    """Return a phrase such as `3 due, 1 running`, which leaves out the states without a command.

    `is_estimate` tells whether the number of planned commands is estimated.
    """
    phrases = []
    for state in filter(counts.get, WaitState):
        is_rough = is_estimate and state is WaitState.PLANNED
        phrases.append(f"{format_estimate(counts[state], is_estimate=is_rough)} {state}")
    return ", ".join(phrases)
