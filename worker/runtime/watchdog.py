"""Ends a process that hangs, so that the broker gives to others what it holds; starts it again."""

import ctypes
import faulthandler
import os
import signal
import subprocess
import sys
import threading
import traceback
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from math import inf
from time import monotonic, sleep

from worker.runtime.health import Health
from worker.runtime.logs import leave, log, unblocked
from worker.runtime.presence import Presence
from worker.runtime.stop import Backoff, StopFlag

HUNG = 70  # the exit code: an internal error, as sysexits.h has it
INTERVAL = 1.0  # seconds between two looks
ASLEEP = 3.0  # seconds between two looks that tell of a machine or a process that stood still
OUTSIDE = 300.0  # seconds of silence while the broker does not have us: connecting may be slow
AGAIN = 10.0  # seconds of silence while a command is applied that has hung before
LEEWAY = 5.0  # seconds later, what the thread should have ended is ended without it
AT_ONCE = 2 * (os.cpu_count() or 1)  # seconds of work that all processors do in two of the clock
SHORT_LIFE = 10.0  # seconds: a child that dies younger is started again later and later
# A command that ends whoever takes it does so up to its delivery limit, and others wait behind it.
LONGEST_PAUSE = 5.0
LOOK = 0.2  # seconds between two looks at the children
AT_THE_END = 5.0  # seconds after the time to drain, to end by themselves


def patience(heartbeat: int) -> float:
    """Return the seconds that a main loop may be silent.

    RabbitMQ drops who is silent for one and a half to three heartbeats. We end before that: else
    the next consumer would find our locks on what it gets. On a busy machine little may take some
    seconds.
    """
    return max(1.5 * heartbeat, 8.0)


@dataclass(eq=False)
class Watchdog:
    """A thread that ends the process when its main loop hangs, or when its drain takes too long."""

    health: Health
    stop: StopFlag
    presence: Presence
    limit: float
    # The pipe by which our supervisor hears that a thread runs. If none does, it alone can end us.
    pulse: int | None = None

    def __post_init__(self) -> None:
        self._looked = self._awake_since = monotonic()
        if self.pulse is not None:
            os.set_blocking(self.pulse, False)

    def start(self) -> None:
        # The timer ends us where no thread gets a turn: a C function that keeps the interpreter.
        # Process 1 of a container is not ended by a signal, unless its handler is the end itself.
        libc = ctypes.CDLL(None)
        libc.signal(signal.SIGPROF, ctypes.cast(libc._exit, ctypes.c_void_p))
        faulthandler.register(signal.SIGPROF, file=unblocked(), chain=True)
        threading.Thread(target=self._look_for_ever, name="watchdog", daemon=True).start()

    def _look_for_ever(self) -> None:
        while True:
            # Begin the timer anew. It counts what processors do for us: stopped, we are spared.
            signal.setitimer(signal.ITIMER_PROF, self.limit + LEEWAY + AT_ONCE)
            self.look()
            sleep(INTERVAL)

    def look(self) -> None:
        """Tell the supervisor that this thread runs. End the process if it is time to."""
        if self.pulse is not None:
            with suppress(OSError):  # it has no room where nobody listens
                os.write(self.pulse, b".")
        now = monotonic()
        if now - self._looked > ASLEEP:
            self._awake_since = now  # we stood still with all the others: they begin anew
        self._looked = now
        activity = self.health.activity
        if self.stop:
            if self.stop.overdue:
                if self.stop.holds:
                    log.warning("stopped in the middle of something; it goes back to the queue")
                self.presence.lower_crash_counts()
                leave(0)
            return
        command = activity.command
        limit = self.limit if self.health.serving else OUTSIDE
        if command in activity.hanging:
            limit = min(AGAIN, self.limit)
        silent = now - max(self.health.ticked, self._awake_since)
        if silent > limit:
            log.error(
                "the main loop hangs: this process ends",
                command=command and str(command),
                silent=round(silent),
                stacks=stacks(),
            )
            if command:
                self.presence.note_hung_command(command)
            leave(HUNG)


def stacks() -> str:
    """Return where every thread is, the main thread first."""
    frames = sys._current_frames()
    threads = sorted(threading.enumerate(), key=lambda t: t is not threading.main_thread())
    return "\n".join(
        f"{thread.name}:\n{''.join(traceback.format_stack(frames[thread.ident]))}"
        for thread in threads
        if thread.ident in frames and thread is not threading.current_thread()
    )


def show_stacks_on_signals() -> None:
    """Let a crash, SIGQUIT (which ends us) and SIGUSR1 (which does not) show where we are."""
    output = unblocked()
    faulthandler.enable(file=output)
    faulthandler.register(signal.SIGUSR1, file=output)
    faulthandler.register(signal.SIGQUIT, file=output, chain=True)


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
