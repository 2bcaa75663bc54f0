"""The aggregate `Entity`: its commands, state, events and handler."""

from dataclasses import dataclass, field
from typing import NewType
from uuid import UUID, uuid4

from domain import AggregateRoot, Change, Command, CommandHandler, handles, message

EntityID = NewType("EntityID", UUID)


@message
class Create(Command):
    """Create a new entity. The id is generated if the sender omits it."""

    entity_id: EntityID = field(default_factory=lambda: EntityID(uuid4()))


@message
class UpdateValue(Command):
    """Replace the value of an existing entity."""

    entity_id: EntityID
    value: str


@dataclass(eq=False)
class EntityDTO:
    """The stored state of one entity. Each field is a table column."""

    id: EntityID
    value: str | None = None
    version: int = 0


class Entity(AggregateRoot[EntityDTO]):
    """The aggregate. Its methods check business rules, change the state and return events."""

    class Event:
        """The base class of this aggregate's events."""

    @message
    class Created(Event):
        """The entity was created."""

    @message
    class Updated(Event):
        """The value of the entity was replaced."""

        value: str

    @classmethod
    def create(cls, entity_id: EntityID) -> tuple[Entity, Created]:
        return cls(EntityDTO(entity_id)), cls.Created()

    def update(self, value: str) -> Updated:
        self.dto.value = value
        return self.Updated(value=value)


class EntityHandler(CommandHandler[Entity]):
    """Handles each command: loads the aggregate, calls it, and returns the change to save."""

    @handles(Create)
    def create(self, command: Create) -> Change:
        self.repository.require_new(command.entity_id)
        entity, created = Entity.create(command.entity_id)
        return self.saved(entity, created)

    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change:
        entity = self.repository.get(command.entity_id)
        return self.saved(entity, entity.update(command.value))
