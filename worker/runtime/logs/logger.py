"""The logger that all modules of the worker share, and its output as JSON or for a terminal."""

import os
import sys
import threading
from collections.abc import Iterable
from contextlib import suppress
from functools import cache, partial
from typing import Any, NoReturn, TextIO

import structlog
from structlog.dev import ConsoleRenderer, plain_traceback
from structlog.typing import EventDict, Processor

from persistence.config.masking import mask_secrets
from worker.runtime.logs import standard_logging
from worker.runtime.logs.project_loggers import NamedLogger, choose_wrapper_class
from worker.runtime.logs.project_processors import ProjectProcessors, WorkerFields
from worker.runtime.logs.standard_logging import Streams
from worker.runtime.showing import sanitize_log_event

log = structlog.wrap_logger(None, context_class=WorkerFields)

IS_STARTED_BY_DEV = "STARTED_BY_DEV" in os.environ  # Developers read this log, so it may show more.


_own_streams: list[Streams] = []

# A bound logger keeps the list that it has found, so this one is changed in place.
_processors: list[Processor] = []


def use_streams(stdout: TextIO, stderr: TextIO) -> None:
    """Give the log streams of its own, since a project may redirect or detach those of `sys`."""
    _own_streams.append(Streams(stdout, stderr))


def configure_logs(
    level: str, format: str, process: str | None = None, project_packages: Iterable[str] = ()
) -> None:
    """Set up structlog, and send `logging`, warnings and uncaught exceptions through it.

    It can be called again, after a project has changed the configuration. A project's lines from
    structlog pass through its own processors, and then get our format.

    Args:
        level: The lowest level that is logged. `debug` adds a line for each batch and each command.
        format: `console` for readable text. Any other value selects JSON.
        process: A name to add to each line, for processes that share one log: `run`, `relay`,
            `tasks`, or that of a consumer, such as `consume-1`.
        project_packages: The top-level packages whose loggers get that level too: that of the
            project, those of its handlers and, in a source folder, those beside it.
    """
    streams = _own_streams[-1] if _own_streams else Streams(sys.stdout, sys.stderr)
    renderer: Processor = structlog.processors.JSONRenderer(default=str)
    if format == "console":
        renderer = ConsoleRenderer(
            colors=streams.stderr.isatty(), exception_formatter=plain_traceback
        )
    # A service keeps its stream, because the project may redirect `sys.stderr`, even to `logging`.
    stream = streams.stderr if process else None
    writer = _Writer(renderer, process, stream)
    _configure_structlog(level, writer)
    forwarder = standard_logging.Forwarder(writer.write_record)
    if not process:  # Standard output has the result of the command.
        streams = streams._replace(stdout=streams.stderr)
    standard_logging.connect(forwarder, level, project_packages, streams)
    _install_exception_hooks()


class _Writer:
    """The last processor, which adds our fields to a line and writes it."""

    def __init__(self, renderer: Processor, process: str | None, stream: TextIO | None) -> None:
        self._steps: list[Processor] = [
            _add_running_command,
            structlog.processors.add_log_level,
            structlog.processors.TimeStamper(fmt="iso", utc=True),
            structlog.processors.format_exc_info,
            partial(_write_log_line, renderer, process, stream),
        ]

    def __call__(self, logger: Any, method_name: str, event: EventDict) -> NoReturn:
        self._write(method_name, event)
        raise structlog.DropEvent  # The logger would write it again.

    def write_record(self, level_name: str, event: EventDict) -> None:
        """Write a line whose level `logging` has accepted, even if that is below `LOG_LEVEL`."""
        self._write(level_name, structlog.contextvars.merge_contextvars(None, level_name, event))

    def _write(self, level_name: str, event: Any) -> None:
        for step in self._steps:
            event = step(None, level_name, event)


def _configure_structlog(level: str, writer: _Writer) -> None:
    configured = structlog.get_config()
    processors = configured["processors"]
    projects = ProjectProcessors(each for each in processors if not isinstance(each, _Writer))
    _processors[:] = [projects, writer]
    structlog.configure(
        processors=_processors,
        wrapper_class=structlog.make_filtering_bound_logger(level),
        logger_factory=NamedLogger,
        cache_logger_on_first_use=True,
    )
    # This first use caches our logger, so a project's later `configure` does not reach it.
    log.bind()
    structlog.configure(wrapper_class=choose_wrapper_class(configured["wrapper_class"], level))


@cache  # A project may replace them in `ON_START`.
def _install_exception_hooks() -> None:
    sys.excepthook = lambda _type, error, _traceback: _log_uncaught_exception(error)
    threading.excepthook = lambda arguments: _log_uncaught_exception(arguments.exc_value)


def _add_running_command(logger: Any, method_name: str, event: EventDict) -> EventDict:
    return standard_logging.running_command_fields() | dict(event)


def _write_log_line(
    renderer: Processor,
    process: str | None,
    stream: TextIO | None,
    logger: Any,
    method_name: str,
    event: EventDict,
) -> str:
    """Render a log event and write it to the stream, or else to the current `sys.stderr`.

    This takes no lock, because a signal handler may log too.
    """
    if process:  # Not a context variable, which other threads would not see.
        event["process"] = process
    if isinstance(renderer, ConsoleRenderer):
        traceback = event.pop("traceback", None)
        if traceback:  # Show a command handler's traceback like any other.
            event["exception"] = traceback
        if isinstance(event.get("exception"), list):  # of `dict_tracebacks`. Only text fits there.
            event["exceptions"] = event.pop("exception")
    try:
        line = str(renderer(logger, method_name, sanitize_log_event(event)))
    except Exception as error:  # A logging error must not fail a command.
        line = mask_secrets(f"cannot render a log line: {event.get('event')!r} ({error!r})")
    for candidate in filter(None, (stream, sys.stderr)):
        with suppress(Exception):  # A handler may have detached or replaced the stream.
            candidate.write(f"{line}\n")
            break
    return line


def _log_uncaught_exception(error: BaseException | None) -> None:
    log.error("uncaught exception", error=repr(error), exc_info=error)
