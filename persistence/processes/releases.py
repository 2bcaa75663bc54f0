"""Find the releases that a component's consumers run, and when each was deployed."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.processes.reports import ROLE_CONSUMER, ProcessStatus
from persistence.processes.states import ProcessState
from persistence.tables import processes as process_table

UNKNOWN_VERSION = "unknown"


@dataclass(frozen=True)
class RunningRelease:
    """A release that at least one consumer runs. The field names are keys of the JSON API.

    Attributes:
        name: The project's name and version; without these, the version of ddd-component.
        since: The first start of a consumer with it, after the last start with `previous`.
        previous: The release that ran before. None if no stored process ran another one; then this
            release may be older than `since`, because the rows of old processes are deleted.
        started_at: The start of the oldest running consumer with it.
    """

    name: str
    since: datetime
    previous: str | None
    started_at: datetime


def has_unknown_version(release_name: str) -> bool:
    """Return whether a release has no version, so that different code can have the same name."""
    return release_name.rpartition(" ")[2] == UNKNOWN_VERSION


def read_running_releases(
    database: Database, component_name: str, processes: Sequence[ProcessStatus]
) -> list[RunningRelease]:
    """Return the releases of the running consumers, the newest first.

    Raises:
        PersistenceError: The database cannot be read.
    """
    first_start_by_release: dict[str, datetime] = {}
    for process in sorted(processes, key=lambda process: process.began_at):
        is_running = process.state in (ProcessState.ACTIVE, ProcessState.STANDBY)
        if process.role == ROLE_CONSUMER and is_running:
            name = process.project_release or process.release
            first_start_by_release.setdefault(name, process.began_at)
    return [
        _read_release(database, component_name, name, started_at)
        for name, started_at in reversed(first_start_by_release.items())
    ]


def _read_release(
    database: Database, component_name: str, name: str, started_at: datetime
) -> RunningRelease:
    """Follow a release back through restarts, from the start of its oldest running consumer."""
    if has_unknown_version(name):  # Any restart may have been a deployment.
        return RunningRelease(name, since=started_at, previous=None, started_at=started_at)
    columns = process_table.c
    release = sa.func.coalesce(columns.project_release, columns.release)
    parameters = {"component": component_name}
    earlier_starts = select_filtered_by_component(
        process_table, release.label("release"), columns.began_at
    ).where(columns.role == ROLE_CONSUMER, columns.began_at < started_at)

    other_starts = earlier_starts.where(release != name)
    others = database.read(other_starts.order_by(sa.desc(columns.began_at)).limit(1), parameters)
    own_starts = earlier_starts.where(release == name)
    if others:
        own_starts = own_starts.where(columns.began_at > others[0].began_at)
    own = database.read(own_starts.order_by(columns.began_at).limit(1), parameters)
    return RunningRelease(
        name=name,
        since=own[0].began_at if own else started_at,
        previous=others[0].release if others else None,
        started_at=started_at,
    )
