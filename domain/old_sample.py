"""Keeps the former submodules of the sample aggregate, `domain.entity.*`, importable."""

from dataclasses import make_dataclass
from importlib import import_module
from types import ModuleType
from uuid import uuid4

from domain.old_paths import ModuleNamespaceFactory


def _import_sample_entity_module() -> ModuleType:
    """Import the sample aggregate's module on demand, because a project may have deleted it."""
    return import_module("domain.entity")


def _sample_module_exports(*names: str) -> dict[str, object]:
    return {name: getattr(_import_sample_entity_module(), name) for name in names}


def _legacy_events_module_exports() -> dict[str, object]:
    """Return the content of the legacy module `domain.entity.events`: event classes, by name."""
    sample = _import_sample_entity_module()
    events: dict[str, object] = {event.__name__: event for event in sample.CommandHandler.events}
    return events | _sample_module_exports("Entity", "EntityID")


def _legacy_commands_module_exports() -> dict[str, object]:
    # `Aggregate(commands=…)` takes the classes that were defined under the module's name.
    return _sample_module_exports("Create", "UpdateValue", "EntityID", "__name__")


def _legacy_identity_module_exports() -> dict[str, object]:
    return _sample_module_exports("EntityID") | {"new_entity_id": uuid4}


def _legacy_queries_module_exports() -> dict[str, object]:
    fields = [
        ("id", _import_sample_entity_module().EntityID),
        ("value", str | None),
        ("version", int),
    ]
    view = make_dataclass("EntityView", fields, frozen=True)
    view.__module__ = "domain.entity.queries"
    return {"EntityView": view}


OLD_PATHS: dict[str, ModuleNamespaceFactory] = {
    "domain.entity.commands": _legacy_commands_module_exports,
    "domain.entity.entity": lambda: _sample_module_exports("Entity", "EntityDTO", "EntityID"),
    "domain.entity.events": _legacy_events_module_exports,
    "domain.entity.identity": _legacy_identity_module_exports,
    "domain.entity.queries": _legacy_queries_module_exports,
    "domain.entity.service": lambda: _sample_module_exports("CommandHandler"),
}
