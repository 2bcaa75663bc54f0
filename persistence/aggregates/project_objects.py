"""Tracks a project's own ORM objects, to notice SQL that misses their unflushed changes."""

from collections.abc import Iterable
from functools import cache
from itertools import filterfalse
from typing import Any
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.orm import InstanceState, Mapper, QueryableAttribute, Session


class ProjectObjects:
    """The objects of a session that belong to no aggregate.

    Attributes:
        is_used: Whether the session has had any such object.
        is_misleading: Whether the last command has left a change that only a flush makes visible,
            even to a command that runs no statement.
        changed_tables: The tables of the objects that earlier commands have left unflushed.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self.is_used = False
        self.is_misleading = False
        self.changed_tables: set[sa.Table] = set()
        self._states = WeakSet[InstanceState[Any]]()
        self._unchecked = WeakSet[InstanceState[Any]]()  # `end_command` looks only at these
        self._unflushed = WeakSet[InstanceState[Any]]()  # by earlier commands
        self._added_keys: set[tuple[Mapper[Any], str | None]] = set()

    @property
    def has_new_or_deleted(self) -> bool:
        """Whether a flush would insert or delete a row."""
        if not self.is_used:
            return False
        return any(each.pending for each in self._states) or bool(self._session.deleted)

    @property
    def has_updated(self) -> bool:
        """Whether a flush may update a row."""
        return self.is_used and any(each.modified and each.persistent for each in self._states)

    @property
    def has_overwritten_change(self) -> bool:
        """Whether an SQL expression or a change of children has hit an unflushed object."""
        return any(map(_is_misleading, self._unflushed))

    def track(self, instance: object) -> None:
        """Note that an object was added, loaded or looked up."""
        state: Any = sa.inspect(instance)
        self._states.add(state)
        self._unchecked.add(state)
        self.is_used = True

    def end_command(self) -> None:
        """Note which objects a command has left unflushed."""
        changed = [state for state in self._unchecked if state.modified or state.pending]
        self._unchecked.difference_update(changed)
        self._unflushed.update(filterfalse(_is_misleading, changed))
        self.is_misleading = bool(self._session.deleted) or any(map(_is_misleading, changed))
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
            self._unchecked.update(self._states)
            self._unflushed.clear()

    def may_have_added(self, mapper: Mapper[Any], key: Iterable[Any]) -> bool:
        """Tell whether an object that an earlier command has left unflushed may have this key."""
        candidates = [(mapper.base_mapper, _as_text(key)), (mapper.base_mapper, None)]
        return not self._added_keys.isdisjoint(candidates)


def is_expression(value: object) -> bool:
    """Tell whether an attribute's value is SQL, which the database evaluates at the flush."""
    return isinstance(value, sa.ClauseElement | QueryableAttribute)


def _is_misleading(state: InstanceState[Any]) -> bool:
    """Tell whether a loaded object has got an SQL expression as a value, or other children."""
    return state.persistent and any(
        is_expression(state.dict.get(name)) or name in state.mapper.relationships
        for name in state.committed_state
    )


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
