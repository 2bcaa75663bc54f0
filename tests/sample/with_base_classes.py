"""Handlers of all three kinds whose base classes override `handle`, as the manual shows it."""

import logging
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from structlog.contextvars import bound_contextvars, get_contextvars

from domain import AggregateRoot, Change, Command, InternalCommand, Task, handles
from tests.support import recipes
from worker import Aggregate, AsyncTaskHandler, Schedule, TaskHandler

listing: dict[str, Any] = {"__name__": __name__}
exec(recipes.files("log-and-report-errors")["shop/domain/shop_handler.py"], listing)


@dataclass(frozen=True, kw_only=True)
class Open(Command):
    tour_id: int


@dataclass(frozen=True, kw_only=True)
class Sweep(InternalCommand):
    tour_id: int


@dataclass(frozen=True, kw_only=True)
class Greet(Task):
    pass


@dataclass(frozen=True, kw_only=True)
class Notify(Task):
    pass


@dataclass
class TourDTO:
    id: int
    version: int = 0


class Tour(AggregateRoot[TourDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Opened:
        pass


def note() -> None:
    logging.getLogger(__name__).warning("handled", extra={"bound": get_contextvars()})


class TourHandler(listing["ShopHandler"][Tour]):
    @handles(Open)
    def open(self, command: Open) -> Change:
        note()
        change = self.saved(Tour(TourDTO(command.tour_id)), Tour.Opened())
        return change.then(Greet()).then(Notify())

    @handles(Sweep)
    def sweep(self, command: Sweep) -> Change:
        note()
        return self.unchanged()


class ShopTasks(TaskHandler):
    def handle(self, task):
        with bound_contextvars(user=self.context.headers.get("user-id")):
            return super().handle(task)


class AsyncShopTasks(AsyncTaskHandler):
    async def handle(self, task):
        with bound_contextvars(user=self.context.headers.get("user-id")):
            return await super().handle(task)


class Greeter(ShopTasks):
    @handles(Greet)
    def greet(self, task: Greet) -> None:
        note()


class Notifier(AsyncShopTasks):
    @handles(Notify)
    async def notify(self, task: Notify) -> None:
        note()


def sweep(at: datetime) -> Sweep:
    return Sweep(tour_id=0)


TOUR = Aggregate(name="tour", handler=TourHandler)
AGGREGATES = (TOUR,)
TASK_HANDLERS = (Greeter, Notifier)
SCHEDULES = (Schedule("sweep", "* * * * * *", sweep),)

# No migration creates this table, so other tests must not find it among the program's tables.
TOUR.mapping.table.metadata.remove(TOUR.mapping.table)
