"""The modules of the sample aggregate from the time when it was a package of several files."""

from dataclasses import make_dataclass
from importlib import import_module
from types import ModuleType
from uuid import uuid4

from domain.old_paths import ModuleContent


def _sample() -> ModuleType:
    """Import the sample on demand, because a clone may have removed it."""
    return import_module("domain.entity")


def _names_of_sample(*names: str) -> dict[str, object]:
    return {name: getattr(_sample(), name) for name in names}


def _public_events() -> dict[str, object]:
    """Return the public events, which the sample's handler now generates."""
    sample = _sample()
    events: dict[str, object] = {event.__name__: event for event in sample.CommandHandler.events}
    return events | _names_of_sample("Entity", "EntityID")


def _commands() -> dict[str, object]:
    # `Aggregate(commands=…)` takes the classes that were defined under the module's name.
    return _names_of_sample("Create", "UpdateValue", "EntityID", "__name__")


def _identity() -> dict[str, object]:
    return _names_of_sample("EntityID") | {"new_entity_id": uuid4}


def _queries() -> dict[str, object]:
    fields = [("id", _sample().EntityID), ("value", str | None), ("version", int)]
    view = make_dataclass("EntityView", fields, frozen=True)
    view.__module__ = "domain.entity.queries"
    return {"EntityView": view}


OLD_PATHS: dict[str, ModuleContent] = {
    "domain.entity.commands": _commands,
    "domain.entity.entity": lambda: _names_of_sample("Entity", "EntityDTO", "EntityID"),
    "domain.entity.events": _public_events,
    "domain.entity.identity": _identity,
    "domain.entity.queries": _queries,
    "domain.entity.service": lambda: _names_of_sample("CommandHandler"),
}
