"""Read access to committed aggregates, without the ORM."""

from collections.abc import Sequence
from dataclasses import fields
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain.handling import Views
from domain.ids import AggregateId, is_possible_id
from domain.query_handler import V
from persistence.aggregates.id_columns import id_type_of_dto, in_id_order
from persistence.engine.database import Database
from persistence.mapping import Mapping


class SQLViews(Views[V]):
    """Reads committed aggregates as views, without the ORM. Each field is one column."""

    def __init__(self, database: Database, view: type[V], mapping: Mapping, name: str) -> None:
        self.name = name
        self._database = database
        self._view = view
        self._columns = {f.name: mapping.column(f.name) for f in fields(view)}  # type: ignore[arg-type]  # a view is a dataclass
        self._id_type = id_type_of_dto(mapping.dto)

    def find(self, aggregate_id: AggregateId) -> V | None:
        if self._id_type is not UUID and not is_possible_id(aggregate_id, self._id_type):
            return None
        return super().find(aggregate_id)

    def list(
        self, *, after: AggregateId | None = None, limit: int = 100, **equal: Any
    ) -> Sequence[V]:
        columns = self._columns
        query = sa.select(*(column.label(name) for name, column in columns.items()))
        query = query.where(*(columns[name] == value for name, value in equal.items()))
        ordered_id = in_id_order(columns["id"])
        if after is not None:
            query = query.where(ordered_id > after)
        rows = self._database.read(query.order_by(ordered_id).limit(limit))
        return [self._view(**row._mapping) for row in rows]
