"""Searches the incoming commands for operators. It neither locks a row nor counts a delivery."""

from collections.abc import Callable, Iterator, Sequence
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.engine.paging import MAX_ROWS_PER_BATCH
from persistence.engine.queries import ColumnInListCondition
from persistence.incoming.rows import (
    IS_OWN_ROW,
    IncomingRow,
    ids_of_first_page,
    may_mention,
    row_columns,
    select_first_rows,
)
from persistence.tables import incoming_commands

# No index finds an id. It is sought at the beginning of the oldest rows.
MAX_ROWS_SEARCHED_FOR_ID = 10_000
MAX_CHARACTERS_SEARCHED_FOR_ID = 4096
MAX_ROWS_WITH_ID = 20

_columns = incoming_commands.c


class IncomingSearch:
    """Reads a component's incoming commands. Methods may raise `PersistenceError`.

    Args:
        database: The component's database.
        component_name: The name under which its rows are stored.
        max_body_bytes: A body is read whole up to this size.
        find_aggregate: Returns the aggregate that a row is for, if it names one.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        max_body_bytes: int,
        find_aggregate: Callable[[IncomingRow], AggregateReference | None],
    ) -> None:
        self.find_aggregate = find_aggregate
        self._database = database
        self._component_name = component_name
        columns = row_columns(max_body_bytes, database.is_postgresql)
        self._select_rows = sa.select(*columns).where(ColumnInListCondition(_columns.id))

    def all_rows(self) -> Iterator[IncomingRow]:
        """Yield the rows in the order in which a consumer takes them."""
        query = select_first_rows(self._database.is_postgresql)
        last_id = 0
        while sizes := self._read(query, mark=last_id, limit=MAX_ROWS_PER_BATCH):
            ids = ids_of_first_page(sizes)
            yield from self._read_rows(ids)
            last_id = ids[-1]

    def rows_mentioning(self, command_id: UUID) -> Iterator[IncomingRow]:
        """Yield some of the oldest rows whose bodies may have this id, in any field."""
        is_match = may_mention(command_id, MAX_CHARACTERS_SEARCHED_FOR_ID)
        oldest = (
            sa.select(_columns.id, is_match.label("is_match"))
            .where(IS_OWN_ROW)
            .order_by(_columns.component, _columns.id)
            .limit(MAX_ROWS_SEARCHED_FOR_ID)
            .subquery()
        )
        query = sa.select(oldest.c.id).where(oldest.c.is_match).limit(MAX_ROWS_WITH_ID)
        for (row_id,) in self._read(query):
            yield from self._read_rows([row_id])

    def _read_rows(self, ids: list[int]) -> list[IncomingRow]:
        return sorted(map(IncomingRow._make, self._read(self._select_rows, ids=ids)))

    def _read(self, query: sa.Executable, **parameters: object) -> Sequence[Any]:
        return self._database.read_by_index(query, {"own": self._component_name, **parameters})
