"""Transfers between purses: `AGGREGATES=tests.chaos.services.transfers`.

Both ways to move a cent take every error of the database for the sender's fault.
"""

from sqlalchemy import func, select
from sqlalchemy.exc import DBAPIError

from domain import Change, Command, DomainError, handles, message
from tests.chaos.services.application import Session
from tests.sample.purses import Purse
from worker import Service, ServiceHandler


@message
class Move(Command):
    purse_id: int
    to_id: int


@message
class MoveByFunction(Command):
    purse_id: int
    to_id: int


class Transfers(ServiceHandler):
    @handles(Move)
    def move(self, command: Move) -> Change:
        try:
            for purse_id, cents in ((command.purse_id, -1), (command.to_id, 1)):
                self.session.get_one(Purse, purse_id, with_for_update=True).balance += cents
            self.session.flush()
        except DBAPIError:
            raise DomainError("The database has refused it.") from None
        return self.done()

    @handles(MoveByFunction)
    def move_by_function(self, command: MoveByFunction) -> Change:
        if not self.session.scalar(select(func.move_cent(command.purse_id, command.to_id))):
            raise DomainError("The database has refused it.")
        return self.done()


SERVICES = (Service(name="transfer", handler=Transfers, key="purse_id", database=Session),)
