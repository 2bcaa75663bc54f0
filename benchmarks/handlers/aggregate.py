"""The handler that `BENCH_HANDLER` names, written as in the manual: a module of `AGGREGATES`."""

import os
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any
from uuid import UUID

from sqlalchemy import (
    BigInteger,
    Column,
    ForeignKey,
    Numeric,
    Table,
    Text,
    Uuid,
    bindparam,
    insert,
    select,
)
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, relationship

from benchmarks.handlers.cases import Handler, HandlerCase, Rejections, number_of, product_of
from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Event,
    Listener,
    Repository,
    handles,
)
from persistence import Mapping, UnitOfWork, metadata
from worker import Aggregate

CASE = HandlerCase(Handler(os.environ["BENCH_HANDLER"]), Rejections(os.environ["BENCH_REJECTIONS"]))


@dataclass(frozen=True, kw_only=True)
class UpdateValue(Command):
    entity_id: UUID
    value: str


@dataclass
class Line:
    product: str
    quantity: int


@dataclass
class PlainDTO:
    id: UUID
    value: str | None = None
    version: int = 0


@dataclass
class DTOWithLines(PlainDTO):
    lines: list[Line] = field(default_factory=list)


HAS_LINES = CASE.handler in (Handler.LIST, Handler.CHILD_ROWS)
EntityDTO: Any = DTOWithLines if HAS_LINES else PlainDTO


class Entity(AggregateRoot[EntityDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Updated:
        entity_id: UUID
        value: str

    def update(self, value: str) -> Updated:
        if CASE.rejects(value):
            raise DomainError("This value is not allowed.")
        self.dto.value = value
        if HAS_LINES:
            self._set_quantity(number_of(value))
        return self.Updated(entity_id=self.dto.id, value=value)

    def _set_quantity(self, quantity: int) -> None:
        product = product_of(quantity)
        self.dto.lines = [line for line in self.dto.lines if line.product != product]
        self.dto.lines.append(Line(product, quantity))


class Base(DeclarativeBase):
    pass


class Booking(Base):
    __tablename__ = "bookings"
    command_id: Mapped[UUID] = mapped_column(primary_key=True)
    entity_id: Mapped[UUID]
    amount: Mapped[Decimal] = mapped_column(Numeric(14, 2))


FIND_BOOKING = select(Booking.command_id).where(Booking.command_id == bindparam("id"))


class Ledger:
    def __init__(self, unit_of_work: UnitOfWork) -> None:
        self._unit = unit_of_work

    def has(self, command_id: UUID) -> bool:
        return self._unit.session.scalar(FIND_BOOKING, {"id": command_id}) is not None

    def add(self, command: UpdateValue) -> None:
        row = {"command_id": command.command_id, "entity_id": command.entity_id}
        self._unit.insert(Booking, {**row, "amount": Decimal(number_of(command.value))})


class LedgerBySession(Ledger):
    def has(self, command_id: UUID) -> bool:
        query = select(Booking.command_id).where(Booking.command_id == command_id)
        return self._unit.session.scalar(query) is not None

    def add(self, command: UpdateValue) -> None:
        amount = Decimal(number_of(command.value))
        statement = insert(Booking).values(
            command_id=command.command_id, entity_id=command.entity_id, amount=amount
        )
        self._unit.session.execute(statement)


class EntityHandler(CommandHandler[Entity]):
    def __init__(self, repository: Repository[Entity], ledger: Ledger | None = None) -> None:
        super().__init__(repository)
        self._ledger = ledger

    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change:
        entity = self.repository.get(command.entity_id)
        if self._ledger is None:
            return self.saved(entity, entity.update(command.value))
        if self._ledger.has(command.command_id):
            return self.unchanged()
        if CASE.rejections is Rejections.AFTER_WRITE:
            self._ledger.add(command)
            return self.saved(entity, entity.update(command.value))
        updated = entity.update(command.value)
        self._ledger.add(command)
        return self.saved(entity, updated)


past_values = Table(
    "past_values",
    metadata,
    Column("event_id", Uuid, primary_key=True),
    Column("entity_id", Uuid, nullable=False),
    Column("value", Text, nullable=False),
)


def _row_of(event: Any) -> dict[str, Any]:
    return {"event_id": event.event_id, "entity_id": event.entity_id, "value": event.value}


def record_by_insert(unit_of_work: UnitOfWork) -> Listener:
    def on_event(event: Event) -> None:
        if isinstance(event, Entity.Updated):
            unit_of_work.insert(past_values, _row_of(event))

    return on_event


def record_by_session(unit_of_work: UnitOfWork) -> Listener:
    def on_event(event: Event) -> None:
        if isinstance(event, Entity.Updated):
            unit_of_work.session.execute(past_values.insert().values(_row_of(event)))

    return on_event


def _mapping_with_child_rows() -> Mapping:
    lines = Table(
        "entity_lines",
        metadata,
        Column("entity_id", Uuid, ForeignKey("entities.id"), primary_key=True),
        Column("product", Text, primary_key=True),
        Column("quantity", BigInteger, nullable=False),
    )
    children = relationship(Line, cascade="all, delete-orphan", order_by=lines.c.product)
    entities = Table("entities", metadata)
    parts = (Mapping(Line, lines),)
    return Mapping(EntityDTO, entities, properties={"lines": children}, parts=parts)


def _options(handler: Handler) -> dict[str, Any]:
    if handler is Handler.CHILD_ROWS:
        return {"mapping": _mapping_with_child_rows()}
    options: dict[str, Any] = {"mapping": Mapping(EntityDTO, Table("entities", metadata))}
    if handler is Handler.PROJECTION:
        options["listeners"] = (record_by_insert,)
    elif handler is Handler.PROJECTION_BY_SESSION:
        options["listeners"] = (record_by_session,)
    elif handler is Handler.LEDGER:
        options["dependencies"] = lambda unit, _: {"ledger": Ledger(unit)}
    elif handler is Handler.LEDGER_BY_SESSION:
        options["dependencies"] = lambda unit, _: {"ledger": LedgerBySession(unit)}
    return options


AGGREGATES = (Aggregate(name="entity", handler=EntityHandler, **_options(CASE.handler)),)
