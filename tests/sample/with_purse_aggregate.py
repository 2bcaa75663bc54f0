"""The next release of `with_services`, in which the purse is an aggregate."""

from dataclasses import dataclass

from domain import AggregateRoot, Change, CommandHandler, handles, message
from persistence import Mapping
from tests.sample import purses, with_services
from tests.sample.purses import Book, Confirm, Line, Overdrawn
from worker import Aggregate


@dataclass
class PurseDTO:
    id: int
    balance: int
    version: int = 0


class Purse(AggregateRoot[PurseDTO]):
    @message
    class Booked:
        balance: int

    @message
    class Confirmed:
        pass

    def book(self, cents: int) -> Booked:
        self.dto.balance += cents
        if self.dto.balance < 0:
            raise Overdrawn("The purse has too little.")
        return self.Booked(balance=self.dto.balance)


class PurseHandler(CommandHandler[Purse]):
    def __init__(self, repository, unit):
        super().__init__(repository)
        self.unit = unit

    @handles(Book)
    def book(self, command: Book) -> Change:
        purse = self.repository.get(command.purse_id)
        self.unit.insert(Line, {"purse_id": purse.id, "note": str(command.command_id)})
        return self.saved(purse, purse.book(command.cents))

    @handles(Confirm)
    def confirm(self, command: Confirm) -> Change:
        self.unit.insert(Line, {"purse_id": command.purse_id, "note": command.note})
        return self.saved(self.repository.get(command.purse_id), Purse.Confirmed())


AGGREGATES = (
    Aggregate(
        name="purse",
        handler=PurseHandler,
        mapping=Mapping(PurseDTO, purses.Purse.__table__),
        dependencies=lambda unit, _: {"unit": unit},
    ),
)
SERVICES = with_services.OTHERS
