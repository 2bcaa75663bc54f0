"""The base class of aggregates, and the interfaces of an aggregate and its DTO."""

from typing import Any, Generic, Protocol, TypeVar
from uuid import UUID


class Aggregate(Protocol):
    """The interface that a command handler needs of an aggregate."""

    @property
    def id(self) -> UUID: ...


class DTO(Protocol):
    """The stored state of an aggregate. `version` counts its events; the repository raises it."""

    id: Any
    version: int


A = TypeVar("A", bound=Aggregate)
D = TypeVar("D", bound=DTO)


class AggregateRoot(Generic[D]):
    """An aggregate that changes its DTO, and hides it from all but its repository."""

    def __init__(self, dto: D) -> None:
        self.dto = dto

    @property
    def id(self) -> Any:
        return self.dto.id
