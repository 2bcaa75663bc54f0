"""The building blocks of a domain model: commands, aggregates, events and their handlers.

This package uses the standard library only, and does no input or output.
"""

from domain.attributes import Meta
from domain.exceptions import AlreadyExists, DomainError, NotFound
from domain.handling import (
    AggregateRoot,
    Change,
    CommandHandler,
    Listener,
    QueryHandler,
    Repository,
    Views,
    handles,
)
from domain.messages import Command, CommandID, Event, EventID

__all__ = [
    "AggregateRoot",
    "AlreadyExists",
    "Change",
    "Command",
    "CommandHandler",
    "CommandID",
    "DomainError",
    "Event",
    "EventID",
    "Listener",
    "Meta",
    "NotFound",
    "QueryHandler",
    "Repository",
    "Views",
    "handles",
]
