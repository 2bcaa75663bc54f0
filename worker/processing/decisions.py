"""Decides what happens to a command. These functions read nothing and change nothing.

`decide_command` goes through the following cases, and the first that fits wins:

1. The message is an event: `Ignore`. Or its sender may not send it, or it has an id of the form
   that is reserved for follow-ups: `Fail`.
2. The inbox knows its `command_id`: `Duplicate`, or `Fail` if a sender's content is another.
3. The message is invalid, or names an aggregate of another shard: `Fail`. Or the command's class
   has raised a `DomainError`: `Reject`.
4. It has a date in the future: `Wait` for the date. It does not delay other commands until then.
5. Its aggregate has a wait list: `Wait` at the end of the list, for its turn. (With parallel
   consumers, a new command passes a list that is not blocked.)
6. Another transaction has locked an aggregate that it names: `Wait` for the lock.
7. Too many processes have crashed while they had it: `Fail`.
8. The project's classes have raised another exception while it was decoded, or it is a stored
   command with a type, version or field that this release does not know: `FailAttempt`.
9. It is a task that a subscription has returned: `StartTask`. Or another task, whose row is not
   marked as one: `Wait` for a task process.
10. Otherwise: `Run` its handler.

A command that waits is stored as a row of the table `retries` and acknowledged, so commands of
other aggregates go on. The scheduler puts it into a later batch, where it is decided again.

A lock uses up none of a command's attempts. `locks/__init__.py` has the kinds of locks.
"""

from collections.abc import Callable, Set
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NamedTuple

from domain.exceptions import DomainError
from domain.ids import is_derived_command_id
from domain.messages import Command, Task
from persistence.dead_letters.store import DEAD_LETTER_KIND_REUSED_ID, DEAD_LETTER_KIND_WRONG_SHARD
from persistence.engine.errors import PersistenceError, StaleSession, TransactionConflict
from persistence.inbox.results import FAILED, RETRYING
from persistence.inbox.store import InboxEntry
from persistence.waiting.kinds import FROM_SENDER, INTERRUPTED_COMMAND_ERROR, FromEvent, Reason
from schemas.errors import Undecodable
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.processing import older_releases
from worker.processing.decoding import (
    FAILURE_KIND_CRASH,
    DecodedMessage,
    may_be_known_to_another_release,
)
from worker.processing.event_repeats import REUSED_EVENT_ID_REASON, reuses_id
from worker.processing.failure_texts import describe_failed_attempt, masked_error_class_and_message
from worker.processing.headers import (
    read_delivery_time,
    read_expected_version,
)

DATABASE_ERROR_RETRY_DELAY = timedelta(seconds=2)
RESERVED_COMMAND_ID_REASON = (
    "This command_id has the form that is reserved for the component's own commands."
)


@dataclass(frozen=True, slots=True)
class Run:
    """The decision to call a command's handler, if the aggregate has the expected version."""

    expected_version: int | None = None


@dataclass(frozen=True, slots=True)
class Wait:
    """The decision to store a command until `due_at` or, without that, until its turn.

    `error` tells why it could not run, and may quote data. `logged_error` never does. A command
    that waits for a lock and has an `error` gets a batch of its own.
    """

    reason: Reason
    due_at: datetime | None = None
    error: str | None = None
    logged_error: str | None = None


@dataclass(frozen=True, slots=True)
class StartTask:
    """The decision to store the task of a foreign event as a follow-up of that event.

    Every subscriber derives the same id for an event, so the task needs another one.
    """


@dataclass(frozen=True, slots=True)
class Duplicate:
    """The decision not to apply a repeated command; its sender gets the outcome on request."""


@dataclass(frozen=True, slots=True)
class Reject:
    """The decision to reject a command without a handler: its class has refused its content."""

    rejection: DomainError


@dataclass(frozen=True, slots=True)
class Fail:
    """The decision to make a command a dead letter. `decoding_error` is set if it is invalid."""

    kind: str
    reason: str
    decoding_error: Undecodable | None = None


@dataclass(frozen=True, slots=True)
class FailAttempt:
    """The decision to count a failed attempt: the command is retried, or fails after the last.

    `is_final`: another attempt would end alike, so this one is the last.
    """

    error: Exception
    is_final: bool = False


@dataclass(frozen=True, slots=True)
class Ignore:
    """The decision to drop a stray event, or an incoming command whose row is gone."""


Decision = Run | Wait | StartTask | Duplicate | Reject | Fail | FailAttempt | Ignore


class WaitListState(NamedTuple):
    """The obstacles to running a command: earlier commands of its aggregate, or a lock.

    Attributes:
        has_earlier_commands: Other commands of its aggregate wait, and come before it.
        is_ready: The first of those could run now.
        is_locked: Another transaction has locked an aggregate that the command names.
        retry_delay: The time after which the command is then tried again.
    """

    has_earlier_commands: bool = False
    is_ready: bool = False
    is_locked: bool = False
    retry_delay: timedelta = timedelta()


class BatchContext(NamedTuple):
    """The time, settings and permission check that are used to decide all commands of a batch.

    Attributes:
        now: The database's time. A batch reads it once, so that equal dates are decided alike.
        max_attempts: The setting `MAX_ATTEMPTS`.
        keeps_order: False if consumers work in parallel (`SINGLE_ACTIVE_CONSUMER=false`).
        why_not_allowed: Takes a type and a user, and returns the reason for a refusal, or None.
        internal_command_types: The types that no sender may send.
        find_foreign_aggregate: Describes a command's aggregate that another shard owns, or returns
            None. Only a shard has this function.
    """

    now: datetime
    max_attempts: int
    keeps_order: bool
    why_not_allowed: Callable[[str, str | None], str | None]
    internal_command_types: Set[str] = frozenset()
    find_foreign_aggregate: Callable[[Command], str | None] | None = None


Decide = Callable[[DecodedMessage, InboxEntry | None, WaitListState, BatchContext], Decision]

_RUN_HANDLER_DECISION = Run()
_WAIT_BEHIND_EARLIER_COMMANDS = Wait(Reason.TURN)


def decide_command(
    item: DecodedMessage, entry: InboxEntry | None, wait_list: WaitListState, context: BatchContext
) -> Decision:
    """Decide whether a command runs, waits, fails, is rejected, is a duplicate or is ignored."""
    decision = _decide_if_duplicate_or_forbidden(item, entry, context)
    # A shortcut for speed: without shards, cases 3 and 4 need an error or headers.
    may_apply = item.command is None or item.message.headers or context.find_foreign_aggregate
    if decision is None and may_apply:
        decision = _decide_if_invalid_or_delayed(item, entry, context)
    if decision is not None:
        return decision
    if wait_list.has_earlier_commands and not _may_overtake_waiting_commands(
        item, wait_list, context
    ):
        return _WAIT_BEHIND_EARLIER_COMMANDS
    if wait_list.is_locked:
        return Wait(Reason.LOCK, context.now + wait_list.retry_delay)
    return _decide_to_run_or_fail(item, context)


def decide_ahead_of_list(
    item: DecodedMessage, entry: InboxEntry | None, _: WaitListState, context: BatchContext
) -> Decision:
    """Decide as `decide_command` does, but as if no other command waited."""
    return decide_command(item, entry, WaitListState(), context)


def decide_refused(
    item: DecodedMessage,
    entry: InboxEntry | None,
    wait_list: WaitListState,
    context: BatchContext,
    error: Exception,
) -> Decision:
    """Decide as `decide_command` does, but count a failed attempt instead of running a command."""
    decision = decide_command(item, entry, wait_list, context)
    return FailAttempt(error) if isinstance(decision, Run | StartTask) else decision


def decide_after_rollback(
    item: DecodedMessage,
    entry: InboxEntry | None,
    wait_list: WaitListState,
    context: BatchContext,
    decision: Decision,
) -> Decision:
    """Decide about a command that has had its turn: as given, unless it was settled meanwhile."""
    usual = decide_ahead_of_list(item, entry, wait_list, context)
    return decision if isinstance(usual, Run) else usual


def decide_deferred(
    item: DecodedMessage,
    entry: InboxEntry | None,
    wait_list: WaitListState,
    context: BatchContext,
    wait: Wait,
) -> Decision:
    """Decide as `decide_command` does, but let a command wait instead of running it."""
    decision = _decide_if_duplicate_or_forbidden(item, entry, context)
    if decision is None:
        decision = _decide_if_invalid_or_delayed(item, entry, context)
    if decision is not None:
        return decision
    return Wait(Reason.TURN, error=wait.error) if wait_list.has_earlier_commands else wait


def decide_dead_lettered(
    item: DecodedMessage,
    entry: InboxEntry | None,
    _: WaitListState,
    context: BatchContext,
    command_queue: str,
) -> Decision:
    """Decide about a message that the broker has moved to the dead-letter queue. It never runs."""
    if decision := _decide_if_duplicate_or_forbidden(item, entry, context):
        return decision
    match item.message.headers.get("x-death"):
        # The broker puts the latest entry first. Senders and other queues can add entries.
        case [{"queue": queue, "reason": "expired"}, *_] if queue == command_queue:
            return Fail("expired", "It waited longer than its sender allowed.")
    return Fail(
        FAILURE_KIND_CRASH,
        "The command reached the queue's delivery limit before a consumer could store it.",
    )


def wait_after_database_error(
    error: PersistenceError, now: datetime, delay: timedelta = DATABASE_ERROR_RETRY_DELAY
) -> Wait:
    """Return the decision to retry a command later, after a database error that it did not cause.

    No attempt is counted. Unless a lock or a deadlock was the cause, operators see the command
    among the failing ones, with the error.
    """
    due_at = now + delay
    summary = f"{type(error).__name__}: {error}"
    if isinstance(error, TransactionConflict) and not isinstance(error, StaleSession):
        return Wait(Reason.LOCK, due_at, summary, summary)
    details = describe_failed_attempt(masked_error_class_and_message(error), frames=None)
    return Wait(Reason.ATTEMPT, due_at, details, summary)


def wait_as_suspected_poison(now: datetime) -> Wait:
    """Return the decision to store a suspected poison message, to be run from the table at once."""
    return Wait(Reason.ATTEMPT, now, INTERRUPTED_COMMAND_ERROR)


def is_awaited_attempt(item: DecodedMessage, entry: InboxEntry | None) -> bool:
    """Tell whether a stored command is the retry that its inbox entry expects, not a stale copy."""
    if entry is None or entry.status != RETRYING or item.row is None:
        return False
    return item.row.attempt == entry.attempt


def has_crashed_too_often(item: DecodedMessage, max_attempts: int) -> bool:
    """Tell whether a command has crashed so many processes that it must fail without running."""
    # Require two crashes: another command in the batch may have caused the first.
    return item.row is not None and item.crash_count >= max(2, max_attempts)


def _decide_if_duplicate_or_forbidden(
    item: DecodedMessage, entry: InboxEntry | None, context: BatchContext
) -> Decision | None:
    """Return the decision for a stray event, forbidden sender or known command id; else None."""
    if item.is_event:
        return Ignore()
    refusal = _why_sender_is_refused(item, entry, context)
    if refusal:
        return Fail(SENDER_NOT_ALLOWED_ERROR_CODE, refusal)
    if entry is None or is_awaited_attempt(item, entry):
        return None
    return _decide_for_known_id(item, entry)


def _decide_for_known_id(item: DecodedMessage, entry: InboxEntry) -> Decision:
    """Decide whether a command whose id the inbox knows is a duplicate, or fails."""
    if isinstance(item.message.origin, FromEvent):
        if reuses_id(item.event, entry):
            return Fail(DEAD_LETTER_KIND_REUSED_ID, REUSED_EVENT_ID_REASON)
        return Duplicate()  # whatever its command: the same event may be translated differently
    is_same_content = older_releases.message_matches_stored_digest(item, entry.digest)
    if isinstance(item.error, Undecodable) and not (is_same_content and entry.status == FAILED):
        return fail_as_invalid(item.error)
    if not is_same_content:
        return Fail(DEAD_LETTER_KIND_REUSED_ID, "Another command had this command_id before.")
    return Duplicate()


def _why_sender_is_refused(
    item: DecodedMessage, entry: InboxEntry | None, context: BatchContext
) -> str | None:
    """Return why a command's sender may not use its type or its id; None if the sender may."""
    message = item.message
    if not message.is_stored and item.command_id and is_derived_command_id(item.command_id):
        return RESERVED_COMMAND_ID_REASON
    # Only a message that a sender publishes is checked; a stored one was checked when it came.
    # A replay is checked again.
    if message.is_stored and (entry is not None or message.origin is not FROM_SENDER):
        return None
    # The releases that published retries had no internal commands.
    is_public = message.type not in context.internal_command_types
    if entry is not None and is_public and older_releases.is_legacy_retry_message(message):
        return None
    return context.why_not_allowed(message.type or "", message.user_id)


def _decide_if_invalid_or_delayed(
    item: DecodedMessage, entry: InboxEntry | None, context: BatchContext
) -> Decision | None:
    """Return the decision for an invalid, rejected, foreign or future-dated command; else None."""
    if isinstance(item.error, Undecodable) and not _may_be_command_of_newer_release(
        item, item.error
    ):
        return fail_as_invalid(item.error)
    if isinstance(item.error, DomainError):
        return Reject(item.error)
    find_foreign = context.find_foreign_aggregate
    if find_foreign and item.command and (foreign := find_foreign(item.command)):
        return Fail(DEAD_LETTER_KIND_WRONG_SHARD, f"The command names {foreign}.")
    headers = item.message.command_headers
    try:
        read_expected_version(headers)
        date = read_delivery_time(headers, context.now) if entry is None else None
    except Undecodable as fault:
        return fail_as_invalid(fault)
    return Wait(Reason.DATE, date) if date else None


def _decide_to_run_or_fail(item: DecodedMessage, context: BatchContext) -> Decision:
    """Decide to run a command, unless it has crashed too many processes or its decoding raised."""
    if has_crashed_too_often(item, context.max_attempts):
        reason = (
            f"The consumer exited {item.crash_count} times while running this command, or was cut"
            " off from the database."
        )
        return Fail(FAILURE_KIND_CRASH, reason)
    if item.error is not None:
        return FailAttempt(item.error)
    if isinstance(item.command, Task):
        is_from_event = isinstance(item.message.origin, FromEvent)
        return StartTask() if is_from_event else Wait(Reason.TASK, context.now)
    headers = item.message.command_headers
    version = read_expected_version(headers) if headers else None
    return _RUN_HANDLER_DECISION if version is None else Run(version)


def _may_be_command_of_newer_release(item: DecodedMessage, fault: Undecodable) -> bool:
    """Tell whether a stored command is unreadable here, but perhaps not for a newer release."""
    is_stored_command = item.row is not None and item.command_id is not None
    return is_stored_command and may_be_known_to_another_release(fault) and bool(item.message.type)


def _may_overtake_waiting_commands(
    item: DecodedMessage, wait_list: WaitListState, context: BatchContext
) -> bool:
    """Tell whether a new command may run before its aggregate's waiting, unblocked commands.

    Parallel consumers promise no order, and together they would fill a list faster than the one
    consumer that takes waiting commands can empty it.
    """
    return not context.keeps_order and wait_list.is_ready and item.row is None


def fail_as_invalid(fault: Undecodable) -> Fail:
    """Return the decision to make a dead letter of a message that cannot be decoded."""
    return Fail(fault.kind, fault.reason, fault)
