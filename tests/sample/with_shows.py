"""The manual's rule across keys, in lanes. With `LOCKS_SHOW`, it has the manual's mend."""

import os
import threading
from contextlib import suppress

from sqlalchemy import event, func, select
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

from domain import Change, Command, DomainError, handles, message
from tests.support.pages import example
from worker import Service, ServiceHandler

PAGE = "how-to/sizing.md"
CAPACITY = 1

have_counted = threading.Barrier(2)


class Base(DeclarativeBase):
    pass


class Show(Base):
    __tablename__ = "shows"
    id: Mapped[int] = mapped_column(primary_key=True)


class Seat(Base):
    __tablename__ = "seats"
    id: Mapped[int] = mapped_column(primary_key=True)
    show_id: Mapped[int]


@event.listens_for(Seat, "before_insert")
def wait_for_other_booking(*_):
    with suppress(threading.BrokenBarrierError):
        have_counted.wait(0.1 if "LOCKS_SHOW" in os.environ else 30)


@message
class Book(Command):
    booking_id: int
    show_id: int


def read_handler():
    source = example(PAGE, "seats-oversold")
    if "LOCKS_SHOW" in os.environ:
        lock = example(PAGE, "seats-locked").strip()
        source = source.replace("    taken = ", f"    {lock}\n    taken = ")
    names = {"select": select, "func": func, "handles": handles}
    names |= {"Change": Change, "DomainError": DomainError, **globals()}
    exec(source, names)
    return names["book"]


class Bookings(ServiceHandler):
    book = read_handler()


SERVICES = (Service(name="booking", handler=Bookings, key="booking_id", metadata=Base.metadata),)
exec(example(PAGE, "lanes"))
