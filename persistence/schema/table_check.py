"""Checks that the migrations create every table, column and part that the program uses."""

import re
from collections.abc import Iterable
from pathlib import Path

import sqlalchemy as sa
from alembic.script import Script
from alembic.util import to_tuple

from persistence.columns import metadata
from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import (
    MigrationMissing,
    SchemaOutdated,
    UnsuitableDatabase,
    translate_driver_errors,
)
from persistence.schema.history import all_migrations, is_builtin_migration, upgrade_source
from persistence.schema.inspection import missing_tables_and_columns
from persistence.schema.parts import PartsComparison
from persistence.schema.sample_table import SAMPLE_TABLE_NAME

# A call in a migration that creates or drops something, with up to two names as arguments.
_ALEMBIC_DDL_CALL_PATTERN = re.compile(
    r"""\b(create_table|batch_alter_table|add_column|Column|drop_column|drop_table)"""
    r"""\(\s*["'](\w+)["'](?:,\s*["'](\w+)["'])?"""
)


def check_tables_and_columns_exist(database: Database) -> None:
    """Check that a fully migrated database has every table and column of the program.

    Further tables and columns are allowed, because a newer release may need them.

    Raises:
        MigrationMissing: No migration creates a table or column that the program has, or the
            parts of a value object are not those that the migrations record.
        UnsuitableDatabase: An applied migration creates it, so its file was edited afterwards.
    """
    with translate_driver_errors(), database.autocommit_connection() as connection:
        missing = missing_tables_and_columns(connection, metadata.tables.values())
        if not missing:
            check_parts_are_migrated(connection)
            return
    creators = created_tables_and_columns(all_migrations())
    for name in missing:
        if name in creators:
            edited = creators[name]
            lacking = [other for other in missing if creators.get(other) is edited]
            raise _edited_migration_error(edited, lacking)
    raise missing_migration_error(missing)


def missing_migration_error(names: Iterable[str]) -> MigrationMissing:
    """Return the error for tables and columns that a migration must still create."""
    return MigrationMissing(
        f"The program has tables or columns that no migration makes: {', '.join(names)}.",
        _advise_new_migration(),
    )


def check_parts_are_migrated(connection: sa.Connection) -> None:
    """Raise `MigrationMissing` if a column's parts differ from the record, where there is one."""
    comparison = PartsComparison(connection)
    changed = {
        f"{change.column}.{part}"
        for change in comparison.changes()
        if change.column in comparison.existing
        for part in change.old ^ change.new
    }
    if changed:
        names = ", ".join(sorted(changed))
        raise MigrationMissing(
            f"The program has added or removed parts that no migration records: {names}.",
            _advise_new_migration(),
        )


def columns_without_recorded_parts(database: Database) -> list[str]:
    """Return the columns in which a renamed part would not be noticed."""
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return PartsComparison(connection).unrecorded


def _advise_new_migration() -> str:
    return f'Write one: `{project.cli_program_name()} new migration "what it does"`.'


def _edited_migration_error(migration: Script, lacking: list[str]) -> UnsuitableDatabase:
    program = project.cli_program_name()
    if is_builtin_migration(migration.revision):  # A downgrade would drop the later tables too.
        problem = f"The database lacks {', '.join(lacking)}, which the component creates."
        if lacking == [SAMPLE_TABLE_NAME]:
            remedy = f"Use the command of the project that owns it, or run `{program} migrate`."
            return SchemaOutdated(problem, remedy)
        return UnsuitableDatabase(problem, "Restore it from a backup.")
    parent = to_tuple(migration.down_revision, default=("base",))[0]
    return UnsuitableDatabase(
        f"{Path(migration.path).name} was changed after this database had taken it: it makes"
        f" {', '.join(lacking)}, which is not there.",
        f"`alembic downgrade {migration.revision}@{parent}` drops what it made, with all rows;"
        f" then run `{program} migrate`. To keep the rows, take the change back,"
        " and write another migration.",
    )


def created_tables_and_columns(migrations: Iterable[Script]) -> dict[str, Script]:
    """Map each table (`orders`) and column (`orders.paid`) to the migration that creates it."""
    creators: dict[str, Script] = {}
    for migration in migrations:
        _track_created_and_dropped_columns(creators, migration)
    return creators


def _track_created_and_dropped_columns(creators: dict[str, Script], migration: Script) -> None:
    """Record which tables and columns a migration's source creates; forget those it drops."""
    table = ""
    for call, name, column in _ALEMBIC_DDL_CALL_PATTERN.findall(upgrade_source(migration)):
        if call == "Column":
            creators[f"{table}.{name}"] = migration
        elif call == "drop_column":
            creators.pop(f"{name}.{column}" if column else f"{table}.{name}", None)
        elif call == "drop_table":
            for dropped in [key for key in creators if key.partition(".")[0] == name]:
                del creators[dropped]
        else:
            table = name
            if call == "create_table":
                creators[name] = migration
