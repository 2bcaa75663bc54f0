"""The import paths that earlier releases offered in `domain`, and the hook that serves all of them.

Each of the four packages lists its old paths in a file of this name. The hook is asked after the
ordinary finders, so a real file of the same name, as an old clone has it, takes precedence.
"""

import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import make_dataclass
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from pkgutil import resolve_name
from types import ModuleType

# Returns the content of one old module: each name, with the object that it stands for today.
OldModule = Callable[[], Mapping[str, object]]


class _OldPathHook(MetaPathFinder, Loader):
    """Builds the module of an old path at its first import."""

    def __init__(self) -> None:
        self.modules: dict[str, OldModule] = {}

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if name not in self.modules:
            return None
        is_package = any(other.startswith(f"{name}.") for other in self.modules)
        return ModuleSpec(name, self, is_package=is_package)

    def exec_module(self, module: ModuleType) -> None:
        vars(module).update(self.modules[module.__name__]())


HOOK = _OldPathHook()


def register_old_paths(modules: Mapping[str, OldModule]) -> None:
    """Make these paths importable."""
    HOOK.modules.update(modules)
    if HOOK not in sys.meta_path:
        sys.meta_path.append(HOOK)


def moved_to(*modules: str, **renamed: str) -> OldModule:
    """Describe an old module by the present places of its content.

    Args:
        *modules: Modules all of whose public names it has.
        **renamed: Further names, each with its place as `module:name`.
    """

    def content() -> dict[str, object]:
        names: dict[str, object] = {}
        for module in map(import_module, modules):
            public = (name for name in dir(module) if not name.startswith("_"))
            names |= {name: getattr(module, name) for name in getattr(module, "__all__", public)}
        names |= {name: resolve_name(place) for name, place in renamed.items()}
        return names | {"__all__": sorted(names)}

    return content


def _sample_commands() -> dict[str, object]:
    sample = import_module("domain.entity")
    # `Aggregate(commands=…)` takes the classes that were defined under the module's name.
    names = "Create", "UpdateValue", "EntityID", "__name__"
    return {name: getattr(sample, name) for name in names}


def _sample_events() -> dict[str, object]:
    sample = import_module("domain.entity")
    events = {event.__name__: event for event in sample.CommandHandler.events}
    return events | {"Entity": sample.Entity, "EntityID": sample.EntityID}


def _sample_queries() -> dict[str, object]:
    sample = import_module("domain.entity")
    fields = [("id", sample.EntityID), ("value", str | None), ("version", int)]
    view = make_dataclass("EntityView", fields, frozen=True)
    view.__module__ = "domain.entity.queries"
    return {"EntityView": view}


OLD_PATHS: dict[str, OldModule] = {
    "domain.attributes": moved_to("domain.meta"),
    "domain.entity.commands": _sample_commands,
    "domain.entity.entity": moved_to("domain.entity"),
    "domain.entity.events": _sample_events,
    "domain.entity.identity": moved_to(
        EntityID="domain.entity:EntityID", new_entity_id="uuid:uuid4"
    ),
    "domain.entity.queries": _sample_queries,
    "domain.entity.service": moved_to(CommandHandler="domain.entity:CommandHandler"),
    "domain.handling": moved_to("domain"),
}
