"""Store and read the status that each consumer, relay and task process reports every few seconds.

Every function here may raise `PersistenceError`.
"""

import json
import os
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from pathlib import Path
from time import time
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import bindparam, case, func, select
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.purge_rules import small_table_purge_rule
from persistence.engine.queries import select_filtered_by_component
from persistence.processes.states import ProcessState, StatePeriod
from persistence.processes.task_reports import (
    AttemptReport,
    AttemptReports,
    add_up,
    decode_reports,
    encode_reports,
)
from persistence.search.personal_data import RedactableData
from persistence.tables import processes as process_table

ROLE_CONSUMER = "consumer"
ROLE_RELAY = "relay"
ROLE_TASKS = "tasks"
PROCESS_ROLES = (ROLE_CONSUMER, ROLE_RELAY, ROLE_TASKS)

STATUS_INTERVAL_SECONDS = 2.0  # seconds between two status reports of a process
# After this many seconds without a report, a process may be frozen or dead.
STATUS_OVERDUE_SECONDS = 4.5
PROCESS_GONE_AFTER_SECONDS = 30.0  # after this long without a report, a process counts as gone
LIST_ENDED_PROCESSES_SECONDS = 3600.0  # a process is listed for this long after its last report
REMEMBER_HUNG_COMMANDS_FOR = timedelta(days=1)
COMPONENT_IS_KNOWN_FOR = timedelta(days=1)  # after the last report of any of its processes
PROCESS_RETENTION_DAYS = 7.0  # days after its last report until the row of a process is deleted
PROCESS_STATUS_PURGE_RULE = small_table_purge_rule(process_table.c.seen_at)
PROCESS_PERSONAL_DATA = RedactableData(process_table)

_process_table_columns = process_table.c
_COMMAND_DETAILS = ("command_type", "aggregate_type", "aggregate_id")
_UNLISTED_COLUMNS = ("component", "token", "hung_stack")
_SELECT_TASK_PROCESS_SIGNS = select_filtered_by_component(
    process_table, *_process_table_columns["id", "seen_at", "has_stopped"]
).where(
    _process_table_columns.role == ROLE_TASKS, _process_table_columns.seen_at > bindparam("since")
)


class EventArrivals(NamedTuple):
    """When one consumer last saw a subscribed event. Times are Unix times by the database's clock.

    Attributes:
        exchange: The foreign exchange.
        name: The label of the subscription.
        versions: The versions that the consumer subscribes to, in ascending order, without `None`.
        subscribed_version_at: The latest arrival in one of these versions, if any.
        other_version_at: The latest arrival in another version, if any.
    """

    exchange: str
    name: str
    versions: list[int]
    subscribed_version_at: float | None = None
    other_version_at: float | None = None


class UnmatchedArrival(NamedTuple):
    """When one consumer last ignored an event, because no subscription has its name or key.

    Attributes:
        exchange: The foreign exchange.
        subscribed: The names and keys that the consumer subscribes to there, as one text.
        at: The Unix time by the database's clock.
    """

    exchange: str
    subscribed: str
    at: float


class ForeignQueueState(StrEnum):
    """Whether a consumer reads a foreign queue, or why not. The values are stored."""

    STANDBY = "standby"
    CONNECTING = "connecting"
    OCCUPIED = "occupied"  # It has another consumer.
    READ = "read"
    MISSING = "missing"
    FORBIDDEN = "forbidden"
    STREAM = "stream"
    FAILING = "failing"  # for any other reason, which the log gives


class ForeignQueueReport(NamedTuple):
    """The state of a foreign queue, as one consumer reports it.

    Attributes:
        name: The name of the queue.
        state: A `ForeignQueueState`, or a state that a later release has added.
        subscribed_at: When it last subscribed, as a Unix time by the database's clock, if ever.
        has_left: Whether it has since stopped in an orderly way, and knows that the broker counts
            no consumer of ours any more.
    """

    name: str
    state: str = ForeignQueueState.STANDBY
    subscribed_at: float | None = None
    has_left: bool = False


@dataclass(frozen=True)
class SubscriptionReport:
    """The facts about subscriptions that only a consumer knows.

    Attributes:
        refused_bindings: The exchange and key of each binding that the broker has refused. None if
            the consumer does not bind: it stands by, or `DECLARE` is false.
        arrivals: One entry for each subscribed exchange and name.
        unmatched: One entry for each exchange that has delivered such an event.
        queues: One entry for each foreign queue.
    """

    refused_bindings: list[tuple[str, str]] | None
    arrivals: list[EventArrivals]
    unmatched: list[UnmatchedArrival] = field(default_factory=list)
    queues: list[ForeignQueueReport] = field(default_factory=list)

    def to_json(self) -> dict[str, Any]:
        """Return the value for the column `subscriptions`."""
        refused = self.refused_bindings
        return {
            "refused_bindings": refused and [list(binding) for binding in refused],
            "arrivals": [entry._asdict() for entry in self.arrivals],
            "unmatched": [entry._asdict() for entry in self.unmatched],
            "queues": [entry._asdict() for entry in self.queues],
        }

    @classmethod
    def from_json(cls, stored: dict[str, Any]) -> SubscriptionReport:
        """Read the column `subscriptions`, ignoring keys that a later release has added."""
        refused = stored["refused_bindings"]
        return cls(
            refused_bindings=refused and [tuple(binding) for binding in refused],
            arrivals=[
                EventArrivals(*(entry[field] for field in EventArrivals._fields))
                for entry in stored["arrivals"]
            ],
            unmatched=[
                UnmatchedArrival(*(entry[field] for field in UnmatchedArrival._fields))
                for entry in stored.get("unmatched", ())  # An old report lacks the key.
            ],
            queues=[
                ForeignQueueReport(*(entry[field] for field in ForeignQueueReport._fields))
                for entry in stored.get("queues", ())
            ],
        )


class HandlerTimeouts(NamedTuple):
    """How often the handler of one command has timed out, and its latest stack if known."""

    times: int
    stack: str | None


@dataclass(frozen=True)
class ProcessStatusReport:
    """The status that a process reports about itself.

    Attributes:
        id: A new id for each start of a process.
        role: `consumer`, `relay` or `tasks`.
        name: The name under which the process is displayed.
        host: The host name.
        pid: The operating system's process id.
        release: The version of ddd-component.
        is_active: Whether the process does the work of its role, and is not a standby.
        held: The number of messages that it has received and not yet acknowledged.
        busy: The fraction of its time that it spent on batches.
        waiting: The fraction of the busy time in which it used no CPU.
        spans: Its present and recent states.
        command: The command in whose handler it is stuck, if any.
        has_stopped: Whether it has shut down in an orderly way.
        project_release: The package name and version of the project, if it has a package.
        uses_token: Whether it holds the broker's token while it is subscribed.
        subscriptions: A consumer's report on its subscriptions, if it has any.
        command_type: The type of `command`.
        aggregate_type: The kind of that command's aggregate.
        aggregate_id: The id of that aggregate.
        tasks: The recent attempts of each type of task that it can run. None in other processes.
    """

    id: UUID
    role: str
    name: str
    host: str
    pid: int
    release: str
    is_active: bool
    held: int
    busy: float
    waiting: float
    spans: list[StatePeriod]
    command: UUID | None
    has_stopped: bool
    project_release: str | None = field(default=None, kw_only=True)
    uses_token: bool | None = field(default=None, kw_only=True)
    subscriptions: SubscriptionReport | None = field(default=None, kw_only=True)
    command_type: str | None = field(default=None, kw_only=True)
    aggregate_type: str | None = field(default=None, kw_only=True)
    aggregate_id: str | None = field(default=None, kw_only=True)
    tasks: AttemptReports | None = field(default=None, kw_only=True)


@dataclass(frozen=True)
class ProcessStatus(ProcessStatusReport):
    """The latest status report of a process, with its age.

    Attributes:
        began_at: The time of the first report.
        seen_at: The time of the latest report.
        hung_command: The command whose handler was hanging when the process was terminated.
        silent: The seconds since the latest report.
        is_replaced: Whether a process with the same name and host has started since that report.
    """

    began_at: datetime
    seen_at: datetime
    hung_command: UUID | None
    silent: float
    is_replaced: bool = False

    @property
    def state(self) -> ProcessState:
        """The state of the process: `active`, `standby`, `stopped` or `gone`."""
        if self.has_stopped:
            return ProcessState.STOPPED
        max_silent_seconds = (
            STATUS_OVERDUE_SECONDS if self.is_replaced else PROCESS_GONE_AFTER_SECONDS
        )
        if self.hung_command or self.silent > max_silent_seconds:
            return ProcessState.GONE
        return ProcessState.ACTIVE if self.is_active else ProcessState.STANDBY

    @property
    def trouble(self) -> StatePeriod | None:
        """The problem that keeps the process from working, such as a lost broker, or None.

        Its `began` counts back from now.
        """
        if self.silent > STATUS_OVERDUE_SECONDS and not self.has_stopped:
            return StatePeriod(ProcessState.NOT_REPORTING, self.silent)
        for span in self.spans:
            if span.ended is None and span.state is not ProcessState.ACTIVE:
                return StatePeriod(span.what, span.began + self.silent)
        return None

    def __str__(self) -> str:
        return f"{self.name} (process {self.pid} on {self.host})"


def running_task_processes(processes: Iterable[ProcessStatus]) -> list[ProcessStatus]:
    """Return the task processes among these that have neither stopped nor died."""
    ended_states = (ProcessState.STOPPED, ProcessState.GONE)
    return [
        each for each in processes if each.role == ROLE_TASKS and each.state not in ended_states
    ]


def recent_attempts(processes: Iterable[ProcessStatus], types: Iterable[str]) -> AttemptReport:
    """Add up the running task processes' reports on these types of task."""
    reports = [process.tasks for process in running_task_processes(processes) if process.tasks]
    return add_up(each[name] for name in types for each in reports if name in each)


def store_status_report(
    database: Database, component_name: str, report: ProcessStatusReport
) -> None:
    """Insert or update the row of a process with its latest status report."""
    if report.command and not database.is_postgresql:
        content = json.dumps([str(report.id), str(report.command), report.spans, report.held])
        _write_status_file(
            _status_file_path(database, component_name, "stuck"), content, os.O_TRUNC
        )
        details = {name: getattr(report, name) for name in _COMMAND_DETAILS}
        content = json.dumps({str(report.command): details})
        _write_status_file(
            _status_file_path(database, component_name, "command"), content, os.O_TRUNC
        )
    now = database.now()
    values = vars(report) | {"spans": [list(span) for span in report.spans], "seen_at": now}
    if report.subscriptions:
        values["subscriptions"] = report.subscriptions.to_json()
    if report.tasks:
        values["tasks"] = encode_reports(report.tasks)
    dialect = postgresql if database.is_postgresql else sqlite
    insert = dialect.insert(process_table).values(component=component_name, began_at=now, **values)
    changes = {name: insert.excluded[name] for name in values if name != "id"}
    database.write(insert.on_conflict_do_update(index_elements=["id"], set_=changes))


def mark_consumers_inactive(database: Database, component_name: str) -> None:
    """Mark all consumers as not active, because a consumer that has died cannot do that itself."""
    update = process_table.update().where(
        _process_table_columns.component == component_name,
        _process_table_columns.role == ROLE_CONSUMER,
        _process_table_columns.is_active,
    )
    database.write(update.values(is_active=False))


def read_last_taken_queue_token(
    database: Database, component_name: str, names: Sequence[str]
) -> str | None:
    """Return the name of the token (a lock in the broker) that the latest consumer took."""
    query = select_filtered_by_component(process_table, _process_table_columns.token).where(
        _process_table_columns.token.in_(names)
    )
    return next((row.token for row in database.read(query, {"component": component_name})), None)


def record_taken_queue_token(
    database: Database, process_id: UUID, name: str, names: Sequence[str]
) -> None:
    """Record which of a queue's tokens (locks in the broker) this consumer has taken."""
    is_own_row = _process_table_columns.id == process_id
    update = process_table.update().where(is_own_row | _process_table_columns.token.in_(names))
    database.write(update.values(token=case((is_own_row, name))))


def read_last_reader(
    database: Database, component_name: str, queue: str
) -> ForeignQueueReport | None:
    """Return the report of the consumer that has subscribed to a foreign queue last, if any."""
    column = _process_table_columns.subscriptions
    query = select_filtered_by_component(process_table, column).where(column.is_not(None))
    rows = database.read(query, {"component": component_name})
    reports = [SubscriptionReport.from_json(stored) for (stored,) in rows if stored]
    entries = [entry for report in reports for entry in report.queues]
    readers = [entry for entry in entries if entry.name == queue and entry.subscribed_at]
    return max(readers, key=lambda entry: entry.subscribed_at or 0, default=None)


def record_hung_command(
    database: Database,
    component_name: str,
    process_id: UUID,
    command_id: UUID,
    stack: str | None = None,
) -> None:
    """Record the command whose handler hangs, just before the process is terminated."""
    if not database.is_postgresql:
        path = _status_file_path(database, component_name, "hung")
        _write_status_file(path, f"{command_id}\n", os.O_APPEND)
        record = json.dumps([str(process_id), str(command_id), time(), stack])
        path = _status_file_path(database, component_name, "timeouts")
        mode = os.O_APPEND if _read_timeouts_file(path) else os.O_TRUNC
        _write_status_file(path, f"{record}\n", mode)
        return
    update = process_table.update().where(_process_table_columns.id == process_id)
    database.write(update.values(hung_command=command_id, hung_stack=stack, seen_at=database.now()))


def read_hung_commands(database: Database, component_name: str) -> set[UUID]:
    """Return the ids of the commands whose handlers have hung recently."""
    if not database.is_postgresql:
        return _read_hung_commands_file(_status_file_path(database, component_name, "hung"))
    query = select_filtered_by_component(process_table, _process_table_columns.hung_command).where(
        _process_table_columns.hung_command.is_not(None),
        _process_table_columns.seen_at > database.now() - REMEMBER_HUNG_COMMANDS_FOR,
    )
    return {row.hung_command for row in database.read(query, {"component": component_name})}


def read_handler_timeouts(database: Database, component_name: str) -> dict[UUID, HandlerTimeouts]:
    """Return the recent timeouts of handlers, by the id of the command."""
    if database.is_postgresql:
        columns = _process_table_columns
        query = (
            select_filtered_by_component(process_table, columns.hung_command, columns.hung_stack)
            .where(columns.hung_command.is_not(None))
            .where(columns.seen_at > database.now() - REMEMBER_HUNG_COMMANDS_FOR)
            .order_by(columns.seen_at)
        )
        rows = database.read(query, {"component": component_name})
        stacks = [(row.hung_command, row.hung_stack) for row in rows]
    else:
        records = _read_timeouts_file(_status_file_path(database, component_name, "timeouts"))
        stacks = [(record.command_id, record.stack) for record in records]
    counts = Counter(command_id for command_id, _ in stacks)
    return {each: HandlerTimeouts(counts[each], stack) for each, stack in stacks}


def read_known_components(database: Database) -> set[str]:
    """Return the names of the components that have recently run on this database."""
    is_recent = _process_table_columns.seen_at > database.now() - COMPONENT_IS_KNOWN_FOR
    query = select(_process_table_columns.component).where(is_recent).distinct()
    return {name for (name,) in database.read(query)}


def read_task_process_ids(database: Database, component_name: str) -> set[UUID]:
    """Return the ids of all stored task processes, also of those that have ended long ago."""
    query = select_filtered_by_component(process_table, _process_table_columns.id)
    query = query.where(_process_table_columns.role == ROLE_TASKS)
    return {row.id for row in database.read(query, {"component": component_name})}


class TaskProcessSign(NamedTuple):
    """The latest report of a task process. It is recent unless the next one is overdue."""

    id: UUID
    is_recent: bool
    has_stopped: bool


def read_task_process_signs(
    database: Database, component_name: str, within: float
) -> list[TaskProcessSign]:
    """Return the task processes that have reported in the last `within` seconds."""
    now = database.now()
    overdue_before = now - timedelta(seconds=STATUS_OVERDUE_SECONDS)
    parameters = {"component": component_name, "since": now - timedelta(seconds=within)}
    return [
        TaskProcessSign(row.id, row.seen_at > overdue_before, row.has_stopped)
        for row in database.read(_SELECT_TASK_PROCESS_SIGNS, parameters)
    ]


def read_task_process_silence(database: Database, component_name: str) -> float:
    """Return the seconds since any task process has reported; 0 if none is known."""
    query = select_filtered_by_component(process_table, func.max(_process_table_columns.seen_at))
    query = query.where(_process_table_columns.role == ROLE_TASKS)
    ((seen_at,),) = database.read(query, {"component": component_name})
    return (database.now() - seen_at).total_seconds() if seen_at else 0.0


def list_processes(
    database: Database, component_name: str, within: float = LIST_ENDED_PROCESSES_SECONDS
) -> list[ProcessStatus]:
    """Return the processes that have reported in the last `within` seconds, by role and name."""
    now = database.now()
    columns = [column for column in _process_table_columns if column.name not in _UNLISTED_COLUMNS]
    query = (
        select_filtered_by_component(process_table, *columns)
        .where(_process_table_columns.seen_at > now - timedelta(seconds=within))
        .order_by(
            _process_table_columns.role,
            _process_table_columns.name,
            _process_table_columns.began_at,
        )
    )
    rows = {row.id: row._asdict() for row in database.read(query, {"component": component_name})}
    if not database.is_postgresql:
        # The file is missing, is being written, or belongs to a process that is no longer listed.
        with suppress(OSError, ValueError, KeyError):
            _merge_stuck_process_status_file(
                rows, _status_file_path(database, component_name, "stuck")
            )
            _merge_command_file(rows, _status_file_path(database, component_name, "command"))
        for record in _read_timeouts_file(_status_file_path(database, component_name, "timeouts")):
            if record.process_id in rows:
                rows[record.process_id].update(hung_command=record.command_id, seen_at=record.at)
    by_start_time = sorted(rows.values(), key=lambda row: row["began_at"])
    latest_starts = {(row["host"], row["name"]): row["began_at"] for row in by_start_time}
    for row in rows.values():
        latest_start = latest_starts[row["host"], row["name"]]
        row["is_replaced"] = latest_start > max(row["seen_at"], row["began_at"])
        row["spans"] = [StatePeriod(*span) for span in row["spans"]]
        if row["subscriptions"]:
            row["subscriptions"] = SubscriptionReport.from_json(row["subscriptions"])
        if row["tasks"]:
            row["tasks"] = decode_reports(row["tasks"])
        row["silent"] = max(0.0, (now - row["seen_at"]).total_seconds())
    return [ProcessStatus(**row) for row in rows.values()]


# On SQLite, a handler's transaction locks the whole database. A process that is stuck in a handler
# therefore reports to files beside the database, and the other processes cannot report at all.


class _TimeoutRecord(NamedTuple):
    process_id: UUID
    command_id: UUID
    at: datetime
    stack: str | None


def _read_timeouts_file(path: Path) -> list[_TimeoutRecord]:
    """Read the recent timeouts of handlers from a status file, the oldest first."""
    with translate_driver_errors():
        lines = path.read_text().splitlines() if path.exists() else []
    records = []
    for line in lines:
        with suppress(ValueError):  # The line is being written.
            process_id, command_id, timestamp, stack = json.loads(line)
            if time() - timestamp < REMEMBER_HUNG_COMMANDS_FOR.total_seconds():
                at = datetime.fromtimestamp(timestamp, UTC)
                records.append(_TimeoutRecord(UUID(process_id), UUID(command_id), at, stack))
    return records


def _merge_command_file(rows: dict[UUID, dict[str, Any]], path: Path) -> None:
    """Add the type and the aggregate of the stuck command to the rows that name it."""
    details_by_command = json.loads(path.read_text())
    for row in rows.values():
        row.update(details_by_command.get(str(row["command"]), {}))


def _status_file_path(database: Database, component_name: str, suffix: str) -> Path:
    """Return the path of a status file beside the SQLite database."""
    return Path(f"{database.url.database}.{component_name}.{suffix}")


def _write_status_file(path: Path, text: str, truncate_or_append_flag: int) -> None:
    flags = truncate_or_append_flag | os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK
    with translate_driver_errors(), os.fdopen(os.open(path, flags, 0o600), "w") as file:
        file.write(text)


def _read_hung_commands_file(path: Path) -> set[UUID]:
    """Read the ids of hung commands from a status file; none if it is missing or too old."""
    with translate_driver_errors():
        if not path.exists():
            return set()
        if time() - path.stat().st_mtime >= REMEMBER_HUNG_COMMANDS_FOR.total_seconds():
            return set()
        return {UUID(line) for line in path.read_text().split()}


def _merge_stuck_process_status_file(rows: dict[UUID, dict[str, Any]], path: Path) -> None:
    """Update process rows with the file of a stuck process, if the file is newer than its row."""
    process_id, command_id, spans, held = json.loads(path.read_text())
    stuck_row = rows[UUID(process_id)]
    reported_at = datetime.fromtimestamp(path.stat().st_mtime, UTC)
    if stuck_row["seen_at"] >= reported_at:
        return
    # Processes that reported until the database was locked are presumed to be alive.
    locked_at = stuck_row["seen_at"] - timedelta(seconds=STATUS_OVERDUE_SECONDS)
    for row in rows.values():
        if locked_at < row["seen_at"] < reported_at and not row["has_stopped"]:
            row["seen_at"] = reported_at
    stuck_row.update(command=UUID(command_id), spans=spans, held=held, is_active=True)
