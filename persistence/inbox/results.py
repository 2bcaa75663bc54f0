"""Constants for the results of a command (applied, rejected, ...) and its inbox statuses."""

from typing import Final, Literal, get_args

# The status of a command in the inbox.
InboxStatus = Literal["applied", "rejected", "failed", "retrying"]
# Besides these: `duplicate`, a command that the inbox knew already; `dead`, a dead letter without
# an inbox row of its own; `ignored`, an event that came because a `reply_to` named our queue;
# `deferred`, an attempt of a task that has raised `RetryLater`.
CommandResult = Literal[InboxStatus, "duplicate", "dead", "ignored", "deferred"]

APPLIED: Final = "applied"
REJECTED: Final = "rejected"
FAILED: Final = "failed"
# Any waiting command has this status, also before its first attempt.
RETRYING: Final = "retrying"
DUPLICATE: Final = "duplicate"
DEAD: Final = "dead"
IGNORED: Final = "ignored"
DEFERRED: Final = "deferred"

# Those that any command can have.
COMMAND_RESULTS: tuple[CommandResult, ...] = (*get_args(InboxStatus), DUPLICATE, DEAD, IGNORED)
