"""Read access to committed aggregates, without the ORM."""

from collections.abc import Sequence
from dataclasses import fields
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain import Views
from domain.ids import AggregateId, is_possible_id
from domain.plain_errors import plain_error
from domain.query_handler import V, check_filter_names
from persistence.aggregates.converted_fields import as_declared
from persistence.aggregates.id_columns import id_type_of_dto, in_id_order
from persistence.aggregates.listing import binds_in_two_ways, explain_random_column
from persistence.aggregates.load_errors import (
    AggregateLoader,
    AggregateLoadError,
)
from persistence.columns.custom_types import is_custom
from persistence.engine.database import Database
from persistence.engine.errors import is_database_failure, translate_driver_errors
from persistence.engine.queries import ColumnInListCondition
from persistence.mapping import Mapping

MAX_VIEWS_WITHOUT_LIMIT = 10_000


class SQLViews(Views[V]):
    """Reads committed aggregates as views, without the ORM. Each field is one column."""

    def __init__(self, database: Database, view: type[V], mapping: Mapping, name: str) -> None:
        self.name = name
        self._database = database
        self._view = view
        names = [field.name for field in fields(view)]  # type: ignore[arg-type]  # a view is a dataclass
        self._columns = {name: as_declared(view, name, mapping.column(name)) for name in names}
        self._custom_names = {name for name in names if is_custom(mapping.column(name).type)}
        self._dto = mapping.dto
        self._select = sa.select(*(column.label(name) for name, column in self._columns.items()))
        self._id_type = id_type_of_dto(mapping.dto)

    def find(self, aggregate_id: AggregateId) -> V | None:
        if self._id_type is not UUID and not is_possible_id(aggregate_id, self._id_type):
            return None
        return super().find(aggregate_id)

    def list(
        self, *, after: AggregateId | None = None, limit: int | None = None, **equal: Any
    ) -> Sequence[V]:
        columns = self._columns
        check_filter_names(self.name, columns, equal)
        self._require_comparable(equal)
        query = self._select.where(*(columns[name] == value for name, value in equal.items()))
        ordered_id = in_id_order(columns["id"])
        if after is not None:
            query = query.where(ordered_id > after)
        query = query.order_by(ordered_id)
        if limit is not None:
            return self._read(query.limit(limit))
        views = self._read(query.limit(MAX_VIEWS_WITHOUT_LIMIT + 1))
        if len(views) > MAX_VIEWS_WITHOUT_LIMIT:
            raise ValueError(
                f"More than {MAX_VIEWS_WITHOUT_LIMIT:,} views of {self.name} match. Read them in"
                " pages: pass `limit=1000` to `views.list`, and for each further page also"
                " `after=page[-1].id`, until a page is empty."
            )
        return views

    def _require_comparable(self, equal: dict[str, Any]) -> None:
        # An id with a random part would fail every command, so `find` pays for no check.
        for name in self._custom_names.intersection(equal) - {"id"}:
            value = equal[name]
            with translate_driver_errors(), self._database.engine.connect() as connection:
                is_random = binds_in_two_ways(connection, self._columns[name], value, value)
            if is_random:
                raise ValueError(explain_random_column(name))

    def _read(self, query: sa.Select[Any]) -> Sequence[V]:
        with translate_driver_errors(), self._database.engine.connect() as connection:
            try:
                return [self._view(**row._mapping) for row in connection.execute(query).all()]
            except Exception as error:  # The project's classes can raise anything.
                if not is_database_failure(plain_error(error)):
                    ids = connection.scalars(query.with_only_columns(self._columns["id"])).all()
                    self._require_loadable(connection, ids)
                raise

    def _require_loadable(self, connection: sa.Connection, ids: Sequence[AggregateId]) -> None:
        """Read these views again, and raise an error that names the row and the field at fault."""
        query = self._select.where(ColumnInListCondition(self._columns["id"]))

        def load_all(some_ids: Sequence[AggregateId]) -> dict[AggregateId, V]:
            rows = connection.execute(query, {"ids": some_ids}).all()
            return {row.id: self._view(**row._mapping) for row in rows}

        loader = AggregateLoader(connection, self._dto, load_all, self._columns)
        failures = loader.load(ids).failures
        if failures:
            raise AggregateLoadError(next(iter(failures.values())))
