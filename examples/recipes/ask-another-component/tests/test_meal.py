from unittest.mock import patch

from worker import Outcome, Result
from worker.testing import World

from shop.domain.meal import Order


def test_a_rejection_refuses_the_meal(world: World) -> None:
    body = {"code": "sold-out"}
    outcome = Outcome(result=Result.REJECTED, type="CommandRejected", body=body, new_version=None)
    world.handle(Order(meal_id=7, dish="soup"))
    with patch("shop.kitchen.client.call", return_value=outcome):
        world.run_task(world.tasks[0])
    world.advance()
    assert world.view(7, "meal").state == "refused"
