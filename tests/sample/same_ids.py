"""Clients and bills, which may have the same UUID, and vouchers, whose class changes their id."""

import os
from dataclasses import dataclass
from datetime import timedelta
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Meta,
    Task,
    handles,
)
from schemas import CommandSchema, fields
from worker import Aggregate, TaskHandler

CREATED: list[Command] = []  # each object that the classes below have made
APPLIED_DAYS: list[int] = []
FATAL_VOUCHER = "FATAL"


class Recorded:
    def __post_init__(self) -> None:
        assert isinstance(self, Command)
        CREATED.append(self)


@dataclass(frozen=True, kw_only=True)
class Register(Command):
    """Create a client, with a reminder and a charge on each of the days."""

    client_id: UUID
    days: tuple[int, ...]


@dataclass(frozen=True, kw_only=True)
class Remind(Recorded, InternalCommand):
    client_id: UUID
    day: int


@dataclass(frozen=True, kw_only=True)
class Charge(Recorded, Task):
    client_id: Annotated[UUID, Meta(name="Payer")]
    day: int


@dataclass(frozen=True, kw_only=True)
class Issue(Command):
    """Create a bill, with a deadline and a task in 30 days."""

    bill_id: UUID


@dataclass(frozen=True, kw_only=True)
class Expire(Recorded, InternalCommand):
    bill_id: UUID


@dataclass(frozen=True, kw_only=True)
class Print(Recorded, Task):
    bill_id: Annotated[UUID, Meta(name="Document")]


@dataclass(frozen=True, kw_only=True)
class Redeem(Command):
    voucher_id: str

    def __post_init__(self) -> None:
        CREATED.append(self)
        object.__setattr__(self, "voucher_id", self.voucher_id.upper())


@dataclass(frozen=True, kw_only=True)
class Check(Command):
    client_id: UUID


@dataclass(frozen=True, kw_only=True)
class Post(Task):
    voucher_id: str
    text: str


class FirstPostSchema(CommandSchema):
    """The version in which the voucher's id had another name. One id ends the process."""

    message = Post

    code = fields.Text(required=True)
    text = fields.Text(required=True)

    @staticmethod
    def upcast(content: dict[str, Any]) -> dict[str, Any]:
        if content["code"] == FATAL_VOUCHER:
            os._exit(9)
        return {"voucher_id": content["code"], "text": content["text"]}


@dataclass
class ClientDTO:
    id: UUID
    version: int = 0


@dataclass
class BillDTO:
    id: UUID
    version: int = 0


@dataclass
class VoucherDTO:
    id: str
    version: int = 0


class Client(AggregateRoot[ClientDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Registered:
        """The client was created."""


class Bill(AggregateRoot[BillDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Issued:
        """The bill was created."""


class Voucher(AggregateRoot[VoucherDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Redeemed:
        """The voucher was used."""


class ClientHandler(CommandHandler[Client]):
    @handles(Register)
    def register(self, command: Register) -> Change:
        change = self.saved(Client(ClientDTO(command.client_id)), Client.Registered())
        for day in command.days:
            delay = timedelta(days=day)
            change = change.then(Remind(client_id=command.client_id, day=day), after=delay)
            change = change.then(Charge(client_id=command.client_id, day=day), after=delay)
        return change

    @handles(Check)
    def check(self, command: Check) -> Change:
        return self.unchanged()

    @handles(Remind)
    def remind(self, command: Remind) -> Change:
        APPLIED_DAYS.append(command.day)
        return self.unchanged()


class BillHandler(CommandHandler[Bill]):
    @handles(Issue)
    def issue(self, command: Issue) -> Change:
        change = self.saved(Bill(BillDTO(command.bill_id)), Bill.Issued())
        change = change.then(Expire(bill_id=command.bill_id), after=timedelta(days=30))
        return change.then(Print(bill_id=command.bill_id), after=timedelta(days=30))

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        raise RuntimeError("the handler has a bug")


class VoucherHandler(CommandHandler[Voucher]):
    @handles(Redeem)
    def redeem(self, command: Redeem) -> Change:
        return self.saved(Voucher(VoucherDTO(command.voucher_id)), Voucher.Redeemed())


class Office(TaskHandler):
    schemas = (FirstPostSchema,)

    @handles(Post)
    def post(self, task: Post) -> None:
        return None

    @handles(Charge)
    def charge(self, task: Charge) -> None:
        return None

    @handles(Print)
    def print_bill(self, task: Print) -> None:
        return None


AGGREGATES = (
    Aggregate(name="client", handler=ClientHandler),
    Aggregate(name="bill", handler=BillHandler),
    Aggregate(name="voucher", handler=VoucherHandler),
)
TASK_HANDLERS = (Office,)

# No migration creates these tables, so other tests must not find them among the program's tables.
for _entry in AGGREGATES:
    _entry.mapping.table.metadata.remove(_entry.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the tables of these aggregates."""
    for entry in AGGREGATES:
        entry.mapping.table.create(engine, checkfirst=True)
