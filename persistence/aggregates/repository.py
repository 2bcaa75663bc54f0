"""The repository that loads and saves aggregates in a unit of work."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar
from uuid import UUID

from domain.handling import Repository
from domain.messages import Event
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.load_errors import (
    CLASS_ERRORS,
    AggregateLoadError,
    LoadFailure,
    table_of,
)

A = TypeVar("A", bound=Any)


@dataclass(eq=False)
class ORMRepository(Repository[A]):
    """Aggregates of one type. An aggregate is made of its DTO, and shows it as `dto`."""

    _dtos: IdentityMap[Any]
    _aggregate: type[A]
    name: str  # the public name of the type

    def lock(self, ids: Iterable[UUID], *, wait: bool = True) -> set[UUID]:
        """Lock and load all that a batch needs. Unless we `wait`, return what others hold."""
        return self._dtos.lock(ids, wait=wait)

    def find(self, aggregate_id: UUID) -> A | None:
        dto = self._dtos.get(aggregate_id)
        if dto is None:
            return None
        try:
            aggregate: A = self._aggregate(dto)
        except CLASS_ERRORS as error:  # Even a `DomainError` here is no rejection of the command.
            failure = LoadFailure(table_of(type(dto)), aggregate_id, None, error)
            raise AggregateLoadError(failure) from error
        return aggregate

    def version(self, aggregate_id: UUID) -> int:
        """Return how many events the aggregate has had, also if it was removed."""
        return self._dtos.version(aggregate_id)

    def save(self, aggregate: A, events: Sequence[Event]) -> None:
        self._dtos.put(aggregate.dto, events)

    def remove(self, aggregate: A, events: Sequence[Event]) -> None:
        self._dtos.remove(aggregate.dto, events)
