"""Boxes that cause work for other boxes, in every way that can cross the border of a shard.

It subscribes to the exchange `$COMMAND_EXCHANGE.news`. Things are part of it, for their UUIDs.
"""

import os
from dataclasses import dataclass
from datetime import datetime
from itertools import count

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, Task, handles
from tests.sample import things
from worker import Aggregate, Schedule, Subscription, TaskHandler, on_give_up

ALL_BOXES = tuple(range(1, 9))
_new_ids = count(1000)


@dataclass(frozen=True, kw_only=True)
class Fill(Command):
    """Put an item into a box. The other fields ask the handler for further work."""

    box_id: int
    item: str
    label_box_id: int | None = None
    then_fill: int | None = None
    save_instead: int | None = None
    then_scan: tuple[int, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Scan(Task):
    """Fill some boxes. A careful scan leaves out those of other shards."""

    box_ids: tuple[int, ...]
    is_careful: bool


@dataclass
class BoxDTO:
    id: int
    items: str = ""
    version: int = 0


class Box(AggregateRoot[BoxDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Filled:
        """The box has a further item."""

        item: str


class BoxHandler(CommandHandler[Box]):
    @handles(Fill)
    def fill(self, command: Fill) -> Change:
        if command.save_instead:
            other = Box(BoxDTO(command.save_instead))
            return self.saved(other, Box.Filled(item=command.item))
        box = self.repository.find(command.box_id) or Box(BoxDTO(command.box_id))
        box.dto.items += f"{command.item};"
        change = self.saved(box, Box.Filled(item=command.item))
        if command.then_fill:
            change = change.then(Fill(box_id=command.then_fill, item="follow-up"))
        if command.then_scan:
            change = change.then(Scan(box_ids=command.then_scan, is_careful=False))
        return change


class Scanner(TaskHandler):
    @handles(Scan)
    def scan(self, task: Scan) -> list[Fill]:
        chosen = [each for each in task.box_ids if self.owns("box", each) or not task.is_careful]
        return [Fill(box_id=box_id, item="scan") for box_id in chosen]

    @on_give_up(Scan)
    def give_up(self, task: Scan, reason: str) -> None:
        """Do nothing: tests look for the task that would call this."""


@dataclass(frozen=True, kw_only=True)
class News:
    """An event of another system."""

    box: int


def translate(event: News) -> Fill:
    return Fill(box_id=event.box, item="news")


def translate_to_task(event: News) -> Scan:
    return Scan(box_ids=(event.box,), is_careful=False)


def translate_to_new_box(event: News) -> Fill:
    return Fill(box_id=next(_new_ids), item="news")


def yearly(at: datetime) -> list[Command]:
    fills = [Fill(box_id=box_id, item="yearly") for box_id in ALL_BOXES]
    return [*fills, Scan(box_ids=ALL_BOXES, is_careful=True)]


def fill_new_box(at: datetime) -> Fill:
    return Fill(box_id=next(_new_ids), item="new")


_NEWS = os.environ.get("COMMAND_EXCHANGE", "boxes") + ".news"

BOX = Aggregate(name="box", handler=BoxHandler, keys=("box_id", "label_box_id"))
AGGREGATES = (BOX, *things.AGGREGATES)
TASK_HANDLERS = (Scanner,)
SCHEDULES = (
    Schedule("yearly", "0 0 1 7 *", yearly),
    Schedule("new-box", "0 0 1 8 *", fill_new_box),
)
SUBSCRIPTIONS = (
    Subscription(_NEWS, "Command", translate),
    Subscription(_NEWS, "Task", translate_to_task),
    Subscription(_NEWS, "NewBox", translate_to_new_box),
)

# No migration creates this table, so other tests must not find it among the program's tables.
BOX.mapping.table.metadata.remove(BOX.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of boxes."""
    BOX.mapping.table.create(engine, checkfirst=True)
