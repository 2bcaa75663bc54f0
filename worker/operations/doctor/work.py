"""Checks that messages keep flowing through the outbox, the waiting commands and the inbox."""

from persistence.config.project import cli_program_name
from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.operations.status import WorkStatus, read_consumer_progress
from persistence.outbox.routes import ReturnedEvents
from persistence.waiting.kinds import INTERRUPTED_COMMAND_ERROR
from worker.operations.doctor.dead_letters import (
    build_dead_letter_group_warning,
    check_dead_letters,
    warn_if_held_dead_letter_groups_grew,
)
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    MAX_DELAY_SECONDS,
    CheckFinding,
    FindingIterator,
)
from worker.operations.doctor.incoming import check_incoming_commands, report_misaddressed_commands
from worker.operations.doctor.processes import check_consumer_processes, check_outbox_relay
from worker.operations.doctor.queue_status import QueueStatus
from worker.operations.doctor.stalls import (
    build_lock_blocked_commands_warning,
    report_broker_nodes_down,
    report_stalled_consumer,
)
from worker.operations.failure_summary import describe_failing_commands
from worker.operations.republishing import republish_command
from worker.operations.waiting import describe_states
from worker.runtime.units import (
    format_count_with_noun,
    format_duration,
    format_estimate,
    format_utc_time,
)
from worker.settings import Settings

INBOX_PURGE_GRACE_DAYS = 1
SECONDS_PER_DAY = 86400


def check_processes_and_backlogs(
    work: WorkStatus, queue: QueueStatus | None, database: Database, settings: Settings
) -> FindingIterator:
    """Check the processes, the outbox, the waiting commands, the dead letters and the inbox."""
    progress = read_consumer_progress(database, settings.component_name, work.processes)
    yield from report_broker_nodes_down(work, queue)
    yield from report_stalled_consumer(work, progress, queue, settings)
    yield check_outbox_relay(work)
    if work.returned:
        yield _build_returned_events_warning(work.returned)
    queued_commands = queue.ready if queue else None
    # The finding about a hanging handler covers the consumers that it has ended.
    processes = [each for each in work.processes if each.hung_command not in progress.timeouts]
    yield from check_consumer_processes(processes, queued_commands, settings)
    if work.locked:
        yield build_lock_blocked_commands_warning(work)
    yield _check_outbox_delay(work)
    yield _check_waiting_delay(work)
    yield from check_incoming_commands(work)
    yield from report_misaddressed_commands(work, database, settings.component_name)
    is_caused_by_hang = progress.timeouts and work.failure == INTERRUPTED_COMMAND_ERROR
    if work.failing and not is_caused_by_hang:
        yield build_failing_commands_warning(work, settings.max_attempts)
    for group in work.causes:
        yield build_dead_letter_group_warning(group, work)
    yield check_dead_letters(work)
    yield _check_inbox_retention(work, settings)
    groups = DeadLetterGroups(database, settings.component_name)
    yield from warn_if_held_dead_letter_groups_grew(groups, work)


def _build_returned_events_warning(returned: ReturnedEvents) -> CheckFinding:
    events = format_count_with_noun(returned.events, "event")
    types = f" of {', '.join(returned.types)}" if returned.types else ""
    sentence = (
        f"Subscribers have missed events. The broker has returned {events}{types} that no queue"
        f" took, from {format_utc_time(returned.since)} UTC"
    )
    if returned.until:
        sentence += f" to {format_utc_time(returned.until)} UTC."
        first_step = "Check that the subscriber is bound, because a watcher also counts as a queue"
    else:
        sentence += " on. No later event has reached a queue yet."
        first_step = "Restore the subscriber's binding"
    remedy = (
        f"{first_step}. Then run `{republish_command(returned)}`. If nobody needs them, use the"
        " option --dismiss alone."
    )
    return BACKLOG_CHECK_SUBJECT.warning(
        "events-missed", sentence, remedy, affected_commands=returned.events
    )


def _check_outbox_delay(work: WorkStatus) -> CheckFinding:
    summary = f"Events and replies in the outbox: {work.outbox:,}."
    if not work.oldest_event or work.oldest_event <= MAX_DELAY_SECONDS:
        return BACKLOG_CHECK_SUBJECT.ok("events-on-time", summary)
    return BACKLOG_CHECK_SUBJECT.wrong(
        "events-late",
        f"Events are published late. {summary}"
        f" The oldest event has waited for {format_duration(work.oldest_event)}.",
        "Check that a relay is active, and read its log.",
    )


def _check_waiting_delay(work: WorkStatus) -> CheckFinding:
    """Report a command, such as a deadline, that is late. `check_tasks` reports late tasks."""
    counts = work.waiting_by_state
    amount = format_estimate(counts.total(), is_estimate=work.is_estimate)
    if states := describe_states(counts, is_estimate=work.is_estimate):
        amount += f" ({states})"
    summary = f"Waiting commands in the database: {amount}."
    if not work.overdue or work.overdue <= MAX_DELAY_SECONDS:
        return BACKLOG_CHECK_SUBJECT.ok("commands-on-time", summary)
    return BACKLOG_CHECK_SUBJECT.wrong(
        "commands-overdue",
        f"Waiting commands are overdue. {summary}"
        f" The next one is overdue by {format_duration(work.overdue)}.",
        "Check that a consumer is active, and read its log.",
    )


def _check_inbox_retention(work: WorkStatus, settings: Settings) -> CheckFinding:
    """Warn if the inbox has rows that should have been purged by now."""
    retention_days = settings.inbox_retention_days
    oldest_age_seconds = work.remembered or 0
    if oldest_age_seconds > (retention_days + INBOX_PURGE_GRACE_DAYS) * SECONDS_PER_DAY:
        return BACKLOG_CHECK_SUBJECT.warning(
            "inbox-not-purged",
            f"The inbox is not being purged. Its oldest entry is"
            f" {format_duration(oldest_age_seconds)} old;"
            f" INBOX_RETENTION_DAYS is {retention_days:g}.",
            "The relay purges the inbox. Check that one is active, and read its log.",
        )
    return BACKLOG_CHECK_SUBJECT.ok(
        "inbox-purged", f"The inbox keeps commands for {retention_days:g} days."
    )


def build_failing_commands_warning(work: WorkStatus, max_attempts: int) -> CheckFinding:
    """Name the types and the error of the failing commands, the blocked ones, and the release.

    All commands that wait for a retry are reported in this one warning. A command is blocked if it
    waits behind a failed command of the same aggregate. The release helps the operator to see
    whether the failures began with a deployment.
    """
    return BACKLOG_CHECK_SUBJECT.warning(
        "commands-failing",
        f"{describe_failing_commands(work)} New in the last minute: {work.newly_failing:,}.",
        f"Fix the cause: a command becomes a dead letter after {max_attempts:,} attempts."
        " If the failures began with a deployment, roll it back."
        f" `{cli_program_name()} waiting groups --failed` lists all errors.",
        page="/waiting?failed=1",
        affected_commands=work.failing + work.blocked,
    ).with_error("Most frequent error", work.failure)
