"""Waiting commands with large bodies are listed and found without much memory."""

import tracemalloc
from collections.abc import Iterator
from uuid import UUID, uuid4

import pytest

from persistence.engine.database import Database
from tests.support.component import component
from tests.support.console import TestClient, console
from tests.support.messages import UPDATE, codec, message, update
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor

LARGE = 2**20
SIZES = {"max_message_bytes": 2 * LARGE}


@pytest.fixture
def count() -> int:
    """The number of large commands."""
    return 4


@pytest.fixture
def thing(sqlite: Database, count: int) -> UUID:
    """Return the aggregate of commands that wait for a date: large ones, and then a small one."""
    thing, reader = uuid4(), CommandDecoder(codec(), 2 * LARGE)
    processor = Processor(component(sqlite, **SIZES))
    for number in range(count + 1):
        value = "x" * (LARGE if number < count else 1)
        headers = {"x-delay": 10**6 + number * 1000}
        received = reader.decode(message(UPDATE, update(thing, value), headers=headers))
        assert processor.apply([received]).counts == {"retrying": 1}
    return thing


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    with console(sqlite, **SIZES) as client:
        client.get("/waiting")  # what is loaded once does not count
        yield client


def peak(client: TestClient, address: str) -> int:
    """Return how many bytes it takes at most to answer."""
    tracemalloc.start()
    try:
        assert client.get(address).status_code == 200
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("address", ["/waiting", "/aggregate?id={}"])
def test_a_list_reads_no_large_bodies(thing, client, address):
    assert peak(client, address.format(thing)) < 2 * LARGE


def test_a_list_names_the_aggregates_of_small_commands(thing, client, count):
    listed = client.get("/waiting").json()["commands"]
    assert [one["aggregate_id"] for one in listed] == [None] * count + [str(thing)]
    assert {one["type"] for one in listed} == {UPDATE}


def test_one_large_command_is_shown_with_its_aggregate(thing, client):
    first = client.get("/waiting").json()["commands"][0]["id"]
    shown = client.get("/command", params={"id": first}).json()
    assert shown["waiting"]["aggregate_id"] == str(thing)


@pytest.mark.parametrize("count", [30])
def test_large_commands_are_found_by_their_aggregate_one_after_the_other(thing, client, count):
    found = client.get("/command", params={"id": str(thing)}).json()["commands"]
    assert len(found) == count + 1
    one = peak(client, f"/command?id={found[0]['id']}")
    assert peak(client, f"/command?id={thing}") < 1.5 * one


def test_who_looks_for_commands_waits_for_a_turn_as_every_search(client, monkeypatch):
    monkeypatch.setattr("worker.console.application.MAX_PENDING_SEARCHES", 0)
    assert client.get("/command", params={"id": "order 7"}).status_code == 503
    assert client.get("/waiting").status_code == 200
