from domain import Publication
from sqlalchemy import insert, select
from worker import RawMessage
from worker.testing import World

from wallet.models import Wallet


def test_a_message_that_comes_twice_is_booked_and_announced_once(world: World) -> None:
    world.execute(insert(Wallet).values(id=7, balance=100))
    booking = RawMessage(body=b'{"walletId": 7, "cents": 50}', message_id="first")
    world.deliver("wallet.bookings", booking)
    world.deliver("wallet.bookings", booking)
    assert world.database.read(select(Wallet.balance)) == [(150,)]
    booked = {"walletId": 7, "balance": 150}
    assert world.publications == [Publication(exchange="bank", routing_key="booked", body=booked)]
