"""Tries random sequences of steps in a scenario.

In a long process, an even choice at each step would deliver all messages at the start, and the
first failed task or late answer would end it. So most sequences follow a *route*, on which all is
on time, and are disturbed around one *focus*. The focuses of a sample cover the whole route.
"""

from collections.abc import Collection, Iterator
from datetime import timedelta
from math import inf, sqrt
from random import Random
from uuid import UUID

from worker.testing.explore.choosers import (
    FOCUS_STEPS,
    Chooser,
    DisturbingChooser,
    EvenChooser,
    RouteChooser,
)
from worker.testing.explore.clock_stops import ClockStops
from worker.testing.explore.process_steps import NextSteps
from worker.testing.explore.routes import Route, RouteFinder
from worker.testing.explore.sequences import Position, Runner, SequenceFailed, require_count

DEFAULT_MAX_STEPS = 2000
_MAX_EVEN_SHARE = 0.5  # of the sequences; a longer process gets fewer
_SHARE_OF_EACH_EDGE = 0.15  # of the focuses, at the start of the route and at its end
# Messages race only if they are close. And one that ends the process must often come last.
_WEIGHTS_OF_ARRIVALS = (55, 25, 20)  # in the focus, anywhere, last
_GOLDEN_RATIO = (1 + sqrt(5)) / 2  # The fractions of its multiples leave no large gap.


class Sample:
    """Runs random sequences. They depend only on the seed, so a larger sample adds to a smaller."""

    def __init__(self, runner: Runner, start: Position, seed: int, max_steps: int | None) -> None:
        self._runner = runner
        self._start = start
        self._seed = seed
        self._max_steps = (
            DEFAULT_MAX_STEPS if max_steps is None else require_count("max_steps", max_steps)
        )
        self._clock_stops = ClockStops()
        self._route_finder = RouteFinder(start.messages, self._measure)
        self._first_fraction = Random(f"{seed}").random()
        self._max_length = 0

    def run(self, size: int) -> int:
        """Try `size` sequences, and return their number. A failure is an `AssertionError`."""
        __tracebackhide__ = True
        step_count = 0
        for number in range(require_count("sample", size)):
            try:
                self._route_finder.go_on(step_count)
                step_count = self._try(self._draw_chooser(number))
            except SequenceFailed as failure:
                heading = f"Sequence {number + 1} of the sample fails. It has these steps:"
                text = f"{heading}\n\n{self._runner.describe(failure)}"
                raise AssertionError(text) from failure.cause
        return size

    def _measure(self, route: Route, max_steps: float) -> tuple[int, bool]:
        chooser = RouteChooser(route, dict.fromkeys(self._start.messages, inf))
        with self._runner.undoing():
            position, has_ended = self._walk(chooser, min(max_steps, self._max_steps))
        return len(position.steps), has_ended

    def _draw_chooser(self, number: int) -> Chooser:
        random = Random(f"{self._seed}/{number}")
        routes = self._route_finder.routes
        shortness = min(1, FOCUS_STEPS / routes[-1].length)
        if random.random() < _MAX_EVEN_SHARE * shortness:
            return EvenChooser(random, self._clock_stops)
        (route,) = random.choices(routes, weights=[each.length for each in routes])
        fraction = (self._first_fraction + number * _GOLDEN_RATIO) % 1
        focus = _focus_at(fraction, route.length)
        arrivals = {each: self._draw_arrival(random, focus) for each in self._start.messages}
        return DisturbingChooser(route, arrivals, focus, random, self._clock_stops)

    def _draw_arrival(self, random: Random, focus: int) -> float:
        in_focus = focus + random.randint(-FOCUS_STEPS // 2, FOCUS_STEPS // 2)
        anywhere = random.randint(0, self._max_length)
        (moment,) = random.choices([in_focus, anywhere, inf], weights=_WEIGHTS_OF_ARRIVALS)
        return moment

    def _try(self, chooser: Chooser) -> int:
        """Run and check one sequence, and return the number of its steps."""
        with self._runner.undoing():
            position, has_ended = self._walk(chooser, self._max_steps)
            if not has_ended:
                raise self._runner.endless_error(position, self._max_steps, "raise `max_steps`")
            self._runner.check(position)
        return len(position.steps)

    def _walk(self, chooser: Chooser, max_steps: float) -> tuple[Position, bool]:
        """Take steps, and return the last position and whether the sequence has ended there."""
        position = self._start
        next_steps = self._runner.next_steps(position)
        delays: list[timedelta] = []
        moment = 0
        while next_steps.steps:
            if moment == max_steps:
                return position, False
            self._route_finder.learn(next_steps)
            known_ids = {each.command.command_id for each in next_steps.waiting}
            step = chooser.choose(next_steps, moment)
            position = self._runner.take(position, step)
            next_steps = self._runner.next_steps(position)
            delays += _new_delays(next_steps, known_ids)
            if not step.is_stop:
                moment += 1
        self._clock_stops.learn(delays)
        self._max_length = max(self._max_length, moment)
        return position, True


def _focus_at(fraction: float, length: int) -> int:
    """Turn a number from 0 to 1 into a moment. The start and the end of a route get the most."""
    share_of_edges = 2 * _SHARE_OF_EACH_EDGE
    if fraction >= share_of_edges:
        return int(length * (fraction - share_of_edges) / (1 - share_of_edges))
    edge_length = min(2 * FOCUS_STEPS, length)
    is_end, depth = divmod(fraction / _SHARE_OF_EACH_EDGE, 1)
    distance = int(edge_length * depth**2)
    return length - distance if is_end else distance


def _new_delays(next_steps: NextSteps, known_ids: Collection[UUID]) -> Iterator[timedelta]:
    for each in next_steps.waiting:
        if each.command.command_id not in known_ids and each.due_at > next_steps.now:
            yield each.due_at - next_steps.now
