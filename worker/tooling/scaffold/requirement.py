"""Builds the pip requirement by which a new project depends on the installed ddd-component."""

import json
import re
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, distribution
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import url2pathname

from worker.runtime.release import release
from worker.tooling.scaffold.programs import run_program

DISTRIBUTION_NAME = "ddd-component"


def pinned_pip_requirement() -> str:
    """Return a requirement that only the installed version of ddd-component satisfies."""
    try:
        version = distribution(DISTRIBUTION_NAME).version
    except PackageNotFoundError:  # The code runs from a clone that is not installed.
        version = release()
    return f"{DISTRIBUTION_NAME}=={version}"


def find_pip_install_url() -> str | None:
    """Return a URL from which others can install this version of ddd-component, or None."""
    with suppress(PackageNotFoundError, OSError):
        # pip records in this file from where it installed a distribution.
        origin = json.loads(distribution(DISTRIBUTION_NAME).read_text("direct_url.json") or "{}")
        url = str(origin.get("url", ""))
        if "vcs_info" in origin:
            return to_pip_url(url, origin["vcs_info"]["commit_id"])
        if "dir_info" in origin:
            return _pushed_commit_url(Path(url2pathname(urlsplit(url).path)))
        if url and not url.startswith("file:"):
            return url
    return None


def _pushed_commit_url(clone: Path) -> str | None:
    """Return the pip URL of the installed commit in a clone's remote, or None if it is unpushed."""

    def git(*arguments: str) -> str:
        return run_program(clone, "git", *arguments).stdout.strip()

    remote = git("remote", "get-url", "origin")
    commit = git("rev-parse", f"{_commit_hash_from_version()}^{{commit}}")
    if remote and git("branch", "--remotes", "--contains", commit):
        return to_pip_url(remote, commit)
    return None


def _commit_hash_from_version() -> str:
    """Return the commit in a version such as `0.1.0+gabc123.d20270131`, or an empty string."""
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
    # pip 23.0 requires a host in the URL. `.` satisfies it without naming one.
    url = url.replace("file:///", "file://./")
    commit = commit or _commit_hash_from_version()
    if commit and "@" not in urlsplit(url).path:
        url = f"{url}@{commit}"
    return f"git+{url}"
