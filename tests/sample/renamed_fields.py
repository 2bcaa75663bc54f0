"""Baskets, whose fields have other names in messages than in Python."""

from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

import sqlalchemy as sa

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, Meta, handles
from persistence import Mapping
from worker import Aggregate

BasketID = Annotated[UUID, Meta(name="BasketId")]


@dataclass(frozen=True)
class Item:
    unit_count: Annotated[int, Meta(name="Units")]


Items = Annotated[tuple[Item, ...], Meta(name="Items")]


@dataclass(frozen=True, kw_only=True)
class Fill(Command):
    basket_id: BasketID
    items: Items
    note: Annotated[str, Meta(name="Note")] = ""


@dataclass(frozen=True, kw_only=True)
class Abandon(InternalCommand):
    basket_id: UUID


@dataclass
class BasketDTO:
    id: BasketID
    items: Items
    version: int = 0


class Basket(AggregateRoot[BasketDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Filled:
        items: Items


class BasketHandler(CommandHandler[Basket]):
    @handles(Fill)
    def fill(self, command: Fill) -> Change:
        basket = Basket(BasketDTO(command.basket_id, command.items))
        return self.saved(basket, Basket.Filled(items=command.items))

    @handles(Abandon)
    def abandon(self, command: Abandon) -> Change:
        return self.unchanged()


MAPPING = Mapping(BasketDTO, sa.Table("renamed_baskets", sa.MetaData()))
BASKET = Aggregate(name="basket", handler=BasketHandler, mapping=MAPPING, snapshot=True)
