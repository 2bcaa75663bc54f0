"""Part of `worker.cli.scaffolding`."""

import json
import re
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, distribution
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import url2pathname

from persistence.config.project import release
from worker.scaffold.programs import run

_PACKAGE = "ddd-component"


def _installed_version() -> str:
    """Return a requirement that the installed component satisfies, and no other version."""
    try:
        return f"{_PACKAGE}=={distribution(_PACKAGE).version}"
    except PackageNotFoundError:  # run from a clone that is not installed
        return f"{_PACKAGE}=={release()}"


def source() -> str | None:
    """Return the URL by which others get the component that is installed here, if we know it."""
    with suppress(PackageNotFoundError, OSError):
        origin = json.loads(distribution(_PACKAGE).read_text("direct_url.json") or "{}")
        url = str(origin.get("url", ""))
        if "vcs_info" in origin:
            return address(url, origin["vcs_info"]["commit_id"])
        if "dir_info" not in origin:
            return None if url.startswith("file:") else url or None
        clone = Path(url2pathname(urlsplit(url).path))
        remote = run(clone, "git", "remote", "get-url", "origin").stdout.strip()
        commit = run(clone, "git", "rev-parse", f"{_commit()}^{{commit}}").stdout.strip()
        # What was not pushed, others cannot get.
        if remote and run(clone, "git", "branch", "--remotes", "--contains", commit).stdout:
            return address(remote, commit)
    return None


def _commit() -> str:
    return release().partition("+g")[2].partition(".")[0]


def address(remote: str, commit: str | None = None) -> str:
    """Return how pip names a commit, else the installed one, of what git knows by `remote`."""
    remote = remote.removeprefix("git+")
    if re.search(r"\.(whl|zip|tar\.gz)$", remote):
        return remote
    if re.match(r"[^/:]+:(?!//)", remote):  # as in git@example.com:team/repository
        remote = f"ssh://{remote.replace(':', '/', 1)}"
    elif "://" not in remote:
        remote = Path(remote).resolve().as_uri()
    # Passwords and tokens are nobody else's, and pip 23.0 wants a host: `.` is none.
    remote = re.sub(r"^(https?://)[^/]*@", r"\1", remote).replace("file:///", "file://./")
    commit = commit or _commit()
    return f"git+{remote}" + (f"@{commit}" if commit and "@" not in urlsplit(remote).path else "")
