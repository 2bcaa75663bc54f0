"""The aggregate `Parcel`: its commands, state, events and handler."""

from dataclasses import dataclass
from datetime import timedelta
from typing import NewType

from domain import AggregateRoot, Change, CommandHandler, InternalCommand, handles, message

ParcelID = NewType("ParcelID", int)  # the number of its order, so that no order gets two parcels

TIME_TO_DISPATCH = timedelta(seconds=2)  # stands for the work of a warehouse


@dataclass(frozen=True, kw_only=True)
class Item:
    sku: str
    quantity: int


@message
class Pack(InternalCommand):
    """Pack the items of a paid order."""

    parcel_id: ParcelID
    items: tuple[Item, ...]


@message
class Dispatch(InternalCommand):
    """Hand a parcel to the carrier."""

    parcel_id: ParcelID


@dataclass(eq=False)
class ParcelDTO:
    """The stored state of one parcel. Each field is a table column."""

    id: ParcelID
    items: tuple[Item, ...]
    is_dispatched: bool = False
    version: int = 0


class Parcel(AggregateRoot[ParcelDTO]):
    """The aggregate. Its methods change the state and return events."""

    @message
    class Packed:
        """The parcel waits for the carrier."""

    @message
    class Dispatched:
        """The parcel has left the warehouse."""

        order_id: int

    @classmethod
    def pack(cls, parcel_id: ParcelID, items: tuple[Item, ...]) -> tuple[Parcel, Packed]:
        return cls(ParcelDTO(parcel_id, items)), cls.Packed()

    def dispatch(self) -> Dispatched:
        self.dto.is_dispatched = True
        return self.Dispatched(order_id=self.id)


class ParcelHandler(CommandHandler[Parcel]):
    """Handles each command: loads the aggregate, calls it, and returns the change to save."""

    @handles(Pack)
    def pack(self, command: Pack) -> Change:
        if self.repository.find(command.parcel_id) is not None:
            return self.unchanged()  # The payment was announced again, under another event id.
        parcel, packed = Parcel.pack(command.parcel_id, command.items)
        dispatch = Dispatch(parcel_id=parcel.id)
        return self.saved(parcel, packed).then(dispatch, after=TIME_TO_DISPATCH)

    @handles(Dispatch)
    def dispatch(self, command: Dispatch) -> Change:
        parcel = self.repository.get(command.parcel_id)
        return self.saved(parcel, parcel.dispatch())
