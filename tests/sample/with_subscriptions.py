"""Deliveries that another system's events create: `AGGREGATES=tests.sample.with_subscriptions`."""

import os
from dataclasses import dataclass

from sqlalchemy import Engine

from domain import AggregateRoot, Change, CommandHandler, InternalCommand, handles
from worker import Aggregate, Subscription

EXCHANGE = os.environ.get("CARRIER_EXCHANGE", "carrier.events")


@dataclass(frozen=True, kw_only=True)
class RecordScan(InternalCommand):
    """Record that the carrier has scanned a parcel."""

    delivery_id: int
    place: str


@dataclass
class DeliveryDTO:
    id: int
    place: str = ""
    version: int = 0


class Delivery(AggregateRoot[DeliveryDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Moved:
        """The parcel has reached a place."""

        place: str


class DeliveryHandler(CommandHandler[Delivery]):
    @handles(RecordScan)
    def record_scan(self, command: RecordScan) -> Change:
        delivery = self.repository.find(command.delivery_id)
        delivery = delivery or Delivery(DeliveryDTO(command.delivery_id))
        delivery.dto.place = command.place
        return self.saved(delivery, Delivery.Moved(place=command.place))


@dataclass(frozen=True, kw_only=True)
class Scanned:
    """The carrier has scanned a parcel."""

    parcel: int
    place: str


def scanned(event: Scanned) -> RecordScan | None:
    return RecordScan(delivery_id=event.parcel, place=event.place) if event.place else None


DELIVERY = Aggregate(name="delivery", handler=DeliveryHandler)
AGGREGATES = (DELIVERY,)
SUBSCRIPTIONS = (Subscription(EXCHANGE, "parcel.Scanned", scanned),)

# No migration creates this table, so other tests must not find it among the program's tables.
DELIVERY.mapping.table.metadata.remove(DELIVERY.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of deliveries."""
    DELIVERY.mapping.table.create(engine, checkfirst=True)
