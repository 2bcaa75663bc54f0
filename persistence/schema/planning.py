"""Generates the code of a new migration: Alembic's operations, and steps that preserve data."""

from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from alembic.operations import ops

from persistence.columns.custom_types import chooses_type_by_dialect, is_custom
from persistence.mapping import aggregate_mappings
from persistence.schema.column_types import (
    ColumnType,
    column_types_differ,
    exact_number_format_of_type,
    number_format,
)
from persistence.schema.comparing import SchemaComparison
from persistence.schema.defaults import (
    ComputedDefault,
    ConstantDefault,
    ConvertedDefault,
    default_for_old_rows,
    is_stored_unchanged,
)
from persistence.schema.other_schemas import other_schema_error
from persistence.schema.part_planning import PartsPlan
from persistence.schema.rendering import (
    DialectSpecificColumnDefault,
    flatten_alembic_operations,
    format_comment_lines,
    render_alembic_operations,
    render_column_type,
)

_COLUMNS_OF_EVERY_AGGREGATE = {"id", "version"}


@dataclass
class _MigrationFunctionBody:
    """The source lines of a migration function that go before and after Alembic's operations."""

    before: list[str] = field(default_factory=list)
    after: list[str] = field(default_factory=list)

    def lines(self, operations: Any) -> list[str]:
        return [*self.before, *render_alembic_operations(operations), *self.after]


def plan_upgrade_and_downgrade_lines(
    comparison: SchemaComparison, parts: PartsPlan
) -> tuple[list[str], list[str]]:
    """Generate the source lines of a migration's `upgrade` and `downgrade`; alters `comparison`."""
    operations = comparison.operations
    up = _MigrationFunctionBody(before=[*parts.before_upgrade])
    down = _MigrationFunctionBody(before=[*parts.before_downgrade])
    _plan_stop_if_table_renamed(comparison, up, down)
    _plan_stop_if_column_renamed(operations, up, down)
    for table_operations in operations.ops:
        if isinstance(table_operations, ops.ModifyTableOps):
            for operation in list(table_operations.ops):
                if isinstance(operation, ops.AddColumnOp):
                    _plan_new_column(operation, up)
                elif isinstance(operation, ops.AlterColumnOp):
                    _plan_changed_column(operation, up, down)
                    if not operation.has_changes():
                        table_operations.ops.remove(operation)
    operations.ops = [
        operation for operation in operations.ops if flatten_alembic_operations(operation)
    ]
    up.after += parts.after_upgrade
    return up.lines(operations), down.lines(operations.reverse())


def _plan_new_column(operation: ops.AddColumnOp, up: _MigrationFunctionBody) -> None:
    """Plan how a migration fills a new column in old rows; stop it if no default exists."""
    column = operation.column
    if column.server_default is not None:
        return
    default = default_for_old_rows(column)
    if default is None and column.nullable:
        return
    operation.column = column.table.to_metadata(sa.MetaData()).c[column.name]
    if isinstance(default, ConstantDefault):
        operation.column.server_default = DialectSpecificColumnDefault(default)
        return
    operation.column.nullable = True
    names = _render_names(operation, column.name)
    if default is not None:
        arguments = f"{names}, {render_column_type(column.type)}, nullable={column.nullable}"
        if sql_default := _choose_sql_default(default, column.type):
            arguments += f", sql_default=steps.SqlDefault.{sql_default}"
        elif is_custom(column.type):
            up.after += format_comment_lines(
                "SQL cannot compute the default for this column's type, so an older release's rows"
                " get NULL. If the column is required, such a release cannot create any."
            )
        up.after.append(f"steps.fill_with_class_default({arguments})")
    else:
        up.after += _render_set_not_null_step(names, column.type)


def _render_names(operation: ops.AlterTableOp, column: str) -> str:
    """Return the first two arguments of a step, which finds its table by the search path."""
    if operation.schema:
        raise other_schema_error(f"{operation.schema}.{operation.table_name}")
    return f'"{operation.table_name}", "{column}"'


def _choose_sql_default(
    default: ComputedDefault | ConvertedDefault, column_type: ColumnType
) -> str | None:
    """Name the member of `SqlDefault` that matches the field's default, or return None."""
    if isinstance(default, ConvertedDefault):
        return "FROM_CLASS"
    sample = default.sample
    if is_custom(column_type) and not is_stored_unchanged(column_type, sample):
        return None  # The database would not convert its value as the type does.
    if isinstance(sample, UUID) and sample.version == 4:
        return "RANDOM_UUID"
    if isinstance(sample, datetime):
        is_now = abs(datetime.now(UTC) - sample.astimezone(UTC)) < timedelta(seconds=5)
        return "NOW" if is_now else None
    return None


def _render_set_not_null_step(names: str, column_type: ColumnType) -> list[str]:
    advice = format_comment_lines(
        "The next step stops if a row has no value. To give such rows one, first call:",
        f"steps.fill_column({names}, {render_column_type(column_type)}, lambda: VALUE)",
    )
    return [*advice, *_note_on_custom_type(column_type), f"steps.set_nullable({names}, False)"]


def _note_on_custom_type(*column_types: ColumnType) -> list[str]:
    if not any(map(is_custom, column_types)):
        return []
    return format_comment_lines(
        "The column's own type does not convert values here. Use them as they are stored, or import"
        " that type and pass it instead."
    )


def _plan_changed_column(
    operation: ops.AlterColumnOp, up: _MigrationFunctionBody, down: _MigrationFunctionBody
) -> None:
    """Replace Alembic's change of a column's type or nullability by steps that preserve values."""
    names = _render_names(operation, operation.column_name)
    old: Any = operation.existing_type
    new: Any = operation.modify_type or old
    if operation.modify_nullable is True:
        up.before.append(f"steps.set_nullable({names}, True)")
    elif operation.modify_nullable is False:
        down.before.append(f"steps.set_nullable({names}, True)")
    if operation.modify_type is not None:
        up.before += _render_column_type_change(names, old, new)
        down.before += _render_column_type_change(names, new, old)
    if operation.modify_nullable is True:
        down.after += _render_set_not_null_step(names, old)
    elif operation.modify_nullable is False:
        up.after += _render_set_not_null_step(names, new)
    operation.modify_type = operation.modify_nullable = None


def _render_column_type_change(names: str, old: ColumnType, new: ColumnType) -> list[str]:
    arguments = f"{names}, old={render_column_type(old)}, new={render_column_type(new)}"
    old_format = number_format(old)
    new_format = exact_number_format_of_type(new)
    if old_format is None or new_format is None or chooses_type_by_dialect(new):
        advice = "Replace None by a function that returns the new value for an old one."
        comments = [*format_comment_lines(advice), *_note_on_custom_type(old, new)]
        return [*comments, f"steps.convert_column({arguments}, convert=None)"]
    advice = "This keeps every value, or stops if one does not fit."
    if old_format.places != new_format.places:
        advice += " On SQLite, workers of an older release cannot work after it."
    return [*format_comment_lines(advice), f"steps.change_number({arguments})"]


def _plan_stop_if_column_renamed(
    operations: ops.UpgradeOps, up: _MigrationFunctionBody, down: _MigrationFunctionBody
) -> None:
    """Add a step that stops the migration if a dropped column with data may be a renamed one."""
    added = [
        one for one in flatten_alembic_operations(operations) if isinstance(one, ops.AddColumnOp)
    ]
    for dropped in (
        one for one in flatten_alembic_operations(operations) if isinstance(one, ops.DropColumnOp)
    ):
        table, old = dropped.table_name, dropped.column_name
        candidates = [one.column for one in added if one.table_name == table]
        if not candidates:
            continue
        old_type = dropped.to_column().type
        of_same_type = [one for one in candidates if not column_types_differ(old_type, one.type)]
        new_names = [one.name for one in of_same_type or candidates]
        rename = 'op.alter_column("{}", "{}", new_column_name="{}")'.format
        up.before += format_comment_lines(f"{table}.{old} has vanished. Choose one of these cases.")
        for new in new_names:
            case = f"Case: {old} was renamed to {new}."
            replacement = "Replace `stop_if_values` and the steps for both columns by this line"
            if not of_same_type:
                replacement += ", and run `new migration` again for the change of type"
            up.before += format_comment_lines(f"{case} {replacement}:", rename(table, old, new))
            down.before += format_comment_lines(
                f"{case} Replace the steps for both columns by this line:", rename(table, new, old)
            )
        up.before += format_comment_lines(
            f"Case: {old} was removed, and its values may go. Delete only the next line."
        )
        up.before.append(f"steps.stop_if_values({_render_names(dropped, old)})")


def _plan_stop_if_table_renamed(
    comparison: SchemaComparison, up: _MigrationFunctionBody, down: _MigrationFunctionBody
) -> None:
    """Add a step that stops the migration if an unused table has rows and may have been renamed."""
    created = [one for one in comparison.operations.ops if isinstance(one, ops.CreateTableOp)]
    names = {mapping.table.name: name for name, mapping in aggregate_mappings().items()}
    for old, old_columns in comparison.unused_tables.items():
        offers = []
        for new_table in (operation.to_table() for operation in created):
            new = new_table.name
            columns = set(new_table.columns.keys())
            are_aggregates = new in names and old_columns >= _COLUMNS_OF_EVERY_AGGREGATE
            if not are_aggregates and columns != old_columns:
                continue
            forward = [f'op.rename_table("{old}", "{new}")']
            backward = [f'op.rename_table("{new}", "{old}")']
            if are_aggregates:
                forward.append(f'steps.rename_aggregate("{old}", "{names[new]}")')
                backward.append(f'steps.rename_aggregate("{names[new]}", OLD_NAME)')
            text = f"If {old} was renamed to {new}, replace the steps for {new} by:"
            offers += format_comment_lines(text, *forward)
            down.before += format_comment_lines(text, *backward)
        if offers:
            text = "In any case, delete the next line. After a rename, run `new migration` again."
            up.before += [*offers, *format_comment_lines(text), f'steps.stop_if_rows("{old}")']
