"""Generates the steps that stop a migration until a person has said where a vanished part went."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from alembic.operations import ops

from persistence.columns.json_forms import EACH_ITEM
from persistence.schema.parts import PartChange, PartsComparison, split_column_name
from persistence.schema.rendering import flatten_alembic_operations, format_comment_lines
from persistence.schema.steps.json_values import can_rename_part

_OUTER_COLLECTIONS_PATTERN = re.compile(rf"^({re.escape(EACH_ITEM)}\.)*")


class PartChoice(NamedTuple):
    """A part that has vanished, and the new parts that it may have become."""

    part: str
    candidates: list[str]


class PartsPlan:
    """The record and the steps of a new migration for the parts of value objects.

    Attributes:
        differences: Each difference in words, such as `add part orders.address.zip`.
        record: The migration's `stored_parts`.
        before_upgrade: The lines that must run while the dropped columns exist.
        after_upgrade: The lines that must run when the columns have their new names and types.
        before_downgrade: The lines that undo those of `after_upgrade`.
    """

    def __init__(self, parts: PartsComparison, operations: ops.UpgradeOps) -> None:
        flat = flatten_alembic_operations(operations)
        new_tables = [one.table_name for one in flat if isinstance(one, ops.CreateTableOp)]
        dropped = [
            f"{one.table_name}.{one.column_name}"
            for one in flat
            if isinstance(one, ops.DropColumnOp)
        ]
        self._added = [
            f"{one.table_name}.{one.column.name}"
            for one in flat
            if isinstance(one, ops.AddColumnOp)
        ]
        self._parts = parts
        self._changes = parts.changes(new_tables)
        self.differences = [
            f"no record of the parts of {column}, so a rename among them is not detected"
            for column in parts.unrecorded
        ]
        self.record = parts.next_record(dropped)
        self.before_upgrade: list[str] = []
        self.after_upgrade: list[str] = []
        self.before_downgrade: list[str] = []
        for column in parts.unrecorded:
            self.after_upgrade += format_comment_lines(
                f"This is the first record of the parts of {column}. If you have renamed one since"
                " the last release, add `steps.rename_part` here: otherwise its stored values are"
                " not loaded. `verify` lists the stored parts that the classes do not know."
            )
        for column in dropped:
            self._plan_dropped_column(column)
        for change in self._changes:
            if change.source == change.column:
                self.differences += _describe(change)
            self._plan_change(change)

    def _plan_dropped_column(self, column: str) -> None:
        """Stop the migration if the values of a dropped column may have moved into another one."""
        table, name = split_column_name(column)
        if self._added_columns(table):
            return  # The step for a renamed column stops it already.
        new_parts = self._new_parts(table)
        if new_parts and (column in self._parts.recorded or name in map(_name_of, new_parts)):
            self.before_upgrade += format_comment_lines(
                f"{column} is dropped, while these parts are new: {', '.join(new_parts)}. If its"
                " values have moved there, copy them here. In any case, delete the next line."
            )
            self.before_upgrade.append(f'steps.stop_if_values("{table}", "{name}")')

    def _plan_change(self, change: PartChange) -> None:
        table, name = split_column_name(change.column)
        arguments = f'"{table}", "{name}"'
        old = _with_outer_collections_of(change.new, change.old)
        choices = list(part_choices(old, change.new))
        if not choices or not change.new:
            return
        is_same_column = change.source == change.column
        if not self._may_have_moved(change, old - change.new):
            if is_same_column:
                self.after_upgrade += _render_removal_advice(change.column, arguments, choices)
            return
        condition = "" if is_same_column else f"If {change.source} is now {change.column}: "
        self.after_upgrade += format_comment_lines(
            f"{condition}Stop the older release first. It would go on storing the old parts of"
            f" {change.column}, and would miss those that are renamed or removed here. Choose for"
            " each part below, and in `downgrade`."
        )
        # If the column was not renamed after all, no row has the old parts, and nothing stops.
        stop = "stop_until_chosen" if is_same_column else "stop_if_part"
        for choice in choices:
            self.after_upgrade += _render_choice(arguments, choice, stop)
        for choice in part_choices(change.new, old):
            self.before_downgrade += _render_choice(arguments, choice, "stop_if_part")

    def _may_have_moved(self, change: PartChange, vanished: set[str]) -> bool:
        """Tell whether something has appeared that a vanished part may have become."""
        table, _ = split_column_name(change.column)
        if change.source != change.column:
            return bool(change.new - change.old)
        if self._new_parts(table) or self._added_columns(table):
            return True
        # A new column or part in another table counts only if it has the same name.
        new_parts = [part for one in self._changes for part in one.new - one.old]
        new_names = {*self._added, *new_parts}
        return not set(map(_name_of, vanished)).isdisjoint(map(_name_of, new_names))

    def _added_columns(self, table: str) -> set[str]:
        return {name for owner, name in map(split_column_name, self._added) if owner == table}

    def _new_parts(self, table: str) -> list[str]:
        """Return the parts that appear in a table, each after the name of its column."""
        new = {column: self._parts.wanted.get(column, set()) for column in self._added}
        new |= {one.column: one.new - one.old for one in self._changes if one.source == one.column}
        return sorted(
            f"{column}.{part}"
            for column, parts in new.items()
            if split_column_name(column)[0] == table
            for part in parts
        )


def part_choices(old: set[str], new: set[str]) -> Iterator[PartChoice]:
    """Yield a choice for each part that has vanished, in the order in which to apply them."""
    vanished = old - new
    for part in sorted(vanished):
        if any(part.startswith(f"{outer}.") for outer in vanished):
            continue
        inner = _inner_parts(part, old)
        targets = [target for target in sorted(new - old) if can_rename_part(part, target)]
        targets.sort(key=lambda target: _name_of(target) != _name_of(part))
        alike = [target for target in targets if _inner_parts(target, new) == inner]
        if alike or not inner:
            yield PartChoice(part, alike or targets)
            continue
        # Its own parts have changed too. They are settled first, while it has its old name.
        objects = [target for target in targets if _inner_parts(target, new)]
        objects.sort(key=lambda target: -len(_inner_parts(target, new) & inner))
        likeliest = objects[:1]
        expected = {_with_outer_name(path, likeliest, part) for path in new} | {part}
        others = vanished - {part, *(f"{part}.{path}" for path in inner)}
        yield from part_choices(old - others, expected)
        yield PartChoice(part, likeliest)


def _with_outer_name(path: str, outer_parts: list[str], name: str) -> str:
    """Return the path as it would be if these outer parts had the given name."""
    for outer in outer_parts:
        if f"{path}.".startswith(f"{outer}."):
            return name + path.removeprefix(outer)
    return path


def _inner_parts(part: str, parts: set[str]) -> set[str]:
    return {path.removeprefix(f"{part}.") for path in parts if path.startswith(f"{part}.")}


def _name_of(part: str) -> str:
    return part.rpartition(".")[2]


def _with_outer_collections_of(model: set[str], parts: set[str]) -> set[str]:
    """Return the paths that parts have after `convert_column`, as from an object to a list."""
    outer = _OUTER_COLLECTIONS_PATTERN.match(min(model, default=""))
    return {_OUTER_COLLECTIONS_PATTERN.sub(outer[0] if outer else "", part) for part in parts}


def _describe(change: PartChange) -> list[str]:
    added = [f"add part {change.column}.{part}" for part in sorted(change.new - change.old)]
    removed = [f"remove part {change.column}.{part}" for part in sorted(change.old - change.new)]
    return added + removed


def _render_choice(arguments: str, choice: PartChoice, stop: str) -> list[str]:
    old = f'{arguments}, "{choice.part}"'
    if choice.candidates:
        offer = "this one" if len(choice.candidates) == 1 else "one of these"
        lines = format_comment_lines(
            f"If {choice.part} was renamed, replace the next step by {offer}:",
            *(f'steps.rename_part({old}, "{new}")' for new in choice.candidates),
        )
    else:
        lines = format_comment_lines(
            f"If the values of {choice.part} are still needed, copy them here, with"
            " `steps.rewrite_json` or SQL."
        )
    lines += format_comment_lines(
        "If it was removed, and its values may go, replace the next step by:",
        f"steps.remove_part({old})",
    )
    return [*lines, f"steps.{stop}({old})"]


def _render_removal_advice(column: str, arguments: str, choices: list[PartChoice]) -> list[str]:
    return format_comment_lines(
        f"The removed parts stay in {column}, because the older release needs them. Delete them in"
        " a migration of the next release, or here if you stop the older release first:",
        "from persistence import steps",
        *(f'steps.remove_part({arguments}, "{choice.part}")' for choice in choices),
    )
