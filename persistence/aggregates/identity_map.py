"""The identity map: the aggregates of one type that a transaction has loaded or changed."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Any, Generic, NamedTuple
from uuid import UUID

from sqlalchemy import Connection, bindparam, delete, inspect, select

from domain.aggregate_root import D
from domain.ids import (
    AggregateId,
    AggregateIdType,
    aggregate_uuid,
    is_possible_id,
    why_id_is_invalid,
)
from domain.messages import Event
from persistence.aggregates.foreign_rows import (
    explain_changed_version,
    has_foreign_table,
    lock_versions,
)
from persistence.aggregates.id_columns import id_sort_key, id_type_of_dto, in_id_order
from persistence.aggregates.load_errors import (
    AggregateLoader,
    AggregateLoadError,
    AggregateLoadFailure,
)
from persistence.aggregates.unknown_parts import DroppedJsonKeys
from persistence.engine.bulk import TableRows, insert_rows
from persistence.engine.database import Transaction
from persistence.engine.errors import (
    ConcurrentWrite,
    translate_driver_errors,
)
from persistence.engine.lookups import ByKey
from persistence.engine.queries import ColumnInListCondition
from persistence.tables import removed

_REMOVED_ID_AND_VERSION_COLUMNS = removed.c.aggregate_id, removed.c.version
_WHERE_REMOVED_AGGREGATE_IDS = ByKey(
    removed,
    removed.c.component == bindparam("component"),
    removed.c.aggregate_type == bindparam("aggregate_type"),
    ColumnInListCondition(removed.c.aggregate_id),
)
_SELECT_REMOVED_VERSIONS = (
    select(*_REMOVED_ID_AND_VERSION_COLUMNS)
    .where(_WHERE_REMOVED_AGGREGATE_IDS)
    .execution_options(of_unit_of_work=True)
)
_DELETE_REMOVED_VERSIONS = (
    delete(removed).where(_WHERE_REMOVED_AGGREGATE_IDS).returning(*_REMOVED_ID_AND_VERSION_COLUMNS)
)


class RemovedVersions:
    """Reads and writes the table `removed`, which keeps the last version of removed aggregates.

    Only the transaction that has locked an aggregate's row writes its entry.
    """

    def __init__(self, transaction: Transaction, component_name: str, aggregate_type: str) -> None:
        self._transaction = transaction
        self._aggregate_type = aggregate_type
        self._scope = {"component": component_name, "aggregate_type": aggregate_type}

    def versions(
        self, ids: Iterable[AggregateId], statement: Any = _SELECT_REMOVED_VERSIONS
    ) -> dict[AggregateId, int]:
        """Read the last version number of each removed aggregate among the given ids."""
        ids_by_uuid = {aggregate_uuid(self._aggregate_type, id): id for id in ids}
        rows = self._transaction.execute(statement, {**self._scope, "ids": list(ids_by_uuid)})
        return {ids_by_uuid[row.aggregate_id]: row.version for row in rows}

    def replace(
        self, created: Mapping[AggregateId, int], deleted: Mapping[AggregateId, int]
    ) -> None:
        """Update the table `removed`: add the deleted aggregates, and drop the recreated ones.

        Raises:
            ConcurrentWrite: The stored version of a created aggregate has changed since it was
                read.
        """
        versions = self.versions(created.keys() | deleted.keys(), _DELETE_REMOVED_VERSIONS)
        if any(
            versions.get(aggregate_id, 0) != version for aggregate_id, version in created.items()
        ):
            raise ConcurrentWrite("Another transaction has removed an aggregate of this batch.")
        if deleted:
            rows = [
                self._row(aggregate_id, deleted[aggregate_id])
                for aggregate_id in sorted(deleted, key=id_sort_key)
            ]
            insert_rows(self._transaction, removed, rows)

    def _row(self, aggregate_id: AggregateId, version: int) -> dict[str, Any]:
        return {
            **self._scope,
            "aggregate_id": aggregate_uuid(self._aggregate_type, aggregate_id),
            "integer_id": aggregate_id if isinstance(aggregate_id, int) else None,
            "text_id": aggregate_id if isinstance(aggregate_id, str) else None,
            "version": version,
        }


class SavedEvent(NamedTuple):
    """An event, with its aggregate and the version that the event gave it."""

    event: Event
    aggregate_type: str
    aggregate_id: AggregateId
    aggregate_version: int


class SavepointMark(NamedTuple):
    """How many aggregates a command had locked, and had written early, before a savepoint."""

    locked_count: int = 0
    written_count: int = 0


@dataclass(slots=True, eq=False)
class TrackedAggregate(Generic[D]):
    """An entry of the identity map: one aggregate's current, stored and undo state in a batch.

    Attributes:
        key: The id of the aggregate.
        dto: Its current state, or None if it does not exist.
        stored: The DTO whose row is in the table, or None if there is no row.
        version_at_removal: The last version of an earlier, deleted aggregate with this id, or 0.
        removed: The DTO that was removed in this transaction, until its row is deleted.
        is_changed: Whether there are changes to write.
        undo_state: The values from before the current command, if that has used the aggregate.
    """

    key: AggregateId
    dto: D | None
    stored: D | None
    version_at_removal: int = 0
    removed: D | None = None
    is_changed: bool = False
    undo_state: tuple[D | None, D | None, D | None, int, bool, tuple[Any, ...]] | None = None

    @property
    def latest_dto(self) -> D | None:
        """The current DTO, or the removed one if the aggregate was removed."""
        return self.removed if self.dto is None else self.dto

    @property
    def is_recreated(self) -> bool:
        """Whether its stored row belongs to an aggregate that this transaction has removed."""
        return self.removed is not None and self.dto is not None and self.stored is not None

    @property
    def is_new_in_command(self) -> bool:
        """Whether the current command has used the id, and no aggregate had it before."""
        return self.undo_state is not None and self.undo_state[0] is None

    @property
    def last_version(self) -> int:
        """The version from which a new aggregate with this id continues to count."""
        return self.version_at_removal if self.removed is None else self.removed.version


@dataclass(eq=False)
class IdentityMap(ABC, Generic[D]):
    """An identity map: caches the DTOs of one type that a transaction has loaded and locked."""

    _transaction: Transaction
    _dto_class: type[D]
    _aggregate_type: str
    _removed_versions: RemovedVersions | None  # None: no aggregate of this type is ever removed
    _saved_events: list[SavedEvent]  # of the current command, also those of other types

    def __post_init__(self) -> None:
        self._id_type = _id_type_of_mapped_dto(self._dto_class)
        self._is_foreign = has_foreign_table(self._dto_class)
        self._tracked: dict[AggregateId, TrackedAggregate[D]] = {}
        self._unchecked_versions: dict[AggregateId, int] = {}  # only of foreign rows
        self._touched: list[TrackedAggregate[D]] = []
        self._created: list[TrackedAggregate[D]] = []  # since the last `write_new`
        # Those that `write_new` has written during this command, with their `version_at_removal`.
        self._written_early: dict[TrackedAggregate[D], int] = {}
        self._has_lost_rows = False
        self._locked_by_command: dict[AggregateId, int | None] = {}  # with the loaded version
        self._absent_ids: set[AggregateId] = set()  # ids that commands looked up and did not find
        self._unloadable: dict[AggregateId, AggregateLoadFailure] = {}
        self.lost_parts: list[DroppedJsonKeys] = []

    def lock(self, ids: Iterable[AggregateId], *, wait: bool = True) -> set[AggregateId]:
        """Lock and load aggregates, in the order of their ids.

        An aggregate that cannot be loaded raises `AggregateLoadError` later, when it is used.

        Returns:
            The ids that were skipped because another transaction has locked them. It is empty if
                `wait` is true.
        """
        ids = {aggregate_id for aggregate_id in ids if aggregate_id not in self._tracked}
        if not ids:
            return set()
        with translate_driver_errors():
            load_all = partial(self._lock_and_load_aggregates, wait=wait)
            loader = AggregateLoader(self._transaction.connection, self._dto_class, load_all)
            dtos, failures = loader.load(list(ids))
            self._unloadable |= failures
            ids -= failures.keys()
            missing = ids - dtos.keys()
            locked_by_others = self._existing_ids(missing) if missing and not wait else set()
            missing -= locked_by_others
            versions = (
                self._removed_versions.versions(missing)
                if self._removed_versions and missing
                else {}
            )
        ids -= locked_by_others
        for aggregate_id in ids:
            dto = dtos.get(aggregate_id)
            self._tracked[aggregate_id] = TrackedAggregate(
                aggregate_id, dto, stored=dto, version_at_removal=versions.get(aggregate_id, 0)
            )
            self._locked_by_command[aggregate_id] = None if dto is None else dto.version
        return locked_by_others

    def get(self, aggregate_id: AggregateId) -> D | None:
        """Return an aggregate's DTO, loading it if necessary, or None if it does not exist."""
        if self._id_type is not UUID and not is_possible_id(aggregate_id, self._id_type):
            return None  # The database might refuse the value, and so fail the whole batch.
        return self._get_entry_and_save_undo_state(aggregate_id).dto

    def version(self, aggregate_id: AggregateId) -> int:
        """Return the aggregate's version, which is its number of events, even after removal."""
        if self._id_type is not UUID and why_id_is_invalid(aggregate_id, self._id_type):
            return 0
        entry = self._get_entry_and_save_undo_state(aggregate_id)
        return entry.last_version if entry.dto is None else entry.dto.version

    def put(self, dto: D, events: Sequence[Event]) -> None:
        """Mark a DTO to be written, and record its new events."""
        self._convert_texts(dto)
        entry = self._record_events_and_bump_version(dto, events)
        if entry.dto is None:
            self._created.append(entry)
        entry.dto = dto

    def remove(self, dto: D, events: Sequence[Event]) -> None:
        """Mark an aggregate to be deleted, and record its final events."""
        if self._removed_versions is None:
            raise TypeError(
                f"Aggregates of type {self._aggregate_type!r} cannot be removed: give their"
                " repository removable=True, so that a new aggregate with the same id continues"
                " its versions."
            )
        entry = self._record_events_and_bump_version(dto, events)
        entry.dto = None
        entry.removed = dto

    def begin_command(self) -> None:
        """Drop the undo state of the previous command, whose changes are kept."""
        for entry in self._touched:
            entry.undo_state = None
        self._touched.clear()
        self._written_early.clear()
        self._locked_by_command.clear()

    def end_command(self) -> None:
        """Prepare for a flush of the session between two commands."""

    @property
    def is_undoable(self) -> bool:
        """Whether `undo_command` can undo the current command without a savepoint."""
        return True

    def undo_command(self, *, to_savepoint: bool = False) -> None:
        """Undo the current command's changes to the aggregates that are loaded in memory.

        Args:
            to_savepoint: Whether the database has rolled back to the command's savepoint.
        """
        for entry in self._touched:
            assert entry.undo_state is not None
            (
                entry.dto,
                entry.removed,
                entry.stored,
                entry.version_at_removal,
                entry.is_changed,
                state,
            ) = entry.undo_state
            if entry.dto is not None:
                self._restore_dto_from_undo_state(entry.dto, state)
        if to_savepoint:  # The rollback has released the command's locks.
            self._unchecked_versions.clear()
            for aggregate_id in self._locked_by_command:
                self._tracked.pop(aggregate_id, None)
            self._evict_unsaved_aggregates(self._touched)  # They are loaded again when needed.
        self.begin_command()

    @property
    def is_used(self) -> bool:
        """Whether the transaction has looked up any aggregate of this type."""
        return bool(self._tracked)

    def take_small_write(self) -> TableRows | None:
        """Return changed rows if they fit one small statement, and mark them written; else None."""
        return None

    def write(self) -> None:
        """Write the new, changed and removed aggregates, in the order of their ids.

        Raises:
            ConcurrentWrite: An aggregate that was not found exists by now. It had no row to lock,
                so another consumer could create it.
        """
        self._write_tracked_aggregates(self._tracked.values())
        with translate_driver_errors():
            if self._absent_ids and self._existing_ids(self._absent_ids):
                raise ConcurrentWrite("An aggregate was created by another transaction.")

    def write_command(self) -> None:
        """Write the current command's changes, and evict its aggregates.

        The next command loads them again, and so sees the changes made by triggers.
        """
        self._write_tracked_aggregates(self._touched)
        self._evict_unsaved_aggregates(self._touched)
        for entry in self._touched:
            self._tracked.pop(entry.key, None)

    def write_command_lightly(self) -> None:
        """Write those changes of the current command that cannot wait beyond its savepoint."""
        self.write_command()

    def write_new(self, *, of_command: bool) -> bool:
        """Insert the new aggregates ahead of the batch's end, because other rows may refer to them.

        Args:
            of_command: Whether to include those that the current command has created.

        Returns:
            Whether a change of the current command was written.
        """
        unwritten = [each for each in self._created if each.stored is None and each.dto is not None]
        new = dict.fromkeys(each for each in unwritten if of_command or not each.is_new_in_command)
        if not new:
            return False
        touched = [entry for entry in new if entry.undo_state]
        has_command_changes = any(map(self._is_changed_by_command, touched))
        versions_at_removal = {entry: entry.version_at_removal for entry in new}
        self._write_tracked_aggregates(new)
        self._written_early |= versions_at_removal
        self._created = [entry for entry in unwritten if entry not in new]
        if not has_command_changes:
            for entry in touched:  # An undo must now keep in mind that the row exists.
                self._save_undo_state(entry)
        return has_command_changes

    def mark(self) -> SavepointMark:
        """Return the counts that `note_rollback` needs for a savepoint that begins now."""
        return SavepointMark(len(self._locked_by_command), len(self._written_early))

    def note_rollback(self, mark: SavepointMark) -> None:
        """Make up for a rollback to a handler's savepoint, which undoes no aggregate in memory.

        Raises:
            ConcurrentWrite: It has released a lock, and another transaction has used that moment.
        """
        while len(self._written_early) > mark.written_count:
            entry, entry_version_at_removal = self._written_early.popitem()
            entry.stored = None
            entry.version_at_removal = entry_version_at_removal
            entry.is_changed = True
            self._unchecked_versions.pop(entry.key, None)
            self._created.append(entry)
            self._has_lost_rows = True
        released = list(self._locked_by_command.items())[mark.locked_count :]
        versions = {key: version for key, version in released if version is not None}
        if versions and lock_versions(self._transaction, self._dto_class, versions) != versions:
            raise ConcurrentWrite("An aggregate has changed after a rollback had unlocked it.")

    def explain_changed_version(self) -> str | None:
        """Describe the problem if a trigger has replaced a version written since the last call."""
        written = self._unchecked_versions
        if not written:
            return None
        self._unchecked_versions = {}
        return explain_changed_version(self._transaction, self._dto_class, written)

    def _write_tracked_aggregates(self, entries: Iterable[TrackedAggregate[D]]) -> None:
        changed = [entry for entry in entries if entry.is_changed]
        changed.sort(key=lambda entry: id_sort_key(entry.key))
        self._absent_ids |= {
            entry.key for entry in entries if entry.latest_dto is None and not entry.is_changed
        }
        self._evict_unsaved_aggregates([entry for entry in entries if not entry.is_changed])
        if not changed:
            return
        if self._absent_ids:  # An earlier command may have missed one that is created now.
            self._absent_ids -= {entry.key for entry in changed}
        if self._is_foreign:
            self._delete_replaced_rows([entry for entry in changed if entry.is_recreated])
        self._write_changed_aggregates(changed)
        if self._removed_versions:
            created = {
                entry.key: entry.version_at_removal for entry in changed if entry.stored is None
            }
            deleted = {entry.key: entry.last_version for entry in changed if entry.dto is None}
            if created or deleted:
                self._removed_versions.replace(created, deleted)
        self._mark_written(changed)

    def _delete_replaced_rows(self, recreated: Sequence[TrackedAggregate[D]]) -> None:
        """Delete the rows of removed aggregates, or new ones would inherit unmapped columns."""
        if recreated:
            self._write_changed_aggregates([replace(entry, dto=None) for entry in recreated])
        for entry in recreated:
            entry.stored = None

    def _mark_written(self, entries: Iterable[TrackedAggregate[D]]) -> None:
        for entry in entries:
            entry.version_at_removal = entry.last_version if entry.dto is None else 0
            entry.stored = entry.dto
            entry.removed = None
            entry.is_changed = False
            if self._is_foreign and entry.dto is not None:
                self._unchecked_versions[entry.key] = entry.dto.version

    def clear(self) -> None:
        """Release all loaded aggregates, after the transaction has ended."""
        self._tracked.clear()
        self._absent_ids.clear()
        self._unloadable.clear()
        self._touched.clear()
        self._created.clear()
        self._written_early.clear()

    def _record_events_and_bump_version(
        self, dto: D, events: Sequence[Event]
    ) -> TrackedAggregate[D]:
        """Give each event the next version, and mark the aggregate as changed.

        If the id belonged to a removed aggregate, the versions continue from that one.

        Raises:
            ValueError: No aggregate can have the DTO's id.
        """
        if self._id_type is not UUID and (broken_rule := why_id_is_invalid(dto.id, self._id_type)):
            raise ValueError(f"The {self._aggregate_type} cannot be stored. {broken_rule}")
        entry = self._get_entry_and_save_undo_state(dto.id)
        version = entry.last_version if entry.dto is None and entry.last_version else dto.version
        for event in events:
            version += 1
            self._saved_events.append(SavedEvent(event, self._aggregate_type, entry.key, version))
        self._set_version(dto, version)
        entry.is_changed = True
        return entry

    def _get_entry_and_save_undo_state(self, aggregate_id: AggregateId) -> TrackedAggregate[D]:
        """Return an aggregate's identity map entry, saving its undo state once per command."""
        entry = self._tracked.get(aggregate_id)
        if entry is None:
            if aggregate_id not in self._unloadable:
                self.lock([aggregate_id])
            if aggregate_id in self._unloadable:
                raise AggregateLoadError(self._unloadable[aggregate_id])
            entry = self._tracked[aggregate_id]
        if entry.undo_state is None:
            self._save_undo_state(entry)
            self._touched.append(entry)
        return entry

    def _save_undo_state(self, entry: TrackedAggregate[D]) -> None:
        state = () if entry.dto is None else self._copy_dto_state_for_undo(entry.dto)
        entry.undo_state = (
            entry.dto,
            entry.removed,
            entry.stored,
            entry.version_at_removal,
            entry.is_changed,
            state,
        )

    def _is_changed_by_command(self, entry: TrackedAggregate[D]) -> bool:
        """Tell whether the current command may have changed an aggregate that it has used."""
        assert entry.undo_state is not None
        dto, *_, state = entry.undo_state
        if dto is None or dto is not entry.dto:
            return dto is not entry.dto
        return self._may_differ_from_undo_state(dto, state)

    @abstractmethod
    def _lock_and_load_aggregates(
        self, ids: Iterable[AggregateId], *, wait: bool
    ) -> dict[AggregateId, D]:
        """Lock and load the aggregates that exist. Without `wait`, skip the locked ones."""

    def _existing_ids(self, ids: Iterable[AggregateId]) -> set[AggregateId]:
        """Return those of the given aggregate ids that exist in the table, locked or not."""
        key = aggregate_id_column(self._dto_class)
        query = (
            select(key).where(ColumnInListCondition(key)).execution_options(of_unit_of_work=True)
        )
        return set(self._transaction.execute(query, {"ids": list(ids)}).scalars())

    @abstractmethod
    def _copy_dto_state_for_undo(self, dto: D) -> tuple[Any, ...]:
        """Return a copy of a DTO's field values, from before the current command."""

    @abstractmethod
    def _may_differ_from_undo_state(self, dto: D, state: tuple[Any, ...]) -> bool:
        """Tell whether a DTO may have changed since that copy was made."""

    def _restore_dto_from_undo_state(self, dto: D, state: tuple[Any, ...]) -> None:
        """Reset a DTO's fields to their values from before the command, unless it is reloaded."""

    def _convert_texts(self, dto: D) -> None:
        """Give the next command the declared type where a handler has assigned its text."""

    def _set_version(self, dto: D, version: int) -> None:
        dto.version = version

    def _evict_unsaved_aggregates(self, entries: Iterable[TrackedAggregate[D]]) -> None:
        """Keep the ORM from writing changes of these aggregates that were never saved."""

    @abstractmethod
    def _write_changed_aggregates(self, changed: Sequence[TrackedAggregate[D]]) -> None:
        """Insert, update or delete the rows of changed aggregates.

        An aggregate that was created and removed in one batch is inserted and deleted, so that two
        concurrent batches with it conflict.
        """


@cache
def _id_type_of_mapped_dto(dto_class: type[Any]) -> AggregateIdType:
    return id_type_of_dto(dto_class)  # Cached, because each batch has new identity maps.


def aggregate_id_column(dto_class: type[Any]) -> Any:
    """Return the id column of a DTO's base table, in which every aggregate has a row."""
    return inspect(dto_class).base_mapper.column_attrs["id"].columns[0]


def read_page_of_aggregate_ids(
    connection: Connection, dto_class: type[Any], after: AggregateId | None, limit: int
) -> Sequence[AggregateId]:
    """Read one page of stored aggregate ids in ascending order, starting after the id `after`."""
    key = aggregate_id_column(dto_class)
    query = select(key).order_by(in_id_order(key)).limit(limit)
    if after is not None:
        query = query.where(in_id_order(key) > after)
    return connection.scalars(query).all()
