"""The conditions that processes store in their status reports, and their wording for display.

Processes of other releases read the stored values, so these must not change.
"""

PROCESS_CONDITION_NO_BROKER = "without the broker"
PROCESS_CONDITION_NO_DATABASE = "without the database"
PROCESS_CONDITION_FROZEN = "frozen"
PROCESS_CONDITION_NOT_REPORTING = "without a sign of life"
PROCESS_CONDITION_BLOCKED = "stuck (probably at a lock)"
PROCESS_CONDITION_NO_PROGRESS = "holding messages without settling any"
PROCESS_CONDITION_CANNOT_WRITE = "held up (the database does not take our work)"
PROCESS_CONDITION_TABLE_LOCKED = (
    "held up (every command waits for a lock, or for what the database refuses)"
)
PROCESS_CONDITION_RELAY_STALLED = "held up (the relay that works leaves messages in the outbox)"
# Some commands wait for a lock. Others are applied, so this is stored only as a past period.
PROCESS_CONDITION_LOCK_WAITS = "retrying commands that wait for a lock"
WAITING_FOR_QUEUE_TAKEOVER = "waiting to take over the queue"
STUCK_IN_COMMAND_PREFIX = "stuck in command "  # followed by the command's id

# Reasons of `/readyz` that have a stored condition.
NOT_READY_CANNOT_WRITE = "cannot write to the database"
NOT_READY_TABLE_LOCKED = "all commands are blocked by a locked table or a refused statement"

_CONDITION_BY_NOT_READY_REASON = {
    NOT_READY_CANNOT_WRITE: PROCESS_CONDITION_CANNOT_WRITE,
    NOT_READY_TABLE_LOCKED: PROCESS_CONDITION_TABLE_LOCKED,
    WAITING_FOR_QUEUE_TAKEOVER: WAITING_FOR_QUEUE_TAKEOVER,
}
_LABEL_BY_CONDITION = {
    PROCESS_CONDITION_NO_BROKER: "disconnected from RabbitMQ",
    PROCESS_CONDITION_NO_DATABASE: "disconnected from the database",
    PROCESS_CONDITION_NOT_REPORTING: "unresponsive",
    PROCESS_CONDITION_BLOCKED: "blocked (probably by a database lock)",
    PROCESS_CONDITION_NO_PROGRESS: "stalled with unacknowledged messages",
    PROCESS_CONDITION_CANNOT_WRITE: "unable to write to the database",
    PROCESS_CONDITION_TABLE_LOCKED: "blocked by a locked table or a refused statement",
    PROCESS_CONDITION_RELAY_STALLED: "waiting for a stalled active relay",
}


def describe_condition(condition: str) -> str:
    """Return a stored condition in words that can follow "is" or "has been"."""
    return _LABEL_BY_CONDITION.get(condition, condition)


def condition_for_not_ready_reason(reason: str) -> str:
    """Return the condition to store for a reason of `/readyz`, without the server's message."""
    summary = reason.partition(": ")[0]
    return _CONDITION_BY_NOT_READY_REASON.get(summary, f"held up ({summary})")
