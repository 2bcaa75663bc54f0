"""Bookings whose tasks share an application's async engine and client. `amount` picks a trouble."""

import asyncio
import json
import os
import sys
import threading
import time
from contextlib import asynccontextmanager, suppress
from contextvars import Context
from dataclasses import dataclass
from datetime import timedelta
from enum import IntEnum, auto
from pathlib import Path
from uuid import uuid5

import aiohttp
import httpx
import sentry_sdk
from sqlalchemy import make_url, text
from sqlalchemy.ext.asyncio import async_sessionmaker, create_async_engine

from domain import Task, handles
from tests.sample.with_tasks import AGGREGATES, Book, Charge, Confirm, make_table
from worker import AsyncTaskHandler, Client, Result
from worker.tasks import loop_watch

__all__ = ["AGGREGATES", "TASK_HANDLERS", "make_table"]

APPLICATION = "the application"
EFFECTS = "CREATE TABLE effects (booking_id int, kind text, PRIMARY KEY (booking_id, kind))"
FOLDER = Path(os.environ.get("NOTES", ""))
PROVIDER_URL = os.environ.get("PROVIDER_URL", "")

if "MAX_BLOCKED_SECONDS" in os.environ:
    loop_watch.MAX_BLOCKED_SECONDS = float(os.environ["MAX_BLOCKED_SECONDS"])

engine = create_async_engine(
    make_url(os.environ.get("DATABASE_URL", "postgresql://")).set(drivername="postgresql+asyncpg"),
    connect_args={"server_settings": {"application_name": APPLICATION}},
    pool_size=10,
    max_overflow=0,
)
Session = async_sessionmaker(engine)
http = httpx.AsyncClient(verify=False, trust_env=False)  # Loading certificates takes long.


class Way(IntEnum):
    PLAIN = auto()
    SLOW_AT_FIRST = auto()
    RAISE_AT_FIRST = auto()
    AIOHTTP = auto()
    CALL = auto()
    SENTRY = auto()
    WAIT = auto()
    BLOCK = auto()
    BLOCK_BRIEFLY_IN_CHILD = auto()
    BLOCK_IN_BACKGROUND = auto()
    RESIST = auto()
    HANG_IN_THREAD = auto()
    CRASH = auto()
    EXIT_IN_CHILD = auto()
    STOP_LOOP = auto()


@dataclass(frozen=True, kw_only=True)
class Notify(Task):
    booking_id: int


def note(what: str, **fields: object) -> None:
    with (FOLDER / "notes").open("a") as file:
        file.write(json.dumps({"what": what, **fields}) + "\n")


class ToNotes(sentry_sdk.Transport):
    def capture_envelope(self, envelope):
        event = envelope.get_event() or {}
        if "user" in event:
            note("sentry", message=event["message"], user=event["user"]["id"])


def start_sentry() -> None:
    sentry_sdk.init("http://key@127.0.0.1:9/1", transport=ToNotes, auto_enabling_integrations=False)


async def file_exists(name: str) -> None:
    while not (FOLDER / name).exists():
        await asyncio.sleep(0.2)


async def add_effect(session, booking_id: int, kind: str) -> None:
    insert = text("INSERT INTO effects VALUES (:id, :kind) ON CONFLICT DO NOTHING")
    await session.execute(insert, {"id": booking_id, "kind": kind})


async def run(function, *arguments) -> None:
    function(*arguments)


class Payments(AsyncTaskHandler):
    concurrency = int(os.environ.get("CONCURRENCY", "8"))
    timeout = timedelta(seconds=float(os.environ.get("TIMEOUT", "30")))
    retry_for = timedelta(seconds=float(os.environ.get("RETRY_FOR", "0")))

    @classmethod
    @asynccontextmanager
    async def lifespan(cls):
        # httpcore tries this import for each lock. That is slow if the module is missing.
        sys.modules.setdefault("sniffio", None)
        note("entering", task=id(asyncio.current_task()))
        if (FOLDER / "provider is down").exists():
            raise ConnectionError("The provider is down.")
        async with aiohttp.ClientSession(raise_for_status=True) as cls.session:
            with Client() as cls.client:
                yield
        await http.aclose()
        await engine.dispose()
        note("left", task=id(asyncio.current_task()))

    @handles(Charge)
    async def charge(self, task: Charge) -> Notify:
        way = Way(task.amount)
        await getattr(self, way.name.lower(), self.plain)(task)
        async with Session.begin() as session:
            await add_effect(session, task.booking_id, "charge")
            if self.context.attempt == 1 and way is Way.SLOW_AT_FIRST:
                await session.execute(text("SELECT pg_sleep(60)"))
            if self.context.attempt == 1 and way is Way.RAISE_AT_FIRST:
                raise ConnectionError
        return Notify(booking_id=task.booking_id)

    async def plain(self, task):
        (await http.post(f"{PROVIDER_URL}/charges/{task.booking_id}")).raise_for_status()

    async def aiohttp(self, task):
        async with self.session.post(f"{PROVIDER_URL}/charges/{task.booking_id}") as response:
            await response.read()

    async def call(self, task):
        book = Book(
            command_id=uuid5(task.command_id, "call"), booking_id=-task.booking_id, amount=1
        )
        assert (await self.client.call_async(book)).result is Result.APPLIED

    async def sentry(self, task):
        sentry_sdk.set_user({"id": task.booking_id})
        await asyncio.sleep(0.5)
        sentry_sdk.capture_message(str(task.booking_id))

    async def wait(self, task):
        note("waiting")
        try:
            await file_exists("go")
        except asyncio.CancelledError:
            note("cancelled")
            raise
        await self.connect_by_name()

    async def connect_by_name(self):
        _, writer = await asyncio.open_connection("localhost", httpx.URL(PROVIDER_URL).port)
        writer.close()
        await writer.wait_closed()

    async def block(self, task):
        await file_exists("misbehave")
        time.sleep(600)

    async def block_briefly_in_child(self, task):
        async with asyncio.TaskGroup() as group:
            group.create_task(run(time.sleep, 3))

    async def block_in_background(self, task):
        asyncio.get_running_loop().call_soon(time.sleep, 600, context=Context())
        await asyncio.sleep(600)

    async def resist(self, task):
        for _ in range(10):
            with suppress(asyncio.CancelledError):
                await asyncio.sleep(600)

    async def hang_in_thread(self, task):
        await asyncio.to_thread(threading.Event().wait, 600)

    async def crash(self, task):
        await asyncio.sleep(0.5)
        os._exit(9)

    async def exit_in_child(self, task):
        await asyncio.create_task(run(sys.exit, 3))

    async def stop_loop(self, task):
        asyncio.get_running_loop().stop()


class Notices(AsyncTaskHandler):
    concurrency = 6

    @handles(Notify)
    async def notify(self, task: Notify) -> Confirm:
        async with Session.begin() as session:
            await add_effect(session, task.booking_id, "notice")
        (await http.post(f"{PROVIDER_URL}/notices/{task.booking_id}")).raise_for_status()
        return Confirm(booking_id=task.booking_id)


TASK_HANDLERS = (Payments, Notices)
ON_START = (start_sentry,) if "WITH_SENTRY" in os.environ else ()
