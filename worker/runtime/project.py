"""Functions that find and import the module that defines the `AGGREGATES` tuple."""

import sys
from importlib import import_module
from types import LazyImportType, ModuleType

from persistence.config.project import aggregates_module_name_from_env, source_package_names

DEFAULT_AGGREGATES_MODULE = "worker.aggregates"  # the sample


def aggregates_module_name() -> str:
    """Return the name of the module that defines `AGGREGATES`."""
    return aggregates_module_name_from_env() or DEFAULT_AGGREGATES_MODULE


def load_aggregates_module() -> ModuleType:
    """Import the module that defines `AGGREGATES`, which also defines the aggregates' tables."""
    return import_module(aggregates_module_name())


def resolve_lazy_imports() -> None:
    """Run the `lazy` imports of the project's modules, and of those that these import.

    The checks of the start could not see their names. And an import that first runs in a command
    would count as that command's memory and context variables.
    """
    packages = source_package_names()
    seen: set[str] = set()
    while names := {name for name in [*sys.modules] if name.partition(".")[0] in packages} - seen:
        seen |= names
        for module in filter(None, map(sys.modules.get, sorted(names))):
            for name, value in [*vars(module).items()]:
                if type(value) is LazyImportType:
                    getattr(module, name)


def wrong_component_hint() -> str:
    """Return advice to append to an error about an unknown name, if no project is selected."""
    if aggregates_module_name_from_env():
        return ""
    return (
        " If this program belongs to a project, import your project's package first, as in"
        " `import shop`, or set AGGREGATES=shop.component."
    )
