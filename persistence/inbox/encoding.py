"""Encodes a command's outcome and details for the column `outcome`.

It is a JSON object with the fields of the outcome's message. Everything else that may hold
personal data is a further key of that object, because every release's `forget` erases this column.
"""

from base64 import b64decode, b64encode
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from persistence.aggregates.reference import AGGREGATE_ID_HEADER, AGGREGATE_TYPE_HEADER
from persistence.stored_messages import OutgoingMessage

# A row without this key has only its outcome. So it is written even without further events.
_FURTHER_EVENTS_KEY = "events"
# `republish` sends the events under the key above, and must not send these.
_PRIVATE_EVENTS_KEY = "private_events"
ANSWERS_KEY = "answers"


class Subject(NamedTuple):
    """The kind of an aggregate, and its id as text."""

    type: str
    id: str


class Answer(NamedTuple):
    """A publication for the caller of a foreign event, which a repeated call gets again.

    Attributes:
        has_id_of_call: Its `correlation_id` is that of the call.
    """

    body: bytes
    is_json: bool
    properties: dict[str, Any]
    has_id_of_call: bool


class Details(NamedTuple):
    """The data that the history keeps of an ended command, beside its outcome.

    Attributes:
        further_events: The other messages of its aggregates' events, in all published versions.
        follow_up_ids: Those of its follow-ups that its subject's history would not have otherwise.
        error: The error of its last failed attempt.
        failed_at: The times of its first and its latest failed attempts, in ISO 8601.
        cause_id: For a follow-up, the command that has caused it.
        schedule: For a run of a schedule, the name of that schedule.
        planned_at: The time for which that run was planned.
        exchange: For a command that was made of a foreign event, the exchange of that event.
        routing_key: The routing key of that event.
        private_events: The events of aggregates with `publish=False`. They are never sent.
        answers: What it has sent to the `reply_to` of its foreign event.
    """

    further_events: Sequence[OutgoingMessage] = ()
    follow_up_ids: Sequence[UUID] = ()
    error: str | None = None
    failed_at: Sequence[str] = ()
    cause_id: UUID | None = None
    schedule: str | None = None
    planned_at: datetime | None = None
    exchange: str | None = None
    routing_key: str | None = None
    private_events: Sequence[OutgoingMessage] = ()
    answers: Sequence[Answer] = ()


NO_DETAILS = Details()


def encode_outcome(
    outcome: OutgoingMessage, subject: Subject | None, details: Details
) -> dict[str, Any]:
    """Return the value for the column `outcome`."""
    type_, body, message_id, correlation_id, timestamp, headers = outcome  # `_asdict` is slower.
    stored = {
        "type": type_,
        "body": body,
        "message_id": message_id,
        "correlation_id": correlation_id,
        "timestamp": timestamp,
        "headers": headers,
        _FURTHER_EVENTS_KEY: (),
    }
    # A search finds the aggregate in the outcome. An event has it in its headers.
    if subject and AGGREGATE_ID_HEADER not in headers:
        stored |= {"aggregate_id": subject.id, "aggregate_type": subject.type}
    if details is NO_DETAILS:
        return stored
    stored[_FURTHER_EVENTS_KEY] = [event._asdict() for event in details.further_events]
    if details.private_events:
        stored[_PRIVATE_EVENTS_KEY] = [event._asdict() for event in details.private_events]
    if details.answers:
        stored = with_answers(stored, details.answers)
    if details.follow_up_ids:
        stored["follow_up_ids"] = list(map(str, details.follow_up_ids))
    if details.error:
        stored["error"] = details.error
    if details.failed_at:
        stored["failed_at"] = details.failed_at
    if details.cause_id:
        stored["cause_id"] = str(details.cause_id)
    if details.planned_at:
        stored |= {"schedule": details.schedule, "planned_at": details.planned_at.isoformat()}
    if details.exchange is not None:
        stored |= {"exchange": details.exchange, "routing_key": details.routing_key}
    return stored


def decode_details(stored: Mapping[str, Any]) -> Details:
    """Read the keys that the column `outcome` has beside the outcome."""
    cause_id = stored.get("cause_id")
    planned_at = stored.get("planned_at")
    return Details(
        further_events=list(map(OutgoingMessage.from_stored, stored.get(_FURTHER_EVENTS_KEY, ()))),
        follow_up_ids=list(map(UUID, stored.get("follow_up_ids", ()))),
        error=stored.get("error"),
        failed_at=stored.get("failed_at", ()),
        cause_id=UUID(cause_id) if cause_id else None,
        schedule=stored.get("schedule"),
        planned_at=datetime.fromisoformat(planned_at) if planned_at else None,
        exchange=stored.get("exchange"),
        routing_key=stored.get("routing_key"),
        private_events=list(map(OutgoingMessage.from_stored, stored.get(_PRIVATE_EVENTS_KEY, ()))),
        answers=list(map(_decode_answer, stored.get(ANSWERS_KEY, ()))),
    )


def _encode_answer(answer: Answer) -> dict[str, Any]:
    return answer._asdict() | {"body": b64encode(answer.body).decode()}


def _decode_answer(stored: Mapping[str, Any]) -> Answer:
    body = b64decode(stored["body"])
    return Answer(body, stored["is_json"], stored["properties"], stored["has_id_of_call"])


def with_answers(stored: Mapping[str, Any], answers: Sequence[Answer]) -> dict[str, Any]:
    """Return a value of the column `outcome` with further answers."""
    return {**stored, ANSWERS_KEY: [*stored.get(ANSWERS_KEY, ()), *map(_encode_answer, answers)]}


def has_all_events(stored: Mapping[str, Any]) -> bool:
    """Tell whether further events and errors were stored with an outcome."""
    return _FURTHER_EVENTS_KEY in stored


def subject_of_event(message: OutgoingMessage) -> Subject | None:
    """Return the aggregate that has saved an event; None for any other outcome."""
    aggregate_id = message.headers.get(AGGREGATE_ID_HEADER)
    if aggregate_id is None:
        return None
    return Subject(message.headers[AGGREGATE_TYPE_HEADER], aggregate_id)
