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
    text,
)
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, relationship

from benchmarks.handlers.cases import (
    ADD_TO_TOTAL_SQL,
    WITH_CHILD_ROWS,
    Handler,
    HandlerCase,
    Rejections,
    number_of,
    product_of,
)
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
from persistence import ExactDecimal, Mapping, UnitOfWork, metadata
from worker import Aggregate

CASE = HandlerCase(Handler(os.environ["BENCH_HANDLER"]), Rejections(os.environ["BENCH_REJECTIONS"]))


@dataclass(frozen=True, kw_only=True)
class UpdateValue(Command):
    entity_id: UUID
    value: str
    if CASE.handler is Handler.LEDGER_AGGREGATE:
        entry_id: UUID


@dataclass(frozen=True, kw_only=True)
class AddValue(Command):
    """Update the value, and add its number to the entity's total."""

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


HAS_LINES = CASE.handler in (Handler.LIST, *WITH_CHILD_ROWS)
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


_DEFAULT = "" if CASE.handler is Handler.DEFAULT else None
entities = Table("entities", metadata, Column("value", Text, default=_DEFAULT))
FIND_VALUE = select(entities.c.value).where(entities.c.value == bindparam("value"))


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


class Total(Base):
    __tablename__ = "totals"
    entity_id: Mapped[UUID] = mapped_column(primary_key=True)
    amount: Mapped[int] = mapped_column(BigInteger)


ADD_TO_TOTAL = text(ADD_TO_TOTAL_SQL)


class Totals:
    def __init__(self, unit_of_work: UnitOfWork) -> None:
        self._unit = unit_of_work

    def add(self, entity_id: UUID, amount: int) -> None:
        self._unit.session.execute(ADD_TO_TOTAL, {"id": entity_id, "amount": amount})


class TotalsByORM(Totals):
    def add(self, entity_id: UUID, amount: int) -> None:
        total = self._unit.session.get_one(Total, entity_id)
        total.amount += amount


class EntityHandler(CommandHandler[Entity]):
    def __init__(
        self,
        repository: Repository[Entity],
        ledger: Ledger | None = None,
        totals: Totals | None = None,
    ) -> None:
        super().__init__(repository)
        self._ledger = ledger
        self._totals = totals

    @handles(AddValue)
    def add_value(self, command: AddValue) -> Change:
        assert self._totals is not None
        entity = self.repository.get(command.entity_id)
        updated = entity.update(command.value)
        self._totals.add(command.entity_id, number_of(command.value))
        return self.saved(entity, updated)

    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change | list[Change]:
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


@dataclass
class EntryDTO:
    id: UUID
    entity_id: UUID
    amount: Decimal
    version: int = 0


class Entry(AggregateRoot[EntryDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Booked:
        pass


class EntryHandler(CommandHandler[Entry]):
    pass


class HandlerWithEntries(EntityHandler):
    events = EntryHandler.events

    def __init__(self, repository: Repository[Entity], entries: Repository[Entry]) -> None:
        super().__init__(repository)
        self._entries = entries

    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> list[Change]:
        entity = self.repository.get(command.entity_id)
        if self._entries.find(command.entry_id) is not None:
            return [self.unchanged()]
        amount = Decimal(number_of(command.value))
        entry = Entry(EntryDTO(command.entry_id, command.entity_id, amount))
        return [
            self.saved(entity, entity.update(command.value)),
            self.saved(entry, Entry.Booked(), repository=self._entries),
        ]


class TakenValues:
    def __init__(self, unit_of_work: UnitOfWork) -> None:
        self._unit = unit_of_work

    def has(self, value: str) -> bool:
        return self._unit.session.scalar(FIND_VALUE, {"value": value}) is not None


class HandlerWithRule(EntityHandler):
    def __init__(self, repository: Repository[Entity], taken: TakenValues) -> None:
        super().__init__(repository)
        self._taken = taken

    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change:
        entity = self.repository.get(command.entity_id)
        if self._taken.has(command.value):
            raise DomainError("This value is taken.")
        return self.saved(entity, entity.update(command.value))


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
    parts = (Mapping(Line, lines),)
    return Mapping(EntityDTO, entities, properties={"lines": children}, parts=parts)


def _entity(handler: type[EntityHandler] = EntityHandler, **options: Any) -> Aggregate:
    has_child_rows = CASE.handler in WITH_CHILD_ROWS
    mapping = _mapping_with_child_rows() if has_child_rows else Mapping(EntityDTO, entities)
    return Aggregate(name="entity", handler=handler, mapping=mapping, **options)


def _entity_and_entry() -> tuple[Aggregate, ...]:
    table = Table("entries", metadata, Column("amount", ExactDecimal(14, 2), nullable=False))
    mapping = Mapping(EntryDTO, table)
    entry = Aggregate(name="entry", handler=EntryHandler, mapping=mapping, publish=False)
    entity = _entity(
        HandlerWithEntries,
        others={"entry_id": "entry"},
        dependencies=lambda unit, _: {"entries": entry.repository(unit)},
    )
    return entity, entry


_OPTIONS: dict[Handler, dict[str, Any]] = {
    Handler.PROJECTION: {"listeners": (record_by_insert,)},
    Handler.PROJECTION_BY_SESSION: {"listeners": (record_by_session,)},
    Handler.LEDGER: {"dependencies": lambda unit, _: {"ledger": Ledger(unit)}},
    Handler.LEDGER_BY_SESSION: {"dependencies": lambda unit, _: {"ledger": LedgerBySession(unit)}},
    Handler.RULE: {
        "handler": HandlerWithRule,
        "dependencies": lambda unit, _: {"taken": TakenValues(unit)},
    },
    Handler.SQL_TEXT: {"dependencies": lambda unit, _: {"totals": Totals(unit)}},
    Handler.RARE_SQL_TEXT: {"dependencies": lambda unit, _: {"totals": Totals(unit)}},
    Handler.ORM_OBJECTS: {"dependencies": lambda unit, _: {"totals": TotalsByORM(unit)}},
}

LANES = int(os.environ.get("BENCH_LANES", "1"))
if CASE.handler is Handler.LEDGER_AGGREGATE:
    AGGREGATES = _entity_and_entry()
else:
    AGGREGATES = (_entity(**_OPTIONS.get(CASE.handler, {})),)
