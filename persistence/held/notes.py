"""Gives each postponed hook the notes of its own commit.

*Notes* are what the code keeps in a session's `info` or attributes, and the items of plain
collections there. A hook may remove those that it has dealt with. So all are first wound back, and
before each hook only the changes are made again that the code has made up to its commit.
"""

from collections import defaultdict
from collections.abc import Callable, Mapping, MutableMapping, MutableSequence, MutableSet, Set
from copy import copy
from functools import cache, partial
from itertools import chain
from typing import Any

from sqlalchemy.orm import Session

type Step = Callable[[], object]

_COLLECTION_CLASSES = (list, set, dict, defaultdict)  # A subclass may act on each change.
_MISSING = object()


class NoteHistory:
    """The notes of one command's sessions, which may share a collection.

    Attributes:
        has_derived_note: A note may be computed from its value at an earlier commit, as a longer
            copy of a list or a counter is. Nothing tells what it would be after that commit's hook.
            That also holds for a change inside a collection that is nested, or not plain.
    """

    def __init__(self) -> None:
        # By the id of a collection, which `_first` keeps alive.
        self._first: dict[int, tuple[Any, Set[str], Any]] = {}
        self._latest: dict[int, Any] = {}
        self._unreplayed: dict[int, tuple[object, list[object]]] = {}
        self.has_derived_note = False

    def record(self, session: Session) -> list[Step]:
        """Return the steps that make the changes since the previous record again."""
        steps: list[Step] = []
        for holder, ignored in (
            (session.info, frozenset[str]()),
            (vars(session), _standard_names()),
        ):
            earlier, notes = self._advance(holder, ignored)
            steps.append(partial(change, holder, earlier, notes))
            self._check_values(notes, earlier)
            for name, note in notes.items():
                if type(note) not in _COLLECTION_CLASSES:
                    self._check_unchanged(note)
                    continue
                old, new = self._advance(note)
                steps.append(partial(_change_note, holder, name, note, old, new))
                if isinstance(note, dict):
                    self._check_values(new, old)
                    for value in new.values():
                        self._check_unchanged(value)
        return steps

    def _check_values(self, values: dict[Any, Any], earlier: dict[Any, Any]) -> None:
        for name, value in values.items():
            self.has_derived_note |= _may_derive(value, earlier.get(name))

    def _check_unchanged(self, note: object) -> None:
        """Compare a collection whose changes are not made again with its first record."""
        if not isinstance(note, MutableMapping | MutableSequence | MutableSet):
            return
        items = list(chain.from_iterable(note.items()) if isinstance(note, Mapping) else note)
        _, first = self._unreplayed.setdefault(id(note), (note, items))
        self.has_derived_note |= list(map(id, items)) != list(map(id, first))

    def wind_back(self) -> None:
        """Give each collection the content of its first record."""
        for collection, ignored, content in self._first.values():
            change(collection, _content_of(collection, ignored), content)

    def _advance(self, collection: Any, ignored: Set[str] = frozenset()) -> tuple[Any, Any]:
        """Return the content of the previous record, and the present one."""
        content = _content_of(collection, ignored)
        self._first.setdefault(id(collection), (collection, ignored, content))
        earlier = self._latest.get(id(collection), content)
        self._latest[id(collection)] = content
        return earlier, content


@cache
def _standard_names() -> frozenset[str]:
    return frozenset(dir(Session()))


def _content_of(collection: Any, ignored: Set[str]) -> Any:
    if not ignored:
        return copy(collection)
    return {name: value for name, value in collection.items() if name not in ignored}


def _may_derive(note: object, earlier: object) -> bool:
    if type(note) in (int, float) and type(earlier) in (int, float):
        return earlier not in (0, note)
    if not (isinstance(note, list | tuple) and isinstance(earlier, list | tuple)):
        return False
    return 0 < len(earlier) < len(note) and _begins_with(note, earlier)


def _begins_with(items: Any, start: Any) -> bool:
    return list(map(id, items[: len(start)])) == list(map(id, start))


def _change_note(holder: dict[Any, Any], name: Any, note: Any, old: Any, new: Any) -> None:
    if type(holder.get(name)) is type(note):
        change(holder[name], old, new)
        return
    # A hook has taken the collection away, so the code would have begun another.
    successor = copy(note)
    successor.clear()
    change(successor, old, new)
    if successor:
        holder[name] = successor


def change(collection: Any, old: Any, new: Any) -> None:
    """Make those changes in a list, a set or a dict that lead from one content to another."""
    if isinstance(collection, set):
        collection -= old - new
        collection |= new - old
    elif isinstance(collection, dict):
        for name in old.keys() - new.keys():
            collection.pop(name, None)
        collection.update(_find_differing(new, old))
    elif _begins_with(new, old):
        collection.extend(new[len(old) :])
    else:
        collection[:] = new


def _find_differing(values: dict[Any, Any], others: dict[Any, Any]) -> dict[Any, Any]:
    return {name: each for name, each in values.items() if others.get(name, _MISSING) is not each}
