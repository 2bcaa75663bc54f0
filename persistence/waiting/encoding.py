"""How the columns of the table `retries`, and the `retry-` headers, encode a waiting command.

| Kind       | `line` | `joins`     | `due_at`           | `task_due_at`      |
|------------|--------|-------------|--------------------|--------------------|
| `InList`   | key    | NULL        | its time, or never | NULL               |
| `Dated`    | NULL   | key or NULL | its date           | NULL               |
| `TaskWait` | NULL   | NULL        | never              | its time, or never |

Other releases read the same rows, so none of this may change. No other module knows the names of
the headers: `RetryHeaders` and `decode_origin` read them, and `encode_headers` writes them.
"""

import json
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime
from operator import methodcaller
from typing import Annotated, Any, TypedDict, Unpack
from uuid import UUID

import sqlalchemy as sa

from persistence.config.masking import mask_secrets
from persistence.engine.bulk import RowValues
from persistence.search.person_search import HeaderRole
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
    LastAttempt,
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
        is_blocked = task_due_at == NEVER_DUE_TIMESTAMP
        wait = TaskWait(task_due_at, task_lease, task_began_at, is_blocked, place or 0)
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
        "task_key": None,
    }
    match wait:
        case InList():
            row.update(line=wait.key, due_at=wait.due_at or NEVER_DUE_TIMESTAMP)
        case Dated():
            row.update(joins=wait.key, due_at=wait.due_at)
        case TaskWait():
            properties = command.message.properties
            key = RetryHeaders(properties.get("headers", {})).ordering_key
            row.update(task_type=properties["type"], task_due_at=wait.due_at, task_key=key)
    return row


def decode_reply_addresses(askers: list[list[str | None]] | None) -> tuple[ReplyAddress, ...]:
    return tuple(map(ReplyAddress._make, askers)) if askers else ()


def encode_reply_addresses(addresses: Sequence[ReplyAddress]) -> list[list[str | None]] | None:
    return [list(address) for address in addresses] or None


# Headers

_PREFIX = "retry-"
_ATTEMPT = "retry-attempt"  # the number of this attempt: 2 for the first retry
_FIRST = "retry-first"  # the attempt that `MAX_ATTEMPTS` counts from: 1, more after a replay
_HISTORY = "retry-history"  # the times of the earlier attempts, separated by spaces
_CAUSE = "retry-cause"  # in a stored follow-up: the id of the command that has caused it
_SCHEDULE = "retry-schedule"  # in a stored run of a schedule: the name of the schedule
# In a foreign event and in its command: where the event was published.
_EXCHANGE = "retry-exchange"
_ROUTING_KEY = "retry-routing-key"
_QUEUE = "retry-queue"  # only if a foreign queue has delivered it
_EVENT = "retry-event"  # marks a body as a foreign event, which is never a command
# A foreign event is stored with the subscription's name as type. This keeps the publisher's type.
_PUBLISHED_TYPE = "retry-type"
# A foreign event is stored without the property `reply_to`, so that no outcome is sent there.
_PUBLISHED_REPLY_TO = "retry-reply-to"
_PUBLISHED_PRIORITY = "retry-priority"
# The message of a callback is stored as a foreign event, with these three objects.
_DELIVERY = "retry-delivery"  # its encoded properties, and whether it was redelivered
_OTHER_HEADERS = "retry-headers"  # those that other foreign events lose, for `forget` to search
_COMMAND = "retry-command"  # the JSON of its command, which has only an id and a key
_INTERNAL = "retry-internal"  # marks a stored follow-up as an `InternalCommand`
# In a stored follow-up: a JSON list with the paths of its fields that have a constant default.
_DEFAULTS = "retry-defaults"
_ORDERING_KEY = "retry-key"  # in a stored task: the hash of its ordering key
_LAST = "retry-last"  # in a stored task: a `LastAttempt`
# In the dead letter of a task, and so in its replay: its give-up task has been stored.
_GIVEN_UP = "retry-given-up"
_GIVE_UP_REASON = "retry-reason"  # in a give-up task: the reason of that dead letter
# The last error of a command that was replayed or deferred. Its row has no error, as it does not
# count as failing, but the history tells of it.
_ERROR = "retry-error"
# In a replayed command: the time of its first attempt, and the id of its first dead letter. A task
# with an ordering key gets it with that letter: the time at which it was stored, and its row's id.
_REPLAY_ORDER = "retry-origin"

_OF_ORIGIN = (_CAUSE, _SCHEDULE, _EXCHANGE, _ROUTING_KEY, _QUEUE, _EVENT, _INTERNAL, _ORDERING_KEY)
_OF_COMMANDS = (
    *(_ATTEMPT, _FIRST, _HISTORY, _REPLAY_ORDER, *_OF_ORIGIN),
    *(_DEFAULTS, _LAST, _GIVEN_UP, _GIVE_UP_REASON, _ERROR, _PUBLISHED_REPLY_TO),
)


class RetryHeaders:
    """The component's own notes in the headers of a stored message. Each part is read on demand.

    An exported dead letter can have been edited, so a header may have any value.
    """

    __slots__ = ("_headers",)

    def __init__(self, headers: Mapping[str, Any]) -> None:
        self._headers = headers

    @property
    def is_internal(self) -> bool:
        return _INTERNAL in self._headers

    @property
    def is_foreign_event(self) -> bool:
        return _EVENT in self._headers

    @property
    def is_given_up(self) -> bool:
        return _GIVEN_UP in self._headers

    @property
    def has_waited(self) -> bool:
        return _ATTEMPT in self._headers

    @property
    def cause_text(self) -> str:
        return str(self._headers.get(_CAUSE, ""))

    @property
    def give_up_reason(self) -> str:
        return str(self._headers.get(_GIVE_UP_REASON, ""))

    @property
    def earlier_error(self) -> str | None:
        return self._headers.get(_ERROR)

    @property
    def replay_order(self) -> str | None:
        return self._headers.get(_REPLAY_ORDER)

    @property
    def ordering_key(self) -> UUID | None:
        if _ORDERING_KEY not in self._headers:
            return None
        try:
            return UUID(str(self._headers[_ORDERING_KEY]))
        except ValueError:
            return None

    @property
    def last_attempt(self) -> LastAttempt:
        value = self._headers.get(_LAST)
        if not value:
            return LastAttempt.NO
        return LastAttempt.YES if value == LastAttempt.YES else LastAttempt.IF_TIME_IS_OVER

    @property
    def default_paths(self) -> set[str]:
        try:
            return set(json.loads(self._headers.get(_DEFAULTS, "[]")))
        except ValueError, TypeError:  # It was cut off or edited, so no field may be ignored.
            return set()

    @property
    def published_reply_to(self) -> str | None:
        return _text_or_none(self._headers.get(_PUBLISHED_REPLY_TO))

    @property
    def published_priority(self) -> int | None:
        priority = self._headers.get(_PUBLISHED_PRIORITY)
        return priority if isinstance(priority, int) else None

    @property
    def delivery(self) -> dict[str, Any]:
        return _object_or_empty(self._headers.get(_DELIVERY))

    @property
    def command(self) -> dict[str, Any]:
        return _object_or_empty(self._headers.get(_COMMAND))

    def published_type(self, stored_type: str | None) -> object:
        return self._headers.get(_PUBLISHED_TYPE, stored_type)

    def attempt(self, number: int | None = None) -> CommandAttempt:
        """Return the attempt that the command waits for. Pass its `number` if the inbox has it."""
        if number is None:
            stored_number = self._headers.get(_ATTEMPT)
            number = stored_number if isinstance(stored_number, int) else 1
        first = self._headers.get(_FIRST)
        if not (isinstance(first, int) and first <= number):
            first = 1
        return CommandAttempt(number, first, str(self._headers.get(_HISTORY) or "").split())


def decode_origin(headers: Mapping[str, Any]) -> Origin:
    """Return the origin of a stored command. A sender's own headers must never come here."""
    if _EXCHANGE in headers:
        routing_key = str(headers.get(_ROUTING_KEY, ""))
        return FromEvent(str(headers[_EXCHANGE]), routing_key, _text_or_none(headers.get(_QUEUE)))
    if _CAUSE in headers:
        try:
            return FromCommand(UUID(str(headers[_CAUSE])))
        except ValueError:  # An exported dead letter can have been edited.
            return FromCommand(None)
    if _SCHEDULE in headers:
        return FromSchedule(str(headers[_SCHEDULE]))
    return FROM_SENDER


def _text_or_none(value: object) -> str | None:
    return None if value is None else str(value)


def _object_or_empty(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


# This is asked of each message in the queue, so it runs no Python code.
claimed_attempt_number: Callable[[Mapping[str, Any]], object] = methodcaller("get", _ATTEMPT)


class _Changes(TypedDict, total=False):
    """The arguments of `encode_headers`. One that is stored in a single header has its name."""

    origin: Origin
    attempt: CommandAttempt
    attempt_number: Annotated[int, _ATTEMPT]
    is_internal: Annotated[bool, _INTERNAL]
    is_foreign_event: Annotated[bool, _EVENT]
    is_given_up: Annotated[bool, _GIVEN_UP]
    give_up_reason: Annotated[str, _GIVE_UP_REASON]
    earlier_error: Annotated[str, _ERROR]
    replay_order: Annotated[str, _REPLAY_ORDER]
    last_attempt: Annotated[LastAttempt, _LAST]
    ordering_key: Annotated[str, _ORDERING_KEY]
    default_paths: Annotated[str, _DEFAULTS]
    published_type: Annotated[str | None, _PUBLISHED_TYPE]
    published_reply_to: Annotated[str, _PUBLISHED_REPLY_TO]
    published_priority: Annotated[int, _PUBLISHED_PRIORITY]
    delivery: Annotated[dict[str, Any], _DELIVERY]
    other_headers: Annotated[dict[str, Any], _OTHER_HEADERS]
    command: Annotated[dict[str, Any], _COMMAND]


def encode_headers(**changes: Unpack[_Changes]) -> dict[str, Any]:
    """Return the headers that store these values, in their order. A false flag has no header."""
    headers: dict[str, Any] = {}
    for field, value in changes.items():
        match value:
            case FromCommand():
                headers[_CAUSE] = str(value.cause_id)
            case CommandAttempt():
                headers[_ATTEMPT] = value.number
                headers[_FIRST] = value.first
                headers[_HISTORY] = " ".join(value.history)
            case FromSchedule():
                headers |= {_SCHEDULE: value.name, _INTERNAL: 1}
            case FromEvent():
                headers |= {_EXCHANGE: value.exchange, _ROUTING_KEY: value.routing_key}
                if value.queue is not None:
                    headers[_QUEUE] = value.queue
            case FromSender() | False:
                pass
            case _:
                (name,) = _Changes.__annotations__[field].__metadata__
                headers[name] = int(value) if isinstance(value, int) else value
    return headers


def is_retry_header(name: str) -> bool:
    """Tell whether a name is reserved for these headers, also for those of other releases."""
    return name.startswith(_PREFIX)


def select_retry_headers(headers: Mapping[str, Any]) -> dict[str, Any]:
    """Return the headers that a command keeps, however many others it has."""
    return {name: headers[name] for name in _OF_COMMANDS if name in headers}


def select_long_headers(headers: Mapping[str, Any]) -> dict[str, Any]:
    """Return the headers whose text must not be cut to the usual length."""
    return {_DEFAULTS: headers[_DEFAULTS]} if _DEFAULTS in headers else {}


def select_errors(headers: Mapping[str, Any]) -> dict[str, str]:
    """Return the headers that have the text of an error."""
    names = (_ERROR, _GIVE_UP_REASON)
    return {name: headers[name] for name in names if isinstance(headers.get(name), str)}


def without_origin(headers: Mapping[str, Any]) -> dict[str, Any]:
    """Remove the headers by which a sender's message could pass for the component's own."""
    return {name: value for name, value in headers.items() if name not in _OF_ORIGIN}


def without_failures(headers: Mapping[str, Any]) -> dict[str, Any]:
    """Remove the headers that failed attempts and replays have added."""
    names = (_ERROR, _LAST, _REPLAY_ORDER)
    return {name: value for name, value in headers.items() if name not in names}


def without_ordering_key(headers: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in headers.items() if name != _ORDERING_KEY}


def role_in_search(name: str) -> HeaderRole | None:
    """Return how `forget` treats one of these headers; None for any other header."""
    roles = {
        _ROUTING_KEY: HeaderRole.NAME,
        _PUBLISHED_REPLY_TO: HeaderRole.SENDER,
        _CAUSE: HeaderRole.ID,
        _COMMAND: HeaderRole.ID,
        _OTHER_HEADERS: HeaderRole.ID,
        _SCHEDULE: HeaderRole.SCHEDULE,
    }
    return roles.get(name, HeaderRole.OWN) if is_retry_header(name) else None


# The same in SQL


def _header(name: str, properties: sa.ColumnElement[Any]) -> sa.ColumnElement[str]:
    text: sa.ColumnElement[str] = properties["headers", name].as_string()
    return text


def holds_foreign_event(properties: sa.ColumnElement[Any]) -> sa.ColumnElement[bool]:
    """Return the condition that these stored properties are those of a foreign event."""
    return _header(_EVENT, properties).is_not(None)


def holds_run(properties: sa.ColumnElement[Any]) -> sa.ColumnElement[bool]:
    """Return the condition that these stored properties are those of a run of a schedule."""
    return _header(_SCHEDULE, properties).is_not(None)


def replay_order_in(properties: sa.ColumnElement[Any]) -> sa.ColumnElement[str]:
    return _header(_REPLAY_ORDER, properties)


# A partial index finds the rows of each of these five conditions.
IS_TASK = retries.c.task_type.is_not(None)
IS_TRIED_TASK: sa.ColumnElement[bool] = sa.literal_column(f"({TRIED_TASK_SQL})")
IS_DEADLINE: sa.ColumnElement[bool] = sa.literal_column(f"({DEADLINE_SQL})")
# It waits for a lock, its turn or another attempt.
IS_UNDATED: sa.ColumnElement[bool] = sa.literal_column(f"({UNDATED_COMMAND_SQL})")
IS_SAMPLED: sa.ColumnElement[bool] = sa.literal_column(f"(retries.{SAMPLED_ROW_SQL})")

CAUSE_TEXT = _header(_CAUSE, retries.c.properties)
IS_FOLLOW_UP = CAUSE_TEXT.is_not(None)
# A search for the name is much faster than parsing the JSON, and rules out most rows.
_MAY_BE_REPLAYED = sa.cast(retries.c.properties, sa.Text).contains(_REPLAY_ORDER)
IS_REPLAYED = _MAY_BE_REPLAYED & replay_order_in(retries.c.properties).is_not(None)
# A replay stores a new row, which does not know the earlier claims. So it counts as one.
MAY_HAVE_RUN_CONDITION = IS_TASK & sa.or_(
    retries.c.task_began_at.is_not(None),
    retries.c.attempt > 1,
    IS_REPLAYED,
)
HAS_DUE_TIME = retries.c.due_at != NEVER_DUE_TIMESTAMP
IS_BLOCKED_TASK = retries.c.task_due_at == NEVER_DUE_TIMESTAMP  # by an earlier one of its key
NEXT_TIME = sa.func.coalesce(retries.c.task_due_at, retries.c.due_at)
LIST_KEY = sa.func.coalesce(retries.c.line, retries.c.joins)
MESSAGE_TYPE = retries.c.properties["type"].as_string()
DEADLINE_TYPE = IndexedType(retries.c.properties)  # the same, as the index of deadlines has it
# The times of the failed attempts, in UTC and in ISO 8601, the first one first. NULL before any.
# The inbox has only the time of the latest attempt.
ATTEMPT_TIMES = sa.func.nullif(_header(_HISTORY, retries.c.properties), "")
