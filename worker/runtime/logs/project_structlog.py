"""Fills in what a project has left at structlog's defaults: the processors, level and stream.

All that the project has chosen stays. The last line of this module renames it, so that structlog
does not take it for the caller.
"""

import logging
import sys
from functools import cache, partial
from itertools import pairwise
from traceback import walk_stack, walk_tb
from types import FrameType
from typing import Any, Protocol

import structlog
from structlog import BoundLoggerBase, DropEvent, make_filtering_bound_logger

# structlog has no public way to name its defaults, or to set one without counting as configured.
from structlog._config import _BUILTIN_DEFAULT_LOGGER_FACTORY, _BUILTIN_DEFAULT_PROCESSORS, _CONFIG
from structlog.contextvars import merge_contextvars
from structlog.typing import EventDict, Processor

from worker.runtime.logs import standard_logging

_LEVEL_BY_METHOD = {
    **{name.lower(): level for name, level in logging.getLevelNamesMapping().items()},
    "exception": logging.ERROR,
    "msg": logging.INFO,
}
_CLASSES_WITH_A_LEVEL = tuple(map(make_filtering_bound_logger, range(10, 60, 10)))
_CLASS_WITHOUT_A_LEVEL: Any = make_filtering_bound_logger(logging.NOTSET)
_LOGGERS_OF_TEXT = (logging.Logger, structlog.PrintLogger, structlog.WriteLogger)


class Writer(Protocol):
    """Writes the lines of the worker's log. Its `level` is the setting `LOG_LEVEL`."""

    level: int

    def render(self, level_name: str, event: EventDict) -> str: ...
    def write(self, level_name: str, event: EventDict) -> None: ...
    def write_rendered(self, line: str) -> None: ...


# Loggers look it up for each line, because some are bound before the settings are read.
_writer: Writer


def fill_defaults(writer: Writer) -> None:
    """Send to the writer what the project sends nowhere else. Call it again after project code."""
    global _writer  # noqa: PLW0603 - structlog's configuration is global, too
    _writer = writer
    configured, was_configured = structlog.get_config(), structlog.is_configured()
    structlog.configure(
        processors=_fill_processors(configured["processors"]),
        wrapper_class=_fill_wrapper_class(configured["wrapper_class"]),
    )
    if configured["logger_factory"] is _BUILTIN_DEFAULT_LOGGER_FACTORY:
        structlog.configure(logger_factory=_LogStream)
    _CONFIG.is_configured = was_configured  # for a `configure_once` that is still to come


def may_mask() -> bool:
    """Tell whether the project has processors or a logger factory, either of which may mask."""
    configured = structlog.get_config()
    has_processors = tuple(configured["processors"]) != _DEFAULT_STEPS
    return has_processors or configured["logger_factory"] is not _LogStream


def is_passing_on_a_line() -> bool:
    """Tell whether structlog has called the running code. A log record does not show it."""
    passing_on = BoundLoggerBase._proxy_to_logger.__code__
    return any(frame.f_code is passing_on for frame, _ in walk_stack(sys._getframe()))


# The processors


def _fill_processors(configured: Any) -> list[Processor]:
    # Loggers that are already bound hold this very list, so it is changed in place.
    processors: list[Processor] = configured if isinstance(configured, list) else list(configured)
    if processors in (_BUILTIN_DEFAULT_PROCESSORS, [_follow_configuration]):
        processors[:] = [_follow_configuration]
        _default_processors[:] = _DEFAULT_STEPS
        return _default_processors
    processors[:] = [_add_context, *(each for each in processors if each is not _add_context)]
    return processors


def _add_context(logger: Any, method_name: str, event: EventDict) -> EventDict:
    """Add the command and the bound variables. It comes first, so that a mask sees them."""
    if isinstance(logger, logging.Logger):
        standard_logging.register_logger_of_structlog(logger.name, _writer.level)
    event = merge_contextvars(logger, method_name, event)
    return standard_logging.running_command_fields() | dict(event)


def _render(logger: Any, method_name: str, event: EventDict) -> EventDict | str:
    """Give a line our format for a logger of the project's choice. Ours takes the fields."""
    return event if isinstance(logger, _LogStream) else _writer.render(method_name, event)


def _follow_configuration(logger: Any, method_name: str, event: EventDict) -> str:
    """Pass on the line of a logger that was bound before we filled in the defaults."""
    if _follow_configuration in structlog.get_config()["processors"]:  # The project put it back.
        return _writer.render(method_name, event)
    current = structlog.get_logger(_calling_module())
    fields = dict(event)
    getattr(current, method_name)(fields.pop("event", None), **fields)
    raise DropEvent


_DEFAULT_STEPS: tuple[Processor, ...] = (
    _add_context,
    structlog.stdlib.PositionalArgumentsFormatter(),
    structlog.processors.add_log_level,
    structlog.processors.StackInfoRenderer(),
    structlog.processors.TimeStamper(fmt="iso", utc=True),
    _render,
)
_default_processors: list[Processor] = []  # A project may insert its own.


# The level


class _Guard(BoundLoggerBase):
    """Applies `LOG_LEVEL` unless the project has a level, and lets no line fail its caller."""

    def _proxy_to_logger(self, method_name: str, /, *arguments: Any, **fields: Any) -> Any:  # type: ignore[override]
        level = _LEVEL_BY_METHOD.get(method_name, logging.INFO)
        if level < _writer.level and not self._has_level():
            return None
        try:
            return super()._proxy_to_logger(method_name, *arguments, **fields)
        except Exception as error:
            _writer.write("error", _describe_failure(self._logger, error))
            return None

    def _process_event(self, method_name: str, event: Any, event_kw: dict[str, Any]) -> Any:
        """Run the processors, and then our renderer if the logger needs one that they lack."""
        arguments, fields = super()._process_event(method_name, event, event_kw)
        is_rendered = arguments or ("msg" in fields and "event" not in fields)  # for `logging`
        if is_rendered or not isinstance(self._logger, _LOGGERS_OF_TEXT):
            return arguments, fields
        return (_writer.render(method_name, dict(fields)),), {}

    def _has_level(self) -> bool:
        return isinstance(self, _CLASSES_WITH_A_LEVEL) or isinstance(self._logger, logging.Logger)


class _DefaultLogger(_Guard, _CLASS_WITHOUT_A_LEVEL):  # type: ignore[misc]
    """The class of a project's loggers, unless it has chosen another one."""

    def get_effective_level(self) -> int:
        is_standard = isinstance(self._logger, logging.Logger)
        return int(self._logger.getEffectiveLevel()) if is_standard else _writer.level

    def is_enabled_for(self, level: int) -> bool:
        return level >= self.get_effective_level()

    def _proxy_to_logger(self, method_name: str, /, event: Any = None, **fields: Any) -> Any:  # type: ignore[override]
        if not self._is_outdated():
            return super()._proxy_to_logger(method_name, event, **fields)
        current = structlog.get_logger(self._logger.name)
        return getattr(current, method_name)(event, **{**self._context, **fields})

    def _is_outdated(self) -> bool:
        """Tell whether this logger has only our defaults, which the project has replaced since."""
        if self._processors is not _default_processors or not isinstance(self._logger, _LogStream):
            return False
        configured = structlog.get_config()
        return (
            configured["processors"] is not _default_processors
            or configured["wrapper_class"] is not _DefaultLogger
            or configured["logger_factory"] is not _LogStream
        )


@cache
def _fill_wrapper_class(configured: Any) -> Any:
    if configured is _CLASS_WITHOUT_A_LEVEL:
        return _DefaultLogger
    if issubclass(configured, _Guard) or not issubclass(configured, BoundLoggerBase):
        return configured
    return type(configured.__name__, (_Guard, configured), {})


def _describe_failure(logger: Any, error: Exception) -> EventDict:
    """Return a line without the fields and the error's text, which may still be unmasked."""
    functions = (frame.f_code.co_qualname for frame, _ in walk_tb(error.__traceback__))
    running_processors = BoundLoggerBase._process_event.__qualname__
    called = (callee for name, callee in pairwise(functions) if name == running_processors)
    caller = _calling_frame()
    return {
        "event": "a log processor has failed, so this line is withheld",
        "logger": getattr(logger, "name", None),
        "file": caller.f_code.co_filename,
        "line": caller.f_lineno,
        "processor": next(called, None),
        "error": type(error).__name__,
    }


# The stream


class _LogStream:
    """Writes to the worker's log. It keeps the name that `get_logger` got, or else its caller's."""

    def __init__(self, name: object = None, *_others: object) -> None:
        self.name = str(name or _calling_module())

    def getEffectiveLevel(self) -> int:  # noqa: N802 - as in `logging`
        wrapper_class = structlog.get_config()["wrapper_class"]
        # A class with a level has already let the line pass.
        return logging.NOTSET if issubclass(wrapper_class, _CLASSES_WITH_A_LEVEL) else _writer.level

    def isEnabledFor(self, level: int) -> bool:  # noqa: N802 - as in `logging`
        return level >= self.getEffectiveLevel()

    def __getattr__(self, name: str) -> Any:
        """Offer the methods that log, and the rest of a logger of `logging`, for `stdlib`."""
        if name in _LEVEL_BY_METHOD:
            return partial(self._write, name)
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(logging.getLogger(self.name), name)

    def _write(self, level_name: str, line: object = None, /, **fields: Any) -> None:
        if line is None:  # There is no renderer.
            _writer.write(level_name, fields)
        elif isinstance(line, dict):  # of `wrap_for_formatter`
            _writer.write(level_name, line)
        elif isinstance(line, bytes | bytearray):
            _writer.write_rendered(line.decode(errors="replace"))
        else:
            _writer.write_rendered(str(line))


def _calling_module() -> str:
    return str(_calling_frame().f_globals.get("__name__"))


def _calling_frame() -> FrameType:
    frame = sys._getframe()
    while frame.f_back and str(frame.f_globals.get("__name__")).startswith("structlog"):
        frame = frame.f_back
    return frame


# To find the caller, as for `CallsiteParameterAdder`, structlog skips the modules with this prefix.
__name__ = f"structlog.{__name__}"
