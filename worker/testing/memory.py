"""Part of `worker.testing.fixtures`."""

from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass, field, fields
from typing import Any, NamedTuple
from uuid import UUID

from domain.handling import Repository, Views
from domain.messages import Event

Kept = dict[str, dict[UUID, Any]]  # DTOs, by the names of their kinds


class Saved(NamedTuple):
    """An event as it was saved, with the version that its aggregate had then."""

    event: Event
    aggregate_id: UUID
    version: int


@dataclass(eq=False)
class MemoryRepository(Repository[Any]):
    """Aggregates in a dictionary. As in a transaction, who asks again gets the same DTO."""

    aggregate: type[Any]
    name: str
    dtos: dict[UUID, Any] = field(default_factory=dict)
    saved: list[Saved] = field(default_factory=list)
    _loaded: dict[UUID, Any] = field(default_factory=dict)

    def find(self, aggregate_id: UUID) -> Any:
        if aggregate_id not in self.dtos:
            return None
        dto = self._loaded.setdefault(aggregate_id, deepcopy(self.dtos[aggregate_id]))
        return self.aggregate(dto)

    def save(self, aggregate: Any, events: Sequence[Event]) -> None:
        for event in events:
            aggregate.dto.version += 1
            self.saved.append(Saved(event, aggregate.id, aggregate.dto.version))
        self._loaded[aggregate.id] = aggregate.dto
        self.dtos[aggregate.id] = deepcopy(aggregate.dto)

    def remove(self, aggregate: Any, events: Sequence[Event]) -> None:
        self.save(aggregate, events)
        del self.dtos[aggregate.id]


@dataclass(eq=False)
class MemoryViews(Views[Any]):
    """Reads what was committed."""

    view: type[Any]
    name: str
    kept: Kept

    def list(self, *, after: UUID | None = None, limit: int = 100, **equal: Any) -> Sequence[Any]:
        dtos = [
            dto
            for dto in sorted(self.kept[self.name].values(), key=lambda dto: str(dto.id))
            if all(getattr(dto, name) == value for name, value in equal.items())
            and (after is None or str(dto.id) > str(after))
        ]
        names = [field.name for field in fields(self.view)]
        return [self.view(**{n: getattr(dto, n) for n in names}) for dto in dtos[:limit]]
