from uuid import uuid4

from sqlalchemy import select
from worker.testing import World

from shop.domain.card import TopUp
from shop.persistence.balances import balances


def test_each_top_up_adds_a_row(world: World) -> None:
    card_id = uuid4()
    world.handle(TopUp(card_id=card_id, cents=500))
    world.handle(TopUp(card_id=card_id, cents=200))

    query = select(balances.c.balance).where(balances.c.card_id == card_id)
    assert sorted(row.balance for row in world.database.read(query)) == [500, 700]
