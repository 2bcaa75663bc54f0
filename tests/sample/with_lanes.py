"""An aggregate, an application service and a callback in lanes. `tests/support/lanes.py` runs it.

All three write a line of the journal, and then do what the command's `action` names.
"""

import decimal
import json
import os
import threading
from contextvars import ContextVar
from dataclasses import dataclass
from time import sleep

import sqlalchemy as sa
from sqlalchemy.orm import Session

from domain import AggregateRoot, Change, Command, CommandHandler, handles, message
from persistence import Mapping
from worker import NO_ID, Aggregate, Callback, Service, ServiceHandler

metadata = sa.MetaData()
drivers = sa.Table(
    "drivers",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
    sa.Column("luggage", sa.Text, nullable=False),
    sa.Column("version", sa.Integer, nullable=False),
)
journal = sa.Table(
    "journal",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("key", sa.Integer),
    sa.Column("number", sa.Integer),
    sa.Column("thread", sa.Text),
    sa.Column("note", sa.Text),
)
totals = sa.Table(
    "totals",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
    sa.Column("amount", sa.Integer, nullable=False),
)

QUEUE = f"{os.environ.get('COMPONENT_NAME')}-steps"
MEETING_SECONDS = 30

tenant = ContextVar("tenant", default="nobody")
meeting = threading.Barrier(int(os.environ.get("MEETING_SIZE", "2")))
met_numbers: set[int] = set()


def meet(number):
    """Wait for commands in other lanes. A command that runs again does not wait."""
    if number not in met_numbers:
        met_numbers.add(number)
        meeting.wait(MEETING_SECONDS)


def add_to_total(session, total_id, amount=1):
    update = totals.update().where(totals.c.id == total_id)
    session.execute(update.values(amount=totals.c.amount + amount))


def act(session, key, number, action):
    line = {"key": key, "number": number, "thread": threading.current_thread().name}
    note = f"{tenant.get()} {decimal.getcontext().prec}"
    session.execute(journal.insert().values(note=note, **line))
    match action:
        case "meet":
            meet(number)
        case "deadlock":
            add_to_total(session, key % 2)
            meet(number)
            add_to_total(session, 1 - key % 2)
        case "hold":
            add_to_total(session, 0)
            sleep(0.1)
        case "hold for long":
            add_to_total(session, 0)
            meet(number)
            sleep(0.4)
        case "hang with a lock":
            add_to_total(session, 0)
            meet(number)
            threading.Event().wait()
        case "wait for the lock":
            meet(number)
            add_to_total(session, 0)
        case "round":
            decimal.getcontext().prec = 3
            meet(number)
        case "look":
            meet(number)
            assert decimal.getcontext().prec != 3
        case "read":
            session.execute(totals.select()).all()
        case "refused":
            add_to_total(session, 0, None)
        case "hang":
            threading.Event().wait()
        case "exit":
            os._exit(1)
    sleep(0.002)


@message
class Drive(Command):
    driver_id: int
    number: int
    action: str
    passenger_id: int | None = None


@message
class Rest(Command):
    driver_id: int


@message
class Book(Command):
    ledger_id: int
    number: int
    action: str


@dataclass
class DriverDTO:
    id: int
    luggage: str
    version: int = 0


class Driver(AggregateRoot[DriverDTO]):
    @message
    class Driven:
        number: int
        thread: str


class Drivers(CommandHandler[Driver]):
    def __init__(self, repository, unit):
        super().__init__(repository)
        self._unit = unit

    @handles(Drive)
    def drive(self, command: Drive) -> Change:
        act(self._unit.session, command.driver_id, command.number, command.action)
        return self._saved(command.driver_id, command.number)

    @handles(Rest)
    def rest(self, command: Rest) -> Change:
        return self._saved(command.driver_id, 0)

    def _saved(self, driver_id, number):
        event = Driver.Driven(number=number, thread=threading.current_thread().name)
        return self.saved(self.repository.get(driver_id), event)


class Ledgers(ServiceHandler):
    @handles(Book)
    def book(self, command: Book) -> Change:
        act(self.session, command.ledger_id, command.number, command.action)
        return self.done()


engine = sa.create_engine(
    os.environ.get("APPLICATION_URL") or os.environ.get("DATABASE_URL", "sqlite://"),
    poolclass=sa.QueuePool,
    pool_size=int(os.environ.get("POOL_SIZE", "8")) - 1,
    max_overflow=1,
    pool_timeout=0.01,
)


if "WITH_HOOK" in os.environ:
    sa.event.listen(engine, "checkout", lambda driver, *_: driver.execute("SET app.tenant = 1"))


def on_message(channel, method, properties, body):
    with Session(engine) as session:
        act(session, **json.loads(body))
        session.commit()
    channel.basic_ack(method.delivery_tag)


def start():
    tenant.set("acme")
    decimal.getcontext().prec = 20


AGGREGATES = (
    Aggregate(
        name="driver",
        handler=Drivers,
        mapping=Mapping(DriverDTO, drivers),
        keys=("driver_id", "passenger_id"),
        dependencies=lambda unit, _: {"unit": unit},
    ),
)
SERVICES = (Service(name="ledger", handler=Ledgers, key="ledger_id", metadata=metadata),)
if "WITH_CALLBACK" in os.environ:
    SERVICES += (
        Callback(
            QUEUE,
            on_message,
            database=engine,
            key=lambda raw: json.loads(raw.body)["key"],
            id=lambda raw: raw.message_id or NO_ID,
        ),
    )
ON_START = (start,)
if "WITHOUT_LANES" not in os.environ:
    LANES = 8
