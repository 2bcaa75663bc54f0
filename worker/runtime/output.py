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

from worker.runtime.logger import log

ROOM = 4 * 2**20  # bytes that may wait for a slow reader
_lossy: list["Lossy"] = []  # whatever a handler puts into the place of standard output and error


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
