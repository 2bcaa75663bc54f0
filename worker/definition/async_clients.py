"""Finds async clients that threads share, and explains the errors that this causes.

Each thread has an event loop of its own, and a client's connections belong to one loop. So a shared
client fails now and then, often after the other system has done the work.
"""

import inspect
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import cache
from types import ModuleType
from typing import Any

from domain.introspection.annotations import qualified_class_name
from domain.plain_errors import cause_of_error, plain_error
from worker.definition.advice import Advice
from worker.runtime.logger import log

_WRONG_LOOP_MESSAGES = (
    "attached to a different loop",
    "bound to a different event loop",
    "Event loop is closed",
    "Timeout context manager should be used inside a task",  # aiohttp's words for it
)
_MAX_EXAMINED_ERRORS = 100
# These have `__aenter__`, but belong to no loop.
_HARMLESS_MODULES = ("contextlib", "unittest.mock")
_MAX_DEPTH = 2  # as in `clients.payments.http`


def is_coroutine_method(method: Callable[..., object]) -> bool:
    """Tell whether a method is `async`, also beneath a decorator."""
    return any(map(inspect.iscoroutinefunction, (method, inspect.unwrap(method))))


def describe_shared_clients(handler: type[Any], base: type[Any]) -> list[Advice]:
    """Return a warning for each async client in a class's attributes or modules."""
    found: dict[int, tuple[str, object]] = {}
    for cls in handler.__mro__:
        if cls in base.__mro__:
            continue
        package = cls.__module__.partition(".")[0]
        module_names = getattr(sys.modules.get(cls.__module__), "__dict__", {})
        for prefix, names in (qualified_class_name(cls), vars(cls)), (cls.__module__, module_names):
            for place, client in _find_clients(prefix, names, package, _MAX_DEPTH):
                found.setdefault(id(client), (place, client))
    return [
        Advice(
            f"The threads of {qualified_class_name(handler)} share an async object. {place} belongs"
            " to one event loop, but each thread has its own, so calls fail and are made twice.",
            _remedy(type(client).__name__),
        )
        for place, client in found.values()
    ]


def _remedy(class_name: str) -> str:
    return (
        "Create one for each thread, in the handler class:"
        f" `@cached_property def client(self): return {class_name}(...)`."
    )


def _find_clients(
    prefix: str, names: Mapping[str, object], package: str, depth: int
) -> Iterator[tuple[str, object]]:
    """Yield the clients among some names, also those in the project's own modules and objects."""
    # Only types are examined, because a lazy object runs code when it is touched.
    for name, value in list(names.items()):
        if _is_async_client(type(value)):
            yield f"{prefix}.{name}", value
        elif depth and _home_of(value).partition(".")[0] == package:
            with suppress(AttributeError):  # It has slots.
                inner_names = object.__getattribute__(value, "__dict__")
                yield from _find_clients(f"{prefix}.{name}", inner_names, package, depth - 1)


def _home_of(value: Any) -> str:
    return str(value.__name__ if type(value) is ModuleType else type(value).__module__)


def _is_async_client(cls: type[Any]) -> bool:
    if cls.__module__ in _HARMLESS_MODULES:
        return False
    members = {name: member for base in cls.__mro__[::-1] for name, member in vars(base).items()}
    closers = (members.get(name) for name in ("aclose", "close", "dispose"))
    return "__aenter__" in members or any(map(inspect.iscoroutinefunction, closers))


@contextmanager
def explaining_shared_clients(handler: type[Any]) -> Iterator[None]:
    """Add the remedy to asyncio's error about another loop, and log it once for the class."""
    try:
        yield
    except Exception as error:
        cause = _find_wrong_loop_error(error)
        if cause is None:
            raise
        explanation = f"An async client was used on another event loop. {_remedy('AsyncClient')}"
        _warn_once(qualified_class_name(handler), explanation)
        if cause is not error:
            raise
        raise RuntimeError(f"{explanation} The error was: {error}") from error


def _find_wrong_loop_error(error: BaseException) -> BaseException | None:
    """Search an error, its causes and the members of its groups."""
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
