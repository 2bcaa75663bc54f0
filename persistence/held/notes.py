"""Gives each postponed hook the notes of its own commit.

*Notes* are what the code keeps in a session's `info` or attributes, and the items of plain
collections there. A hook may remove those that it has dealt with. So all are first wound back, and
before each hook only the changes are made again that the code has made up to its commit.
"""

from collections import defaultdict
from collections.abc import (
    Callable,
    Iterator,
    Mapping,
    MutableMapping,
    MutableSequence,
    MutableSet,
    Set,
)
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
            That also holds for a change inside a collection that is not plain.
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
            find_holder = partial(_itself, holder)
            steps += self._record_changes(holder, find_holder, ignored, outer_ids=frozenset())
        return steps

    def _record_changes(
        self, collection: Any, find: Callable[[], Any], ignored: Set[str], outer_ids: Set[int]
    ) -> Iterator[Step]:
        """Yield the steps for a collection, and for those in it. `find` returns it for a hook."""
        old, new = self._advance(collection, ignored)
        if not _is_same(_items_of(old), _items_of(new)):
            yield lambda: change(find(), old, new)
        if not isinstance(collection, dict):
            for item in new:
                self._check_unchanged(item)
            return
        outer_ids = {*outer_ids, id(collection)}
        for name, note in new.items():
            self.has_derived_note |= _may_derive(note, old.get(name))
            if type(note) not in _COLLECTION_CLASSES:
                self._check_unchanged(note)
            elif id(note) not in outer_ids:
                find_note = partial(_find_note, find, name, note)
                yield from self._record_changes(note, find_note, frozenset(), outer_ids)

    def _check_unchanged(self, note: object) -> None:
        """Compare a collection whose changes are not made again with its first record."""
        if not isinstance(note, MutableMapping | MutableSequence | MutableSet):
            return
        items = _items_of(note)
        _, first = self._unreplayed.setdefault(id(note), (note, items))
        self.has_derived_note |= not _is_same(items, first)

    def wind_back(self) -> None:
        """Give each collection the content of its first record."""
        for collection, ignored, content in self._first.values():
            change(collection, _content_of(collection, ignored), content)

    def _advance(self, collection: Any, ignored: Set[str]) -> tuple[Any, Any]:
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
    if note is earlier:
        return False
    if isinstance(note, list | tuple) and isinstance(earlier, list | tuple):
        return 0 < len(earlier) < len(note) and _begins_with(note, earlier)
    if isinstance(note, Set | dict) and isinstance(earlier, Set | dict):
        return bool(earlier) and set(earlier) < set(note)
    return False


def _items_of(collection: Any) -> list[object]:
    is_mapping = isinstance(collection, Mapping)
    return list(chain.from_iterable(collection.items()) if is_mapping else collection)


def _is_same(items: Any, others: Any) -> bool:
    return list(map(id, items)) == list(map(id, others))


def _begins_with(items: Any, start: Any) -> bool:
    return _is_same(items[: len(start)], start)


def _itself(holder: object) -> object:
    return holder


def _find_note(find_holder: Callable[[], dict[Any, Any]], name: Any, note: Any) -> Any:
    holder = find_holder()
    # If a hook has taken the collection away, the code would have begun another.
    if type(holder.get(name)) is not type(note):
        holder[name] = copy(note)
        holder[name].clear()
    return holder[name]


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
