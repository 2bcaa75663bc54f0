"""Functions that render column types and Alembic operations as source for a migration file."""

from collections.abc import Callable, Sequence
from functools import partial
from textwrap import wrap
from typing import Any, Literal

import sqlalchemy as sa
from alembic.autogenerate import render_python_code
from alembic.autogenerate.api import AutogenContext
from alembic.autogenerate.render import _repr_type
from alembic.operations import ops
from alembic.runtime.migration import MigrationContext
from sqlalchemy.dialects import postgresql
from sqlalchemy.engine.default import DefaultDialect

from persistence.columns import ExactDecimal
from persistence.columns.custom_types import chooses_type_by_dialect, type_in_database
from persistence.columns.decimals import MAX_DECIMAL_DIGITS, ScaledIntegerDecimalType
from persistence.columns.durations import is_duration
from persistence.engine.row_encoding import unwrap_type_decorators
from persistence.schema.column_types import (
    ColumnType,
    column_type_on_sqlite,
    content_kind_of_text_column,
    exact_number_format_of_type,
)
from persistence.schema.defaults import ConstantDefault
from persistence.schema.sqlite_sql import escape_colons

AlembicOperations = ops.UpgradeOps | ops.DowngradeOps

IF_POSTGRESQL = 'if op.get_context().dialect.name == "postgresql":'
_COMMENT_WIDTH = 92
_POSTGRESQL_TYPES_WITH_INNER_TYPE = (postgresql.ARRAY, postgresql.HSTORE, postgresql.JSON)

# Everything that a migration may use. The imports that it does not use are removed afterwards.
MIGRATION_FILE_IMPORTS = """\
from sqlalchemy.dialects import postgresql, sqlite
from persistence import Duration, ExactDecimal
from persistence import steps"""


class _PortableDialect(DefaultDialect):
    """Writes `true` and `false`, which both databases know, instead of 1 and 0."""

    supports_native_boolean = True


class DialectSpecificColumnDefault(sa.DefaultClause):
    """A column's default whose stored form may depend on the database."""

    def __init__(self, default: ConstantDefault) -> None:
        super().__init__(default.on_sqlite)
        self.source = repr(default.on_postgresql)
        if default.on_sqlite != default.on_postgresql:
            is_sqlite = 'op.get_context().dialect.name == "sqlite"'
            self.source = f"{default.on_sqlite!r} if {is_sqlite} else {self.source}"


def render_item(  # noqa: PLR0911 - one return for each kind of type
    kind: str, item: object, context: AutogenContext
) -> str | Literal[False]:
    """Render a column type or default as migration source that imports no class of the project.

    This is Alembic's hook of the same name: False leaves the item to Alembic.
    """
    if isinstance(item, DialectSpecificColumnDefault):
        return item.source
    # `Interval` decorates a `DateTime`, but is none on PostgreSQL.
    if not isinstance(item, sa.types.TypeEngine) or type(item) is sa.Interval:
        return False
    if chooses_type_by_dialect(item):
        return _render_type_of_each_database(item, context)
    if isinstance(item, _POSTGRESQL_TYPES_WITH_INNER_TYPE):
        return _render_for_postgresql(item, context)
    if is_duration(item):
        context.imports.add("from persistence import Duration")
        return "Duration()"
    stored = unwrap_type_decorators(item)
    if isinstance(stored, sa.Numeric) and exact_number_format_of_type(item):
        digits = stored.precision or 0
        if digits <= MAX_DECIMAL_DIGITS:
            context.imports.add("from persistence import ExactDecimal")
            return repr(ExactDecimal(digits, stored.scale or 0))
    if isinstance(stored, sa.Integer) and isinstance(
        column_type_on_sqlite(stored), ScaledIntegerDecimalType
    ):
        return f"sa.{type(stored).__name__}()"  # A former decimal, as `change_number` declares it.
    return isinstance(item, sa.TypeDecorator) and _repr_type(item.impl_instance, context)


def _render_type_of_each_database(column_type: ColumnType, context: AutogenContext) -> str:
    on_postgresql = _repr_type(type_in_database(column_type, "postgresql"), context)
    on_sqlite = _repr_type(type_in_database(column_type, "sqlite"), context)
    if on_sqlite == on_postgresql:
        return on_postgresql
    return f'{on_postgresql}.with_variant({on_sqlite}, "sqlite")'


def _render_for_postgresql(
    column_type: ColumnType, context: AutogenContext
) -> str | Literal[False]:
    """Render a type as Alembic does only for PostgreSQL. Otherwise its inner type lacks `sa.`."""
    if context.dialect and context.dialect.name == "postgresql":
        return False
    for_postgresql = _make_context("postgresql", render_item)
    source = _repr_type(column_type, for_postgresql)
    context.imports.update(for_postgresql.imports)
    return source


def _make_context(dialect_name: str, render: Callable[..., str | Literal[False]]) -> AutogenContext:
    options = {"sqlalchemy_module_prefix": "sa.", "user_module_prefix": None, "render_item": render}
    return AutogenContext(MigrationContext.configure(dialect_name=dialect_name), opts=options)


def _render_item_with_text_of_type(
    kind: str, item: object, context: AutogenContext
) -> str | Literal[False]:
    """Render a column type or default as migration source, with `TextOf` for text columns."""
    if isinstance(item, sa.DefaultClause) and isinstance(item.arg, sa.FunctionElement):
        return f"sa.text({render_expression(item.arg)})"  # SQLite has no `now()`, for example.
    if isinstance(item, sa.Text) and (item.collation or item._variant_mapping):
        return False  # `TextOf` would drop these, and a text id needs its collation.
    if isinstance(item, sa.types.TypeEngine) and (content := content_kind_of_text_column(item)):
        return f'steps.TextOf("{content}")'
    return render_item(kind, item, context)


def render_column_type(column_type: ColumnType) -> str:
    """Return the Python source code that declares a column type in a migration file."""
    return _repr_type(column_type, _make_context("sqlite", _render_item_with_text_of_type))


def render_alembic_operations(operations: AlembicOperations) -> list[str]:
    """Return the lines of code for Alembic's operations, without indentation."""
    if operations.is_empty():
        return []
    # SQLite can only do these by rebuilding the table, for which Alembic needs a batch.
    rebuilding = ops.AlterColumnOp, ops.AddConstraintOp, ops.DropConstraintOp
    is_batch = any(isinstance(one, rebuilding) for one in flatten_alembic_operations(operations))
    for operation in flatten_alembic_operations(operations):
        if isinstance(operation, ops.CreateIndexOp):
            _keep_spelling_of_sqlite(operation)
    enum_types: list[str] = []
    code = render_python_code(
        operations,
        render_as_batch=is_batch,
        render_item=partial(_render_item_and_note_enum_type, enum_types),
        migration_context=MigrationContext.configure(dialect=_PortableDialect()),
    )
    lines = (line.removeprefix("    ") for line in code.splitlines())
    creations = [f"    op.execute({escape_colons(each)!r})" for each in dict.fromkeys(enum_types)]
    if creations:
        creations.insert(0, IF_POSTGRESQL)
    return creations + [line for line in lines if not line.startswith("# ###")]


def _render_item_and_note_enum_type(
    enum_types: list[str], kind: str, item: object, context: AutogenContext
) -> str | Literal[False]:
    """Render an enum so that its table does not create the type, which another may have done."""
    if not (isinstance(item, sa.Enum) and item.native_enum and item.name) or item._variant_mapping:
        return _render_item_with_text_of_type(kind, item, context)
    schema = f", schema={item.schema!r}" if item.schema else ""
    arguments = f"{', '.join(map(repr, item.enums))}, name={str(item.name)!r}{schema}"
    enum = postgresql.ENUM(*item.enums, name=item.name, schema=item.schema)
    creation = postgresql.CreateEnumType(enum).compile(dialect=_dialect_named("postgresql"))
    enum_types.append(f"DO $do$ BEGIN {creation}; EXCEPTION WHEN duplicate_object THEN END $do$")
    check = ", create_constraint=True" if item.create_constraint else ""
    on_postgresql = f"postgresql.ENUM({arguments}, create_type=False)"
    return f'sa.Enum({arguments}{check}).with_variant({on_postgresql}, "postgresql")'


def create_table_operations(tables: Sequence[sa.Table]) -> ops.UpgradeOps:
    """Return the operations that create these tables with their indexes."""
    steps: list[ops.MigrateOperation] = []
    for table in tables:
        indexes = sorted(table.indexes, key=lambda index: str(index.name))
        steps += [ops.CreateTableOp.from_table(table), *map(ops.CreateIndexOp.from_index, indexes)]
    return ops.UpgradeOps(steps)


def _keep_spelling_of_sqlite(operation: ops.CreateIndexOp) -> None:
    """Spell an index's condition as queries do on SQLite, which would not use it otherwise."""
    condition = operation.kw.get("sqlite_where")
    if isinstance(condition, sa.ColumnElement):
        operation.kw["sqlite_where"] = sa.text(compile_condition(condition, "sqlite"))


def render_expression(expression: sa.ClauseElement) -> str:
    """Return Python code that gives an expression's SQL for the database of the migration."""
    return render_for_each(
        *(compile_condition(expression, name) for name in ("sqlite", "postgresql"))
    )


def render_for_each(on_sqlite: str, on_postgresql: str) -> str:
    """Return Python code that gives the text for the database of the migration."""
    if on_sqlite == on_postgresql:
        return repr(on_sqlite)
    return f'{on_sqlite!r} if op.get_context().dialect.name == "sqlite" else {on_postgresql!r}'


def compile_condition(condition: sa.ClauseElement, dialect_name: str) -> str:
    """Return the SQL of a check's or an index's condition, escaped for `sa.text`."""
    dialect = _dialect_named(dialect_name)
    options = {"include_table": False, "literal_binds": True}
    return escape_colons(str(condition.compile(dialect=dialect, compile_kwargs=options)))


def _dialect_named(name: str) -> sa.Dialect:
    """Return a dialect that does not double percent signs."""
    return MigrationContext.configure(
        dialect_name=name, dialect_opts={"paramstyle": "named"}
    ).dialect


def format_comment_lines(text: str, *code: str) -> list[str]:
    """Wrap text into Python `#` comment lines, followed by commented-out suggested code."""
    lines = [f"# {line}" for line in wrap(text, _COMMENT_WIDTH)]
    return lines + [f"#     {line}" for line in code]


def flatten_alembic_operations(operation: Any) -> list[Any]:
    """Flatten nested containers of Alembic operations into a list of single operations."""
    if isinstance(operation, ops.OpContainer):
        return [single for inner in operation.ops for single in flatten_alembic_operations(inner)]
    return [operation]
