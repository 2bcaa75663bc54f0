"""Runs the coroutines of one task handler, and cancels those that take too long."""

import asyncio
import weakref
from collections.abc import Awaitable
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from math import inf
from time import monotonic

from worker.runtime.exceptions import TaskTimeout


class EventLoop:
    """An event loop that is created at its first use, and is kept between coroutines.

    Attributes:
        cancels_at: The monotonic time at which the latest coroutine times out.
    """

    def __init__(self) -> None:
        self.cancels_at = -inf
        self._runner = asyncio.Runner(loop_factory=self._create_loop)

    def run(self, awaitable: Awaitable[object], seconds: float) -> object:
        """Return the result of a coroutine, or raise its exception or `TaskTimeout`."""
        self.cancels_at = monotonic() + seconds
        if not _is_loop_running():
            return self._run(awaitable, seconds)
        with ThreadPoolExecutor(1) as other_thread:  # An async test has a loop in this one.
            return other_thread.submit(copy_context().run, self._run, awaitable, seconds).result()

    def close(self) -> None:
        """Cancel what coroutines have left running, and close the loop."""
        if self.cancels_at == -inf:
            return
        with ThreadPoolExecutor(1) as other_thread:
            other_thread.submit(self._runner.close).result()

    def _run(self, awaitable: Awaitable[object], seconds: float) -> object:
        loop = self._runner.get_loop()
        task = loop.create_task(_await_with_timeout(awaitable, seconds))
        try:
            result, error = loop.run_until_complete(task)
        finally:
            task.cancel()  # If the loop was stopped, it must not go on beside the next coroutine.
        if error is not None:
            raise error
        return result

    def _create_loop(self) -> asyncio.AbstractEventLoop:
        loop = asyncio.new_event_loop()
        weakref.finalize(self, loop.close).atexit = False
        return loop


async def _await_with_timeout(
    awaitable: Awaitable[object], seconds: float
) -> tuple[object, BaseException | None]:
    """Return a result or an exception. asyncio itself cannot pass on every exception."""
    async with asyncio.timeout(seconds) as timeout:
        try:
            return await awaitable, None
        except asyncio.CancelledError as cancellation:
            if not timeout.expired():
                return None, cancellation
            return None, TaskTimeout(seconds).with_traceback(cancellation.__traceback__)
        except BaseException as error:
            return None, error


def _is_loop_running() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
