"""An aggregate with value objects, some of whose stored values its classes cannot load."""

import os
import sys
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from enum import Enum
from typing import Annotated
from uuid import UUID

from sqlalchemy import MetaData, Table

from domain import AggregateRoot, Change, CommandHandler, handles
from domain.exceptions import DomainError
from domain.messages import Command
from domain.meta import Meta
from persistence.mapping import Mapping
from worker import Aggregate

metadata = MetaData()


class Tier(Enum):
    BASIC = "basic"
    GOLD = "gold"


@dataclass(frozen=True)
class Country:
    code: str


@dataclass(frozen=True)
class Address:
    street: str
    country: Country | None = None
    postcode: str = ""

    def __post_init__(self) -> None:
        match self.street:
            case "rejected":
                raise DomainError("There is no such street.")
            case "missing file":
                raise FileNotFoundError("streets.txt")
            case "exit":
                sys.exit(3)
            case "crash":
                os._exit(9)


@dataclass(frozen=True, kw_only=True)
class Register(Command):
    customer_id: UUID


@dataclass(frozen=True, kw_only=True)
class Edit(Command):
    """Change the given fields, and no others."""

    customer_id: UUID
    name: str | None = None
    street: str | None = None
    former_streets: tuple[str, ...] | None = None
    credit: Annotated[Decimal, Meta(digits=6, places=2)] | None = None


@dataclass(frozen=True, kw_only=True)
class Refuse(Command):
    """Rejected without a look at the customer."""

    customer_id: UUID


@dataclass(frozen=True, kw_only=True)
class Erase(Command):
    customer_id: UUID


@dataclass
class CustomerDTO:
    id: UUID
    name: str = ""
    tier: Tier = Tier.BASIC
    since: date | None = None
    credit: Annotated[Decimal, Meta(digits=6, places=2)] = Decimal(0)
    address: Address = field(default_factory=lambda: Address("Main Street"))
    former: tuple[Address, ...] = ()
    version: int = 0


class Customer(AggregateRoot[CustomerDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        pass

    def __init__(self, dto: CustomerDTO) -> None:
        if dto.name == "rejected":
            raise DomainError("There is no such name.")
        super().__init__(dto)


class CustomerHandler(CommandHandler[Customer]):
    @handles(Register)
    def register_customer(self, command: Register) -> Change:
        self.repository.require_new(command.customer_id)
        return self.saved(Customer(CustomerDTO(command.customer_id)), Customer.Changed())

    @handles(Edit)
    def edit(self, command: Edit) -> Change:
        customer = self.repository.get(command.customer_id)
        dto = customer.dto
        if command.name is not None:
            dto.name = command.name
        if command.street is not None:
            dto.address = replace(dto.address, street=command.street)
        if command.former_streets is not None:
            dto.former = tuple(map(Address, command.former_streets))
        if command.credit is not None:
            dto.credit = command.credit
        return self.saved(customer, Customer.Changed())

    @handles(Refuse)
    def refuse(self, command: Refuse) -> Change:
        raise DomainError("No.")

    @handles(Erase)
    def erase(self, command: Erase) -> Change:
        return self.removed(self.repository.get(command.customer_id), Customer.Changed())


CUSTOMER = Aggregate(
    name="customer",
    handler=CustomerHandler,
    mapping=Mapping(CustomerDTO, Table("customers", metadata)),
    removable=True,
    snapshot=True,
)
