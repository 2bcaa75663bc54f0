"""Tells from its stored headers whether the component itself has created a command, and why."""

from typing import Any
from uuid import UUID

from schemas.codec import uuid_or_none
from worker.amqp.wire import (
    CAUSE_HEADER,
    EXCHANGE_HEADER,
    FOREIGN_EVENT_HEADER,
    INTERNAL_COMMAND_HEADER,
    ROUTING_KEY_HEADER,
    SCHEDULE_HEADER,
    ReceivedMessage,
)

# A stored command with one of these headers was created by the component itself.
ORIGIN_HEADERS = frozenset({CAUSE_HEADER, SCHEDULE_HEADER, EXCHANGE_HEADER})


def cause_origin_headers(cause_id: UUID) -> dict[str, Any]:
    """Return the headers that mark a stored command as a follow-up of another command."""
    return {CAUSE_HEADER: str(cause_id)}


def event_origin_headers(event: ReceivedMessage) -> dict[str, Any]:
    """Return the headers that mark a command as the translation of a foreign event."""
    return {name: event.headers[name] for name in (EXCHANGE_HEADER, ROUTING_KEY_HEADER)}


def comes_from_subscription(message: ReceivedMessage) -> bool:
    """Tell whether a message is a foreign event, or the command that was made of one."""
    return message.is_stored and EXCHANGE_HEADER in message.headers


def exchange_and_routing_key_of(message: ReceivedMessage) -> tuple[str, str]:
    """Return where an event was published. The message must come from a subscription."""
    return str(message.headers[EXCHANGE_HEADER]), str(message.headers.get(ROUTING_KEY_HEADER, ""))


def is_foreign_event(message: ReceivedMessage) -> bool:
    """Tell whether the body of a message is a foreign event, and not a command."""
    return message.is_stored and FOREIGN_EVENT_HEADER in message.headers


def schedule_origin_headers(schedule_name: str) -> dict[str, Any]:
    """Return the headers that mark a stored command as a run of a schedule."""
    return {SCHEDULE_HEADER: schedule_name, INTERNAL_COMMAND_HEADER: 1}


def schedule_of(message: ReceivedMessage) -> str | None:
    """Return the name of the schedule of a stored run; None for any other command."""
    name = message.headers.get(SCHEDULE_HEADER) if message.is_stored else None
    return name if isinstance(name, str) else None


def cause_of(message: ReceivedMessage) -> UUID | None:
    """Return the id of the command that has caused a follow-up; None for a sender's command."""
    if not message.is_stored or CAUSE_HEADER not in message.headers:
        return None
    return uuid_or_none(message.headers[CAUSE_HEADER])


def has_origin(message: ReceivedMessage) -> bool:
    """Tell whether the component itself has created this command. Senders cannot fake that."""
    return message.is_stored and not ORIGIN_HEADERS.isdisjoint(message.headers)


def was_stored_as_internal(message: ReceivedMessage) -> bool:
    """Tell whether a stored command is internal, even if this release does not know its type."""
    return message.is_stored and INTERNAL_COMMAND_HEADER in message.headers
