"""Tasks that call a provider with httpx and aiohttp. The amount of a charge selects how."""

import asyncio
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta

import aiohttp
import httpx

from domain import handles
from tests.sample.with_tasks import AGGREGATES, Charge, Confirm, make_table
from worker import AsyncTaskHandler

__all__ = ["AGGREGATES", "TASK_HANDLERS", "make_table"]

HTTPX, AIOHTTP, TIMEOUT, FAILED_GROUP = range(4)
URL = os.environ.get("PROVIDER_URL", "")


class Payments(AsyncTaskHandler):
    concurrency = 4
    timeout = timedelta(seconds=1.5)
    retry_for = timedelta(0)

    @classmethod
    @asynccontextmanager
    async def lifespan(cls) -> AsyncIterator[None]:
        client = httpx.AsyncClient(verify=False)  # Loading certificates takes long.
        async with client as cls.httpx, aiohttp.ClientSession() as cls.aiohttp:
            yield

    async def post(self, library: int, path: str) -> None:
        if library == HTTPX:
            (await self.httpx.post(f"{URL}/{path}")).raise_for_status()
        else:
            async with self.aiohttp.post(f"{URL}/{path}", raise_for_status=True) as response:
                await response.read()

    @handles(Charge)
    async def charge(self, task: Charge) -> Confirm:
        if task.amount in (HTTPX, AIOHTTP):
            await self.post(task.amount, f"charges/{task.booking_id}")
            return Confirm(booking_id=task.booking_id)
        calls = [self.post(HTTPX, "hang"), self.post(AIOHTTP, "hang")]
        if task.amount == FAILED_GROUP:
            calls.append(self.post(task.booking_id % 2, "error"))
        try:
            async with asyncio.TaskGroup() as group:
                for call in calls:
                    group.create_task(call)
        except ExceptionGroup as failures:
            raise failures.exceptions[0] from None
        raise AssertionError("The provider has answered.")


TASK_HANDLERS = (Payments,)
