"""Builds the `CommandContext` of a message."""

from typing import Any
from uuid import UUID

from domain.context import CommandContext
from worker.amqp.wire import ReceivedMessage, select_correlation_headers, to_storable_scalar
from worker.settings import Settings


def build_context(
    settings: Settings, message: ReceivedMessage, command_id: UUID | None, attempt: int
) -> CommandContext:
    """Return the context of an attempt."""
    return CommandContext(
        correlation_id=message.correlation_id or str(command_id),
        attempt=attempt,
        headers=correlation_headers_as_stored(settings, message),
    )


def correlation_headers_as_stored(settings: Settings, message: ReceivedMessage) -> dict[str, Any]:
    """Return the correlation headers as a retry has them: a value such as bytes becomes text."""
    names = [name for name in settings.correlation_headers if name in message.headers]
    stored = {name: to_storable_scalar(message.headers[name]) for name in names}
    return select_correlation_headers(stored, names)
