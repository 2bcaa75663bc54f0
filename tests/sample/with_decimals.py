"""Items with a price: `AGGREGATES=tests.sample.with_decimals`."""

from dataclasses import dataclass
from decimal import Decimal
from typing import Annotated

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, Meta, handles
from worker import Aggregate

Money = Annotated[Decimal, Meta(digits=18, places=2, min=0)]


@dataclass(frozen=True, kw_only=True)
class Offer(Command):
    """Offer an item at a price."""

    item_id: int
    price: Money = Decimal(1)
    note: str = ""


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    """End the offer."""

    item_id: int


@dataclass
class ItemDTO:
    id: int
    version: int = 0


class Item(AggregateRoot[ItemDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Offered:
        """The item is offered."""


class ItemHandler(CommandHandler[Item]):
    @handles(Offer)
    def offer(self, command: Offer) -> Change:
        return self.saved(Item(ItemDTO(command.item_id)), Item.Offered())

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        return self.unchanged()


ITEM = Aggregate(name="item", handler=ItemHandler)
AGGREGATES = (ITEM,)

# No migration creates this table, so other tests must not find it among the program's tables.
ITEM.mapping.table.metadata.remove(ITEM.mapping.table)
