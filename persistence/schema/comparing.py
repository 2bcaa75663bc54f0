"""The comparison of the program's tables with those that its migrations make."""

import warnings
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from itertools import groupby
from typing import Any

import sqlalchemy as sa
from alembic.autogenerate import produce_migrations
from alembic.operations import ops
from alembic.runtime.migration import MigrationContext

from persistence.columns import metadata
from persistence.columns.decimals import ScaledIntegerDecimalType
from persistence.config import project
from persistence.config.environment import read_database_schema
from persistence.engine.database import Database
from persistence.engine.errors import MigrationMissing, UnsuitableDatabase, translate_driver_errors
from persistence.engine.own_schema import foreign_metadata, hide_other_schemas
from persistence.schema.column_types import (
    ColumnType,
    column_type_on_sqlite,
    column_types_differ,
    exact_number_format_of_type,
)
from persistence.schema.definitions import Definition, read_definitions
from persistence.schema.history import histories, import_all_table_modules
from persistence.schema.migrating import check_migrations_applied
from persistence.schema.other_schemas import other_schemas
from persistence.schema.parts import PartsComparison
from persistence.schema.rendering import flatten_alembic_operations, render_item
from persistence.schema.sample_table import SAMPLE_TABLE_NAME
from persistence.schema.scratch import migrated_scratch_database, read_column_types
from persistence.schema.table_check import check_tables_and_columns_exist

# No code uses these columns, but 0.9 does not start without them. The next release can drop them.
_RETIRED_COLUMNS = {("retries", "sends")}


@dataclass(frozen=True)
class SchemaComparison:
    """How the program's tables differ from those of the migrations.

    Attributes:
        operations: Alembic's operations that would remove the differences.
        unused_tables: The column names of each table that the program no longer has. No operation
            drops it, so the table of an aggregate stays if only its entry is deleted.
        parts: How the parts of value objects differ from the migrations' record.
        definitions: The parts of the tables on SQLite, if the migrations run there.
    """

    operations: ops.UpgradeOps
    unused_tables: dict[str, set[str]]
    parts: PartsComparison
    definitions: Sequence[Definition] = ()


def compare_with_migrations(database: Database) -> SchemaComparison:
    """Compare the tables in the code with those that the migrations create in a scratch database.

    Args:
        database: Used instead if it is a PostgreSQL database and a migration only runs there.

    Raises:
        UnsuitableDatabase: The migrations cannot be applied.
    """
    import_all_table_modules()
    try:
        with migrated_scratch_database() as scratch:
            comparison = _compare_tables_with_database(scratch)
            _add_expression_index_operations(comparison.operations, scratch)
            return replace(
                comparison, definitions=read_definitions(scratch, histories()[-1].tables)
            )
    except UnsuitableDatabase as error:
        if not database.is_postgresql:
            raise
        _require_migrated_database(database, error)
    with translate_driver_errors(), database.engine.connect() as connection:
        hide_other_schemas(connection)
        return _compare_tables_with_database(connection)


def _require_migrated_database(database: Database, failure_on_sqlite: UnsuitableDatabase) -> None:
    try:
        is_current = check_migrations_applied(database)
    except UnsuitableDatabase as error:
        raise UnsuitableDatabase(
            f"{error} On an empty SQLite database: {failure_on_sqlite}"
        ) from error
    if not is_current:
        raise UnsuitableDatabase(
            "The database has migrations of a later release, with which nothing is compared.",
            "Let DATABASE_URL name another one.",
        )
    with suppress(MigrationMissing):  # That is the reason for a new migration.
        check_tables_and_columns_exist(database)


def _compare_tables_with_database(connection: sa.Connection) -> SchemaComparison:
    options = alembic_comparison_options() | {"compare_type": _has_declared_column_type_changed}
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", ".*expression-based index")  # They are compared below.
        draft = produce_migrations(MigrationContext.configure(connection, opts=options), metadata)
    ignore_changed_server_defaults(draft.upgrade_ops_list[0])
    _sort_alembic_operations(draft.upgrade_ops_list[0])
    unused = set(sa.inspect(connection).get_table_names()) - set(metadata.tables)
    if project.migrations_folder():
        unused.discard(SAMPLE_TABLE_NAME)  # A project's database may have it unused.
    columns = {table: set(read_column_types(connection, table)) for table in sorted(unused)}
    return SchemaComparison(draft.upgrade_ops_list[0], columns, PartsComparison(connection))


def ignore_changed_server_defaults(operations: ops.OpContainer) -> None:
    """Remove the changes of server defaults, and the operations that have no other change.

    We do not ask Alembic to compare them. Older versions, such as 1.16, still compare an
    `Identity`, and always find it missing on SQLite, which has none.
    """
    for operation in list(operations.ops):
        if isinstance(operation, ops.OpContainer):
            ignore_changed_server_defaults(operation)
            if operation.is_empty():
                operations.ops.remove(operation)
        elif isinstance(operation, ops.AlterColumnOp):
            operation.modify_server_default = False  # Alembic's value for "unchanged"
            if not operation.has_changes():
                operations.ops.remove(operation)


def _sort_alembic_operations(operations: ops.UpgradeOps) -> None:
    """Sort the operations that Alembic takes from sets, whose order differs from run to run."""
    for table_operations in operations.ops:
        if isinstance(table_operations, ops.ModifyTableOps):
            runs = (list(run) for _, run in groupby(table_operations.ops, type))
            table_operations.ops = [
                one for run in runs for one in sorted(run, key=_alembic_operation_sort_key)
            ]


def _alembic_operation_sort_key(operation: ops.MigrateOperation) -> str:
    if isinstance(operation, ops.DropColumnOp):
        return operation.column_name
    return str(getattr(operation, "constraint_name", ""))  # Other operations keep their order.


def _add_expression_index_operations(operations: ops.UpgradeOps, scratch: sa.Connection) -> None:
    """Append a CREATE INDEX operation for each new expression index, which Alembic overlooks."""
    known = set(scratch.scalars(sa.text("SELECT name FROM sqlite_master WHERE type = 'index'")))
    known |= {
        one.index_name
        for one in flatten_alembic_operations(operations)
        if isinstance(one, ops.CreateIndexOp)
    }
    for table in histories()[-1].tables:
        for index in sorted(table.indexes, key=lambda index: str(index.name)):
            has_expression = any(not isinstance(part, sa.Column) for part in index.expressions)
            if has_expression and index.name not in known:
                operations.ops.append(ops.CreateIndexOp.from_index(index))


def alembic_comparison_options() -> dict[str, Any]:
    """Return the options by which Alembic compares a database with the project's own tables."""
    tables = histories()[-1].tables
    names = {table.name for table in tables}
    schemas = other_schemas()
    places = {(table.schema if table.schema in schemas else None, table.name) for table in tables}
    return {
        "target_metadata": metadata,
        "render_item": render_item,
        "compare_type": _compare_sqlite_decimal_places,
        "include_schemas": bool(schemas),
        "include_name": partial(_is_reflected, places),
        "include_object": partial(_is_compared, names),
    }


def _is_reflected(
    places: set[tuple[str | None, str]], name: str | None, kind: str, parents: dict[str, Any]
) -> bool:
    """Tell whether to read an object, given the schema and the name of each table."""
    if kind == "schema":
        return name is None or any(name == schema for schema, _ in places)
    if kind == "column":
        return (parents["table_name"], name) not in _RETIRED_COLUMNS
    return kind != "table" or (parents["schema_name"], name) in places


def _is_compared(tables: set[str], item: Any, name: str | None, kind: str, *_: object) -> bool:
    if kind == "foreign_key_constraint" and read_database_schema():
        # A migration must qualify a foreign table, and SQLite then leaves the key out.
        referred = item.referred_table
        return referred.schema is None and referred.metadata not in foreign_metadata
    return kind != "table" or name in tables


def _has_declared_column_type_changed(
    context: MigrationContext,
    old_column: object,
    new_column: object,
    old: ColumnType,
    new: ColumnType,
) -> bool:
    # The scratch database records the declared type of each column, except for a key that SQLite
    # numbers, such as a `SerialKey`. That one is read back as its variant for SQLite.
    is_numbered_key = context.dialect.name == "sqlite" and type(old) is sa.INTEGER
    if is_numbered_key and type(column_type_on_sqlite(new)) is sa.Integer:
        return False
    return column_types_differ(old, new)


def _compare_sqlite_decimal_places(
    context: MigrationContext, old_column: object, new_column: object, old: Any, new: ColumnType
) -> bool | None:
    """Tell Alembic whether a SQLite column's decimal places changed; None lets Alembic decide."""
    wanted = exact_number_format_of_type(new)
    if context.dialect.name != "sqlite" or wanted is None or not isinstance(old, sa.BigInteger):
        return None
    return isinstance(old, ScaledIntegerDecimalType) and old.places != wanted.places
