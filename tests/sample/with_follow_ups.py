"""Timers whose handlers use follow-ups in every way, beside tickets."""

from dataclasses import dataclass
from datetime import timedelta
from decimal import Decimal
from typing import Annotated
from uuid import UUID

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Meta,
    handles,
)
from tests.sample import with_deadlines
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Start(Command):
    """Create a timer that rings `times` times, with `seconds` before each."""

    timer_id: UUID
    seconds: int = 60
    times: int = 1


@dataclass(frozen=True, kw_only=True)
class Ring(InternalCommand):
    """Ring, and schedule the remaining times."""

    timer_id: UUID
    seconds: int = 0
    times: int = 1
    fee: Annotated[Decimal, Meta(digits=9, places=2)] = Decimal(0)


@dataclass(frozen=True, kw_only=True)
class Tinker(Command):
    """Change the DTO, and then do what `way` names."""

    timer_id: UUID
    way: str


@dataclass
class TimerDTO:
    id: UUID
    rings: int = 0
    version: int = 0


class Timer(AggregateRoot[TimerDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Started:
        """The timer was created."""

    @dataclass(frozen=True, kw_only=True)
    class Rung:
        """The timer has rung."""

        remaining: int


class TimerHandler(CommandHandler[Timer]):
    @handles(Start)
    def start(self, command: Start) -> Change:
        change = self.saved(Timer(TimerDTO(command.timer_id)), Timer.Started())
        ring = Ring(timer_id=command.timer_id, seconds=command.seconds, times=command.times)
        return change.then(ring, after=timedelta(seconds=command.seconds))

    @handles(Ring)
    def ring(self, command: Ring) -> Change:
        timer = self.repository.get(command.timer_id)
        timer.dto.rings += 1
        remaining = command.times - 1
        change = self.saved(timer, Timer.Rung(remaining=remaining))
        if remaining:
            ring = Ring(timer_id=timer.id, seconds=command.seconds, times=remaining)
            change.then(ring, after=timedelta(seconds=command.seconds))
        return change

    @handles(Tinker)
    def tinker(self, command: Tinker) -> Change:
        timer = self.repository.get(command.timer_id)
        timer.dto.rings = 99
        ring = Ring(timer_id=timer.id)
        match command.way:
            case "unchanged":
                return self.unchanged().then(ring).then(Ring(timer_id=timer.id, times=2))
            case "unreadable":
                rounded = Ring(timer_id=timer.id, fee=Decimal("0.001"))
                return self.saved(timer, Timer.Started()).then(ring).then(rounded)
            case "pay":
                return self.unchanged().then(with_deadlines.Pay(ticket_id=timer.id))
            case "bug later":
                return self.unchanged().then(Tinker(timer_id=timer.id, way="bug"))
            case "bug":
                raise RuntimeError("a bug")
        return self.saved(timer, Timer.Started()).then(ring)


TIMER = Aggregate(name="timer", handler=TimerHandler)
AGGREGATES = (TIMER, with_deadlines.TICKET)

# No migration creates this table, so other tests must not find it among the program's tables.
TIMER.mapping.table.metadata.remove(TIMER.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the tables of timers and tickets."""
    TIMER.mapping.table.create(engine, checkfirst=True)
    with_deadlines.make_table(engine)
