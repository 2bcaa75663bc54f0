"""The status of a component, from which metrics, doctor, console and command line take figures.

A `Backlog` has the counts, which are cheap enough for each scrape. A `WorkStatus` is a backlog with
the causes behind it. The field names are keys of the console's JSON API. Ages are in seconds by the
database's clock, and None if there is no such row. Reading may raise `PersistenceError`.
"""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from persistence.aggregates.reference import AggregateFinder
from persistence.dead_letters.grouping import DeadLetterGroup, DeadLetterGroups
from persistence.dead_letters.status import (
    count_dead_letters,
    main_dead_letter_groups,
    read_last_died_at,
)
from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED
from persistence.engine.database import Database
from persistence.inbox.status import (
    command_series,
    ended_ids_among,
    read_inbox_time_span,
    read_last_applied_at,
)
from persistence.incoming.status import MisaddressedCommand, find_misaddressed, read_incoming_status
from persistence.operations.lock_holders import LockHolder, find_lock_holders
from persistence.outbox.publications import ExchangeBacklog, read_exchange_backlogs
from persistence.outbox.reader import is_relay_lock_held, read_outbox_status
from persistence.outbox.routes import ReturnedEvents, read_routes_with_returns, sum_up_returns
from persistence.processes.releases import RunningRelease, read_running_releases
from persistence.processes.reports import (
    ROLE_CONSUMER,
    ROLE_RELAY,
    STATUS_OVERDUE_SECONDS,
    ProcessStatus,
    list_processes,
    read_known_components,
)
from persistence.processes.states import ProcessState
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.counts import (
    SELECT_AWAITED_DEADLINE_OR_TASK,
    FailingCommands,
    count_waiting_commands,
    read_failing_commands,
    read_overdue_seconds,
    total_by_state,
)
from persistence.waiting.reports.lock_waits import LockBlockedWaitList, find_blocked_wait_lists
from persistence.waiting.reports.states import WaitState
from persistence.waiting.reports.task_status import TaskTypeStatus, read_task_status

COMMAND_SERIES = command_series(SELECT_AWAITED_DEADLINE_OR_TASK)
_WITHOUT_BROKER = (ProcessState.NO_BROKER, ProcessState.BROKER_ALARM)


@dataclass(frozen=True, kw_only=True)
class Backlog:
    """The amount of unfinished work of a component. Counts stop at `MAX_COUNTED_ROWS`.

    Attributes:
        at: The time of this status.
        incoming: The number of incoming commands, which no consumer has settled yet.
        oldest_incoming: The age of the oldest of them.
        oldest_misaddressed: The age of the oldest incoming command for an unknown component.
        outbox: The number of unsent events and replies.
        oldest_event: The age of the oldest unsent event.
        returned: The events that subscribers have missed, until they are republished.
        waiting: The number of all waiting commands, by the reason for waiting.
        waiting_bytes: The total size of their bodies, by the reason for waiting.
        commands: The number of waiting commands in each state, except tasks.
        is_estimate: Whether the number of planned commands or tasks in these is estimated.
        retries: The number of waiting commands, except tasks and those that wait for a date.
        overdue: How long the next waiting command, other than a task, has been due.
        tasks: The unfinished tasks of each type that has any.
        dead_letters: The number of dead letters by kind, the most frequent kind first.
        not_on_hold: The number of dead letters whose group is not on hold, by kind.
        alerting: The number of dead letters that are neither cancelled commands nor on hold.
        processes: The running processes, and those that have recently died.
    """

    at: datetime
    incoming: int
    oldest_incoming: float | None
    oldest_misaddressed: float | None
    outbox: int
    oldest_event: float | None
    returned: ReturnedEvents | None = None
    waiting: dict[str, int]
    waiting_bytes: dict[str, int]
    commands: dict[WaitState, int]
    is_estimate: bool
    retries: int
    overdue: float | None
    tasks: Sequence[TaskTypeStatus]
    dead_letters: dict[str, int]
    not_on_hold: dict[str, int]
    alerting: int
    processes: list[ProcessStatus]

    @property
    def tasks_by_state(self) -> Counter[WaitState]:
        """The number of tasks of all types in each state."""
        return sum((Counter(tasks.count_by_state) for tasks in self.tasks), Counter[WaitState]())

    def age(self, time: datetime) -> float:
        """Return the seconds from the given time until this status was read, at least 0."""
        return max(0.0, (self.at - time).total_seconds())


@dataclass(frozen=True, kw_only=True)
class WorkStatus(Backlog):
    """A backlog with its causes: failures, locks, and the state of the relay.

    Attributes:
        causes: The main groups of alerting dead letters: first those that grow, then the largest.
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
        failing_by_type: The number of failing commands by type, the most frequent type first.
        blocked: The number of commands that wait behind the failing ones.
        releases: The releases of the running consumers. Read only if commands are failing.
        failing_since: When the oldest failing command began to wait.
        publications: The unsent publications of each exchange that has any. A `Backlog` lacks them,
            so that a scrape of a component without publications does not read their table.
    """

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
    failing_by_type: dict[str, int]
    blocked: int
    releases: Sequence[RunningRelease]
    failing_since: datetime | None
    publications: Sequence[ExchangeBacklog]

    @property
    def publication_count(self) -> int:
        """The number of unsent publications for all exchanges."""
        return sum(backlog.count for backlog in self.publications)

    @property
    def waiting_by_state(self) -> Counter[WaitState]:
        """The number of all waiting commands and tasks in each state."""
        return Counter(self.commands) + self.tasks_by_state

    @property
    def blocked_relays(self) -> list[ProcessStatus]:
        """The relays whose trouble keeps messages from being sent; none if one is healthy."""
        relays = [process for process in self.processes if process.role == ROLE_RELAY]
        if any(relay.is_active and not relay.trouble for relay in relays):
            return []
        # An obstacle at an exchange is no fault of the relay.
        ages = [backlog.age for backlog in self.publications if backlog.obstacle is None]
        longest_wait = max([self.oldest_event or 0, *ages])
        is_outbox_stuck = self.relay_works and longest_wait > STATUS_OVERDUE_SECONDS
        blocked = []
        for relay in relays:
            if relay.trouble is None:
                continue
            has_no_broker = relay.trouble.state in _WITHOUT_BROKER
            if has_no_broker or (relay.is_active and is_outbox_stuck):
                blocked.append(relay)
        return blocked


def read_backlog(database: Database, component_name: str) -> Backlog:
    """Count the unfinished work of a component."""
    counts, is_estimate = count_waiting_commands(database, component_name)
    incoming = read_incoming_status(database, component_name)
    misaddressed = read_misaddressed_commands(database, component_name)
    unsent = read_outbox_status(database, component_name)
    letters, not_on_hold = count_dead_letters(database, component_name)
    tasks = read_task_status(database, component_name)
    waiting = Counter({reason.value: 0 for reason in Reason})
    waiting_bytes = waiting.copy()
    for each in counts:
        waiting[each.reason] += each.commands
        waiting_bytes[each.reason] += each.body_bytes
    retry_count = waiting.total() - waiting[Reason.DATE]
    waiting[Reason.TASK] = sum(status.total for status in tasks)
    waiting_bytes[Reason.TASK] = sum(status.body_bytes for status in tasks)
    return Backlog(
        at=database.now(),
        incoming=incoming.command_count,
        oldest_incoming=incoming.oldest,
        oldest_misaddressed=misaddressed[0].age if misaddressed else None,
        outbox=unsent.message_count,
        oldest_event=unsent.oldest_event,
        returned=sum_up_returns(read_routes_with_returns(database, component_name)),
        waiting=waiting,
        waiting_bytes=waiting_bytes,
        commands=dict.fromkeys(WaitState, 0) | total_by_state(counts),
        is_estimate=is_estimate or any(status.is_estimate for status in tasks),
        retries=retry_count,
        overdue=read_overdue_seconds(database, component_name),
        tasks=tasks,
        dead_letters=letters,
        not_on_hold=not_on_hold,
        alerting=sum(not_on_hold.values()) - not_on_hold.get(DEAD_LETTER_KIND_CANCELLED, 0),
        processes=[
            each for each in list_processes(database, component_name) if not each.has_stopped
        ],
    )


def read_misaddressed_commands(
    database: Database, component_name: str
) -> list[MisaddressedCommand]:
    """Return an incoming command for each of some names of unknown components, the oldest first."""
    return find_misaddressed(database, {component_name, *read_known_components(database)})


def read_work_status(
    database: Database, component_name: str, find_aggregate: AggregateFinder | None = None
) -> WorkStatus:
    """Read a component's backlog and its causes.

    Without `find_aggregate`, the blocked wait lists of integer and text ids have no id.
    """
    backlog = read_backlog(database, component_name)
    failing = FailingCommands({})
    if backlog.waiting[Reason.ATTEMPT]:
        failing = read_failing_commands(database, component_name)
    releases = []
    if failing.total:
        releases = read_running_releases(database, component_name, backlog.processes)
    wait_lists = []
    if backlog.waiting[Reason.LOCK]:
        wait_lists = find_blocked_wait_lists(database, component_name, find_aggregate)
    causes, new_letters = main_dead_letter_groups(
        DeadLetterGroups(database, component_name), backlog.at
    )
    last_letter_at = read_last_died_at(database, component_name)
    first_command_at, last_command_at = read_inbox_time_span(database, component_name)
    return WorkStatus(
        **vars(backlog),
        causes=causes,
        new_letters=new_letters,
        newest_dead_letter=backlog.age(last_letter_at) if last_letter_at else None,
        remembered=backlog.age(first_command_at) if first_command_at else None,
        idle=backlog.age(last_command_at) if last_command_at else None,
        failing=failing.total,
        newly_failing=failing.new,
        failure=failing.error,
        failing_by_type=failing.count_by_type,
        failing_since=failing.since,
        blocked=failing.blocked,
        releases=releases,
        locked=wait_lists,
        holders=find_lock_holders(database, wait_lists),
        relay_works=is_relay_lock_held(database, component_name),
        publications=read_exchange_backlogs(database, component_name),
    )


class ConsumerProgress(NamedTuple):
    """The facts that tell whether consumers with a problem still apply commands.

    Attributes:
        last_applied_at: When a command was last applied. None if the inbox has no such command,
            or if no consumer has a problem.
        timeouts: For each unfinished command whose handler has timed out, the consumers that
            exited because of it.
    """

    last_applied_at: datetime | None
    timeouts: dict[UUID, list[ProcessStatus]]


def read_consumer_progress(
    database: Database, component_name: str, processes: Sequence[ProcessStatus]
) -> ConsumerProgress:
    """Read the progress of these processes' consumers. May raise `PersistenceError`."""
    consumers = [process for process in processes if process.role == ROLE_CONSUMER]
    if not any(consumer.trouble or consumer.hung_command for consumer in consumers):
        return ConsumerProgress(None, {})
    timeouts: dict[UUID, list[ProcessStatus]] = defaultdict(list)
    for consumer in consumers:
        if consumer.hung_command:
            timeouts[consumer.hung_command].append(consumer)
    for command_id in ended_ids_among(database, component_name, list(timeouts)):
        del timeouts[command_id]
    return ConsumerProgress(read_last_applied_at(database, component_name), dict(timeouts))
