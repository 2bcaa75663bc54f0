"""Tills, which are aggregates, and purses: `AGGREGATES=tests.chaos.lanes.component`."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from threading import current_thread

from sqlalchemy import insert, text, update
from sqlalchemy.orm import Session

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Repository,
    handles,
    message,
)
from persistence import Mapping, UnitOfWork
from tests.chaos.lanes.tables import lines, tills, totals
from tests.chaos.lanes.traffic import Kind, Trouble, kind_of
from tests.chaos.services import application
from tests.chaos.services.gate import Gate
from tests.sample.purses import Overdrawn, Purse
from worker import Aggregate, Service, ServiceHandler

INSERT_LINE = text(
    "INSERT INTO lines (key, number, balance, thread, thread_count)"
    " VALUES (:key, :number, :balance, :thread, :thread_count)"
)

_busy_threads = {kind: set[str]() for kind in Kind}


@message
class Booking:
    """The fields of all commands that change a balance."""

    key: int
    number: int
    cents: int
    trouble: Trouble = Trouble.NONE
    total_id: int | None = None
    follow_up_key: int | None = None
    gate: int | None = None


@message
class Book(Booking, Command):
    """It can share a transaction."""


@message
class BookByText(Booking, Command):
    """It commits alone."""


@message
class BookAndNote(Booking, Command):
    other: int


@message
class Transfer(Booking, Command):
    other: int


@message
class Note(InternalCommand):
    key: int
    number: int


@message
class Pay(Booking, Command):
    pass


@message
class Remind(InternalCommand):
    key: int
    number: int


@contextmanager
def booking(command: Booking, session: Session, attempt: int) -> Iterator[None]:
    """Count this thread as busy. After the block has written, do what all bookings do."""
    thread = current_thread().name
    busy_threads = _busy_threads[kind_of(command.key)]
    busy_threads.add(thread)
    try:
        yield
        if command.total_id is not None:
            addition = update(totals).values(cents=totals.c.cents + command.cents)
            session.execute(addition.where(totals.c.id == command.total_id))
        if command.gate is not None and thread.startswith("lane"):
            Gate(Path(os.environ["GATE_FOLDER"]), command.gate).pass_through()
    finally:
        busy_threads.remove(thread)
    if command.trouble is Trouble.FAILS_ALWAYS:
        raise RuntimeError("Never.")
    if command.trouble is Trouble.FAILS_ONCE and attempt == 1:
        raise RuntimeError("Not at the first attempt.")


def line(key: int, command: Booking | Note | Remind, balance: int | None) -> dict[str, object]:
    is_refused = isinstance(command, Booking) and command.trouble is Trouble.IS_REFUSED
    return {
        "key": key,
        "number": -1 if is_refused else command.number,
        "balance": balance,
        "thread": current_thread().name,
        "thread_count": len(_busy_threads[kind_of(key)]),
    }


def require_cover(balance: int) -> None:
    if balance < 0:
        raise Overdrawn("The balance is too low.")


def with_follow_up(change: Change, command: Booking) -> Change:
    if command.follow_up_key is None:
        return change
    type_ = Remind if kind_of(command.follow_up_key) is Kind.SERVICE else Note
    return change.then(type_(key=command.follow_up_key, number=command.number))


@dataclass
class TillDTO:
    id: int
    balance: int
    version: int = 0


class Till(AggregateRoot[TillDTO]):
    @message
    class Written:
        number: int
        balance: int | None

    def book(self, cents: int) -> int:
        require_cover(self.dto.balance + cents)
        self.dto.balance += cents
        return self.dto.balance


class Tills(CommandHandler[Till]):
    def __init__(self, repository: Repository[Till], unit: UnitOfWork) -> None:
        super().__init__(repository)
        self.unit = unit

    @handles(Book)
    def book(self, command: Book) -> Change:
        with booking(command, self.unit.session, self.context.attempt):
            return with_follow_up(self._book(command.key, command, command.cents), command)

    @handles(BookByText)
    def book_by_text(self, command: BookByText) -> Change:
        """Write first, so that a rejection has something to undo."""
        with booking(command, self.unit.session, self.context.attempt):
            till = self.repository.get(command.key)
            balance = till.dto.balance + command.cents
            self.unit.session.execute(INSERT_LINE, line(till.id, command, balance))
            event = Till.Written(number=command.number, balance=till.book(command.cents))
            return with_follow_up(self.saved(till, event), command)

    @handles(BookAndNote)
    def book_and_note(self, command: BookAndNote) -> list[Change]:
        with booking(command, self.unit.session, self.context.attempt):
            first = with_follow_up(self._book(command.key, command, command.cents), command)
            return [first, self._write(self.repository.get(command.other), command, None)]

    @handles(Transfer)
    def transfer(self, command: Transfer) -> list[Change]:
        with booking(command, self.unit.session, self.context.attempt):
            first = with_follow_up(self._book(command.key, command, command.cents), command)
            return [first, self._book(command.other, command, -command.cents)]

    @handles(Note)
    def note(self, command: Note) -> Change:
        return self._write(self.repository.get(command.key), command, None)

    def _book(self, key: int, command: Booking, cents: int) -> Change:
        till = self.repository.get(key)
        return self._write(till, command, till.book(cents))

    def _write(self, till: Till, command: Booking | Note, balance: int | None) -> Change:
        self.unit.insert(lines, line(till.id, command, balance))
        return self.saved(till, Till.Written(number=command.number, balance=balance))


class Purses(ServiceHandler):
    """Takes no lock on a purse, so that only its key protects it."""

    @message
    class Written:
        number: int
        balance: int | None

    @handles(Pay)
    def pay(self, command: Pay) -> Change:
        with booking(command, self.session, self.context.attempt):
            purse = self.session.get_one(Purse, command.key)
            purse.balance += command.cents
            change = self._write(command, purse.balance)
            require_cover(purse.balance)
            return with_follow_up(change, command)

    @handles(Remind)
    def remind(self, command: Remind) -> Change:
        return self._write(command, None)

    def _write(self, command: Pay | Remind, balance: int | None) -> Change:
        self.session.execute(insert(lines), line(command.key, command, balance))
        return self.done(self.Written(number=command.number, balance=balance))


AGGREGATES = (
    Aggregate(
        name="till",
        handler=Tills,
        keys=("key", "other"),
        mapping=Mapping(TillDTO, tills),
        dependencies=lambda unit, _: {"unit": unit},
    ),
)
SERVICES = (Service(name="purse", handler=Purses, key="key", database=application.Session),)
LANES = 8
