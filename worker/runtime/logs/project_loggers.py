"""The classes of a project's structlog loggers, whose lines go to the worker's log.

The last line of this module renames it, so that structlog does not take it for the caller.
"""

import logging
import sys
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import structlog
from structlog import BoundLoggerBase, ReturnLogger, stdlib

from persistence.config.masking import mask_secrets

_LEVEL_BY_NAME = logging.getLevelNamesMapping()
_METHOD_BY_ALIAS = {"exception": "error", "fatal": "critical", "warn": "warning"}


class NamedLogger(ReturnLogger):
    """Keeps the name that `get_logger` was given, or else its caller's."""

    def __init__(self, name: object = None, *_others: object) -> None:
        frame = sys._getframe()
        while frame.f_back and frame.f_globals.get("__name__", "").startswith("structlog"):
            frame = frame.f_back
        self.name = str(name or frame.f_globals.get("__name__"))

    def msg(self, *lines: object, **fields: object) -> None:
        """Write a line that a project has rendered, after its `configure` in `ON_START`."""
        line = lines[0] if lines else fields  # Without a renderer, there are only fields.
        with suppress(OSError, ValueError):  # A closed stream must not fail the caller.
            text = line.decode(errors="replace") if isinstance(line, bytes) else str(line)
            sys.stderr.write(f"{mask_secrets(text)}\n")

    debug = info = warning = error = critical = exception = msg

    def __getattr__(self, name: str) -> Any:
        """Offer the rest of a logger of `logging`, which `stdlib.BoundLogger` expects."""
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(logging.getLogger(self.name), name)


class _FilteringLogger(stdlib.BoundLogger):
    """Has the methods of `stdlib.BoundLogger`, and gives the lines of a filtering bound logger."""

    _lowest_level: int

    def get_effective_level(self) -> int:
        return self._lowest_level

    def is_enabled_for(self, level: int) -> bool:
        return level >= self._lowest_level

    def log(self, level: int, event: str | None = None, *arguments: Any, **fields: Any) -> Any:
        if not self.is_enabled_for(level):
            return None
        return super().log(level, event, *arguments, **fields)

    def _proxy_to_logger(  # type: ignore[override]  # A field may be called `method_name`.
        self, method_name: str, /, event: str | None = None, *arguments: Any, **fields: Any
    ) -> Any:
        method_name = _METHOD_BY_ALIAS.get(method_name, method_name)
        if method_name.upper() not in _LEVEL_BY_NAME:
            method_name = "info"
        if not self.is_enabled_for(_LEVEL_BY_NAME[method_name.upper()]):
            return None
        return super()._proxy_to_logger(method_name, _interpolate(event, arguments), **fields)

    getEffectiveLevel = get_effective_level  # noqa: N815 - as in `logging`
    isEnabledFor = is_enabled_for  # noqa: N815 - as in `logging`
    msg = stdlib.BoundLogger.info
    amsg = stdlib.BoundLogger.ainfo
    awarn = stdlib.BoundLogger.awarning


def _interpolate(event: str | None, arguments: tuple[Any, ...]) -> str | None:
    if event is None or not arguments:
        return event
    first, *others = arguments
    is_by_name = not others and isinstance(first, Mapping) and first
    return event % (first if is_by_name else arguments)


def choose_wrapper_class(configured: type[Any], level_name: str) -> type[Any]:
    """Return a class of loggers that filters by a level, and keeps what the project's class adds.

    Args:
        configured: The `wrapper_class` that structlog has now.
        level_name: The setting `LOG_LEVEL`.
    """
    is_own = not _is_of_structlog(configured) and issubclass(configured, BoundLoggerBase)
    if not (is_own or configured is stdlib.BoundLogger):
        return structlog.make_filtering_bound_logger(level_name)
    # The project's own methods come first, then ours, and then those that structlog gives it.
    own_classes = [configured] if is_own else []
    stock_classes = [stdlib.BoundLogger, *filter(_is_of_structlog, configured.__mro__)]
    bases = (*own_classes, _FilteringLogger, *dict.fromkeys(stock_classes))
    attributes = {
        "__module__": _FilteringLogger.__module__,
        "_lowest_level": _LEVEL_BY_NAME[level_name.upper()],
    }
    return type(configured.__name__, bases, attributes)


def _is_of_structlog(logger_class: type[Any]) -> bool:
    return logger_class.__module__.partition(".")[0] == "structlog"


# To find the caller, as for `CallsiteParameterAdder`, structlog skips the modules with this prefix.
__name__ = f"structlog.{__name__}"
