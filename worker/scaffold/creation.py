"""Part of `worker.scaffold.sample`."""

from collections.abc import Iterator
from importlib import import_module

from persistence.columns import metadata
from persistence.mapping import Mapping, table
from persistence.schema import history, writing
from worker.runtime.exceptions import Unusable
from worker.scaffold.aggregate_list import Entries
from worker.scaffold.layout import listing
from worker.scaffold.names import Name, ambiguous
from worker.scaffold.sample import (
    _files_at,
    drafts,
    paths,
    refuse,
    sources,
    text_of,
)


def made(name: Name) -> dict[str, str]:
    """Return all that a new aggregate writes, unformatted; refuse a taken or ambiguous name."""
    entries = Entries.of_project()
    if name.package in entries.packages:
        raise Unusable(f"There is an aggregate {name.package} already; nothing was changed.")
    for obstacle in obstacles(name):
        way_out = f"take another name, such as my-{name.package.replace('_', '-')}"
        refuse(f"{name.package} cannot be taken, as {obstacle}: {way_out}.")
    texts, migration = drafts(name), writing.NextMigration(name.package)
    mapping = Mapping(import_module("domain.entity").EntityDTO, table(name.table))
    texts[migration.path] = migration.creating([mapping.table])
    module = text_of("domain.entity", name)
    entry = f'Aggregate(name="{name.package}", handler={module}.CommandHandler, snapshot=True)'
    # The file that is edited comes last: what it imports is there by then.
    return {**texts, listing(): entries.with_entry(entry, f"import {module}")}


def obstacles(name: Name) -> Iterator[str]:
    """Give what stands in the way of a new aggregate of this name, a sentence each."""
    for path in paths(name):
        beside = path.removesuffix(".py") if path.endswith(".py") else f"{path}.py"
        yield from (f"{taken} is there already" for taken in (path, beside) if _files_at(taken))
    history.load_all_tables()
    if name.table in metadata.tables:
        yield f"there is a table {name.table} already"
    for path, text in sources().items():
        if path.endswith(".py") and (twice := ambiguous(text, name)):
            yield f"`{min(twice)}` means something else in {path}, which it is made from"
