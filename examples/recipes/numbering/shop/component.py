from pathlib import Path

from worker import Aggregate

from shop.domain.invoice import InvoiceHandler, LedgerHandler

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

INVOICE = Aggregate(name="invoice", handler=InvoiceHandler)
LEDGER = Aggregate(
    name="ledger",
    handler=LedgerHandler,
    publish=False,
    dependencies=lambda unit_of_work, _: {"invoices": INVOICE.repository(unit_of_work)},
)
AGGREGATES = (INVOICE, LEDGER)
