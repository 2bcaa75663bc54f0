"""Follows the ORM sessions of one command, and postpones their hooks until the real commit."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache, partial
from typing import Any
from weakref import WeakKeyDictionary

import sqlalchemy as sa
from sqlalchemy.orm import Session, SessionEvents

from persistence.engine.errors import NotReproducible
from persistence.held.hold import Hold, current_hold
from persistence.held.notes import NoteHistory
from persistence.held.postponed_hooks import PostponedHooks

_ROLLBACK_HOOK_MESSAGE = (
    "A session with `after_commit` and `after_rollback` hooks has rolled back after a commit. The"
    " first is called only after the real commit, so the two would swap. Take a new session after"
    " the commit."
)
_DERIVED_NOTE_MESSAGE = (
    "After a commit or a savepoint of a session with `after_commit` hooks, the code changes a note"
    " in it: a number, a collection by a larger copy, or one that is no plain list, set or dict."
    " The hooks are called only after the real commit, and might count something twice."
    " Append to one list, keep the value outside the session, or take a new session."
)
_UNHEARD_NOTE_MESSAGE = (
    "A session commits twice, and has new notes for an `after_commit` hook with `once=True`. That"
    " is called only after the real commit, so the code could not see that it is used up. Register"
    " it without `once`."
)
_DROPPED_WRITES_MESSAGE = (
    "The code closes or removes the handler's session with uncommitted writes, which the worker"
    " would have committed. Call `commit` or `rollback` first."
)

_sessions_by_hold = WeakKeyDictionary[Hold, "Sessions"]()


class Sessions:
    """The sessions that have used the held connection.

    Attributes:
        own: The handler's `self.session`, once it exists.
    """

    def __init__(self, hold: Hold) -> None:
        self._hold = hold
        self._postponed: dict[Session, PostponedHooks] = {}
        self._history = NoteHistory()
        self._connections: list[sa.Connection] = []
        self._has_dropped_writes = False
        self.own: Session | None = None

    @contextmanager
    def following(self) -> Iterator[None]:
        _listen_to_all_sessions()
        _sessions_by_hold[self._hold] = self
        try:
            yield
        finally:
            del _sessions_by_hold[self._hold]
            for session, postponed in self._postponed.items():
                _dispatch_of(session).after_commit = postponed.listeners

    def adopt(self, session: Session) -> Session:
        """Make a session the handler's, which the worker commits and closes."""
        self.own = session
        self._follow(session)
        vars(session)["get_bind"] = partial(self._get_own_bind, session.get_bind)
        vars(session)["close"] = partial(self._close_own, session)
        return session

    def _close_own(self, session: Session) -> None:
        """Close a session of the application. That of the plain engine stays as it is."""
        if not self._hold.has_named_database:
            return
        transactions = self._hold.transactions
        writer_count = transactions.writer_count
        has_objects = bool(session.new or session.dirty or session.deleted)
        type(session).close(session)
        self._has_dropped_writes |= has_objects or transactions.writer_count < writer_count

    def _get_own_bind(
        self, get_bind: Callable[..., object], *arguments: Any, **options: Any
    ) -> Any:
        if self._hold.connection.is_closed:
            raise RuntimeError(
                "The session of an application service was kept beyond its command. Each command"
                " has its own: take `self.session` again."
            )
        self._hold.transactions.note_use_of_own_session()
        return get_bind(*arguments, **options)

    def note_begin(self, session: Session, connection: sa.Connection) -> None:
        if not self._hold.is_stand_in(connection):
            return
        self._follow(session)
        self._connections.append(connection)
        if _has_joined(session) and connection.in_nested_transaction():
            self._hold.transactions.note_joined_session()

    def _follow(self, session: Session) -> None:
        if session not in self._postponed:
            # Now the session has a collection of its own, to which later hooks are added.
            sa.event.listen(session, "after_commit", _do_nothing)
            sa.event.remove(session, "after_commit", _do_nothing)
            dispatch = _dispatch_of(session)
            dispatch.after_commit = PostponedHooks(
                dispatch.after_commit, self._hold.hooks, self._history
            )
            self._postponed[session] = dispatch.after_commit

    def note_rollback(self, session: Session) -> None:
        postponed = self._postponed.get(session)
        if not (postponed and postponed.is_due):
            return
        dispatch = session.dispatch
        # One of them is ours. The others may drop what they have collected for `after_commit`.
        if len(dispatch.after_rollback) + len(dispatch.after_soft_rollback) > 1:
            self._hold.connection.end_later(NotReproducible(_ROLLBACK_HOOK_MESSAGE))

    def commit_own(self) -> None:
        """Commit the handler's session. Raise if another has objects that it has not written."""
        if self._has_dropped_writes:
            self._hold.connection.end_with(NotReproducible(_DROPPED_WRITES_MESSAGE))
        if self.own and (self.own.autobegin or self.own.in_transaction()):
            self.own.expire_on_commit = False  # They could not be loaded again.
            self.own.commit()
        if any(session.new or session.deleted for session in self._postponed):
            self._hold.transactions.refuse_uncommitted()
        self._enclose_hooks()

    def _enclose_hooks(self) -> None:
        """Have the notes wound back before the hooks, and get their last changes afterwards."""
        self._hold.hooks.insert(0, self._history.wind_back)
        for session, postponed in self._postponed.items():
            if postponed.is_due:
                self._hold.hooks.extend(self._history.record(session))
        if self._history.has_derived_note:
            self._hold.connection.end_with(NotReproducible(_DERIVED_NOTE_MESSAGE))
        if any(postponed.has_unheard_note for postponed in self._postponed.values()):
            self._hold.connection.end_with(NotReproducible(_UNHEARD_NOTE_MESSAGE))

    def close(self) -> None:
        """Let no session keep a stand-in. After a failure, their objects have undone values."""
        for connection in self._connections:
            if connection.in_nested_transaction():  # It would return to a savepoint that is gone.
                connection.invalidate()
        for session in self._postponed:
            is_left_open = session.in_transaction()
            if session is self.own or is_left_open or not self._hold.connection.is_committed:
                type(session).close(session)


def _dispatch_of(session: Session) -> Any:
    return session.dispatch


def _has_joined(session: Session) -> bool:
    return isinstance(session.bind, sa.Connection)


def _do_nothing(session: Session) -> None:
    pass


@cache
def _listen_to_all_sessions() -> None:
    sa.event.listen(Session, "after_begin", _note_begin)
    sa.event.listen(Session, "after_rollback", _note_rollback)


def _current_sessions() -> Sessions | None:
    hold = current_hold()
    return _sessions_by_hold.get(hold) if hold else None


def _note_begin(session: Session, transaction: object, connection: sa.Connection) -> None:
    if sessions := _current_sessions():
        sessions.note_begin(session, connection)


def _note_rollback(session: Session) -> None:
    if sessions := _current_sessions():
        sessions.note_rollback(session)


def find_hook_of_sessionmaker(session_class: type[Session] = Session) -> str | None:
    """Name an event for which only the sessions of some `sessionmaker` have a hook."""
    common = object.__new__(Session).dispatch
    for subclass in session_class.__subclasses__():
        if subclass.__module__.startswith("persistence."):
            continue
        own = object.__new__(subclass).dispatch
        names = [name for name in vars(SessionEvents) if not name.startswith("_")]
        for name in filter(partial(hasattr, common), names):
            if len(getattr(own, name)) > len(getattr(common, name)):
                return name
        if name_in_subclass := find_hook_of_sessionmaker(subclass):
            return name_in_subclass
    return None
