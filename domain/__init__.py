"""The building blocks of a domain model: commands, aggregates, events and their handlers.

This package uses the standard library only, and does no input or output.
"""

from domain.aggregate_root import AggregateRoot
from domain.command_handler import Change, CommandHandler, Listener, handles
from domain.context import CommandContext
from domain.exceptions import AlreadyExists, DomainError, NotFound
from domain.follow_ups import FollowUp
from domain.ids import AggregateId
from domain.json_values import JsonValue
from domain.messages import (
    Command,
    CommandAccepted,
    CommandID,
    Event,
    EventID,
    InternalCommand,
    Task,
    message,
)
from domain.meta import Meta
from domain.publication import Publication
from domain.query_handler import QueryHandler, Views
from domain.repository import Repository

__all__ = [
    "AggregateId",
    "AggregateRoot",
    "AlreadyExists",
    "Change",
    "Command",
    "CommandAccepted",
    "CommandContext",
    "CommandHandler",
    "CommandID",
    "DomainError",
    "Event",
    "EventID",
    "FollowUp",
    "InternalCommand",
    "JsonValue",
    "Listener",
    "Meta",
    "NotFound",
    "Publication",
    "QueryHandler",
    "Repository",
    "Task",
    "Views",
    "handles",
    "message",
]
