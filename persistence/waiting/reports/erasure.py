"""Finds the waiting commands with personal data. `worker forget` cancels them."""

from collections.abc import Callable, Collection, Iterator
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.engine.paging import IDS_PER_PAGE, batch_ids_by_body_size
from persistence.engine.queries import ColumnInListCondition
from persistence.inbox.erasure import HistoryIds
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import (
    FoundRows,
    MessageData,
    Pages,
    Rows,
    changed_columns,
    parse_column,
    read_by_ids,
)
from persistence.search.text_search import ColumnTextSearch, PersonalDataSearch, TextSearch
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting.encoding import (
    CAUSE_TEXT,
    IS_FOLLOW_UP,
    IS_TASK,
    MESSAGE_TYPE,
    decode_reply_addresses,
    select_errors,
)
from persistence.waiting.kinds import INTERRUPTED_COMMAND_ERROR
from persistence.waiting.lookups import IS_LISTED_COMMAND
from persistence.waiting.reports.agendas import part_of_rows
from persistence.waiting.reports.reader import is_command_of

_KEY = retries.c.id.label("key_id")
_HAS_LISTED_ID = ColumnInListCondition(retries.c.id)
_SELECT_MESSAGES = sa.select(retries.c.id, retries.c.body, retries.c.properties).where(
    _HAS_LISTED_ID
)


class _WaitingMessages(MessageData):
    """A command that has the person only in an error goes on waiting."""

    def _name_message(self, row: sa.Row[Any]) -> str:
        return f"waiting command {row.command_id}"

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        finds = [
            search.is_in_message(row.body, parse_column(row.properties)),
            search.is_in_values(row.command_id, row.line),
        ]
        for address in decode_reply_addresses(parse_column(row.askers)):
            finds.append(search.is_in_properties(address._asdict()))
        return any(finds)

    def _redacted_columns(self, row: sa.Row[Any], search: PersonSearch) -> dict[str, Any]:
        stored = {"properties": parse_column(row.properties), "error": row.error}
        redacted = {"properties": redact_error_headers(stored["properties"], search)}
        if row.error and row.error != INTERRUPTED_COMMAND_ERROR:
            redacted["error"] = search.redact_error(row.error)
        return changed_columns(stored, redacted)


WAITING_PERSONAL_DATA = _WaitingMessages(retries, retries.c.askers)


def redact_error_headers(properties: Any, search: PersonSearch) -> Any:
    """Redact the errors of earlier attempts in the properties of a stored command."""
    headers = properties.get("headers") if isinstance(properties, dict) else None
    if not isinstance(headers, dict):
        return properties
    errors = {name: search.redact_error(text) for name, text in select_errors(headers).items()}
    return properties | {"headers": headers | errors}


class FoundCommand(NamedTuple):
    """A waiting command that has personal data."""

    command_id: UUID | None
    type: str
    is_follow_up: bool


def describe_found_commands(database: Database, rows: Rows) -> list[FoundCommand]:
    """Return the commands in rows of `WAITING_PERSONAL_DATA`, unless they have ended since."""
    query = sa.select(retries.c.command_id, MESSAGE_TYPE, IS_FOLLOW_UP).order_by(retries.c.id)
    is_found = retries.c.id.in_([row.key_id for row in rows])
    return list(map(FoundCommand._make, database.read_by_index(query.where(is_found))))


class RowsOfAggregate:
    """Finds the waiting commands in an aggregate's history, and the tasks that name it.

    Args:
        database: The component's database.
        component_name: The component's name.
        aggregate: The aggregate.
        is_task_naming: Tells whether a task names it. It is asked once for each task that has a
            text like the id.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        aggregate: AggregateReference,
        is_task_naming: Callable[[StoredCommand], bool] | None,
    ) -> None:
        self._database = database
        self._component_name = component_name
        self._aggregate = aggregate
        self._is_task_naming = is_task_naming
        self._checked_ids: set[int] = set()
        self._matching_ids: set[int] = set()

    def pages(self, history: HistoryIds) -> Pages:
        """Yield the keys of the rows that exist now, as `WAITING_PERSONAL_DATA` would."""
        database = self._database
        is_command = is_command_of(database, self._component_name, [self._aggregate])
        commands = part_of_rows(self._component_name, is_command)
        found = [
            *database.read_by_index(sa.select(_KEY).where(commands.condition)),
            *self._find_commands(history.all),
            *self._find_tasks(history),
        ]
        rows = list({row.key_id: row for row in found}.values())
        for start in range(0, len(rows), IDS_PER_PAGE):
            yield FoundRows(rows[start : start + IDS_PER_PAGE])

    def _find_commands(self, command_ids: Collection[UUID]) -> Iterator[Any]:
        query = sa.select(_KEY).where(IS_LISTED_COMMAND.params(own=self._component_name))
        for page in read_by_ids(self._database, query, command_ids):
            yield from page

    def _find_tasks(self, history: HistoryIds) -> list[Any]:
        if self._is_task_naming is None:
            return []
        # In one query, because a task changes its position in the index with each attempt.
        query = sa.select(_KEY).where(retries.c.component == self._component_name, IS_TASK)
        tasks = self._database.read_by_index(query)
        new_ids = [row_id for (row_id,) in tasks if row_id not in self._checked_ids]
        for row in self._read_candidates(new_ids):
            if self._is_task_naming(StoredCommand(row.body, row.properties)):
                self._matching_ids.add(row.id)
        self._matching_ids.update(self._select_caused(new_ids, history))
        self._checked_ids.update(new_ids)
        return [task for task in tasks if task.key_id in self._matching_ids]

    def _select_caused(self, row_ids: list[int], history: HistoryIds) -> Iterator[int]:
        """Yield the rows that the aggregate has caused. An old row may tell only that."""
        causes = set(map(str, history.own))
        query = sa.select(retries.c.id, CAUSE_TEXT.label("cause")).where(_HAS_LISTED_ID)
        for page in read_by_ids(self._database, query, row_ids):
            yield from (row.id for row in page if row.cause in causes)

    def _read_candidates(self, row_ids: list[int]) -> Iterator[Any]:
        """Yield the rows that have the aggregate's id as text in the body, without parsing it."""
        database = self._database
        aggregate_id = self._aggregate.id
        # All ways to write a UUID have its first eight digits in one piece.
        text = aggregate_id.hex[:8] if isinstance(aggregate_id, UUID) else str(aggregate_id)
        # An integer counts only as a whole: nearly every `command_id` has a 7 in it.
        search = PersonalDataSearch(text) if isinstance(aggregate_id, int) else TextSearch(text)
        may_match = ColumnTextSearch(text, [retries.c.body]).prefilter(database.engine.dialect)
        select_ids = sa.select(retries.c.id).where(_HAS_LISTED_ID, may_match)
        for start in range(0, len(row_ids), IDS_PER_PAGE):
            page = database.read_by_index(
                select_ids, {"ids": row_ids[start : start + IDS_PER_PAGE]}
            )
            for batch in batch_ids_by_body_size(database, [row.id for row in page], retries.c.id):
                rows = database.read_by_index(_SELECT_MESSAGES, {"ids": batch})
                yield from (row for row in rows if search.is_in(row.body))
