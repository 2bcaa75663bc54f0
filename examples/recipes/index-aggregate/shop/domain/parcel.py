"""Parcels that a carrier knows only by its own tracking code.

Every command needs the id of its aggregate. So the carrier's report goes to a small, private index
aggregate, whose id is the tracking code, and which forwards it as a follow-up. `Dispatch` creates
the parcel and its index entry in one transaction, so a code belongs to only one parcel. If the
sender can look the id up, you need none of this.

- The outcome is that of the index. `CommandAccepted` says only that the report was forwarded, and
  `expected-version` refers to the index entry. If the parcel rejects `MarkDelivered`, that becomes
  a dead letter. Derive it from `Command` to publish its rejection instead; senders can then also
  send it themselves.
- Order is kept only for one tracking code. A later command for the parcel can overtake the
  forwarded report. A report that overtakes a waiting `Dispatch` is rejected with `not-found`.
- To avoid forwarding, give the index's handler the repository of parcels, and let it change the
  parcel in the same command. The sender then gets the parcel's event or rejection, and the order
  can change only if a command has to wait.
"""

from dataclasses import dataclass
from typing import NewType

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

ParcelID = NewType("ParcelID", int)
TrackingCode = NewType("TrackingCode", str)


@message
class Dispatch(Command):
    parcel_id: ParcelID
    tracking_code: TrackingCode


@message
class ReportDelivery(Command):
    tracking_code: TrackingCode


@message
class MarkDelivered(InternalCommand):
    parcel_id: ParcelID


@dataclass
class TrackingDTO:
    id: TrackingCode
    parcel_id: ParcelID
    version: int = 0


class Tracking(AggregateRoot[TrackingDTO]):
    """The index entry that leads from a tracking code to its parcel."""

    @message
    class Registered:
        parcel_id: ParcelID

    @property
    def parcel_id(self) -> ParcelID:
        return self.dto.parcel_id


class TrackingHandler(CommandHandler[Tracking]):
    @handles(ReportDelivery)
    def report_delivery(self, command: ReportDelivery) -> Change:
        tracking = self.repository.get(command.tracking_code)
        return self.unchanged().then(MarkDelivered(parcel_id=tracking.parcel_id))


@dataclass
class ParcelDTO:
    id: ParcelID
    is_delivered: bool = False
    version: int = 0


class Parcel(AggregateRoot[ParcelDTO]):
    @message
    class Dispatched:
        """The parcel was handed to the carrier."""

    @message
    class Delivered:
        """The carrier has delivered the parcel."""

    @property
    def is_delivered(self) -> bool:
        return self.dto.is_delivered

    def mark_delivered(self) -> Delivered:
        self.dto.is_delivered = True
        return self.Delivered()


class ParcelHandler(CommandHandler[Parcel]):
    events = TrackingHandler.events  # besides its own

    def __init__(self, repository: Repository[Parcel], *, index: Repository[Tracking]) -> None:
        super().__init__(repository)
        self.index = index

    @handles(Dispatch)
    def dispatch(self, command: Dispatch) -> list[Change]:
        self.repository.require_new(command.parcel_id)
        self.index.require_new(command.tracking_code)
        parcel = Parcel(ParcelDTO(command.parcel_id))
        tracking = Tracking(TrackingDTO(command.tracking_code, parcel.id))
        return [
            self.saved(parcel, Parcel.Dispatched()),
            self.saved(tracking, Tracking.Registered(parcel_id=parcel.id), repository=self.index),
        ]

    @handles(MarkDelivered)
    def mark_delivered(self, command: MarkDelivered) -> Change:
        parcel = self.repository.get(command.parcel_id)
        if parcel.is_delivered:
            return self.unchanged()
        return self.saved(parcel, parcel.mark_delivered())
