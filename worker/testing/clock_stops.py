"""Chooses where the clock of a sample stops between two due times."""

from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import timedelta
from random import Random

_SECOND = timedelta(seconds=1)
_MILLISECOND = timedelta(milliseconds=1)
_AIMED_SHARE = 0.6
_CHAIN_SHARE = 0.3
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

    def choose(self, random: Random, gap: timedelta, due_in: Sequence[timedelta]) -> timedelta:
        """Return how far the clock moves: less than `gap`, and perhaps not at all.

        Args:
            random: The source of chance.
            gap: The time until the next due time.
            due_in: The time until each follow-up is due.
        """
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
        margin = random.choice([_MILLISECOND, -_MILLISECOND])
        # Where both are equal, the clock need not move for that.
        return [due - delay + margin for due in due_in for delay in delays if due != delay]
