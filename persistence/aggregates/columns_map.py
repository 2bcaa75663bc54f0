"""The identity map for DTOs that are plain columns of one table."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from copy import deepcopy
from decimal import Decimal
from functools import cache
from operator import attrgetter
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from domain.handling import D
from persistence.aggregates.identity_map import IMMUTABLE, IdentityMap, Row, key_of
from persistence.aggregates.unknown_parts import Originals, merge_with_originals, originals_of
from persistence.columns import ExactDecimal
from persistence.columns.value_objects import recording_originals
from persistence.engine import bulk
from persistence.engine.queries import OneOf
from persistence.engine.value_checks import checked_rows


class ColumnsMap(IdentityMap[D]):
    """Reads by the mapping, undoes by copies, and writes with one statement for each change."""

    def __post_init__(self) -> None:
        super().__post_init__()
        mapper: Mapper[D] = sa.inspect(self._class)
        self._table: sa.Table = mapper.local_table  # type: ignore[assignment]  # no join is mapped
        self._names = _columns(self._class)
        # No session of the ORM knows the DTOs, so that none writes anything itself.
        self._new = mapper.class_manager.new_instance
        self._originals: dict[UUID, Originals] = {}
        self._decimal_types = _decimal_types(self._class)
        self._oversized: dict[UUID, dict[str, Decimal]] = {}

    def _load(self, ids: Iterable[UUID], *, wait: bool) -> dict[UUID, D]:
        query = locking(self._class, wait=wait)
        dtos: dict[UUID, D] = {}
        with recording_originals() as recorded:
            rows = self._transaction.execute(query, {"ids": list(ids)}).all()
        for row in rows:
            dto = self._new()  # as the ORM does: nobody's `__init__` is called
            vars(dto).update(zip(self._names, row, strict=True))
            dtos[dto.id] = dto
            if recorded or self._originals:
                self._originals[dto.id] = originals_of(dto, recorded)
            if self._decimal_types:
                self._oversized[dto.id] = self._oversized_decimals(dto)
        return dtos

    def _oversized_decimals(self, dto: D) -> dict[str, Decimal]:
        """Return the numbers that a release with a wider class has stored, by field."""
        oversized = {}
        for name, decimal_type in self._decimal_types.items():
            number = vars(dto)[name]
            try:
                if number is not None:
                    decimal_type.fitting(number)
            except ValueError:
                oversized[name] = number
        return oversized

    def _state(self, dto: Any) -> tuple[Any, ...]:
        attributes = vars(dto)  # the mapper's own way to an attribute is longer
        return tuple([attributes.get(name) for name in self._names])

    def _remember(self, dto: D) -> tuple[Any, ...]:
        return tuple([v if isinstance(v, IMMUTABLE) else deepcopy(v) for v in self._state(dto)])

    def _restore(self, dto: D, state: tuple[Any, ...]) -> None:
        for name, value in zip(self._names, state, strict=True):
            setattr(dto, name, value)

    def _set_version(self, dto: D, version: int) -> None:
        vars(dto)["version"] = version  # no session has to hear of it

    def take_small_update(self) -> bulk.Part | None:
        if len(self._rows) >= bulk.MANY or not self._transaction.database.can_combine(self._table):
            return None
        changed = [row for row in self._rows.values() if row.is_changed]
        only_updates = all(row.dto is not None and row.stored is not None for row in changed)
        have_same_columns = not any(self._oversized.values())
        if not (changed and only_updates and have_same_columns):
            return None
        changed.sort(key=attrgetter("key.int"))
        values = [self._values_to_update(row) for row in changed]
        checked = checked_rows(self._table, values, self._transaction.database.engine.name)
        self._mark_written(changed)
        return bulk.Part(self._table, checked, key=(self._names["id"],))

    def _store(self, changed: Sequence[Row[D]]) -> None:
        if new := [self._values(row.latest) for row in changed if row.stored is None]:
            bulk.insert_rows(self._transaction, self._table, new)
        updates: dict[tuple[str, ...], list[dict[str, Any]]] = defaultdict(list)  # by columns
        for row in changed:
            if row.dto is not None and row.stored is not None:
                values = self._values_to_update(row)
                updates[tuple(values)].append(values)
        for rows in updates.values():
            bulk.update_rows(self._transaction, self._table, [self._names["id"]], rows)
        if removed := [row.key for row in changed if row.dto is None]:
            result = self._transaction.execute(_delete(self._class), {"ids": removed})
            bulk.require_all(self._table, len(removed), result.rowcount)

    def _values(self, dto: D | None) -> dict[str, Any]:
        return dict(zip(self._names.values(), self._state(dto), strict=True))

    def _values_to_update(self, row: Row[D]) -> dict[str, Any]:
        """Return the values by column, with everything unchanged as it is stored."""
        values = self._values(row.dto)
        is_recreated = row.removed is not None
        if is_recreated or not (self._originals or self._oversized):
            return values
        originals = self._originals.get(row.key, {})
        merged = merge_with_originals(row.dto, row.key, originals, self.lost_parts)
        for name, value in merged.items():
            values[self._names[name]] = value
        for name, number in self._oversized.get(row.key, {}).items():
            if values[self._names[name]] == number:
                del values[self._names[name]]  # The column's type would refuse to write it.
        return values


def is_columns_only(dto_class: type[Any]) -> bool:
    """Tell whether the class is mapped to plain columns of one table, and to nothing else."""
    mapper: Mapper[Any] = sa.inspect(dto_class)
    columns = [column for attribute in mapper.column_attrs for column in attribute.columns]
    # By these a column gets a value where the DTO has none; which, the ORM knows.
    filled_in = "default", "server_default", "onupdate", "server_onupdate"
    return (
        isinstance(mapper.local_table, sa.Table)
        and list(mapper.self_and_descendants) == [mapper]
        and all(v is None for v in (mapper.inherits, mapper.polymorphic_on, mapper.version_id_col))
        and len(mapper.attrs) == len(mapper.column_attrs) == len(columns)
        and not any(attribute.deferred for attribute in mapper.column_attrs)
        and all(isinstance(column, sa.Column) for column in columns)
        and all(getattr(column, name) is None for column in columns for name in filled_in)
    )


@cache
def _columns(dto_class: type[Any]) -> dict[str, str]:
    mapper: Mapper[Any] = sa.inspect(dto_class)
    return {attribute.key: attribute.columns[0].key for attribute in mapper.column_attrs}


@cache
def _decimal_types(dto_class: type[Any]) -> dict[str, ExactDecimal]:
    types = {a.key: a.columns[0].type for a in sa.inspect(dto_class).column_attrs}
    return {name: kind for name, kind in types.items() if isinstance(kind, ExactDecimal)}


@cache
def locking(dto_class: type[Any], *, wait: bool, keys_only: bool = False) -> sa.Select[Any]:
    """Return the query that locks aggregates, to which rows of others may refer meanwhile."""
    key = key_of(dto_class)
    columns = [attribute.columns[0] for attribute in sa.inspect(dto_class).column_attrs]
    return (
        sa.select(*([key] if keys_only else columns))
        .where(OneOf(key))
        .order_by(key)
        .with_for_update(key_share=True, skip_locked=not wait)
        .execution_options(of_unit_of_work=True)
    )


@cache
def _delete(dto_class: type[Any]) -> sa.Delete:
    key = key_of(dto_class)
    return sa.delete(key.table).where(OneOf(key))
