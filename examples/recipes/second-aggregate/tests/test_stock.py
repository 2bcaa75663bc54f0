from worker.testing import World

from shop.domain.stock import AddStock, Request


def test_the_first_reservation_gets_the_stock(world: World) -> None:
    world.handle(AddStock(article_id="LAMP", quantity=5))
    world.handle(Request(reservation_id=1, article_id="LAMP", quantity=3))
    world.handle(Request(reservation_id=2, article_id="LAMP", quantity=3))
    world.advance()
    assert world.view(1, "reservation").is_granted is True
    assert world.view(2, "reservation").is_granted is False
    assert world.view("LAMP").stock == 2
