"""Names the task that blocks the shared event loop, and ends the process if that lasts."""

from collections.abc import Sequence
from dataclasses import dataclass
from time import monotonic, sleep
from typing import NoReturn

from worker.runtime.exceptions import EventLoopBlocked
from worker.runtime.logs.logger import log
from worker.tasks.coroutines import CoroutinePool
from worker.tasks.shared_loop import BLOCKED_AFTER_SECONDS, Job, SharedLoop
from worker.tasks.stacks import format_frames

# The lease of an attempt that was in time when the loop stopped lasts almost 30 seconds longer.
MAX_BLOCKED_SECONDS = 20.0
# After the whole process was suspended, the loop seems blocked until its thread has had a turn.
TURN_SECONDS = 0.05


@dataclass
class _Block:
    """A time in which the loop has not got round to its timers. Times are those of `monotonic`.

    Attributes:
        began_at: When it began.
        runner: The asyncio task that was running at the last look.
        runner_since: Since when that one has been running.
    """

    began_at: float
    runner: object
    runner_since: float


class LoopWatch:
    """Lets the main thread watch the shared loop.

    One call that does not return ends the process. If many tasks block briefly, one after another,
    a new process would do no better. So they go on for as long as the leases of all attempts allow.
    """

    def __init__(self, loop: SharedLoop, pools: Sequence[CoroutinePool]) -> None:
        self._loop = loop
        self._pools = pools
        self._block: _Block | None = None

    def check(self) -> float:
        """Warn once of each block. Return the seconds within which to check again.

        Raises:
            EventLoopBlocked: The loop has been blocked for too long.
        """
        began_at = self._loop.beat_due_at
        seconds_until_blocked = began_at + BLOCKED_AFTER_SECONDS - monotonic()
        if seconds_until_blocked > 0:
            return seconds_until_blocked
        block = self._block
        runner = self._loop.running_task
        if block is None or block.began_at != began_at:
            self._block = _Block(began_at, runner, monotonic() - BLOCKED_AFTER_SECONDS)
            self._warn_unless_it_goes_on()
        elif block.runner is not runner:
            self._block = _Block(began_at, runner, monotonic())
        elif monotonic() - block.runner_since > MAX_BLOCKED_SECONDS:
            self._give_up()
        if any(pool.starved_at > began_at for pool in self._pools):
            self._give_up()
        return BLOCKED_AFTER_SECONDS

    def _give_up(self) -> NoReturn:
        job, fields = self._find_cause()
        log.error("the event loop of tasks stays blocked; exiting", **fields)
        # An ended attempt is not blamed: a shared client may run its leftovers for other attempts.
        task_id = job.task.command_id if job and not job.has_ended else None
        raise EventLoopBlocked(monotonic() - self._loop.beat_due_at, task_id)

    def _warn_unless_it_goes_on(self) -> None:
        sleep(TURN_SECONDS)
        _, fields = self._find_cause()
        if self._loop.is_blocked:
            log.warning("the event loop of tasks is blocked", **fields)

    def _find_cause(self) -> tuple[Job | None, dict[str, object]]:
        """Return the job whose code is running, and the fields for a line in the log."""
        frames = self._loop.frames()
        job = self._loop.find_running_job(frames)
        fields: dict[str, object] = {"traceback": format_frames(frames)}
        if job is None:
            return None, fields
        return job, {"command_id": job.task.command_id, "type": job.task.type, **fields}
