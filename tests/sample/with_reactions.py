"""A library whose books react to the holds of patrons: `AGGREGATES=tests.sample.with_reactions`."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated, Any

from sqlalchemy import Column, Engine, Integer, MetaData, Table, func, select

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Event,
    InternalCommand,
    Listener,
    Meta,
    Repository,
    Task,
    handles,
)
from persistence import UnitOfWork
from worker import Aggregate, Settings, TaskHandler


@dataclass(frozen=True, kw_only=True)
class PlaceHold(Command):
    patron_id: int
    book_id: int
    days: Annotated[int, Meta(min=1, max=60)] = 3


@dataclass(frozen=True, kw_only=True)
class CancelHold(Command):
    patron_id: int


@dataclass(frozen=True, kw_only=True)
class ExpireHold(InternalCommand):
    patron_id: int


@dataclass(frozen=True, kw_only=True)
class Reserve(InternalCommand):
    book_id: int
    patron_id: int


@dataclass(frozen=True, kw_only=True)
class Release(InternalCommand):
    book_id: int


@dataclass(frozen=True, kw_only=True)
class Recall(Command):
    """Take a book back from a patron. The book's handler saves the patron's event."""

    book_id: int
    patron_id: int


@dataclass(frozen=True, kw_only=True)
class CountDemand(Task):
    """Count all holds that a book has ever had."""

    book_id: int


@dataclass(frozen=True, kw_only=True)
class RecordDemand(InternalCommand):
    book_id: int
    holds: int


class AlreadyHolding(DomainError):
    code = "already-holding"


class NoHold(DomainError):
    code = "no-hold"


@dataclass
class PatronDTO:
    id: int
    book_id: int = 0
    until: datetime | None = None
    version: int = 0


class Patron(AggregateRoot[PatronDTO]):
    """A patron can hold one book at a time."""

    @dataclass(frozen=True, kw_only=True)
    class HoldPlaced:
        book_id: int
        until: datetime
        fee: int

    @dataclass(frozen=True, kw_only=True)
    class HoldCancelled:
        book_id: int

    @dataclass(frozen=True, kw_only=True)
    class HoldExpired:
        book_id: int

    def hold(self, book_id: int, until: datetime, fee: int) -> HoldPlaced:
        if self.dto.until:
            raise AlreadyHolding("The patron already holds a book.")
        self.dto.book_id, self.dto.until = book_id, until
        return self.HoldPlaced(book_id=book_id, until=until, fee=fee)

    def cancel(self) -> HoldCancelled:
        if not self.dto.until:
            raise NoHold("The patron holds no book.")
        self.dto.until = None
        return self.HoldCancelled(book_id=self.dto.book_id)

    def expire(self) -> HoldExpired:
        self.dto.until = None
        return self.HoldExpired(book_id=self.dto.book_id)


class PatronHandler(CommandHandler[Patron]):
    def __init__(self, repository: Repository[Patron], base_fee: int, daily_fee: int) -> None:
        super().__init__(repository)
        self.base_fee, self.daily_fee = base_fee, daily_fee

    @handles(PlaceHold)
    def place_hold(self, command: PlaceHold) -> Change:
        patron = self.repository.find(command.patron_id) or Patron(PatronDTO(command.patron_id))
        duration = timedelta(days=command.days)
        fee = self.base_fee + self.daily_fee * command.days
        change = self.saved(patron, patron.hold(command.book_id, self.now + duration, fee))
        return change.then(ExpireHold(patron_id=patron.id), after=duration)

    @handles(CancelHold)
    def cancel_hold(self, command: CancelHold) -> Change:
        patron = self.repository.get(command.patron_id)
        return self.saved(patron, patron.cancel())

    @handles(ExpireHold)
    def expire_hold(self, command: ExpireHold) -> Change:
        patron = self.repository.get(command.patron_id)
        if patron.dto.until is None or patron.dto.until > self.now:
            return self.unchanged()
        return self.saved(patron, patron.expire())


@dataclass
class BookDTO:
    """The counters would show a command that takes effect twice."""

    id: int
    reservations: int = 0
    releases: int = 0
    demand: int = 0
    version: int = 0


class Book(AggregateRoot[BookDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Reserved:
        patron_id: int

    @dataclass(frozen=True, kw_only=True)
    class Released:
        """A hold has ended."""

    @dataclass(frozen=True, kw_only=True)
    class DemandRecorded:
        holds: int


class BookHandler(CommandHandler[Book]):
    events = PatronHandler.events

    def __init__(self, repository: Repository[Book], patrons: Repository[Patron]) -> None:
        super().__init__(repository)
        self.patrons = patrons

    @handles(Reserve)
    def reserve(self, command: Reserve) -> Change:
        book = self.repository.find(command.book_id) or Book(BookDTO(command.book_id))
        book.dto.reservations += 1
        return self.saved(book, Book.Reserved(patron_id=command.patron_id))

    @handles(Release)
    def release(self, command: Release) -> Change:
        book = self.repository.get(command.book_id)
        book.dto.releases += 1
        return self.saved(book, Book.Released())

    @handles(Recall)
    def recall(self, command: Recall) -> Change:
        patron = self.patrons.get(command.patron_id)
        return self.saved(patron, patron.cancel(), repository=self.patrons)

    @handles(RecordDemand)
    def record_demand(self, command: RecordDemand) -> Change:
        book = self.repository.get(command.book_id)
        book.dto.demand = max(book.dto.demand, command.holds)
        return self.saved(book, Book.DemandRecorded(holds=command.holds))


holds = Table("sample_holds", MetaData(), Column("book_id", Integer, nullable=False))


def record_holds(unit_of_work: UnitOfWork) -> Listener:
    def on_event(event: Event) -> None:
        if isinstance(event, Patron.HoldPlaced):
            unit_of_work.session.execute(holds.insert().values(book_id=event.book_id))

    return on_event


class Statistics(TaskHandler):
    @handles(CountDemand)
    def count_demand(self, task: CountDemand) -> RecordDemand:
        query = select(func.count()).where(holds.c.book_id == task.book_id)
        ((count,),) = self.database.read(query)
        return RecordDemand(book_id=task.book_id, holds=count)


def reserve(event: Patron.HoldPlaced, patron_id: int) -> Reserve:
    return Reserve(book_id=event.book_id, patron_id=patron_id)


def release(event: Patron.HoldCancelled | Patron.HoldExpired) -> Release:
    return Release(book_id=event.book_id)


def count_demand(event: Book.Reserved, book_id: int) -> CountDemand:
    return CountDemand(book_id=book_id)


def fees(unit_of_work: UnitOfWork, settings: Settings) -> dict[str, Any]:
    return {"base_fee": 100, "daily_fee": 10}


def patrons(unit_of_work: UnitOfWork, settings: Settings) -> dict[str, Any]:
    return {"patrons": PATRON.repository(unit_of_work)}


PATRON = Aggregate(
    name="patron", handler=PatronHandler, dependencies=fees, listeners=(record_holds,)
)
BOOK = Aggregate(name="book", handler=BookHandler, dependencies=patrons)
AGGREGATES = (PATRON, BOOK)
REACTIONS = (reserve, release, count_demand)
TASK_HANDLERS = (Statistics,)

TABLES = (PATRON.mapping.table, BOOK.mapping.table, holds)

# No migration creates these tables, so other tests must not find them among the program's tables.
for _entry in AGGREGATES:
    _entry.mapping.table.metadata.remove(_entry.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the tables of patrons, books and holds."""
    for table in TABLES:
        table.create(engine, checkfirst=True)
