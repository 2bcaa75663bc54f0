"""The other component. In practice, install its package beside your project."""

from dataclasses import dataclass

from domain import AggregateRoot, Change, Command, CommandHandler, handles, message
from worker import Aggregate


@message
class Collect(Command):
    invoice_id: str
    customer: str


@dataclass
class InvoiceDTO:
    id: str
    version: int = 0


class Invoice(AggregateRoot[InvoiceDTO]):
    @message
    class Paid:
        customer: str


class InvoiceHandler(CommandHandler[Invoice]):
    @handles(Collect)
    def collect(self, command: Collect) -> Change:
        self.repository.require_new(command.invoice_id)
        invoice = Invoice(InvoiceDTO(command.invoice_id))
        return self.saved(invoice, Invoice.Paid(customer=command.customer))


AGGREGATES = (Aggregate(name="invoice", handler=InvoiceHandler),)
TASK_HANDLERS = ()
