"""Generates the files of a new aggregate, if its name does not conflict with anything."""

from collections.abc import Iterator
from dataclasses import make_dataclass
from pathlib import Path
from uuid import UUID

from domain.entity import EntityDTO
from persistence.columns import metadata
from persistence.mapping import Mapping
from persistence.schema import history, writing
from persistence.table_derivation import table
from worker.definition.component import read_services
from worker.runtime.exceptions import InvalidInput
from worker.runtime.project import load_aggregates_module
from worker.tooling.scaffold import sample
from worker.tooling.scaffold.aggregate_list import AggregateList
from worker.tooling.scaffold.layout import aggregates_module_path, list_project_files_at
from worker.tooling.scaffold.names import NameSpellings, identifiers_clashing_after_rename
from worker.tooling.scaffold.sample import adapt_templates_to_id_type


def generate_aggregate_files(name: NameSpellings, id_type: type = UUID) -> dict[str, str]:
    """Return the unformatted text of each file that a new aggregate creates or edits, by path.

    Raises:
        InvalidInput: The name is in use.
    """
    entries = AggregateList.read_from_project()
    if name.package in entries.entries_by_name:
        raise InvalidInput(f"The aggregate {name.package} already exists. Nothing was changed.")
    conflict = next(find_aggregate_name_conflicts(name, id_type), None)
    if conflict:
        raise InvalidInput(
            f"The name {name.package} cannot be used, because {conflict}. Choose another name,"
            f" such as my-{name.package.replace('_', '-')}. Nothing was changed."
        )

    domain_folder = Path(sample.adapt_sample_path_to_aggregate("domain/entity.py", name)).parent
    if list_project_files_at(f"{domain_folder}.py"):
        raise InvalidInput(
            f"{domain_folder}.py would hide the folder {domain_folder}, in which a new aggregate is"
            f" created. Move it to {domain_folder}/__init__.py. Nothing was changed."
        )

    texts = sample.render_aggregate_templates(name, id_type)
    migration = writing.NextMigration(name.package)
    dto = make_dataclass(EntityDTO.__name__, [("id", id_type)], bases=(EntityDTO,), eq=False)
    mapping = Mapping(dto, table(name.table))
    texts[migration.path] = migration.source_creating([mapping.table])

    module = sample.adapt_sample_text_to_aggregate("domain.entity", name)
    handler = f"{module}.{name.class_name}Handler"
    entry = f'Aggregate(name="{name.package}", handler={handler}, snapshot=True)'
    # This file is written last, so that the modules that it imports exist by then.
    texts[aggregates_module_path()] = entries.with_entry(entry, f"import {module}")
    return texts


def find_aggregate_name_conflicts(name: NameSpellings, id_type: type = UUID) -> Iterator[str]:
    """Yield a message for each file, table or identifier that a new aggregate clashes with."""
    for service in read_services(load_aggregates_module()):
        if service.name == name.package:
            yield "an application service has it"
        if name.table in service.metadata.tables:
            yield f"the application has the table {name.table}"

    for path in sample.possible_aggregate_file_paths(name):
        # A module and a package of the same name would hide each other.
        alternative = path.removesuffix(".py") if path.endswith(".py") else f"{path}.py"
        for candidate in (path, alternative):
            if list_project_files_at(candidate):
                yield f"{candidate} already exists"

    history.import_all_table_modules()
    if name.table in metadata.tables:
        yield f"the table {name.table} already exists"

    templates = adapt_templates_to_id_type(sample.read_aggregate_templates(), id_type)
    for path, text in templates.items():
        if path.endswith(".py"):
            clashes = identifiers_clashing_after_rename(text, name)
            if clashes:
                yield f"`{min(clashes)}` has another meaning in the template {path}"
