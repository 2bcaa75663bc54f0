"""Finds the version of the component or of a project. Each commit has a version of its own."""

import subprocess
from functools import cache
from importlib.util import find_spec
from pathlib import Path

from persistence.config.project import project_package_name

SHORT_COMMIT_HASH_LENGTH = 9  # as in the versions that setuptools-scm makes


def release(name: str = "ddd-component") -> str:
    """Return the version of the component, or of the project with this package name."""
    spec = find_spec(name)
    folder = Path(spec.origin).parents[1] if spec and spec.origin else Path(__file__).parents[2]
    # A checkout may have moved to another commit since it was installed.
    return _version_of_git_checkout(folder) or _installed_version(name)


@cache
def project_release() -> str | None:
    """Return the project's package name and version, as in `shop 1.5.0`; None without a package.

    The result is cached, because a checkout may move to another commit while the process runs.
    """
    name = project_package_name()
    return f"{name} {release(name)}" if name else None


def _version_of_git_checkout(folder: Path) -> str | None:
    """Return the version of the commit that is checked out; None if there is no usable checkout."""
    import tomllib  # noqa: PLC0415 - slow to import, and few processes need it

    try:
        if not (folder / ".git").exists():
            return None
        pyproject = tomllib.loads((folder / "pyproject.toml").read_text())
        base_version = pyproject["tool"]["setuptools_scm"]["fallback_version"]
        command = ("git", f"--git-dir={folder / '.git'}", "rev-parse", "HEAD")
        commit = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    except OSError, subprocess.CalledProcessError, KeyError:
        return None
    return f"{base_version}+g{commit[:SHORT_COMMIT_HASH_LENGTH]}"


def _installed_version(name: str) -> str:
    from importlib.metadata import PackageNotFoundError, version  # noqa: PLC0415 - slow to import

    try:
        return version(name)
    except PackageNotFoundError:  # The code runs from a folder that was never installed.
        return "unknown"
