"""The interface through which a command handler loads and stores aggregates."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from typing import Generic
from uuid import UUID

from domain.aggregate_root import A
from domain.exceptions import AlreadyExists, NotFound
from domain.messages import Event


class Repository(ABC, Generic[A]):
    """Keeps aggregates and, in the same transaction, the events that changed them.

    `name` is what people and subscribers call such an aggregate.
    """

    name: str

    @abstractmethod
    def find(self, aggregate_id: UUID) -> A | None:
        """Return the aggregate as this transaction sees it, or None."""

    @abstractmethod
    def save(self, aggregate: A, events: Sequence[Event]) -> None:
        """Store the aggregate and its new events, and raise its version by one an event."""

    @abstractmethod
    def remove(self, aggregate: A, events: Sequence[Event]) -> None:
        """Delete the aggregate; these events are its last."""

    def get(self, aggregate_id: UUID) -> A:
        """Return the aggregate or raise `NotFound`."""
        aggregate = self.find(aggregate_id)
        if aggregate is None:
            raise NotFound(self.name, aggregate_id)
        return aggregate

    def require_new(self, aggregate_id: UUID) -> None:
        """Raise `AlreadyExists` where there is such an aggregate."""
        if self.find(aggregate_id) is not None:
            raise AlreadyExists(self.name, aggregate_id)
