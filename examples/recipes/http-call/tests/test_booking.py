from functools import partial

import httpx
import pytest
from worker.testing import World

from shop.domain.booking import Book, BookingID, BookingState


def test_a_declined_card_declines_it(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    transport = httpx.MockTransport(lambda _: httpx.Response(402))
    monkeypatch.setattr(httpx, "AsyncClient", partial(httpx.AsyncClient, transport=transport))

    world.handle(Book(booking_id=BookingID(7), cents=1250))
    (charge,) = world.tasks
    world.run_task(charge)
    world.advance()
    assert world.view(7, "booking").state is BookingState.DECLINED
