"""Read access to committed aggregates, without the ORM."""

from collections.abc import Sequence
from dataclasses import fields
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain.handling import V, Views
from persistence.aggregates.identity_map import page_of_ids
from persistence.aggregates.load_errors import Loaded, TolerantLoader
from persistence.engine.bulk import OneOf
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.mapping import Mapping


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

    def states(self, after: UUID | None, limit: int) -> Loaded[Any]:
        """Return a page of aggregates as mappings with the fields of the view and the version."""
        columns = {**self._columns, "version": self._mapping.column("version")}
        key = self._mapping.column("id")
        query = sa.select(key, *(column.label(name) for name, column in columns.items()))
        query = query.where(OneOf(key))
        with driver_errors(), self._database.engine.connect() as connection:

            def read_all(ids: Sequence[UUID]) -> dict[UUID, Any]:
                rows = connection.execute(query, {"ids": ids}).all()
                return {row[0]: dict(zip(columns, row[1:], strict=True)) for row in rows}

            loader = TolerantLoader(connection, self._mapping.dto, read_all, fields=columns)
            while ids := page_of_ids(connection, self._mapping.dto, after, limit):
                page = loader.load(ids)
                if page.values or page.failures:
                    return page
                after = ids[-1]  # All of them were removed between the two queries.
        return Loaded({}, {})

    def _read(
        self, columns: dict[str, sa.Column[Any]], after: UUID | None, limit: int, **equal: Any
    ) -> Sequence[Any]:
        query = sa.select(*(column.label(name) for name, column in columns.items()))
        query = query.where(*(columns[name] == value for name, value in equal.items()))
        if after is not None:
            query = query.where(columns["id"] > after)
        rows = self._database.read(query.order_by(columns["id"]).limit(limit))
        return [row._mapping for row in rows]
