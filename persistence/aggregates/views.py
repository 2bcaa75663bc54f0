"""Read access to committed aggregates, without the ORM."""

from collections.abc import Sequence
from dataclasses import fields
from typing import Any

import sqlalchemy as sa

from domain.handling import Views
from domain.ids import AggregateId
from domain.query_handler import V
from persistence.engine.database import Database
from persistence.mapping import Mapping


class SQLViews(Views[V]):
    """Reads committed aggregates as views, without the ORM. Each field is one column."""

    def __init__(self, database: Database, view: type[V], mapping: Mapping, name: str) -> None:
        self.name = name
        self._database = database
        self._view = view
        self._columns = {f.name: mapping.column(f.name) for f in fields(view)}  # type: ignore[arg-type]  # a view is a dataclass

    def list(
        self, *, after: AggregateId | None = None, limit: int = 100, **equal: Any
    ) -> Sequence[V]:
        columns = self._columns
        query = sa.select(*(column.label(name) for name, column in columns.items()))
        query = query.where(*(columns[name] == value for name, value in equal.items()))
        if after is not None:
            query = query.where(columns["id"] > after)
        rows = self._database.read(query.order_by(columns["id"]).limit(limit))
        return [self._view(**row._mapping) for row in rows]
