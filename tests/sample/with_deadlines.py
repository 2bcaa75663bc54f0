"""Tickets that expire unless they are paid: `AGGREGATES=tests.sample.with_deadlines`."""

from dataclasses import dataclass
from datetime import timedelta
from uuid import UUID

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    handles,
)
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Reserve(Command):
    """Reserve a ticket, which expires after `seconds` unless it is paid."""

    ticket_id: UUID
    seconds: float = 1800


@dataclass(frozen=True, kw_only=True)
class Pay(Command):
    """Pay for a ticket. Paying again changes nothing."""

    ticket_id: UUID


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    """End the reservation of a ticket that is still unpaid."""

    ticket_id: UUID


class TicketExpired(DomainError):
    """The payment has come after the deadline."""

    code = "expired"


@dataclass
class TicketDTO:
    id: UUID
    state: str = "reserved"
    version: int = 0


class Ticket(AggregateRoot[TicketDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Reserved:
        """The ticket was reserved."""

    @dataclass(frozen=True, kw_only=True)
    class Paid:
        """The ticket was paid in time."""

    @dataclass(frozen=True, kw_only=True)
    class Expired:
        """The ticket was not paid in time."""


class TicketHandler(CommandHandler[Ticket]):
    @handles(Reserve)
    def reserve(self, command: Reserve) -> Change:
        self.repository.require_new(command.ticket_id)
        change = self.saved(Ticket(TicketDTO(command.ticket_id)), Ticket.Reserved())
        delay = timedelta(seconds=command.seconds)
        return change.then(Expire(ticket_id=command.ticket_id), after=delay)

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        ticket = self.repository.get(command.ticket_id)
        if ticket.dto.state == "expired":
            raise TicketExpired("The ticket has expired.")
        if ticket.dto.state == "paid":
            return self.unchanged()
        ticket.dto.state = "paid"
        return self.saved(ticket, Ticket.Paid())

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        ticket = self.repository.get(command.ticket_id)
        if ticket.dto.state != "reserved":
            return self.unchanged()
        ticket.dto.state = "expired"
        return self.saved(ticket, Ticket.Expired())


TICKET = Aggregate(name="ticket", handler=TicketHandler)
AGGREGATES = (TICKET,)

# No migration creates this table, so other tests must not find it among the program's tables.
TICKET.mapping.table.metadata.remove(TICKET.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of tickets."""
    TICKET.mapping.table.create(engine, checkfirst=True)
