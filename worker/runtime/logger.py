"""The logger that all modules of the worker share, and its output as JSON or for a terminal."""

import logging
import os
import sys
import threading
from contextlib import suppress
from functools import partial
from typing import Any, TextIO

import structlog
from structlog.dev import ConsoleRenderer, plain_traceback
from structlog.typing import EventDict, Processor

from worker.runtime.showing import sanitize_log_event

log = structlog.get_logger()

IS_STARTED_BY_DEV = "STARTED_BY_DEV" in os.environ  # Developers read this log, so it may show more.


class _StructlogForwarder(logging.Handler):
    """Forwards the records of the standard `logging` module to structlog."""

    def emit(self, record: logging.LogRecord) -> None:
        try:
            # structlog knows only the standard levels, so round custom levels down.
            level = min(record.levelno // 10 * 10, logging.CRITICAL)
            log.log(level, record.getMessage(), logger=record.name, exc_info=record.exc_info)
        except Exception:
            self.handleError(record)


def configure_logs(level: str, format: str, process: str | None = None) -> None:
    """Set up structlog, and send library logs, warnings and uncaught exceptions through it.

    Args:
        level: The lowest level that is logged.
        format: `console` for readable text. Any other value selects JSON.
        process: A name to add to each line, for processes that share one log.
    """
    renderer: Processor = structlog.processors.JSONRenderer(default=str)
    if format == "console":
        renderer = ConsoleRenderer(colors=sys.stderr.isatty(), exception_formatter=plain_traceback)
    # A service keeps its stream, because one of its tasks may redirect `sys.stderr`.
    stream = sys.stderr if process else None
    structlog.configure(
        processors=[
            structlog.contextvars.merge_contextvars,
            structlog.processors.add_log_level,
            structlog.processors.TimeStamper(fmt="iso", utc=True),
            structlog.processors.format_exc_info,
            partial(_write_log_line, renderer, process, stream),
        ],
        wrapper_class=structlog.make_filtering_bound_logger(level),
        logger_factory=structlog.ReturnLoggerFactory(),  # The last processor writes the line.
        cache_logger_on_first_use=True,
    )
    logging.basicConfig(handlers=[_StructlogForwarder()], level=logging.WARNING, force=True)
    logging.captureWarnings(True)
    # pika logs a traceback for every lost connection. The worker reports that in one line.
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    sys.excepthook = lambda _type, error, _traceback: _log_uncaught_exception(error)
    threading.excepthook = lambda arguments: _log_uncaught_exception(arguments.exc_value)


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
    try:
        line = str(renderer(logger, method_name, sanitize_log_event(event)))
    except Exception as error:  # A logging error must not fail a command.
        line = f"cannot render a log line: {event.get('event')!r} ({error!r})"
    for candidate in filter(None, (stream, sys.stderr)):
        with suppress(Exception):  # A handler may have detached or replaced the stream.
            candidate.write(f"{line}\n")
            break
    return line


def _log_uncaught_exception(error: BaseException | None) -> None:
    log.error("uncaught exception", error=repr(error), exc_info=error)
