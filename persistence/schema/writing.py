"""Writes the source file of a project's next migration."""

import re
from collections.abc import Iterable, Sequence
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any

from alembic.operations import ops
from alembic.script.revision import tuple_rev_as_scalar
from alembic.util import template_to_file
from sqlalchemy import Table

from persistence.columns import metadata
from persistence.columns.custom_types import is_custom, type_in_database
from persistence.config import project
from persistence.engine.database import Database
from persistence.mapping import Mapping
from persistence.schema.comparing import alembic_comparison_options as comparison
from persistence.schema.comparing import compare_with_migrations
from persistence.schema.definitions import Definition, Kind
from persistence.schema.differences import compare_definitions
from persistence.schema.history import (
    MIGRATIONS_FOLDER,
    histories,
    import_all_table_modules,
    project_migration_sources,
)
from persistence.schema.other_schemas import other_schema_error, other_schemas
from persistence.schema.part_planning import PartsPlan
from persistence.schema.parts import PartsByColumn, parts_of_tables
from persistence.schema.planning import plan_upgrade_and_downgrade_lines
from persistence.schema.rendering import (
    MIGRATION_FILE_IMPORTS,
    AlembicOperations,
    create_table_operations,
    flatten_alembic_operations,
    format_comment_lines,
    render_alembic_operations,
    render_item,
)
from persistence.schema.scratch import refusing_connections_of_migrations
from persistence.schema.sqlite_sql import operands_in
from persistence.schema.unwritten import (
    describe_differences,
    describe_enum_changes,
    render_removal,
    with_import_of_steps,
)

__all__ = [
    "NextMigration",
    "SchemaDifferences",
    "comparison",
    "render_item",
    "tables_of",
    "tables_referring_to",
]

_DROP_COLUMN_OR_TABLE_WARNING = (
    "Workers of an older release need the column or table that is dropped here. Stop them first,"
    " or apply this migration one release later."
)

_IMPORT_BY_PREFIX = {
    "op.": "from alembic import op",
    "sa.": "import sqlalchemy as sa",
    "steps.": "from persistence import steps",
}
# A step that stops a migration, at least if there are rows, until a person has edited the file.
_DECISION_PATTERN = re.compile(r"^\s*(?:steps\.stop_|# The next step stops)|convert=None")


class SchemaDifferences:
    """The differences between the program's tables and those that its migrations make.

    Attributes:
        steps: Each difference in words, such as `add column orders.colour`.
        unwritten: The differences that remain after the migration of these steps.
        failure: What was not compared, and why; None if all was.
        decision_count: The number of places at which that migration may stop for a decision.
    """

    def __init__(self, database: Database) -> None:
        with refusing_connections_of_migrations():
            comparison = compare_with_migrations(database)
            _spare_existing_objects(comparison.operations)
            operations = flatten_alembic_operations(comparison.operations)
            self.steps = [_describe_alembic_operation(each) for each in operations]
            parts = PartsPlan(comparison.parts, comparison.operations)
            self.steps += parts.differences
            self._record = parts.record
            self._upgrade, self._downgrade = plan_upgrade_and_downgrade_lines(comparison, parts)
            obstacles = _find_users_of_dropped_columns(comparison.definitions, operations)
            self._upgrade[:0] = [line for each in obstacles for line in render_removal(each)]
            remainder = compare_definitions(database, _source_without_stops(self._upgrade))
        self.decision_count = len(list(filter(_DECISION_PATTERN.search, self._upgrade)))
        self.failure = remainder.failure
        self.unwritten = describe_differences(remainder)
        enum_change = describe_enum_changes(remainder.enums)
        if enum_change and self.steps:  # The other steps may need its types and labels.
            self.steps += [
                f"add labels to the enum type {name}" for name in sorted(remainder.enums.names)
            ]
            self._upgrade = enum_change.lines + self._upgrade
        elif enum_change:
            self.unwritten.insert(0, enum_change)
        if not self.steps:
            self.unwritten = with_import_of_steps(self.unwritten)

    def migration(self, text: str) -> dict[str, str]:
        """Return the path and source code of a migration that makes the schema match the code."""
        migration = NextMigration(text)
        source = migration.source(text, self._upgrade, self._downgrade, self._record)
        # Unused imports are removed later, but the advised lines may need these.
        advice = " ".join(line for each in self.unwritten for line in each.lines)
        code = " ".join(line for line in self._upgrade if not line.startswith("#"))
        for prefix, statement in _IMPORT_BY_PREFIX.items():
            if prefix in advice and prefix not in code:
                source = source.replace(statement, f"{statement}  # noqa: F401", 1)
        return {migration.path: source}


def _spare_existing_objects(operations: ops.UpgradeOps) -> None:
    """Keep the operations from creating a table or an index that only SQLite may lack."""
    singles = flatten_alembic_operations(operations)
    dropped = {each.index_name for each in singles if isinstance(each, ops.DropIndexOp)}
    words = set(re.findall(r"\w+", "\n".join(project_migration_sources())))
    for operation in singles:
        if isinstance(operation, ops.CreateTableOp):
            if (
                operation.schema in other_schemas()
                and {operation.schema, operation.table_name} <= words
            ):
                raise other_schema_error(f"{operation.schema}.{operation.table_name}")
        elif isinstance(operation, ops.CreateIndexOp) and operation.index_name in words - dropped:
            operation.if_not_exists = True


def _find_users_of_dropped_columns(
    parts: Sequence[Definition], operations: list[Any]
) -> list[Definition]:
    """Return the checks, formulas and indexes that name a column which these operations drop."""
    # Beside a new column, it may have been renamed. A rename keeps them all.
    extended = {each.table_name for each in operations if isinstance(each, ops.AddColumnOp)}
    drops = [each for each in operations if isinstance(each, ops.DropColumnOp)]
    drops = [each for each in drops if each.table_name not in extended]
    dropped_indexes = {each.index_name for each in operations if isinstance(each, ops.DropIndexOp)}
    users = []
    for part in parts:
        columns = {each.column_name.lower() for each in drops if each.table_name == part.table.name}
        is_condition = part.kind is Kind.FORMULA or part.text.startswith("CHECK")
        is_left_index = part.kind is Kind.INDEX and part.name not in dropped_indexes
        if (is_condition or is_left_index) and columns & operands_in(part.text):
            users.append(part)
    return users


def _source_without_stops(upgrade: list[str]) -> str:
    """Return the next migration as it runs on empty tables, once its decisions have been made."""
    lines = [line.replace("convert=None", "convert=str") for line in upgrade]
    return NextMigration("").source(
        "Draft", [line for line in lines if not line.startswith("steps.stop_")], []
    )


def _describe_alembic_operation(operation: Any) -> str:
    """Describe one of Alembic's operations in words, such as `add column orders.colour`."""
    words = re.findall(r"[A-Z][a-z]+", type(operation).__name__.removesuffix("Op"))
    attributes = vars(operation)
    column = attributes["column"].name if "column" in attributes else attributes.get("column_name")
    target = attributes.get("index_name") or attributes.get("constraint_name")
    if not target:
        target = ".".join(filter(None, (operation.table_name, column)))
    return f"{' '.join(words).lower()} {target}"


class NextMigration:
    """The name, parent revision and source code of a project's next migration file.

    Args:
        words: The description from which its name is made.
        instead_of_newest: Take the place of the newest migration, instead of following it.

    Attributes:
        name: Its revision id.
        down_revision: The revision that it follows, or several.
        path: Its file, relative to the project's root folder.
    """

    def __init__(self, words: str, *, instead_of_newest: bool = False) -> None:
        history = histories()[-1]
        newest = history.parents_of()
        self.down_revision: Any = tuple_rev_as_scalar(newest)
        self.name = history.next_name(words)
        if instead_of_newest and newest:
            self.down_revision = history.script.get_revision(newest[0]).down_revision
            self.name = history.next_name(words, instead_of=newest[0])
        self.path = str(
            history.folders[0].relative_to(project.project_root_folder()) / f"{self.name}.py"
        )

    def source_creating(self, tables: Sequence[Table]) -> str:
        """Return the source of a migration that creates these tables."""
        create, drop = map(render_alembic_operations, _create_and_drop_table_operations(tables))
        record = {column: parts for column, parts in parts_of_tables(tables).items() if parts}
        return self.source(f"Create the table {tables[0]}", create, drop, record)

    def source_dropping(self, tables: Sequence[Table]) -> str:
        """Return the source of a migration that drops these tables."""
        create, drop = map(render_alembic_operations, _create_and_drop_table_operations(tables))
        record: PartsByColumn = {
            column: set() for column, parts in parts_of_tables(tables).items() if parts
        }
        return self.source(f"Drop the table {tables[0]}", drop, create, record)

    def source(
        self,
        message: str,
        upgrade: list[str],
        downgrade: list[str],
        record: PartsByColumn | None = None,
    ) -> str:
        """Render a migration file from the lines of its functions, and its record of parts."""
        stored_parts = {column: sorted(parts) for column, parts in sorted((record or {}).items())}
        if any(re.search(r"\bdrop_(table|column)\(", line) for line in upgrade):
            upgrade = [*format_comment_lines(_DROP_COLUMN_OR_TABLE_WARNING), *upgrade]
        with NamedTemporaryFile() as draft:
            template_to_file(
                MIGRATIONS_FOLDER / "script.py.mako",
                draft.name,
                "utf-8",
                message=message,
                up_revision=self.name,
                down_revision=self.down_revision,
                branch_labels=None,
                depends_on=None,
                imports="\n".join([MIGRATION_FILE_IMPORTS, *_imports_of_custom_types()]),
                stored_parts=stored_parts,
                upgrades=_function_body(upgrade),
                downgrades=_function_body(downgrade),
            )
            return Path(draft.name).read_text()


def _imports_of_custom_types() -> list[str]:
    """Import the modules of those column types that a migration can name only by their class."""
    types = (column.type for table in metadata.tables.values() for column in table.columns)
    stored = (type_in_database(each, name) for each in types for name in ("postgresql", "sqlite"))
    modules = {type(each).__module__ for each in stored if is_custom(each)}
    return [f"import {module}" for module in sorted(modules)]


def _function_body(lines: list[str]) -> str:
    has_statement = any(not line.startswith("#") for line in lines)
    return "\n    ".join(lines if has_statement else [*lines, "pass"])


def tables_of(mapping: Mapping, files: Iterable[Path]) -> list[Table]:
    """Return an aggregate's table and those that its files define, in dependency order."""
    texts = (path.read_text() for path in files)
    names = {name for text in texts for name in re.findall(r"""\bTable\(\s*["'](\w+)""", text)}
    import_all_table_modules()
    return [t for t in metadata.sorted_tables if t is mapping.table or t.name in names]


def tables_referring_to(tables: Sequence[Table]) -> list[str]:
    """Return the names of the other tables that have a foreign key to one of these."""
    others = (table for table in metadata.sorted_tables if table not in tables)
    return sorted(
        table.name
        for table in others
        if any(key.column.table in tables for key in table.foreign_keys)
    )


def _create_and_drop_table_operations(
    tables: Sequence[Table],
) -> tuple[AlembicOperations, AlembicOperations]:
    drops = [ops.DropTableOp.from_table(table) for table in reversed(tables)]
    return create_table_operations(tables), ops.UpgradeOps(drops)
