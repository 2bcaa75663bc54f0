"""A service whose command has fields that are hard for a form."""

from domain import Change, Command, DomainError, handles, message
from worker import Service, ServiceHandler


@message
class Line:
    quantity: int


@message
class Book(Command):
    """Book an amount. It fails if that is negative, and is rejected if it is 0."""

    amount: int
    note: str | None
    events: str = ""
    keys: str = ""
    action: str | None = "book"
    lines: tuple[Line, ...] = ()


class Wallets(ServiceHandler):
    @handles(Book)
    def book(self, command: Book) -> Change:
        if command.amount < 0:
            raise ValueError(f"note {command.note!r}, action {command.action!r}")
        if command.amount == 0:
            raise DomainError("nothing to book")
        return self.done()


AGGREGATES = ()
SERVICES = (Service(name="wallet", handler=Wallets, key="command_id"),)
