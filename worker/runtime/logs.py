"""Structured logs on standard error: readable on a terminal, JSON elsewhere.

Neither they nor what is printed make anybody wait: what cannot be written is dropped, and counted.
"""

import logging
import sys
import threading
from contextlib import suppress
from functools import partial
from typing import Any

import structlog
from structlog.dev import ConsoleRenderer, plain_traceback
from structlog.typing import EventDict, Processor

from worker.runtime.logger import log
from worker.runtime.showing import make_harmless


class _FromLibraries(logging.Handler):
    """Turns a record of the standard library's logging into a line like ours."""

    def emit(self, record: logging.LogRecord) -> None:
        try:
            level = min(record.levelno // 10 * 10, logging.CRITICAL)  # theirs may be in between
            log.log(level, record.getMessage(), logger=record.name, exc_info=record.exc_info)
        except Exception:
            self.handleError(record)


def configure_logs(level: str, format: str, process: str | None = None) -> None:
    """Set up structlog, and the libraries' warnings. `process`: who speaks, where several write."""
    render: Processor = structlog.processors.JSONRenderer(default=str)
    if format == "console":
        render = ConsoleRenderer(colors=sys.stderr.isatty(), exception_formatter=plain_traceback)
    structlog.configure(
        processors=[
            structlog.contextvars.merge_contextvars,
            structlog.processors.add_log_level,
            structlog.processors.TimeStamper(fmt="iso", utc=True),
            structlog.processors.format_exc_info,
            partial(_write, render, process),
        ],
        wrapper_class=structlog.make_filtering_bound_logger(level),
        logger_factory=structlog.ReturnLoggerFactory(),  # `_write` has written the line
        cache_logger_on_first_use=True,
    )
    logging.basicConfig(handlers=[_FromLibraries()], level=logging.WARNING, force=True)
    logging.captureWarnings(True)
    # pika reports every lost connection with a traceback; we say it in one line of our own.
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    sys.excepthook = lambda _kind, error, _trace: _log_unexpected(error)
    threading.excepthook = lambda arguments: _log_unexpected(arguments.exc_value)


def _write(render: Processor, process: str | None, logger: Any, name: str, event: EventDict) -> str:
    """Write to what is standard error now. Without a lock: a signal's handler may log, too."""
    if process:  # a context variable would be unknown to other threads
        event["process"] = process
    if isinstance(render, ConsoleRenderer) and (traceback := event.pop("traceback", None)):
        event["exception"] = traceback  # a handler's is shown as one of ours would be
    try:
        line = str(render(logger, name, make_harmless(event)))
    except Exception as error:  # no line of the log is worth a command
        line = f"a line of the log cannot be shown: {event.get('event')!r} ({error!r})"
    with suppress(Exception):  # a handler may have closed it, or put anything in its place
        sys.stderr.write(f"{line}\n")
    return line


def _log_unexpected(error: BaseException | None) -> None:
    log.error("an error that nobody expected", error=repr(error), exc_info=error)


from worker.runtime.logger import log as log  # noqa  TEMPORARY
from worker.runtime.outage import Reasons as Reasons  # noqa  TEMPORARY
from worker.runtime.outage import Outage as Outage  # noqa  TEMPORARY
from worker.runtime.summary import Summary as Summary  # noqa  TEMPORARY
from worker.runtime.output import ROOM as ROOM  # noqa  TEMPORARY
from worker.runtime.output import Lossy as Lossy  # noqa  TEMPORARY
from worker.runtime.output import take_over as take_over  # noqa  TEMPORARY
from worker.runtime.output import drain as drain  # noqa  TEMPORARY
from worker.runtime.output import leave as leave  # noqa  TEMPORARY
from worker.runtime.output import dropped as dropped  # noqa  TEMPORARY
from worker.runtime.output import unblocked as unblocked  # noqa  TEMPORARY
