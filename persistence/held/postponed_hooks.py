"""Postpones a session's `after_commit` hooks, and later shows them the session as of its commit.

Hooks read the session's objects, and *notes* that the code keeps in `info` or in an attribute. A
hook may remove the notes that it has dealt with. So it gets what the previous one has left, with
the changes that the code has made between their commits.
"""

from collections.abc import Callable, Iterable, Mapping, Set
from contextlib import ExitStack
from copy import copy
from functools import cache, partial
from typing import Any, NamedTuple

from sqlalchemy.orm import Session

from persistence.engine.commit_guard import replacing_attributes

type Collection = list[Any] | set[Any] | dict[Any, Any]
type Notes = dict[Any, Any]

_MISSING = object()


class PostponedHooks:
    """Takes the place of a session's `after_commit` listeners.

    Attributes:
        listeners: The real ones. Adding and removing a listener passes through to them.
        is_due: A call has been postponed.
    """

    def __init__(
        self, listeners: Any, due_hooks: list[Callable[[], object]], history: NoteHistory
    ) -> None:
        self.listeners = listeners
        self._due_hooks = due_hooks
        self._history = history
        self.is_due = False

    def __getattr__(self, name: str) -> Any:
        return getattr(self.listeners, name)

    def __call__(self, session: Session) -> None:
        if not self.listeners:
            return
        self.is_due = True
        self._due_hooks += self._history.record(session.info, frozenset())
        self._due_hooks += self._history.record(vars(session), _standard_attributes())
        loaded = [(each, dict(vars(each))) for each in session]
        moment = _Moment(session, loaded, session.get_nested_transaction())
        self._due_hooks += [partial(moment.call, listener) for listener in self.listeners]


@cache
def _standard_attributes() -> frozenset[str]:
    return frozenset(dir(Session()))


class _Moment(NamedTuple):
    """A session at a commit, or at the release of a savepoint."""

    session: Session
    loaded: list[tuple[object, Notes]]
    savepoint: object

    def call(self, listener: Callable[[Session], object]) -> None:
        methods = {
            "get_nested_transaction": lambda: self.savepoint,
            "in_nested_transaction": lambda: self.savepoint is not None,
        }
        with replacing_attributes(self.session, methods), ExitStack() as replacements:
            for each, values in self.loaded:
                now = vars(each)
                lost = _differing(values, now)
                replacements.callback(_restore, now, lost.keys(), dict(now))
                now.update(lost)
            listener(self.session)


class NoteHistory:
    """The notes of one command's sessions, as of their latest commits."""

    def __init__(self) -> None:
        # By id. Each entry keeps its original alive. Sessions may share a collection.
        self._notes: dict[int, tuple[Notes, Notes]] = {}
        self._contents: dict[int, tuple[Collection, Collection]] = {}

    def record(self, holder: Notes, ignored: Set[str]) -> list[Callable[[], object]]:
        """Return the steps that make the changes since the previous commit again."""
        notes = {name: value for name, value in holder.items() if name not in ignored}
        steps: list[Callable[[], object]] = []
        if id(holder) in self._notes:
            _, earlier = self._notes[id(holder)]
        else:  # By then, the holder also has the notes of later transactions.
            earlier = {}
            steps.append(lambda: _restore(holder, holder.keys() - ignored, {}))
        self._notes[id(holder)] = holder, notes
        changed = _differing(notes, earlier).keys() | (earlier.keys() - notes.keys())
        steps.append(partial(_restore, holder, changed, notes))
        for name, value in notes.items():
            if isinstance(value, list | set | dict):
                steps.append(self._record_content(holder, name, value))
        return steps

    def _record_content(self, holder: Notes, name: Any, note: Collection) -> Callable[[], object]:
        content = copy(note)
        earlier = self._contents.get(id(note))
        self._contents[id(note)] = note, content
        added = _find_added(earlier[1], content) if earlier else None
        if added is None:
            return partial(_fill, holder, name, note, content)
        return partial(_add, holder, name, note, added)


def _find_added(earlier: Any, content: Collection) -> Collection | None:
    """Return the new items, or None if some of the earlier ones are gone."""
    if isinstance(content, list):
        has_all = list(map(id, content[: len(earlier)])) == list(map(id, earlier))
        return content[len(earlier) :] if has_all else None
    if not all(each in content for each in earlier):
        return None
    return _differing(content, earlier) if isinstance(content, dict) else content - earlier


def _fill(holder: Notes, name: Any, note: Collection, content: Collection) -> None:
    holder[name] = note
    note.clear()
    _extend(note, content)


def _add(holder: Notes, name: Any, note: Collection, added: Collection) -> None:
    if holder.get(name) is note:
        _extend(note, added)
    elif added:  # A hook has taken the collection away.
        _fill(holder, name, note, added)


def _extend(note: Collection, items: Any) -> None:
    if isinstance(note, list):
        note.extend(items)
    else:
        note.update(items)


def _differing(values: Notes, others: Notes) -> Notes:
    return {name: each for name, each in values.items() if others.get(name, _MISSING) is not each}


def _restore(holder: Notes, names: Iterable[Any], values: Mapping[Any, Any]) -> None:
    for name in names:
        holder.pop(name, None)
    holder.update({name: values[name] for name in names if name in values})
