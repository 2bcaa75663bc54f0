"""Re-exports the base classes of aggregates and handlers, for projects that import them here.

New code imports these names from `domain`.
"""

from domain.aggregate_root import AggregateRoot
from domain.command_handler import Change, CommandHandler, Listener, handles
from domain.query_handler import QueryHandler, Views
from domain.repository import Repository

__all__ = [
    "AggregateRoot",
    "Change",
    "CommandHandler",
    "Listener",
    "QueryHandler",
    "Repository",
    "Views",
    "handles",
]
