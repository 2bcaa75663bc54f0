"""The states of a long-running operation: a replay of dead letters, or a snapshot."""

from datetime import timedelta
from typing import Final

RUNNING: Final = "running"
DONE: Final = "done"
STOPPED: Final = "stopped"  # a replay met the same failure again, or a snapshot cannot be delivered
CANCELLED: Final = "cancelled"  # an operator has interrupted the operation
BROKEN_OFF: Final = "broken off"  # the process has died, or has lost the database

REASON_CANCELLED_BY_OPERATOR = "An operator cancelled it."
REASON_ABANDONED = "The process that ran it has ended, or has lost the database."


# An operation that has reported no progress for this long counts as abandoned.
OPERATION_ABANDONED_AFTER = timedelta(minutes=2)
