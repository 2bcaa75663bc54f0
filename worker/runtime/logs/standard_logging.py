"""Connects Python's `logging`, which projects and libraries use, to the worker's log.

A project may configure `logging` too, at its import or in `ON_START`. Its levels and handlers stay.
In `ON_START`, `basicConfig` needs `force=True`, because the root logger has our handler by then.
"""

import json
import logging
import os
from collections.abc import Callable, Iterable
from contextlib import suppress
from contextvars import ContextVar
from itertools import filterfalse
from logging import (
    CRITICAL,
    NOTSET,
    WARNING,
    Handler,
    Logger,
    LogRecord,
    NullHandler,
    StreamHandler,
)
from logging.handlers import QueueHandler
from typing import Any, NamedTuple, TextIO

# The id and the type of the command or task whose code runs in this context.
running_command: ContextVar[tuple[object, str | None] | None] = ContextVar(
    "running_command", default=None
)

# The names of the loggers through which a project sends structlog's lines.
_loggers_of_structlog: set[str] = set()

# No configuration names this logger, so it shows whether one has disabled all existing loggers.
_canary = logging.getLogger("ddd-component-canary")

_OUR_PACKAGES = ("worker", "persistence")
_DJANGO_SWITCHES = ("RequireDebugTrue", "RequireDebugFalse")
_STANDARD_ATTRIBUTES = frozenset({*vars(logging.makeLogRecord({})), "message", "asctime"})
_OUR_KEYS = frozenset({"event", "exception", "level", "logger", "stack", "timestamp"})
_LINES_ARE_LOST = (
    "structlog's lines go only to the project's handlers, and some are below the levels of all."
    " To see them, add a handler with a lower level, or remove `logger_factory`"
)
_STDOUT_FD = 1
_STDERR_FD = 2


class Streams(NamedTuple):
    """The standard streams of the process. A project may put others into `sys`."""

    stdout: TextIO
    stderr: TextIO


def running_command_fields() -> dict[str, Any]:
    """Return the fields that name the running command or task in a log line, if one runs."""
    command = running_command.get()
    if command is None:
        return {}
    command_id, command_type = command
    return {"command_id": str(command_id), "command_type": command_type}


class Forwarder(Handler):
    """Writes each record as a line of the worker's log, unless another handler prints it.

    Args:
        write: Takes the name of the level, and the fields of the line.
        is_from_structlog: Tells whether a project's structlog has made the present record.
    """

    def __init__(
        self, write: Callable[[str, dict[str, Any]], None], is_from_structlog: Callable[[], bool]
    ) -> None:
        super().__init__()
        self._write = write
        self._is_from_structlog = is_from_structlog
        self._has_warned = False

    def emit(self, record: LogRecord) -> None:
        try:
            if _is_printed_by_others(record):
                return
            # The project has chosen where such a line goes, and a copy would miss its mask.
            if (handlers := _other_handlers(record)) and self._is_from_structlog():
                if all(record.levelno < each.level for each in handlers):
                    self._warn_of_lost_lines(record)
                return
            fields = _fields_of(record)
            if self.formatter:  # The project has set it, and it may mask.
                fields = {"logger": record.name, "event": self.format(record)}
            self._write(_standard_level_name(record.levelno), fields)
        except Exception:  # A call with wrong arguments must not fail its caller.
            self.handleError(record)

    def _warn_of_lost_lines(self, record: LogRecord) -> None:
        if not self._has_warned:
            self._has_warned = True
            self._write("warning", {"event": _LINES_ARE_LOST, "logger": record.name})


def _standard_level_name(level: int) -> str:
    rounded_down = min(max(level // 10 * 10, logging.DEBUG), CRITICAL)
    return logging.getLevelName(rounded_down).lower()


def _fields_of(record: LogRecord) -> dict[str, Any]:
    if isinstance(record.msg, dict) and hasattr(record, "_logger"):  # of `wrap_for_formatter`
        return {"logger": record.name, "exc_info": record.exc_info, **record.msg}
    fields = {
        f"extra_{name}" if name in _OUR_KEYS else str(name): _json_value(value)
        for name, value in vars(record).items()
        if name not in _STANDARD_ATTRIBUTES
    }
    if record.exc_info:
        fields["exc_info"] = record.exc_info
    if record.stack_info:
        fields["stack"] = record.stack_info
    return {"logger": record.name, **fields, "event": record.getMessage()}


def _json_value(value: object) -> object:
    try:
        json.dumps(value, allow_nan=False, default=str)
    except TypeError, ValueError:  # It has a key that is no text, a cycle, or a NaN.
        return repr(value)
    return value


def _is_printed_by_others(record: LogRecord) -> bool:
    """Tell whether another handler prints a record, or has taken over the whole log."""
    logger = logging.getLogger(record.name)
    while logger.parent:
        # Other filters are not asked: one may count, or drop a line that nobody is to see.
        handlers = filterfalse(_is_switched_off, logger.handlers)
        if any(record.levelno >= each.level and _prints(each) for each in handlers):
            return True
        logger = logger.parent
    return any(map(_prints, logger.handlers))


def _other_handlers(record: LogRecord) -> list[Handler]:
    handlers: list[Handler] = []
    logger: Logger | None = logging.getLogger(record.name)
    while logger:
        handlers += logger.handlers
        logger = logger.parent
    return [each for each in handlers if not isinstance(each, Forwarder | NullHandler)]


def _prints(handler: Any) -> bool:
    """Tell whether a handler writes where our log goes. One for a file or a tracker does not.

    A `QueueHandler` counts as one that does, unless its targets are known.
    """
    if isinstance(handler, QueueHandler):
        listener = getattr(handler, "listener", None)  # Only a `dictConfig` tells its targets.
        return listener is None or any(map(_prints, listener.handlers))
    with suppress(AttributeError, OSError, ValueError):  # It has no open file.
        stream = handler.console.file if hasattr(handler, "console") else handler.stream  # of Rich
        return any(os.path.sameopenfile(stream.fileno(), fd) for fd in (_STDOUT_FD, _STDERR_FD))
    return False


def _is_switched_off(handler: Any) -> bool:
    """Tell whether Django's `DEBUG` keeps all records from a handler."""
    switches = (each for each in handler.filters if type(each).__name__ in _DJANGO_SWITCHES)
    return not all(each.filter(logging.makeLogRecord({})) for each in switches)


def connect(
    forwarder: Forwarder, level_name: str, project_packages: Iterable[str], streams: Streams
) -> None:
    """Send all records to the forwarder, and set the levels that the project has left open.

    It can be called again, after the project has changed its configuration.

    Args:
        forwarder: Replaces any earlier one, and keeps what the project has set on that.
        level_name: The setting `LOG_LEVEL`.
        project_packages: The top-level packages to which it applies. Others stay at `warning`.
        streams: They replace the standard streams in the project's handlers.
    """
    project_packages = {*project_packages, *_packages_of(_loggers_of_structlog.copy())}
    root = logging.getLogger()
    for earlier in root.handlers:
        if isinstance(earlier, Forwarder):
            forwarder.filters, forwarder.formatter = earlier.filters, earlier.formatter
    root.handlers = [forwarder, *filterfalse(_gives_way, root.handlers)]
    _set_levels(logging.getLevelNamesMapping()[level_name.upper()], project_packages)
    _undo_disable_existing_loggers({*_OUR_PACKAGES, *project_packages})
    logging.captureWarnings(True)
    # A handler may hold a stream from before it was replaced by one that never blocks.
    stream_by_fd = {_STDOUT_FD: streams.stdout, _STDERR_FD: streams.stderr}
    for logger in _existing_loggers():
        for handler in logger.handlers:
            handler.addFilter(_add_running_command)
            if type(handler) is StreamHandler and (fd := _descriptor_of(handler)) in stream_by_fd:
                _set_stream(handler, stream_by_fd[fd])


def register_logger_of_structlog(name: str, level: int) -> None:
    """Note that structlog writes to a logger, which makes it the project's, whatever its name."""
    if name not in _loggers_of_structlog:
        _loggers_of_structlog.add(name)
        _set_levels(level, _packages_of([name]))


def _packages_of(logger_names: Iterable[str]) -> set[str]:
    return {name.partition(".")[0] for name in logger_names} - {"root"}


def _undo_disable_existing_loggers(own_packages: set[str]) -> None:
    # An application configures `logging` before it imports its modules. Here they are imported
    # first, so this default of `dictConfig` would silence them, and the errors of their libraries.
    were_all_disabled = _canary.disabled
    for logger in _existing_loggers():
        if were_all_disabled and logger.disabled:
            logger.disabled = False
            logger.addFilter(_is_warning_or_worse)
        if logger.level != NOTSET or logger.name.partition(".")[0] in own_packages:
            logger.removeFilter(_is_warning_or_worse)


def _is_warning_or_worse(record: LogRecord) -> bool:
    return record.levelno >= WARNING


def _set_stream(handler: Any, stream: TextIO) -> None:
    # A stream on the same writer stays, because the project may have chosen its encoding.
    if getattr(handler.stream, "buffer", None) is not getattr(stream, "buffer", stream):
        handler.setStream(stream)


def _gives_way(handler: Handler) -> bool:
    """Tell whether a root handler is ours, or one that nobody has chosen.

    `logging.warning` creates such a handler by itself, as does `basicConfig` with only a level.
    """
    if isinstance(handler, Forwarder):
        return True
    formatter = handler.formatter
    if type(formatter) is not logging.Formatter or formatter._fmt != logging.BASIC_FORMAT:
        return False
    is_plain = type(handler) is StreamHandler and not handler.filters
    return is_plain and _descriptor_of(handler) == _STDERR_FD


def _descriptor_of(handler: Any) -> int:
    with suppress(AttributeError, OSError, ValueError):  # It has no open file.
        return int(handler.stream.fileno())
    return -1


class _DefaultLevel(int):
    """A level that we have set, and may change again. Any other is the project's."""


def _set_levels(level: int, project_packages: Iterable[str]) -> None:
    root = logging.getLogger()
    # A project's own `WARNING` has no effect, because it cannot be told from Python's default.
    is_root_untouched = root.level == WARNING or isinstance(root.level, _DefaultLevel)
    if is_root_untouched:
        root.setLevel(_DefaultLevel(max(level, WARNING)))
    defaults = dict.fromkeys(project_packages, level if is_root_untouched else NOTSET)
    # pika logs a traceback for every lost connection. The worker reports that in one line.
    defaults["pika"] = CRITICAL
    defaults["alembic"] = max(level, WARNING)  # It logs at each check of the schema.
    for name, default in defaults.items():
        logger = logging.getLogger(name)
        if logger.level == NOTSET or isinstance(logger.level, _DefaultLevel):
            logger.setLevel(_DefaultLevel(default))


def _existing_loggers() -> list[Logger]:
    named = list(Logger.manager.loggerDict.values())
    return [logging.getLogger(), *(each for each in named if isinstance(each, Logger))]


def _add_running_command(record: LogRecord) -> bool:
    # Not in a record factory: `logging` would refuse these names in a caller's `extra`.
    for name, value in running_command_fields().items():
        vars(record).setdefault(name, value)
    return True
