"""The logger that all modules of the worker share, and its output as JSON or for a terminal."""

import json
import logging
import os
import re
import sys
import threading
from collections.abc import Iterable
from contextlib import suppress
from functools import cache
from typing import Any, NoReturn, TextIO

import structlog
from structlog.dev import ConsoleRenderer, plain_traceback
from structlog.typing import EventDict, Processor

from persistence.config.masking import mask_secrets
from worker.runtime.logs import project_structlog, standard_logging
from worker.runtime.logs.standard_logging import Streams
from worker.runtime.showing import sanitize_log_event

log = structlog.wrap_logger(None)

IS_STARTED_BY_DEV = "STARTED_BY_DEV" in os.environ  # Developers read this log, so it may show more.

_JSON_STRING_PATTERN = re.compile(r'"(?:[^"\\]|\\.)*"')

_own_streams: list[Streams] = []


def use_streams(stdout: TextIO, stderr: TextIO) -> None:
    """Give the log streams of its own, since a project may redirect or detach those of `sys`."""
    _own_streams.append(Streams(stdout, stderr))


def start_logs() -> None:
    """Set up structlog before the project is imported, which may bind loggers and log.

    The settings can be read and checked only after that import. Then call `configure_logs`.
    """
    level = os.environ.get("LOG_LEVEL", "")
    format = os.environ.get("LOG_FORMAT") or ("console" if sys.stderr.isatty() else "json")
    writer = _Writer(level if level in ("debug", "warning", "error") else "info", format)
    _configure_structlog(writer)


def is_log_started() -> bool:
    """Tell whether `start_logs` or `configure_logs` has been called."""
    return "bind" in vars(log)


def configure_logs(
    level: str, format: str, process: str | None = None, project_packages: Iterable[str] = ()
) -> None:
    """Set up structlog, and send `logging`, warnings and uncaught exceptions through it.

    It can be called again, after a project has changed the configuration. What the project has
    chosen stays.

    Args:
        level: The lowest level that is logged. `debug` adds a line for each batch and each command.
        format: `console` for readable text. Any other value selects JSON.
        process: A name to add to each line, for processes that share one log: `run`, `relay`,
            `tasks`, or that of a consumer, such as `consume-1`.
        project_packages: The top-level packages whose loggers get that level too: that of the
            project, those of its handlers and, in a source folder, those beside it.
    """
    streams = _own_streams[-1] if _own_streams else Streams(sys.stdout, sys.stderr)
    # A service keeps its stream, because the project may redirect `sys.stderr`, even to `logging`.
    writer = _Writer(level, format, process, streams.stderr if process else None)
    _configure_structlog(writer)
    forwarder = standard_logging.Forwarder(writer.write, project_structlog.is_passing_on_a_line)
    if not process:  # Standard output has the result of the command.
        streams = streams._replace(stdout=streams.stderr)
    standard_logging.connect(forwarder, level, project_packages, streams)
    _install_exception_hooks()


class _Writer:
    """Adds our fields to a line, masks and renders it, and writes it.

    It takes no lock, because a signal handler may log too.
    """

    def __init__(
        self, level: str, format: str, process: str | None = None, stream: TextIO | None = None
    ) -> None:
        self.level = logging.getLevelNamesMapping()[level.upper()]
        self._process = process
        self._stream = stream
        self._renderer: Processor = structlog.processors.JSONRenderer(default=str)
        if format == "console":
            is_terminal = (stream or sys.stderr).isatty()
            self._renderer = ConsoleRenderer(
                colors=is_terminal, exception_formatter=plain_traceback
            )
        self._steps: list[Processor] = [
            _add_context,
            structlog.processors.add_log_level,
            structlog.processors.TimeStamper(fmt="iso", utc=True),
            structlog.processors.format_exc_info,
        ]

    def __call__(self, logger: Any, method_name: str, event: EventDict) -> NoReturn:
        """Write a line of the worker, as its only processor."""
        self.write(method_name, event)
        raise structlog.DropEvent  # The logger would write it again.

    def write(self, level_name: str, event: EventDict) -> None:
        """Write a line whose level has been accepted, even if that is below `LOG_LEVEL`."""
        self._print(self.render(level_name, event))

    def write_rendered(self, line: str) -> None:
        """Mask and write a line that a project's renderer has made."""
        self._print(_mask_rendered(line))

    def render(self, level_name: str, event: Any) -> str:
        for step in self._steps:
            event = step(None, level_name, event)
        if self._process:  # Not a context variable, which other threads would not see.
            event["process"] = self._process
        if isinstance(self._renderer, ConsoleRenderer):
            _arrange_tracebacks(event)
        try:
            return str(self._renderer(None, level_name, sanitize_log_event(event)))
        except Exception as error:  # A logging error must not fail a command.
            return mask_secrets(f"cannot render a log line: {event.get('event')!r} ({error!r})")

    def _print(self, line: str) -> None:
        for candidate in filter(None, (self._stream, sys.stderr)):
            with suppress(Exception):  # A handler may have detached or replaced the stream.
                candidate.write(f"{line}\n")
                break


def _configure_structlog(writer: _Writer) -> None:
    project_structlog.fill_defaults(writer)
    _detach_own_logger(writer)


def _detach_own_logger(writer: _Writer) -> None:
    """Make `log` independent of structlog's configuration, which belongs to the project."""
    wrapper_class = structlog.make_filtering_bound_logger(writer.level)
    own = structlog.wrap_logger(structlog.ReturnLogger(), [writer], wrapper_class, dict).bind()
    # Modules have imported `log`. It is a proxy that calls its `bind` for each line.
    log.bind = lambda **fields: own.bind(**fields) if fields else own


@cache  # A project may replace them in `ON_START`.
def _install_exception_hooks() -> None:
    sys.excepthook = lambda _type, error, _traceback: _log_uncaught_exception(error)
    threading.excepthook = lambda arguments: _log_uncaught_exception(arguments.exc_value)


def _add_context(logger: Any, method_name: str, event: EventDict) -> EventDict:
    """Add the command, and the bound variables unless they would bypass a project's mask."""
    if not project_structlog.may_mask():
        event = structlog.contextvars.merge_contextvars(logger, method_name, event)
    return standard_logging.running_command_fields() | dict(event)


def _arrange_tracebacks(event: EventDict) -> None:
    """Put tracebacks where the renderer for terminals expects them."""
    traceback = event.pop("traceback", None)
    if traceback:  # Show a command handler's traceback like any other.
        event["exception"] = traceback
    if isinstance(event.get("exception"), list):  # of `dict_tracebacks`. Only text fits there.
        event["exceptions"] = event.pop("exception")


def _mask_rendered(line: str) -> str:
    """Mask the secrets in a line. In JSON, mask each string by itself, so that it stays valid."""
    try:
        json.loads(line)
    except ValueError, RecursionError:
        return mask_secrets(line)
    return _JSON_STRING_PATTERN.sub(_mask_json_string, line)


def _mask_json_string(literal: re.Match[str]) -> str:
    text = json.loads(literal[0])
    masked = mask_secrets(text)
    return literal[0] if masked == text else json.dumps(masked)


def _log_uncaught_exception(error: BaseException | None) -> None:
    log.error("uncaught exception", error=repr(error), exc_info=error)
