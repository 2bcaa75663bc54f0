"""A repository that keeps aggregates in a dictionary, for testing a command handler alone."""

from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any, NamedTuple
from uuid import UUID

from domain import Repository
from domain.follow_ups import FollowUp
from domain.ids import AggregateId, AggregateIdType, is_possible_id, why_id_is_invalid
from domain.messages import Event
from domain.publication import Publication


class Saved(NamedTuple):
    """An event that a `MemoryRepository` has saved.

    Attributes:
        event: The public event.
        aggregate_id: The id of the aggregate that it changed.
        version: The version of the aggregate after this event.
    """

    event: Event
    aggregate_id: AggregateId
    version: int


@dataclass(eq=False)
class MemoryRepository(Repository[Any]):
    """A repository that keeps aggregates in a dictionary, for testing a command handler alone.

    As in a database transaction, loading an aggregate twice gives the same DTO object. The
    handler's `now` is the real time, unless you assign another to it.

    Attributes:
        aggregate: The class of the aggregate.
        name: The name of the aggregate, which appears in error messages.
        dtos: A copy of each saved DTO, by id. Fill it to start with existing aggregates.
        saved: All saved events, in order.
        follow_ups: All follow-ups that handlers have scheduled, in order.
        id_type: With `int` or `str`, ids are checked as a database's repository checks them.
        publications: All publications that handlers have added, in order.

    Example:
        ```python
        repository = MemoryRepository(Account, "account")
        AccountHandler(repository).handle(Create(account_id=account_id))
        assert [saved.version for saved in repository.saved] == [1]
        ```
    """

    aggregate: type[Any]
    name: str
    dtos: dict[AggregateId, Any] = field(default_factory=dict)
    saved: list[Saved] = field(default_factory=list)
    _loaded_dtos: dict[AggregateId, Any] = field(default_factory=dict)
    follow_ups: list[FollowUp] = field(default_factory=list)
    id_type: AggregateIdType = UUID
    publications: list[Publication] = field(default_factory=list)

    def find(self, aggregate_id: AggregateId) -> Any:
        """Load an aggregate. Changes to it do not reach `dtos` until it is saved.

        Args:
            aggregate_id: The id of the aggregate.

        Returns:
            The aggregate, or None if it does not exist.
        """
        if self.id_type is not UUID and not is_possible_id(aggregate_id, self.id_type):
            return None
        if aggregate_id not in self.dtos:
            return None
        dto = self._loaded_dtos.setdefault(aggregate_id, deepcopy(self.dtos[aggregate_id]))
        return self.aggregate(dto)

    def save(self, aggregate: Any, events: Sequence[Event]) -> None:
        """Store a copy of the aggregate's DTO, and append the events to `saved`.

        Args:
            aggregate: The new or changed aggregate.
            events: The events that changed it. Each raises its version by one.

        Raises:
            ValueError: No aggregate can have this id.
        """
        if self.id_type is not UUID:
            broken_rule = why_id_is_invalid(aggregate.id, self.id_type)
            if broken_rule:
                raise ValueError(f"The {self.name} cannot be stored. {broken_rule}")
        for event in events:
            aggregate.dto.version += 1
            self.saved.append(Saved(event, aggregate.id, aggregate.dto.version))
        self._loaded_dtos[aggregate.id] = aggregate.dto
        self.dtos[aggregate.id] = deepcopy(aggregate.dto)

    def schedule(self, follow_ups: Sequence[FollowUp]) -> None:
        """Append follow-ups to `follow_ups`. They are not applied.

        Args:
            follow_ups: The commands that a handler has added with `Change.then`.
        """
        self.follow_ups.extend(follow_ups)

    def add_publications(
        self, publications: Sequence[Publication], aggregate_id: AggregateId | None
    ) -> None:
        """Append publications to `publications`, without their defaults.

        Args:
            publications: The messages that a handler has added with `Change.then`.
            aggregate_id: Is ignored.
        """
        self.publications.extend(publications)

    def remove(self, aggregate: Any, events: Sequence[Event]) -> None:
        """Delete an aggregate, and append its last events to `saved`.

        Args:
            aggregate: The aggregate to delete.
            events: The events of the deletion.
        """
        self.save(aggregate, events)
        del self.dtos[aggregate.id]
