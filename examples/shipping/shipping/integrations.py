"""The events of shop that shipping acts on. The two projects share no code."""

from domain import message

from shipping.domain.parcel import Item, Pack, ParcelID


@message
class Paid:
    """The fields that shipping needs of the event `order.Paid`. Prices are ignored."""

    order_id: int
    lines: tuple[Item, ...]


def paid(event: Paid) -> Pack:
    return Pack(parcel_id=ParcelID(event.order_id), items=event.lines)
