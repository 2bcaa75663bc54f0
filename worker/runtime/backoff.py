from collections.abc import Callable
from random import uniform
from typing import TypeVar

from worker.runtime.logs import Outage

T = TypeVar("T")
Errors = type[Exception] | tuple[type[Exception], ...]  # as `except` takes them


class Backoff:
    """The pauses between tries of one thing: each twice as long as the last, up to the longest."""

    def __init__(self, shortest: float, longest: float, jitter: float = 0.0) -> None:
        """In seconds. `jitter`: at most so many more, at random: two shall not wait in step."""
        self._shortest, self._longest, self._jitter = shortest, longest, jitter
        self._next = shortest

    def next_pause(self) -> float:
        pause, self._next = self._next, min(2 * self._next, self._longest)
        return pause + uniform(0, self._jitter)  # noqa: S311 - no secret

    def reset(self) -> None:
        self._next = self._shortest


class Patience(Backoff):
    """Repeats work, with backoff and jitter and without limit, until an outage is over."""

    def __init__(self, outage: Outage, errors: Errors, pause: Callable[[float], None]) -> None:
        """`outage` records the failures. `pause` waits between two tries; its errors end them."""
        super().__init__(0.1, 5.0, jitter=0.2)
        self._outage = outage
        self._errors = errors
        self._wait = pause

    def __call__(self, work: Callable[[], T]) -> T:
        while True:
            try:
                result = work()
            except self._errors as error:
                self.lost(error)
                self._wait(self.next_pause())
            else:
                self.back()
                return result

    @property
    def seconds(self) -> float:
        """The length of the current outage; 0 if there is none."""
        return self._outage.seconds

    def lost(self, error: Exception) -> None:
        self._outage.lost(error)

    def back(self) -> None:
        self._outage.back()
        self.reset()
