"""DTOs and views as columns of tables: checked at start, read, and written a batch at a time."""

from collections.abc import Iterable, Iterator, Sequence
from copy import deepcopy
from dataclasses import fields, is_dataclass
from functools import cache
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite import dialect as sqlite
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Mapper
from sqlalchemy.orm.exc import UnmappedClassError

from domain.attributes import name_of
from domain.handling import D, V, Views
from persistence.aggregates.identity_map import IMMUTABLE, IdentityMap, Row, key_of
from persistence.engine import bulk
from persistence.engine.database import Database
from persistence.engine.errors import MappingError
from persistence.mapping import Mapping

_ROUNDED = "use Decimal and a column ExactDecimal(digits, places)"


@cache
def check_mapping(dto_class: type[Any]) -> None:
    """Raise `MappingError` where a DTO and its tables do not share their fields, or would round."""
    root: Mapper[Any] | None = sa.inspect(dto_class, raiseerr=False)
    if root is None:
        raise MappingError(f"{dto_class.__qualname__} is not mapped to a table")
    dto = name_of(dto_class)
    try:
        root.registry.configure(cascade=True)
    except SQLAlchemyError as error:  # it finds something wrong with relationships
        is_unmapped = isinstance(error, UnmappedClassError)
        hint = ": name it in `parts` of its Mapping" if is_unmapped else ""
        raise MappingError(f"{dto} cannot be mapped: {error.args[0]}{hint}") from error
    for name in ("id", "version"):
        if name not in root.attrs:
            raise MappingError(f"{dto} has no column {name!r}, which every aggregate has")
    kind: Any = root.column_attrs["id"].columns[0].type
    if isinstance(kind, sa.String) or not getattr(kind, "as_uuid", True):
        raise MappingError(f"{dto}.id is kept as {kind!r}, and no UUID finds it: use Uuid")
    for mapper in mappers(root, set()):
        _check_fields(mapper, is_part=mapper is not root)
        for name, column in _mapped_columns(mapper):
            if isinstance(bulk.plain(column.type.dialect_impl(sqlite())), sa.Numeric | sa.Float):
                kept = f"{name_of(mapper.class_)}.{name} is kept as {column.type!r}"
                raise MappingError(f"{kept}, which a database may round: {_ROUNDED}")


def _check_fields(mapper: Mapper[Any], *, is_part: bool) -> None:
    if not is_dataclass(mapper.class_):
        return  # what it should have is nowhere written down
    dto, types = name_of(mapper.class_), {field.name: field.type for field in fields(mapper.class_)}
    for name, kind in types.items():
        if kind in (float, float | None, "float", "float | None"):
            raise MappingError(f"{dto}.{name} is a float: {_ROUNDED}")
    if mapper.composites or mapper.inherits or mapper.polymorphic_on is not None:
        return  # columns stand behind other attributes
    may_refer = is_part or mapper.relationships
    for name, column in _mapped_columns(mapper):
        is_database_s = column.computed is not None or (may_refer and column.foreign_keys)
        if name not in types and not is_database_s:
            raise MappingError(f"{dto} has no field {name!r} for a column of {mapper.local_table}")


def _mapped_columns(mapper: Mapper[Any]) -> Iterator[tuple[str, sa.Column[Any]]]:
    for attribute in mapper.column_attrs:
        if isinstance(column := attribute.columns[0], sa.Column):
            yield attribute.key, column


def mappers(mapper: Mapper[Any], seen: set[Mapper[Any]]) -> Iterator[Mapper[Any]]:
    """Give the mapper and those of all classes that are mapped as parts of its own, but `seen`."""
    if mapper in seen:
        return
    seen.add(mapper)
    yield mapper
    for relationship in mapper.relationships:
        if relationship.lazy in ("dynamic", "write_only"):
            raise MappingError(
                f"{name_of(mapper.class_)}.{relationship.key} is read later"
                f" (lazy={relationship.lazy!r}); an aggregate is loaded whole: leave that out"
            )
        yield from mappers(relationship.mapper, seen)
    for subclass in mapper.self_and_descendants:
        yield from mappers(subclass, seen)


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


class SQLViews(Views[V]):
    """Aggregates as committed, read without the ORM: each field of the view is a column."""

    def __init__(self, database: Database, view: type[V], mapping: Mapping, name: str) -> None:
        self.name = name
        self._database = database
        self._view = view
        self._mapping = mapping
        self._columns = {f.name: mapping.column(f.name) for f in fields(view)}  # type: ignore[arg-type]  # a view is a dataclass

    def list(self, *, after: UUID | None = None, limit: int = 100, **equal: Any) -> Sequence[V]:
        return [self._view(**row) for row in self._read(self._columns, after, limit, **equal)]

    def states(self, after: UUID | None, limit: int) -> Sequence[Any]:
        """Return mappings with the fields of the view and the version, which it need not have."""
        version = self._mapping.column("version")
        return self._read({**self._columns, "version": version}, after, limit)

    def _read(
        self, columns: dict[str, sa.Column[Any]], after: UUID | None, limit: int, **equal: Any
    ) -> Sequence[Any]:
        query = sa.select(*(column.label(name) for name, column in columns.items()))
        query = query.where(*(columns[name] == value for name, value in equal.items()))
        if after is not None:
            query = query.where(columns["id"] > after)
        rows = self._database.read(query.order_by(columns["id"]).limit(limit))
        return [row._mapping for row in rows]
