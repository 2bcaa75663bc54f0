"""Finds the parts of tables in which the migrations differ from the classes.

The tables are built twice in one scratch database: by the migrations, and then by `create_all`.
The database prints both, and the prints are compared.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import sqlalchemy as sa
from alembic.operations import Operations
from alembic.runtime.migration import MigrationContext

from persistence.columns import metadata
from persistence.config.masking import mask_secrets
from persistence.engine.database import Database
from persistence.schema.defaults import default_factory_of_column
from persistence.schema.definitions import Definition, Kind, read_definitions
from persistence.schema.enum_types import EnumChanges, adapt_enum_types
from persistence.schema.history import project_migration_sources
from persistence.schema.rendering import create_table_operations, render_alembic_operations
from persistence.schema.scratch import migrated_scratch_database
from persistence.schema.scratch_server import migrated_server_database
from persistence.schema.table_rebuilds import RebuildKeeper
from persistence.table_derivation import DERIVED_COLUMN
from persistence.tables import WORKER_TABLES

# Finds the features of PostgreSQL in a migration's source. It passes over column types, which are
# compared as declared, and over a value for each database, as a generated default has.
_POSTGRESQL_PATTERN = re.compile(
    r"""
    \b(postgresql_\w+|deferrable|match)=
    | \b(ExcludeConstraint|Identity|Sequence|ENUM|DOMAIN)\( | \bEnum\((?![^)]*native_enum=False)
    | \bdialect\b(?!\.name\ ==\ "sqlite"\s+else) | \.engine\b | get_bind\(\)\.name\b
    """,
    re.VERBOSE,
)


class Difference(NamedTuple):
    """A part as the classes declare it, and as the migrations make it. One may be missing."""

    new: Definition | None
    old: Definition | None

    @property
    def part(self) -> Definition:
        part = self.new or self.old
        assert part is not None
        return part


@dataclass
class Comparison:
    """The differences that remain after the next migration.

    Attributes:
        differences: Those in the parts of tables.
        enums: Those in the enum types.
        failure: Why the comparison is incomplete, if it is.
    """

    differences: list[Difference] = field(default_factory=list)
    enums: EnumChanges = field(default_factory=EnumChanges)
    failure: str | None = None


def compare_definitions(database: Database, draft: str) -> Comparison:
    """Compare on SQLite, and on the server of this database if the project needs PostgreSQL.

    Args:
        database: It is not changed.
        draft: The source of the next migration.
    """
    tables = [table for table in metadata.tables.values() if table not in WORKER_TABLES]
    on_sqlite = _try(_compare_on_sqlite, tables, draft)
    if not on_sqlite.failure and not _needs_postgresql(tables):
        return on_sqlite
    if database.is_postgresql:
        on_server = _try(_compare_on_postgresql, tables, draft, database)
    else:
        on_server = Comparison(failure="DATABASE_URL does not name a PostgreSQL server")
    if on_server.failure and on_sqlite.failure:
        return Comparison(
            failure=(
                "Constraints, indexes, defaults, formulas, collations and enum types were not"
                f" compared. On SQLite: {on_sqlite.failure}. On PostgreSQL: {on_server.failure}."
            )
        )
    if on_server.failure:
        return Comparison(
            on_sqlite.differences,
            failure=(
                "What only PostgreSQL has was not compared, such as the labels of enum types and"
                f" `postgresql_where`: {on_server.failure}."
            ),
        )
    named = {each.part.place for each in on_server.differences}
    further = [each for each in on_sqlite.differences if each.part.place not in named]
    return Comparison(
        on_server.differences + list(filter(_is_own_of_sqlite, further)), on_server.enums
    )


def _try[**P](
    compare: Callable[P, Comparison], *arguments: P.args, **options: P.kwargs
) -> Comparison:
    try:
        return compare(*arguments, **options)
    except Exception as error:  # The project's tables and migrations can raise anything.
        cause = getattr(error, "problem", None) or getattr(error, "orig", None) or error
        first_line, _, _ = str(cause).strip().partition("\n")
        return Comparison(failure=mask_secrets(first_line).rstrip(".") or type(error).__name__)


def _needs_postgresql(tables: list[sa.Table]) -> bool:
    """Tell whether the tables have, or have had, a part that SQLite may not show."""
    parts: list[Any] = [each for table in tables for each in (*table.indexes, *table.constraints)]
    if any(part._ddl_if for part in parts) or any(map(_has_ddl_listener, tables)):
        return True
    sources = [
        *project_migration_sources(),
        *render_alembic_operations(create_table_operations(tables)),
    ]
    return any(map(_POSTGRESQL_PATTERN.search, sources))


def _has_ddl_listener(table: sa.Table) -> bool:
    return any(isinstance(listener, sa.DDL) for listener in table.dispatch.after_create)


def _is_own_of_sqlite(difference: Difference) -> bool:
    """Tell whether the classes declare this part differently for SQLite."""
    kind, table, name, _ = difference.part
    if kind is Kind.INDEX:
        return any(each.name == name and "sqlite_where" in each.kwargs for each in table.indexes)
    return kind is Kind.COLLATION


def _compare_on_sqlite(tables: list[sa.Table], draft: str) -> Comparison:
    with migrated_scratch_database() as scratch:
        _apply_draft(scratch, draft)
        made = read_definitions(scratch, tables)
        declared = _create_anew(scratch, tables)
        portable = _create_in_portable_spelling(scratch, tables)
    differences = _compare(declared, made)
    return Comparison([each for each in differences if not (each.new and each.old in portable)])


def _create_in_portable_spelling(
    scratch: sa.Connection, tables: list[sa.Table]
) -> list[Definition]:
    """Build the tables with conditions as a generated migration spells them for both databases.

    It says `NOT paid`, where `create_all` says `paid = 0`, and SQLite keeps each spelling.
    """
    scratch.dialect.supports_native_boolean = True
    return _create_anew(scratch, tables)


def _compare_on_postgresql(tables: list[sa.Table], draft: str, database: Database) -> Comparison:
    with migrated_server_database(database) as scratch:
        enums = adapt_enum_types(scratch, tables)
        _apply_draft(scratch, draft)
        made = read_definitions(scratch, tables)
        declared = _create_anew(scratch, tables)
    return Comparison(list(_compare(declared, made)), enums)


def _apply_draft(scratch: sa.Connection, draft: str) -> None:
    keeper = RebuildKeeper(scratch, is_new=True)
    with Operations.context(MigrationContext.configure(scratch)), keeper.watching():
        exec(f"{draft}\nupgrade()", {})  # noqa: S102 - we have just written it
        keeper.finish()


def _create_anew(scratch: sa.Connection, tables: list[sa.Table]) -> list[Definition]:
    cascade = " CASCADE" if scratch.dialect.name == "postgresql" else ""
    for table in tables:
        name = scratch.dialect.identifier_preparer.format_table(table)
        scratch.exec_driver_sql(f"DROP TABLE IF EXISTS {name}{cascade}")
    metadata.create_all(scratch, tables)
    return read_definitions(scratch, tables)


def _compare(declared: list[Definition], made: list[Definition]) -> Iterator[Difference]:
    counterparts: dict[Definition, Definition] = {}
    remaining = list(made)
    for is_match in (_has_same_name, _has_name_without_prefix, _is_same_constraint):
        for new in declared:
            alike = (each for each in remaining if (each.kind, each.table) == (new.kind, new.table))
            old = next((each for each in alike if is_match(new, each)), None)
            if old and new not in counterparts:
                counterparts[new] = old
                remaining.remove(old)
    for new in declared:
        old = counterparts.get(new)
        if old is None or old.text != new.text:
            yield Difference(new, old)
    yield from (Difference(None, old) for old in remaining if not _fills_old_rows(old))


def _has_same_name(new: Definition, old: Definition) -> bool:
    return new.name is not None and new.name == old.name


def _has_name_without_prefix(new: Definition, old: Definition) -> bool:
    """Tell whether a migration has named a check without the naming convention."""
    return new.name == f"ck_{new.table.name}_{old.name}"


def _is_same_constraint(new: Definition, old: Definition) -> bool:
    """Tell whether only the names differ, as after a table or a column was renamed."""
    if new.kind not in (Kind.CONSTRAINT, Kind.INDEX):
        return False
    if all(str(each.name).startswith(f"ck_{new.table.name}_") for each in (new, old)):
        return False  # The project has chosen another name.
    return new.text == old.text or (new.is_primary_key and old.is_primary_key)


def _fills_old_rows(made: Definition) -> bool:
    """Tell whether a part is a default that a generated migration may have given a new field."""
    column = made.table.c.get(str(made.name))
    if made.kind is not Kind.DEFAULT or column is None:
        return False
    is_expected = column.server_default is not None or DERIVED_COLUMN in column.info
    return is_expected or default_factory_of_column(column) is not None
