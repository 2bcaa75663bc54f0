"""The aggregate `entity`, changed so that each update waits in SQL: a module of `AGGREGATES`."""

from dataclasses import dataclass

import sqlalchemy as sa

from benchmarks.constants import SQL_WAIT_SECONDS
from domain import Change, Command, CommandHandler, Repository, handles
from domain.entity import Entity, EntityID
from persistence import UnitOfWork
from worker import Aggregate

_SLOW_QUERY = sa.select(sa.func.pg_sleep(SQL_WAIT_SECONDS))


@dataclass(frozen=True, kw_only=True)
class UpdateValue(Command):
    """The same as in `domain.entity`, because all commands of a handler stand in one module."""

    entity_id: EntityID
    value: str


class EntityHandlerWithQuery(CommandHandler[Entity]):
    def __init__(self, repository: Repository[Entity], unit: UnitOfWork) -> None:
        super().__init__(repository)
        self._unit = unit

    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change:
        self._unit.session.execute(_SLOW_QUERY)
        entity = self.repository.get(command.entity_id)
        return self.saved(entity, entity.update(command.value))


AGGREGATES = (
    Aggregate(
        name="entity",
        handler=EntityHandlerWithQuery,
        dependencies=lambda unit, _: {"unit": unit},
        snapshot=True,
    ),
)
