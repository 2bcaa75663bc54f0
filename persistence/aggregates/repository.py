"""The repository that loads and saves aggregates in a batch."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple, TypeVar

from domain import CommandContext, Repository
from domain.follow_ups import FollowUp
from domain.ids import AggregateId
from domain.messages import Event
from domain.publication import Publication
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.load_errors import (
    AggregateLoadError,
    AggregateLoadFailure,
    as_load_error,
    table_name_of_mapped_class,
)
from persistence.aggregates.stray_attributes import refuse_fields_beside_dto

A = TypeVar("A", bound=Any)


class AddedPublication(NamedTuple):
    """A publication of the running command. Without an id, it is of the command's aggregate."""

    publication: Publication
    aggregate_type: str
    aggregate_id: AggregateId | None


@dataclass(eq=False)
class ORMRepository(Repository[A]):
    """The repository for one type of aggregate, backed by the database.

    An aggregate is constructed from its DTO, and exposes it as `dto`.
    """

    _identity_map: IdentityMap[Any]
    _aggregate_class: type[A]
    name: str  # the public name of the type
    _follow_ups: list[FollowUp] = field(default_factory=list)  # the list of the segment
    _clock: Callable[[], datetime] | None = None
    _read_context: Callable[[], CommandContext] = CommandContext
    _publications: list[AddedPublication] = field(default_factory=list)  # that of the segment

    def lock(self, ids: Iterable[AggregateId], *, wait: bool = True) -> set[AggregateId]:
        """Lock and load aggregates. Without `wait`, skip and return the ids locked by others."""
        return self._identity_map.lock(ids, wait=wait)

    def find(self, aggregate_id: AggregateId) -> A | None:
        dto = self._identity_map.get(aggregate_id)
        if dto is None:
            return None
        try:
            aggregate: A = self._aggregate_class(dto)
        except BaseException as error:  # Even a `DomainError` here is no rejection of the command.
            failure = AggregateLoadFailure(
                table_name_of_mapped_class(type(dto)), aggregate_id, None, as_load_error(error)
            )
            raise AggregateLoadError(failure) from error
        return aggregate

    def version(self, aggregate_id: AggregateId) -> int:
        """Return the aggregate's version, which is its number of events, even after removal."""
        return self._identity_map.version(aggregate_id)

    def save(self, aggregate: A, events: Sequence[Event]) -> None:
        dto = aggregate.dto
        refuse_fields_beside_dto(aggregate, dto)
        self._identity_map.put(dto, events)

    def now(self) -> datetime:
        return self._clock() if self._clock else super().now()

    def command_context(self) -> CommandContext:
        return self._read_context()

    def schedule(self, follow_ups: Sequence[FollowUp]) -> None:
        self._follow_ups.extend(follow_ups)

    def add_publications(
        self, publications: Sequence[Publication], aggregate_id: AggregateId | None
    ) -> None:
        for publication in publications:
            self._publications.append(AddedPublication(publication, self.name, aggregate_id))

    def remove(self, aggregate: A, events: Sequence[Event]) -> None:
        self._identity_map.remove(aggregate.dto, events)
