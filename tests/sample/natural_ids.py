"""Aggregates with text and integer ids: `AGGREGATES=tests.sample.natural_ids`.

An article has a text id. An invoice and a parcel have integer ids. All can be removed, and all
offer snapshots.
"""

from dataclasses import dataclass
from typing import NewType

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, DomainError, handles
from worker import Aggregate

Sku = NewType("Sku", str)
InvoiceNumber = NewType("InvoiceNumber", int)


@dataclass(frozen=True, kw_only=True)
class AddArticle(Command):
    """Add an article to the range. Its key is found by its `NewType`."""

    name: str = ""
    sku: Sku


@dataclass(frozen=True, kw_only=True)
class Restock(Command):
    """Change the stock of an article."""

    quantity: int
    sku: Sku


@dataclass(frozen=True, kw_only=True)
class RemoveArticle(Command):
    """Remove an article."""

    sku: Sku


class OutOfStock(DomainError):
    """The stock would become negative."""

    code = "out-of-stock"


@dataclass
class ArticleDTO:
    id: Sku
    name: str = ""
    stock: int = 0
    version: int = 0


class Article(AggregateRoot[ArticleDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Added:
        """The article was added."""

        name: str

    @dataclass(frozen=True, kw_only=True)
    class Restocked:
        """The stock has changed."""

        stock: int

    @dataclass(frozen=True, kw_only=True)
    class Removed:
        """The article was removed."""


class ArticleHandler(CommandHandler[Article]):
    @handles(AddArticle)
    def add(self, command: AddArticle) -> Change:
        self.repository.require_new(command.sku)
        article = Article(ArticleDTO(command.sku, command.name))
        return self.saved(article, Article.Added(name=command.name))

    @handles(Restock)
    def restock(self, command: Restock) -> Change:
        article = self.repository.get(command.sku)
        if article.dto.stock + command.quantity < 0:
            raise OutOfStock(f"Only {article.dto.stock} are in stock.")
        article.dto.stock += command.quantity
        return self.saved(article, Article.Restocked(stock=article.dto.stock))

    @handles(RemoveArticle)
    def remove(self, command: RemoveArticle) -> Change:
        return self.removed(self.repository.get(command.sku), Article.Removed())


@dataclass(frozen=True, kw_only=True)
class IssueInvoice(Command):
    """Issue an invoice."""

    amount: int = 0
    invoice_id: InvoiceNumber


@dataclass(frozen=True, kw_only=True)
class Charge(Command):
    """Add to the amount of an invoice."""

    amount: int
    invoice_id: InvoiceNumber


@dataclass(frozen=True, kw_only=True)
class RemoveInvoice(Command):
    """Remove an invoice."""

    invoice_id: InvoiceNumber


@dataclass
class InvoiceDTO:
    id: InvoiceNumber
    amount: int = 0
    version: int = 0


class Invoice(AggregateRoot[InvoiceDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Issued:
        """The invoice was issued."""

        amount: int

    @dataclass(frozen=True, kw_only=True)
    class Charged:
        """The amount has changed."""

        amount: int

    @dataclass(frozen=True, kw_only=True)
    class Removed:
        """The invoice was removed."""


class InvoiceHandler(CommandHandler[Invoice]):
    @handles(IssueInvoice)
    def issue(self, command: IssueInvoice) -> Change:
        self.repository.require_new(command.invoice_id)
        invoice = Invoice(InvoiceDTO(command.invoice_id, command.amount))
        return self.saved(invoice, Invoice.Issued(amount=command.amount))

    @handles(Charge)
    def charge(self, command: Charge) -> Change:
        invoice = self.repository.get(command.invoice_id)
        invoice.dto.amount += command.amount
        return self.saved(invoice, Invoice.Charged(amount=invoice.dto.amount))

    @handles(RemoveInvoice)
    def remove(self, command: RemoveInvoice) -> Change:
        return self.removed(self.repository.get(command.invoice_id), Invoice.Removed())


@dataclass(frozen=True, kw_only=True)
class PackParcel(Command):
    """Pack a parcel. Its key is found by its name."""

    weight: int = 0
    parcel_id: int


@dataclass(frozen=True, kw_only=True)
class RemoveParcel(Command):
    """Remove a parcel."""

    parcel_id: int


@dataclass
class ParcelDTO:
    id: int
    weight: int = 0
    version: int = 0


class Parcel(AggregateRoot[ParcelDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Packed:
        """The parcel was packed. This event declares the key itself."""

        parcel_id: int
        weight: int

    @dataclass(frozen=True, kw_only=True)
    class Removed:
        """The parcel was removed."""


class ParcelHandler(CommandHandler[Parcel]):
    @handles(PackParcel)
    def pack(self, command: PackParcel) -> Change:
        self.repository.require_new(command.parcel_id)
        parcel = Parcel(ParcelDTO(command.parcel_id, command.weight))
        return self.saved(parcel, Parcel.Packed(parcel_id=parcel.id, weight=command.weight))

    @handles(RemoveParcel)
    def remove(self, command: RemoveParcel) -> Change:
        return self.removed(self.repository.get(command.parcel_id), Parcel.Removed())


ARTICLE = Aggregate(name="article", handler=ArticleHandler, removable=True, snapshot=True)
INVOICE = Aggregate(name="invoice", handler=InvoiceHandler, removable=True, snapshot=True)
PARCEL = Aggregate(name="parcel", handler=ParcelHandler, removable=True, snapshot=True)
AGGREGATES = (ARTICLE, INVOICE, PARCEL)

# No migration creates these tables, so other tests must not find them among the program's tables.
for _entry in AGGREGATES:
    _entry.mapping.table.metadata.remove(_entry.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the tables of articles, invoices and parcels."""
    for entry in AGGREGATES:
        entry.mapping.table.create(engine, checkfirst=True)
