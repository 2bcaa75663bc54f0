"""Makes standard output and standard error non-blocking, so a slow reader cannot stop a process.

The streams themselves are replaced, because a queue for log records would not cover a `print` in a
command handler, or a library that writes to `sys.stderr`. Lines that cannot be written are dropped
and counted.
"""

import atexit
import io
import os
import stat
import sys
import threading
from contextlib import suppress
from queue import SimpleQueue
from select import select
from time import monotonic, sleep
from typing import Any, NoReturn, TextIO

from worker.runtime.logs.logger import log, use_streams

MAX_BUFFERED_OUTPUT_BYTES = 4 * 2**20  # for each stream
OUTPUT_FLUSH_TIMEOUT_SECONDS = 1.0
OUTPUT_FLUSH_POLL_SECONDS = 0.005
STDIN_FD = 0
STDOUT_FD = 1
STDERR_FD = 2

# Kept here, because a command handler may replace `sys.stdout` and `sys.stderr`.
_background_writers: list[NonBlockingOutputWriter] = []


class NonBlockingOutputWriter(io.FileIO):
    """A file that never blocks its writer: it buffers the data for a background thread.

    Data is dropped if the buffer is full, or if the operating system reports an error.
    """

    def __init__(self, fd: int) -> None:
        super().__init__(fd, "w", closefd=False)
        self.buffered_bytes = 0
        self.dropped_lines = 0
        self._fd = fd
        self._process_id = os.getpid()
        self._chunks: SimpleQueue[bytes] = SimpleQueue()
        self._lock = threading.RLock()  # Reentrant: a signal handler may log during `write`.
        threading.Thread(target=self._write_forever, name=f"output {fd}", daemon=True).start()

    def write(self, data: Any, /) -> int:
        """Buffer the data, or drop it if the buffer is full. Always reports success."""
        chunk = bytes(data)
        if self._process_id != os.getpid():  # A forked process lacks the background thread.
            with suppress(OSError):
                self._write_blocking(chunk)
            return len(chunk)
        with self._lock:
            if self.buffered_bytes + len(chunk) > MAX_BUFFERED_OUTPUT_BYTES:
                self.dropped_lines += chunk.count(b"\n")
            else:
                self.buffered_bytes += len(chunk)
                self._chunks.put(chunk)
        return len(chunk)

    def close(self) -> None:
        """Stay open: a handler that closes `sys.stderr` must not end the log."""

    def _write_forever(self) -> None:
        """Write the buffered chunks. Log the number of dropped lines once the reader catches up."""
        reported_drops = 0
        while True:
            chunk = self._chunks.get()
            lost_lines = 0
            try:
                self._write_blocking(chunk)
            except OSError:
                lost_lines = chunk.count(b"\n")
            with self._lock:
                self.buffered_bytes -= len(chunk)
                self.dropped_lines += lost_lines
            has_caught_up = not lost_lines and self.buffered_bytes < MAX_BUFFERED_OUTPUT_BYTES // 2
            new_drops = self.dropped_lines - reported_drops
            if has_caught_up and new_drops:
                reported_drops += new_drops
                log.warning("lines that could not be written were dropped", lines=new_drops)

    def _write_blocking(self, chunk: bytes) -> None:
        """Write the whole chunk to the file descriptor, however long that takes."""
        remaining = memoryview(chunk)
        while remaining:
            try:
                written = os.write(self._fd, remaining)
            except BlockingIOError:  # A process that shares the descriptor made it non-blocking.
                select([], [self._fd], [])
            else:
                remaining = remaining[written:]


def make_output_nonblocking(*, include_stdout: bool) -> None:
    """Replace standard error, and optionally standard output, with a stream that never blocks.

    Replace standard output only if it serves as a log. A result that the user asked for must not
    be dropped.
    """
    _open_devnull_on_closed_stdio()
    sys.stderr, own_stderr = _open_nonblocking_text_streams(STDERR_FD, sys.stderr)
    own_stdout = own_stderr
    if include_stdout:
        sys.stdout, own_stdout = _open_nonblocking_text_streams(STDOUT_FD, sys.stdout)
    use_streams(own_stdout, own_stderr)
    atexit.register(flush_output)


def _open_devnull_on_closed_stdio() -> None:
    """Open the null device on closed standard descriptors, so that no socket gets their numbers."""
    for fd in (STDIN_FD, STDOUT_FD, STDERR_FD):
        try:
            os.fstat(fd)
        except OSError:
            os.open(os.devnull, os.O_RDONLY)  # Read-only: writes fail, and count as dropped.


def _open_nonblocking_text_streams(fd: int, original: TextIO | None) -> list[TextIO]:
    """Return two text streams with one non-blocking writer, and the original stream's encoding."""
    writer = NonBlockingOutputWriter(fd)
    _background_writers.append(writer)
    encoding = getattr(original, "encoding", None) or "utf-8"
    return [
        io.TextIOWrapper(writer, encoding, errors="backslashreplace", write_through=True)
        for _ in range(2)
    ]


def flush_output() -> None:
    """Wait until the buffered output is written, for one second at most."""
    deadline = monotonic() + OUTPUT_FLUSH_TIMEOUT_SECONDS
    while any(writer.buffered_bytes for writer in _background_writers) and monotonic() < deadline:
        sleep(OUTPUT_FLUSH_POLL_SECONDS)


def exit_immediately(code: int) -> NoReturn:
    """Flush the buffered output, and exit without waiting for threads or running exit handlers."""
    flush_output()
    os._exit(code)


def count_dropped_output_lines() -> int:
    """Return the number of output lines that this process could not write."""
    return sum(writer.dropped_lines for writer in _background_writers)


def open_nonblocking_stderr() -> int:
    """Return a file descriptor for standard error that, if possible, does not block when full."""
    mode = os.fstat(STDERR_FD).st_mode
    if stat.S_ISFIFO(mode) or stat.S_ISCHR(mode):
        # Without the permission to reopen it, a blocking descriptor is better than none.
        with suppress(OSError):
            return os.open("/dev/fd/2", os.O_WRONLY | os.O_NONBLOCK | os.O_NOCTTY)
    if stat.S_ISSOCK(mode):
        # A socket, such as journald's, cannot be reopened. No other program shares it, so it is
        # safe to change its mode.
        os.set_blocking(STDERR_FD, False)
    return STDERR_FD
