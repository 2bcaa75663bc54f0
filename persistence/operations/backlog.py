"""Count a component's unsent messages, waiting commands, tasks and dead letters."""

from collections.abc import Sequence
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.dead_letters.selection import dead_letter_not_on_hold_condition
from persistence.dead_letters.store import DEAD_LETTER_KINDS
from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.processes.reports import ProcessStatus, list_processes
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.command import Reason
from persistence.waiting.encoding import ATTEMPT_TIMES, IS_UNDATED
from persistence.waiting.reader import start_of_wait
from persistence.waiting.store import INBOX_AWAITS_RETRY_CONDITION, RETRY_TO_INBOX_JOIN_CONDITION
from persistence.waiting.task_status import TaskTypeStatus, read_task_status

MAX_COUNTED_ROWS = 1_000_000  # per table; counting more would be slow, and would tell nothing new
MAX_MEASURED_DEADLINES = 10_000  # the size of the bodies of further ones is extrapolated


_max_rows_bind_parameter = sa.bindparam("max_rows", type_=sa.Integer)


def select_capped_count(table: sa.Table, *conditions: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Build a query that counts a component's rows, up to the parameter `max_rows`."""
    counted_rows = (
        select_filtered_by_component(table, table.c.id)
        .where(*conditions)
        .limit(_max_rows_bind_parameter)
        .subquery()
    )
    return sa.select(sa.func.count()).select_from(counted_rows)


def select_in_one_row(*queries: sa.Select[Any]) -> sa.Select[Any]:
    """Combine queries that return one value each, to save round trips."""
    return sa.select(*(query.scalar_subquery() for query in queries))


_select_outbox_event_timestamps = select_filtered_by_component(outbox, outbox.c.timestamp).where(
    outbox.c.reply_to.is_(None)
)
_SELECT_BACKLOG_TOTALS = select_in_one_row(
    select_capped_count(outbox),
    _select_outbox_event_timestamps.order_by(outbox.c.id).limit(1),
)


def _waiting_rows(condition: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Build a query for the reason and the body size of up to `max_rows` waiting commands."""
    body_size = sa.func.length(retries.c.body).label("body_size")
    query = select_filtered_by_component(retries, retries.c.reason, body_size)
    return query.where(condition).limit(_max_rows_bind_parameter)


def _select_count(condition: sa.ColumnElement[bool]) -> sa.ScalarSelect[int]:
    query = select_filtered_by_component(retries, sa.func.count()).where(condition)
    return query.correlate(None).scalar_subquery()


_undated_rows = _waiting_rows(IS_UNDATED).subquery()
_SELECT_UNDATED_BY_REASON = sa.select(
    _undated_rows.c.reason, sa.func.count(), sa.func.sum(_undated_rows.c.body_size)
).group_by(_undated_rows.c.reason)

# There may be millions of deadlines, and no index has their reason. Reading their rows takes
# seconds, so they are counted as the difference of three counts that indexes answer.
_other_row_count = _select_count(IS_UNDATED) + _select_count(retries.c.task_type.is_not(None))
_all_rows = (
    select_filtered_by_component(retries, retries.c.component)
    .limit(_other_row_count + _max_rows_bind_parameter)
    .subquery()
)
_SELECT_DATED_COUNT = sa.select(sa.func.count() - _other_row_count).select_from(_all_rows)
_earliest_dated_rows = (
    _waiting_rows(retries.c.reason == Reason.DATE).order_by(retries.c.due_at).subquery()
)
_SELECT_DATED_SAMPLE = sa.select(sa.func.count(), sa.func.sum(_earliest_dated_rows.c.body_size))

_SELECT_FIRST_DUE_TIME = (
    select_filtered_by_component(retries, retries.c.due_at)
    .where(retries.c.due_at <= sa.bindparam("now"), INBOX_AWAITS_RETRY_CONDITION)
    .order_by(retries.c.due_at)
    .limit(1)
)
_wait_began_at = sa.select(inbox.c.recorded_at).where(RETRY_TO_INBOX_JOIN_CONDITION)
_SELECT_EARLIEST_WAIT = select_filtered_by_component(
    retries,
    sa.func.min(_wait_began_at.correlate(retries).scalar_subquery()),
    sa.func.min(ATTEMPT_TIMES),
).where(IS_UNDATED)

_dead_letter_triggers_alert = sa.case(
    (dead_letter_not_on_hold_condition(sa.bindparam("component")), 1), else_=0
)
_dead_letters_subquery = (
    select_filtered_by_component(
        dead_letters, dead_letters.c.kind, _dead_letter_triggers_alert.label("is_alerting")
    )
    .limit(_max_rows_bind_parameter)
    .subquery()
)
_SELECT_DEAD_LETTERS_BY_KIND = sa.select(
    _dead_letters_subquery.c.kind,
    sa.func.count(),
    sa.func.sum(_dead_letters_subquery.c.is_alerting),
).group_by(_dead_letters_subquery.c.kind)


class Backlog(NamedTuple):
    """The amount of unfinished work of a component. Counts stop at `MAX_COUNTED_ROWS`.

    Attributes:
        outbox_messages: The number of unsent events and replies.
        oldest_event: The Unix time of the oldest unsent event.
        retries: The number of waiting commands, except tasks and those that wait for a date.
        dead_letters: The number of dead letters, by kind.
        alerting: The number of dead letters whose group is not on hold, by kind.
        processes: The running processes, and those that have recently died.
        waiting: The number of all waiting commands, by the reason for waiting.
        waiting_bytes: The total size of their bodies, by the reason for waiting.
        tasks: The unfinished tasks of each type that has any.
    """

    outbox_messages: int
    oldest_event: int | None
    retries: int
    dead_letters: dict[str, int]
    alerting: dict[str, int]
    processes: list[ProcessStatus]
    waiting: dict[str, int]
    waiting_bytes: dict[str, int]
    tasks: Sequence[TaskTypeStatus] = ()


def read_backlog(database: Database, component: str) -> Backlog:
    """Count the unfinished work of a component. May raise `PersistenceError`."""
    parameters = {"component": component, "max_rows": MAX_COUNTED_ROWS}
    ((outbox_count, oldest_event),) = database.read(_SELECT_BACKLOG_TOTALS, parameters)

    # Report 0 for each kind, or Prometheus would not see its first dead letter as an increase.
    letter_counts = dict.fromkeys(DEAD_LETTER_KINDS, 0)
    alerting_counts = dict.fromkeys(DEAD_LETTER_KINDS, 0)
    for kind, count, alerting_count in database.read(_SELECT_DEAD_LETTERS_BY_KIND, parameters):
        letter_counts[kind] = count
        alerting_counts[kind] = alerting_count

    not_stopped = [
        process for process in list_processes(database, component) if not process.has_stopped
    ]

    waiting_counts = dict.fromkeys(map(str, Reason), 0)
    waiting_bytes = dict.fromkeys(map(str, Reason), 0)
    for reason, count, total_size in database.read(_SELECT_UNDATED_BY_REASON, parameters):
        waiting_counts[reason] = count
        waiting_bytes[reason] = int(total_size)
    undated_count = sum(waiting_counts.values())
    dated_count, dated_bytes = _measure_dated_commands(database, component)
    waiting_counts[Reason.DATE] = dated_count
    waiting_bytes[Reason.DATE] = dated_bytes
    tasks = read_task_status(database, component)
    waiting_counts[Reason.TASK] = sum(status.total for status in tasks)
    waiting_bytes[Reason.TASK] = sum(status.body_bytes for status in tasks)

    return Backlog(
        outbox_messages=outbox_count,
        oldest_event=oldest_event,
        retries=undated_count,
        dead_letters=letter_counts,
        alerting=alerting_counts,
        processes=not_stopped,
        waiting=waiting_counts,
        waiting_bytes=waiting_bytes,
        tasks=tasks,
    )


def _measure_dated_commands(database: Database, component: str) -> tuple[int, int]:
    """Return the number of commands that wait for a date, and the total size of their bodies."""
    parameters = {"component": component, "max_rows": MAX_COUNTED_ROWS}
    ((count,),) = database.read(_SELECT_DATED_COUNT, parameters)
    if count <= 0:
        return 0, 0
    parameters["max_rows"] = min(count, MAX_MEASURED_DEADLINES)
    ((measured_count, measured_bytes),) = database.read(_SELECT_DATED_SAMPLE, parameters)
    if not measured_count:
        return 0, 0  # The last one has ended between the two queries.
    return count, int(measured_bytes) * count // measured_count


def read_overdue_seconds(database: Database, component: str) -> float:
    """Return the seconds for which the next waiting command has been due. Tasks do not count."""
    now = database.now()
    rows = database.read(_SELECT_FIRST_DUE_TIME, {"component": component, "now": now})
    return (now - rows[0].due_at).total_seconds() if rows else 0.0


def read_longest_wait_seconds(database: Database, component: str) -> float | None:
    """Return the seconds that the oldest command has waited. Deadlines and tasks do not count."""
    ((recorded_at, attempt_times),) = database.read(_SELECT_EARLIEST_WAIT, {"component": component})
    if recorded_at is None:
        return None
    return (database.now() - start_of_wait(recorded_at, attempt_times)).total_seconds()
