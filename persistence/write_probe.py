"""Tests whether the database accepts writes, without leaving any row behind."""

from uuid import uuid4

from sqlalchemy import func, select

from persistence.engine import errors
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.messages.inbox import InboxEntry
from persistence.messages.outbox import RETRYING, OutgoingMessage, relay_name
from persistence.unit_of_work import UnitOfWork

LOCK_WAIT = 0.5  # seconds that a test write waits for a lock


def require_write(database: Database) -> None:
    """Raise a `PersistenceError` unless a command could be recorded now, and its outcome told."""
    with UnitOfWork(database, "") as unit:
        unit.wait_for_locks(LOCK_WAIT)
        unit.inbox.record(InboxEntry(uuid4(), "", RETRYING, 1))
        unit.outbox.add(OutgoingMessage("", "", "", "", 0, {}))
        unit.write()
    if not database.is_postgresql:
        return
    # A commit may wait for ever, as for a standby that is away.
    with UnitOfWork(database, "") as unit:
        unit.wait_for_locks(LOCK_WAIT)
        with driver_errors():
            to_the_log = func.pg_logical_emit_message(True, "", "")
            # One at a time of the commits that notify, as those of commands do, waits for it.
            unit.session.execute(select(to_the_log, func.pg_notify(relay_name(""), "")))
        try:
            unit.commit()
        except errors.Locked as error:
            raise errors.StorageUnavailable("another's commit does not end") from error
