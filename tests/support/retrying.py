"""Make waiting commands due and read them, so that no test waits for a retry delay."""

from datetime import UTC, datetime, timedelta

from persistence.engine.database import Database
from persistence.tables import retries
from persistence.waiting.due_commands import DueCommands
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from tests.support.messages import MAX_BYTES, codec
from worker.processing.decoding import CommandDecoder, DecodedMessage, undecoded_row

LONG_AGO = datetime(2000, 1, 1, tzinfo=UTC)  # by every clock: ours and the database's differ


def make_due(database: Database) -> None:
    """Make the waiting commands due now."""
    with database.engine.begin() as connection:
        has_time = retries.c.due_at < NEVER_DUE_TIMESTAMP
        a_moment_ago = database.now() - timedelta(seconds=1)
        connection.execute(retries.update().where(has_time).values(due_at=a_moment_ago))


def read_due(database: Database, most: int = 1000) -> list[DecodedMessage]:
    """Return the commands that are due, as a consumer reads them."""
    decoder = CommandDecoder(codec(), MAX_BYTES)
    commands = DueCommands(database, "tests")
    rows = [candidate.row for candidate in commands.due_rows(database.now(), most)]
    messages = commands.messages(row.id for row in rows)
    return [decoder.finish_decoding(undecoded_row(row, messages[row.id])) for row in rows]


def turn_into_failed_tasks(database: Database, task_type: str) -> None:
    """Make each waiting command a task whose attempt has failed, and that is due in an hour."""
    now = database.now()
    as_task = {"reason": "task", "line": None, "joins": None, "due_at": NEVER_DUE_TIMESTAMP}
    times = {"task_began_at": now, "task_due_at": now + timedelta(hours=1)}
    database.write(
        retries.update().values(task_type=task_type, error="OSError", **as_task, **times)
    )
