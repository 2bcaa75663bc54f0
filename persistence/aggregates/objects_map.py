"""Aggregates whose DTOs are more than columns of one table: kept and written by the ORM."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Any
from uuid import UUID

from sqlalchemy import Select, inspect, select
from sqlalchemy.orm import (
    InstanceState,
    Mapper,
    Session,
    selectin_polymorphic,
    selectinload,
    undefer,
)
from sqlalchemy.orm.attributes import flag_modified

from domain.handling import D
from persistence.aggregates.columns_map import locking
from persistence.aggregates.identity_map import IMMUTABLE, IdentityMap, Row
from persistence.aggregates.mapping_checks import mappers
from persistence.aggregates.orm_session import OwnSession
from persistence.aggregates.unknown_parts import Originals, merge_with_originals, originals_of
from persistence.columns.value_objects import recording_originals
from persistence.engine.queries import OneOf


class ObjectsMap(IdentityMap[D]):
    """Reads and writes by the ORM's unit of work, which knows what belongs to an aggregate.

    What is new joins the session when it is written. What a failed command changed on an object
    that the session has is undone by the database alone.
    """

    def __init__(self, session: OwnSession, *more: Any) -> None:
        super().__init__(session.shared, *more)
        self._session = session
        session.parts |= _class_and_parts(self._class)
        self._originals: dict[InstanceState[Any], Originals] = {}

    @property
    def is_undoable(self) -> bool:
        return not any(_may_have_changed(row.before[0]) for row in self._touched if row.before)

    def _load(self, ids: Iterable[UUID], *, wait: bool) -> dict[UUID, D]:
        query = locking(self._class, wait=wait, keys_only=True)
        locked = self._session.scalars(query, {"ids": list(ids)}).all()
        with recording_originals() as recorded:
            dtos = load_whole(self._session, self._class, locked)
        if recorded or self._originals:
            for dto in dtos.values():
                for state in states_of(dto):
                    self._originals[state] = originals_of(state.obj(), recorded)
        return dtos

    def _drop_unsaved(self, rows: Iterable[Row[D]]) -> None:
        for row in rows:
            if row.stored is not None and _may_have_changed(row.stored):
                self._session.expunge(row.stored)
                self._rows.pop(row.key, None)

    def _store(self, changed: Sequence[Row[D]]) -> None:
        for row in changed:
            if row.stored is None:
                self._session.add(row.latest)
            elif row.dto is None:
                self._session.delete(row.stored)
            elif row.dto is row.stored:
                # What may have changed within a value, such as one item of a list, is written, too.
                for state in states_of(row.dto):
                    for name in {*_mutable(state)} & {*state.mapper.column_attrs.keys()}:
                        flag_modified(state.obj(), name)
            else:  # made anew under the id of one that was removed
                row.dto = self._session.merge(row.dto)
        with self._unknown_parts_in_place(changed):
            self._session.flush()
        came_and_went = [row.removed for row in changed if row.stored is row.dto is None]
        for dto in came_and_went:
            self._session.delete(dto)
        if came_and_went:
            self._session.flush()

    @contextmanager
    def _unknown_parts_in_place(self, changed: Sequence[Row[D]]) -> Iterator[None]:
        """Replace value objects by their merged JSON in the block, so that a flush stores it."""
        replaced: list[tuple[InstanceState[Any], str, Any]] = []
        try:
            for row in changed if self._originals else ():
                if row.dto is None or row.removed is not None:
                    continue  # A new aggregate inherits nothing from a removed one.
                for state in states_of(row.dto):
                    originals = self._originals.get(state, {})
                    merged = merge_with_originals(state.obj(), row.key, originals, self.lost_parts)
                    for name, value in merged.items():
                        replaced.append((state, name, state.dict[name]))
                        state.dict[name] = value
                        flag_modified(state.obj(), name)
            yield
        finally:
            for state, name, value in replaced:
                state.dict[name] = value


def load_whole(session: Session, dto_class: type[D], ids: Sequence[UUID]) -> dict[UUID, D]:
    """Return the DTOs with these ids, each with all its parts."""
    dtos = session.scalars(_load(inspect(dto_class)), {"ids": ids}).unique()
    return {dto.id: dto for dto in dtos}


def _may_have_changed(dto: Any) -> bool:
    """Tell whether anything of the aggregate is not, or perhaps not, as the table has it."""
    return dto is not None and any(
        state.modified or not state.persistent or any(_mutable(state)) for state in states_of(dto)
    )


def states_of(dto: Any) -> Iterator[InstanceState[Any]]:
    """Yield the ORM's state of the DTO, and that of each of its parts."""
    state: InstanceState[Any] = inspect(dto)
    yield state
    for _, _, part, _ in state.mapper.cascade_iterator("save-update", state):
        yield part


def _mutable(state: InstanceState[Any]) -> Iterator[str]:
    """Give the attributes whose values can be changed in a way that the ORM does not notice."""
    parts = state.mapper.relationships.keys()
    for name, value in state.dict.items():
        if name not in parts and not isinstance(value, (*IMMUTABLE, InstanceState)):
            yield name


@cache
def _class_and_parts(dto_class: type[Any]) -> frozenset[type[Any]]:
    return frozenset(mapper.class_ for mapper in mappers(inspect(dto_class), set()))


@cache
def _load(mapper: Mapper[Any]) -> Select[Any]:
    """Return the query for whole aggregates; an object that was read before gets what is there."""
    options: list[Any] = [selectinload("*"), undefer("*")]
    if subclasses := [each.class_ for each in mapper.self_and_descendants][1:]:
        options.append(selectin_polymorphic(mapper, subclasses))
    query = select(mapper).where(OneOf(mapper.attrs["id"].class_attribute))
    return query.options(*options).execution_options(of_unit_of_work=True, populate_existing=True)
