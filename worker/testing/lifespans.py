"""The event loop and the lifespans of `AsyncTaskHandler` classes in tests."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Iterator
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager
from contextvars import ContextVar
from functools import cache
from typing import Any

from domain.plain_errors import cause_of_error, plain_error
from worker.definition.async_task_handler import AsyncTaskHandler
from worker.settings import TeamSettings
from worker.tasks.attempt import isolated_context
from worker.tasks.lifespan import Lifespan
from worker.tasks.shared_loop import SharedLoop

_WRONG_LOOP_MESSAGES = (
    "attached to a different loop",
    "bound to a different event loop",
    "Event loop is closed",
    "Timeout context manager should be used inside a task",  # aiohttp's words for it
)
_MAX_EXAMINED_ERRORS = 100

_ClassAndLoop = tuple[type[AsyncTaskHandler[Any]], asyncio.AbstractEventLoop]

_lifespans: dict[_ClassAndLoop, Lifespan] = {}
_leaving: dict[_ClassAndLoop, Lifespan] = {}
_user_counts = Counter[Lifespan]()
_kept_uses = ContextVar[list[AsyncExitStack] | None]("kept_uses", default=None)


@cache
def loop_of_tests() -> SharedLoop:
    """Return one loop for all tests of the process, because a module's pool is bound to one."""
    return SharedLoop(place_count=1)


def is_about_another_loop(error: BaseException) -> bool:
    """Tell whether an error, a cause or a member is asyncio's error about another loop."""
    pending = [error]
    for _ in range(_MAX_EXAMINED_ERRORS):
        if not pending:
            break
        current = pending.pop()
        if type(current) is RuntimeError:
            message = str(plain_error(current))
            if any(each in message for each in _WRONG_LOOP_MESSAGES):
                return True
        if type(current) is ExceptionGroup:
            pending += current.exceptions
        if (cause := cause_of_error(current)) is not None:
            pending.append(cause)
    return False


@asynccontextmanager
async def within_lifespan(
    handler: type[AsyncTaskHandler[Any]], settings: TeamSettings
) -> AsyncIterator[None]:
    """Run an attempt in the lifespan of its class. Attempts that overlap share one."""
    async with AsyncExitStack() as use:
        await use.enter_async_context(_using_lifespan(handler, settings))
        kept_uses = _kept_uses.get()
        if kept_uses is not None:
            kept_uses.append(use.pop_all())
        yield


@contextmanager
def keeping_lifespans() -> Iterator[None]:
    """Leave lifespans only at the end of a block, because entering them again may be slow."""
    kept_uses: list[AsyncExitStack] = []
    token = _kept_uses.set(kept_uses)
    try:
        yield
    finally:
        _kept_uses.reset(token)
        if kept_uses:
            loop_of_tests().submit(_end_all(kept_uses)).result()


async def _end_all(uses: list[AsyncExitStack]) -> None:
    async with AsyncExitStack() as all_uses:
        for use in uses:
            all_uses.push_async_exit(use)


@asynccontextmanager
async def _using_lifespan(
    handler: type[AsyncTaskHandler[Any]], settings: TeamSettings
) -> AsyncIterator[None]:
    key = handler, asyncio.get_running_loop()
    if key in _leaving:  # The old lifespan would close the clients of the new one.
        await _leaving[key].leave()
    lifespan = _lifespans.setdefault(key, Lifespan(handler, settings, isolated_context()))
    _user_counts[lifespan] += 1
    try:
        await lifespan.enter()
        yield
    finally:
        _user_counts[lifespan] -= 1
        if not _user_counts[lifespan]:
            del _lifespans[key], _user_counts[lifespan]
            await _leave(key, lifespan)


async def _leave(key: _ClassAndLoop, lifespan: Lifespan) -> None:
    _leaving[key] = lifespan
    try:
        error = await lifespan.leave()
    finally:
        del _leaving[key]
    if error:
        raise error
