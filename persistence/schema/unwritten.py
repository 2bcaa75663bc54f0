"""Names the differences for which `new migration` writes no step, and the lines that remove them.

Two spellings may mean the same, and a constraint may be made by hand. So this is advice for a
person.
"""

from dataclasses import dataclass, field, replace
from typing import Any

import sqlalchemy as sa
from alembic.operations import ops
from sqlalchemy.schema import conv

from persistence.schema.definitions import Definition, Kind
from persistence.schema.differences import Comparison, Difference
from persistence.schema.enum_types import EnumChanges, Labels
from persistence.schema.rendering import (
    IF_POSTGRESQL,
    render_alembic_operations,
    render_column_type,
    render_expression,
    render_for_each,
)
from persistence.schema.sqlite_sql import escape_colons
from persistence.table_derivation import VERSION_CHECK_NAME

_SQLITE: Any = sa.create_engine("sqlite://", paramstyle="named").dialect
_POSTGRESQL: Any = sa.create_engine("postgresql+psycopg://", paramstyle="named").dialect
_CHOICE_ADVICE = "A column with the type `Choice` needs no migration for its members."


@dataclass(frozen=True)
class Unwritten:
    """A difference for which `new migration` writes no step.

    Attributes:
        sentence: What differs.
        lines: The code for a migration's `upgrade` that removes it, if there is any.
        needs_migration: The program may fail or store wrong rows until it is removed.
    """

    sentence: str
    lines: list[str] = field(default_factory=list)
    needs_migration: bool = False


def describe_differences(comparison: Comparison) -> list[Unwritten]:
    """Describe the differences, in an order in which their lines can run."""
    differences = sorted(comparison.differences, key=_position)
    surplus = [_describe_surplus(*each) for each in comparison.enums.surplus.items()]
    return [*map(_describe, differences), *surplus]


def describe_enum_changes(changes: EnumChanges) -> Unwritten | None:
    """Describe the enum types and labels that the migrations lack. Its lines must run first."""
    if not changes.names:
        return None
    lines = [IF_POSTGRESQL, *(f"    {_render_execution(each)}" for each in changes.creations)]
    if changes.additions:
        lines.append("    with op.get_context().autocommit_block():")
        lines += [f"        {_render_execution(each)}" for each in changes.additions]
    types = ", ".join(sorted(changes.names))
    sentence = f"The migrations lack labels of the enum type {types}. {_CHOICE_ADVICE}"
    return Unwritten(sentence, lines, needs_migration=True)


def with_import_of_steps(differences: list[Unwritten]) -> list[Unwritten]:
    """Add the import that an empty migration lacks, before the first line that needs it."""
    for index, each in enumerate(differences):
        if any("steps." in line for line in each.lines):
            completed = replace(each, lines=["from persistence import steps", *each.lines])
            return [*differences[:index], completed, *differences[index + 1 :]]
    return differences


def render_removal(part: Definition) -> list[str]:
    """Return the lines that remove a part which keeps a column from being dropped."""
    lines = _RENDERERS[part.kind](Difference(None, part))
    if part.kind is Kind.FORMULA or not lines:
        return lines
    # PostgreSQL drops a check or an index with its column.
    return ['if op.get_context().dialect.name == "sqlite":', *(f"    {line}" for line in lines)]


def _position(difference: Difference) -> tuple[Any, ...]:
    """Sort removals first: a column cannot get a formula while it has a default, for example."""
    kind, table, name, _ = difference.part
    return difference.new is not None, list(Kind).index(kind), table.name, name or ""


def _describe(difference: Difference) -> Unwritten:
    new, old = difference
    title = _title(difference.part)
    lines = _RENDERERS[difference.part.kind](difference)
    if new is None:
        # The program reads and writes such a column in another way than the database does.
        is_wrong = difference.part.kind in (Kind.FORMULA, Kind.COLLATION)
        sentence = f"The migrations make {title}, which no table declares: {difference.part.text}."
        return Unwritten(sentence, lines, needs_migration=is_wrong)
    sentence = f"The migrations seem to lack {title}."
    if new.kind is Kind.FORMULA:
        sentence += " These lines replace all values of the column."
    if old:
        sentence = f"The migrations seem to define {title} differently: {old.text}."
    # The project has not asked for the check of a derived table, and works without it.
    is_ours = str(new.name).endswith(VERSION_CHECK_NAME)
    return Unwritten(sentence, lines, needs_migration=not is_ours)


def _describe_surplus(name: str, labels: Labels) -> Unwritten:
    return Unwritten(
        f"In the migrations, the enum type {name} has the labels {', '.join(labels.made)}, and not"
        f" {', '.join(labels.declared)}. {_CHOICE_ADVICE}",
        [f"steps.set_enum_labels({name!r}, {labels.declared!r})"],
    )


def _title(part: Definition) -> str:
    if part.kind in (Kind.CONSTRAINT, Kind.INDEX):
        return f"the {part.kind} {part.name or part.text} of {part.table}"
    return f"the {part.kind} of {part.table}.{part.name}"


def _render_formula(difference: Difference) -> list[str]:
    column = _column_of(difference.part)
    if column is None or column.table.schema:
        return []
    formula = "None"
    if difference.new and (computed := column.computed):
        storage = "" if computed.persisted is None else f", persisted={computed.persisted}"
        formula = f"sa.Computed({render_expression(computed.sqltext)}{storage})"
    return [f"steps.set_formula({column.table.name!r}, {str(column.name)!r}, {formula})"]


def _render_collation(difference: Difference) -> list[str]:
    column = _column_of(difference.part)
    if column is None:
        return []
    call = f"alter_column({str(column.name)!r}, type_={render_column_type(column.type)})"
    return _render_batch(column.table, call)


def _render_default(difference: Difference) -> list[str]:
    column = _column_of(difference.part)
    if column is None or any(each and each.text.startswith("IDENTITY") for each in difference):
        return []
    default = "None"
    if difference.new:
        compilers = (each.ddl_compiler(each, None) for each in (_SQLITE, _POSTGRESQL))
        texts = (escape_colons(each.get_column_default_string(column)) for each in compilers)
        default = f"sa.text({render_for_each(*texts)})"
    call = f"alter_column({str(column.name)!r}, server_default={default})"
    return _render_batch(column.table, call)


def _render_constraint(difference: Difference) -> list[str]:
    new, old = difference
    part = difference.part
    declared = new and _find_declared(new)
    if (new and declared is None) or (old and not old.name):
        return []
    if not (part.is_primary_key or part.text.startswith("CHECK")):
        # Alembic has compared all that SQLite knows of it.
        return _render_constraint_for_postgresql(declared, old)
    calls = []
    if old:
        namesake = declared if old.name == part.name else None
        calls.append(f"drop_constraint({_render_name(namesake, old)})")
    name = _render_name(declared, part)
    if isinstance(declared, sa.CheckConstraint):
        calls.append(f"create_check_constraint({name}, {render_expression(declared.sqltext)})")
    elif isinstance(declared, sa.PrimaryKeyConstraint):
        calls.append(f"create_primary_key({name}, {[str(each.name) for each in declared]!r})")
    return _render_batch(part.table, *calls)


def _render_constraint_for_postgresql(declared: Any, old: Definition | None) -> list[str]:
    statements = []
    if old:
        preparer = _POSTGRESQL.identifier_preparer
        table = preparer.format_table(old.table)
        name = preparer.quote(old.name)
        statements.append(f"ALTER TABLE {table} DROP CONSTRAINT {name}")
    if declared is not None:
        statements.append(str(sa.schema.AddConstraint(declared).compile(dialect=_POSTGRESQL)))
    return [IF_POSTGRESQL, *(f"    {_render_execution(each)}" for each in statements)]


def _render_index(difference: Difference) -> list[str]:
    declared = difference.new and _find_declared(difference.new)
    if difference.new and declared is None:
        return []
    # The other database may have the index, though this one lacks it.
    name = _render_name(declared, difference.part)
    drop = f"op.drop_index({name}{_render_schema(difference.part.table)}, if_exists=True)"
    if not isinstance(declared, sa.Index):
        return [drop]
    create = ops.UpgradeOps([ops.CreateIndexOp.from_index(declared)])
    return [drop, *render_alembic_operations(create)]


_RENDERERS = {
    Kind.FORMULA: _render_formula,
    Kind.COLLATION: _render_collation,
    Kind.DEFAULT: _render_default,
    Kind.CONSTRAINT: _render_constraint,
    Kind.INDEX: _render_index,
}


def _column_of(part: Definition) -> sa.Column[Any] | None:
    return next((column for column in part.table.columns if column.name == part.name), None)


def _find_declared(part: Definition) -> Any:
    """Return the constraint or index behind a definition. One that a listener creates has none."""
    table = part.table
    if part.is_primary_key:
        return table.primary_key
    items: list[Any] = [*table.indexes] if part.kind is Kind.INDEX else [*table.constraints]
    items += [each for column in table.columns for each in column.constraints]
    for item in items:
        # Only PostgreSQL shortens a long name.
        preparers = (each.identifier_preparer for each in (_SQLITE, _POSTGRESQL))
        names = (
            [each.format_constraint(item, _alembic_quote=False) for each in preparers]
            if item.name
            else []
        )
        if part.name in names:
            return item
    return None


def _render_name(declared: Any, part: Definition) -> str:
    """Render a name whole. `op.f` keeps the naming convention from adding to it."""
    name = declared.name if declared is not None and isinstance(declared.name, conv) else part.name
    return f"op.f({str(name)!r})"


def _render_batch(table: sa.Table, *calls: str) -> list[str]:
    opening = f"with op.batch_alter_table({table.name!r}{_render_schema(table)}) as batch_op:"
    return [opening, *(f"    batch_op.{call}" for call in calls)]


def _render_schema(table: sa.Table) -> str:
    return f", schema={table.schema!r}" if table.schema else ""


def _render_execution(statement: str) -> str:
    return f"op.execute({escape_colons(statement)!r})"
