"""Tasks that call a provider with httpx and aiohttp. The amount of a charge selects how."""

import asyncio
import os
from datetime import timedelta
from functools import cached_property

import aiohttp
import httpx

from domain import handles
from tests.sample.with_tasks import AGGREGATES, Charge, Confirm, make_table
from worker import TaskHandler

__all__ = ["AGGREGATES", "TASK_HANDLERS", "make_table"]

HTTPX, AIOHTTP, TIMEOUT, FAILED_GATHER = range(4)
URL = os.environ.get("PROVIDER_URL", "")


class Payments(TaskHandler):
    concurrency = 4
    timeout = timedelta(seconds=1.5)
    retry_for = timedelta(0)

    @cached_property
    def httpx(self) -> httpx.AsyncClient:
        return httpx.AsyncClient(verify=False)  # Loading certificates takes long.

    @cached_property
    def aiohttp(self) -> aiohttp.ClientSession:
        return aiohttp.ClientSession()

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
        if task.amount == FAILED_GATHER:
            calls.append(self.post(task.booking_id % 2, "error"))
        await asyncio.gather(*calls)
        raise AssertionError("The provider has answered.")


TASK_HANDLERS = (Payments,)
