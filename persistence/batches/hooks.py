"""Finds a project's hooks: the functions that it has registered for events of the ORM."""

from collections.abc import Iterable
from functools import lru_cache
from inspect import getclosurevars
from operator import attrgetter
from typing import Any

from sqlalchemy.orm import Mapper, Session, SessionEvents

_SESSION_EVENTS = [name for name in vars(SessionEvents) if name[0] != "_" and name != "dispatch"]
_get_registrations = attrgetter(*_SESSION_EVENTS)
_MAPPER_EVENTS = [
    f"{moment}_{operation}"
    for moment in ("before", "after")
    for operation in ("insert", "update", "delete")
]
_INSTANCE_EVENTS = ["load", "refresh", "refresh_flush", "expire"]
# Our own hooks, and those of SQLAlchemy for composites and mutable types.
_KNOWN_MODULES = (
    "persistence.aggregates.",
    "sqlalchemy.ext.mutable",
    "sqlalchemy.orm.descriptor_props",
)


def registrations(session: Session) -> object:
    """Return a value that changes when a session gets its first hook for an event."""
    return _get_registrations(session.dispatch)


def find_session_hook(session: Session) -> str | None:
    """Return the name of an event of a session for which the project has a hook."""
    return _find_hook(session.dispatch, _SESSION_EVENTS)


def find_mapper_hook(mapper: Mapper[Any]) -> str | None:
    """Return the name of an event of a load or a write for which the project has a hook."""
    at_write = _find_hook(mapper.dispatch, _MAPPER_EVENTS)
    return at_write or _find_hook(mapper.class_manager.dispatch, _INSTANCE_EVENTS)


def _find_hook(dispatch: Any, events: Iterable[str]) -> str | None:
    for event in events:
        for hook in getattr(dispatch, event):
            if not _module_of(hook).startswith(_KNOWN_MODULES):
                return event
    return None


def _module_of(hook: Any) -> str:
    module = getattr(hook, "__module__", "")
    return _module_of_wrapped(hook) if module == "sqlalchemy.orm.events" else module


@lru_cache
def _module_of_wrapped(wrapper: Any) -> str:
    hook = getclosurevars(wrapper).nonlocals.get("fn")
    return getattr(hook, "__module__", "")
