"""Edits that give the aggregate `order` of an earlier release's project fields of several types.

Each edit uses only what that release offered. Both projects end up with the same messages:
`order.Revise` sets the new fields, `order.AddLine` changes two of them, and both publish
`order.Revised` with all of them.
"""

from pathlib import Path
from textwrap import indent

IMPORTS = """
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from enum import Enum
"""
TYPES = """
class Status(Enum):
    OPEN = "open"
    PAID = "paid"


@dataclass(frozen=True)
class Address:
    city: str
    zip: str | None = None


@dataclass(frozen=True)
class Line:
    product: str
    price: Money
"""
IMPORT_TYPES = f"{IMPORTS}from shop.types import Address, Line, Money, Status\n"
MESSAGE_FIELDS = """
    total: Money
    status: Status
    address: Address
    lines: tuple[Line, ...]
    paid_at: datetime
"""
COMMANDS = f"""
@dataclass(frozen=True, kw_only=True)
class Revise(Command):
    order_id: OrderID{MESSAGE_FIELDS}

@dataclass(frozen=True, kw_only=True)
class AddLine(Command):
    order_id: OrderID
    line: Line


"""
AGGREGATE_MEMBERS = f"""
    @dataclass(frozen=True, kw_only=True)
    class Revised(Event):{indent(MESSAGE_FIELDS, "    ")}
    def revise(self, total, status, address, lines, paid_at) -> Revised:
        dto = self.dto
        dto.total, dto.status, dto.address = total, status, address
        dto.lines, dto.paid_at = lines, paid_at
        return self.Revised(
            total=total, status=status, address=address, lines=lines, paid_at=paid_at
        )

    def add_line(self, line: Line) -> Revised:
        dto = self.dto
        total, lines = dto.total + line.price, (*dto.lines, line)
        return self.revise(total, dto.status, dto.address, lines, dto.paid_at)

"""
HANDLER_METHODS = """
    @handles(Revise)
    def revise(self, command: Revise) -> Change:
        order = self.repository.get(command.order_id)
        values = command.total, command.status, command.address, command.lines, command.paid_at
        return self.saved(order, order.revise(*values))

    @handles(AddLine)
    def add_line(self, command: AddLine) -> Change:
        order = self.repository.get(command.order_id)
        return self.saved(order, order.add_line(command.line))
"""

FIELDS_WITH_DEFAULTS = """
    total: Money = Decimal("0.00")
    status: Status = Status.OPEN
    address: Address | None = None
    lines: tuple[Line, ...] = ()
    paid_at: datetime | None = None
"""
NULLABLE_FIELDS = """
    total: Money | None = None
    status: Status | None = None
    address: Address | None = None
    lines: tuple[Line, ...] | None = None
    paid_at: datetime | None = None
"""
COLUMNS = """
    Column("total", columns.ExactDecimal(18, 2)),
    Column("status", columns.Choice(Status)),
    Column("address", columns.ValueObject(Address)),
    Column("lines", columns.ValueObject(tuple[Line, ...])),
    Column("paid_at", columns.Timestamp()),
"""
SCHEMA_FIELDS = """
    order_id = Uuid(required=True)
    total = fields.Decimal(digits=18, places=2, required=True)
    status = fields.Enum(Status, required=True)
    address = fields.Nested(AddressSchema, required=True)
    lines = fields.List(fields.Nested(LineSchema), max_items=100, required=True)
    paid_at = fields.Timestamp(required=True)
"""
SCHEMAS = f"""
class AddressSchema(fields.PartSchema):
    part = Address

    city = Text(required=True)
    zip = Text(allow_none=True)


class LineSchema(fields.PartSchema):
    part = Line

    product = Text(required=True)
    price = fields.Decimal(digits=18, places=2, required=True)


class Revise(CommandSchema):
    type = "order.Revise"
    message = commands.Revise
{SCHEMA_FIELDS}

class AddLine(CommandSchema):
    type = "order.AddLine"
    message = commands.AddLine

    order_id = Uuid(required=True)
    line = fields.Nested(LineSchema, required=True)


class Revised(EventSchema):
    type = "order.Revised"
    message = events.Revised
{SCHEMA_FIELDS}

SCHEMAS = (*SCHEMAS, Revise, AddLine, Revised)
"""
PUBLIC_EVENT = """
@dataclass(frozen=True, kw_only=True)
class Revised(OrderEvent, Order.Revised): ...
"""


BATCHES = """
@dataclass(frozen=True)
class Batch:
    quantity: int
    sold: int = 0


@dataclass(frozen=True, kw_only=True)
class Allocate(Command):
    order_id: OrderID


"""
ALLOCATE = """
    @handles(Allocate)
    def allocate(self, command: Allocate) -> Change:
        order = self.repository.get(command.order_id)
        (batch,) = order.dto.batches or (Batch(1),)
        if batch.sold == batch.quantity:
            return self.saved(order, order.Updated(value="none left"))
        order.dto.batches = (Batch(batch.quantity, batch.sold + 1),)
        return self.saved(order, order.Updated(value="allocated"))
"""


def add_batches(package: Path) -> None:
    """Give each order a batch of one piece, which `order.Allocate` sells if it is still there."""
    module = package / "domain/order.py"
    _insert(module, BATCHES, before="@dataclass(eq=False)")
    _insert(module, "    batches: tuple[Batch, ...] = ()\n", before="    version: int = 0")
    _append(module, ALLOCATE)


def extend_derived_order(package: Path) -> None:
    """Extend an aggregate whose table and schemas are derived from its classes."""
    money = (
        "from typing import Annotated\n"
        "from domain.attributes import Meta\n"
        "Money = Annotated[Decimal, Meta(digits=18, places=2)]\n"
    )
    (package / "types.py").write_text(IMPORTS + money + TYPES)
    module = package / "domain/order.py"
    _insert(module, IMPORT_TYPES, before="from dataclasses import")
    _insert(module, COMMANDS, before="@dataclass(eq=False)")
    _insert(module, FIELDS_WITH_DEFAULTS, before="    version: int = 0")
    _insert(module, AGGREGATE_MEMBERS, before="    @classmethod")
    _append(module, HANDLER_METHODS)


def extend_explicit_order(package: Path) -> None:
    """Extend an aggregate whose table, schemas, public events and view are written out."""
    (package / "types.py").write_text(IMPORTS + "Money = Decimal\n" + TYPES)
    domain = package / "domain/order"
    for name in ("commands.py", "order.py", "queries.py"):
        _insert(domain / name, IMPORT_TYPES, before="from dataclasses import")
    _append(domain / "commands.py", COMMANDS)
    _insert(domain / "order.py", NULLABLE_FIELDS, before="    version: int = 0")
    _insert(domain / "order.py", AGGREGATE_MEMBERS, before="    @classmethod")
    _append(domain / "queries.py", NULLABLE_FIELDS)
    _append(domain / "events.py", PUBLIC_EVENT)

    service = domain / "service.py"
    _insert(service, "AddLine, Revise, ", before="Create, UpdateValue")
    _insert(service, "Revised, ", before="Created, Updated\n")
    _insert(service, "Revised, ", before="Created, Updated)")
    _append(service, HANDLER_METHODS)

    table = package / "persistence/order/table.py"
    _insert(table, f"{IMPORT_TYPES}from persistence import columns\n", before="from sqlalchemy")
    _insert(table, COLUMNS, before='    Column("version"')

    schemas = package / "schemas/order.py"
    _insert(schemas, f"{IMPORT_TYPES}from schemas import fields\n", before="from schemas.message")
    _append(schemas, SCHEMAS)


def _insert(file: Path, addition: str, *, before: str) -> None:
    text = file.read_text()
    assert text.count(before) == 1, f"{before!r} in {file}"
    file.write_text(text.replace(before, addition + before))


def _append(file: Path, addition: str) -> None:
    file.write_text(file.read_text() + addition)
