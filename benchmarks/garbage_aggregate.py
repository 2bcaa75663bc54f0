"""Tasks that leave a megabyte of garbage each: a module of `AGGREGATES`."""

import asyncio
import os

import httpx

from benchmarks.constants import RESULT_PREFIX, Garbage, HandlerBase
from benchmarks.task_aggregate import AGGREGATES, CallProvider, StoreResult
from domain import handles
from worker import AsyncTaskHandler, TaskHandler

__all__ = ["AGGREGATES", "TASK_HANDLERS"]

GARBAGE = Garbage(os.environ["BENCH_GARBAGE"])
PROVIDER_URL = os.environ["BENCH_PROVIDER_URL"]

client = httpx.Client()
async_client = httpx.AsyncClient()


class InThreads(TaskHandler):
    @handles(CallProvider)
    def call(self, task: CallProvider) -> StoreResult:
        match GARBAGE:
            case Garbage.DOWNLOAD:
                client.get(PROVIDER_URL).raise_for_status()
            case Garbage.NEW_CLIENT:
                httpx.post(PROVIDER_URL).raise_for_status()
            case Garbage.FAILURE:
                _hold_and_fail_at_first(self.context.attempt)
        return _result_of(task)


class OnOneLoop(AsyncTaskHandler):
    @handles(CallProvider)
    async def call(self, task: CallProvider) -> StoreResult:
        match GARBAGE:
            case Garbage.DOWNLOAD:
                (await async_client.get(PROVIDER_URL)).raise_for_status()
            case Garbage.NEW_CLIENT:
                (await asyncio.to_thread(httpx.post, PROVIDER_URL)).raise_for_status()
            case Garbage.FAILURE:
                _hold_and_fail_at_first(self.context.attempt)
        return _result_of(task)


def _hold_and_fail_at_first(attempt: int) -> None:
    document = b"x" * 10**6
    if attempt == 1:
        raise ConnectionError(f"{len(document)} bytes were not sent")


def _result_of(task: CallProvider) -> StoreResult:
    return StoreResult(entity_id=task.entity_id, value=RESULT_PREFIX + task.value)


_HANDLER_BY_BASE = {HandlerBase.THREADS: InThreads, HandlerBase.COROUTINES: OnOneLoop}
TASK_HANDLERS = (_HANDLER_BY_BASE[HandlerBase(os.environ["BENCH_HANDLER_BASE"])],)
