"""Tracks a project's own ORM objects, to notice SQL that misses their unflushed changes."""

from collections.abc import Iterable
from functools import cache
from typing import Any
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.orm import InstanceState, Mapper, Session


class ProjectObjects:
    """The objects of a session that belong to no aggregate.

    Attributes:
        is_used: Whether the session has had any such object.
        changed_tables: The tables of the objects that earlier commands have left unflushed.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self.is_used = False
        self.changed_tables: set[sa.Table] = set()
        self._states = WeakSet[InstanceState[Any]]()
        self._unchanged = WeakSet[InstanceState[Any]]()  # at the end of the last command
        self._added_keys: set[tuple[Mapper[Any], str | None]] = set()

    @property
    def has_new_or_deleted(self) -> bool:
        """Whether a flush would insert or delete a row."""
        return self.has_deleted or (self.is_used and any(each.pending for each in self._states))

    @property
    def has_deleted(self) -> bool:
        """Whether a flush would delete a row."""
        return self.is_used and bool(self._session.deleted)

    @property
    def has_updated(self) -> bool:
        """Whether a flush may update a row."""
        return self.is_used and any(each.modified and each.persistent for each in self._states)

    def track(self, instance: object) -> None:
        """Note that an object was added or loaded."""
        state: Any = sa.inspect(instance)
        self._states.add(state)
        self._unchanged.add(state)
        self.is_used = True

    def end_command(self) -> None:
        """Note which objects a command has left unflushed."""
        changed = [state for state in self._unchanged if state.modified or state.pending]
        self._unchanged.difference_update(changed)
        for state in changed:
            self.changed_tables.update(_written_tables(state.mapper))
            if state.pending:
                key = state.mapper.primary_key_from_instance(state.obj())
                self._added_keys.add((state.mapper.base_mapper, _as_text(key)))

    def note_flush(self) -> None:
        """Note that the project flushes the session."""
        if self.has_new_or_deleted or self.has_updated:
            self.changed_tables.clear()
            self._added_keys.clear()
        if self.is_used:
            self._unchanged.update(self._states)

    def may_have_added(self, mapper: Mapper[Any], key: Iterable[Any]) -> bool:
        """Tell whether an object that an earlier command has left unflushed may have this key."""
        candidates = [(mapper.base_mapper, _as_text(key)), (mapper.base_mapper, None)]
        return not self._added_keys.isdisjoint(candidates)


def _as_text(key: Iterable[Any]) -> str | None:
    """Return a primary key as a database might compare it, or None if a flush will complete it."""
    values = list(key)
    is_complete = all(value is not None for value in values)
    return " ".join(map(str, values)).casefold() if is_complete else None


@cache
def _written_tables(mapper: Mapper[Any]) -> list[Any]:
    """Return the tables that a flush of a class's object writes, with those of many-to-many."""
    links = [each.secondary for each in mapper.relationships]
    return [*mapper.tables, *(table for table in links if isinstance(table, sa.Table))]
