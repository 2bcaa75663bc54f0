"""The query handler, and the interface through which it reads views of aggregates."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from typing import Any, Generic, TypeVar
from uuid import UUID

from domain.exceptions import NotFound

V = TypeVar("V")


class Views(ABC, Generic[V]):
    """Read access to aggregates of one kind, possibly from another database than the commands'."""

    name: str

    def find(self, aggregate_id: UUID) -> V | None:
        """Return the committed state of the aggregate, or None."""
        return next(iter(self.list(limit=1, id=aggregate_id)), None)

    @abstractmethod
    def list(self, *, after: UUID | None = None, limit: int = 100, **equal: Any) -> Sequence[V]:
        """Return up to `limit` views with the given field values and ids above `after`, by id."""


class QueryHandler(Generic[V]):
    """The facade for reads: it changes nothing."""

    def __init__(self, views: Views[V]) -> None:
        self.views = views

    def get(self, aggregate_id: UUID) -> V:
        """Return the view or raise `NotFound`."""
        view = self.views.find(aggregate_id)
        if view is None:
            raise NotFound(self.views.name, aggregate_id)
        return view
