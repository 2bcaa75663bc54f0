"""The one event loop on which all `AsyncTaskHandler` classes of a process run."""

import asyncio
from collections import deque
from collections.abc import Callable, Coroutine
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import Context, ContextVar
from dataclasses import dataclass, field
from functools import partial
from math import inf
from threading import Thread
from time import monotonic
from types import FrameType
from typing import Any, TypeVar

from persistence.waiting.tasks.claims import ClaimedTask
from worker.runtime.logs.logger import log
from worker.tasks.stacks import frames_of_thread

BEAT_SECONDS = 0.1
BLOCKED_AFTER_SECONDS = 1.0
# The threads of `asyncio.to_thread` also resolve host names, so calls that hang must not use all.
SPARE_THREADS = 1000

T = TypeVar("T")


@dataclass(eq=False)
class Job:
    """An attempt on the loop, with all asyncio tasks and callbacks that it starts.

    Attributes:
        task: The task of the attempt.
        calls: Its calls in `asyncio.to_thread` that have not ended.
        has_ended: Whether the attempt has its result. What it has started may go on.
    """

    task: ClaimedTask
    calls: set[ThreadCall[Any]] = field(default_factory=set)
    has_ended: bool = False


_present_job = ContextVar[Job | None]("present_job", default=None)


class SharedLoop:
    """An event loop that runs in a thread of its own until the process ends.

    Args:
        place_count: The number of attempts that can run on it at a time.

    Attributes:
        beat_due_at: The monotonic time at which a timer is due that shows that the loop runs.
    """

    def __init__(self, place_count: int) -> None:
        self._loop = asyncio.new_event_loop()
        self._loop.set_default_executor(_Executor(place_count + SPARE_THREADS, "to_thread"))
        self._job_by_task: dict[asyncio.Task[Any], Job] = {}
        self._callbacks = deque[Callable[[], None]]()
        self._is_woken = False
        self.beat_due_at = monotonic()
        self._resumed_at = -inf
        self._thread = Thread(target=self._run_forever, name="loop", daemon=True)
        self._thread.start()

    # For other threads

    @property
    def is_blocked(self) -> bool:
        return monotonic() - self.beat_due_at >= BLOCKED_AFTER_SECONDS

    @property
    def running_task(self) -> asyncio.Task[Any] | None:
        return asyncio.current_task(self._loop)

    @property
    def last_blocked_at(self) -> float:
        """The latest monotonic time at which it was blocked."""
        return monotonic() if self.is_blocked else self._resumed_at

    def call_soon(self, callback: Callable[[], None]) -> None:
        """Have a function called on the loop."""
        self._callbacks.append(callback)
        if not self._is_woken:  # Waking it releases the GIL, which costs a switch of threads.
            self._is_woken = True
            self._loop.call_soon_threadsafe(self._schedule_callbacks)

    def submit(self, coroutine: Coroutine[Any, Any, T]) -> Future[T]:
        """Run a coroutine on the loop, in a copy of the caller's context."""
        return asyncio.run_coroutine_threadsafe(coroutine, self._loop)

    def frames(self) -> list[FrameType]:
        """Return the stack of the loop's thread."""
        return frames_of_thread(self._thread)

    def find_running_job(self, frames: list[FrameType]) -> Job | None:
        """Return the job to which the code belongs that a blocked loop runs in these frames."""
        for frame in frames:
            # asyncio has no public way to the context of a running callback.
            if frame.f_code is asyncio.Handle._run.__code__:
                context: Context = frame.f_locals["self"]._context
                return context.get(_present_job)
        task = self.running_task  # It is another kind of loop, such as uvloop's.
        return self._job_by_task.get(task) if task else None

    # On the loop

    def start(
        self, job: Job, coroutine: Coroutine[Any, Any, T], context: Context
    ) -> asyncio.Task[T]:
        """Run the coroutine of a job in a copy of a context."""
        own_context = context.copy()
        own_context.run(_present_job.set, job)
        task = own_context.run(self._loop.create_task, coroutine)
        self._job_by_task[task] = job
        task.add_done_callback(self._job_by_task.pop)
        return task

    async def cancel_jobs(self, seconds: float) -> None:
        """Cancel all jobs, and wait at most so long until they have ended."""
        await asyncio.sleep(0)  # Those begin that `call_soon` has been asked for.
        tasks = list(self._job_by_task)
        for task in tasks:
            task.cancel()
        if tasks:
            await asyncio.wait(tasks, timeout=seconds)

    def _run_forever(self) -> None:
        self._loop.call_soon(self._beat)
        while True:  # The project's code may also call `stop`.
            try:
                self._loop.run_forever()
            except BaseException as error:  # asyncio lets `SystemExit` of any task through.
                log.warning("the event loop of tasks goes on", error=type(error).__name__)

    def _beat(self) -> None:
        if self.is_blocked:
            self._resumed_at = monotonic()
        self.beat_due_at = monotonic() + BEAT_SECONDS
        self._loop.call_later(BEAT_SECONDS, self._beat)

    def _schedule_callbacks(self) -> None:
        self._is_woken = False
        while self._callbacks:
            self._loop.call_soon(self._callbacks.popleft())


class _Executor(ThreadPoolExecutor):
    """Runs the calls of `asyncio.to_thread`, and tells each job of its own."""

    def submit(self, function: Callable[..., T], /, *args: Any, **kwargs: Any) -> Future[T]:
        call = ThreadCall[T]()
        super().submit(call.run, partial(function, *args, **kwargs))
        if job := _present_job.get():
            job.calls.add(call)
            call.add_done_callback(lambda _: job.calls.discard(call))
        return call


class ThreadCall(Future[T]):
    """A call in a thread.

    Attributes:
        is_abandoned: It was to be cancelled, so nobody waits for it. If it had begun, it goes on.
    """

    is_abandoned = False

    def run(self, function: Callable[[], T]) -> None:
        if not self.set_running_or_notify_cancel():
            return
        try:
            result = function()
        except BaseException as error:  # It is raised where the call is awaited.
            self.set_exception(error)
        else:
            self.set_result(result)

    def cancel(self) -> bool:
        self.is_abandoned = True
        return super().cancel()
