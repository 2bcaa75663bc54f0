"""Makes the tables of tests that no migration makes: not yet, or because they are foreign."""

import logging
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import sqlalchemy as sa

from persistence.columns import metadata
from persistence.config.project import aggregates_module_name_from_env
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase, underlying_error
from persistence.engine.value_checks import is_plain_numeric
from persistence.mapping import Mapping, aggregate_mappings, foreign_mappings, with_parts
from persistence.schema.foreign_tables import used_columns
from persistence.schema.history import all_migrations, is_builtin_migration
from persistence.schema.inspection import missing_tables_and_columns
from persistence.schema.migrating import apply_migrations
from persistence.schema.table_check import created_tables_and_columns

log = logging.getLogger(__name__)

WORLD_DATABASE_ADVICE = (
    "To test in a database that the application has prepared, define the fixture"
    " `world_database_url`. See docs/reference/testing.md."
)


def create_sqlite_file(path: Path) -> None:
    """Write a database with all tables of `metadata`.

    The tables of aggregates are made from their classes. The other tables are taken from the
    migrations if these have all columns, because a migration may also have filled them.
    """
    migrated = _migrated_content(aggregates_module_name_from_env())  # imports further tables
    path.write_bytes(_with_tables(migrated, tuple(metadata.tables.values())))


def create_missing_tables(database: Database, mappings: Iterable[Mapping]) -> None:
    """Add the tables of aggregates that the file lacks, such as those of another `MetaData`."""
    existing = set(sa.inspect(database.engine).get_table_names())
    for own in _tables_of(mappings):
        tables = [own] if own.metadata is metadata else own.metadata.tables.values()
        for table in tables:
            if table.name not in existing:
                _create(database, table)
                existing.add(table.name)


def create_foreign_tables(
    database: Database, mappings: Sequence[Mapping], service_metadata: Iterable[sa.MetaData] = ()
) -> list[str]:
    """Create the tables in the `MetaData` of each foreign table and application service.

    Tables without a mapping are created too, because a handler's own SQL may use them.

    Returns:
        A sentence for each table or other object that was left out, with the cause.

    Raises:
        UnsuitableDatabase: A mapped table cannot be created, or one that it refers to.
    """
    tables = _tables_of_other_programs(mappings, service_metadata)
    causes: dict[object, str] = {}
    for owner in {table.metadata for table in tables}:
        owned = [table for table in tables if table.metadata is owner]
        causes |= _create_what_is_possible(database, owner, owned)
    omissions = {
        subject: f"The test database cannot have {_describe(subject)}: {cause}."
        for subject, cause in causes.items()
    }
    needed = _with_referred_tables([*_tables_of(mappings), *metadata.tables.values()])
    if problems := [omissions[table] for table in needed if table in omissions]:
        raise UnsuitableDatabase(
            f"A table that the component needs is missing. {' '.join(problems)}",
            WORLD_DATABASE_ADVICE,
        )
    return list(omissions.values())


def _create_what_is_possible(
    database: Database, owner: sa.MetaData, tables: list[sa.Table]
) -> dict[object, str]:
    """Do what `owner.create_all` does. Return the cause of each failure, by its subject."""
    causes: dict[object, str] = {}

    def attempt(subject: object, create: Callable[[sa.Connection], object]) -> None:
        try:
            with database.engine.begin() as connection:
                create(connection)
        except Exception as error:  # The application's listeners and types can raise anything.
            causes[subject] = _cause_of(error)

    for name in {table.schema for table in tables if table.schema}:
        statement = sa.schema.CreateSchema(name, if_not_exists=True)
        attempt(f"the schema {name}", partial(sa.Connection.execute, statement=statement))
    attempt(owner, partial(owner.create_all, tables=tables))
    if causes.pop(owner, None) is None:
        return causes

    # Repeat its steps one by one, so that a failure leaves out only its own subject.
    for listener in owner.dispatch.before_create:
        attempt(listener, partial(listener, owner, tables=tables, checkfirst=True))
    for sequence in owner._sequences.values():
        attempt(f"the sequence {sequence.name}", sequence.create)
    for table in tables:
        # Tables that refer to each other can only be created together.
        group = [each for each in _with_referred_tables([table]) if each in tables]
        # A new `MetaData` does not call the owner's listeners again.
        attempt(table, partial(sa.MetaData().create_all, tables=group))
    for listener in owner.dispatch.after_create:
        attempt(listener, partial(listener, owner, tables=tables, checkfirst=True))
    return causes


def _with_referred_tables(tables: Iterable[sa.Table]) -> list[sa.Table]:
    """Return the tables, followed by all that their foreign keys lead to."""
    found = list(tables)
    for table in found:
        for key in table.foreign_keys:
            with suppress(sa.exc.NoReferenceError):  # Creating the table reports it.
                if key.column.table not in found:
                    found.append(key.column.table)
    return found


def _describe(subject: object) -> str:
    if isinstance(subject, sa.Table):
        return f"the table {subject.fullname}"
    if callable(subject):
        return "what a listener of the application's MetaData creates"
    return str(subject)


def _cause_of(error: Exception) -> str:
    cause = underlying_error(error)
    first_line, _, _ = str(cause).strip().partition("\n")
    return f"{type(cause).__name__}: {first_line}"


def why_sqlite_is_unfit(
    mappings: Sequence[Mapping], service_metadata: Iterable[sa.MetaData] = ()
) -> str | None:
    """Return why SQLite cannot hold the tables of `create_foreign_tables`, or None if it can."""
    columns = {each.table: tuple(used_columns(each)) for each in foreign_mappings(mappings)}
    for table in _tables_of_other_programs(mappings, service_metadata):
        is_aggregate = any(mapping.table is table for mapping in mappings)
        if reason := _why_sqlite_cannot_hold(table, columns.get(table, ()), is_aggregate):
            return f"SQLite cannot hold the table {table.fullname}: {reason}."
    return None


def _tables_of_other_programs(
    mappings: Iterable[Mapping], service_metadata: Iterable[sa.MetaData]
) -> list[sa.Table]:
    owners = {mapping.table.metadata for mapping in foreign_mappings(mappings)}
    owners.update(service_metadata)
    if not owners:
        return []
    # A project may also create a table outside `metadata` by a migration of its own.
    migrated = created_by_migrations(aggregates_module_name_from_env()) - metadata.tables.keys()
    tables = (table for owner in owners for table in owner.tables.values())
    return [table for table in tables if table.fullname not in migrated]


@cache
def created_by_migrations(project: str | None) -> frozenset[str]:
    """Return the names of the tables and columns that a project's migrations create."""
    own = (each for each in all_migrations() if not is_builtin_migration(each.revision))
    return frozenset(created_tables_and_columns(own))


@cache
def _why_sqlite_cannot_hold(
    table: sa.Table, mapped: tuple[sa.Column[Any], ...], is_aggregate: bool
) -> str | None:
    if table.schema or table.name in metadata.tables:
        return "it needs a schema"
    if any(is_plain_numeric(column.type) for column in table.columns):
        return "it would round a Numeric column"
    if any(isinstance(column.type, sa.DateTime) and column.type.timezone for column in mapped):
        return "it would drop a time zone"
    engine = sa.create_engine("sqlite://", poolclass=sa.NullPool)
    try:
        with engine.connect() as connection:
            table.create(connection)
            # This finds a default that calls a function of PostgreSQL.
            name = engine.dialect.identifier_preparer.format_table(table)
            connection.exec_driver_sql(f"EXPLAIN INSERT INTO {name} DEFAULT VALUES")
    except Exception as error:  # The application's listeners and types can raise anything.
        return _cause_of(error)
    key = table.autoincrement_column
    if key is not None and not is_aggregate and key.type.compile(engine.dialect) != "INTEGER":
        return f"it does not number a key of the type {key.type}"
    return None


def turn_off_fsync(database: Database) -> None:
    """Let the commits of a test's SQLite database return without waiting for the disk."""

    def configure(connection: Any, _record: object) -> None:
        connection.execute("PRAGMA synchronous = OFF")

    for engine in (database.engine, database.plain_engine):
        sa.event.listen(engine, "connect", configure)


def _tables_of(mappings: Iterable[Mapping]) -> Iterator[sa.Table]:
    return (mapping.table for mapping in with_parts(mappings))


@cache
def _migrated_content(project: str | None) -> bytes:
    """Apply the migrations as far as they work. The other runs of a test report the rest."""
    with TemporaryDirectory() as folder:
        path = Path(folder, "migrated.db")
        path.touch()
        with Database(f"sqlite:///{path}") as database:
            try:
                apply_migrations(database)
            except Exception as error:  # A project's migration can raise anything.
                log.warning("Not all migrations of %s were applied: %s", project, error)
        return path.read_bytes()


@cache
def _with_tables(content: bytes, tables: tuple[sa.Table, ...]) -> bytes:
    of_aggregates = set(_tables_of(aggregate_mappings().values()))
    with TemporaryDirectory() as folder:
        path = Path(folder, "template.db")
        path.write_bytes(content)
        with Database(f"sqlite:///{path}", deadline=None) as database:
            for table in tables:
                if table in of_aggregates or _is_incomplete(database, table):
                    _create(database, table)
        return path.read_bytes()


def _is_incomplete(database: Database, table: sa.Table) -> bool:
    with database.engine.connect() as connection:
        return bool(missing_tables_and_columns(connection, [table]))


def _create(database: Database, table: sa.Table) -> None:
    """Create or replace a table. If it needs PostgreSQL, create only its columns and keys."""
    if table.schema:  # Without its schema, it could take the place of another table.
        log.warning("SQLite has no schemas, so it does not get %s.", table.fullname)
        return
    try:
        _replace_table(database, table)
    except sa.exc.SQLAlchemyError as error:
        log.warning("SQLite gets only the columns and the keys of %s: %s", table.name, error)
        _replace_table(database, _portable_copy(table, database.engine.dialect))


def _replace_table(database: Database, table: sa.Table) -> None:
    with database.engine.begin() as connection:
        table.drop(connection, checkfirst=True)
        table.create(connection)


def _portable_copy(table: sa.Table, dialect: sa.Dialect) -> sa.Table:
    columns = [
        sa.Column(column.name, _portable_type(column, dialect), primary_key=column.primary_key)
        for column in table.columns
    ]
    unique_keys = [sa.UniqueConstraint(*names) for names in _unique_column_names(table)]
    return sa.Table(table.name, sa.MetaData(), *columns, *unique_keys)


def _unique_column_names(table: sa.Table) -> Iterator[list[str]]:
    """Yield the unique keys, except for indexes on expressions or on a part of the rows."""
    for constraint in table.constraints:
        if isinstance(constraint, sa.UniqueConstraint):
            yield [column.name for column in constraint.columns]
    for index in table.indexes:
        has_only_columns = all(isinstance(part, sa.Column) for part in index.expressions)
        is_partial = index.dialect_options["postgresql"]["where"] is not None
        if index.unique and has_only_columns and not is_partial:
            yield [column.name for column in index.columns]


def _portable_type(column: sa.Column[Any], dialect: sa.Dialect) -> sa.types.TypeEngine[Any]:
    try:
        column.type.compile(dialect)
    except sa.exc.CompileError:
        return sa.Text()
    return column.type
