"""Postpones a session's `after_commit` hooks, and later shows them the session as of its commit."""

from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from typing import Any, NamedTuple

from sqlalchemy.orm import Session

from persistence.engine.commit_guard import replacing_attributes
from persistence.held.notes import NoteHistory, Step, change


class PostponedHooks:
    """Takes the place of a session's `after_commit` listeners.

    Attributes:
        listeners: The real ones. Adding and removing a listener passes through to them.
        is_due: A call has been postponed.
        has_unheard_note: A note is left for a hook with `once=True` that an earlier commit uses up.
    """

    def __init__(self, listeners: Any, due_hooks: list[Step], history: NoteHistory) -> None:
        self.listeners = listeners
        self._due_hooks = due_hooks
        self._history = history
        self._previous_listeners: list[Any] = []
        self.is_due = False
        self.has_unheard_note = False

    def __getattr__(self, name: str) -> Any:
        return getattr(self.listeners, name)

    def __call__(self, session: Session) -> None:
        if not self.listeners:
            return
        self.is_due = True
        changes = self._history.record(session)
        self._due_hooks += changes
        listeners = list(self.listeners)
        if changes and listeners == self._previous_listeners:
            self.has_unheard_note |= any(map(_is_called_once, listeners))
        self._previous_listeners = listeners
        loaded = [(each, dict(vars(each))) for each in session]
        moment = _Moment(session, loaded, session.get_nested_transaction())
        self._due_hooks += [partial(moment.call, listener) for listener in listeners]


def _is_called_once(listener: object) -> bool:
    return getattr(listener, "__qualname__", "").startswith("only_once.")


class _Moment(NamedTuple):
    """A session at a commit, or at the release of a savepoint."""

    session: Session
    loaded: list[tuple[object, dict[str, Any]]]
    savepoint: object

    def call(self, listener: Callable[[Session], object]) -> None:
        methods = {
            "get_nested_transaction": lambda: self.savepoint,
            "in_nested_transaction": lambda: self.savepoint is not None,
        }
        with replacing_attributes(self.session, methods), ExitStack() as replacements:
            for each, values in self.loaded:
                now = vars(each)
                before = dict(now)
                now.update(values)
                replacements.callback(change, now, dict(now), before)
            listener(self.session)
