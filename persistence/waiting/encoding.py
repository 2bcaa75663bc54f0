"""How the columns of the table `retries`, and the `retry-` headers, encode a waiting command.

| Kind       | `line` | `joins`     | `due_at`           | `task_due_at` |
|------------|--------|-------------|--------------------|---------------|
| `InList`   | key    | NULL        | its time, or never | NULL          |
| `Dated`    | NULL   | key or NULL | its date           | NULL          |
| `TaskWait` | NULL   | NULL        | never              | its time      |

Other releases read the same rows, so none of this may change.
"""

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.config.masking import mask_secrets
from persistence.engine.bulk import RowValues
from persistence.tables import (
    DEADLINE_SQL,
    SAMPLED_ROW_SQL,
    TRIED_TASK_SQL,
    UNDATED_COMMAND_SQL,
    IndexedType,
    retries,
)
from persistence.waiting.kinds import (
    FROM_SENDER,
    CommandAttempt,
    Dated,
    FromCommand,
    FromEvent,
    FromSchedule,
    FromSender,
    InList,
    NewWaitingCommand,
    Origin,
    Reason,
    ReplyAddress,
    TaskWait,
    WaitingCommand,
    WaitKind,
)

# Columns

NEVER_DUE_TIMESTAMP = datetime(9000, 1, 1, tzinfo=UTC)

WAITING_COMMAND_COLUMNS = (
    retries.c.id,
    retries.c.command_id,
    retries.c.attempt,
    retries.c.reason,
    retries.c.error,
    retries.c.starts,
    retries.c.askers,
    retries.c.line,
    retries.c.place,
    retries.c.joins,
    retries.c.due_at,
    retries.c.task_due_at,
    retries.c.task_lease,
    retries.c.task_began_at,
)


def decode_row(values: Sequence[Any]) -> WaitingCommand:
    """Build a waiting command from a query result that begins with `WAITING_COMMAND_COLUMNS`."""
    row_id, command_id, attempt, reason, error, starts, askers = values[:7]
    line, place, joins, due_at, task_due_at, task_lease, task_began_at = values[7:14]
    wait: WaitKind
    if task_due_at:
        wait = TaskWait(task_due_at, task_lease, task_began_at)
    elif line:
        wait = InList(line, place or 0, None if due_at == NEVER_DUE_TIMESTAMP else due_at)
    else:
        wait = Dated(joins, due_at)
    addresses = decode_reply_addresses(askers)
    return WaitingCommand(row_id, command_id, attempt, wait, reason, error, starts, addresses)


def encode_row(command: NewWaitingCommand, wait: WaitKind, reason: Reason, place: int) -> RowValues:
    """Return the columns of a new row. Outside a list, `place` only tells when the wait began."""
    row: RowValues = {
        "command_id": command.command_id,
        "attempt": command.attempt,
        "body": command.message.body,
        "properties": command.message.properties,
        "askers": encode_reply_addresses(command.reply_addresses),
        "reason": reason.value,
        "error": command.error and mask_secrets(command.error),
        "starts": command.crash_count,
        "place": place,
        "due_at": NEVER_DUE_TIMESTAMP,
        "line": None,
        "joins": None,
        "task_type": None,
        "task_due_at": None,
    }
    match wait:
        case InList():
            row.update(line=wait.key, due_at=wait.due_at or NEVER_DUE_TIMESTAMP)
        case Dated():
            row.update(joins=wait.key, due_at=wait.due_at)
        case TaskWait():
            row.update(task_type=command.message.properties["type"], task_due_at=wait.due_at)
    return row


def decode_reply_addresses(askers: list[list[str | None]] | None) -> tuple[ReplyAddress, ...]:
    return tuple(map(ReplyAddress._make, askers)) if askers else ()


def encode_reply_addresses(addresses: Sequence[ReplyAddress]) -> list[list[str | None]] | None:
    return [list(address) for address in addresses] or None


# Headers

ATTEMPT_NUMBER_HEADER = "retry-attempt"  # the number of this attempt: 2 for the first retry
# The attempt that `MAX_ATTEMPTS` counts from: 1, more after a replay.
FIRST_COUNTED_ATTEMPT_HEADER = "retry-first"
RETRY_HISTORY_HEADER = "retry-history"  # the times of the earlier attempts, separated by spaces
CAUSE_HEADER = "retry-cause"  # in a stored follow-up: the id of the command that has caused it
SCHEDULE_HEADER = "retry-schedule"  # in a stored run of a schedule: the name of the schedule
# In a foreign event and in its command: where the event was published.
EXCHANGE_HEADER = "retry-exchange"
ROUTING_KEY_HEADER = "retry-routing-key"
FOREIGN_EVENT_HEADER = "retry-event"  # marks a body as a foreign event, which is never a command
# A foreign event is stored with the subscription's name as type. This keeps the publisher's type.
PUBLISHED_TYPE_HEADER = "retry-type"
INTERNAL_COMMAND_HEADER = "retry-internal"  # marks a stored follow-up as an `InternalCommand`
# In a stored follow-up: a JSON list with the paths of its fields that have a constant default.
DEFAULTS_HEADER = "retry-defaults"
# In a stored task: 1 if its next failure makes it a dead letter, as after a replay of many.
LAST_TASK_ATTEMPT_HEADER = "retry-last"
# Its value after a `RetryLater` beyond `retry_for`. An early retry or a pause may leave time over.
LAST_IF_TIME_IS_OVER = 2
# In the dead letter of a task, and so in its replay: its give-up task has been stored.
GIVEN_UP_HEADER = "retry-given-up"
GIVE_UP_REASON_HEADER = "retry-reason"  # in a give-up task: the reason of that dead letter
# The last error of a command that was replayed or deferred. Its row has no error, as it does not
# count as failing, but the history tells of it.
EARLIER_ERROR_HEADER = "retry-error"
# Header of a replayed command: the time of its first attempt, and the id of its first dead letter.
REPLAY_ORIGIN_HEADER = "retry-origin"


def decode_origin(headers: Mapping[str, Any]) -> Origin:
    """Return the origin of a stored command. A sender's own headers must never come here."""
    if EXCHANGE_HEADER in headers:
        return FromEvent(str(headers[EXCHANGE_HEADER]), str(headers.get(ROUTING_KEY_HEADER, "")))
    if CAUSE_HEADER in headers:
        try:
            return FromCommand(UUID(str(headers[CAUSE_HEADER])))
        except ValueError:  # An exported dead letter can have been edited.
            return FromCommand(None)
    if SCHEDULE_HEADER in headers:
        return FromSchedule(str(headers[SCHEDULE_HEADER]))
    return FROM_SENDER


def encode_origin(origin: Origin) -> dict[str, Any]:
    """Return the headers that tell where a command comes from."""
    match origin:
        case FromCommand():
            return {CAUSE_HEADER: str(origin.cause_id)}
        case FromSchedule():
            return {SCHEDULE_HEADER: origin.name, INTERNAL_COMMAND_HEADER: 1}
        case FromEvent():
            return {EXCHANGE_HEADER: origin.exchange, ROUTING_KEY_HEADER: origin.routing_key}
        case FromSender():
            return {}


def without_origin(headers: Mapping[str, Any]) -> dict[str, Any]:
    """Remove the headers by which a sender's message could pass for the component's own."""
    names = (
        CAUSE_HEADER,
        SCHEDULE_HEADER,
        EXCHANGE_HEADER,
        ROUTING_KEY_HEADER,
        FOREIGN_EVENT_HEADER,
        INTERNAL_COMMAND_HEADER,
    )
    return {name: value for name, value in headers.items() if name not in names}


def decode_attempt(headers: Mapping[str, Any], number: int) -> CommandAttempt:
    """Return the attempt that a stored command waits for. The inbox has its `number`."""
    first = headers.get(FIRST_COUNTED_ATTEMPT_HEADER)
    if not (isinstance(first, int) and first <= number):
        first = 1
    history = str(headers.get(RETRY_HISTORY_HEADER) or "").split()
    return CommandAttempt(number, first, history)


def encode_attempt(attempt: CommandAttempt) -> dict[str, Any]:
    """Return the headers of a command that waits for this attempt."""
    return {
        ATTEMPT_NUMBER_HEADER: attempt.number,
        FIRST_COUNTED_ATTEMPT_HEADER: attempt.first,
        RETRY_HISTORY_HEADER: " ".join(attempt.history),
    }


# The same in SQL


def _header(name: str) -> sa.ColumnElement[str]:
    text: sa.ColumnElement[str] = retries.c.properties[("headers", name)].as_string()
    return text


def holds_foreign_event(properties: sa.ColumnElement[Any]) -> sa.ColumnElement[bool]:
    """Return the condition that these stored properties are those of a foreign event."""
    marker: sa.ColumnElement[str] = properties["headers", FOREIGN_EVENT_HEADER].as_string()
    return marker.is_not(None)


# A partial index finds the rows of each of these five conditions.
IS_TASK = retries.c.task_type.is_not(None)
IS_TRIED_TASK: sa.ColumnElement[bool] = sa.literal_column(f"({TRIED_TASK_SQL})")
IS_DEADLINE: sa.ColumnElement[bool] = sa.literal_column(f"({DEADLINE_SQL})")
# It waits for a lock, its turn or another attempt.
IS_UNDATED: sa.ColumnElement[bool] = sa.literal_column(f"({UNDATED_COMMAND_SQL})")
IS_SAMPLED: sa.ColumnElement[bool] = sa.literal_column(f"(retries.{SAMPLED_ROW_SQL})")

IS_FOLLOW_UP = _header(CAUSE_HEADER).is_not(None)
# A search for the name is much faster than parsing the JSON, and rules out most rows.
_MAY_BE_REPLAYED = sa.cast(retries.c.properties, sa.Text).contains(REPLAY_ORIGIN_HEADER)
IS_REPLAYED = _MAY_BE_REPLAYED & _header(REPLAY_ORIGIN_HEADER).is_not(None)
HAS_DUE_TIME = retries.c.due_at != NEVER_DUE_TIMESTAMP
NEXT_TIME = sa.func.coalesce(retries.c.task_due_at, retries.c.due_at)
LIST_KEY = sa.func.coalesce(retries.c.line, retries.c.joins)
MESSAGE_TYPE = retries.c.properties["type"].as_string()
DEADLINE_TYPE = IndexedType(retries.c.properties)  # the same, as the index of deadlines has it
# The times of the failed attempts, in UTC and in ISO 8601, the first one first. NULL before any.
# The inbox has only the time of the latest attempt.
ATTEMPT_TIMES = sa.func.nullif(_header(RETRY_HISTORY_HEADER), "")
