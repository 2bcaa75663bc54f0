"""Checks for the causes that stop all commands: a hang, a freeze, a lock or a lost broker node."""

from uuid import UUID

from persistence.operations.lock_holders import LockHolder
from persistence.operations.status import ConsumerProgress, WorkStatus
from persistence.processes.reports import ROLE_CONSUMER, STATUS_OVERDUE_SECONDS, ProcessStatus
from persistence.processes.states import ProcessState
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    BROKER_CHECK_SUBJECT,
    PROCESSES_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.operations.doctor.processes import describe_process_problem
from worker.operations.doctor.queue_status import QueueStatus
from worker.runtime.units import format_count_with_noun, format_duration
from worker.runtime.watchdog import hang_timeout_seconds
from worker.settings import Settings

# After this many heartbeat intervals without a report, a consumer is dead rather than stalled.
SILENT_HEARTBEATS_UNTIL_DEAD = 4

_HANG_HEADLINE = "A command handler hangs."
_LOCK_STATES = (ProcessState.BLOCKED, ProcessState.TABLE_LOCKED)

MAX_LOCK_HOLDERS_SHOWN = 3
LOCK_HEADLINE = "A database lock is blocking commands."


def report_broker_nodes_down(work: WorkStatus, queue: QueueStatus | None) -> FindingIterator:
    """Report the offline nodes of the command queue, ahead of the problems that they cause."""
    if not queue or not queue.nodes_down:
        return
    count = len(queue.nodes_down)
    headline = "A RabbitMQ node is down." if count == 1 else f"{count} RabbitMQ nodes are down."
    sentence = f"{headline} Offline members of the command queue: {', '.join(queue.nodes_down)}."
    if queue.member_count:
        sentence += f" {_describe_quorum(queue.member_count - count, queue.member_count)}"
    remedy = (
        f"Start the offline {'node' if count == 1 else 'nodes'}, and check with"
        " `rabbitmqctl cluster_status`. Do not stop or restart another node until then."
    )
    is_a_process_affected = any(
        process.trouble.state in (ProcessState.NO_BROKER, ProcessState.WAITING_FOR_TAKEOVER)
        for process in work.processes
        if process.trouble
    )
    affected = _count_affected_commands(work, queue)
    if is_a_process_affected or not queue.consumers:
        build_finding = BROKER_CHECK_SUBJECT.wrong
    else:
        build_finding = BROKER_CHECK_SUBJECT.warning
        if 2 * count < queue.member_count:
            sentence += " The queue has a majority and a consumer, so commands are delivered."
    yield build_finding("broker-nodes-down", sentence, remedy, affected_commands=affected)


def _describe_quorum(online_count: int, member_count: int) -> str:
    """Return how many members of a quorum queue are online, and how many more may fail."""
    majority = member_count // 2 + 1
    online = f"Online: {online_count} of {member_count}."
    if online_count < majority:
        return f"{online} The queue is stopped until {majority} are online."
    failures_until_stop = online_count - majority + 1
    verb = "fails" if failures_until_stop == 1 else "fail"
    return f"{online} If {failures_until_stop} more {verb}, the queue stops."


def report_stalled_consumer(
    work: WorkStatus, progress: ConsumerProgress, queue: QueueStatus | None, settings: Settings
) -> FindingIterator:
    """Report a consumer that does not apply its commands, or a handler that keeps timing out."""
    consumer = _find_stalled_consumer(work, queue, settings)
    if consumer:
        code, problem, remedy = _explain_stall(consumer, work, progress, settings)
    elif progress.timeouts:  # The next attempt has not begun yet.
        command_id = max(progress.timeouts, key=lambda each: len(progress.timeouts[each]))
        code = "handler-hangs"
        problem = f"{_HANG_HEADLINE} {_describe_timeouts(command_id, progress)}"
        remedy = _describe_hang_remedy(settings)
    else:
        return
    parts = [problem]
    if progress.last_applied_at:
        age = format_duration(work.age(progress.last_applied_at))
        parts.append(f"The last command was applied {age} ago.")
    if queue:
        parts.append(queue.describe_counts(_count_reported_unacknowledged(work)))
    if work.retries:
        parts.append(f"Waiting in the database: {work.retries:,}.")
    affected = _count_affected_commands(work, queue)
    yield PROCESSES_CHECK_SUBJECT.wrong(
        code, " ".join(parts), remedy, page="/processes#consumers", affected_commands=affected
    )


def _find_stalled_consumer(
    work: WorkStatus, queue: QueueStatus | None, settings: Settings
) -> ProcessStatus | None:
    """Return the active consumer with a problem that RabbitMQ still delivers to, if any."""
    active = _active_consumers(work)
    healthy_count = sum(process.trouble is None for process in active)
    max_silence_seconds = SILENT_HEARTBEATS_UNTIL_DEAD * settings.heartbeat
    stalled = [each for each in active if each.trouble and each.silent < max_silence_seconds]
    if not stalled or not queue or queue.consumers <= healthy_count:
        return None
    is_idle = work.idle is None or work.idle > STATUS_OVERDUE_SECONDS - 1
    if not is_idle and not healthy_count:
        return None  # Commands are being applied, so the consumer only seems to be stalled.
    return min(stalled, key=lambda process: process.silent)


def _active_consumers(work: WorkStatus) -> list[ProcessStatus]:
    """Return the active consumers, except those that have exited because of a timeout."""
    return [
        process
        for process in work.processes
        if process.role == ROLE_CONSUMER and process.is_active and not process.hung_command
    ]


def _explain_stall(
    consumer: ProcessStatus, work: WorkStatus, progress: ConsumerProgress, settings: Settings
) -> tuple[str, str, str]:
    """Return the code, the headline and facts about a stalled consumer, and the remedy."""
    assert consumer.trouble
    fact = f"{describe_process_problem(consumer)}."
    if consumer.trouble.state is ProcessState.NOT_REPORTING:
        remedy = "It is frozen, or its host is down. Kill it, so that another consumer takes over."
        return "consumer-unresponsive", f"A consumer is not responding. {fact}", remedy
    if consumer.command:
        parts = [_HANG_HEADLINE, fact]
        if consumer.command_type:
            parts.append(f"The command's type is {consumer.command_type}.")
        if consumer.command in progress.timeouts:
            parts.append(_describe_timeouts(consumer.command, progress))
        return "handler-hangs", " ".join(parts), _describe_hang_remedy(settings)
    holders = describe_lock_holders(work)
    if holders and consumer.trouble.state in _LOCK_STATES:
        return "consumer-locked", f"{LOCK_HEADLINE} {holders} {fact}", describe_lock_remedy(work)
    problem = f"A consumer is stalled. {fact} {holders}".rstrip()
    return "consumer-stalled", problem, "Read its log for the cause."


def _describe_timeouts(command_id: UUID, progress: ConsumerProgress) -> str:
    times = format_count_with_noun(len(progress.timeouts[command_id]), "time")
    return f"The handler of command {command_id} has timed out {times}."


def _describe_hang_remedy(settings: Settings) -> str:
    timeout = format_duration(hang_timeout_seconds(settings.heartbeat))
    return (
        f"A consumer exits when a handler has run for {timeout} at most, and logs the handler's"
        f" stack. The next consumer tries the command again. After {settings.max_attempts:,}"
        " timeouts, it becomes a dead letter with that stack. If this began with a deployment,"
        " roll it back. Otherwise, find in the stack the call that the handler waits for."
    )


def _count_reported_unacknowledged(work: WorkStatus) -> int:
    return sum(consumer.held for consumer in _active_consumers(work))


def _count_affected_commands(work: WorkStatus, queue: QueueStatus | None) -> int:
    """Count all unfinished commands."""
    ready = queue.ready if queue else 0
    return ready + _count_reported_unacknowledged(work) + work.retries


def describe_lock_holders(work: WorkStatus) -> str:
    """Return a text that names up to three database sessions whose locks block commands."""
    holders = work.holders[:MAX_LOCK_HOLDERS_SHOWN]
    return " ".join(_describe_lock_holder(holder, work) for holder in holders)


def _describe_lock_holder(holder: LockHolder, work: WorkStatus) -> str:
    identity = f"user {holder.user}"
    if holder.application:
        identity += f", application {holder.application}"
    noun = "table" if len(holder.tables) == 1 else "tables"
    sentence = (
        f"Session {holder.pid} ({identity}) holds locks in the {noun} {', '.join(holder.tables)}"
    )
    if holder.since:
        sentence += f", in a transaction that began {format_duration(work.age(holder.since))} ago"
    return f"{sentence}."


def _name_most_affected_aggregate(work: WorkStatus) -> str:
    """Return a sentence that names the aggregate with the longest wait list, if it is known."""
    longest = work.locked[0]
    if longest.aggregate_id is None:
        return ""
    aggregate_type = longest.aggregate_type or "id"
    label = "Blocked aggregate:" if len(work.locked) == 1 else "Most affected:"
    return f" {label} {aggregate_type} {longest.aggregate_id}."


def build_lock_blocked_commands_warning(work: WorkStatus) -> CheckFinding:
    """Create the `doctor` warning about commands blocked by a database lock. One must exist."""
    command_count = sum(wait_list.commands for wait_list in work.locked)
    blocked_since = min(wait_list.since for wait_list in work.locked)
    sentence = (
        f"{LOCK_HEADLINE} Blocked: {format_count_with_noun(command_count, 'command')} of"
        f" {format_count_with_noun(len(work.locked), 'aggregate')},"
        f" the oldest for {format_duration(work.age(blocked_since))}."
        f"{_name_most_affected_aggregate(work)} {describe_lock_holders(work)}"
    )
    return BACKLOG_CHECK_SUBJECT.warning(
        "commands-locked",
        sentence.rstrip(),
        describe_lock_remedy(work),
        page="/waiting#locks",
        affected_commands=command_count,
    )


def describe_lock_remedy(work: WorkStatus) -> str:
    """Return the advice on how to end a lock that blocks commands."""
    retry = "The commands are applied automatically when the lock is released."
    if not work.holders:
        return retry
    statement = f"SELECT pg_terminate_backend({work.holders[0].pid})"
    return f"Ask the session's owner to end its transaction, or run `{statement}`. {retry}"
