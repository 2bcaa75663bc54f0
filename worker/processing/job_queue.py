"""Hands out the jobs of one batch to lanes, so that those with a common key keep their order.

A lane takes a *run*: the oldest jobs whose keys no other lane has, nor an earlier job.
"""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass
from math import inf
from threading import Condition

from worker.processing.decoding import DecodedMessage


@dataclass(frozen=True, slots=True, kw_only=True)
class Job:
    """A command of a batch, as a lane sees it.

    Attributes:
        position: Its place in its batch.
        keys: Jobs with a common one run in their order.
        is_slow: Whether it will probably wait for the database or another system.
        is_alone: Whether it is a run by itself.
    """

    position: int
    item: DecodedMessage
    keys: frozenset[Hashable]
    is_slow: bool = True
    is_alone: bool = True


class JobQueue[J: Job]:
    """The jobs that no lane has taken yet. Any thread may use it.

    Args:
        jobs: The jobs, in their order.
        max_keys: A run with so many keys takes no further one.
        max_slow: Tells with how many slow jobs a run ends.
    """

    def __init__(
        self, jobs: Iterable[J], max_keys: float = inf, max_slow: Callable[[], float] = lambda: inf
    ) -> None:
        self._waiting = deque(jobs)
        self._max_keys = max_keys
        self._max_slow = max_slow
        self._held_keys: set[Hashable] = set()
        self._run_count = 0  # of those that have not ended
        self._is_closed = False
        self._changed = Condition()

    @property
    def remaining(self) -> list[J]:
        with self._changed:
            return list(self._waiting)

    def take(self) -> list[J]:
        """Wait for a run. It is empty if no further one will come."""
        with self._changed:
            while not self._is_closed:
                if run := self._choose_run():
                    self._run_count += 1
                    return run
                if self._run_count:
                    self._changed.wait()
                else:
                    self.close()
            return []

    def give_back(self, run: Sequence[J], unfinished: Sequence[J] = ()) -> None:
        """End a run, and free its keys. Its lane must then call `take` or `close`."""
        keys = set[Hashable]().union(*(job.keys for job in run))
        with self._changed:
            self._waiting.extendleft(reversed(unfinished))  # No earlier job has their keys.
            self._held_keys -= keys
            self._run_count -= 1
            if len(keys) > 1:  # One key frees at most one job, which this lane takes.
                self._changed.notify_all()

    def keep_keys(self) -> None:
        """End a run, and leave all later jobs with its keys for the next batch."""
        with self._changed:
            self._run_count -= 1

    def close(self) -> None:
        """Let no further run begin."""
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()

    def _choose_run(self) -> list[J]:
        run: list[J] = []
        passed: list[J] = []
        keys: set[Hashable] = set()
        blocked_keys = self._held_keys.copy()
        slow_count = 0
        max_slow = self._max_slow()
        while self._waiting and slow_count < max_slow:
            job = self._waiting.popleft()
            if not blocked_keys.isdisjoint(job.keys) or (run and not self._may_join(job, keys)):
                passed.append(job)
                blocked_keys |= job.keys
                continue
            run.append(job)
            keys |= job.keys
            slow_count += job.is_slow
            if job.is_alone:
                break
        self._waiting.extendleft(reversed(passed))
        self._held_keys |= keys
        return run

    def _may_join(self, job: J, keys_of_run: set[Hashable]) -> bool:
        return not job.is_alone and (len(keys_of_run) < self._max_keys or job.keys <= keys_of_run)
