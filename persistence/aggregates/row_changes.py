"""Describes what a command has done to a row that is still to be written."""

from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Set
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import ONETOMANY, InstanceState, Mapper, RelationshipProperty
from sqlalchemy.orm.attributes import instance_state

from persistence.aggregates.foreign_rows import is_same_value
from persistence.aggregates.mutable_values import mutable_columns
from persistence.engine.row_buffer import NewRow
from persistence.engine.row_encoding import MAX_CACHED_STATEMENTS
from persistence.engine.statements import Operation

_UNKNOWN = object()


@dataclass(slots=True)
class RowChange:
    """The insert, update or deletion of one row.

    Attributes:
        table: The table of the row.
        operation: What happens to the row.
        keys: The key in `old` and `new` for each column, by the column's name in lower case.
        old: The values before the command, as far as they are known.
        new: The values to write.
        named: The columns that an update names even if they are unchanged. None stands for all.
    """

    table: sa.Table
    operation: Operation
    keys: Mapping[str, str]
    old: Mapping[str, Any]
    new: Mapping[str, Any]
    named: Set[str] | None = None

    def value(self, column: str) -> Any:
        """Return the value to write, or None if the row has none."""
        return self.new.get(self.keys.get(column, ""))

    def concerns(self, columns: Iterable[str]) -> bool:
        """Tell whether any of these columns may get or lose a value."""
        if self.operation is not Operation.UPDATE:
            return True
        for column in columns:
            key = self.keys.get(column)
            if key and not is_same_value(self.old.get(key, _UNKNOWN), self.new.get(key)):
                return True
        return False

    def may_name(self, columns: Collection[str]) -> bool:
        """Tell whether the statement may name any of these columns."""
        return self.named is None or not self.named.isdisjoint(columns) or self.concerns(columns)

    def leaves_empty(self, columns: Container[str]) -> bool:
        """Tell whether any of these columns gets None."""
        for column, key in self.keys.items():
            if self.new.get(key) is None and column in columns:
                return True
        return False


def change_of_row(row: NewRow) -> RowChange:
    """Describe a row of `UnitOfWork.insert`."""
    return RowChange(row.table, Operation.INSERT, _column_keys(row.table), {}, row.values)


def changes_of_object(state: InstanceState[Any], operation: Operation) -> Iterator[RowChange]:
    """Describe the rows of an ORM object, with what was assigned since it was loaded."""
    old = {**state.dict, **state.committed_state}
    for name in mutable_columns(state):
        del old[name]  # The value may have been changed in place.
    for table, keys in attribute_names(state.mapper).items():
        named = set_by_sqlalchemy(state.mapper, table)
        yield RowChange(table, operation, keys, old, state.dict, named)


def changes_of_relationships(state: InstanceState[Any]) -> Iterator[RowChange]:
    """Describe the child objects that a parent has lost, or has taken from another."""
    for relationship in filter(leads_to_children, state.mapper.relationships):
        added, _, removed = state.attrs[relationship.key].history
        is_adopted = any(each is not None and instance_state(each).has_identity for each in added)
        if is_adopted or (removed and not relationship.cascade.delete_orphan):
            yield from any_changes(relationship.mapper, Operation.UPDATE)
        if removed:
            yield from any_changes(relationship.mapper, Operation.DELETE)


@cache
def any_changes(mapper: Mapper[Any], *operations: Operation) -> list[RowChange]:
    """Describe operations on unknown rows of a class, and of its children."""
    return [
        RowChange(table, operation, keys, {}, {})
        for each in owned_mappers(mapper)
        for table, keys in attribute_names(each).items()
        for operation in operations
    ]


def owned_mappers(mapper: Mapper[Any]) -> list[Mapper[Any]]:
    """Return a mapper, and those of its subclasses and child objects at any depth."""
    mappers = [mapper]
    for parent in mappers:  # The list grows meanwhile.
        children = [each.mapper for each in parent.relationships if leads_to_children(each)]
        found = dict.fromkeys([*parent.self_and_descendants, *children])
        mappers += [each for each in found if each not in mappers]
    return mappers


def leads_to_children(relationship: RelationshipProperty[Any]) -> bool:
    return relationship.direction is ONETOMANY and not relationship.viewonly


@cache
def attribute_names(mapper: Mapper[Any]) -> dict[sa.Table, dict[str, str]]:
    """Return the `RowChange.keys` for each table of a mapped class."""
    names: dict[sa.Table, dict[str, str]] = {}
    for attribute in mapper.column_attrs:
        for column in attribute.columns:
            if isinstance(column, sa.Column):
                names.setdefault(column.table, {})[column.name.lower()] = attribute.key
    return names


@cache
def set_by_sqlalchemy(mapper: Mapper[Any], table: sa.Table) -> frozenset[str]:
    """Return the columns that SQLAlchemy adds to each update, in lower case."""
    columns = [each for each in table.columns if each.onupdate or each is mapper.version_id_col]
    return frozenset(column.name.lower() for column in columns)


@lru_cache(MAX_CACHED_STATEMENTS)
def _column_keys(table: sa.Table) -> dict[str, str]:
    return {column.name.lower(): column.key for column in table.columns}
