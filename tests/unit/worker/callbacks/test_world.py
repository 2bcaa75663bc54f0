"""A test delivers a message to a callback, and sees its rows and publications."""

import gzip
import json

import pytest
from sqlalchemy import select

from domain import Publication
from tests.sample import with_callback
from tests.sample.with_callback import QUEUE
from tests.support.callbacks import Account
from tests.support.databases import on_both
from worker import RawMessage
from worker.testing import World
from worker.testing.backends import SQLBackend
from worker.testing.scenarios import Facade


@pytest.fixture
def world(database, sessions, monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_callback.__name__)
    monkeypatch.setitem(with_callback.Session.kw, "bind", sessions.kw["bind"])
    return World(Facade(None, SQLBackend(database, database)))


def balance(world):
    return world.database.read(select(Account.balance).where(Account.id == 1))[0][0]


@on_both
def test_a_message_takes_effect_once_and_shows_its_publications(world):
    world.deliver(QUEUE, {"account": 1, "cents": 5})
    world.deliver_again()
    booked = {"account": 1, "balance": 15}
    assert world.publications == [
        Publication(exchange="bank", routing_key="booked", body=booked),
        Publication(exchange="", routing_key="receipts", body=b"\xff", priority=3),
    ]
    assert world.publications[0].body == json.dumps(booked).encode()
    assert world.publications[0] != Publication(exchange="bank", routing_key="booked", body={})
    assert (balance(world), world.error) == (15, None)


def test_a_raw_message_brings_its_properties(world):
    body = gzip.compress(b'{"account": 1, "cents": 5, "name": "Ann"}')
    world.deliver(QUEUE, RawMessage(body=body, content_encoding="gzip", reply_to="caller"))
    (answer,) = world.publications
    assert (answer.routing_key, gzip.decompress(answer.body)) == ("caller", b'{"thanks": "Ann"}')


def test_a_rejection_is_the_error_and_an_exception_propagates(world):
    world.deliver(QUEUE, {"account": 3, "cents": 5})
    assert world.error.code == "not-acknowledged"
    with pytest.raises(KeyError, match="cents"):
        world.deliver(QUEUE, {"account": 1})


@on_both
def test_explore_undoes_the_calls_of_each_sequence(world):
    balances = set()
    events = [(QUEUE, {"account": 1, "cents": 5}), (QUEUE, {"account": 1, "cents": 0, "times": 2})]
    assert world.explore(lambda: balances.add(balance(world)), events=events) == 2
    assert balances == {30, 25}
    assert (balance(world), world.publications) == (10, [])
