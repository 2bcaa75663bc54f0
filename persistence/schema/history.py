"""The migration histories: that of the component and, if there is a project, the project's.

The first migrations are called 0001 to 0010. After them there are two branches: the component goes
on with c013, c014 and so on, and a project with 0011_colour, 0012_size and so on. The description
in a project's ids keeps two people who write a migration at the same time from choosing the same
id. A database that a clone of the component has migrated records both branches in the component's
version table, perhaps as one migration that merges them, until `migrate` moves the project's.
"""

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
from alembic.script import Script, ScriptDirectory
from alembic.script.revision import Revision, RevisionMap, tuple_rev_as_scalar
from alembic.util import to_tuple

from persistence.columns import metadata
from persistence.config import project
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import UnsuitableDatabase, translate_driver_errors
from persistence.engine.own_schema import schema_of
from persistence.schema.inspection import is_file_or_schema_missing, missing_tables_and_columns
from persistence.schema.storage_options import support_storage_options
from persistence.tables import WORKER_TABLES, inbox, senders

support_storage_options()  # before any migration runs

MIGRATIONS_FOLDER = Path(__file__).parents[1] / "migrations"
MAX_REVISION_ID_CHARACTERS = 32  # the size of the column in Alembic's version table

SEPARATE_SCHEMA_ADVICE = (
    "Set DATABASE_SCHEMA to a PostgreSQL schema for the component alone, or give it another"
    " database. See docs/how-to/adopt.md."
)

# Each release has had these columns. Another program may have an inbox too.
_FIRST_INBOX_COLUMNS = {"inbox", "inbox.component", "inbox.command_id"}
# Revisions that older releases passed through during an upgrade, and that no longer exist.
_REMOVED_REVISION_ID_PATTERN = re.compile(r"000[3-8]|c01[12]")

_pinned_migrations: dict[tuple[Path, ...], list[Script]] = {}  # by the folders of their history


@dataclass(frozen=True)
class MigrationHistory:
    """The migrations that share one Alembic version table.

    Attributes:
        folders: The folders with the migration files.
        project_package: The package of the project that owns it; None for the component's.
    """

    folders: tuple[Path, ...] = (MIGRATIONS_FOLDER / "versions",)
    project_package: str | None = None

    @property
    def version_table(self) -> str:
        return (
            f"alembic_version_{self.project_package}" if self.project_package else "alembic_version"
        )

    @property
    def tables(self) -> list[sa.Table]:
        """The program's tables that these migrations must create."""
        if not project.migrations_folder():
            return metadata.sorted_tables
        if self.project_package is None:
            return [table for table in metadata.sorted_tables if table in WORKER_TABLES]
        return [table for table in metadata.sorted_tables if table not in WORKER_TABLES]

    @cached_property
    def script(self) -> ScriptDirectory:
        """The migrations as Alembic's script directory.

        Migrations that were moved from a clone into a project may name one of the component's as
        their parent. That parent belongs to another history now, so the link is dropped.
        """
        script = ScriptDirectory(str(MIGRATIONS_FOLDER), version_locations=self.folders)
        migrations = _pinned_migrations.get(self.folders)
        if migrations is None:
            migrations = list(script._load_revisions())
        known = {migration.revision for migration in migrations}
        for migration in migrations:
            parents = to_tuple(migration.down_revision, default=())
            kept = tuple(
                name for name in parents if name in known or not is_builtin_migration(name)
            )
            migration.down_revision = tuple_rev_as_scalar(kept)
        script.revision_map = RevisionMap(lambda: migrations)
        return script

    @cached_property
    def names(self) -> set[str]:
        """The revision ids of all migrations in this history."""
        return {migration.revision for migration in self.script.walk_revisions()}

    @property
    def oldest_first(self) -> list[Script]:
        """All migrations, in an order in which they can be applied."""
        # `MigrationState` adds revisions that have no file.
        newest_first = [each for each in self.script.walk_revisions() if isinstance(each, Script)]
        return newest_first[::-1]

    @property
    def project_revisions(self) -> set[str]:
        """The revision ids of the migrations that the component does not ship."""
        return {name for name in self.names if not is_builtin_migration(name)}

    def next_name(self, words: str, *, instead_of: str = "") -> str:
        """Return the revision id, which is also the file name, of a project's next migration.

        Args:
            words: The description of the migration.
            instead_of: A migration that the new one replaces, and whose number it takes.
        """
        highest_number = max(map(revision_number, self.names), default=0)
        number = revision_number(instead_of) or highest_number + 1
        name = "_".join([f"{number:04}", *re.findall(r"\w+", words.lower())])
        return name[:MAX_REVISION_ID_CHARACTERS].rstrip("_")

    def ancestors_of(self, revisions: Collection[str]) -> set[str]:
        """Return the ids of all migrations that must be applied before the given revisions."""
        ancestors: set[str] = set()
        for migration in self.script.walk_revisions():  # the newest first
            if migration.revision in revisions or migration.revision in ancestors:
                ancestors.update(migration._all_down_revisions)
        return ancestors

    def parents_of(self, revision: str = "") -> tuple[str, ...]:
        """Return the parents that a migration with this id would have, judging by the id alone.

        There are several if branches have not been merged. Without an id, return the parents of
        the project's next migration.
        """
        if is_on_component_migration_branch(revision):
            branch = self.names - self.project_revisions
        else:
            number = revision_number(revision) or inf
            candidates = (name for name in self.names if not is_on_component_migration_branch(name))
            branch = {name for name in candidates if revision_number(name) < number}
        return tuple(sorted(branch - self.ancestors_of(branch)))

    def applied_heads(self, connection: sa.Connection) -> set[str]:
        """Return the revision ids in the database's version table: the newest of each branch."""
        return set(self.context(connection).get_current_heads())

    def context(self, connection: sa.Connection) -> MigrationContext:
        """Return Alembic's migration context for this history's version table."""
        options = {
            "version_table": self.version_table,
            "version_table_schema": schema_of(connection),
        }
        return MigrationContext.configure(connection, opts=options)


def histories() -> list[MigrationHistory]:
    """Return the component's migration history, followed by the project's if there is one."""
    folder = project.migrations_folder()
    if folder is None:
        return [MigrationHistory()]
    return [MigrationHistory(), MigrationHistory((folder,), project.project_package_name())]


def pin_migrations() -> None:
    """Read the files of the migrations for the last time: later ones are not this process's."""
    for history in histories():
        _pinned_migrations[history.folders] = history.oldest_first


def all_migrations() -> list[Script]:
    """Return the migrations of all histories, in an order in which they can be applied."""
    return [migration for history in histories() for migration in history.oldest_first]


def import_all_table_modules() -> None:
    """Import every module that defines tables of the project.

    If `AGGREGATES` is not set, the caller must have imported the sample.
    """
    project.import_aggregates_module()
    if project.migrations_folder() is None:
        return
    package = f"{project.project_package_name()}.persistence"
    if find_spec(package) is None:
        return
    folders = getattr(import_module(package), "__path__", [])  # A single file has none.
    for module in walk_packages(folders, f"{package}."):
        if ".migrations" not in module.name:
            import_module(module.name)


def applied_revisions(database: Database) -> set[str]:
    """Return the ids of the newest migrations that have been applied, of all histories."""
    if is_file_or_schema_missing(database):
        return set()
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return {head for history in histories() for head in history.applied_heads(connection)}


def is_schema_newer(transaction: Transaction) -> bool:
    """Tell whether the project's tables have, by now, had a migration that this program lacks."""
    history = histories()[-1]
    return not history.applied_heads(transaction.connection) <= history.names


def upgrade_source(migration: Script) -> str:
    """Return the source code of a migration's function `upgrade`."""
    _, _, after_signature = Path(migration.path).read_text().partition("def upgrade(")
    source, _, _ = after_signature.partition("\ndef ")
    return source


def project_migration_sources() -> list[str]:
    """Return the source code of each migration that the component does not ship."""
    own = (each for each in all_migrations() if not is_builtin_migration(each.revision))
    return [Path(each.path).read_text() for each in own]


def has_own_inbox(connection: sa.Connection) -> bool:
    """Tell whether the component's first migration has been applied."""
    return _FIRST_INBOX_COLUMNS.isdisjoint(missing_tables_and_columns(connection, [inbox]))


def is_on_component_migration_branch(revision: str) -> bool:
    """Tell whether a revision id is like c013, the form of the component's later migrations."""
    return bool(re.fullmatch(r"c\d{3}", revision))


def is_builtin_migration(revision: str) -> bool:
    """Tell whether the component ships this migration, as opposed to a project."""
    return bool(re.fullmatch(r"000\d|0010|c\d{3}", revision))


def revision_number(revision: str) -> int:
    """Return the number at the start of a revision id such as 0011_colour; 0 if there is none."""
    match = re.match(r"(\d{4})(?:_|$)", revision)
    return int(match[1]) if match else 0


class MigrationState:
    """Which migrations of one Alembic history a database has applied, and which it still lacks.

    Attributes:
        current: The revision ids in the database's version table.
        unknown: Those of them that the history lacks.
        is_newer: There is such an id, so a later release seems to have migrated the database, too.
        absent: The tables and columns of the history that such a database lacks.
        applied: The ids of the migrations that count as applied.
        missing: The migrations that still have to be applied, the oldest first.

    Raises:
        UnsuitableDatabase: Another program uses the version table, or an upgrade was interrupted.
    """

    def __init__(self, history: MigrationHistory, connection: sa.Connection) -> None:
        self.history = history
        self.connection = connection
        self.current = history.applied_heads(connection)
        self.unknown = self.current - history.names
        self.is_newer = bool(self.unknown)
        # Another program may number its migrations as we do.
        if self.current and not has_own_inbox(connection):
            raise self._foreign_database_error(f"and has no table {inbox.name} of ours")
        self._require_no_interrupted_upgrade()

        self.absent = missing_tables_and_columns(connection, history.tables) if self.unknown else []
        self.applied = self._applied_revisions()
        self.missing = [each for each in history.oldest_first if each.revision not in self.applied]
        for name in self.unknown:  # Alembic looks them up if one of ours merges branches.
            history.script.revision_map.add_revision(Revision(name, None))

    def require_tables(self) -> None:
        """Raise `UnsuitableDatabase` if a table is absent, although no migration is missing."""
        absent_tables = [name for name in self.absent if "." not in name]
        if absent_tables and not self.missing:
            raise self._foreign_database_error(f"and has no table {absent_tables[0]}")

    def _applied_revisions(self) -> set[str]:
        """Infer from the version table which migrations the database has."""
        history = self.history
        heads = set(self.current)
        for name in self.unknown:
            heads.update(history.parents_of(name))
        has_component_head = any(map(is_on_component_migration_branch, self.current))
        if self.unknown and not self.absent and not has_component_head:
            # Nothing is missing, so a newer migration of the project must have merged the branches.
            heads.update(filter(is_on_component_migration_branch, history.names))
        ancestors = history.ancestors_of(heads)
        outdated_heads = self.current & ancestors
        if outdated_heads:
            raise self._foreign_database_error(f"but for {min(outdated_heads)}, which is behind")
        return heads | ancestors

    def _foreign_database_error(self, evidence: str) -> UnsuitableDatabase:
        position = f"The database is at {', '.join(sorted(self.current))}"
        if self.is_newer:
            position += ", which is no migration of ours"
        version_table = self.history.version_table
        return UnsuitableDatabase(
            f"{position}, {evidence}: another program keeps its versions in {version_table}.",
            SEPARATE_SCHEMA_ADVICE,
        )

    def _require_no_interrupted_upgrade(self) -> None:
        """Raise `UnsuitableDatabase` if an upgrade stopped at a migration that no longer exists."""
        if self.history.project_package:
            return
        intermediate = set(filter(_REMOVED_REVISION_ID_PATTERN.fullmatch, self.current))
        if "0009" in self.current and missing_tables_and_columns(self.connection, [senders]):
            intermediate.add("0009")  # The older migration of this name created fewer tables.
        if intermediate:
            raise UnsuitableDatabase(
                f"An upgrade of the database was interrupted at {min(intermediate)}:",
                "finish it with the release that began it, then migrate with this one.",
            )
