"""Finds the aggregates that have a dead letter in their history, without reading a message."""

from datetime import timedelta
from typing import NamedTuple

import sqlalchemy as sa

from persistence.dead_letters.reader import select_letters_of_failed_commands
from persistence.engine.database import Database
from persistence.inbox.history import select_subject_of_unapplied

MAX_SEARCHED_LETTERS = 10_000


class AggregateLetters(NamedTuple):
    """The dead letters of one kind of aggregate.

    Attributes:
        id_by_aggregate: The id of the oldest dead letter of each aggregate, by its id as text.
        is_partial: Whether old dead letters may be missing: those beyond the limit of the search,
            or those whose commands the inbox has forgotten.
    """

    id_by_aggregate: dict[str, int]
    is_partial: bool


def find_letters_of_kind(
    database: Database, component_name: str, aggregate_type: str, inbox_retention: timedelta
) -> AggregateLetters:
    """Search the newest dead letters for those of one kind. May raise `PersistenceError`."""
    letters = select_letters_of_failed_commands().limit(MAX_SEARCHED_LETTERS).subquery()
    aggregate_id = select_subject_of_unapplied(letters.c.command_id, aggregate_type)
    query = sa.select(letters, aggregate_id.label("subject")).order_by(letters.c.id.desc())
    rows = database.read_by_index(query, {"component": component_name})
    id_by_aggregate = {row.subject: row.id for row in rows if row.subject is not None}
    has_forgotten = bool(rows) and database.now() - rows[-1].died_at > inbox_retention
    return AggregateLetters(id_by_aggregate, has_forgotten or len(rows) == MAX_SEARCHED_LETTERS)
