"""Compares the parts of stored value objects with the record that the migrations keep of them.

A migration lists the parts of each JSON column that it changes. The record is plain data, which a
release that does not know it ignores. `*` stands for each item of a collection:

    stored_parts = {"orders.lines": ["*.price", "*.price.amount", "*.product"]}

While the parts of a class differ from the record, a migration is missing: the processes refuse to
start, and `migrate`, the doctor and the tests that use a database fail.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import sqlalchemy as sa
from alembic.script import Script

from persistence.columns import ValueObject
from persistence.engine.errors import UnsuitableDatabase
from persistence.engine.own_schema import schema_of
from persistence.schema.history import MigrationHistory, histories
from persistence.schema.inspection import missing_tables_and_columns

PartsByColumn = dict[str, set[str]]  # The paths of the parts, by names such as `orders.lines`.


@dataclass(frozen=True)
class PartChange:
    """The parts that a column's values were stored with, and those that its class has now.

    Attributes:
        column: The name of the column, such as `orders.lines`.
        source: The column whose record `old` is: the same, or one that may have been renamed to it.
    """

    column: str
    source: str
    old: set[str]
    new: set[str]


class PartsComparison:
    """How the parts in the program differ from the record, given a fully migrated database.

    Attributes:
        recorded: The parts as the migrations record them.
        wanted: The parts of each column of the program that has parts, or a record.
        existing: Those of all these columns that the database has.
    """

    def __init__(self, connection: sa.Connection) -> None:
        history = histories()[-1]
        self.recorded = recorded_parts(history)
        self.wanted = {
            column: parts
            for column, parts in parts_of_tables(history.tables).items()
            if parts or column in self.recorded
        }
        self.existing = _existing_columns(connection, {*self.recorded, *self.wanted})

    @property
    def unrecorded(self) -> list[str]:
        """The columns that a migration has made without a record of their parts.

        Such a migration was written by hand, or with ddd-component 0.5 or earlier. `new migration`
        writes the record even if nothing else has changed.
        """
        return sorted(self.existing - self.recorded.keys())

    def changes(self, new_tables: Collection[str] = ()) -> list[PartChange]:
        """Return a change for each column whose parts are not those of its stored values.

        Args:
            new_tables: The tables that the next migration creates. Each may be a renamed one.
        """
        changes = []
        for column, parts in self.wanted.items():
            sources = self._sources_of(column, new_tables)
            if all(self.recorded[source] != parts for source in sources):
                changes += [PartChange(column, one, self.recorded[one], parts) for one in sources]
        return changes

    def next_record(self, dropped: Collection[str]) -> PartsByColumn:
        """Return the record of the next migration, which drops these columns."""
        record = {
            column: parts
            for column, parts in self.wanted.items()
            if column not in self.existing or parts != self.recorded.get(column)
        }
        for column in self.recorded.keys() - self.wanted.keys():
            if column in dropped or column not in self.existing:
                record[column] = set()
        return record

    def _sources_of(self, column: str, new_tables: Collection[str]) -> list[str]:
        """Return the recorded columns whose values this one has, or may get by a rename.

        People write renames by hand, in any form. So any similar column that is gone counts.
        """
        if column in self.existing and column in self.recorded:
            return [column]
        table, name = split_column_name(column)
        sources = []
        for former in sorted(self.recorded.keys() - self.wanted.keys()):
            former_table, former_name = split_column_name(former)
            shares_parts = bool(self.recorded[former] & self.wanted[column])
            is_similar = former_table == table or former_name == name or shares_parts
            is_replaced = column not in self.existing and former_table == table
            is_gone = former not in self.existing
            if is_similar and (is_gone or is_replaced or table in new_tables):
                sources.append(former)
        return sources


def split_column_name(column: str) -> tuple[str, str]:
    """Split a name such as `orders.lines` into those of the table and the column."""
    table, _, name = column.rpartition(".")
    return table, name


def parts_of_tables(tables: Iterable[sa.Table]) -> PartsByColumn:
    """Return the parts of each column of these tables. Most columns have none."""
    return {
        f"{table.name}.{column.name}": _parts_of_column(column)
        for table in tables
        for column in table.columns
    }


def _parts_of_column(column: sa.Column[Any]) -> set[str]:
    return column.type.part_paths() if isinstance(column.type, ValueObject) else set()


def recorded_parts(history: MigrationHistory) -> PartsByColumn:
    """Return the parts that the columns have after all migrations, as far as they are recorded.

    Each record counts by what it adds to its ancestors' and removes from them. So two branches can
    change the same value object, as they can change the same table.
    """
    edits: dict[str, _RecordEdit] = {}
    for migration in history.oldest_first:
        if record := _read_record(migration):
            ancestors = history.ancestors_of([migration.revision])
            before = _apply_edits(edit for name, edit in edits.items() if name in ancestors)
            edits[migration.revision] = _RecordEdit(before, record)
    return _apply_edits(edits.values())


@dataclass(frozen=True)
class _RecordEdit:
    before: PartsByColumn
    record: PartsByColumn


def _apply_edits(edits: Iterable[_RecordEdit]) -> PartsByColumn:
    result: PartsByColumn = {}
    for edit in edits:
        for column, parts in edit.record.items():
            before = edit.before.get(column, set())
            kept = result.get(column, set()) - (before - parts)
            result[column] = kept | (parts - before)
    return {column: parts for column, parts in result.items() if parts}


def _read_record(migration: Script) -> PartsByColumn:
    record = getattr(migration.module, "stored_parts", {})
    if not isinstance(record, dict) or not all(map(_is_list_of_texts, record.values())):
        raise UnsuitableDatabase(
            f"stored_parts in {Path(migration.path).name} cannot be read.",
            'Give it the form {"orders.address": ["city", "zip"]}.',
        )
    return {column: set(parts) for column, parts in record.items()}


def _is_list_of_texts(value: object) -> bool:
    return isinstance(value, list | tuple) and all(isinstance(item, str) for item in value)


def _existing_columns(connection: sa.Connection, columns: set[str]) -> set[str]:
    existing = set()
    for column in columns:
        table, name = split_column_name(column)
        description = sa.Table(table, sa.MetaData(schema_of(connection)), sa.Column(name))
        if not missing_tables_and_columns(connection, [description]):
            existing.add(column)
    return existing
