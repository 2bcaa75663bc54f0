"""The deliveries, with subscriptions that differ in exchange, version, id and field types."""

from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import Annotated
from uuid import UUID

from domain import DomainError, Meta, Task, handles
from tests.sample.with_subscriptions import AGGREGATES, RecordScan, Scanned, scanned
from worker import Subscription, TaskHandler

__all__ = ["AGGREGATES", "SUBSCRIPTIONS", "TASK_HANDLERS"]


class Unit(Enum):
    GRAM = "g"


@dataclass(frozen=True)
class Weight:
    amount: Annotated[Decimal, Meta(name="Amount", digits=9, places=2)]
    unit: Unit


@dataclass(frozen=True, kw_only=True)
class Weighed:
    id: Annotated[UUID, Meta(name="Id")]
    parcel: Annotated[int, Meta(name="ParcelId")]
    weights: tuple[Weight, ...]
    labels: frozenset[str]
    day: date
    at: datetime
    note: str | None = None


@dataclass(frozen=True, kw_only=True)
class Lost:
    parcel: int


class UnknownParcel(DomainError):
    code = "unknown-parcel"


@dataclass(frozen=True, kw_only=True)
class Locate(Task):
    parcel: int


class Carrier(TaskHandler):
    @handles(Locate)
    def locate(self, task: Locate) -> RecordScan:
        return RecordScan(delivery_id=task.parcel, place="found")


def delayed(event: Scanned) -> Locate:
    return Locate(parcel=event.parcel)


def weighed(event: Weighed) -> RecordScan:
    return RecordScan(delivery_id=event.parcel, place=repr(event))


def lost(event: Lost) -> RecordScan:
    if event.parcel < 0:
        raise UnknownParcel("No parcel has a negative number.")
    return RecordScan(delivery_id=100 // event.parcel, place="lost")


def scanned_abroad(event: Scanned) -> RecordScan:
    return RecordScan(delivery_id=event.parcel, place=f"{event.place}, abroad")


def scanned_in_version_2(event: Scanned) -> RecordScan:
    return RecordScan(delivery_id=event.parcel, place=f"{event.place}, version 2")


TASK_HANDLERS = (Carrier,)
SUBSCRIPTIONS = (
    Subscription("carrier", "parcel.Delayed", delayed),
    Subscription("carrier", "parcel.Scanned", scanned),
    Subscription("carrier", "parcel.Lost", lost),
    Subscription("carrier", "parcel.Weighed", weighed, id=lambda event: event.id),
    Subscription("carrier", "parcel.Seen", scanned),
    Subscription("carrier", "parcel.Seen", scanned_in_version_2, version=2),
    Subscription("abroad", "parcel.Seen", scanned_abroad),
)
