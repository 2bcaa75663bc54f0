"""The joins by which the statements of other subjects look up their commands in the inbox."""

from typing import Any

import sqlalchemy as sa

from persistence.inbox.results import RETRYING
from persistence.tables import inbox

INBOX_STATUS = inbox.c.status  # A query may select it after `join_ended`.


def awaits_attempt(attempts: sa.Table) -> sa.ColumnElement[bool]:
    """Build the join condition that a command waits for the attempt that a table's row has."""
    return sa.and_(
        inbox.c.component == attempts.c.component,
        inbox.c.command_id == attempts.c.command_id,
        inbox.c.status == RETRYING,
        inbox.c.attempt == attempts.c.attempt,
    )


def is_awaited(attempts: sa.Table) -> sa.ColumnElement[bool]:
    """Build the same condition for a query without the join."""
    # The offset makes PostgreSQL look up each key. Else it may read all that wait, for each row.
    return sa.exists(sa.select(inbox.c.command_id).where(awaits_attempt(attempts)).offset(0))


def awaited_since(attempts: sa.Table) -> sa.ColumnElement[Any]:
    """Build the subquery for the time at which the attempt of a row was recorded."""
    query = sa.select(inbox.c.recorded_at).where(awaits_attempt(attempts))
    return query.correlate(attempts).scalar_subquery()


def join_ended(query: sa.Select[Any], command_id: sa.ColumnElement[Any]) -> sa.Select[Any]:
    """Restrict a query to commands that have ended. The status of a purged one is NULL."""
    is_entry = (inbox.c.component == sa.bindparam("component")) & (inbox.c.command_id == command_id)
    has_ended = sa.or_(inbox.c.status != RETRYING, inbox.c.status.is_(None))
    return query.outerjoin(inbox, is_entry).where(has_ended)
