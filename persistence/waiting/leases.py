"""The lease under which a process runs tasks. Its id tells its *owner*, which is that process."""

from collections.abc import Collection
from datetime import datetime
from typing import NamedTuple, NewType
from uuid import UUID, uuid4

from persistence.engine.database import Database
from persistence.processes.reports import (
    list_processes,
    read_task_process_ids,
    running_task_processes,
)

_SHARED_BYTE_COUNT = 8  # The id of a lease begins as that of its process does.

Owner = NewType("Owner", str)


class Lease(NamedTuple):
    """The right to run tasks until `ends_at`. All tasks of one claim share the `id`."""

    id: UUID
    ends_at: datetime


def new_lease_id(process_id: UUID) -> UUID:
    return UUID(bytes=process_id.bytes[:_SHARED_BYTE_COUNT] + uuid4().bytes[_SHARED_BYTE_COUNT:])


def owner_of(process_or_lease_id: UUID) -> Owner:
    return Owner(process_or_lease_id.bytes[:_SHARED_BYTE_COUNT].hex())


def owner_lock_prefix(component_name: str) -> str:
    """Return the prefix of the life locks. The owner completes the name of each lock."""
    return f"{component_name}.tasks."


def find_abandoned_leases(
    database: Database, component_name: str, lease_ids: Collection[UUID]
) -> set[UUID]:
    """Return those of the leases whose process is known to have stopped, or counts as gone."""
    if not lease_ids:
        return set()
    known_ids = read_task_process_ids(database, component_name)
    running = running_task_processes(list_processes(database, component_name))
    if known_ids and not running:  # This also covers a lease that names no process.
        return set(lease_ids)
    ended_ids = known_ids - {process.id for process in running}
    ended_owners = set(map(owner_of, ended_ids))
    return {each for each in lease_ids if owner_of(each) in ended_owners}
