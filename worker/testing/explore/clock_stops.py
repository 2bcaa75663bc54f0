"""Chooses where the clock of a sample stops between two due times."""

from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import timedelta
from random import Random

from worker.testing.explore.process_steps import NextSteps, Step

_SECOND = timedelta(seconds=1)
_MILLISECOND = timedelta(milliseconds=1)
_AIMED_SHARE = 0.6  # of the stops, if a delay fits
_CHAIN_SHARE = 0.3  # of the aimed stops, which allow for two delays in a row
_MAX_DELAYS = 20


class ClockStops:
    """Learns the delays of a process's follow-ups, and prefers the times at which they matter.

    Suppose that a command plans a mail for five seconds later. Hardly any random time in a month
    puts that mail beside a deadline. The times around five seconds before the deadline do.
    """

    def __init__(self) -> None:
        # A follow-up for a fixed date has another delay each time, so only frequent ones count.
        self._sequence_count_by_delay = Counter[timedelta]()

    def learn(self, delays: Iterable[timedelta]) -> None:
        """Note the delays of one sequence."""
        self._sequence_count_by_delay.update(sorted(set(delays)))

    def choose(self, next_steps: NextSteps, random: Random) -> Step | None:
        """Return a step that stops the clock before its next due time, if there is room."""
        if next_steps.next_due_at is None:
            return None
        gap = next_steps.next_due_at - next_steps.now
        due_in = [each.due_at - next_steps.now for each in next_steps.waiting]
        # The number of draws depends on the gap, which a schedule makes depend on the real time.
        # A separate generator keeps the other choices of the sequence the same in each run.
        separate = Random(random.random())
        distance = self._draw_distance(separate, gap, due_in)
        room = next_steps.until - next_steps.now
        if distance > room:
            distance = _SECOND * separate.randint(0, max(room // _SECOND, 0))
        return next_steps.stop_clock(distance) if distance else None

    def _draw_distance(
        self, random: Random, gap: timedelta, due_in: Sequence[timedelta]
    ) -> timedelta:
        aimed = [each for each in self._aim(random, [gap, *due_in]) if timedelta(0) < each < gap]
        if aimed and random.random() < _AIMED_SHARE:
            return random.choice(aimed)
        unit = _SECOND if gap > 2 * _SECOND else _MILLISECOND
        unit_count = gap // unit
        if unit_count < 2:
            return timedelta(0)
        # A handler may have a rule for the first minute, or for the last hour.
        margin = int(unit_count ** random.random())
        anywhere = random.randrange(1, unit_count)
        return unit * random.choice([margin, anywhere, anywhere, unit_count - margin])

    def _aim(self, random: Random, due_in: Sequence[timedelta]) -> list[timedelta]:
        """Return the stops after which a follow-up would be due just before or after another."""
        delays = [delay for delay, _ in self._sequence_count_by_delay.most_common(_MAX_DELAYS)]
        if delays and random.random() < _CHAIN_SHARE:
            delay_of_parent = random.choice(delays)
            delays = [delay_of_parent + each for each in delays]
        # Most other stops put the follow-up before the due time.
        (margin,) = random.choices([_MILLISECOND, -_MILLISECOND], weights=[4, 1])
        # If a delay leads exactly to a due time, no stop is needed to put both side by side.
        return [due - delay + margin for due in due_in for delay in delays if due != delay]
