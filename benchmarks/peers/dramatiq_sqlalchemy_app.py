"""dramatiq with the work of `benchmarks.handlers.aggregate`, which it does through SQLAlchemy.

The inbox and the outbox are written as the other peers do it, in plain psycopg.
"""

import json
import os
from dataclasses import asdict, dataclass, replace
from decimal import Decimal
from typing import Any
from uuid import UUID

import dramatiq
from dramatiq.brokers.rabbitmq import RabbitmqBroker
from sqlalchemy import ForeignKey, bindparam, create_engine, insert, select, text
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, relationship

from benchmarks.baselines import job
from benchmarks.handlers.cases import (
    ADD_TO_TOTAL_SQL,
    Handler,
    HandlerCase,
    Rejections,
    number_of,
    product_of,
)
from benchmarks.peers.publishing import commands, publish_and_delete

CASE = HandlerCase(Handler(os.environ["BENCH_HANDLER"]), Rejections(os.environ["BENCH_REJECTIONS"]))

engine = create_engine(os.environ["DATABASE_URL"], pool_size=0)  # without a limit
broker = RabbitmqBroker(url=os.environ["AMQP_URL"])
dramatiq.set_broker(broker)


class Rejected(Exception):
    pass


@dataclass
class Line:
    product: str
    quantity: int


class Base(DeclarativeBase):
    pass


class LineRow(Base):
    __tablename__ = "entity_lines"
    entity_id: Mapped[UUID] = mapped_column(ForeignKey("entities.id"), primary_key=True)
    product: Mapped[str] = mapped_column(primary_key=True)
    quantity: Mapped[int]


class Entity(Base):
    __tablename__ = "entities"
    id: Mapped[UUID] = mapped_column(primary_key=True)
    value: Mapped[str | None]
    version: Mapped[int]
    rows: Mapped[list[LineRow]] = relationship(cascade="all, delete-orphan")
    if CASE.handler is Handler.LIST:
        lines: Mapped[str] = mapped_column()


class PastValue(Base):
    __tablename__ = "past_values"
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    entity_id: Mapped[UUID]
    value: Mapped[str]


class Booking(Base):
    __tablename__ = "bookings"
    command_id: Mapped[UUID] = mapped_column(primary_key=True)
    entity_id: Mapped[UUID]
    amount: Mapped[Decimal]


class Total(Base):
    __tablename__ = "totals"
    entity_id: Mapped[UUID] = mapped_column(primary_key=True)
    amount: Mapped[int]


FIND_BOOKING = select(Booking.command_id).where(Booking.command_id == bindparam("id"))
FIND_VALUE = select(Entity.value).where(Entity.value == bindparam("value"))
ADD_BOOKING = insert(Base.metadata.tables["bookings"])
ADD_PAST_VALUE = insert(Base.metadata.tables["past_values"])
ADD_TO_TOTAL = text(ADD_TO_TOTAL_SQL)


@dramatiq.actor(queue_name=f"{os.environ['COMPONENT_NAME']}.commands")
def update_value(body: str) -> None:
    command = json.loads(body)
    command_id = UUID(command["command_id"])
    with engine.connect() as connection, Session(connection, autoflush=False) as session:
        database: Any = connection.connection.driver_connection
        connection.begin()
        if database.execute(job.SELECT_KNOWN, (command_id,)).fetchone():
            return
        try:
            event = _apply(session, command_id, UUID(command["entity_id"]), command["value"])
            status = "applied"
        except Rejected:
            session.rollback()
            connection.begin()
            event = _rejection(command)
            status = "rejected"
        (row_id,) = database.execute(*job.outbox_insert(command, event)).fetchone()
        database.execute(*job.inbox_insert(command, event, status))
        connection.commit()
        database.autocommit = True
        publish_and_delete(database, replace(event, row=row_id))
        database.autocommit = False


def _apply(session: Session, command_id: UUID, entity_id: UUID, value: str) -> job.Event:
    entity = session.get_one(Entity, entity_id, with_for_update={"key_share": True})
    number = number_of(value)
    if CASE.rejections is Rejections.AFTER_READ and CASE.handler is not Handler.LEDGER:
        _check(value)
    event = job.new_event(command_id, entity_id, value, entity.version + 1)
    product = product_of(number)
    match CASE.handler:
        case Handler.LIST:
            lines = [Line(**stored) for stored in json.loads(entity.lines)]
            lines = [line for line in lines if line.product != product]
            entity.lines = json.dumps([asdict(line) for line in (*lines, Line(product, number))])
        case Handler.CHILD_ROWS | Handler.CHILD_ROWS_OF_ONE:
            rows = [row for row in entity.rows if row.product != product]
            entity.rows = [*rows, LineRow(product=product, quantity=number)]
        case Handler.PROJECTION:
            row = {"event_id": UUID(event.message_id), "entity_id": entity_id, "value": value}
            session.execute(ADD_PAST_VALUE, row)
        case Handler.LEDGER:
            _book(session, command_id, entity_id, value)
        case Handler.RULE:
            if session.scalar(FIND_VALUE, {"value": value}) is not None:
                raise Rejected
        case Handler.SQL_TEXT | Handler.RARE_SQL_TEXT if CASE.adds_to_total(value):
            session.execute(ADD_TO_TOTAL, {"id": entity_id, "amount": number})
        case Handler.ORM_OBJECTS:
            total = session.get_one(Total, entity_id)
            total.amount += number
    entity.value = value
    entity.version += 1
    session.flush()
    return event


def _book(session: Session, command_id: UUID, entity_id: UUID, value: str) -> None:
    if session.scalar(FIND_BOOKING, {"id": command_id}):
        raise RuntimeError("The inbox does not know a booked command.")
    if CASE.rejections is Rejections.AFTER_READ:
        _check(value)
    row = {"command_id": command_id, "entity_id": entity_id, "amount": Decimal(number_of(value))}
    session.execute(ADD_BOOKING, row)
    _check(value)


def _check(value: str) -> None:
    if CASE.rejects(value):
        raise Rejected


def _rejection(command: dict[str, Any]) -> job.Event:
    event = job.new_event(UUID(command["command_id"]), UUID(command["entity_id"]), "", 0)
    body = {"event_id": event.message_id, "command_id": command["command_id"], "code": "refused"}
    return replace(event, type="CommandRejected", body=json.dumps(body).encode(), headers={})


if __name__ == "__main__":
    for command in commands():
        update_value.send(command)
    broker.close()
