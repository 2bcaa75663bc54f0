"""The states of a process, their form in the table `processes`, and their wording for people."""

from enum import StrEnum
from typing import NamedTuple
from uuid import UUID


class ProcessState(StrEnum):
    """What a process does, or what keeps it from working.

    The values are stored and appear in JSON. Other releases read them, so they must not change.
    """

    ACTIVE = "active"
    STANDBY = "standby"
    STOPPED = "stopped"  # It has shut down in an orderly way.
    GONE = "gone"  # It has stopped reporting without an orderly shutdown.

    NOT_REPORTING = "without a sign of life"
    FROZEN = "frozen"
    NO_BROKER = "without the broker"
    BROKER_ALARM = "blocked by a memory or disk alarm of RabbitMQ"
    NO_DATABASE = "without the database"
    CANNOT_WRITE = "held up (the database does not take our work)"
    BLOCKED = "stuck (probably at a lock)"
    TABLE_LOCKED = "held up (every command waits for a lock, or for what the database refuses)"
    # Some commands wait for a lock. Others are applied, so this is stored only as a past period.
    LOCK_WAITS = "retrying commands that wait for a lock"
    STUCK_IN_COMMAND = "stuck in command"  # It is stored with the id of the command.
    NO_PROGRESS = "holding messages without settling any"
    WAITING_FOR_TAKEOVER = "waiting to take over the queue"
    RELAY_STALLED = "held up (the relay that works leaves messages in the outbox)"

    # Another release has stored a text that this one does not know. The text is shown as it is.
    UNKNOWN = "unknown"


# Words that can follow "is" or "has been". The other states are shown as they are stored.
_LABELS = {
    ProcessState.NOT_REPORTING: "unresponsive",
    ProcessState.NO_BROKER: "disconnected from RabbitMQ",
    ProcessState.NO_DATABASE: "disconnected from the database",
    ProcessState.CANNOT_WRITE: "unable to write to the database",
    ProcessState.BLOCKED: "blocked (probably by a database lock)",
    ProcessState.TABLE_LOCKED: "blocked by a locked table or a refused statement",
    ProcessState.NO_PROGRESS: "stalled with unacknowledged messages",
    ProcessState.RELAY_STALLED: "waiting for a stalled active relay",
}

# What `/readyz` answers in the states that the main loop reports.
NOT_READY_REASONS = {
    ProcessState.CANNOT_WRITE: "cannot write to the database",
    ProcessState.TABLE_LOCKED: "all commands are blocked by a locked table or a refused statement",
    ProcessState.WAITING_FOR_TAKEOVER: "waiting to take over the queue",
    ProcessState.RELAY_STALLED: "the relay that works leaves messages in the outbox",
}

_STUCK_PREFIX = f"{ProcessState.STUCK_IN_COMMAND} "


def stuck_in_command(command_id: UUID) -> str:
    """Return the text to store for a process that is stuck in the handler of this command."""
    return f"{_STUCK_PREFIX}{command_id}"


class StatePeriod(NamedTuple):
    """A period in which a process was in one state. The column `spans` holds a list of them.

    Attributes:
        what: The state as it is stored. Decide by `state`, and show `label`.
        began: The start, in seconds before the latest status report.
        ended: The end, in seconds before that report; None if the state still holds.
    """

    what: str
    began: float
    ended: float | None = None

    @property
    def state(self) -> ProcessState:
        """The state that the stored text stands for."""
        if self.what.startswith(_STUCK_PREFIX):
            return ProcessState.STUCK_IN_COMMAND
        try:
            return ProcessState(self.what)
        except ValueError:
            return ProcessState.UNKNOWN

    @property
    def command_id(self) -> UUID | None:
        """The command in whose handler the process was stuck, if any."""
        if self.state is not ProcessState.STUCK_IN_COMMAND:
            return None
        try:
            return UUID(self.what.removeprefix(_STUCK_PREFIX))
        except ValueError:
            return None

    @property
    def label(self) -> str:
        """The state in words for people, which can follow "is" or "has been"."""
        return _LABELS.get(self.state, self.what)
