"""The tables and aggregates of programs: a plain kiosk, and a cart that is mapped in many ways."""

from contextvars import ContextVar
from dataclasses import dataclass, field, make_dataclass
from datetime import datetime
from decimal import Decimal
from itertools import count

import sqlalchemy as sa
from sqlalchemy import JSON, Column, ForeignKey, Integer, MetaData, Table, Text, func, select
from sqlalchemy.ext.mutable import MutableList
from sqlalchemy.orm import (
    column_property,
    composite,
    reconstructor,
    registry,
    relationship,
    validates,
)

import persistence
from persistence import ExactDecimal, Mapping, Timestamp, ValueObject
from tests.support.own_sql import Row

CLERK = ContextVar("clerk", default=0)


def _id():
    return Column("id", Integer, primary_key=True, autoincrement=False)


def _current_clerk():
    return CLERK.get()


metadata = MetaData()
ledger = Table(
    "ledger", metadata, Column("id", Integer), Column("amount", Integer), Column("tags", JSON)
)
trail = Table("trail", metadata, Column("amount", Integer))
visits = Table("visits", metadata, Column("clerk", Integer, default=_current_clerk))
receipts = Table(
    "receipts",
    metadata,
    _id(),
    Column("corrects_id", ForeignKey("receipts.id")),
    Column("cart_id", Integer),
    Column("amount", Integer, sa.CheckConstraint("amount >= 0"), default=1),
    Column("tags", JSON),
)
items = Table("items", metadata, _id(), Column("receipt_id", ForeignKey(receipts.c.id)))

# Only some programs create these tables.
_optional = MetaData()
points = Table("points", _optional, Column("amount", Integer))
postings = Table("postings", _optional, Column("amount", Integer))
deposits = Table("deposits", _optional, Column("amount", Integer))
categories = Table("categories", _optional, Column("name", Integer), Column("slug", Integer))
history = Table(
    "history", _optional, Column("owner", Text), Column("note", Integer), Column("stamp", Timestamp)
)


class Receipt(Row):
    pass


class Address(Row):
    """The ORM writes it before an aggregate, because of its name."""


class Item(Row):
    pass


class Invoice(Row):
    """A receipt with a relationship to its items."""


class HookedReceipt(Row):
    """A receipt whose insertion writes the total of the carts to the trail."""


_registry = registry()
_registry.map_imperatively(Receipt, receipts)
_registry.map_imperatively(Address, receipts)
_registry.map_imperatively(Item, items)
_registry.map_imperatively(Invoice, receipts, properties={"items": relationship(Item)})
_registry.map_imperatively(HookedReceipt, receipts)


@dataclass
class State:
    id: int
    total: int = 0
    seat: int | None = None
    tags: list[str] = field(default_factory=list)
    at: datetime | None = None
    price: Decimal | None = None
    version: int = 0


def _table(name, metadata, *more, tags=JSON):
    return Table(
        name,
        metadata,
        _id(),
        Column("total", Integer, nullable=False),
        Column("seat", Integer),
        Column("tags", tags, nullable=False),
        Column("at", Timestamp),
        Column("price", ExactDecimal(10, 2)),
        Column("version", Integer, nullable=False),
        *more,
    )


def _own_table(name, *more):
    """Return a table that counts as the component's own, but is in no test's migrations."""
    table = _table(name, persistence.metadata, *more, tags=ValueObject(list[str]))
    persistence.metadata.remove(table)
    return table


def _dto(*more):
    return make_dataclass("DTO", more, bases=(State,), namespace={"__module__": __name__})


def _with_lines(table, *, is_ordered):
    lines = Table(
        "cart_lines",
        MetaData(),
        Column("cart_id", ForeignKey(table.c.id), primary_key=True),
        Column("name", Text, primary_key=True),
        Column("count", Integer, nullable=False),
    )
    line = make_dataclass("Line", [("name", str), ("count", int)])
    order = lines.c.name if is_ordered else False
    properties = {"lines": relationship(line, cascade="all, delete-orphan", order_by=order)}
    dto = _dto(("lines", list[line], field(default_factory=list)))
    return Mapping(dto, table, properties, parts=(Mapping(line, lines),))


def _with_parcels(table):
    """Map child rows with a serial key, a JSON column, and a column that shows each update."""
    parcels = Table(
        f"{table.name}_parcels",
        MetaData(),
        Column("id", Integer, primary_key=True),
        Column("owner_id", ForeignKey(table.c.id)),
        Column("tags", JSON),
        Column("edited", Integer, onupdate=1),
    )
    fields = [("id", int), ("tags", list[str]), ("edited", int | None, field(init=False))]
    parcel = make_dataclass("Parcel", fields, eq=False)
    link = relationship(parcel, cascade="all, delete-orphan", order_by=parcels.c.id)
    dto = _dto(("parcels", list[parcel], field(default_factory=list)))
    return Mapping(dto, table, {"parcels": link}, parts=(Mapping(parcel, parcels),))


def _with_plain_types():
    columns = Column("code", sa.String(8)), Column("due", sa.DateTime(timezone=True))
    dto = _dto(("code", str | None, None), ("due", datetime | None, None))
    return Mapping(dto, _table("carts", MetaData(), *columns))


def _dto_with_filled():
    # The constructor must not assign it, or the ORM would insert NULL into a generated column.
    return _dto(("filled", int | None, field(init=False)))


def _with_filled_column(*arguments, **options):
    column = Column("filled", Integer, *arguments, **options)
    return Mapping(_dto_with_filled(), _own_table("carts", column))


def _with_time_of_update():
    column = Column("updated_at", sa.DateTime(timezone=True), onupdate=func.now())
    dto = _dto(("updated_at", datetime | None, None))
    return Mapping(dto, _table("carts", MetaData(), column))


def _with_defaults(*more, base=State, tags=JSON):
    """Map an application's table with each kind of default. Only `level` of those has a field."""
    table = _table(
        "carts",
        MetaData(),
        Column("level", Integer, nullable=False, default=9, server_default="8"),
        Column("scalar", Text, default="EUR"),
        Column("called", Integer, default=_current_clerk),
        Column("computed", Integer, default=func.abs(-4)),
        Column("of_server", Integer, server_default="5"),
        *more,
        tags=tags,
    )
    namespace = {"__module__": __name__}
    dto = make_dataclass("DTO", [("level", int, 1)], bases=(base,), namespace=namespace)
    return Mapping(dto, table)


def _edit_count():
    edits = func.coalesce(sa.column("edits", Integer), 0) + 1
    return Column("edits", Integer, onupdate=edits), Column("edited", Text, onupdate="yes")


def _numbered_column():
    numbers = count()
    return Column("number", Integer, default=lambda: next(numbers), onupdate=lambda: next(numbers))


def _with_mapped(hint, **options):
    column = Column("filled", Integer, server_default="0", **options)
    return Mapping(_dto(("filled", hint, 2)), _table("carts", MetaData(), column))


class _Validated(State):
    @validates("total")
    def _double(self, _, total):
        return total * 2


class _Reconstructed(State):
    @reconstructor
    def _raise_level(self):
        self.level += 1


def _with_hook(event, hook):
    mapping = _with_defaults()
    sa.event.listen(mapping.dto, event, hook)
    return mapping


def raise_level(*arguments):
    """Serve as a hook of a mapper or of an instance."""
    next(each for each in arguments if isinstance(each, State)).level += 1


def _with_composite():
    table = _own_table("carts", Column("x", Integer), Column("y", Integer))
    point = make_dataclass("Point", ["x", "y"], frozen=True)
    dto = _dto(("point", point, point(0, 0)))
    return Mapping(dto, table, {"point": composite(point, table.c.x, table.c.y)})


@dataclass(eq=False)
class Tally:
    marks: list[int]


class _TallyColumn(sa.TypeDecorator):
    impl = Integer
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return len(value.marks)

    def process_result_value(self, value, dialect):
        return Tally([1] * (value or 0))


def _with_tally():
    dto = _dto(("tally", Tally, field(default_factory=lambda: Tally([]))))
    return Mapping(dto, _own_table("carts", Column("tally", _TallyColumn)))


def _with_expression(build):
    table = _own_table("carts")
    return Mapping(_dto_with_filled(), table, {"filled": column_property(build(table))})


LEDGER_SUM = select(func.coalesce(func.sum(ledger.c.amount), 0))
_CLERK_COLUMN = Column("clerk", Integer, default=_current_clerk, onupdate=_current_clerk)

KIOSK = Mapping(_dto(), _own_table("kiosks"))
KIOSKS = {"parcels": _with_parcels(_own_table("kiosks"))}  # beside these carts, instead of KIOSK
CARTS = {
    "plain": Mapping(_dto(), _own_table("carts")),
    "foreign": Mapping(_dto(), _table("carts", MetaData())),
    "foreign without JSON": Mapping(
        _dto(), _table("carts", MetaData(), tags=ValueObject(list[str]))
    ),
    "in kiosks": Mapping(_dto(), _own_table("kiosks")),
    "lines": _with_lines(_own_table("carts"), is_ordered=False),
    "foreign lines": _with_lines(_table("carts", MetaData()), is_ordered=False),
    "ordered lines": _with_lines(_own_table("carts"), is_ordered=True),
    "hook": _with_lines(_own_table("carts"), is_ordered=False),
    "parcels": _with_parcels(_own_table("carts")),
    "plain types": _with_plain_types(),
    "composite": _with_composite(),
    "tally": _with_tally(),
    "default": _with_filled_column(default=7),
    "server default": _with_filled_column(server_default="7"),
    "onupdate": _with_filled_column(onupdate=7),
    "touched": _with_time_of_update(),
    "generated": _with_filled_column(sa.Computed("total * 7", persisted=True)),
    "expression": _with_expression(lambda table: table.c.total * 7),
    "subquery": _with_expression(lambda table: LEDGER_SUM.scalar_subquery()),
    "previous total": _with_defaults(Column("previous", Integer, onupdate=sa.column("total"))),
    "numbered": _with_defaults(_numbered_column()),
    "made now": _with_defaults(
        Column("made", sa.DateTime(timezone=True), default=func.now()), tags=ValueObject(list[str])
    ),
    "clerk": Mapping(_dto(), _table("carts", MetaData(), _CLERK_COLUMN)),
}
WITHOUT_ORM = {
    "defaults": _with_defaults(),
    "unmapped onupdate": _with_defaults(*_edit_count()),
    "mapped default": _with_mapped(int, nullable=False, default=7),
}
WITH_ORM = {
    "mapped onupdate": _with_mapped(int, nullable=False, onupdate=7),
    "default for a nullable column": _with_mapped(int, default=7),
    "default for an optional field": _with_mapped(int | None, nullable=False, default=7),
    "default that queries": _with_defaults(
        Column("seen", Integer, default=LEDGER_SUM.scalar_subquery())
    ),
    "type of the project": Mapping(
        _dto(("tally", Tally, field(default_factory=lambda: Tally([])))),
        _table("carts", MetaData(), Column("tally", _TallyColumn), *_edit_count()),
    ),
    "validator": _with_defaults(base=_Validated),
    "reconstructor": _with_defaults(base=_Reconstructed),
    "mutable type": _with_defaults(tags=MutableList.as_mutable(JSON())),
    "hook of a load": _with_hook("load", raise_level),
    "hook of an update": _with_hook("before_update", raise_level),
}
CARTS |= WITHOUT_ORM | WITH_ORM
carts = CARTS["plain"].table
cart_lines = CARTS["lines"].parts[0].table
CARTS_SUM = select(func.sum(carts.c.total))


def _audit_carts(mapper, connection, instance):
    connection.execute(trail.insert().values(amount=CARTS_SUM.scalar_subquery()))


def _audit_total(mapper, connection, dto):
    connection.execute(trail.insert().values(amount=dto.total))


sa.event.listen(HookedReceipt, "after_insert", _audit_carts)
sa.event.listen(CARTS["hook"].dto, "after_update", _audit_total)
