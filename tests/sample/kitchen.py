"""The kitchen of the recipe `ask-another-component`: `AGGREGATES=tests.sample.kitchen`."""

import os
from dataclasses import dataclass

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, DomainError, handles
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Create(Command):
    """Open a ticket for a dish."""

    ticket_id: int
    dish: str


class SoldOut(DomainError):
    """The kitchen cannot cook this dish today."""

    code = "sold-out"


@dataclass
class TicketDTO:
    id: int
    dish: str
    version: int = 0


class Ticket(AggregateRoot[TicketDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Created:
        """The ticket was opened."""

    @dataclass(frozen=True, kw_only=True)
    class Extended:
        """A further pizza was put on the ticket."""


class TicketHandler(CommandHandler[Ticket]):
    @handles(Create)
    def create(self, command: Create) -> Change:
        if os.environ.get("OVEN") == "broken":
            raise RuntimeError("The oven is broken.")
        if command.dish == "lobster":
            raise SoldOut("There is no lobster.")
        if command.dish == "pizza" and (ticket := self.repository.find(command.ticket_id)):
            return self.saved(ticket, Ticket.Extended())
        self.repository.require_new(command.ticket_id)
        return self.saved(Ticket(TicketDTO(command.ticket_id, command.dish)), Ticket.Created())


TICKET = Aggregate(name="ticket", handler=TicketHandler)
AGGREGATES = (TICKET,)

# No migration creates this table, so other tests must not find it among the program's tables.
TICKET.mapping.table.metadata.remove(TICKET.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of tickets."""
    TICKET.mapping.table.create(engine, checkfirst=True)
