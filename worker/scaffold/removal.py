"""Part of `worker.scaffold.sample`."""

from contextlib import suppress

from persistence.config import project
from persistence.config.project import program
from persistence.engine.database import Database
from persistence.schema import history, writing
from worker.component import Aggregate
from worker.runtime.exceptions import Unusable
from worker.scaffold import changes, imports, layout, programs
from worker.scaffold.aggregate_list import Entries
from worker.scaffold.layout import listing
from worker.scaffold.names import Name
from worker.scaffold.programs import formatted
from worker.scaffold.sample import SAMPLE, _files_at, drafts, paths, refuse


class Removal:
    """What a removal does, unless it is refused.

    `texts`: what each file will hold, None where it will be gone. `users`: the files that import
    the aggregate, its own and the list aside. `advice`: what a person has to know of the table.
    """

    def __init__(self, name: Name, database: Database) -> None:
        root, entries = project.root(), Entries.of_project()
        if name.package not in entries.packages:
            there = ", ".join(entries.packages) or "none"
            refuse(f"There is no aggregate {name.package}; there are: {there}.")
        self._name = name
        self._files = [file for path in paths(name) for file in _files_at(path)]
        self._aggregates: tuple[Aggregate, ...] = project.module().AGGREGATES
        module = f".domain.{name.package}."
        aggregate = next(a for a in self._aggregates if module in f".{a.commands.__name__}.")
        self._tables = writing.tables_of(aggregate.mapping, map(root.joinpath, self._files))
        importers = imports.importers(root, name.package)
        self.users = [path for path in importers if path not in {listing(), *self._files}]
        self._require_unused(aggregate, database)
        self._edited = {listing(): entries.without_entry(name.package)}
        self._take_files(history.revisions(database))
        self.texts = {**formatted(root, self._edited), **dict.fromkeys(self._files)}

    def _require_unused(self, aggregate: Aggregate, database: Database) -> None:
        """Refuse while code of the component needs the aggregate, or a database has rows of it."""
        package = self._name.package
        # Tests and examples may go on to import it: a person changes them.
        code = {project.package()} if project.package() else {*layout.LAYERS, "worker"}
        needing = [path for path in self.users if path.partition("/")[0] in code]
        needing += writing.referring_to(self._tables)
        needing += [a.name for a in self._aggregates if aggregate.name in a.others.values()]
        if needing:
            refuse(f"{package} is needed by {', '.join(needing)}: change that first.")
        types = [schema.type for schema in aggregate.schemas]
        if left := history.leftovers(database, self._tables, types):
            refuse(
                f"{database.url.render_as_string()} still has of {package}: {', '.join(left)}. Let"
                " the worker finish, delete rows and dead letters (`dead purge`), or name another"
                " database by DATABASE_URL."
            )

    def _take_files(self, applied: set[str]) -> None:
        """Delete what git could bring back, or `new` make again; undo a migration that was seen."""
        root, name = project.root(), self._name
        newest = writing.NextMigration(name.package, instead_of_newest=True)
        kept = programs.kept_by_git(root, [*paths(name), newest.path])
        self.is_under_git = kept is not None
        anew = {newest.path: newest.creating(self._tables)}
        if name.package != SAMPLE:
            with suppress(Unusable):  # where the sample has gone
                anew |= drafts(name)
        as_made = {
            path
            for path, text in formatted(root, anew).items()
            if (root / path).is_file() and changes.read(root / path) == text
        }
        for path in self._files:
            if kept is not None and path not in kept | as_made:
                way_out = "commit it first, then git can bring it back"
                refuse(f"{path} is in no commit as it is now: {way_out}.")
        if kept is not None and newest.path in as_made - kept and newest.name not in applied:
            self._files.append(newest.path)
            self.advice = (
                "The migration that makes its table was neither applied nor committed: it goes too."
            )
        else:
            migration = writing.NextMigration(f"{name.package}_removed")
            self._edited[migration.path] = migration.dropping(self._tables)
            self.advice = f"Before `{program()} migrate`, read {migration.path}."
