"""Finds the waiting commands with personal data. `worker forget` cancels them."""

from collections.abc import Callable, Iterator
from typing import NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.paging import build_id_in_list_condition, read_query_in_pages
from persistence.engine.personal_data import Pages, PersonalData
from persistence.stored_messages import StoredCommand
from persistence.tables import retries
from persistence.waiting.encoding import IS_FOLLOW_UP, IS_TASK, MESSAGE_TYPE
from persistence.waiting.reader import ROWS_WITH_BODY_PER_QUERY

WAITING_PERSONAL_DATA = PersonalData(retries)


class FoundCommand(NamedTuple):
    """A waiting command that has personal data."""

    command_id: UUID | None
    type: str
    is_follow_up: bool


def describe_found_commands(database: Database, pages: Pages) -> Iterator[FoundCommand]:
    """Yield the commands in pages of `WAITING_PERSONAL_DATA`, unless they have ended since."""
    query = sa.select(retries.c.command_id, MESSAGE_TYPE, IS_FOLLOW_UP).order_by(retries.c.id)
    for page in pages:
        is_found = retries.c.id.in_([row.key_id for row in page])
        yield from map(FoundCommand._make, database.read(query.where(is_found)))


def is_task_passing(
    database: Database, component_name: str, check: Callable[[StoredCommand], bool]
) -> sa.ColumnElement[bool]:
    """Read all tasks, and build the condition that a row is one whose message passes a check."""
    # Avoid the index on this column: with it, the rows would be sorted for every page.
    is_own = retries.c.component.concat("") == component_name
    query = sa.select(retries.c.id, retries.c.body, retries.c.properties).where(is_own, IS_TASK)
    row_ids = []
    for page in read_query_in_pages(database, query, ROWS_WITH_BODY_PER_QUERY, retries.c.id):
        row_ids += [row.id for row in page if check(StoredCommand(row.body, row.properties))]
    if not row_ids:
        return sa.false()
    return build_id_in_list_condition(database.engine.dialect, retries.c.id, row_ids)
