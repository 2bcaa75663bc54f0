"""Read a component's backlog, failures, locks and processes, for `doctor` and the console."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateFinder
from persistence.dead_letters.grouping import DeadLetterGroup, DeadLetterGroups
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.locks import create_inter_process_lock
from persistence.engine.queries import select_filtered_by_component
from persistence.inbox.results import RETRYING
from persistence.operations.backlog import read_backlog, select_in_one_row
from persistence.outbox.store import relay_lock_and_channel_name
from persistence.processes.releases import RunningRelease, read_running_releases
from persistence.processes.reports import ProcessStatus
from persistence.tables import dead_letters, inbox, retries
from persistence.waiting.command import Reason
from persistence.waiting.failing_commands import FailingCommands, read_failing_commands
from persistence.waiting.lock_waits import (
    LockBlockedWaitList,
    LockHolder,
    find_blocked_wait_lists,
    find_lock_holders,
)
from persistence.waiting.task_status import TaskTypeStatus

MAX_REPORTED_DEAD_LETTER_CAUSES = 3  # groups of dead letters that the status names
# A dead letter counts as new for this long, as in the alert rule.
DEAD_LETTER_IS_NEW_FOR_SECONDS = 600.0

_SELECT_TIMES = select_in_one_row(
    select_filtered_by_component(retries, sa.func.min(retries.c.due_at)),
    select_filtered_by_component(dead_letters, sa.func.max(dead_letters.c.died_at)),
    select_filtered_by_component(inbox, sa.func.min(inbox.c.recorded_at)).where(
        inbox.c.status != RETRYING
    ),
    select_filtered_by_component(inbox, sa.func.max(inbox.c.recorded_at)),
)


@dataclass(frozen=True)
class WorkStatus:
    """A report on a component's backlog, failures, locks and processes at one moment.

    Ages are in seconds by the database's clock, and None if there is no such row.

    Attributes:
        outbox: The number of unsent events and replies.
        oldest_event: The age of the oldest unsent event.
        retries: The number of waiting commands, except tasks and those that wait for a date.
        overdue: How long the next waiting command has been due.
        dead_letters: The number of dead letters by kind, the most frequent kind first.
        alerting: The number of dead letters that are neither cancelled commands nor on hold.
        causes: The main groups of these: first those with new dead letters, then the largest.
        new_letters: The number of new dead letters, by the id of each group that has any.
        newest_dead_letter: The age of the newest dead letter.
        remembered: The age of the oldest ended command in the inbox.
        failing: The number of commands that wait for a retry after a failed attempt.
        newly_failing: The number of these that began to wait in the last minute.
        failure: The most frequent error among the latest of these.
        idle: The time since the inbox last recorded a command.
        locked: The wait lists that are blocked by a database lock.
        holders: The database sessions that hold such locks.
        relay_works: Whether a relay holds the relay's lock.
        processes: The running processes, and those that have recently died.
        at: The time of this status.
        tasks: The unfinished tasks of each type that has any.
        failing_by_type: The number of failing commands by type, the most frequent type first.
        blocked: The number of commands that wait behind the failing ones.
        releases: The releases of the running consumers. Read only if commands are failing.
        failing_since: When the oldest failing command began to wait.
    """

    outbox: int
    oldest_event: float | None
    retries: int
    overdue: float | None
    dead_letters: dict[str, int]
    alerting: int
    causes: list[DeadLetterGroup]
    new_letters: dict[str, int]
    newest_dead_letter: float | None
    remembered: float | None
    failing: int
    newly_failing: int
    failure: str | None
    idle: float | None
    locked: list[LockBlockedWaitList]
    holders: list[LockHolder]
    relay_works: bool
    processes: list[ProcessStatus]
    at: datetime
    tasks: Sequence[TaskTypeStatus] = ()
    failing_by_type: dict[str, int] = field(default_factory=dict)
    blocked: int = 0
    releases: Sequence[RunningRelease] = ()
    failing_since: datetime | None = None

    def age(self, time: datetime) -> float:
        """Return the seconds from the given time until this status was read, at least 0."""
        return max(0.0, (self.at - time).total_seconds())


def read_work_status(
    database: Database, component: str, find_aggregate: AggregateFinder | None = None
) -> WorkStatus:
    """Query a component's backlog, failures, locks and processes. May raise `PersistenceError`.

    Without `find_aggregate`, the blocked wait lists of integer and text ids have no id.
    """
    counts = read_backlog(database, component)
    now = database.now()
    (row,) = database.read(_SELECT_TIMES, {"component": component})
    next_due_at, last_letter_at, first_command_at, last_command_at = row
    failing = FailingCommands({})
    if counts.waiting[Reason.ATTEMPT]:
        failing = read_failing_commands(database, component)
    releases = read_running_releases(database, component, counts.processes) if failing.total else []
    causes, new_letters = _dead_letter_groups_to_report(DeadLetterGroups(database, component), now)
    wait_lists = []
    if counts.waiting[Reason.LOCK]:
        wait_lists = find_blocked_wait_lists(database, component, find_aggregate)
    with translate_driver_errors(), database.autocommit_connection() as connection:
        relay_works = create_inter_process_lock(
            database, connection, relay_lock_and_channel_name(component)
        ).is_held()
    most_frequent_kinds = Counter(counts.dead_letters).most_common()
    return WorkStatus(
        outbox=counts.outbox_messages,
        oldest_event=None if counts.oldest_event is None else now.timestamp() - counts.oldest_event,
        retries=counts.retries,
        overdue=next_due_at and max(0.0, (now - next_due_at).total_seconds()),
        dead_letters={kind: count for kind, count in most_frequent_kinds if count},
        alerting=sum(
            count for kind, count in counts.alerting.items() if kind != DEAD_LETTER_KIND_CANCELLED
        ),
        causes=causes,
        new_letters=new_letters,
        newest_dead_letter=last_letter_at and (now - last_letter_at).total_seconds(),
        remembered=first_command_at and (now - first_command_at).total_seconds(),
        failing=failing.total,
        newly_failing=failing.new,
        failure=failing.error,
        idle=last_command_at and max(0.0, (now - last_command_at).total_seconds()),
        locked=wait_lists,
        holders=find_lock_holders(database, wait_lists),
        relay_works=relay_works,
        processes=counts.processes,
        at=now,
        tasks=counts.tasks,
        failing_by_type=failing.count_by_type,
        blocked=failing.blocked,
        releases=releases,
        failing_since=failing.since,
    )


def _dead_letter_groups_to_report(
    groups: DeadLetterGroups, now: datetime
) -> tuple[list[DeadLetterGroup], dict[str, int]]:
    """Return the dead-letter groups to report, and the count of new dead letters by group id."""
    new_since = now - timedelta(seconds=DEAD_LETTER_IS_NEW_FOR_SECONDS)
    growing = groups.largest(
        MAX_REPORTED_DEAD_LETTER_CAUSES, DeadLetterSelection(but_held=True, since=new_since)
    )
    largest = groups.largest(MAX_REPORTED_DEAD_LETTER_CAUSES, DeadLetterSelection(but_held=True))
    largest_by_id = {group.id: group for group in largest}
    # A group in `growing` counts only its new dead letters, so get the whole group.
    candidates = [largest_by_id.pop(group.id, None) or groups.find(group.id) for group in growing]
    candidates += largest_by_id.values()
    causes = [group for group in candidates if group][:MAX_REPORTED_DEAD_LETTER_CAUSES]
    return causes, {group.id: group.count for group in growing}
