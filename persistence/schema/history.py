"""The histories of migrations: which there are, and what a database has and lacks of them."""

import re
from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property
from importlib import import_module
from importlib.util import find_spec
from math import inf
from pathlib import Path
from pkgutil import walk_packages

import sqlalchemy as sa
from alembic.runtime.migration import MigrationContext
from alembic.script import ScriptDirectory
from alembic.script.revision import RevisionMap, tuple_rev_as_scalar
from alembic.util import to_tuple

from persistence.columns import metadata
from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.schema.additive_check import _HARMS as _HARMS  # noqa  TEMPORARY
from persistence.schema.additive_check import require_additions as require_additions  # noqa  TEMPORARY
from persistence.schema.inspection import all_missing as all_missing  # noqa  TEMPORARY
from persistence.schema.inspection import is_no_file as is_no_file  # noqa  TEMPORARY
from persistence.schema.migration_state import State as State  # noqa  TEMPORARY
from persistence.schema.remaining_data import leftovers as leftovers  # noqa  TEMPORARY
from persistence.schema.revision_names import is_of_the_component as is_of_the_component  # noqa  TEMPORARY
from persistence.schema.revision_names import is_ours as is_ours  # noqa  TEMPORARY
from persistence.schema.revision_names import number_of as number_of  # noqa  TEMPORARY
from persistence.schema.table_check import _made as _made  # noqa  TEMPORARY
from persistence.schema.table_check import check_tables as check_tables  # noqa  TEMPORARY
from persistence.tables import MACHINERY

MIGRATIONS = Path(__file__).parents[1] / "migrations"


@dataclass(frozen=True)
class History:
    """One line of migrations. `folders`: where they are. `of`: the project's package, if it is its.

    In a clone, the component's has those of the team, too.
    """

    folders: tuple[Path, ...] = (MIGRATIONS / "versions",)
    of: str | None = None

    @property
    def version_table(self) -> str:
        return f"alembic_version_{self.of}" if self.of else "alembic_version"

    @property
    def tables(self) -> list[sa.Table]:
        """Return the tables of the program that these migrations make."""
        if not project.migrations():
            return metadata.sorted_tables
        return [t for t in metadata.sorted_tables if (t in MACHINERY) is (self.of is None)]

    @cached_property
    def script(self) -> ScriptDirectory:
        """Return them as Alembic has them.

        A project's follow none of the component's, though in a clone, they did.
        """
        script = ScriptDirectory(str(MIGRATIONS), version_locations=self.folders)
        migrations = [*script._load_revisions()]
        known = {migration.revision for migration in migrations}
        for migration in migrations:
            before = to_tuple(migration.down_revision, default=())
            kept = tuple(name for name in before if name in known or not is_ours(name))
            migration.down_revision = tuple_rev_as_scalar(kept)
        script.revision_map = RevisionMap(lambda: migrations)
        return script

    @cached_property
    def names(self) -> set[str]:
        return {migration.revision for migration in self.script.walk_revisions()}

    @property
    def of_team(self) -> set[str]:
        """Return the names of those that the component does not bring along."""
        return {name for name in self.names if not is_ours(name)}

    def next_name(self, words: str, *, instead_of: str = "") -> str:
        """Return what a team's next migration is called, and its file."""
        number = number_of(instead_of) or max(map(number_of, self.names), default=0) + 1
        name = "_".join([f"{number:04}", *re.findall(r"\w+", words.lower())])
        return name[:32].rstrip("_")  # Alembic's table has room for no more

    def followed_by(self, later: Collection[str]) -> set[str]:
        followed: set[str] = set()
        for migration in self.script.walk_revisions():  # the newest first
            if migration.revision in later or migration.revision in followed:
                followed.update(migration._all_down_revisions)
        return followed

    def before(self, later: str = "") -> tuple[str, ...]:
        """Return what a migration of this name follows: one, or several that none has joined.

        As far as its name tells; without a name, it is the next one of a team's.
        """
        branch, number = self.names - self.of_team, number_of(later) or inf
        if not is_of_the_component(later):
            branch = {n for n in self.names if number_of(n) < number and not is_of_the_component(n)}
        return tuple(sorted(branch - self.followed_by(branch)))

    def taken_by(self, connection: sa.Connection) -> set[str]:
        """Return the newest of them that the database has."""
        return set(self.context(connection).get_current_heads())

    def context(self, connection: sa.Connection) -> MigrationContext:
        return MigrationContext.configure(connection, opts={"version_table": self.version_table})


def histories() -> list[History]:
    """Return the component's and, where there is a project of one's own, the project's."""
    folder = project.migrations()
    return [History(), *([History((folder,), project.package())] if folder else [])]


def load_all_tables() -> None:
    """Import the aggregates, and every module that defines tables of a project or a clone."""
    project.module()
    package = f"{project.package()}.persistence" if project.migrations() else "persistence"
    folders = import_module(package).__path__ if find_spec(package) else []
    for module in walk_packages(folders, f"{package}."):
        if ".migrations" not in module.name:
            import_module(module.name)


def revisions(database: Database) -> set[str]:
    """Return the newest migrations that the database has."""
    if is_no_file(database):
        return set()
    with driver_errors(), database.engine.connect() as connection:
        return set().union(*(history.taken_by(connection) for history in histories()))
