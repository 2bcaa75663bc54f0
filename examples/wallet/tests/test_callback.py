import os

import pytest
from sqlalchemy import NullPool, create_engine, insert, select
from worker import RawMessage

from wallet.models import Base, Wallet


@pytest.fixture
def world_database_url():
    engine = create_engine(os.environ["TEST_DATABASE_URL"], poolclass=NullPool)
    Base.metadata.drop_all(engine)
    Base.metadata.create_all(engine)
    return engine.url


def test_a_message_that_comes_twice_is_booked_and_announced_once(world):
    world.execute(insert(Wallet).values(id=7, balance=100))
    booking = RawMessage(body=b'{"walletId": 7, "cents": 50}', message_id="first")
    world.deliver("wallet.bookings", booking)
    world.deliver("wallet.bookings", booking)
    assert world.error is None
    assert world.database.read(select(Wallet.balance)) == [(150,)]
    assert [each.body for each in world.publications] == [b'{"walletId": 7, "balance": 150}']
