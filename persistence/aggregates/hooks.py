"""Finds a project's hooks: the functions that it has registered for events of SQLAlchemy."""

from collections.abc import Iterable
from operator import attrgetter
from typing import Any

from sqlalchemy import Connection
from sqlalchemy.engine.events import ConnectionEvents
from sqlalchemy.orm import Mapper, Session, SessionEvents


def _names_of(events: type) -> list[str]:
    return [name for name in vars(events) if not name.startswith(("_", "dispatch"))]


_CONNECTION_EVENTS = _names_of(ConnectionEvents)
_SESSION_EVENTS = _names_of(SessionEvents)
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
    "persistence.batches.",
    "persistence.held.",
    "sqlalchemy.ext.mutable",
    "sqlalchemy.orm.descriptor_props",
)
_LIBRARY_MODULES = (*_KNOWN_MODULES, "sqlalchemy.")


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


def has_attribute_hook(mapper: Mapper[Any]) -> bool:
    """Tell whether a mapped column has a hook, as a validator or a mutable type gives it."""
    for attribute in mapper.class_manager.values():
        dispatch = attribute.dispatch
        if dispatch.set or dispatch.remove or dispatch.modified or dispatch.init_scalar:
            return True
    return False


def find_building_hooks(mapper: Mapper[Any]) -> list[Any]:
    """Return a project's hooks, validators and `reconstructor`, which run as an object is made."""
    dispatch = mapper.class_manager.dispatch
    hooks = [_unwrapped(hook) for hook in (*dispatch.init, *dispatch.load, *dispatch.refresh)]
    validators = [method for method, _ in mapper.validators.values()]
    found = filter(None, [*hooks, *validators, mapper._reconstructor])
    return [each for each in found if not _module_of(each).startswith(_LIBRARY_MODULES)]


def has_own_hook(connection: Connection) -> bool:
    """Tell whether a connection has more hooks than its engine."""
    # SQLAlchemy sets this flag with the first hook, and comparing all events is slow.
    return connection._has_events and any(
        len(getattr(connection.dispatch, event)) > len(getattr(connection.engine.dispatch, event))
        for event in _CONNECTION_EVENTS
    )


def _find_hook(dispatch: Any, events: Iterable[str]) -> str | None:
    for event in events:
        for hook in getattr(dispatch, event):
            if not _module_of(hook).startswith(_KNOWN_MODULES):
                return event
    return None


def _module_of(hook: Any) -> str:
    return getattr(_unwrapped(hook), "__module__", "")


def _unwrapped(hook: Any) -> Any:
    if getattr(hook, "__module__", "") != "sqlalchemy.orm.events":
        return hook
    cells = dict(zip(hook.__code__.co_freevars, hook.__closure__, strict=True))
    return cells["fn"].cell_contents
