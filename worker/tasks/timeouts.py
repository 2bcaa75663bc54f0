"""Cancels a coroutine that takes too long."""

import asyncio
from collections.abc import Awaitable

from worker.runtime.exceptions import TaskTimeout


async def await_in_time[T](
    awaitable: Awaitable[T], seconds: float, spent_seconds: float = 0.0
) -> T:
    """Return a result, or cancel its coroutine after `seconds` in all and raise `TaskTimeout`."""
    async with asyncio.timeout(seconds - spent_seconds) as timeout:
        try:
            return await awaitable
        except asyncio.CancelledError as cancellation:
            if not timeout.expired():
                raise
            where_it_waited = cancellation.__traceback__
    raise TaskTimeout(seconds).with_traceback(where_it_waited)
