"""Warns of async clients that threads may share, and explains the errors that this causes.

Each thread has an event loop of its own, and a client's connections belong to one loop. So a shared
client fails now and then, often after the other system has done the work.
"""

import inspect
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from typing import Any

from domain.introspection.annotations import qualified_class_name
from domain.plain_errors import cause_of_error, plain_error
from worker.definition.advice import Advice
from worker.runtime.logs.logger import log

_WRONG_LOOP_MESSAGES = (
    "attached to a different loop",
    "bound to a different event loop",
    "Event loop is closed",
    "Timeout context manager should be used inside a task",  # aiohttp's words for it
)
_MAX_EXAMINED_ERRORS = 100
_REMEDY = (
    "Derive the class from `AsyncTaskHandler`, whose tasks share one loop. Or create one for"
    " each thread, in the handler class:"
    " `@cached_property def client(self): return AsyncClient(...)`."
)


def is_coroutine_method(method: Callable[..., object]) -> bool:
    """Tell whether a method is `async`, also beneath a decorator."""
    return any(map(inspect.iscoroutinefunction, (method, inspect.unwrap(method))))


def shared_client_advice(handler: type[Any]) -> Advice:
    """Return the warning for a class that runs coroutines in several threads."""
    problem = (
        f"The coroutines of {handler.__qualname__} run on an event loop for each thread. If they"
        " share an async client, such as an async engine of SQLAlchemy, writes can be lost, and"
        " calls can fail after they have taken effect."
    )
    return Advice("shared-client", problem, f"{_REMEDY} Only the first ends this warning.")


@contextmanager
def explaining_shared_clients(handler: type[Any]) -> Iterator[None]:
    """Add the remedy to asyncio's error about another loop, and log it once for the class."""
    try:
        yield
    except Exception as error:
        cause = find_wrong_loop_error(error)
        if cause is None:
            raise
        explanation = f"An async client was used on another event loop. {_REMEDY}"
        _warn_once(qualified_class_name(handler), explanation)
        if cause is not error:
            raise
        raise RuntimeError(f"{explanation} The error was: {error}") from error


def find_wrong_loop_error(error: BaseException) -> BaseException | None:
    """Return asyncio's error about another loop among an error, its causes and its members."""
    pending = [error]
    for _ in range(_MAX_EXAMINED_ERRORS):
        if not pending:
            break
        current = pending.pop()
        if type(current) is RuntimeError:
            message = str(plain_error(current))
            if any(each in message for each in _WRONG_LOOP_MESSAGES):
                return current
        if type(current) is ExceptionGroup:
            pending += current.exceptions
        if (cause := cause_of_error(current)) is not None:
            pending.append(cause)
    return None


@cache
def _warn_once(handler_name: str, explanation: str) -> None:
    log.warning(explanation, handler=handler_name)
