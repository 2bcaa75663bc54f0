"""Ends a process that hangs, so that the broker gives to others what it holds; starts it again."""

import ctypes
import faulthandler
import os
import signal
import threading
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic, sleep

from worker.runtime.health import Health
from worker.runtime.logs import leave, log, unblocked
from worker.runtime.presence import Presence
from worker.runtime.stack_dumps import stacks
from worker.runtime.stop import StopFlag

HUNG = 70  # the exit code: an internal error, as sysexits.h has it
INTERVAL = 1.0  # seconds between two looks
ASLEEP = 3.0  # seconds between two looks that tell of a machine or a process that stood still
OUTSIDE = 300.0  # seconds of silence while the broker does not have us: connecting may be slow
AGAIN = 10.0  # seconds of silence while a command is applied that has hung before
LEEWAY = 5.0  # seconds later, what the thread should have ended is ended without it
AT_ONCE = 2 * (os.cpu_count() or 1)  # seconds of work that all processors do in two of the clock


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


from worker.runtime.supervisor import SHORT_LIFE as SHORT_LIFE  # noqa  TEMPORARY
from worker.runtime.supervisor import LONGEST_PAUSE as LONGEST_PAUSE  # noqa  TEMPORARY
from worker.runtime.supervisor import LOOK as LOOK  # noqa  TEMPORARY
from worker.runtime.supervisor import AT_THE_END as AT_THE_END  # noqa  TEMPORARY
from worker.runtime.supervisor import Child as Child  # noqa  TEMPORARY
from worker.runtime.supervisor import supervise as supervise  # noqa  TEMPORARY
from worker.runtime.supervisor import kill_all as kill_all  # noqa  TEMPORARY
from worker.runtime.stack_dumps import stacks as stacks  # noqa  TEMPORARY
from worker.runtime.stack_dumps import show_stacks_on_signals as show_stacks_on_signals  # noqa  TEMPORARY
