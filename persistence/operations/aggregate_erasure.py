"""Find and erase the data of exactly one aggregate, for `worker forget --aggregate-type`."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import sqlalchemy as sa

from persistence import tables
from persistence.aggregates.reference import AGGREGATE_TYPE_HEADER, AggregateReference
from persistence.dead_letters.selection import DeadLetterSelection, SelectedDeadLetters
from persistence.engine.database import Database
from persistence.engine.paging import (
    IDS_PER_PAGE,
    build_id_in_list_condition,
    read_query_in_pages,
)
from persistence.engine.text_search import REDACTION_PLACEHOLDER, PersonalDataSearch
from persistence.inbox.reader import is_outcome_of
from persistence.inbox.results import FAILED
from persistence.operations.erasure import PersonalDataEraser, labeled_primary_key_columns
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import IS_TASK
from persistence.waiting.reader import ROWS_WITH_BODY_PER_QUERY, is_command_of


class AggregateDataEraser(PersonalDataEraser):
    """Finds, counts and erases the rows of one aggregate, by its key and not by a text.

    A search for the text `7` would also find each amount and version 7, and parcel 7 beside
    invoice 7.

    Args:
        database: The component's database.
        component: The component's name.
        read_database: The same database, opened for long reads.
        aggregate: The aggregate.
        table: The table of its kind.
        letters: The selection of its dead letters.
        is_task_naming: Tells whether a waiting task names the aggregate.
    """

    def __init__(
        self,
        database: Database,
        component: str,
        read_database: Database,
        *,
        aggregate: AggregateReference,
        table: sa.Table,
        letters: DeadLetterSelection,
        is_task_naming: Callable[[StoredCommand], bool] | None = None,
    ) -> None:
        super().__init__(database, component, read_database, str(aggregate.id))
        self._search = _AggregateParameterSearch(aggregate)
        self._aggregate = aggregate
        self._table = table
        self._is_task_naming = is_task_naming
        self._letters = SelectedDeadLetters(read_database, component, letters)

    def count_in_aggregate_tables(self) -> Counter[str]:
        """Count the aggregate's own row, or the record of its removal. Neither is erased."""
        removed = tables.removed
        id_column = self._table.c.get("id", next(iter(self._table.primary_key), None))
        conditions: dict[sa.Table, list[Any]] = {
            self._table: [id_column == self._aggregate.id],
            removed: [
                removed.c.component == self._component,
                removed.c.aggregate_type == self._aggregate.type,
                removed.c.aggregate_id == self._aggregate.key,
            ],
        }
        counts = Counter[str]()
        for table, is_match in conditions.items():
            query = sa.select(sa.func.count()).select_from(table).where(*is_match)
            counts[table.name] = self._read_database.read(query)[0][0]
        return +counts  # without the zeros

    def _matching_pages(self, table: sa.Table) -> Iterator[Sequence[sa.Row[Any]]]:
        if table in (tables.audit, tables.operations):
            yield from super()._matching_pages(table)
            return
        key_columns = labeled_primary_key_columns(table)
        columns = list(key_columns)
        if table is tables.retries:
            columns.append(sa.cast(table.c.command_id, sa.Text).label("command_id"))
        query = sa.select(*columns).where(
            *self._sql_conditions_for_search(table), self._is_row_of_aggregate(table)
        )
        yield from read_query_in_pages(self._read_database, query, IDS_PER_PAGE, *key_columns)

    def _task_row_ids(self) -> list[int]:
        """Return the row ids of the waiting tasks that name the aggregate."""
        if self._is_task_naming is None:
            return []
        retries = tables.retries
        query = sa.select(retries.c.id, retries.c.body, retries.c.properties).where(
            *self._sql_conditions_for_search(retries), IS_TASK
        )
        pages = read_query_in_pages(
            self._read_database, query, ROWS_WITH_BODY_PER_QUERY, retries.c.id
        )
        return [
            row.id
            for page in pages
            for row in page
            if self._is_task_naming(StoredCommand(row.body, row.properties))
        ]

    def _is_row_of_aggregate(self, table: sa.Table) -> sa.ColumnElement[bool]:
        if table is tables.retries:
            is_command = is_command_of(self._read_database, self._component, [self._aggregate])
            task_row_ids = self._task_row_ids()
            if not task_row_ids:
                return is_command
            dialect = self._read_database.engine.dialect
            return is_command | build_id_in_list_condition(dialect, table.c.id, task_row_ids)
        if table is tables.outbox:
            kind = table.c.headers[AGGREGATE_TYPE_HEADER].as_string()
            may_be_own = kind.is_(None) | (kind == self._aggregate.type)  # An outcome has no kind.
            return sa.and_(table.c.aggregate_id == self._aggregate.key, may_be_own)
        if table is tables.dead_letters:
            return sa.and_(*self._letters.conditions())
        if table is tables.inbox:
            # The outcome of an invalid command does not name its aggregate, but its body does.
            failed_ids = sa.select(tables.dead_letters.c.command_id).where(
                *self._letters.conditions()
            )
            has_dead_letter = (table.c.status == FAILED) & table.c.command_id.in_(failed_ids)
            return is_outcome_of(table.c.outcome, self._aggregate) | has_dead_letter
        return sa.false()


class _AggregateParameterSearch(PersonalDataSearch):
    """Redacts the parameter `aggregate` of an audit entry or a replay, if it is this aggregate."""

    def __init__(self, aggregate: AggregateReference) -> None:
        super().__init__(str(aggregate.id))
        self._aggregate = aggregate

    def redact(self, value: Any) -> Any:
        if not isinstance(value, dict) or value.get("aggregate") != str(self._aggregate.id):
            return value
        if value.get("aggregate_type") not in (None, self._aggregate.type):
            return value
        return {**value, "aggregate": REDACTION_PLACEHOLDER}
