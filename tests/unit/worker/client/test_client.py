"""`Client` refuses what the worker would not read as it was meant, before it connects."""

import socket
from collections.abc import Iterator
from datetime import datetime
from decimal import Decimal
from typing import Any
from uuid import UUID

import pytest

from tests.sample import with_decimals
from tests.sample.thing import Create
from tests.sample.with_decimals import Expire, Offer
from worker import Client, compose, read_settings

RESERVED_ID = UUID("00000000-0000-8000-8000-0000dddc0f01")
VALID = Offer(item_id=1)


def offer(**fields: Any) -> Offer:
    return Offer(**{"item_id": 1, **fields})


@pytest.fixture(autouse=True)
def _servers_that_refuse_connections(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        monkeypatch.setenv("AMQP_URL", f"amqp://127.0.0.1:{unused.getsockname()[1]}")
        monkeypatch.setenv("AGGREGATES", with_decimals.__name__)
        yield


@pytest.mark.parametrize(
    ("command", "options", "error", "message"),
    [
        (Expire(item_id=1), {}, TypeError, "Expire is an internal command"),
        (Offer, {}, TypeError, "the class Offer"),
        ({"item_id": 1}, {}, TypeError, "the class dict"),
        (Create(), {}, TypeError, "not a command of the component in tests.sample.with_decimals"),
        (offer(command_id="7"), {}, TypeError, "command_id must be a UUID"),
        (offer(command_id=RESERVED_ID), {}, ValueError, "reserved"),
        (offer(price=Decimal("1.005")), {}, ValueError, "price"),
        (offer(price=0.1), {}, ValueError, "price"),
        (offer(price=Decimal("NaN")), {}, ValueError, "price"),
        (offer(price=Decimal(-1)), {}, ValueError, "price"),
        (offer(item_id="1"), {}, ValueError, "item_id"),
        (offer(item_id=2**63), {}, ValueError, "item_id"),
        (offer(note="a\0"), {}, ValueError, "note"),
        (offer(note="\ud800"), {}, ValueError, "Offer cannot be sent"),
        (offer(note="x" * 2**20), {}, ValueError, "MAX_MESSAGE_BYTES"),
        (offer(timestamp=datetime(2030, 1, 1)), {}, ValueError, "timestamp"),
        (VALID, {"expected_version": True}, TypeError, "expected_version"),
        (VALID, {"expected_version": -1}, ValueError, "expected_version"),
        (VALID, {"deliver_at": "2030-01-01"}, TypeError, "deliver_at"),
        (VALID, {"deliver_at": datetime(2030, 1, 1)}, ValueError, "time zone"),
        (VALID, {"correlation_id": 7}, TypeError, "correlation_id"),
        (VALID, {"correlation_id": "ž" * 128}, ValueError, "correlation_id"),
        (VALID, {"timeout": "5"}, TypeError, "timeout"),
        (VALID, {"timeout": float("nan")}, ValueError, "timeout"),
        (VALID, {}, TimeoutError, "no connection to the broker"),
    ],
)
@pytest.mark.parametrize("method", ["send", "call"])
def test_a_mistake_is_raised_in_the_caller(method, command, options, error, message):
    with Client() as client, pytest.raises(error, match=message):
        getattr(client, method)(command, **{"timeout": 0, **options})


def test_a_program_that_has_selected_no_project_is_told_how(monkeypatch):
    monkeypatch.delenv("AGGREGATES")
    with Client() as client, pytest.raises(TypeError, match="import your project's package"):
        client.send(VALID)
    component = compose(read_settings())
    with pytest.raises(KeyError, match=r"'item'.*entity.*import your project's package"):
        component.queries("item", component.database)
