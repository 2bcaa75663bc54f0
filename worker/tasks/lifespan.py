"""Enters and leaves the `lifespan` of an `AsyncTaskHandler` class."""

import asyncio
from contextlib import AsyncExitStack
from contextvars import Context
from typing import Any, NamedTuple

from worker.definition.async_task_handler import AsyncTaskHandler, create_lifespan
from worker.dispatch import ProjectCodeGuard
from worker.processing.failure_texts import (
    masked_error_class_and_message,
    traceback_without_messages,
)
from worker.runtime.exceptions import LifespanFailed
from worker.runtime.logs.logger import log
from worker.settings import TeamSettings
from worker.tasks.timeouts import await_in_time

_Entered = asyncio.Future[Exception | None]  # It has the error, if entering has failed.


class _Holder(NamedTuple):
    task: asyncio.Task[Exception | None]
    entered: _Entered


class Lifespan:
    """Holds the `lifespan` of a class open, in an asyncio task of its own.

    Task groups and anyio's scopes must be left by the task that has entered them. And the timeout
    of the first attempt must not cancel what all attempts wait for.

    Args:
        handler: The handler class.
        settings: The project's own settings.
        context: The lifespan runs in a copy of it.
    """

    def __init__(
        self, handler: type[AsyncTaskHandler[Any]], settings: TeamSettings, context: Context
    ) -> None:
        self._handler = handler
        self._settings = settings
        self._context = context
        self._guard = ProjectCodeGuard()
        self._should_leave = asyncio.Event()
        self._holder: _Holder | None = None

    async def enter(self) -> None:
        """Wait until it is entered. Begin that unless it is under way or done.

        Raises:
            LifespanFailed: Entering has failed. The next call tries again.
        """
        if self._holder is None or self._holder.task.done():
            entered = _Entered()
            task = self._context.copy().run(asyncio.create_task, self._hold(entered))
            self._holder = _Holder(task, entered)
        error = await asyncio.shield(self._holder.entered)
        if error is not None:
            reason = masked_error_class_and_message(error)
            raise LifespanFailed(f"{self._handler.__qualname__}.lifespan: {reason}") from error

    async def leave(self) -> Exception | None:
        """Leave it for good. Return the error with which it has ended, which is also logged."""
        self._should_leave.set()
        if self._holder is None:
            return None
        task, entered = self._holder
        if not entered.done():
            task.cancel()
        await asyncio.wait([task])
        return None if task.cancelled() else task.result()

    async def _hold(self, entered: _Entered) -> Exception | None:
        seconds = self._handler.timeout.total_seconds()
        try:
            with self._guard:
                async with AsyncExitStack() as stack:
                    manager = create_lifespan(self._handler, self._settings)
                    await await_in_time(stack.enter_async_context(manager), seconds)
                    entered.set_result(None)
                    await self._should_leave.wait()
        except Exception as error:  # The project's code can raise anything.
            if not entered.done():
                entered.set_result(error)
                return None
            log.error(
                "the lifespan of a task handler has ended with an error",
                handler=self._handler.__qualname__,
                error=type(error).__name__,
                traceback=traceback_without_messages(error),
            )
            return error
        return None
