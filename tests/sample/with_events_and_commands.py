"""Journeys that both commands and foreign events extend.

It subscribes to three exchanges, whose names begin with `COMPONENT_NAME`. Things are part of it, so
that commands for another table can be sent. The variables `MENDED` and `ID_IS_PLACE` make it a
later release.
"""

import os
import signal
from dataclasses import dataclass

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, Task, handles
from tests.sample import things
from worker import Aggregate, Subscription, TaskHandler

_PREFIX = os.environ.get("COMPONENT_NAME", "component")


@dataclass(frozen=True, kw_only=True)
class Visit(Command):
    """Add a place to a journey."""

    journey_id: int
    place: str


@dataclass(frozen=True, kw_only=True)
class LookUp(Task):
    """Find the place of a journey."""

    journey_id: int


@dataclass
class JourneyDTO:
    id: int
    places: str = ""
    version: int = 0


class Journey(AggregateRoot[JourneyDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Visited:
        """The journey has reached a place."""

        place: str


class JourneyHandler(CommandHandler[Journey]):
    @handles(Visit)
    def visit(self, command: Visit) -> Change:
        if command.place == "kills-handler":
            os.kill(os.getpid(), signal.SIGKILL)
        journey = self.repository.find(command.journey_id)
        journey = journey or Journey(JourneyDTO(command.journey_id))
        journey.dto.places += f" {command.place}"
        return self.saved(journey, Journey.Visited(place=command.place))


class Maps(TaskHandler):
    @handles(LookUp)
    def look_up(self, task: LookUp) -> Visit:
        return Visit(journey_id=task.journey_id, place="found")


@dataclass(frozen=True, kw_only=True)
class Arrived:
    """A traveller has arrived."""

    journey: int
    place: str


@dataclass(frozen=True, kw_only=True)
class ArrivedInTown:
    """The second version of `Arrived`."""

    journey: int
    town: str


def arrived(event: Arrived) -> Visit | LookUp:
    if event.place == "kills-function":
        os.kill(os.getpid(), signal.SIGKILL)
    if event.place == "raises" and "MENDED" not in os.environ:
        raise LookupError("no such place")
    if event.place == "unknown":
        return LookUp(journey_id=event.journey)
    return Visit(journey_id=event.journey, place=event.place)


def arrived_in_town(event: ArrivedInTown) -> Visit:
    return Visit(journey_id=event.journey, place=event.town)


def departed(event: Arrived) -> Visit:
    return Visit(journey_id=event.journey, place=f"from-{event.place}")


_ID_OF_ARRIVALS = (lambda event: event.place) if "ID_IS_PLACE" in os.environ else None

JOURNEY = Aggregate(name="journey", handler=JourneyHandler)
AGGREGATES = (JOURNEY, *things.AGGREGATES)
TASK_HANDLERS = (Maps,)
SUBSCRIPTIONS = (
    Subscription(f"{_PREFIX}.fanout", "trip.Arrived", arrived, id=_ID_OF_ARRIVALS),
    Subscription(f"{_PREFIX}.fanout", "trip.Arrived", arrived_in_town, version=2),
    Subscription(f"{_PREFIX}.direct", "trip.Arrived", arrived, id=lambda event: event.place),
    Subscription(f"{_PREFIX}.topic", "trip.Departed", departed),
)

# No migration creates this table, so other tests must not find it among the program's tables.
JOURNEY.mapping.table.metadata.remove(JOURNEY.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of journeys."""
    JOURNEY.mapping.table.create(engine, checkfirst=True)
