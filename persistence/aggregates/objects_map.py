"""The identity map for DTOs with relationships or inheritance, which need the ORM."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Any

from sqlalchemy import (
    Boolean,
    Date,
    DateTime,
    Integer,
    Select,
    String,
    Uuid,
    inspect,
    select,
)
from sqlalchemy.orm import (
    InstanceState,
    Mapper,
    Session,
    selectin_polymorphic,
    selectinload,
    undefer,
)
from sqlalchemy.orm.attributes import flag_modified, instance_state
from sqlalchemy.orm.collections import collection_adapter

from domain.aggregate_root import D
from domain.ids import AggregateId
from persistence.aggregates.columns_map import build_aggregate_locking_select
from persistence.aggregates.converted_fields import convert_fields, converted_fields
from persistence.aggregates.foreign_rows import has_foreign_table
from persistence.aggregates.identity_map import IdentityMap, TrackedAggregate
from persistence.aggregates.mapping_checks import walk_mappers
from persistence.aggregates.mutable_values import (
    StoredValues,
    mutable_columns,
    unshare_values,
    untracked_attributes,
)
from persistence.aggregates.orm_session import UnitOfWorkSession
from persistence.aggregates.row_changes import (
    RowChange,
    any_changes,
    changes_of_object,
    changes_of_relationships,
)
from persistence.aggregates.stray_attributes import describe_stray_attribute
from persistence.aggregates.unknown_parts import (
    OriginalJsonByField,
    merge_fields_with_stored_json,
    original_json_by_field,
)
from persistence.columns import Duration, ExactDecimal, Timestamp
from persistence.columns.value_objects import recording_original_json_on_load
from persistence.engine.errors import StatementRefused
from persistence.engine.queries import ConditionClass, condition_for
from persistence.engine.statements import Operation

_SCALAR_TYPES = (Boolean, Date, DateTime, Duration, ExactDecimal, Integer, String, Timestamp, Uuid)


class ObjectsMap(IdentityMap[D]):
    """The identity map that loads and writes aggregates through the ORM's session.

    New aggregates join the session only when they are written. If a failed command has changed an
    object that is in the session, only a savepoint can undo that.

    A flush and a load fill keys and defaults, and sort child objects. So a saved aggregate is not
    used again in its segment.
    """

    uses_orm = True

    def __init__(self, session: UnitOfWorkSession, *arguments: Any) -> None:
        super().__init__(session.shared_transaction, *arguments)
        self._session = session
        classes = dto_class_and_child_classes(self.dto_class)
        self._foreign_classes = {each for each in classes if has_foreign_table(each)}
        self._has_converted_fields = any(converted_fields(inspect(each)) for each in classes)
        self._has_mutable_columns = any(map(_has_mutable_column, classes))
        self._stored_values = StoredValues(session)
        self._originals: dict[InstanceState[Any], OriginalJsonByField] = {}
        self._saved_versions: dict[InstanceState[Any], int] = {}

    @property
    def is_undoable(self) -> bool:
        for entry in self.touched:
            before = entry.undo_state
            if before is None or before.dto is None:
                continue
            # A value may have been changed in place. `undo_command` evicts the aggregate for
            # that, unless an earlier command's changes are still to be written.
            if _is_modified(before.dto) or (
                before.is_changed and _has_untracked_attributes(before.dto)
            ):
                return False
        return True

    def end_command(self) -> None:
        for entry in self.touched:
            if not entry.is_changed and entry.dto is not None and _is_modified(entry.dto):
                self._evict_unsaved_aggregates([entry])

    def keep_command(self) -> None:
        for entry in self.touched:
            if not entry.is_saved:
                self._evict_unsaved_aggregates([entry])
            elif entry.dto is not None and self._has_mutable_columns:
                for state in orm_states_of_dto_and_children(entry.dto):
                    self._stored_values.flag_changes(state)
                    unshare_values(state)

    def changes(self, entry: TrackedAggregate[D]) -> Iterator[RowChange]:
        root = inspect(self.dto_class)
        if entry.dto is None:
            yield from any_changes(root, Operation.DELETE)
        elif entry.stored is not None and entry.dto is not entry.stored:  # It will be merged.
            yield from any_changes(root, Operation.UPDATE, Operation.DELETE)
        for state in orm_states_of_dto_and_children(entry.latest_dto):
            if not state.has_identity:
                yield from changes_of_object(state, Operation.INSERT)
            elif state.modified or (self._has_mutable_columns and mutable_columns(state)):
                yield from changes_of_object(state, Operation.UPDATE)
            if state.modified:
                yield from changes_of_relationships(state)

    def needs_load(self, entry: TrackedAggregate[D]) -> bool:
        return entry.is_saved or (entry.dto is not None and _is_modified(entry.dto))

    def preloaded_ids(self) -> set[AggregateId]:
        return self._tracked.keys() - self._locked_by_command.keys()  # The session has them all.

    @property
    def has_unfinished_changes(self) -> bool:
        # The stored object of an aggregate that was removed or replaced must not be updated.
        unfinished = self.touched + [
            each
            for each in self._tracked.values()
            if each.is_changed and each.stored is not None and not self._is_updated_by_flush(each)
        ]
        for entry in unfinished:
            dto = entry.dto if entry.stored is None else entry.stored
            if dto is not None and dto in self._session and _is_modified(dto):
                return True
        return False

    @contextmanager
    def flushing(self) -> Iterator[None]:
        """Let the flush write whole rows, since the project may have them loaded again after it."""
        stored = [each for each in self.touched if each.dto is not None and each.dto is each.stored]
        states = [
            state
            for entry in stored
            for state in orm_states_of_dto_and_children(entry.dto)
            if entry.is_changed or state.modified
        ]
        for state in states:
            self._stored_values.flag_changes(state)
        with self._preserving_unknown_json_keys(stored):
            yield
        for state in states:
            self._stored_values.remember(state)

    @contextmanager
    def updating(self) -> Iterator[None]:
        """Let the flush write the stored aggregates whole, so that no later one updates them."""
        updated = [each for each in self._tracked.values() if self._is_updated_by_flush(each)]
        for entry in updated:
            self._require_saved_changes(entry.dto)
            for state in orm_states_of_dto_and_children(entry.dto):
                self._stored_values.flag_changes(state)
        with self._preserving_unknown_json_keys(updated):
            yield
        self._mark_written(updated)

    def _is_updated_by_flush(self, entry: TrackedAggregate[D]) -> bool:
        if not entry.is_changed or entry.dto is None or entry.dto is not entry.stored:
            return False
        gets_new_row = self._is_foreign and entry.is_recreated
        return instance_state(entry.dto).persistent and not gets_new_row

    def _describe_stray_attribute(self, dto: D) -> str | None:
        return _describe_stray_attribute(dto)

    def _lock_and_load_aggregates(
        self, ids: Iterable[AggregateId], *, wait: bool
    ) -> dict[AggregateId, D]:
        locked = self._lock_rows(list(ids), wait=wait)
        with recording_original_json_on_load() as recorded:
            dtos = load_dtos_with_child_objects(self._session, self.dto_class, locked)
        if recorded or self._originals:
            for dto in dtos.values():
                for state in orm_states_of_dto_and_children(dto):
                    self._originals[state] = original_json_by_field(state.obj(), recorded)
        for dto in dtos.values() if self._foreign_classes else ():
            for state in orm_states_of_dto_and_children(dto):
                if state.class_ in self._foreign_classes:
                    self._stored_values.remember(state)
        return dtos

    def _lock_rows(self, ids: Sequence[AggregateId], *, wait: bool) -> list[AggregateId]:
        """Return the ids whose rows are locked now. Only a later statement sees all their rows."""
        held = [each for each in ids if self._session.holds_lock(self.dto_class, each)]
        others = [each for each in ids if not self._session.holds_lock(self.dto_class, each)]
        if not others:
            return held
        query = build_aggregate_locking_select(
            self.dto_class, wait=wait, keys_only=True, condition=condition_for(others)
        )
        return [*held, *self._session.scalars(query, {"ids": others})]

    def _evict_unsaved_aggregates(self, entries: Iterable[TrackedAggregate[D]]) -> None:
        for entry in entries:
            if entry.stored is not None and _dto_may_differ_from_stored_row(entry.stored):
                if entry.stored in self._session:  # A command may fail after its write.
                    self._session.expunge(entry.stored)
                self._tracked.pop(entry.key, None)

    def _write_changed_aggregates(self, changed: Sequence[TrackedAggregate[D]]) -> None:
        for entry in changed:
            if entry.stored is None:
                self._add(entry.latest_dto)
            elif entry.dto is None:
                self._delete(entry.stored)
            elif entry.dto is not entry.stored:
                # It is a copy, or was created with the id of an aggregate that this batch removed.
                entry.stored = entry.dto = self._session.merge(entry.dto)
            elif instance_state(entry.dto).detached:  # The project has expunged it.
                self._session.add(entry.dto)
        self._session.flush()  # `updating` prepares the updates.
        created_and_removed = [
            entry.removed for entry in changed if entry.stored is entry.dto is None
        ]
        for dto in created_and_removed:
            self._session.delete(dto)
        if created_and_removed:
            self._session.flush()

    def _set_version(self, dto: D, version: int) -> None:
        super()._set_version(dto, version)
        self._saved_versions[instance_state(dto)] = version

    def _require_saved_changes(self, dto: Any) -> None:
        """Refuse an aggregate that a project has expired."""
        if dto.version < self._saved_versions.get(instance_state(dto), 0):
            raise StatementRefused(
                f"The session has discarded the saved changes of a {self.aggregate_type}. Call"
                " `session.flush()` before `expire_all`, `expire` or `refresh`."
            )

    def _add(self, dto: Any) -> None:
        if self._has_lost_rows:  # The ORM believes that it has written them.
            if dto in self._session:
                raise StatementRefused(
                    "A rollback that the session does not know of has removed a new aggregate."
                    " Begin the savepoint with `session.begin_nested()`."
                )
            for state in orm_states_of_dto_and_children(dto):
                for name, _, _ in _relationships(state.mapper):
                    if state.transient and name in state.dict:
                        flag_modified(state.obj(), name)
        self._session.add(dto)

    def _delete(self, dto: Any) -> None:
        root = instance_state(dto)
        # The ORM would insert a child that was just added, without its parent.
        for child, _, state, _ in list(root.mapper.cascade_iterator("delete", root)):
            if state.pending:
                self._session.expunge(child)
        self._session.delete(dto)

    def _convert_fields(self, dto: D) -> None:
        for state in orm_states_of_dto_and_children(dto) if self._has_converted_fields else ():
            convert_fields(state.dict, converted_fields(state.mapper))

    @contextmanager
    def _preserving_unknown_json_keys(
        self, changed: Sequence[TrackedAggregate[D]]
    ) -> Iterator[None]:
        """Replace value objects by their merged JSON in the block, so that a flush stores it."""
        replaced: list[tuple[InstanceState[Any], str, Any]] = []
        try:
            for entry in changed if self._originals else ():
                if entry.dto is None or entry.removed is not None:
                    continue  # A new aggregate inherits nothing from a removed one.
                for state in orm_states_of_dto_and_children(entry.dto):
                    originals = {
                        name: original
                        for name, original in self._originals.get(state, {}).items()
                        if name not in state.unmodified
                    }
                    merged = merge_fields_with_stored_json(
                        state.obj(), originals, self._is_schema_newer
                    )
                    for name, value in merged.items():
                        replaced.append((state, name, state.dict[name]))
                        state.dict[name] = value
                        flag_modified(state.obj(), name)
            yield
        finally:
            for state, name, value in replaced:
                state.dict[name] = value


def load_dtos_with_child_objects(
    session: Session, dto_class: type[D], ids: Sequence[AggregateId]
) -> dict[AggregateId, D]:
    """Load DTOs by id through the ORM session, each with all its child objects."""
    if not ids:  # SQLAlchemy writes invalid SQL for an empty list if the type wraps its values.
        return {}
    query = _build_select_with_child_objects(inspect(dto_class), condition_for(ids))
    dtos = session.scalars(query, {"ids": ids}).unique()
    return {dto.id: dto for dto in dtos}


def _dto_may_differ_from_stored_row(dto: Any) -> bool:
    """Tell whether a DTO or one of its child objects may differ from its stored row."""
    if _is_modified(dto) or _has_untracked_attributes(dto):
        return True
    return _describe_stray_attribute(dto) is not None  # The next command must not fail for it.


def _describe_stray_attribute(dto: Any) -> str | None:
    for state in orm_states_of_dto_and_children(dto):
        if problem := describe_stray_attribute(state.obj(), type(dto)):
            return problem
    return None


def _is_modified(dto: Any) -> bool:
    states = orm_states_of_dto_and_children(dto)
    return any(state.modified or not state.persistent for state in states)


def _has_untracked_attributes(dto: Any) -> bool:
    return any(any(untracked_attributes(state)) for state in orm_states_of_dto_and_children(dto))


@cache
def _has_mutable_column(cls: type[Any]) -> bool:
    return not all(isinstance(each.type, _SCALAR_TYPES) for each in inspect(cls).columns)


def orm_states_of_dto_and_children(dto: Any) -> list[InstanceState[Any]]:
    """Return the SQLAlchemy `InstanceState` of a DTO, and that of each of its child objects."""
    # This is several times as fast as SQLAlchemy's `cascade_iterator`.
    states: list[InstanceState[Any]] = [instance_state(dto)]
    seen = set(states)
    for state in states:  # The list grows meanwhile.
        for name, is_collection, is_saved_along in _relationships(state.mapper):
            value = state.dict.get(name)
            if value is None or not is_saved_along:
                continue
            children = collection_adapter(value) if is_collection else [value]
            new = [each for each in map(instance_state, children) if each not in seen]
            seen.update(new)
            states += new
    return states


@cache
def _relationships(mapper: Mapper[Any]) -> list[tuple[str, bool, bool]]:
    """Return the name of each relationship, whether it is a collection, and whether it cascades."""
    return [
        (each.key, bool(each.uselist), each.cascade.save_update) for each in mapper.relationships
    ]


@cache
def dto_class_and_child_classes(dto_class: type[Any]) -> frozenset[type]:
    return frozenset(mapper.class_ for mapper in walk_mappers(inspect(dto_class), set()))


@cache
def _build_select_with_child_objects(mapper: Mapper[Any], condition: ConditionClass) -> Select[Any]:
    """Build the SELECT that loads or refreshes aggregates by id, with all their child objects."""
    options: list[Any] = [selectinload("*"), undefer("*")]
    if subclasses := [submapper.class_ for submapper in mapper.self_and_descendants][1:]:
        options.append(selectin_polymorphic(mapper, subclasses))
    query = select(mapper).where(condition(mapper.attrs["id"].class_attribute))
    return query.options(*options).execution_options(of_unit_of_work=True, populate_existing=True)
