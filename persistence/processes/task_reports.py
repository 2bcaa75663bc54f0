"""A task process's report of its recent attempts, in the column `tasks` of its row."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, fields
from datetime import UTC, datetime
from typing import Any

from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.tables import processes

RECENT_SECONDS = 60


@dataclass(frozen=True)
class AttemptReport:
    """The attempts of one type of task in the last minute. The fields are keys of the JSON API.

    Attributes:
        succeeded: The attempts a second that have succeeded.
        failed: Those that have raised or timed out.
        overloaded: Always 0. A process of 0.9 cannot read a report without this key.
        deferred: Those that have raised `RetryLater`.
        last_success_at: The Unix time of the latest success, however long ago; None without one.
    """

    succeeded: float = 0.0
    failed: float = 0.0
    overloaded: float = 0.0
    deferred: float = 0.0
    last_success_at: float | None = None

    @property
    def per_second(self) -> float:
        """All attempts a second."""
        return self.succeeded + self.failed + self.deferred


AttemptReports = Mapping[str, AttemptReport]  # by the type of the task


def add_up(reports: Iterable[AttemptReport]) -> AttemptReport:
    """Combine the reports of several processes, or of several types."""
    reports = list(reports)
    return AttemptReport(
        succeeded=sum(report.succeeded for report in reports),
        failed=sum(report.failed for report in reports),
        overloaded=sum(report.overloaded for report in reports),
        deferred=sum(report.deferred for report in reports),
        last_success_at=max(filter(None, (each.last_success_at for each in reports)), default=None),
    )


def encode_reports(reports: AttemptReports) -> dict[str, Any]:
    """Return the value for the column."""
    return {task_type: asdict(report) for task_type, report in reports.items()}


def decode_reports(stored: Mapping[str, Any]) -> AttemptReports:
    """Read the column, ignoring keys that a later release has added."""
    return {
        task_type: AttemptReport(*(report[field.name] for field in fields(AttemptReport)))
        for task_type, report in stored.items()
    }


def read_last_successes(database: Database, component_name: str) -> dict[str, datetime]:
    """Return the latest success of each type that a stored process, running or not, has had."""
    query = select_filtered_by_component(processes, processes.c.tasks)
    rows = database.read(query.where(processes.c.tasks.is_not(None)), {"component": component_name})
    successes = sorted(
        (report.last_success_at, task_type)
        for row in rows
        for task_type, report in decode_reports(row.tasks).items()
        if report.last_success_at
    )
    return {task_type: datetime.fromtimestamp(time, UTC) for time, task_type in successes}
