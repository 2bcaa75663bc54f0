import os
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from math import inf
from time import monotonic, sleep

from worker.runtime.logs import log
from worker.runtime.stop import Backoff, StopFlag

ASLEEP = 3.0  # seconds between two looks that tell of a machine or a process that stood still
SHORT_LIFE = 10.0  # seconds: a child that dies younger is started again later and later
# A command that ends whoever takes it does so up to its delivery limit, and others wait behind it.
LONGEST_PAUSE = 5.0
LOOK = 0.2  # seconds between two looks at the children
AT_THE_END = 5.0  # seconds after the time to drain, to end by themselves


@dataclass(eq=False)
class Child:
    """One process of ours, started again when it dies, and ended when it is frozen."""

    name: str
    arguments: Sequence[str]
    environment: dict[str, str]  # besides our own
    limit: float  # seconds without a pulse of it after which it will never do anything again

    def __post_init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._pulse, self._end_of_child = os.pipe()
        os.set_blocking(self._pulse, False)
        self._backoff = Backoff(0.5, LONGEST_PAUSE)
        self._start_at = 0.0

    def keep_running(self) -> None:
        """Start the process if it is not running and it is time to; end it if it is frozen."""
        process = self._process
        if process is None:
            if monotonic() >= self._start_at:
                self._start()
        elif process.poll() is None:
            self._listen(process)
        else:
            if monotonic() - self._started_at >= SHORT_LIFE:
                self._backoff.reset()
            self._start_at = monotonic() + self._backoff.next_pause()
            self._process = None
            log.error("child died", child=self.name, pid=process.pid, code=process.returncode)

    def _start(self) -> None:
        with suppress(BlockingIOError):
            os.read(self._pulse, 65536)  # what the last process has left, all that a pipe holds
        options = ["--named", self.name, "--pulse", str(self._end_of_child)]
        try:
            # A group of its own: the terminal's Ctrl-C reaches it through us, once.
            self._process = subprocess.Popen(
                [sys.executable, "-m", "worker", *self.arguments, *options],
                env=os.environ | self.environment,
                process_group=0,
                pass_fds=[self._end_of_child],
            )
        except OSError as error:  # there may be room for a process, or memory, in a moment
            self._start_at = monotonic() + self._backoff.next_pause()
            log.error("child cannot be started", child=self.name, error=str(error))
        self._started_at = self._looked = monotonic()
        self._heard = inf  # it says nothing until it is there

    def _listen(self, process: "subprocess.Popen[bytes]") -> None:
        now = monotonic()
        with suppress(BlockingIOError):
            os.read(self._pulse, 65536)
            self._heard = now
        if now - self._looked > ASLEEP:
            self._heard = max(self._heard, now)  # who stopped us may have stopped it, too
        self._looked = now
        if (silent := now - self._heard) > self.limit:
            log.error("child is frozen", child=self.name, pid=process.pid, silent=round(silent, 1))
            process.send_signal(signal.SIGUSR1)  # where it can, it shows where it is
            sleep(LOOK)
            process.kill()
            self._heard = inf

    def send(self, number: int) -> None:
        if self._process is not None:
            self._process.send_signal(number)

    def wait(self, timeout: float) -> int | None:
        """Return the exit code; after `timeout` seconds, kill the process."""
        if self._process is None:
            return None
        try:
            return self._process.wait(timeout)
        except subprocess.TimeoutExpired:
            self._process.kill()
            return self._process.wait()


def supervise(children: Sequence[Child], stop: StopFlag, drain_timeout: float) -> int:
    """Keep the children running until the stop flag is set; return the worst exit code."""
    while not stop:
        for child in children:
            child.keep_running()
        sleep(LOOK)
    for child in children:
        child.send(signal.SIGTERM)
    by = monotonic() + drain_timeout + AT_THE_END
    codes = [child.wait(max(0.0, by - monotonic())) for child in children]
    # A child that was only just starting knows no better than to die of the signal.
    return max((abs(code) for code in codes if code not in (None, -signal.SIGTERM)), default=0)


def kill_all(children: Sequence[Child]) -> None:
    for child in children:
        child.send(signal.SIGKILL)
