"""A component that has only application services."""

from datetime import timedelta

from sqlalchemy.exc import DBAPIError

from domain import Change, Command, DomainError, handles, message
from tests.sample.purses import Base, Book, Confirm, Line, Overdrawn, Purse
from worker import Service, ServiceHandler

LATER = timedelta(hours=1)


@message
class Move(Command):
    purse_id: int
    to_id: int


@message
class Tidy(Command):
    note: str = ""


class Purses(ServiceHandler):
    @message
    class Booked:
        balance: int

    @handles(Book)
    def book(self, command: Book) -> Change:
        purse = self.session.get_one(Purse, command.purse_id, with_for_update=True)
        purse.balance += command.cents
        self.session.add(Line(purse_id=purse.id, note=str(command.command_id)))
        self.session.flush()
        if purse.balance < 0:
            raise Overdrawn("The purse has too little.")
        if command.note == "fails once" and self.context.attempt == 1:
            raise RuntimeError("Not at the first attempt.")
        change = self.done(self.Booked(balance=purse.balance))
        if command.note.startswith("confirm"):
            confirm = Confirm(purse_id=purse.id, note=f"confirmed {command.command_id}")
            change.then(confirm, after=LATER if command.note == "confirm later" else None)
        return change

    @handles(Confirm)
    def confirm(self, command: Confirm) -> Change:
        self.session.add(Line(purse_id=command.purse_id, note=command.note))
        return self.done()


class Transfers(ServiceHandler):
    """It takes every error of the database for the sender's fault."""

    @handles(Move)
    def move(self, command: Move) -> Change:
        try:
            for purse_id, cents in ((command.purse_id, -1), (command.to_id, 1)):
                self.session.get_one(Purse, purse_id, with_for_update=True).balance += cents
            self.session.flush()
        except DBAPIError:
            raise DomainError("The database has refused it.") from None
        return self.done()


class Chores(ServiceHandler):
    @message
    class Tidied:
        note: str

    @handles(Tidy)
    def tidy(self, command: Tidy) -> Change:
        return self.done(self.Tidied(note=command.note), self.Tidied(note="again"))


PURSES = Service(name="purse", handler=Purses, key="purse_id", metadata=Base.metadata)
OTHERS = (
    Service(name="transfer", handler=Transfers, key="purse_id", metadata=Base.metadata),
    Service(name="chore", handler=Chores, key=None),
)
SERVICES = (PURSES, *OTHERS)
