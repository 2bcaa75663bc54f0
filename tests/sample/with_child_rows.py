"""Customers and firms: `AGGREGATES=tests.sample.with_child_rows`.

A firm has its offices in a second table, so the ORM stores it.
"""

from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import Column, ForeignKey, Integer, Table, Uuid
from sqlalchemy.orm import relationship

from domain import AggregateRoot, Change, CommandHandler, handles
from domain.messages import Command
from persistence.mapping import Mapping
from persistence.table_derivation import add_missing_columns
from tests.sample.with_value_objects import CUSTOMER, Address, metadata
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Found(Command):
    firm_id: UUID


@dataclass(frozen=True, kw_only=True)
class Move(Command):
    """Move the office; without a street, change nothing but the version."""

    firm_id: UUID
    street: str | None = None


@dataclass
class OfficeDTO:
    number: int
    address: Address


@dataclass
class FirmDTO:
    id: UUID
    seat: Address
    offices: list[OfficeDTO]
    version: int = 0


class Firm(AggregateRoot[FirmDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        pass


class FirmHandler(CommandHandler[Firm]):
    @handles(Found)
    def found(self, command: Found) -> Change:
        address = Address("Main Street")
        firm = Firm(FirmDTO(command.firm_id, address, [OfficeDTO(1, address)]))
        return self.saved(firm, Firm.Changed())

    @handles(Move)
    def move(self, command: Move) -> Change:
        firm = self.repository.get(command.firm_id)
        if command.street is not None:
            firm.dto.offices[0].address = Address(command.street)
        return self.saved(firm, Firm.Changed())


offices = Table(
    "offices",
    metadata,
    Column("firm_id", Uuid, ForeignKey("firms.id"), primary_key=True),
    Column("number", Integer, primary_key=True),
)
add_missing_columns(offices, OfficeDTO, ())  # as for a table in the component's `metadata`

FIRM = Aggregate(
    name="firm",
    handler=FirmHandler,
    mapping=Mapping(
        FirmDTO,
        Table("firms", metadata),
        properties={"offices": relationship(OfficeDTO, cascade="all, delete-orphan")},
        parts=(Mapping(OfficeDTO, offices),),
    ),
)

AGGREGATES = (CUSTOMER, FIRM)
