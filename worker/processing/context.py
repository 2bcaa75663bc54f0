"""Builds the `CommandContext` of a message."""

from uuid import UUID

from domain.context import CommandContext
from worker.amqp.wire import ReceivedMessage, select_correlation_headers
from worker.settings import Settings


def build_context(
    settings: Settings, message: ReceivedMessage, command_id: UUID | None, attempt: int
) -> CommandContext:
    """Return the context of an attempt, with the values that the command's events get."""
    return CommandContext(
        correlation_id=message.correlation_id or str(command_id),
        attempt=attempt,
        headers=select_correlation_headers(message.headers, settings.correlation_headers),
    )
