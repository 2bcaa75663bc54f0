from decimal import Decimal

from worker.testing import World

from shop.domain.seat import Reserve

REAL_MESSAGE = """
{"Id": "6f1c2a9e-5b7d-4c3a-9e21-0d8f4b6a7c55", "SeatId": 17, "Amount": 120.10,
 "Purpose": "course", "Iban": "DE02"}
"""


def test_a_payment_that_arrives_twice_counts_once(world: World) -> None:
    world.handle(Reserve(seat_id=17))
    world.deliver("PaymentReceived", REAL_MESSAGE)
    world.deliver_again()
    assert world.view(17).paid == Decimal("120.10")
