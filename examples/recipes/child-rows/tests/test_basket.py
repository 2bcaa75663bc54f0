from sqlalchemy import select
from worker.testing import World

from shop.domain.basket import SetQuantity
from shop.persistence.basket import lines


def test_the_rows_follow_the_list(world: World) -> None:
    world.handle(SetQuantity(basket_id=1, product="tea", quantity=2))
    world.handle(SetQuantity(basket_id=2, product="tea", quantity=1))
    world.handle(SetQuantity(basket_id=1, product="tea", quantity=0))

    query = select(lines.c.basket_id).where(lines.c.product == "tea")
    assert [row.basket_id for row in world.database.read(query)] == [2]
