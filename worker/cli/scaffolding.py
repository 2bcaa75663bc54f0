"""`init`, `new` and `remove`: the commands that write source files."""

import json
import re
import sys
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, distribution
from importlib.util import find_spec
from pathlib import Path
from secrets import token_hex
from urllib.parse import urlsplit
from urllib.request import url2pathname

import click

from persistence.config.project import program, release
from persistence.schema.writing import Differences
from worker.cli.common import prepare, require_yes
from worker.composition import check_classes
from worker.runtime.exceptions import Unusable
from worker.scaffold import changes, sample
from worker.scaffold.changes import OURS, run
from worker.scaffold.sample import Name, Removal, parse, renamed, require_own

FILES = OURS / "worker/scaffold/project"  # of a project called shop
_HIDDEN = "env", "gitignore", "dockerignore", "github"  # begin with a dot there
_PACKAGE = "ddd-component"
_UNKNOWN_REPOSITORY = (
    "The component's repository is unknown, so pyproject.toml requires {requirement}."
    " A colleague needs the wheel or folder that you installed, and installs it before the project."
    " To let colleagues, CI and `docker build` download it, replace that requirement with"
    " `ddd-component @ git+URL@COMMIT`."
)
_TAKEN = {
    "a folder that tools write": "build dist",
    "a package that is installed": "ddd_component",
    # Those of bash, and some of zsh, that are no words of Python's.
    "a command that shells have": "alias bg bind builtin caller case cd command compgen complete"
    " compopt coproc declare dirs disable disown do done echo enable end esac eval exit export fc"
    " fg fi function functions getopts hash help history integer jobs kill let limit local log"
    " logout mapfile popd printf pushd read readarray readonly set shift shopt source suspend then"
    " times trap true typeset ulimit umask unalias unset until wait whence where which",
    "a module that Python has": "examples tests",
}


def init(name: str, component: str | None) -> None:
    called, folder = parse(name), Path.cwd()
    require_own(called)
    package = called.package
    if (folder / package).exists():
        raise Unusable(f"There is {folder / package} already: take another name.")
    for what, names in _TAKEN.items():  # Python or a shell would not find the project
        if package in names.split() or ("module" in what and find_spec(package)):
            way_out = f"take another name, such as {package}_component"
            raise Unusable(f"{package} is the name of {what} already: {way_out}.")
    if renamed(package, Name("other")) != package:
        raise Unusable(f"{package} has the name of the sample in it, entity: take another name.")
    url = address(component) if component else source() or _ask_for_repository()
    requirement = f"{_PACKAGE} @ {url}" if url else _installed_version()
    files = files_of_project(called, requirement)
    changes.show(folder, files)
    changes.make(folder, files)
    (folder / package / ".env").chmod(0o600)
    click.echo(f'Next: `cd {package}`, `pip install -e ".[dev]"`, and read README.md.')
    if not url:
        click.echo(_UNKNOWN_REPOSITORY.format(requirement=requirement), err=True)


def _is_interactive() -> bool:
    return sys.stdin is not None and sys.stdin.isatty()


def _ask_for_repository() -> str | None:
    """Ask for the component's repository on a terminal. A script's input is not read."""
    if not _is_interactive():
        return None
    question = f"Which git repository has {_PACKAGE}? URL, or Enter to skip"
    try:
        answer = click.prompt(question, default="", show_default=False).strip()
    except click.Abort:
        click.echo(err=True)
        remedy = f"name the git repository of {_PACKAGE} with --component URL"
        raise click.ClickException(f"Nothing was done: {remedy}.") from None
    return address(answer) if answer else None


def _installed_version() -> str:
    """Return a requirement that the installed component satisfies, and no other version."""
    try:
        return f"{_PACKAGE}=={distribution(_PACKAGE).version}"
    except PackageNotFoundError:  # run from a clone that is not installed
        return f"{_PACKAGE}=={release()}"


def files_of_project(name: Name, requirement: str) -> dict[str, str]:
    """Return the files of a project by their paths. `requirement` names the component."""
    files = {}
    for file in sorted(FILES.rglob("*")):
        if file.is_file() and not {"__pycache__", ".ruff_cache"} & {*file.parts}:
            path = str(file.relative_to(FILES))
            path = "." * path.startswith(_HIDDEN) + path
            text = file.read_text().replace("make lock", "sh lock.sh")
            text = text.replace("shop", name.package).replace("SHOP", name.package.upper())
            text = text.replace(f'"{_PACKAGE}"', f'"{requirement}"')
            text = re.sub("PASSWORD=random", lambda _: f"PASSWORD={token_hex(16)}", text)
            files[f"{name.package}/{path.replace('shop', name.package)}"] = text
    return files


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


def new_migration(text: str, dry_run: bool) -> None:
    root, settings = changes.root(), prepare()
    check_classes(settings)
    with settings.open_database() as database:
        differences = Differences(database)
    if not differences.steps:
        click.echo("The migrations make all that the tables of the aggregates have.")
        return
    for step in differences.steps:
        click.echo(f"{'found':>12}  {step}")
    advice = f"Next: read it, and run `{program()} migrate`."
    _write(root, differences.migration(text), advice, dry_run)


def new_aggregate(name: str, dry_run: bool) -> None:
    called, root = parse(name), changes.root()
    require_own(called)
    scenarios = sample.path_of("tests/features/test_entity.py", called)
    advice = (
        f"Next: change what came out, also its migration, and only then run `{program()} migrate`."
        f" `pytest {scenarios}` is red where your rule goes. `python -m examples.{called.package}`"
        f" sends {called.package}.Create and others."
    )
    _write(root, sample.made(called), advice, dry_run)


def _write(root: Path, texts: dict[str, str], advice: str, dry_run: bool) -> None:
    written = changes.formatted(root, texts)
    changes.show(root, written)
    if dry_run:
        click.echo("Nothing was written.")
    else:
        changes.make(root, written)
        click.echo(advice)


def remove_aggregate(name: str, dry_run: bool) -> None:
    called, root, settings = parse(name), changes.root(), prepare()
    with settings.open_database(read_only=True) as database:
        removal = Removal(called, database)
    changes.show(root, removal.texts)
    for path in removal.users:
        click.echo(f"{'keep':>12}  {path}, which imports it: yours to change")
    if dry_run:
        click.echo("Nothing was changed.")
        return
    if not removal.is_under_git:
        click.echo("Nothing here is under git: what is deleted cannot be brought back.")
    require_yes(f"Remove {called.package}?")
    changes.make(root, removal.texts)
    click.echo(f"Commands of {called.package} that still come are dead letters. {removal.advice}")
