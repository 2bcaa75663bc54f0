"""Invoices that the service numbers itself, without gaps in each year.

`IssueInvoice` goes to the aggregate that owns the numbers: the ledger of the year. Its handler
takes the next number, and creates the invoice in the same transaction. A command that fails is
undone with its number, which a database sequence would lose. The ledger is private, so the outcome
is `invoice.Issued`, from which the sender reads the number.

- After a timeout, send the command again with the same `command_id`. With a new one, you get a
  second invoice.
- The command belongs to the ledger. The outcome's `new-version` is the ledger's, and
  `aggregate-version` the invoice's. While one `IssueInvoice` waits for another attempt, the later
  ones of that year wait behind it.
- For integer ids, use one ledger for all invoices, or give each ledger a range of its own.
- After a restore, the ledger continues from the number in the backup. A new invoice can then get a
  number that was already published for another one.
"""

from dataclasses import dataclass
from typing import Annotated, NewType

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    Meta,
    Repository,
    handles,
    message,
)

Year = NewType("Year", int)
InvoiceID = NewType("InvoiceID", str)


@message
class IssueInvoice(Command):
    year: Year
    cents: Annotated[int, Meta(min=0)]


@message
class Void(Command):
    invoice_id: InvoiceID


@dataclass
class InvoiceDTO:
    id: InvoiceID
    cents: int
    version: int = 0


class Invoice(AggregateRoot[InvoiceDTO]):
    @message
    class Issued:
        cents: int

    @message
    class Voided:
        """Nothing is owed."""

    def void(self) -> Voided:
        self.dto.cents = 0
        return self.Voided()


class InvoiceHandler(CommandHandler[Invoice]):
    @handles(Void)
    def void(self, command: Void) -> Change:
        invoice = self.repository.get(command.invoice_id)
        return self.saved(invoice, invoice.void())


@dataclass
class LedgerDTO:
    id: Year
    last_number: int = 0
    version: int = 0


class Ledger(AggregateRoot[LedgerDTO]):
    @message
    class NumberAssigned:
        invoice_id: InvoiceID

    def assign_number(self) -> NumberAssigned:
        self.dto.last_number += 1
        invoice_id = InvoiceID(f"{self.id}/{self.dto.last_number:05}")
        return self.NumberAssigned(invoice_id=invoice_id)


class LedgerHandler(CommandHandler[Ledger]):
    events = InvoiceHandler.events  # besides its own

    def __init__(self, repository: Repository[Ledger], *, invoices: Repository[Invoice]) -> None:
        super().__init__(repository)
        self.invoices = invoices

    @handles(IssueInvoice)
    def issue_invoice(self, command: IssueInvoice) -> list[Change]:
        ledger = self.repository.find(command.year)
        if ledger is None:
            ledger = Ledger(LedgerDTO(command.year))
        assigned = ledger.assign_number()
        self.invoices.require_new(assigned.invoice_id)
        invoice = Invoice(InvoiceDTO(assigned.invoice_id, command.cents))
        return [
            self.saved(ledger, assigned),
            self.saved(invoice, Invoice.Issued(cents=command.cents), repository=self.invoices),
        ]
