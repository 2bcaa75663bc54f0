"""Finds other modules that have the name of one of our four top-level packages.

It imports none of these packages, because the import may give the other module.
"""

import re
import sys
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder
from importlib.util import find_spec
from pathlib import Path

TOP_LEVEL_PACKAGES = ("domain", "schemas", "persistence", "worker")
INSTALL_FOLDER = Path(__file__).parents[1]
# These two match lines of a RECORD file, which lists the files of an installed distribution.
_PIP_RECORD_OUR_PACKAGES_PATTERN = re.compile(rf"\n({'|'.join(TOP_LEVEL_PACKAGES)})/".encode())
_PIP_RECORD_LINE_OF_OUR_MAIN = b"\nworker/__main__.py,"


def require_own_packages() -> None:
    """Raise `ImportError` if an import of one of our packages gives another module."""
    if clash := _find_module_hiding_ours():
        raise ImportError(clash)


def import_packages_or_report_conflict() -> str | None:
    """Import the four top-level packages, even if others with their names come first on the path.

    Returns:
        An error message if a foreign package takes the place of one of them, otherwise None.
    """
    sys.path.insert(0, str(INSTALL_FOLDER))
    try:
        if clash := _find_module_hiding_ours():
            return clash
        for name in TOP_LEVEL_PACKAGES:
            import_module(name)
    finally:
        sys.path.remove(str(INSTALL_FOLDER))
    return _find_overlapping_distribution()


def explain_failed_import(error: BaseException) -> str | None:
    """Describe the clash if an import has failed because our package hides another module."""
    if not isinstance(error, ImportError):
        return None
    name, _, _ = (error.name or "").partition(".")
    if name not in TOP_LEVEL_PACKAGES:
        return None
    for folder in sys.path:
        if path := _foreign_path(PathFinder.find_spec(name, [folder])):
            return f"{error}. {_describe_clash(name, path)}"
    return None


def _find_module_hiding_ours() -> str | None:
    for name in TOP_LEVEL_PACKAGES:
        spec = sys.modules[name].__spec__ if name in sys.modules else find_spec(name)
        if path := _foreign_path(spec):
            return _describe_clash(name, path)
    return None


def _foreign_path(spec: ModuleSpec | None) -> Path | None:
    """Return the file or folder of a module, unless it is our package."""
    if spec is None:
        return None
    place = next(iter(spec.submodule_search_locations or ()), spec.origin)
    if place is None or Path(place).resolve() == (INSTALL_FOLDER / spec.name).resolve():
        return None
    return Path(place)


def _describe_clash(name: str, path: Path) -> str:
    return (
        f"{path} has the name {name}, which ddd-component needs for its own package. Rename it,"
        " or move it into a package of yours. Or run the component in a virtual environment of"
        " its own, and talk to it over AMQP. See docs/how-to/adopt.md."
    )


def _find_overlapping_distribution() -> str | None:
    """Return an error message if another distribution has installed files into our packages."""
    # pip lets one distribution overwrite the files of another. Reading the RECORD files takes one
    # or two milliseconds; `importlib.metadata` would take thirty.
    for record in INSTALL_FOLDER.glob("*.dist-info/RECORD"):
        lines = b"\n" + record.read_bytes()
        overlap = _PIP_RECORD_OUR_PACKAGES_PATTERN.search(lines)
        if overlap and _PIP_RECORD_LINE_OF_OUR_MAIN not in lines:
            distribution = record.parent.name.partition("-")[0]
            return (
                f"The distribution {distribution} has a package {overlap[1].decode()}, as"
                " ddd-component does. Install them into separate virtual environments."
            )
    return None
