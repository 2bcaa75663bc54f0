"""Compares a history of migrations with the revisions that a database has."""

import re

import sqlalchemy as sa
from alembic.script.revision import Revision

from persistence.engine.errors import UnsuitableDatabase
from persistence.schema.history import MigrationHistory, is_on_component_migration_branch
from persistence.schema.inspection import missing_tables_and_columns
from persistence.tables import inbox, senders

# Revisions that older releases passed through during an upgrade, and that no longer exist.
_REMOVED_REVISION_ID_PATTERN = re.compile(r"000[3-8]|c01[12]")


class MigrationState:
    """Which migrations of one Alembic history a database has applied, and which it still lacks.

    Attributes:
        current: The revision ids in the database's version table.
        is_newer: A later release has migrated the database, too.
        missing: The migrations that still have to be applied, the oldest first.

    Raises:
        UnsuitableDatabase: Another program uses the version table, or an upgrade was interrupted.
    """

    def __init__(self, history: MigrationHistory, connection: sa.Connection) -> None:
        self.history = history
        self.connection = connection
        self.current = history.applied_heads(connection)
        unknown_revisions = self.current - history.names
        self.is_newer = bool(unknown_revisions)
        # Another program may number its migrations as we do.
        if self.current and inbox.name in missing_tables_and_columns(connection, [inbox]):
            raise self._foreign_database_error(f"and has no table {inbox.name}")
        self._require_no_interrupted_upgrade()

        absent = missing_tables_and_columns(connection, history.tables) if unknown_revisions else []
        applied = self._applied_revisions(unknown_revisions, has_all_columns=not absent)
        oldest_first = reversed(list(history.script.walk_revisions()))
        self.missing = [
            migration for migration in oldest_first if migration.revision not in applied
        ]
        absent_tables = [name for name in absent if "." not in name]
        if absent_tables and not self.missing:
            raise self._foreign_database_error(f"and has no table {absent_tables[0]}")
        for name in unknown_revisions:  # Alembic looks them up if one of ours merges branches.
            history.script.revision_map.add_revision(Revision(name, None))

    def _applied_revisions(self, unknown_revisions: set[str], *, has_all_columns: bool) -> set[str]:
        """Infer from the version table which migrations the database has."""
        history = self.history
        heads = set(self.current)
        for name in unknown_revisions:
            heads.update(history.parents_of(name))
        has_component_head = any(map(is_on_component_migration_branch, self.current))
        if unknown_revisions and has_all_columns and not has_component_head:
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
            "Give each program a database or a PostgreSQL schema of its own.",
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
