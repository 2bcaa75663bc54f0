"""Keeps the module paths of earlier releases importable, although their files are gone.

A package registers a table of its old paths when it is imported. A real file of the same name, as a
clone of an earlier release has it, always takes precedence.
"""

import sys
from collections.abc import Callable, Mapping, Sequence
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType

# Returns the content of one old module: each name, with the object that it stands for today.
ModuleNamespaceFactory = Callable[[], Mapping[str, object]]


class _LegacyModuleImportHook(MetaPathFinder, Loader):
    """An import hook that builds modules for the import paths of earlier releases."""

    def __init__(self) -> None:
        self.contents: dict[str, ModuleNamespaceFactory] = {}
        self.parents: set[str] = set()

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return the import spec of a legacy module path or its parent package, or None."""
        if name not in self.contents and name not in self.parents:
            return None
        spec = PathFinder.find_spec(name, path)
        is_real_file = spec is not None and spec.origin is not None
        if not is_real_file and name in self.contents:
            # A folder with nothing but `__pycache__` may be left of an old package.
            spec = ModuleSpec(name, self)
        if spec is not None and name in self.parents and spec.submodule_search_locations is None:
            spec.submodule_search_locations = []  # Python only looks for submodules in a package.
        return spec

    def exec_module(self, module: ModuleType) -> None:
        """Fill the module of a legacy import path with the objects that its names now refer to."""
        vars(module).update(self.contents[module.__name__]())


_LEGACY_IMPORT_HOOK = _LegacyModuleImportHook()


def register_legacy_import_paths(contents: Mapping[str, ModuleNamespaceFactory]) -> None:
    """Make module paths of earlier releases importable. Each is built at its first import."""
    _LEGACY_IMPORT_HOOK.contents.update(contents)
    for name in contents:
        parent, _, _ = name.rpartition(".")
        if "." in parent:
            _LEGACY_IMPORT_HOOK.parents.add(parent)
    if _LEGACY_IMPORT_HOOK not in sys.meta_path:
        sys.meta_path.insert(0, _LEGACY_IMPORT_HOOK)
