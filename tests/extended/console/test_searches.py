"""Slow searches in bodies keep no other page waiting, and end."""

import asyncio
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import count, islice
from threading import Event

import httpx
import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from tests.support.component import settings
from tests.support.console import (
    AS_OPERATOR,
    console,
    console_of,
    serving,
    store_dead_letter,
    wrong,
)
from tests.support.waiting import wait_for
from worker.console.application import MAX_PENDING_SEARCHES, run_slow_handler
from worker.console.errors import RequestError
from worker.console.pages.dead_letters import EXPORT_CHUNK_LINES, stream_in_chunks
from worker.console.state import PAGE_QUERY_TIMEOUT_SECONDS


@contextmanager
def held(database: Database) -> Iterator[None]:
    """Let nobody read the letters meanwhile: each search waits."""
    with database.engine.begin() as connection:
        connection.execute(text("LOCK TABLE dead_letters IN ACCESS EXCLUSIVE MODE"))
        yield


def waiting(database: Database) -> int:
    """Return how many sessions wait for the letters."""
    query = text("SELECT count(*) FROM pg_locks WHERE NOT granted")
    url = database.url.render_as_string(hide_password=False)
    with Database(url) as own, own.engine.connect() as connection:
        return int(connection.scalar(query) or 0)


@pytest.mark.server
def test_other_pages_are_answered_while_searches_wait(postgresql: Database, monkeypatch):
    monkeypatch.setattr(
        "worker.console.state.PAGE_QUERY_TIMEOUT_SECONDS", 120.0
    )  # a third of it for a lock
    store_dead_letter(postgresql, wrong())
    url = postgresql.url.render_as_string(hide_password=False)
    state = console_of(settings(url, amqp_url="amqp://127.0.0.1:1/?heartbeat=240"))
    with serving(state) as address, ThreadPoolExecutor(3) as others:
        with held(postgresql):
            asked = [
                others.submit(
                    httpx.get, f"{address}/letters?text=x", headers=AS_OPERATOR, timeout=60
                )
                for _ in range(3)
            ]
            wait_for(lambda: waiting(postgresql) > 0, "a search")
            for page in ("/audit", "/events", "/operations/1"):
                assert httpx.get(
                    f"{address}{page}", headers=AS_OPERATOR, timeout=20
                ).status_code in (200, 404)
            assert not any(request.done() for request in asked)
        assert {request.result().status_code for request in asked} == {200}


@pytest.mark.server
def test_a_search_that_takes_too_long_is_told_how_to_be_faster(postgresql: Database, monkeypatch):
    monkeypatch.setattr("worker.console.state.PAGE_QUERY_TIMEOUT_SECONDS", 0.5)
    with held(postgresql), console(postgresql) as client:
        answer = client.get("/letters", params={"text": "x"})
    assert answer.status_code == 503


def test_one_too_many_is_told_so_at_once():
    release, state = Event(), console_of(settings())

    def answer() -> bool:
        return release.wait(20)

    async def ask() -> None:
        begun = [
            asyncio.create_task(run_slow_handler(state, answer))
            for _ in range(MAX_PENDING_SEARCHES)
        ]
        await asyncio.sleep(0)
        with pytest.raises(RequestError, match="Too many searches"):
            await run_slow_handler(state, answer)
        release.set()
        assert all(await asyncio.gather(*begun))

    asyncio.run(ask())
    state.close()


@pytest.mark.parametrize(
    "length", [0, 1, EXPORT_CHUNK_LINES, EXPORT_CHUNK_LINES + 1, 3 * EXPORT_CHUNK_LINES]
)
def test_an_export_comes_whole_in_batches(length):
    async def all_lines() -> str:
        lines = (f"{number}\n" for number in islice(count(), length))
        return "".join([batch async for batch in stream_in_chunks(lines, asyncio.Semaphore())])

    assert asyncio.run(all_lines()) == "".join(f"{number}\n" for number in range(length))


def test_no_query_of_a_page_may_take_as_long_as_one_of_a_consumer():
    own = settings()
    state = console_of(own)
    assert state.read_database._deadline == PAGE_QUERY_TIMEOUT_SECONDS < own.database_deadline
    state.close()
