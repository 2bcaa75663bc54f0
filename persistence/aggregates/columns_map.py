"""The identity map for DTOs that are plain columns of one table."""

from collections.abc import Iterable, Sequence
from copy import deepcopy
from functools import cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from domain.handling import D
from persistence.aggregates.identity_map import IMMUTABLE, IdentityMap, Row, key_of
from persistence.engine import bulk


class ColumnsMap(IdentityMap[D]):
    """Reads by the mapping, undoes by copies, and writes with one statement for each change."""

    def __post_init__(self) -> None:
        super().__post_init__()
        mapper: Mapper[D] = sa.inspect(self._class)
        self._table: sa.Table = mapper.local_table  # type: ignore[assignment]  # no join is mapped
        self._names = _columns(self._class)
        # No session of the ORM knows the DTOs, so that none writes anything itself.
        self._new = mapper.class_manager.new_instance

    def _load(self, ids: Iterable[UUID], *, wait: bool) -> dict[UUID, D]:
        query = locking(self._class, wait=wait)
        dtos: dict[UUID, D] = {}
        for row in self._transaction.execute(query, {"ids": list(ids)}):
            dto = self._new()  # as the ORM does: nobody's `__init__` is called
            vars(dto).update(zip(self._names, row, strict=True))
            dtos[dto.id] = dto
        return dtos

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

    def _store(self, changed: Sequence[Row[D]]) -> None:
        if new := [self._values(row.latest) for row in changed if row.stored is None]:
            bulk.insert_rows(self._transaction, self._table, new)
        stored = (row for row in changed if row.dto is not None and row.stored is not None)
        if updated := [self._values(row.dto) for row in stored]:
            bulk.update_rows(self._transaction, self._table, [self._names["id"]], updated)
        if removed := [row.key for row in changed if row.dto is None]:
            result = self._transaction.execute(_delete(self._class), {"ids": removed})
            bulk.require_all(self._table, len(removed), result.rowcount)

    def _values(self, dto: D | None) -> dict[str, Any]:
        return dict(zip(self._names.values(), self._state(dto), strict=True))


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
def locking(dto_class: type[Any], *, wait: bool, keys_only: bool = False) -> sa.Select[Any]:
    """Return the query that locks aggregates, to which rows of others may refer meanwhile."""
    key = key_of(dto_class)
    columns = [attribute.columns[0] for attribute in sa.inspect(dto_class).column_attrs]
    return (
        sa.select(*([key] if keys_only else columns))
        .where(bulk.OneOf(key))
        .order_by(key)
        .with_for_update(key_share=True, skip_locked=not wait)
        .execution_options(of_unit_of_work=True)
    )


@cache
def _delete(dto_class: type[Any]) -> sa.Delete:
    key = key_of(dto_class)
    return sa.delete(key.table).where(bulk.OneOf(key))
