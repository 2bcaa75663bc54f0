"""Functions that find and import the module that defines the `AGGREGATES` tuple."""

from importlib import import_module
from types import ModuleType

from persistence.config.project import aggregates_module_name_from_env

DEFAULT_AGGREGATES_MODULE = "worker.aggregates"  # the sample


def aggregates_module_name() -> str:
    """Return the name of the module that defines `AGGREGATES`."""
    return aggregates_module_name_from_env() or DEFAULT_AGGREGATES_MODULE


def load_aggregates_module() -> ModuleType:
    """Import the module that defines `AGGREGATES`, which also defines the aggregates' tables."""
    return import_module(aggregates_module_name())


def wrong_component_hint() -> str:
    """Return advice to append to an error about an unknown name, if no project is selected."""
    if aggregates_module_name_from_env():
        return ""
    return (
        " If this program belongs to a project, import your project's package first, as in"
        " `import shop`, or set AGGREGATES=shop.component."
    )
