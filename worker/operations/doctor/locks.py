"""Builds the `worker doctor` warning about commands that are blocked by database locks."""

from persistence.operations.lock_holders import LockHolder
from persistence.operations.status import WorkStatus
from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, CheckFinding
from worker.runtime.units import format_count_with_noun, format_duration

MAX_LOCK_HOLDERS_SHOWN = 3
LOCK_HEADLINE = "A database lock is blocking commands."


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
