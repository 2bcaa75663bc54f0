"""Finds the project that this program serves: the package of the module that `AGGREGATES` names.

Without a project, the program serves the sample, which stands in our own packages.
"""

import os
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from pkgutil import iter_modules
from types import ModuleType

_FRAMEWORK_PACKAGE_NAMES = ("domain", "schemas", "persistence", "worker")


def aggregates_module_name_from_env() -> str | None:
    """Return the value of the environment variable `AGGREGATES`, or None if it is not set."""
    return os.environ.get("AGGREGATES") or None


def import_aggregates_module() -> ModuleType | None:
    """Import the module that `AGGREGATES` names; return None if the variable is not set."""
    name = aggregates_module_name_from_env()
    return import_module(name) if name else None


def project_package_name() -> str | None:
    """Return the project's top-level package name, or None if there is no project."""
    name, _, _ = (aggregates_module_name_from_env() or "").partition(".")
    return name if name and name not in _FRAMEWORK_PACKAGE_NAMES else None


def migrations_folder() -> Path | None:
    """Return the folder of the project's own migrations, or None if it has no separate one."""
    if project_package_name() is None:
        return None
    folder: Path | None = getattr(import_aggregates_module(), "MIGRATIONS", None)
    return folder


def project_root_folder() -> Path:
    """Return the folder with pyproject.toml: the source folder or, as with `src/`, its parent."""
    source = source_folder()
    is_in_parent = (source.parent / "pyproject.toml").is_file()
    return source.parent if is_in_parent and not (source / "pyproject.toml").is_file() else source


def source_folder() -> Path:
    """Return the folder that contains the project's package. There must be a project."""
    module = import_module(os.environ["AGGREGATES"])
    depth = module.__name__.count(".") + hasattr(module, "__path__")
    return Path(module.__file__ or "").parents[depth]


def source_package_names() -> set[str]:
    """Return the project's package, and those beside it unless that folder holds libraries."""
    name = project_package_name()
    if name is None:
        return set(_FRAMEWORK_PACKAGE_NAMES)
    if not getattr(import_aggregates_module(), "__file__", None):
        return {name}
    return {name, *_own_module_names(source_folder())}


@cache  # The log line of each failed attempt needs them.
def _own_module_names(folder: Path) -> tuple[str, ...]:
    if any(folder.glob("*.dist-info")):
        return ()
    return tuple(module.name for module in iter_modules([str(folder)]))


def cli_program_name() -> str:
    """Return the name by which users start the command line, for use in messages."""
    name = project_package_name()
    return name if name and _has_main_module(name) else "python -m worker"


def _has_main_module(package_name: str) -> bool:
    try:
        return find_spec(f"{package_name}.__main__") is not None
    except ModuleNotFoundError:  # The project is a single file, or is not installed.
        return False
