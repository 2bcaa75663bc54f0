"""The project that this program serves: the module that `AGGREGATES` names, and what it has."""

import os
import subprocess
from contextlib import suppress
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType

OURS = "worker.aggregates"
"""Names the aggregates where no project does: in a clone, or with the sample alone."""


def module_name() -> str:
    return os.environ.get("AGGREGATES") or OURS


def module() -> ModuleType:
    return import_module(module_name())


def package() -> str | None:
    """Return the package of a project of one's own; None where our own module is used."""
    name, _, _ = module_name().partition(".")
    return None if name == OURS.partition(".")[0] else name


def migrations() -> Path | None:
    """Return the folder of the project's own migrations. In a clone, they stand beside ours."""
    folder: Path | None = getattr(module(), "MIGRATIONS", None) if package() else None
    return folder


def root() -> Path:
    """Return the folder in which the packages of the project stand; in a clone, the clone's."""
    if package():
        return Path(module().__file__ or "").parents[module_name().count(".")]
    return Path(__file__).parents[2]


def program() -> str:
    """Return what a person types before the name of a command."""
    name = package()
    with suppress(ModuleNotFoundError):  # where it is a single file, or not there
        if name and find_spec(f"{name}.__main__"):
            return name
    return "python -m worker"


def release(name: str = "ddd-component") -> str:
    """Return the version of the component, or of a project: each commit has one of its own."""
    # Each takes time, and only few processes ask.
    import tomllib  # noqa: PLC0415
    from importlib.metadata import PackageNotFoundError, version  # noqa: PLC0415

    spec = find_spec(name)
    folder = Path(spec.origin).parents[1] if spec and spec.origin else Path(__file__).parents[2]
    with suppress(OSError, subprocess.CalledProcessError, KeyError):
        if (folder / ".git").exists():  # what was installed there may be of another day
            settings = tomllib.loads((folder / "pyproject.toml").read_text())
            base = settings["tool"]["setuptools_scm"]["fallback_version"]
            command = "git", f"--git-dir={folder / '.git'}", "rev-parse", "HEAD"
            commit = subprocess.run(command, capture_output=True, text=True, check=True).stdout
            return f"{base}+g{commit[:9]}"  # as setuptools-scm has it
    try:
        return version(name)
    except PackageNotFoundError:  # a copy that nobody has installed
        return "unknown"
