"""The callback as an application service."""

from uuid import UUID

from benchmarks.services.callback import Base, update_value
from domain import Change, Command, handles, message
from worker import Service, ServiceHandler


@message
class UpdateValue(Command):
    entity_id: UUID
    value: str


class Records(ServiceHandler):
    @handles(UpdateValue)
    def update(self, command: UpdateValue) -> Change:
        update_value(self.session, command.entity_id, command.value)
        return self.done()


SERVICES = (Service(name="entity", handler=Records, key="entity_id", metadata=Base.metadata),)
