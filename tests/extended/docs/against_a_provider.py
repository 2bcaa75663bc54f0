"""Tests of the recipe `http-call`, which test_recipes.py copies into its project."""

import json
from collections.abc import Iterator
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import httpx
import pytest
from shop.domain.booking import Book, BookingID, BookingState, Decline
from shop.payments import ChargeInvalid

from worker.testing import World

BOOKING_ID = BookingID(7)


class Provider(HTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), ChargeRequest)
        self.cents_by_key: dict[str, int] = {}
        self.status = 201
        self.loses_answers = False


class ChargeRequest(BaseHTTPRequestHandler):
    server: Provider

    def do_POST(self) -> None:
        charge = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        key = self.headers["Idempotency-Key"]
        if self.server.status == 201:
            self.server.cents_by_key.setdefault(key, charge["cents"])
        if not self.server.loses_answers:
            self.send_response(self.server.status)
            self.send_header("Retry-After", "20")
            self.end_headers()
            self.wfile.write(json.dumps({"id": f"charge-{key}"}).encode())


@pytest.fixture
def provider(monkeypatch: pytest.MonkeyPatch) -> Iterator[Provider]:
    with Provider() as server:
        monkeypatch.setenv("PAYMENTS_URL", f"http://127.0.0.1:{server.server_port}")
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


def test_a_booking_is_open_until_its_charge_has_a_result(world: World) -> None:
    world.handle(Book(booking_id=BOOKING_ID, cents=1250))
    (charge,) = world.tasks
    assert world.view(BOOKING_ID, "booking").state is BookingState.OPEN

    world.complete_task(charge, Decline(booking_id=BOOKING_ID))
    world.advance()
    assert world.view(BOOKING_ID, "booking").state is BookingState.DECLINED


def test_a_lost_answer_does_not_charge_twice(provider: Provider, world: World) -> None:
    world.handle(Book(booking_id=BOOKING_ID, cents=1250))
    (charge,) = world.tasks

    provider.loses_answers = True
    with pytest.raises(httpx.TransportError):
        world.run_task(charge)
    assert provider.cents_by_key == {f"shop-charge-{charge.command_id}": 1250}

    provider.loses_answers = False
    world.run_task(charge)
    world.advance()
    assert list(provider.cents_by_key.values()) == [1250]
    assert world.view(BOOKING_ID, "booking").state is BookingState.CONFIRMED


def test_only_an_answer_declines_a_booking(provider: Provider, world: World) -> None:
    world.handle(Book(booking_id=BOOKING_ID, cents=1250))
    (charge,) = world.tasks

    provider.status = 503
    with pytest.raises(httpx.HTTPStatusError):
        world.run_task(charge)

    provider.status = 402
    world.run_task(charge)
    world.advance()
    assert world.view(BOOKING_ID, "booking").state is BookingState.DECLINED


def test_an_invalid_charge_is_not_retried(provider: Provider, world: World) -> None:
    world.handle(Book(booking_id=BOOKING_ID, cents=0))
    (charge,) = world.tasks

    provider.status = 422
    world.run_task(charge)
    assert isinstance(world.error, ChargeInvalid)
    assert not world.tasks


def test_a_busy_provider_is_called_again_when_it_says(provider: Provider, world: World) -> None:
    world.handle(Book(booking_id=BOOKING_ID, cents=1250))
    (charge,) = world.tasks

    provider.status = 429
    world.run_task(charge)
    assert not world.tasks
    world.advance(timedelta(seconds=20))
    assert world.tasks == [charge]


def test_a_charge_that_is_given_up_needs_a_review(world: World) -> None:
    world.handle(Book(booking_id=BOOKING_ID, cents=1250))
    (charge,) = world.tasks

    world.give_up(charge)
    world.advance()
    assert world.view(BOOKING_ID, "booking").state is BookingState.IN_REVIEW
