"""Has the ORM write values such as lists, inside which it notices no change."""

from collections.abc import Iterator
from contextlib import suppress
from copy import deepcopy
from typing import Any

from sqlalchemy import event
from sqlalchemy.orm import InstanceState, Session
from sqlalchemy.orm.attributes import flag_modified

from persistence.aggregates.foreign_rows import is_same_value
from persistence.aggregates.identity_map import IMMUTABLE_TYPES


class StoredValues:
    """Keeps copies of the mutable values that foreign rows have, to write only changed ones.

    A value without a copy is always written. The copies follow each flush of the session, also one
    that a handler or another identity map causes.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self._copies: dict[InstanceState[Any], dict[str, Any]] = {}
        self._flushed: set[InstanceState[Any]] = set()

    def remember(self, state: InstanceState[Any]) -> None:
        """Copy the values of a row that was just loaded."""
        if not self._copies:
            event.listen(self._session, "before_flush", self._note_flush)
            event.listen(self._session, "after_soft_rollback", self._forget_flushed)
        self._flushed.discard(state)
        self._copies[state] = {}
        self._copy(state, _mutable_columns(state))

    def flag_changes(self, state: InstanceState[Any]) -> list[str]:
        """Have the next flush write the values that may have changed, and return their names."""
        copies = self._copies.get(state, {})
        changed = [
            name
            for name in _mutable_columns(state)
            if name not in copies or not is_same_value(copies[name], state.dict[name])
        ]
        for name in changed:
            flag_modified(state.obj(), name)
        return changed

    def _copy(self, state: InstanceState[Any], names: list[str]) -> None:
        for name in names:
            self._copies[state].pop(name, None)
            with suppress(TypeError):  # Python cannot copy every object.
                self._copies[state][name] = deepcopy(state.dict[name])

    def _note_flush(self, *_: Any) -> None:
        for state, copies in self._copies.items():
            if state.modified and state.persistent:
                self._flushed.add(state)
                for name in copies.keys() - _mutable_columns(state):  # It was set to None.
                    del copies[name]
                self._copy(state, self.flag_changes(state))

    def _forget_flushed(self, *_: Any) -> None:
        for state in self._flushed:
            self._copies[state] = {}
        self._flushed.clear()


def untracked_attributes(state: InstanceState[Any]) -> Iterator[str]:
    """Yield the attributes whose values can change without the ORM noticing."""
    relationships = state.mapper.relationships.keys()
    for name, value in state.dict.items():
        if name not in relationships and not isinstance(value, (*IMMUTABLE_TYPES, InstanceState)):
            yield name


def _mutable_columns(state: InstanceState[Any]) -> list[str]:
    return [name for name in untracked_attributes(state) if name in state.mapper.column_attrs]
