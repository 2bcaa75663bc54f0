"""Checks that messages keep flowing through the outbox, the waiting commands and the inbox."""

from persistence.operations.groups import DeadLetterGroups
from persistence.operations.work_status import WorkStatus
from worker.doctor.dead_letters import (
    check_dead_letters,
    examine_causes_on_hold,
    explain_cause,
    explain_failing_commands,
)
from worker.doctor.findings import WORK, Finding, Findings
from worker.doctor.locks import explain_blocked_commands
from worker.doctor.processes import check_relay, examine_processes, find_stalled_consumer
from worker.doctor.queue_status import QueueStatus
from worker.runtime.units import format_duration
from worker.settings import Settings

MAX_BACKLOG_DELAY_SECONDS = 60
INBOX_PURGE_GRACE_DAYS = 1
SECONDS_PER_DAY = 86400


def examine_work(
    work: WorkStatus, queue: QueueStatus | None, groups: DeadLetterGroups, settings: Settings
) -> Findings:
    """Check the processes, the outbox, the waiting commands, the dead letters and the inbox."""
    yield from find_stalled_consumer(work, queue, settings)
    yield check_relay(work)
    queued_commands = queue.ready if queue else None
    yield from examine_processes(work.processes, queued_commands, settings)
    if work.locked:
        yield explain_blocked_commands(work)
    yield _check_backlog_delay(
        summary=f"Messages that wait in the outbox: {work.outbox:,}",
        delay_label="the oldest event for",
        delay_seconds=work.oldest_event,
        process_role="relay",
    )
    yield _check_backlog_delay(
        summary=f"Commands that wait for a lock, their turn or another attempt: {work.retries:,}",
        delay_label="the first is overdue by",
        delay_seconds=work.overdue,
        process_role="consumer",
    )
    if work.failing:
        yield explain_failing_commands(work)
    for group in work.causes:
        yield explain_cause(group, work)
    yield check_dead_letters(work)
    yield _check_inbox_retention(work, settings)
    yield from examine_causes_on_hold(groups, work)


def _check_backlog_delay(
    *, summary: str, delay_label: str, delay_seconds: float | None, process_role: str
) -> Finding:
    """Report a backlog, as an error if its oldest entry is delayed for too long."""
    if not delay_seconds or delay_seconds <= MAX_BACKLOG_DELAY_SECONDS:
        return WORK.ok(f"{summary}.")
    return WORK.wrong(
        f"{summary}; {delay_label} {format_duration(delay_seconds)}.",
        f"See that a {process_role} works; its log says what it waits for.",
    )


def _check_inbox_retention(work: WorkStatus, settings: Settings) -> Finding:
    """Warn if the inbox has rows that should have been purged by now."""
    retention_days = settings.inbox_retention_days
    oldest_age_seconds = work.remembered or 0
    if oldest_age_seconds > (retention_days + INBOX_PURGE_GRACE_DAYS) * SECONDS_PER_DAY:
        return WORK.warning(
            f"The inbox has commands of {format_duration(oldest_age_seconds)} ago;"
            f" it forgets after {retention_days:g}.",
            "See that a relay works; its log says why it does not forget.",
        )
    return WORK.ok(f"The inbox forgets commands after {retention_days:g} days.")
