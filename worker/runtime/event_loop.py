"""Runs the coroutines of one task handler, and cancels those that take too long."""

import asyncio
import weakref
from collections.abc import Awaitable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from math import inf
from time import monotonic
from typing import Any, TypeVar, cast

from worker.runtime.exceptions import TaskTimeout
from worker.runtime.logs.logger import log

MAX_STOPS_BETWEEN_TASKS = 10  # A loop that the project has closed would stop for ever.

T = TypeVar("T")


class EventLoop:
    """An event loop that is created at its first use, and is kept between coroutines.

    Attributes:
        cancels_at: The monotonic time at which the latest coroutine times out.
        has_cancelled_leftovers: Whether a coroutine has failed while asyncio tasks that it had
            started were running. They were cancelled, and a client may have needed one of them.
    """

    def __init__(self) -> None:
        self.cancels_at = -inf
        self.has_cancelled_leftovers = False
        self._runner = asyncio.Runner(loop_factory=self._create_loop)
        self._executor = ThreadPoolExecutor()  # for `asyncio.to_thread`; it has no thread yet

    def run(self, awaitable: Awaitable[object], seconds: float) -> object:
        """Return the result of a coroutine, or raise its exception or `TaskTimeout`."""
        self.cancels_at = monotonic() + seconds
        if not _is_loop_running():
            return self._run(awaitable, seconds)
        with ThreadPoolExecutor(1) as other_thread:  # An async test has a loop in this one.
            return other_thread.submit(copy_context().run, self._run, awaitable, seconds).result()

    def run_until_done(self, future: Future[Any]) -> None:
        """Run the loop, if it exists, so that a kept client notices when a connection is closed."""
        if not self._exists:
            return
        for _ in range(MAX_STOPS_BETWEEN_TASKS):
            try:
                loop = self._runner.get_loop()
                loop.run_until_complete(asyncio.wrap_future(future, loop=loop))
            except BaseException as error:  # Work that a task has left behind may exit, or stop it.
                log.warning("an event loop was stopped between tasks", error=type(error).__name__)
            else:
                return

    def close(self) -> None:
        """Cancel the remaining asyncio tasks, and close the loop with its connections."""
        if not self._exists:
            return
        with ThreadPoolExecutor(1) as other_thread:
            other_thread.submit(self._close).result()

    @property
    def _exists(self) -> bool:
        return self.cancels_at != -inf

    def _close(self) -> None:
        with self._runner:
            loop = self._runner.get_loop()
            self._cancel(loop, asyncio.all_tasks(loop))  # first, as they may still send something
            # asyncio has no public list of them. Another kind of loop closes its own.
            for transport in list(getattr(loop, "_transports", {}).values()):
                if not transport.is_closing():
                    transport.abort()
            loop.run_until_complete(asyncio.sleep(0))
        # A client such as aiohttp's would report itself as unclosed when it is freed.
        loop.set_exception_handler(lambda _loop, _details: None)

    def _run(self, awaitable: Awaitable[object], seconds: float) -> object:
        loop = self._runner.get_loop()
        earlier_tasks = asyncio.all_tasks(loop)
        try:
            result, error = loop.run_until_complete(_await_with_timeout(awaitable, seconds))
            if error is not None:
                raise error
        except BaseException:  # Any failure may leave calls running. It is raised again.
            self._cancel(loop, asyncio.all_tasks(loop) - earlier_tasks)
            self._wait_for_threads(loop)
            raise
        return result

    def _cancel(self, loop: asyncio.AbstractEventLoop, tasks: set[asyncio.Task[object]]) -> None:
        """Keep calls, such as the others of a failed `gather`, from going on in a later attempt."""
        if tasks:
            self.has_cancelled_leftovers = True
            for task in tasks:
                task.cancel()
            loop.run_until_complete(asyncio.wait(tasks))

    def _wait_for_threads(self, loop: asyncio.AbstractEventLoop) -> None:
        """Wait for calls in `asyncio.to_thread`. If they hang, this thread becomes overdue."""
        self._executor.shutdown(cancel_futures=True)
        self._executor = ThreadPoolExecutor()
        loop.set_default_executor(self._executor)

    def _create_loop(self) -> asyncio.AbstractEventLoop:
        loop = asyncio.new_event_loop()
        loop.set_default_executor(self._executor)
        weakref.finalize(self, loop.close).atexit = False
        return loop


async def await_in_time(awaitable: Awaitable[T], seconds: float, spent_seconds: float = 0.0) -> T:
    """Return a result, or cancel its coroutine after `seconds` in all and raise `TaskTimeout`."""
    result, error = await _await_with_timeout(awaitable, seconds, spent_seconds)
    if error is not None:
        raise error
    return cast(T, result)


async def _await_with_timeout(
    awaitable: Awaitable[object], seconds: float, spent_seconds: float = 0.0
) -> tuple[object, BaseException | None]:
    """Return a result or an exception. asyncio itself cannot pass on every exception."""
    async with asyncio.timeout(seconds - spent_seconds) as timeout:
        try:
            return await awaitable, None
        except asyncio.CancelledError as cancellation:
            if not timeout.expired():
                return None, cancellation
            return None, TaskTimeout(seconds).with_traceback(cancellation.__traceback__)
        except BaseException as error:  # `SystemExit` would break the loop; `_run` raises it.
            return None, error


def _is_loop_running() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
