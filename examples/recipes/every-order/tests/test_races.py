from worker.testing import GIVE_UP, World

from shop.domain.order import Cancel, Charge, Pay, Place, Refund


def test_no_money_is_kept_for_an_order_that_has_ended(world: World) -> None:
    def check() -> None:
        if any(isinstance(command, Pay) for command in world.commands):
            assert world.view(7).state in ("paid", "refunded")

    world.handle(Place(order_id=7))
    world.explore(
        check,
        commands=[Cancel(order_id=7)],
        results={
            Charge: lambda task: [Pay(order_id=task.order_id), None, GIVE_UP],
            Refund: None,
        },
    )
