"""Remembers the project's migrations that a database has had, and finds those it would skip.

A revision that the program does not know counts as the heir of its migrations with lower numbers.
That is right for a newer release, but not after migrations were squashed or deleted.
"""

import logging
import re

import sqlalchemy as sa
from alembic.script import Script

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase, translate_driver_errors
from persistence.schema.history import MigrationHistory, MigrationState, histories, upgrade_source
from persistence.schema.inspection import has_table, missing_tables_and_columns
from persistence.schema.table_check import created_tables_and_columns, missing_migration_error
from persistence.tables import remembered_migrations

SQUASH_PAGE = "docs/how-to/change-a-class.md#squash-migrations"

# A call outside a comment that gives a table or a column a new name.
_RENAME_PATTERN = re.compile(
    r"""^[^#\n]*(?:new_column_name=|rename_table\(\s*["']\w+["'],\s*)["'](\w+)""", re.MULTILINE
)

_log = logging.getLogger(__name__)


def remember_applied(history: MigrationHistory, connection: sa.Connection) -> None:
    """Store the project's migrations that the version table proves to be applied, and commit."""
    if not history.project_revisions or not has_table(connection, remembered_migrations):
        return
    heads = history.applied_heads(connection)
    applied = (heads | history.ancestors_of(heads)) & history.project_revisions
    new = sorted(applied - _read_stored(history, connection))
    if not new:
        return
    if not (_has_privilege(connection, "SELECT") and _has_privilege(connection, "INSERT")):
        _log.warning(
            "This user may not read and add rows of %s, so `migrate` may overlook that a squash"
            " skips a migration. Run it as the table's owner, or grant SELECT and INSERT.",
            remembered_migrations.name,
        )
        return
    rows = [{"version_table": history.version_table, "revision": name} for name in new]
    connection.execute(remembered_migrations.insert(), rows)
    connection.commit()


def _read_stored(history: MigrationHistory, connection: sa.Connection) -> set[str]:
    if not (has_table(connection, remembered_migrations) and _has_privilege(connection, "SELECT")):
        return set()
    columns = remembered_migrations.c
    query = sa.select(columns.revision).where(columns.version_table == history.version_table)
    return set(connection.scalars(query))


def _has_privilege(connection: sa.Connection, privilege: str) -> bool:
    if connection.dialect.name != "postgresql":
        return True
    table = connection.dialect.identifier_preparer.format_table(remembered_migrations)
    return bool(connection.scalar(sa.select(sa.func.has_table_privilege(table, privilege))))


def _read_certain(history: MigrationHistory, connection: sa.Connection) -> set[str]:
    """Return the migrations that a database has certainly had, with their ancestors."""
    known_heads = history.applied_heads(connection) & history.names
    certain = _read_stored(history, connection) | known_heads
    return certain | history.ancestors_of(certain)


def require_nothing_skipped(state: MigrationState) -> None:
    """Raise `UnsuitableDatabase` if a migration counts as applied against the evidence."""
    if not state.is_newer:
        return
    history = state.history
    certain = _read_certain(history, state.connection)
    is_remembered = bool(state.unknown & certain)
    if not (is_remembered or history.project_package):
        state.require_tables()  # Other programs use this version table too.
    assumed = (state.applied & history.project_revisions) - certain
    if not is_remembered:
        creators = created_tables_and_columns(history.oldest_first)
        assumed &= {creators[name].revision for name in state.absent if name in creators}
    if assumed:
        position = ", ".join(sorted(state.unknown))
        raise UnsuitableDatabase(
            f"The database is at {position}, which this program does not know. It has not had"
            f" {', '.join(sorted(assumed))}, which would be skipped.",
            "If you have squashed migrations, give the squashed one the id of the last one that it"
            " replaces, and the later ones higher numbers. If a file was deleted, or is on another"
            f" branch, bring it back. See {SQUASH_PAGE}.",
        )


def advise_on_unknown_revision(state: MigrationState) -> str:
    """Return what to do if a migration has failed because it repeats those that it replaces."""
    return (
        f"The database is at {', '.join(sorted(state.unknown))}, which this program does not know."
        " If a squash has replaced that migration, first migrate with the last release before the"
        " squash. If it was deleted or has another id now, bring it back, or create the database"
        f" anew if its data may go. See {SQUASH_PAGE}."
    )


def check_newer_database_has_tables(database: Database) -> None:
    """Check that a database which counts as newer has every table and column of the program.

    One that it has had is only logged: a newer release has dropped it, and was rolled back.

    Raises:
        MigrationMissing: No migration that the database has had creates it.
    """
    with translate_driver_errors(), database.autocommit_connection() as connection:
        missing = missing_tables_and_columns(connection, metadata.tables.values())
        if not missing:
            return
        applied = []
        for history in histories():
            doubtful = history.project_revisions - _read_certain(history, connection)
            applied += [each for each in history.oldest_first if each.revision not in doubtful]
    once_created = created_tables_and_columns(applied)
    new_names = {name for each in applied for name in _find_new_names(each)}
    never_created = [
        name
        for name in missing
        if name not in once_created and name.rpartition(".")[2] not in new_names
    ]
    if never_created:
        raise missing_migration_error(never_created)
    _log.warning(
        "The database lacks %s, which a newer release seems to have dropped. What needs them fails."
        " Run that release again, or bring them back by its `alembic downgrade`.",
        ", ".join(missing),
    )


def _find_new_names(migration: Script) -> list[str]:
    return _RENAME_PATTERN.findall(upgrade_source(migration))
