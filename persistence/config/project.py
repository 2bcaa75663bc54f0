"""Finds the project that this program serves: the package of the module that `AGGREGATES` names.

There is no project in a clone of the component, where the aggregates stand in our own packages.
"""

import os
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType

_OWN_PACKAGES = ("domain", "schemas", "persistence", "worker")


def configured_module_name() -> str | None:
    """Return the value of the environment variable `AGGREGATES`, or None if it is not set."""
    return os.environ.get("AGGREGATES") or None


def import_configured_module() -> ModuleType | None:
    """Import the module that `AGGREGATES` names; return None if the variable is not set."""
    name = configured_module_name()
    return import_module(name) if name else None


def package() -> str | None:
    """Return the name of the project's top-level package, or None in a clone."""
    name, _, _ = (configured_module_name() or "").partition(".")
    return name if name and name not in _OWN_PACKAGES else None


def migrations_folder() -> Path | None:
    """Return the folder of the project's migrations. In a clone, they stand beside ours."""
    if package() is None:
        return None
    folder: Path | None = getattr(import_configured_module(), "MIGRATIONS", None)
    return folder


def root_folder() -> Path:
    """Return the folder that contains the project's package, or the packages of the clone."""
    module = import_configured_module() if package() else None
    if module is None:
        return Path(__file__).parents[2]
    return Path(module.__file__ or "").parents[module.__name__.count(".")]


def program_name() -> str:
    """Return the name by which users start the command line, for use in messages."""
    name = package()
    return name if name and _has_main_module(name) else "python -m worker"


def _has_main_module(package_name: str) -> bool:
    try:
        return find_spec(f"{package_name}.__main__") is not None
    except ModuleNotFoundError:  # The project is a single file, or is not installed.
        return False
