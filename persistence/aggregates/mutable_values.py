"""Has the ORM write values such as lists, inside which it notices no change."""

from collections.abc import Iterator
from contextlib import suppress
from copy import deepcopy
from typing import Any, NamedTuple

from sqlalchemy import event
from sqlalchemy.orm import InstanceState, Session
from sqlalchemy.orm.attributes import flag_modified

from persistence.aggregates.foreign_rows import is_same_value
from persistence.columns.copies import IMMUTABLE_TYPES, unshared

_TYPES_WITHOUT_HIDDEN_CHANGES = (InstanceState, *IMMUTABLE_TYPES)


class _Stored(NamedTuple):
    """A value that was loaded or flushed, and a copy of how it was then."""

    value: object
    copy: object


class StoredValues:
    """Keeps copies of the mutable values of foreign or flushed rows, to write only changed ones.

    A value without a copy is always written. The copies follow each flush of the session, also one
    that a handler or another identity map causes.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self._stored: dict[InstanceState[Any], dict[str, _Stored]] = {}

    def remember(self, state: InstanceState[Any]) -> None:
        """Copy the values of a row that was just loaded or flushed."""
        if not self._stored:
            event.listen(self._session, "before_flush", self._note_flush)
        self._stored[state] = _copy_values(state)

    def flag_changes(self, state: InstanceState[Any]) -> None:
        """Have the next flush write the values that may have changed."""
        stored = self._stored.get(state, {})
        for name in mutable_columns(state):
            if name not in stored or _may_differ(state, name, stored[name]):
                flag_modified(state.obj(), name)

    def _note_flush(self, *_: Any) -> None:
        for state in self._stored:
            if state.modified and state.persistent:
                self.flag_changes(state)
                self._stored[state] = _copy_values(state)


def _copy_values(state: InstanceState[Any]) -> dict[str, _Stored]:
    stored = {}
    for name in mutable_columns(state):
        with suppress(TypeError):  # Python cannot copy every object.
            stored[name] = _Stored(state.dict[name], deepcopy(state.dict[name]))
    return stored


def _may_differ(state: InstanceState[Any], name: str, stored: _Stored) -> bool:
    value = state.dict[name]
    before_assignment = state.committed_state.get(name, value)
    was_loaded_again = before_assignment is not stored.value  # by a refresh, or after a rollback
    return was_loaded_again or not is_same_value(stored.copy, value)


def unshare_values(state: InstanceState[Any]) -> None:
    """Replace the mutable values that the ORM is to write by copies."""
    for name in mutable_columns(state):
        if name in state.committed_state or not state.has_identity:
            state.dict[name] = unshared(state.dict[name])


def untracked_attributes(state: InstanceState[Any]) -> Iterator[str]:
    """Yield the attributes whose values can change without the ORM noticing."""
    relationships = state.mapper.relationships
    for name, value in state.dict.items():
        if not isinstance(value, _TYPES_WITHOUT_HIDDEN_CHANGES) and name not in relationships:
            yield name


def mutable_columns(state: InstanceState[Any]) -> list[str]:
    return [name for name in untracked_attributes(state) if name in state.mapper.column_attrs]
