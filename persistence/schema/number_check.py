"""Checks that no database column would round or rescale the numbers of its mapped class.

On PostgreSQL, a process refuses a column that has fewer places than its field, or fewer digits
before the point. It also refuses a column with places for an `int`. On SQLite, it refuses a column
whose places differ from those of its field. On both, a `Duration` needs a column of that type.
"""

import logging
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from weakref import WeakSet

import sqlalchemy as sa

from persistence.columns import metadata
from persistence.columns.custom_types import chooses_type_by_dialect, type_in_database
from persistence.columns.durations import is_duration
from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase, translate_driver_errors
from persistence.engine.row_encoding import unwrap_type_decorators
from persistence.schema.column_types import (
    ColumnType,
    exact_number_format_of_type,
    may_change_durations,
    number_format,
)
from persistence.schema.history import histories
from persistence.schema.scratch import migrated_scratch_database, read_column_types
from persistence.tables import WORKER_TABLES

log = logging.getLogger(__name__)

_NUMERIC_COLUMN_TYPES = (sa.Integer, sa.Numeric, sa.Float)
_databases_with_number_check: WeakSet[Database] = WeakSet()


def check_columns_keep_numbers_exact(database: Database) -> None:
    """Refuse a database in which a column would round or rescale numbers.

    A missing column is not reported here, so the check also works on a newer schema.

    Raises:
        UnsuitableDatabase: There is such a column. The message names it.
    """
    with translate_driver_errors(), database.autocommit_connection() as connection:
        _refuse_lossy_number_columns(connection)


def install_number_column_check(database: Database) -> None:
    """Make the first transaction check for columns that round numbers; on SQLite, also after DDL.

    On SQLite, a migration that changes places multiplies the stored integers. A process that went
    on with its old class would read and write wrong amounts.
    """
    if database in _databases_with_number_check:
        return
    _databases_with_number_check.add(database)
    is_postgresql = database.is_postgresql
    checked_version: int | None = None

    def check_if_changed(connection: sa.Connection) -> None:
        nonlocal checked_version
        if not connection.get_execution_options().get("begin", True):
            return  # No transaction: these connections inspect the database, and read no rows.
        version = 0
        if not is_postgresql:
            version = connection.exec_driver_sql("PRAGMA schema_version").scalar_one()
        if version != checked_version:
            _refuse_lossy_number_columns(connection)
            checked_version = version

    sa.event.listen(database.engine, "begin", check_if_changed)


def _refuse_lossy_number_columns(connection: sa.Connection) -> None:
    if mismatches := list(_find_number_type_mismatches(connection)):
        program = project.cli_program_name()
        raise UnsuitableDatabase(
            f"Numbers would be changed: {'; '.join(mismatches)}.",
            f'If the class has changed, run `{program} new migration "what it does"` and'
            f" `{program} migrate`. If a newer release has changed the column, run that release.",
        )


def _find_number_type_mismatches(connection: sa.Connection) -> Iterator[str]:
    is_sqlite = connection.dialect.name == "sqlite"
    for table in [table for table in metadata.tables.values() if table not in WORKER_TABLES]:
        stored_types = read_column_types(connection, table.name)
        for column in table.columns:
            stored = stored_types.get(column.name)
            if is_sqlite and isinstance(stored, sa.BIGINT) and not is_duration(column.type):
                stored = _column_type_from_migrations(table.name, column.name)
            if stored is None:
                continue
            wanted_types = [column.type]
            if chooses_type_by_dialect(column.type):  # A migration may have made either type.
                wanted_types.append(type_in_database(column.type, connection.dialect.name))
            if all(
                may_change_durations(stored, wanted)
                or _column_type_alters_numbers(stored, wanted, is_sqlite=is_sqlite)
                for wanted in wanted_types
            ):
                yield (
                    f"the column {table.name}.{column.name} is {_describe_column_type(stored)}, but"
                    f" its class needs {_describe_column_type(column.type)}"
                )


def _column_type_alters_numbers(stored: ColumnType, wanted: ColumnType, *, is_sqlite: bool) -> bool:
    stored = unwrap_type_decorators(stored)
    plain_wanted = unwrap_type_decorators(wanted)
    if isinstance(plain_wanted, sa.String):
        return isinstance(stored, _NUMERIC_COLUMN_TYPES)  # "007" would become 7.
    if isinstance(plain_wanted, sa.Double):
        is_single_precision = isinstance(stored, sa.REAL) and not is_sqlite
        return is_single_precision or not isinstance(stored, sa.Float)
    wanted_format = exact_number_format_of_type(wanted)
    if wanted_format is None:
        return False
    stored_format = number_format(stored)
    if stored_format is None:
        return isinstance(stored, sa.Float | sa.String)
    if is_sqlite or isinstance(plain_wanted, sa.Integer):
        # The class has no limit to compare: a value that is too large fails, and is not changed.
        return stored_format.places != wanted_format.places
    return not stored_format.includes(wanted_format)


def _describe_column_type(column_type: ColumnType) -> str:
    if is_duration(column_type):
        return "a duration with microseconds"
    stored = unwrap_type_decorators(column_type)
    number = number_format(stored)
    if number is None:
        return type(stored).__name__.upper()
    if isinstance(stored, sa.Integer) and not number.places:
        return "an integer"
    return f"a decimal with {len(str(number.highest))} digits and {number.places} places"


def _column_type_from_migrations(table: str, column: str) -> ColumnType | None:
    """Return the type that the migrations gave a column, which SQLite only knows as `BIGINT`."""
    folders = tuple(folder for history in histories() for folder in history.folders)
    return _all_column_types_from_migrations(folders).get((table, column))


@cache
def _all_column_types_from_migrations(
    folders: tuple[Path, ...],
) -> dict[tuple[str, str], ColumnType]:
    """Return each column's type as the migrations declare it. `folders` is only the cache key."""
    try:
        with migrated_scratch_database() as scratch:
            return {
                (table, column): declared
                for table in sa.inspect(scratch).get_table_names()
                for column, declared in read_column_types(scratch, table).items()
            }
    except UnsuitableDatabase as error:
        log.warning(
            "The places of BIGINT columns are not checked, because a migration fails on an empty"
            " database. %s",
            error,
        )
        return {}
