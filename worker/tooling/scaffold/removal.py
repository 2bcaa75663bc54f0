"""Plans the removal of an aggregate: the files to delete, and the migration for its tables."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NoReturn

from persistence.config import project
from persistence.engine.database import Database
from persistence.operations import remaining_data
from persistence.schema import history, writing
from worker.definition.aggregate import Aggregate
from worker.runtime.exceptions import InvalidInput
from worker.runtime.project import load_aggregates_module
from worker.tooling.scaffold import sample
from worker.tooling.scaffold.aggregate_list import AggregateList
from worker.tooling.scaffold.changes import FileChanges
from worker.tooling.scaffold.layout import (
    aggregates_module_path,
    find_files_importing_aggregate,
    list_project_files_at,
    project_package,
    read_python_source_file,
    source_path,
)
from worker.tooling.scaffold.names import NameSpellings
from worker.tooling.scaffold.programs import files_restorable_from_git, format_with_ruff


@dataclass(frozen=True)
class AggregateRemovalPlan:
    """The changes that remove an aggregate from a project.

    Attributes:
        changes: The new text of each file, or None for a file to delete.
        remaining_importers: Other tests and examples that import the aggregate. They are kept.
        is_under_git: Whether the project is in a git repository.
        migration_advice: A sentence that tells the user about the migration of the tables.
    """

    changes: FileChanges
    remaining_importers: list[str]
    is_under_git: bool
    migration_advice: str


def plan_aggregate_removal(name: NameSpellings, database: Database) -> AggregateRemovalPlan:
    """Work out the changes that remove an aggregate, without making them.

    Raises:
        InvalidInput: The aggregate does not exist, other code needs it, the database still has its
            data, or one of its files has uncommitted changes.
    """
    root = project.project_root_folder()
    entries = AggregateList.read_from_project()
    if name.package not in entries.entries_by_name:
        existing = ", ".join(entries.entries_by_name) or "none"
        _raise_removal_refused(
            f"There is no aggregate {name.package}. The aggregates are: {existing}."
        )

    files = [
        file
        for path in sample.possible_aggregate_file_paths(name)
        for file in list_project_files_at(path)
    ]
    aggregate = _find_registered_aggregate(name)
    if aggregate.mapping.is_foreign:
        _raise_removal_refused(
            f"Others migrate the table of {name.package}, so it needs no migration. Delete its"
            " entry in AGGREGATES and its files yourself."
        )
    tables = writing.tables_of(aggregate.mapping, map(root.joinpath, files))
    handled_files = {aggregates_module_path(), *files}
    other_importers = [
        path
        for path in find_files_importing_aggregate(root, name.package)
        if path not in handled_files
    ]
    _check_aggregate_has_no_dependents(name, aggregate, tables, other_importers)
    if entries.is_used_outside_entry(name.package):
        _raise_removal_refused(
            f"{name.package} is needed by {aggregates_module_path()}, outside its own entry in"
            " AGGREGATES. Remove those uses first."
        )
    _check_aggregate_has_no_stored_data(name, aggregate, tables, database)
    edits = {aggregates_module_path(): entries.without_entry(name.package)}
    applied_revisions = history.applied_revisions(database)

    # If the newest migration created this aggregate's tables, it has this name and path.
    newest = writing.NextMigration(name.package, instead_of_newest=True)
    restorable = files_restorable_from_git(
        root, [*sample.possible_aggregate_file_paths(name), newest.path]
    )
    migration_texts = {newest.path: newest.source_creating(tables)}
    unedited = _unedited_generated_files(name, aggregate.id_type, migration_texts)
    can_delete_migration = False
    if restorable is not None:
        _check_deleted_files_recoverable(files, restorable | unedited)
        is_only_local = newest.path in unedited and newest.path not in restorable
        can_delete_migration = is_only_local and newest.name not in applied_revisions

    if can_delete_migration:
        files.append(newest.path)
        advice = "Its migration was neither applied nor committed, so it was deleted too."
    else:
        migration = writing.NextMigration(f"{name.package}_removed")
        edits[migration.path] = migration.source_dropping(tables)
        advice = f"Review {migration.path} before you run `{project.cli_program_name()} migrate`."

    return AggregateRemovalPlan(
        changes={**format_with_ruff(root, edits), **dict.fromkeys(files)},
        remaining_importers=other_importers,
        is_under_git=restorable is not None,
        migration_advice=advice,
    )


def _find_registered_aggregate(name: NameSpellings) -> Aggregate:
    """Return the entry of `AGGREGATES` whose commands are in the domain module of this name."""
    entries: Sequence[Aggregate] = load_aggregates_module().AGGREGATES
    module = f".domain.{name.package}."
    return next(entry for entry in entries if module in f".{entry.commands.__name__}.")


def _check_aggregate_has_no_dependents(
    name: NameSpellings, aggregate: Aggregate, tables: Sequence[Any], importing_files: Sequence[str]
) -> None:
    """Refuse to remove an aggregate that production code, a table or another aggregate needs."""
    # Imports in tests and examples do not prevent the removal. The user is told to update them.
    package_folder = f"{source_path(project_package())}/"
    dependents = [path for path in importing_files if path.startswith(package_folder)]
    dependents += writing.tables_referring_to(tables)
    for entry in load_aggregates_module().AGGREGATES:
        if aggregate.name in entry.others.values():
            dependents.append(entry.name)
    if dependents:
        _raise_removal_refused(
            f"{name.package} is needed by {', '.join(dependents)}. Remove those uses first."
        )


def _check_aggregate_has_no_stored_data(
    name: NameSpellings, aggregate: Aggregate, tables: Sequence[Any], database: Database
) -> None:
    """Refuse to remove an aggregate if the database still has its rows or messages."""
    message_types = [schema.type for schema in aggregate.schemas]
    leftovers = remaining_data.describe_remaining_aggregate_data(database, tables, message_types)
    if leftovers:
        _raise_removal_refused(
            f"{database.url.render_as_string()} still has data of {name.package}:"
            f" {', '.join(leftovers)}. Let the worker finish, delete the rows and dead letters"
            " (`dead purge`), or set DATABASE_URL to another database."
        )


def _unedited_generated_files(
    name: NameSpellings, id_type: type, migration_texts: dict[str, str]
) -> set[str]:
    """Return the paths of an aggregate's files that `new aggregate` would generate identically."""
    root = project.project_root_folder()
    generated = migration_texts | sample.render_aggregate_templates(name, id_type)
    return {
        path
        for path, text in format_with_ruff(root, generated).items()
        if (root / path).is_file() and read_python_source_file(root / path) == text
    }


def _check_deleted_files_recoverable(files: Sequence[str], recoverable_files: set[str]) -> None:
    """Refuse to delete a file that could be neither restored from git nor generated again."""
    for path in files:
        if path not in recoverable_files:
            _raise_removal_refused(
                f"{path} has uncommitted changes. Commit it first, so that git can restore it."
            )


def _raise_removal_refused(reason: str) -> NoReturn:
    raise InvalidInput(f"{reason} Nothing was changed.")
