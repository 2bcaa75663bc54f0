"""Checks the name of a new project, and generates its files from the template project `shop`."""

import json
import re
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, distribution
from importlib.util import find_spec
from pathlib import Path
from secrets import token_hex
from typing import Any
from urllib.parse import urlsplit
from urllib.request import url2pathname

from worker.runtime.exceptions import InvalidInput
from worker.runtime.release import release
from worker.tooling.scaffold.layout import INSTALL_FOLDER
from worker.tooling.scaffold.names import (
    NameSpellings,
    check_not_python_keyword_or_builtin,
    contains_sample_aggregate_name,
)
from worker.tooling.scaffold.programs import run_program

PROJECT_TEMPLATE_FOLDER = INSTALL_FOLDER / "worker/tooling/scaffold/project"
# The template stores these files and folders without their leading dot.
_DOTFILE_NAMES = ("env", "gitignore", "dockerignore", "github")
_IGNORED_CACHE_FOLDERS = {"__pycache__", ".ruff_cache"}
# The built-in commands of bash, and some of zsh, except those that are also reserved in Python.
_SHELL_BUILTINS = (
    "alias bg bind builtin caller case cd command compgen complete compopt coproc declare dirs"
    " disable disown do done echo enable end esac eval exit export fc fg fi function functions"
    " getopts hash help history integer jobs kill let limit local log logout mapfile popd printf"
    " pushd read readarray readonly set shift shopt source suspend then times trap true typeset"
    " ulimit umask unalias unset until wait whence where which"
)

DISTRIBUTION_NAME = "ddd-component"


def check_project_name(name: NameSpellings, parent_folder: Path) -> None:
    """Raise `InvalidInput` if a project with this name cannot be created, imported or run."""
    check_not_python_keyword_or_builtin(name)
    if not parent_folder.is_dir():
        raise InvalidInput(f"There is no folder {parent_folder}. Create it first.")
    package = name.package
    if (parent_folder / package).exists():
        raise InvalidInput(f"{parent_folder / package} already exists. Choose another name.")
    existing_use = _describe_project_name_conflict(package)
    if existing_use:
        raise InvalidInput(
            f"{package} is already the name of {existing_use}."
            f" Choose another name, such as {package}_component."
        )
    if contains_sample_aggregate_name(
        package
    ):  # `new aggregate` would replace that word in import paths
        raise InvalidInput(
            f"{package} contains the name of the sample aggregate, entity. Choose another name."
        )


def _describe_project_name_conflict(package: str) -> str | None:
    """Return which folder, package or command already has a new project's name, or None."""
    if package in ("build", "dist"):
        return "a folder that build tools create"
    if package == "ddd_component":
        return "an installed package"
    if package in _SHELL_BUILTINS.split():
        return "a shell command"
    if package in ("examples", "tests") or find_spec(package):
        return "a Python module"
    return None


def generate_project(name: NameSpellings, requirement: str) -> dict[str, str]:
    """Return the text of each file of a new project, by a path that begins with its folder.

    Args:
        name: The name of the project.
        requirement: The pip requirement by which the project depends on ddd-component.
    """
    texts = {}
    for file in sorted(PROJECT_TEMPLATE_FOLDER.rglob("*")):
        if not file.is_file() or _IGNORED_CACHE_FOLDERS.intersection(file.parts):
            continue
        path = str(file.relative_to(PROJECT_TEMPLATE_FOLDER))
        if path.startswith(_DOTFILE_NAMES):
            path = f".{path}"
        path = path.replace("shop", name.package)
        texts[f"{name.package}/{path}"] = _render_template(file.read_text(), name, requirement)
    return texts


def _render_template(text: str, name: NameSpellings, requirement: str) -> str:
    """Fill in the project's name, its requirement of ddd-component, and random passwords."""
    text = text.replace("make lock", "sh lock.sh")  # in the header of the lock files
    text = text.replace("shop", name.package).replace("SHOP", name.package.upper())
    text = text.replace(f'"{DISTRIBUTION_NAME}"', f'"{requirement}"')
    return re.sub("PASSWORD=random", lambda _: f"PASSWORD={token_hex(16)}", text)


def pinned_pip_requirement() -> str:
    """Return a requirement that only the installed version of ddd-component satisfies."""
    try:
        version = distribution(DISTRIBUTION_NAME).version
    except PackageNotFoundError:  # The code runs from a clone that is not installed.
        version = release()
    return f"{DISTRIBUTION_NAME}=={version}"


def find_pip_install_url() -> str | None:
    """Return a URL from which others can install this version of ddd-component, or None."""
    origin = _read_origin()
    url = str(origin.get("url", ""))
    if "vcs_info" in origin:
        return to_pip_url(url, origin["vcs_info"]["commit_id"])
    if "dir_info" in origin:
        with suppress(OSError):  # The folder is gone, or git is not installed.
            return _pushed_commit_url(Path(url2pathname(urlsplit(url).path)))
    return url if url and not url.startswith("file:") else None


def is_installed_from_folder() -> bool:
    """Return whether pip has installed ddd-component from a folder, such as a clone."""
    return "dir_info" in _read_origin()


def has_uncommitted_changes() -> bool:
    """Return whether ddd-component was built from an edited clone. Its version then has a date."""
    return re.search(r"\.d\d{8}$", release()) is not None


def _read_origin() -> dict[str, Any]:
    """Return pip's record of where ddd-component came from. It is empty for an index."""
    try:
        text = distribution(DISTRIBUTION_NAME).read_text("direct_url.json")
    except PackageNotFoundError:
        return {}
    return dict(json.loads(text or "{}"))


def _pushed_commit_url(clone: Path) -> str | None:
    """Return the pip URL of the installed commit in a clone's remote, or None if it is unpushed."""

    def git(*arguments: str) -> str:
        return run_program(clone, "git", *arguments).stdout.strip()

    remote = git("remote", "get-url", "origin")
    commit = git("rev-parse", f"{_commit_hash_from_version()}^{{commit}}")
    if remote and git("branch", "--remotes", "--contains", commit, "--list", "origin/*"):
        return to_pip_url(remote, commit)
    return None


def _commit_hash_from_version() -> str:
    """Return the commit in a version such as `0.10.0+gabc123.d20270131`, or an empty string."""
    _, _, local_version = release().partition("+g")
    commit, _, _ = local_version.partition(".")
    return commit


def to_pip_url(remote: str, commit: str | None = None) -> str:
    """Convert the address of a git repository to a URL for pip, without credentials.

    Args:
        remote: A URL, an scp-style address or a path. The URL of an archive is returned as it is.
        commit: The commit to pin, unless `remote` names a revision. By default, the installed one.
    """
    url = remote.removeprefix("git+")
    if re.search(r"\.(whl|zip|tar\.gz)$", url):
        return url
    if re.match(r"[^/:]+:(?!//)", url):  # such as git@example.com:team/repository
        url = f"ssh://{url.replace(':', '/', 1)}"
    elif "://" not in url:
        url = Path(url).resolve().as_uri()
    # The URL goes into pyproject.toml, so it must not contain a password or token.
    url = re.sub(r"^(https?://)[^/]*@", r"\1", url)
    commit = commit or _commit_hash_from_version()
    if commit and "@" not in urlsplit(url).path:
        url = f"{url}@{commit}"
    return f"git+{url}"
