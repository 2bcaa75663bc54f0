"""Reads a page of a snapshot: stored and removed aggregates together, in the order of their ids."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.aggregates.converted_fields import as_declared
from persistence.aggregates.id_columns import id_type_of_dto
from persistence.aggregates.load_errors import (
    AggregateLoader,
    AggregateLoadFailure,
    LoadedAggregates,
)
from persistence.aggregates.stored_ids import SortedIdReader, find_unreachable
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.queries import ColumnInListCondition
from persistence.mapping import Mapping
from persistence.tables import removed

_REMOVED_ID_COLUMN_BY_ID_TYPE = {
    UUID: removed.c.aggregate_id,
    int: removed.c.integer_id,
    str: removed.c.text_id,
}


class SnapshotPage(NamedTuple):
    """One page of a snapshot: aggregates of one kind, ordered by id. An empty page marks the end.

    Attributes:
        states: The requested fields and the version of each stored aggregate.
        removed_versions: The last version of each removed aggregate.
        failures: The stored aggregates that cannot be loaded.
    """

    states: dict[AggregateId, dict[str, Any]]
    removed_versions: dict[AggregateId, int]
    failures: dict[AggregateId, AggregateLoadFailure]


@dataclass(frozen=True)
class SnapshotPageReader:
    """Reads the stored and removed aggregates of one kind for a snapshot, page by page.

    An aggregate moves between its own table and the table `removed`. A page reads both at one
    point in time, so it finds each aggregate of its range of ids exactly once.
    """

    database: Database
    component_name: str
    kind: str
    mapping: Mapping
    view: type[Any]

    @cached_property
    def _ids(self) -> SortedIdReader:
        self.mapping.apply()
        return SortedIdReader(self.mapping.dto)

    def read(self, after: AggregateId | None, limit: int) -> SnapshotPage:
        """Read the next page of a snapshot: the stored and removed aggregates after a given id.

        Raises:
            PersistenceError: The database fails, or one of the two tables is locked.
        """
        with translate_driver_errors(), self._consistent_read_transaction() as connection:
            stored_ids = set(self._ids.read(connection, after, limit))
            versions = self._versions_of_removed_aggregates(connection, after, limit)
            ids = sorted(stored_ids | versions.keys())[:limit]
            loaded = self._load_aggregates(connection, [id for id in ids if id in stored_ids])
        removed_versions = {id: versions[id] for id in ids if id not in stored_ids}
        return SnapshotPage(loaded.values, removed_versions, loaded.failures)

    @contextmanager
    def _consistent_read_transaction(self) -> Iterator[sa.Connection]:
        """Open a transaction in which all queries see the same state."""
        with self.database.autocommit_connection() as connection:
            if self.database.is_postgresql:
                quote = connection.dialect.identifier_preparer.format_table
                # Lock before the first query: a table that a migration rewrites after that query
                # would look empty.
                connection.exec_driver_sql(
                    "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;"
                    f" LOCK {quote(self.mapping.table)}, {quote(removed)}"
                    " IN ACCESS SHARE MODE NOWAIT"
                )
            else:
                connection.exec_driver_sql("BEGIN")
            yield connection

    def _versions_of_removed_aggregates(
        self, connection: sa.Connection, after: AggregateId | None, limit: int
    ) -> dict[AggregateId, int]:
        id_column = _REMOVED_ID_COLUMN_BY_ID_TYPE[id_type_of_dto(self.mapping.dto)]
        query = (
            sa.select(id_column, removed.c.version)
            .where(
                removed.c.component == self.component_name, removed.c.aggregate_type == self.kind
            )
            .where(id_column.is_not(None))
            .order_by(id_column)
            .limit(limit)
        )
        if after is not None:
            query = query.where(id_column > after)
        return {row[0]: row.version for row in connection.execute(query)}

    def _load_aggregates(
        self, connection: sa.Connection, ids: Sequence[AggregateId]
    ) -> LoadedAggregates[dict[str, Any]]:
        names = (*self.view.__dataclass_fields__, "version")
        columns = {name: as_declared(self.view, name, self.mapping.column(name)) for name in names}
        key = self.mapping.column("id")
        query = sa.select(key, *(column.label(name) for name, column in columns.items()))
        query = query.where(ColumnInListCondition(key))

        def load_all(some_ids: Sequence[AggregateId]) -> dict[AggregateId, dict[str, Any]]:
            rows = connection.execute(query, {"ids": some_ids}).all()
            return {row[0]: dict(zip(columns, row[1:], strict=True)) for row in rows}

        loaded = AggregateLoader(connection, self.mapping.dto, load_all, fields=columns).load(ids)
        missed = [id for id in ids if id not in loaded.values and id not in loaded.failures]
        loaded.failures.update(find_unreachable(connection, self.mapping.dto, missed))
        return loaded
