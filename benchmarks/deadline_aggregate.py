"""The aggregate `entity`, changed so that each update sets a deadline: a module of `AGGREGATES`."""

from dataclasses import dataclass
from datetime import timedelta

from domain import Change, Command, CommandHandler, InternalCommand, handles
from domain.entity import Entity, EntityID
from worker import Aggregate

DEADLINE_DELAY = timedelta(days=1)  # No deadline falls due during a run.


@dataclass(frozen=True, kw_only=True)
class UpdateValue(Command):
    """The same as in `domain.entity`, because all commands of a handler stand in one module."""

    entity_id: EntityID
    value: str


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    """The deadline of one update."""

    entity_id: EntityID


class EntityHandlerWithDeadlines(CommandHandler[Entity]):
    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change:
        entity = self.repository.get(command.entity_id)
        change = self.saved(entity, entity.update(command.value))
        return change.then(Expire(entity_id=command.entity_id), after=DEADLINE_DELAY)

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        return self.unchanged()


AGGREGATES = (Aggregate(name="entity", handler=EntityHandlerWithDeadlines, snapshot=True),)
