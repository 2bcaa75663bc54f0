"""Lets an application service wait long for a busy row, without making others lose a deadlock.

Nobody knows which statement needs the row, so the lock timeout is chosen before each. PostgreSQL
looks for a deadlock once, a second after a session has begun to wait, and cancels that session.
"""

from time import sleep
from typing import NamedTuple

from persistence.engine.database import Transaction

# Whoever begins to wait for our rows in the first second leaves the deadlock to us. Whoever begins
# later looks for it only after this time.
MAX_SECONDS_WITH_ROWS = 1.9
# Those who have queued behind us for a row need a moment to begin their next wait.
SETTLING_SECONDS = 0.005

# A savepoint gets a transaction id, beside that of the batch, when it first locks or writes a row.
_CHOOSE_LOCK_TIMEOUT = """
    SELECT set_config('lock_timeout', CASE
        WHEN bool_or(NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid)))
            THEN %(when_blocking)s
        WHEN count(*) FILTER (WHERE pid = pg_backend_pid() AND locktype = 'transactionid') > 1
            THEN %(with_rows)s
        ELSE %(without_rows)s
    END, true)
    FROM pg_locks WHERE NOT granted OR pid = pg_backend_pid()
"""


class LongWait(NamedTuple):
    """How long the first command of a batch waits for locks.

    Attributes:
        seconds: As long as it has locked no row.
        brief_seconds: Once another session waits for it.
    """

    seconds: float
    brief_seconds: float

    def prepare_statement(self, transaction: Transaction) -> None:
        """Set the lock timeout for the next statement. May raise an error of the driver."""
        if not (transaction.is_postgresql and transaction.is_usable):
            return
        sleep(SETTLING_SECONDS)
        timeouts = {
            "when_blocking": self.brief_seconds,
            "with_rows": min(self.seconds, MAX_SECONDS_WITH_ROWS),
            "without_rows": self.seconds,
        }
        milliseconds = {name: str(int(seconds * 1000)) for name, seconds in timeouts.items()}
        transaction.driver.execute(_CHOOSE_LOCK_TIMEOUT, milliseconds)
