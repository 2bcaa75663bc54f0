"""Structured logs on standard error: readable on a terminal, JSON elsewhere.

Neither they nor what is printed make anybody wait: what cannot be written is dropped, and counted.
"""

import atexit
import io
import logging
import os
import re
import stat
import sys
import threading
from collections import Counter
from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from queue import SimpleQueue
from select import select
from time import monotonic, sleep
from typing import Any, NoReturn, TextIO

import structlog
from structlog.dev import ConsoleRenderer, plain_traceback
from structlog.typing import EventDict, Processor

from worker.runtime.showing import make_harmless

ROOM = 4 * 2**20  # bytes that may wait for a slow reader

log = structlog.get_logger()
_lossy: list["Lossy"] = []  # whatever a handler puts into the place of standard output and error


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


class Reasons(set[str]):
    """What was told of one trouble: each reason is worth a line, and no reason is worth two."""

    def is_new(self, reason: str) -> bool:
        """Tell whether nobody has asked for this one yet."""
        before = len(self)
        self.add(re.sub(r"\d+", "", reason))  # another port, time or process is no news
        return len(self) > before


class Outage:
    """Says that something is away, each new reason once, and that it is back."""

    def __init__(self, what: str, gone: str = "is away", back: str = "is back") -> None:
        self._what, self._gone, self._back = what, gone, back
        self._reasons = Reasons()
        self._since = 0.0

    @property
    def seconds(self) -> float:
        """Return how long it has been away; 0 while it is there."""
        return monotonic() - self._since if self._reasons else 0.0

    def lost(self, error: Exception) -> None:
        still = "still " if self._reasons else ""
        if not still:
            self._since = monotonic()
        if self._reasons.is_new(str(error)):
            log.warning(f"{self._what} {still}{self._gone}", error=str(error))

    def back(self) -> None:
        if self._reasons:
            log.info(f"{self._what} {self._back}", seconds=round(self.seconds, 1))
            self._reasons.clear()


class Summary(Counter[str]):
    """Counts by kind, and says it a minute after the first that was counted, and at the end."""

    _since = _busy = 0.0

    def add(self, counts: Mapping[str, int], seconds: float) -> None:
        if not self:
            self._since = monotonic() - seconds
        self.update({kind: count for kind, count in counts.items() if count})
        self._busy += seconds

    def tell_in_time(self) -> None:
        if self and monotonic() - self._since >= 60:
            self.tell()

    def tell(self) -> None:
        if self:
            seconds = monotonic() - self._since
            busy, rate = round(self._busy, 1), round(self.total() / max(seconds, 0.001), 1)
            log.info("summary", **self, seconds=round(seconds, 1), busy=busy, per_second=rate)
        self.clear()
        self._busy = 0.0


class Lossy(io.FileIO):
    """Takes each line at once. A thread writes it, or drops it and counts it if that fails."""

    def __init__(self, fd: int) -> None:
        super().__init__(fd, "w", closefd=False)
        self._fd = fd
        self._lines: SimpleQueue[bytes] = SimpleQueue()
        self._lock = threading.RLock()  # reentrant, for a signal that comes while a line is taken
        self.waiting = 0  # bytes
        self.dropped = 0  # lines
        threading.Thread(target=self._write_for_ever, name=f"output {fd}", daemon=True).start()

    def write(self, data: Any, /) -> int:
        line = bytes(data)
        with self._lock:
            if self.waiting + len(line) > ROOM:
                self.dropped += line.count(b"\n")
            else:
                self.waiting += len(line)
                self._lines.put(line)
        return len(line)

    def _write_for_ever(self) -> None:
        reported = 0
        while True:
            line = self._lines.get()
            left = memoryview(line)
            with suppress(OSError):
                while left:
                    try:
                        left = left[os.write(self._fd, left) :]
                    except BlockingIOError:  # somebody who shares the descriptor made it so
                        select([], [self._fd], [])
            lost = line.count(b"\n") if left else 0
            with self._lock:
                self.waiting -= len(line)
                self.dropped += lost
            if not lost and self.dropped > reported and self.waiting < ROOM // 2:
                lines, reported = self.dropped - reported, self.dropped
                log.warning("lines that could not be written were dropped", lines=lines)


def take_over(*, output: bool) -> None:
    """Make standard error lossy, and standard output too where it is no more than a log."""
    for fd in range(3):
        try:
            os.fstat(fd)
        except OSError:  # it is closed: before a connection takes its place, something else does
            os.open(os.devnull, os.O_RDONLY)  # written to, it fails: what is lost is counted
    sys.stderr = _stream(2, sys.stderr)
    if output:
        sys.stdout = _stream(1, sys.stdout)
    atexit.register(drain)


def drain() -> None:
    """Wait a moment for what was written to be gone."""
    until = monotonic() + 1.0
    while any(stream.waiting for stream in _lossy) and monotonic() < until:
        sleep(0.005)


def leave(code: int) -> NoReturn:
    """End the process at once, but for its last words."""
    drain()
    os._exit(code)


def dropped() -> int:
    return sum(stream.dropped for stream in _lossy)


def unblocked() -> int:
    """Return a descriptor of standard error on which a full pipe blocks nobody, where possible."""
    mode = os.fstat(2).st_mode
    if stat.S_ISFIFO(mode) or stat.S_ISCHR(mode):
        with suppress(OSError):  # not ours to open; better to write there than nowhere
            return os.open("/dev/fd/2", os.O_WRONLY | os.O_NONBLOCK | os.O_NOCTTY)
    if stat.S_ISSOCK(mode):  # of journald, say: it cannot be opened again, nor do strangers use it
        os.set_blocking(2, False)
    return 2


def _stream(fd: int, before: TextIO | None) -> io.TextIOWrapper:
    _lossy.append(lossy := Lossy(fd))
    encoding = getattr(before, "encoding", None) or "utf-8"
    return io.TextIOWrapper(lossy, encoding, errors="backslashreplace", write_through=True)
