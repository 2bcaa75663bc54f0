"""The CLI commands that generate or delete a project's source files: `init`, `new` and `remove`."""

import shlex
import sys
from pathlib import Path

import click

from persistence.config.project import cli_program_name
from persistence.schema.unwritten import Unwritten
from persistence.schema.writing import SchemaDifferences
from worker.cli.resources import load_settings_and_logging
from worker.cli.shared_options import require_confirmation
from worker.composition import check_aggregate_classes
from worker.runtime.units import format_count_with_noun
from worker.tooling.scaffold.changes import apply_file_changes, print_planned_file_changes
from worker.tooling.scaffold.creation import generate_aggregate_files
from worker.tooling.scaffold.layout import project_root_folder
from worker.tooling.scaffold.names import check_not_python_keyword_or_builtin, parse_name_spellings
from worker.tooling.scaffold.new_project import (
    DISTRIBUTION_NAME,
    check_project_name,
    find_pip_install_url,
    generate_project,
    has_uncommitted_changes,
    is_installed_from_folder,
    pinned_pip_requirement,
    to_pip_url,
)
from worker.tooling.scaffold.programs import format_with_ruff
from worker.tooling.scaffold.removal import plan_aggregate_removal
from worker.tooling.scaffold.sample import ID_TYPE_BY_OPTION_VALUE, adapt_sample_path_to_aggregate

_UNKNOWN_GIT_REPOSITORY_WARNING = (
    "The project works in this environment. But no repository is known to have the installed"
    " ddd-component, so pyproject.toml requires {requirement}."
    " A colleague needs the wheel or folder that you installed, and installs it before the project."
    " To let colleagues, CI and `docker build` download it, replace that requirement with"
    " `ddd-component @ git+URL@COMMIT`."
)
_UNCOMMITTED_CHANGES_WARNING = (
    "The installed ddd-component has uncommitted changes, which the commit in pyproject.toml lacks."
    " To keep them, run `pip install --no-deps -e .` instead."
)


def init(name: str, component: str | None) -> None:
    """Create a project in a new folder. `component` is the repository URL of ddd-component."""
    path = Path(name)
    project_name = parse_name_spellings(path.name or name)
    parent_folder = path.parent.resolve()
    check_project_name(project_name, parent_folder)
    url = to_pip_url(component) if component else find_pip_install_url()
    # A folder's own remote was already asked. A question would only swallow the next pasted line.
    if not url and not is_installed_from_folder():
        url = _prompt_for_git_repository_url()
    requirement = f"{DISTRIBUTION_NAME} @ {url}" if url else pinned_pip_requirement()

    files = generate_project(project_name, requirement)
    print_planned_file_changes(parent_folder, files)
    apply_file_changes(parent_folder, files)
    (parent_folder / project_name.package / ".env").chmod(0o600)  # It holds passwords.
    folder = shlex.quote(str(path.with_name(project_name.package)))
    if url:
        click.echo(f"pyproject.toml requires {requirement}")
    click.echo(f'Next: `cd {folder}`, `pip install -e ".[dev]"`, and read its README.md.')
    if not url:
        click.echo(_UNKNOWN_GIT_REPOSITORY_WARNING.format(requirement=requirement), err=True)
    elif has_uncommitted_changes():
        click.echo(_UNCOMMITTED_CHANGES_WARNING, err=True)


def _is_interactive() -> bool:
    return sys.stdin is not None and sys.stdin.isatty()


def _prompt_for_git_repository_url() -> str | None:
    """Prompt for the git URL of ddd-component, but only if standard input is a terminal."""
    if not _is_interactive():
        return None
    question = f"Which git repository has {DISTRIBUTION_NAME}? URL, or Enter to skip"
    try:
        answer = click.prompt(question, default="", show_default=False).strip()
    except click.Abort:
        click.echo(err=True)
        raise click.ClickException(
            f"No project was created. Pass the git repository of {DISTRIBUTION_NAME}"
            " with --component URL."
        ) from None
    return to_pip_url(answer) if answer else None


def new_migration(text: str, dry_run: bool) -> None:
    """Generate a migration file, described by `text`, that fits the tables to the aggregates."""
    root = project_root_folder()
    settings = load_settings_and_logging()
    check_aggregate_classes(settings)
    with settings.open_database() as database:
        differences = SchemaDifferences(database)
    for step in differences.steps:
        click.echo(f"{'found':>12}  {step}")
    for difference in differences.unwritten:
        _print_unwritten(difference)
    if differences.failure:
        click.echo(f"{'skipped':>12}  {differences.failure}")
    if differences.steps:
        next_steps = _advise_on_new_migration(differences)
        _format_and_write_generated_files(root, differences.migration(text), next_steps, dry_run)
    else:
        click.echo(_conclude_without_migration(differences, text))


def _conclude_without_migration(differences: SchemaDifferences, text: str) -> str:
    advice = (
        f"create an empty one with `alembic revision -m {shlex.quote(text)}`, and add the lines"
        " above to its `upgrade`."
    )
    if any(each.needs_migration for each in differences.unwritten):
        return f"No migration was written. Next: {advice}"
    if differences.failure:
        conclusion = "No migration was written: what could be compared needs none."
    elif differences.unwritten:
        conclusion = "No migration is needed for what the classes declare."
    else:
        conclusion = "No migration is needed: the existing migrations match the classes."
    has_lines = any(each.lines for each in differences.unwritten)
    return f"{conclusion} To follow a note, {advice}" if has_lines else conclusion


def _print_unwritten(difference: Unwritten) -> None:
    label = "to do" if difference.needs_migration else "note"
    click.echo(f"{label:>12}  {difference.sentence}")
    for line in difference.lines:
        click.echo(f"    {line}")  # as deep as in a migration's function


def _advise_on_new_migration(differences: SchemaDifferences) -> str:
    program = cli_program_name()
    edits = []
    if differences.decision_count:
        decisions = format_count_with_noun(differences.decision_count, "decision")
        edits.append(f"It can stop for {decisions}, which its comments explain.")
    if any(each.needs_migration for each in differences.unwritten):
        edits.append("It lacks what is marked `to do` above.")
    if not edits:
        return f"Next: review the migration, and run `{program} dev` or `{program} migrate`."
    return f"Next: complete the migration. {' '.join(edits)} Then run `{program} migrate`."


def new_aggregate(name: str, dry_run: bool, id_type: str = "uuid") -> None:
    """Generate an aggregate with its migration, tests, example and entry in `AGGREGATES`."""
    aggregate_name = parse_name_spellings(name)
    root = project_root_folder()
    check_not_python_keyword_or_builtin(aggregate_name)
    package = aggregate_name.package
    test_file = adapt_sample_path_to_aggregate("tests/features/test_entity.py", aggregate_name)
    next_steps = (
        f"Next: edit the aggregate and its migration, and only then run `{cli_program_name()}"
        f" migrate`. `pytest {test_file}` fails until you write your first business rule."
        f" `python -m examples.{package}` sends {package}.Create and other commands."
    )
    texts = generate_aggregate_files(aggregate_name, ID_TYPE_BY_OPTION_VALUE[id_type])
    _format_and_write_generated_files(root, texts, next_steps, dry_run)


def _format_and_write_generated_files(
    root: Path, texts: dict[str, str], next_steps: str, dry_run: bool
) -> None:
    """Format generated source files, print their paths, and write them unless this is a dry run."""
    changes = format_with_ruff(root, texts)
    print_planned_file_changes(root, changes)
    if dry_run:
        click.echo("Nothing was written.")
        return
    apply_file_changes(root, changes)
    click.echo(next_steps)


def remove_aggregate(name: str, dry_run: bool) -> None:
    """Delete an aggregate's source files and `AGGREGATES` entry, after the user confirms."""
    aggregate_name = parse_name_spellings(name)
    root = project_root_folder()
    settings = load_settings_and_logging()
    with settings.open_database(read_only=True) as database:
        plan = plan_aggregate_removal(aggregate_name, database)
    print_planned_file_changes(root, plan.changes)
    for path in plan.remaining_importers:
        click.echo(f"{'keep':>12}  {path}, which imports the aggregate: update it yourself")
    if dry_run:
        click.echo("Nothing was changed.")
        return

    if not plan.is_under_git:
        click.echo("This folder is not in a git repository, so deleted files cannot be restored.")
    require_confirmation(f"Remove {aggregate_name.package}?")
    apply_file_changes(root, plan.changes)
    click.echo(
        f"Any further commands for {aggregate_name.package} will become dead letters."
        f" {plan.migration_advice}"
    )
