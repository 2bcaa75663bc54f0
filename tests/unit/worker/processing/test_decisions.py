"""The decisions about a command, as tables. They need no database."""

from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from domain.exceptions import DomainError
from persistence.engine.errors import LockTimeout
from persistence.inbox.store import InboxEntry
from persistence.waiting.kinds import InList, Reason, WaitingCommand
from schemas.digests import command_digest
from tests.support.messages import UPDATE, read, update
from worker.processing.decisions import (
    BatchContext,
    Decision,
    Duplicate,
    Fail,
    FailAttempt,
    Ignore,
    Reject,
    Run,
    Wait,
    WaitListState,
    decide_command,
    decide_dead_lettered,
    decide_deferred,
    wait_after_database_error,
    wait_as_suspected_poison,
)
from worker.processing.decoding import DecodedMessage

NOW = datetime(2030, 1, 1, tzinfo=UTC)
IN_A_MINUTE = NOW + timedelta(minutes=1)
QUEUE = "tests.commands"
THING_ID = uuid4()
BODY = update(THING_ID)
COMMAND_ID = UUID(BODY["command_id"])
BUG = RuntimeError("a bug")
REFUSAL = DomainError("The class refuses this value.")

CONTEXT = BatchContext(
    NOW,
    max_attempts=3,
    keeps_order=True,
    why_not_allowed=lambda type_, user: "It is a stranger." if user == "stranger" else None,
)

FREE = WaitListState()
LOCKED = WaitListState(is_locked=True, retry_delay=timedelta(seconds=1))
BLOCKED_LIST = WaitListState(has_earlier_commands=True)
READY_LIST = WaitListState(has_earlier_commands=True, is_ready=True)
LOCKED_LIST = WaitListState(has_earlier_commands=True, is_locked=True)

FOR_DATE = Wait(Reason.DATE, IN_A_MINUTE)
FOR_TURN = Wait(Reason.TURN)
FOR_LOCK = Wait(Reason.LOCK, NOW + LOCKED.retry_delay)


def with_headers(headers: dict[str, Any]) -> DecodedMessage:
    return read(UPDATE, BODY, headers=headers)


def raising(item: DecodedMessage, error: Exception) -> DecodedMessage:
    """Return the message as it is decoded if the project's classes raise an exception."""
    return item._replace(command=None, error=error)


def stored(item: DecodedMessage, attempt: int = 2, crashes: int = 0) -> DecodedMessage:
    """Return the message as it comes from the table of waiting commands."""
    row = WaitingCommand(
        1, COMMAND_ID, attempt, InList(THING_ID, 1, NOW), Reason.ATTEMPT, crash_count=crashes
    )
    return item._replace(message=item.message._replace(is_stored=True), row=row)


def known(status: str, item: DecodedMessage | None = None) -> InboxEntry:
    return InboxEntry(COMMAND_ID, (item or VALID).digest, status, attempt=2)


VALID = read(UPDATE, BODY)
EVENT = VALID._replace(command=None, command_id=None)
INVALID = read(UPDATE, {**BODY, "value": 7})
OTHER_CONTENT = read(UPDATE, {**BODY, "value": "another"})
COMPRESSED = read(UPDATE, BODY, content_encoding="gzip")
UNKNOWN_TYPE = read("thing.Paint", BODY)
UNKNOWN_VERSION = with_headers({"schema-version": 2})
FROM_STRANGER = read(UPDATE, BODY, user_id="stranger")
DATED = with_headers({"deliver-at": IN_A_MINUTE.isoformat()})
DELAYED = with_headers({"x-delay": 60_000})
WAITING = known("retrying")

UPPER_CASE_BODY = {**BODY, "thing_id": "ABCDEF00-0000-4000-8000-000000000000"}
FIRST_RELEASE_ENTRY = InboxEntry(
    COMMAND_ID, command_digest(UPDATE, UPPER_CASE_BODY, skip_normalization=True), "applied", 1
)

# In these tables, a text stands for a `Fail` of that kind.
Expected = Decision | str

# The cases that all three functions decide alike: message, inbox entry, decision.
FROM_INBOX: dict[str, tuple[DecodedMessage, InboxEntry | None, Expected]] = {
    "event": (EVENT, None, Ignore()),
    "stranger": (FROM_STRANGER, None, "not-allowed"),
    "stranger's invalid message": (read(UPDATE, b"{", user_id="stranger"), None, "not-allowed"),
    "stranger's copy": (FROM_STRANGER, known("applied"), "not-allowed"),
    "copy of an applied command": (VALID, known("applied"), Duplicate()),
    "copy of a rejected command": (VALID, known("rejected"), Duplicate()),
    "copy of a failed command": (VALID, known("failed"), Duplicate()),
    "copy of a waiting command": (VALID, WAITING, Duplicate()),
    "copy with a date": (DATED, known("applied"), Duplicate()),
    "copy whose class raises": (raising(VALID, BUG), known("applied"), Duplicate()),
    "copy that claims the attempt": (with_headers({"retry-attempt": 2}), WAITING, Duplicate()),
    "copy of an invalid message": (INVALID, known("failed", INVALID), Duplicate()),
    "digest of the first release": (
        read(UPDATE, UPPER_CASE_BODY),
        FIRST_RELEASE_ENTRY,
        Duplicate(),
    ),
    "row of an earlier attempt": (stored(VALID, attempt=1), WAITING, Duplicate()),
    "row of an ended command": (stored(VALID), known("applied"), Duplicate()),
    "reused id": (OTHER_CONTENT, known("applied"), "command-id-reused"),
    "reused id of a waiting command": (OTHER_CONTENT, WAITING, "command-id-reused"),
    "invalid message with a known id": (INVALID, known("applied"), "invalid"),
    "malformed copy of an applied command": (COMPRESSED, known("applied"), "malformed"),
}

# The cases that do not depend on the wait list, whether the batch is applied or deferred.
FROM_MESSAGE: dict[str, tuple[DecodedMessage, InboxEntry | None, Expected]] = {
    "invalid": (INVALID, None, "invalid"),
    "malformed": (COMPRESSED, None, "malformed"),
    "unknown type": (UNKNOWN_TYPE, None, "unknown-type"),
    "unknown version": (UNKNOWN_VERSION, None, "unknown-type"),
    "stored and invalid": (stored(INVALID), WAITING, "invalid"),
    "stored without a type": (stored(read(None, BODY)), WAITING, "unknown-type"),
    "refused by its class": (raising(VALID, REFUSAL), None, Reject(REFUSAL)),
    "stored and refused by its class": (stored(raising(VALID, REFUSAL)), WAITING, Reject(REFUSAL)),
    "invalid expected version": (with_headers({"expected-version": "new"}), None, "invalid"),
    "invalid date": (with_headers({"deliver-at": "tomorrow"}), None, "invalid"),
    "date too far away": (with_headers({"x-delay": 10**13}), None, "invalid"),
    "date": (DATED, None, FOR_DATE),
    "delay": (DELAYED, None, FOR_DATE),
    "date, and its class raises": (raising(DATED, BUG), None, FOR_DATE),
}

# The commands that get as far as an attempt if nothing is in their way.
ATTEMPTS: dict[str, tuple[DecodedMessage, InboxEntry | None, Expected]] = {
    "new": (VALID, None, Run()),
    "expected version": (with_headers({"expected-version": 3}), None, Run(3)),
    "expected version 0": (with_headers({"expected-version": 0}), None, Run(0)),
    "expected version as text": (with_headers({"expected-version": "3"}), None, Run(3)),
    "date that is now": (with_headers({"deliver-at": NOW.isoformat()}), None, Run()),
    "stored": (stored(VALID), WAITING, Run()),
    "stored, and its delay has passed": (stored(DELAYED), WAITING, Run()),
    "stored, and its sender is not allowed any more": (stored(FROM_STRANGER), WAITING, Run()),
    "few crashes": (stored(VALID, crashes=2), WAITING, Run()),
    "too many crashes": (stored(VALID, crashes=3), WAITING, "crash"),
    "its class raises": (raising(VALID, BUG), None, FailAttempt(BUG)),
    "stored, of an unknown type": (stored(UNKNOWN_TYPE), WAITING, FailAttempt(UNKNOWN_TYPE.error)),
    "stored, of an unknown version": (
        stored(UNKNOWN_VERSION),
        WAITING,
        FailAttempt(UNKNOWN_VERSION.error),
    ),
}


def cases(
    table: dict[str, tuple[DecodedMessage, InboxEntry | None, Expected]],
) -> pytest.MarkDecorator:
    return pytest.mark.parametrize(("item", "entry", "expected"), table.values(), ids=list(table))


def brief(decision: Decision) -> Expected:
    return decision.kind if isinstance(decision, Fail) else decision


@cases(FROM_INBOX | FROM_MESSAGE)
def test_the_inbox_and_the_message_are_considered_before_the_wait_list(item, entry, expected):
    for wait_list in (FREE, LOCKED, BLOCKED_LIST, READY_LIST, LOCKED_LIST):
        assert brief(decide_command(item, entry, wait_list, CONTEXT)) == expected


@cases(ATTEMPTS)
def test_a_command_is_attempted_only_if_nothing_is_in_its_way(item, entry, expected):
    assert brief(decide_command(item, entry, FREE, CONTEXT)) == expected
    assert decide_command(item, entry, LOCKED, CONTEXT) == FOR_LOCK
    for wait_list in (BLOCKED_LIST, READY_LIST, LOCKED_LIST):
        assert decide_command(item, entry, wait_list, CONTEXT) == FOR_TURN


@pytest.mark.parametrize(
    ("item", "entry", "wait_list", "expected"),
    [
        pytest.param(VALID, None, READY_LIST, Run(), id="new, ready list"),
        pytest.param(VALID, None, BLOCKED_LIST, FOR_TURN, id="new, blocked list"),
        pytest.param(VALID, None, LOCKED_LIST, FOR_TURN, id="new, locked list"),
        pytest.param(VALID, None, LOCKED, FOR_LOCK, id="new, locked"),
        pytest.param(stored(VALID), WAITING, READY_LIST, FOR_TURN, id="stored, ready list"),
    ],
)
def test_with_parallel_consumers_only_a_new_command_passes_a_ready_list(
    item, entry, wait_list, expected
):
    assert decide_command(item, entry, wait_list, CONTEXT._replace(keeps_order=False)) == expected


@pytest.mark.parametrize(("crashes", "expected"), [(1, Run()), (2, "crash")])
def test_a_single_crash_does_not_fail_a_command_that_has_one_attempt(crashes, expected):
    context = CONTEXT._replace(max_attempts=1)
    assert brief(decide_command(stored(VALID, crashes=crashes), WAITING, FREE, context)) == expected


@cases(FROM_INBOX | FROM_MESSAGE)
def test_deferring_changes_no_decision_that_needs_no_handler(item, entry, expected):
    wait = wait_after_database_error(LockTimeout("timeout"), NOW)
    for wait_list in (FREE, BLOCKED_LIST):
        assert brief(decide_deferred(item, entry, wait_list, CONTEXT, wait)) == expected


@pytest.mark.parametrize(
    "wait",
    [wait_after_database_error(LockTimeout("timeout"), NOW), wait_as_suspected_poison(NOW)],
    ids=["error", "crashes"],
)
@pytest.mark.parametrize("case", ATTEMPTS)
def test_a_deferred_command_waits_instead_of_its_attempt(case, wait):
    item, entry, _ = ATTEMPTS[case]
    assert decide_deferred(item, entry, FREE, CONTEXT, wait) == wait
    for wait_list in (BLOCKED_LIST, READY_LIST):
        decision = decide_deferred(item, entry, wait_list, CONTEXT, wait)
        assert decision == Wait(Reason.TURN, error=wait.error)


@cases(FROM_INBOX)
def test_the_inbox_is_considered_first_for_a_dead_lettered_message(item, entry, expected):
    assert brief(decide_dead_lettered(item, entry, WaitListState(), CONTEXT, QUEUE)) == expected


EXPIRED_HERE = {"queue": QUEUE, "reason": "expired"}
EXPIRED_ELSEWHERE = {"queue": "another", "reason": "expired"}
OVER_LIMIT = {"queue": QUEUE, "reason": "delivery_limit"}


@pytest.mark.parametrize(
    ("item", "kind"),
    [
        pytest.param(VALID, "crash", id="no x-death"),
        pytest.param(INVALID, "crash", id="invalid"),
        pytest.param(DATED, "crash", id="dated"),
        pytest.param(raising(VALID, REFUSAL), "crash", id="refused by its class"),
        pytest.param(with_headers({"x-death": [OVER_LIMIT]}), "crash", id="delivery limit"),
        pytest.param(with_headers({"x-death": [EXPIRED_HERE]}), "expired", id="expired"),
        pytest.param(with_headers({"x-death": [EXPIRED_ELSEWHERE]}), "crash", id="another queue"),
        pytest.param(with_headers({"x-death": [EXPIRED_HERE, OVER_LIMIT]}), "expired", id="last"),
        pytest.param(with_headers({"x-death": [OVER_LIMIT, EXPIRED_HERE]}), "crash", id="earlier"),
        pytest.param(with_headers({"x-death": "expired"}), "crash", id="x-death is no list"),
    ],
)
def test_a_new_dead_lettered_message_fails_for_the_latest_reason_of_the_broker(item, kind):
    assert brief(decide_dead_lettered(item, None, WaitListState(), CONTEXT, QUEUE)) == kind
