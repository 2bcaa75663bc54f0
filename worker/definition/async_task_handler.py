"""A task handler whose methods are coroutines on the one event loop of its process."""

from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, nullcontext
from typing import Any

from domain.follow_ups import FollowUp, follow_ups_from_result
from domain.introspection.annotations import signature
from domain.messages import Task
from worker.definition.retry_later import raise_if_unanimous
from worker.definition.task_handler import BaseTaskHandler, SettingsT, method_for
from worker.settings import TeamSettings


class AsyncTaskHandler(BaseTaskHandler[SettingsT]):
    """The base class of the task handlers whose methods are coroutines.

    All such classes of a process run on one event loop, so they can share an async engine or client
    with each other and with an application's code. List them in `TASK_HANDLERS`. The methods under
    `@handles` and `@on_give_up` must be `async def`. Attributes, results, exceptions and the
    context of each attempt are those of a `TaskHandler`.

    `concurrency` is the number of *places* of the class in each process. A place has an instance of
    its own, and runs one attempt at a time. So two attempts share no connection on `self`. Keep
    a pool in a module, or create it in `lifespan`. New attempts begin while results are being
    stored, so a crash can repeat twice `concurrency` attempts.

    **Never block the loop.** Put blocking calls under `asyncio.to_thread`, also `self.queries(…)`
    and `self.database.read(…)`. After a second, the log names the task and the line that blocks,
    and the process claims no further coroutine until the loop goes on. If one call blocks for 20
    seconds, the process exits with 70. That counts as a crash of its task, and all other attempts
    run again with no failure counted. But if the call belongs to no running attempt, or holds the
    GIL, all attempts on the loop count a crash.

    Many short blocking calls in a row do harm too. Attempts whose `timeout` passes meanwhile fail,
    even if another task has blocked. If the loop is still blocked 25 seconds after such a timeout,
    the process exits, and the task that runs then counts a crash.

    **Timeouts.** An attempt that exceeds `timeout` is cancelled, and fails with `TaskTimeout`. It
    keeps its place while it resists, or while a cancelled call in `asyncio.to_thread` still runs.
    Two seconds after its timeout it is *overdue*, with the same results as an overdue thread. A
    call in another pool of threads, such as anyio's, keeps no place, so it may still use `self`
    during the next attempt.

    **What an attempt has started and not awaited goes on,** since it may belong to a shared client.
    That includes the other calls of a failed `asyncio.gather`, so prefer `asyncio.TaskGroup`. If
    all failed calls of a group have raised `RetryLater`, the longest time counts. If all have
    raised a `DomainError`, the first counts. Cancelling an attempt does not end a program that it
    has started, so kill that yourself.

    Args:
        settings: The project's own settings.
        queries: Creates the query handler for the name or the view class of an aggregate.

    Example:
        ```python
        class Webhooks(AsyncTaskHandler):
            concurrency = 500

            @handles(Deliver)
            async def deliver(self, task: Deliver) -> Delivered:
                async with Session.begin() as session:  # the application's
                    await deliver_webhook(session, task.webhook_id)
                return Delivered(webhook_id=task.webhook_id)
        ```
    """

    @classmethod
    def lifespan(cls, *_args: Any, **_kwargs: Any) -> AbstractAsyncContextManager[object]:
        """Open and close the pools and clients that all attempts share. Override this method.

        Your method takes either nothing or the project's settings. Its context manager is entered
        before the first attempt of the class in a process, and is left at an orderly stop, by the
        same asyncio task. A subclass enters it for itself. Attempts do not see the context
        variables that it sets.

        If entering fails or exceeds `timeout`, the waiting attempts fail, and the next one tries
        again. If it ends by itself, as through a task group, it is entered again, and the instances
        are kept. A stop first waits for the running attempts, and cancels them at the end of
        `DRAIN_TIMEOUT`. Leaving has the rest of that time, and at least half a second.

        Returns:
            An async context manager. Its value is not used.

        Example:
            ```python
            @classmethod
            @asynccontextmanager
            async def lifespan(cls, settings: ShopSettings) -> AsyncIterator[None]:
                async with aiohttp.ClientSession(settings.payments_url) as cls.provider:
                    yield
            ```
        """
        return nullcontext()

    async def handle(self, task: Task) -> list[FollowUp]:
        """Await the method for a task, without `lifespan` and without `timeout`.

        Override this coroutine in a base class to put code around each attempt, and return the
        result of `await super().handle(task)`. The task process calls it within `lifespan` and
        `timeout`. It also gets the tasks that have no sender, so a header may be missing in
        `context`. It does not surround a method under `@on_give_up`.

        Args:
            task: An instance of a class that a method names in `@handles`.

        Returns:
            The follow-ups that the method has returned.

        Raises:
            TypeError: No method handles the task, or it has returned something else than commands.
        """
        return await _follow_ups_of_call(self, method_for(self, task), task)


def create_lifespan(
    handler: type[AsyncTaskHandler[Any]], settings: TeamSettings
) -> AbstractAsyncContextManager[object]:
    """Call the `lifespan` of a class, with the settings if it takes them."""
    if signature(handler.lifespan).parameters:
        return handler.lifespan(settings)
    return handler.lifespan()


async def await_give_up_method(
    handler: AsyncTaskHandler[Any], task: Task, reason: str
) -> list[FollowUp]:
    """Await the method under `@on_give_up` for a task, as `handle` awaits that under `@handles`."""
    return await _follow_ups_of_call(handler, handler._give_up_methods[type(task)], task, reason)


async def _follow_ups_of_call(
    handler: AsyncTaskHandler[Any], method: Callable[..., Any], *arguments: object
) -> list[FollowUp]:
    try:
        result = await method(handler, *arguments)
    except ExceptionGroup as group:  # `asyncio.TaskGroup` wraps `RetryLater` and refusals.
        raise_if_unanimous(group)
        raise
    return follow_ups_from_result(result, source=method.__qualname__)
