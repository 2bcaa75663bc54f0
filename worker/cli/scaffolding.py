"""`init`, `new` and `remove`: the commands that write source files."""

import sys
from importlib.util import find_spec
from pathlib import Path

import click

from persistence.config.project import program
from persistence.schema.writing import Differences
from worker.cli.common import prepare, require_yes
from worker.composition import check_classes
from worker.runtime.exceptions import Unusable
from worker.scaffold import changes, creation, layout, programs, sample
from worker.scaffold.names import Name, parse, renamed, require_own
from worker.scaffold.new_project import files_of_project
from worker.scaffold.removal import Removal
from worker.scaffold.requirement import _PACKAGE, _installed_version, address, source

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


def new_migration(text: str, dry_run: bool) -> None:
    root, settings = layout.root(), prepare()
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
    called, root = parse(name), layout.root()
    require_own(called)
    scenarios = sample.path_of("tests/features/test_entity.py", called)
    advice = (
        f"Next: change what came out, also its migration, and only then run `{program()} migrate`."
        f" `pytest {scenarios}` is red where your rule goes. `python -m examples.{called.package}`"
        f" sends {called.package}.Create and others."
    )
    _write(root, creation.made(called), advice, dry_run)


def _write(root: Path, texts: dict[str, str], advice: str, dry_run: bool) -> None:
    written = programs.formatted(root, texts)
    changes.show(root, written)
    if dry_run:
        click.echo("Nothing was written.")
    else:
        changes.make(root, written)
        click.echo(advice)


def remove_aggregate(name: str, dry_run: bool) -> None:
    called, root, settings = parse(name), layout.root(), prepare()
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
