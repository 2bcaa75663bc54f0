"""Tests whether the database accepts writes, without leaving any row behind."""

from uuid import uuid4

from sqlalchemy import func, select

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.inbox.results import RETRYING
from persistence.inbox.store import InboxEntry
from persistence.outbox.store import relay_lock_and_channel_name
from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.waiting.kinds import NewWaitingCommand

PROBE_LOCK_TIMEOUT_SECONDS = 0.5


def check_database_writable(database: Database) -> None:
    """Check that the inbox and the outbox can be written, and that a commit completes.

    Raises:
        PersistenceError: The database does not accept writes now.
    """
    with Batch(database, "") as batch:
        batch.transaction.set_lock_timeout(PROBE_LOCK_TIMEOUT_SECONDS)
        batch.inbox.record(InboxEntry(uuid4(), "", RETRYING, 1))
        batch.outbox.add(OutgoingMessage("", "", "", "", 0, {}))
        batch.write()
    if not database.is_postgresql:
        return
    # A commit can hang although writes work, as when a synchronous standby is down. So commit a
    # transaction that writes to the write-ahead log, but to no table.
    with Batch(database, "") as batch:
        batch.transaction.set_lock_timeout(PROBE_LOCK_TIMEOUT_SECONDS)
        with translate_driver_errors():
            write_to_wal = func.pg_logical_emit_message(True, "", "")
            # Commits that notify, as those of commands do, take a global lock. Wait for it too.
            batch.session.execute(
                select(write_to_wal, func.pg_notify(relay_lock_and_channel_name(""), ""))
            )
        batch.commit()


def check_waiting_commands_writable(database: Database) -> None:
    """Check that the database is writable, and that it can also store a waiting command."""
    with Batch(database, "") as batch:
        batch.transaction.set_lock_timeout(PROBE_LOCK_TIMEOUT_SECONDS)
        command = NewWaitingCommand(StoredCommand(b"", {}), uuid4(), 1)
        batch.waiting.schedule(command, None, database.now())
        batch.write()
    check_database_writable(database)
