"""The identity map: the aggregates of one type that a segment has loaded or changed."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Any, ClassVar, Generic, NamedTuple
from uuid import UUID

from sqlalchemy import inspect, select

from domain.aggregate_root import D
from domain.ids import AggregateId, AggregateIdType, is_possible_id, why_id_is_invalid
from domain.messages import Event
from persistence.aggregates.foreign_rows import WrittenVersions, has_foreign_table, lock_versions
from persistence.aggregates.id_columns import id_sort_key, id_type_of_dto
from persistence.aggregates.load_errors import (
    AggregateLoader,
    AggregateLoadError,
    AggregateLoadFailure,
)
from persistence.aggregates.removed_versions import RemovedVersions
from persistence.aggregates.row_changes import RowChange
from persistence.aggregates.stray_attributes import describe_stray_attribute
from persistence.engine.bulk import TableRows
from persistence.engine.database import Transaction
from persistence.engine.errors import ConcurrentWrite, translate_driver_errors
from persistence.engine.queries import ColumnInListCondition


class SavedEvent(NamedTuple):
    """An event, with its aggregate and the version that the event gave it, if it has versions."""

    event: Event
    aggregate_type: str
    aggregate_id: AggregateId
    aggregate_version: int | None


class SavepointMark(NamedTuple):
    """How many aggregates a command had locked, and had written early, before a savepoint."""

    locked_count: int = 0
    written_count: int = 0


@dataclass(slots=True)
class UndoState(Generic[D]):
    """A `TrackedAggregate` as it was before the current command, with the values of its DTO."""

    dto: D | None
    stored: D | None
    version_at_removal: int
    removed: D | None
    is_changed: bool
    values: dict[str, Any]


@dataclass(slots=True, eq=False)
class TrackedAggregate(Generic[D]):
    """An entry of the identity map: one aggregate's current, stored and undo state.

    Attributes:
        key: The id of the aggregate.
        dto: Its current state, or None if it does not exist.
        stored: The DTO whose row is in the table, or None if there is no row.
        version_at_removal: The last version of an earlier, deleted aggregate with this id, or 0.
        loaded_version: The version of its row when it was loaded, or None if there was no row.
        removed: The DTO that was removed in this transaction, until its row is deleted.
        is_changed: Whether there are changes to write.
        is_saved: Whether the current command has saved or removed it.
        is_fetched: Whether the current command has asked the repository for it.
        is_kept: Whether its values come from an earlier command, and not from a load.
        undo_state: The values from before the current command, if that has used the aggregate.
    """

    key: AggregateId
    dto: D | None
    stored: D | None
    version_at_removal: int = 0
    loaded_version: int | None = None
    removed: D | None = None
    is_changed: bool = False
    is_saved: bool = False
    is_fetched: bool = False
    is_kept: bool = False
    undo_state: UndoState[D] | None = None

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
        return self.undo_state is not None and self.undo_state.dto is None

    @property
    def old_values(self) -> dict[str, Any]:
        """The values of a DTO of plain columns before the current command, if it had any."""
        return self.undo_state.values if self.undo_state else {}

    @property
    def last_version(self) -> int:
        """The version from which a new aggregate with this id continues to count."""
        return self.version_at_removal if self.removed is None else self.removed.version


@dataclass(eq=False)
class IdentityMap(ABC, Generic[D]):
    """An identity map: caches the DTOs of one type that a segment has loaded and locked.

    Attributes:
        touched: The aggregates that the current command has used.
    """

    uses_orm: ClassVar[bool] = False

    _transaction: Transaction
    dto_class: type[D]
    aggregate_type: str
    _removed_versions: RemovedVersions | None  # None: no aggregate of this type is ever removed
    _saved_events: list[SavedEvent]  # of the current command, also those of other types
    # The maps that `begin_command` must reset, as the keys. Each adds itself when it is used.
    _active_maps: dict[IdentityMap[Any], None]
    _written_versions: WrittenVersions  # only of foreign rows, also those of earlier segments
    _is_schema_newer: Callable[[], bool]  # It asks the database.

    def __post_init__(self) -> None:
        self._id_type = _id_type_of_mapped_dto(self.dto_class)
        self._is_foreign = has_foreign_table(self.dto_class)
        self._tracked: dict[AggregateId, TrackedAggregate[D]] = {}
        self.touched: list[TrackedAggregate[D]] = []
        self._created: list[TrackedAggregate[D]] = []  # since the last `write_new`
        # Those that `write_new` has written during this command, with their `version_at_removal`.
        self._written_early: dict[TrackedAggregate[D], int] = {}
        self._has_lost_rows = False
        self._refuse_use: Callable[[], None] | None = None
        self._locked_by_command: dict[AggregateId, int | None] = {}  # with the loaded version
        self._absent_ids: set[AggregateId] = set()  # ids that commands looked up and did not find
        self._unloadable: dict[AggregateId, AggregateLoadFailure] = {}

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
        if self._refuse_use:
            self._refuse_use()
        with translate_driver_errors():
            load_all = partial(self._lock_and_load_aggregates, wait=wait)
            loader = AggregateLoader(self._transaction.connection, self.dto_class, load_all)
            dtos, failures = loader.load(list(ids))
            self._unloadable |= failures
            ids -= failures.keys()
            if self._is_foreign:
                self._written_versions.check_loaded(ids, dtos)
            missing = ids - dtos.keys()
            locked_by_others = self._existing_ids(missing) if missing and not wait else set()
            missing -= locked_by_others
            versions = (
                self._removed_versions.versions(missing)
                if self._removed_versions and missing
                else {}
            )
        ids -= locked_by_others
        self._active_maps[self] = None
        for aggregate_id in ids:
            dto = dtos.get(aggregate_id)
            version = None if dto is None else dto.version
            self._tracked[aggregate_id] = TrackedAggregate(
                aggregate_id,
                dto,
                stored=dto,
                version_at_removal=versions.get(aggregate_id, 0),
                loaded_version=version,
            )
            self._locked_by_command[aggregate_id] = version
        return locked_by_others

    def get(self, aggregate_id: AggregateId) -> D | None:
        """Return an aggregate's DTO, loading it if necessary, or None if it does not exist."""
        if self._id_type is not UUID and not is_possible_id(aggregate_id, self._id_type):
            return None  # The database might refuse the value, and so fail the whole batch.
        entry = self._touch(aggregate_id)
        entry.is_fetched = True
        return entry.dto

    def version(self, aggregate_id: AggregateId) -> int:
        """Return the aggregate's version, which is its number of events, even after removal."""
        if self._id_type is not UUID and why_id_is_invalid(aggregate_id, self._id_type):
            return 0
        entry = self._tracked.get(aggregate_id) or self._load(aggregate_id)
        return entry.last_version if entry.dto is None else entry.dto.version

    def put(self, dto: D, events: Sequence[Event]) -> None:
        """Mark a DTO to be written, and record its new events."""
        self._convert_fields(dto)
        entry = self._record_events_and_bump_version(dto, events)
        if entry.dto is None:
            self._created.append(entry)
        entry.dto = dto

    def remove(self, dto: D, events: Sequence[Event]) -> None:
        """Mark an aggregate to be deleted, and record its final events."""
        if self._removed_versions is None:
            raise TypeError(
                f"Aggregates of type {self.aggregate_type!r} cannot be removed: give their"
                " repository removable=True, so that a new aggregate with the same id continues"
                " its versions."
            )
        entry = self._record_events_and_bump_version(dto, events)
        entry.dto = None
        entry.removed = dto

    def begin_command(self) -> None:
        """Drop the undo state of the previous command, whose changes are kept."""
        for entry in self.touched:
            entry.undo_state = None
            entry.is_saved = False
            entry.is_fetched = False
        self.touched.clear()
        self._written_early.clear()
        self._locked_by_command.clear()

    def end_command(self) -> None:
        """Prepare for a flush of the session between two commands."""

    @abstractmethod
    def keep_command(self) -> None:
        """Keep what the current command has saved for later ones, and drop its other changes."""

    @abstractmethod
    def changes(self, entry: TrackedAggregate[D]) -> Iterable[RowChange]:
        """Describe what the current command has done to the rows of an aggregate that it saved."""

    @abstractmethod
    def needs_load(self, entry: TrackedAggregate[D]) -> bool:
        """Tell whether memory cannot give an aggregate as a load would, after this command."""

    def preloaded_ids(self) -> set[AggregateId]:
        """Return the aggregates that the current command has found in memory."""
        return {entry.key for entry in self.touched} - self._locked_by_command.keys()

    @property
    def has_unfinished_changes(self) -> bool:
        """Whether a flush would write more than the final states that earlier commands saved."""
        return False

    def flushing(self) -> AbstractContextManager[None]:
        """Enclose a flush of the session in the middle of a command."""
        return nullcontext()

    def updating(self) -> AbstractContextManager[None]:
        """Enclose a flush that writes saved aggregates for good, whichever kind has caused it."""
        return nullcontext()

    def refuse_stray_attributes(self) -> None:
        """Raise if the current command has saved an attribute that would not be stored."""
        for entry in self.touched:
            if entry.is_saved and entry.dto is not None:
                problem = self._describe_stray_attribute(entry.dto)
                if problem:
                    raise AttributeError(problem)

    def _describe_stray_attribute(self, dto: D) -> str | None:
        return describe_stray_attribute(dto, self.dto_class)

    @property
    def is_undoable(self) -> bool:
        """Whether `undo_command` can undo the current command without a savepoint."""
        return True

    def undo_command(self, *, to_savepoint: bool = False) -> None:
        """Undo the current command's changes to the aggregates that are loaded in memory.

        Args:
            to_savepoint: Whether the database has rolled back to the command's savepoint.
        """
        for entry in self.touched:
            before = entry.undo_state
            assert before is not None
            entry.dto = before.dto
            entry.stored = before.stored
            entry.version_at_removal = before.version_at_removal
            entry.removed = before.removed
            entry.is_changed = before.is_changed
            if entry.dto is not None:
                self._set_values(entry.dto, before.values)
        if to_savepoint:  # The rollback has released the command's locks.
            self._written_versions.of_segment.clear()
            for aggregate_id in self._locked_by_command:
                self._tracked.pop(aggregate_id, None)
        unsaved = [entry for entry in self.touched if to_savepoint or not entry.is_changed]
        self._evict_unsaved_aggregates(unsaved)  # They are loaded again when needed.
        self.begin_command()

    @property
    def is_used(self) -> bool:
        """Whether the segment has looked up any aggregate of this type."""
        return bool(self._tracked)

    @property
    def loaded_ids(self) -> list[AggregateId]:
        return [key for key, entry in self._tracked.items() if entry.stored is not None]

    @property
    def needs_write(self) -> bool:
        """Whether `write` may have something to write or to check."""
        return bool(self._tracked or self._absent_ids)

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
        self._write_tracked_aggregates(self.touched)
        self._evict_unsaved_aggregates(self.touched)
        for entry in self.touched:
            self._tracked.pop(entry.key, None)

    def write_command_lightly(self) -> None:
        """Write those changes of the current command that cannot wait beyond its savepoint."""
        self.write_command()

    @property
    def uses_unwritten(self) -> bool:
        """Whether the current command uses an aggregate that an earlier one has left to insert."""
        if not self._created:
            return False
        return any(each.stored is None and not each.is_new_in_command for each in self.touched)

    def write_new(self, *, of_command: bool) -> bool:
        """Insert the new aggregates before the segment ends, because other rows may refer to them.

        Args:
            of_command: Whether to include those that the current command has created.

        Returns:
            Whether a change of the current command was written.
        """
        if not self._created:
            return False
        unwritten = [each for each in self._created if each.stored is None and each.dto is not None]
        new = dict.fromkeys(each for each in unwritten if of_command or not each.is_new_in_command)
        if not new:
            return False
        versions_at_removal = {entry: entry.version_at_removal for entry in new}
        self._insert_early([self._split_off_insert(entry) for entry in new])
        self._written_early |= versions_at_removal
        self._active_maps[self] = None
        self._created = [entry for entry in unwritten if entry not in new]
        return any(entry.is_new_in_command for entry in new)

    def _insert_early(self, entries: Sequence[TrackedAggregate[D]]) -> None:
        self._write_tracked_aggregates(entries)

    def _split_off_insert(self, entry: TrackedAggregate[D]) -> TrackedAggregate[D]:
        """Return the entry to insert. If an earlier command has created it, this one updates it."""
        before = entry.undo_state
        if before is None or before.dto is None:
            return entry
        insert = replace(entry, dto=self._with_values(before.dto, before.values))
        for state in (entry, before):
            state.stored = before.dto
            state.version_at_removal = 0
        before.is_changed = False
        entry.is_changed = entry.is_saved
        return insert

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
            self._written_versions.of_segment.pop(entry.key, None)
            self._created.append(entry)
            self._has_lost_rows = True
        released = list(self._locked_by_command.items())[mark.locked_count :]
        versions = {key: version for key, version in released if version is not None}
        if versions and lock_versions(self._transaction, self.dto_class, versions) != versions:
            raise ConcurrentWrite("An aggregate has changed after a rollback had unlocked it.")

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
                self._written_versions.add(entry.key, entry.dto.version, entry.loaded_version)

    def retire(self, refuse_use: Callable[[], None]) -> None:
        """Call a function that raises at any further use, because another segment has begun."""
        self._refuse_use = refuse_use

    def clear(self) -> None:
        """Release all loaded aggregates, after the segment has ended."""
        self._tracked.clear()
        self._absent_ids.clear()
        self._unloadable.clear()
        self.touched.clear()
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
            raise ValueError(f"The {self.aggregate_type} cannot be stored. {broken_rule}")
        entry = self._touch(dto.id)
        version = entry.last_version if entry.dto is None and entry.last_version else dto.version
        for event in events:
            version += 1
            self._saved_events.append(SavedEvent(event, self.aggregate_type, entry.key, version))
        self._set_version(dto, version)
        entry.is_changed = True
        entry.is_saved = True
        return entry

    def _load(self, aggregate_id: AggregateId) -> TrackedAggregate[D]:
        if aggregate_id not in self._unloadable:
            self.lock([aggregate_id])
        if aggregate_id in self._unloadable:
            raise AggregateLoadError(self._unloadable[aggregate_id])
        return self._tracked[aggregate_id]

    def _touch(self, aggregate_id: AggregateId) -> TrackedAggregate[D]:
        """Return an aggregate's entry, saving its undo state once per command."""
        entry = self._tracked.get(aggregate_id) or self._load(aggregate_id)
        if entry.undo_state is None:
            entry.undo_state = UndoState(
                entry.dto,
                entry.stored,
                entry.version_at_removal,
                entry.removed,
                entry.is_changed,
                {} if entry.dto is None else self._hand_out(entry),
            )
            self.touched.append(entry)
            self._active_maps[self] = None
        return entry

    @abstractmethod
    def _lock_and_load_aggregates(
        self, ids: Iterable[AggregateId], *, wait: bool
    ) -> dict[AggregateId, D]:
        """Lock and load the aggregates that exist. Without `wait`, skip the locked ones."""

    def _existing_ids(self, ids: Iterable[AggregateId]) -> set[AggregateId]:
        """Return those of the given aggregate ids that exist in the table, locked or not."""
        key = aggregate_id_column(self.dto_class)
        query = (
            select(key).where(ColumnInListCondition(key)).execution_options(of_unit_of_work=True)
        )
        return set(self._transaction.execute(query, {"ids": list(ids)}).scalars())

    def _hand_out(self, entry: TrackedAggregate[D]) -> dict[str, Any]:
        """Prepare a DTO for the current command, and return the values that undo its changes."""
        return {}

    def _set_values(self, dto: D, values: dict[str, Any]) -> None:
        """Give a DTO these values and no others, unless it is loaded again anyway."""

    def _with_values(self, dto: D, values: dict[str, Any]) -> D:
        """Return a DTO with the values that `_hand_out` has returned."""
        return dto

    def _convert_fields(self, dto: D) -> None:
        """Give the next command the declared type where a handler has assigned a stored value."""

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
    return id_type_of_dto(dto_class)  # Cached, because each segment has new identity maps.


def aggregate_id_column(dto_class: type[Any]) -> Any:
    """Return the id column of a DTO's base table, in which every aggregate has a row."""
    return inspect(dto_class).base_mapper.column_attrs["id"].columns[0]
