"""Tries random sequences of steps in a scenario.

In a long process, an even choice at each step would deliver all messages at the start, and the
first failed task or late answer would end it. So most sequences follow a *route*, on which all is
on time, and are disturbed around one *focus*. The focuses of a sample cover the whole route.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import timedelta
from math import inf, sqrt
from random import Random
from uuid import UUID

from domain.messages import Task
from worker.testing.choosers import (
    FOCUS_STEPS,
    Chooser,
    DisturbingChooser,
    EvenChooser,
    Route,
    RouteChooser,
    steps_by_subject,
)
from worker.testing.clock_stops import ClockStops
from worker.testing.process_steps import NextSteps
from worker.testing.sequences import Position, Runner, SequenceFailed, require_count

DEFAULT_MAX_STEPS = 2000
_MAX_EVEN_SHARE = 0.5  # of the sequences; a longer process gets fewer
_SHARE_OF_EACH_EDGE = 0.15  # of the focuses, at the start of the route and at its end
# Measuring routes may take so many steps at once, and then a share of those of the sequences.
_FIRST_MEASURING_STEPS = 100
_MEASURING_SHARE = 0.2
_MIN_GROWTH_OF_ROUTE = 1.25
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
        self._first_share = Random(f"{seed}").random()
        self._first_route = Route(dict.fromkeys(start.messages, inf))
        self._routes: list[Route] = []  # Each is longer than the one before it.
        self._other_results: list[tuple[type[Task], int]] = []  # all but the first of each class
        self._max_length = 0
        self._measuring_budget: float = _FIRST_MEASURING_STEPS

    def run(self, size: int) -> int:
        """Try so many sequences, and return their number. A failure is an `AssertionError`."""
        __tracebackhide__ = True
        routes = self._candidate_routes()
        for number in range(require_count("sample", size)):
            try:
                while self._measuring_budget > 0 and (route := next(routes, None)):
                    self._measure(route)
                self._try(self._draw_chooser(number))
            except SequenceFailed as failure:
                heading = f"Sequence {number + 1} of the sample fails. It has these steps:"
                text = f"{heading}\n\n{self._runner.describe(failure)}"
                raise AssertionError(text) from failure.cause
        return size

    @property
    def _longest_route(self) -> Route:
        return self._routes[-1] if self._routes else self._first_route

    def _candidate_routes(self) -> Iterator[Route]:
        """Vary the longest route so far. The process may need another result, or a message."""
        yield self._first_route
        yield from self._routes_with_other_results()
        for message in self._start.messages:
            base = self._longest_route
            yield replace(base, arrivals={**base.arrivals, message: 0})
            if self._longest_route.length > base.length:
                yield from self._routes_with_other_results()

    def _routes_with_other_results(self) -> Iterator[Route]:
        for task_class, index in self._other_results:  # The list grows as sequences find tasks.
            base = self._longest_route
            yield replace(base, results={**base.results, task_class: index})

    def _measure(self, route: Route) -> None:
        """Keep a route if it leads clearly further than the others, and ends."""
        with self._runner.undoing():
            position, has_ended = self._walk(RouteChooser(route))
        length = len(position.steps)
        self._measuring_budget -= length
        min_length = self._routes[-1].length * _MIN_GROWTH_OF_ROUTE if self._routes else 0
        if has_ended and length > min_length:
            self._routes.append(replace(route, length=length))

    def _draw_chooser(self, number: int) -> Chooser:
        random = Random(f"{self._seed}/{number}")
        shortness = min(1, FOCUS_STEPS / self._longest_route.length)
        if random.random() < _MAX_EVEN_SHARE * shortness:
            return EvenChooser(random, self._clock_stops)
        routes = self._routes or [self._first_route]
        (route,) = random.choices(routes, weights=[each.length for each in routes])
        share = (self._first_share + number * _GOLDEN_RATIO) % 1
        focus = _focus_at(share, route.length)
        arrivals = {
            message: self._draw_arrival(random, focus) if moment == inf else moment
            for message, moment in route.arrivals.items()
        }
        return DisturbingChooser(
            replace(route, arrivals=arrivals), focus, random, self._clock_stops
        )

    def _draw_arrival(self, random: Random, focus: int) -> float:
        # Messages race only if they are close. And one that ends the process must often come last.
        in_focus = focus + random.randint(-FOCUS_STEPS // 2, FOCUS_STEPS // 2)
        anywhere = random.randint(0, self._max_length)
        (moment,) = random.choices([in_focus, anywhere, inf], weights=[55, 25, 20])
        return moment

    def _try(self, chooser: Chooser) -> None:
        with self._runner.undoing():
            position, has_ended = self._walk(chooser)
            if not has_ended:
                raise self._runner.endless_error(position, self._max_steps, "raise `max_steps`")
            self._runner.check(position)
        self._measuring_budget += len(position.steps) * _MEASURING_SHARE

    def _walk(self, chooser: Chooser) -> tuple[Position, bool]:
        """Take steps, and return the last position and whether the sequence has ended there."""
        position = self._start
        next_steps = self._runner.next_steps(position)
        delays: list[timedelta] = []
        moment = 0
        while next_steps.steps:
            if moment == self._max_steps:
                return position, False
            self._learn_results(next_steps)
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

    def _learn_results(self, next_steps: NextSteps) -> None:
        for steps in steps_by_subject(next_steps).values():
            for index, step in enumerate(steps[1:], start=1):
                if step.task and (type(step.task), index) not in self._other_results:
                    self._other_results.append((type(step.task), index))


def _focus_at(share: float, length: int) -> int:
    """Turn a number from 0 to 1 into a moment. The start and the end of a route get the most."""
    share_of_edges = 2 * _SHARE_OF_EACH_EDGE
    if share >= share_of_edges:
        return int(length * (share - share_of_edges) / (1 - share_of_edges))
    edge_length = min(2 * FOCUS_STEPS, length)
    is_end, depth = divmod(share / _SHARE_OF_EACH_EDGE, 1)
    distance = int(edge_length * depth**2)
    return length - distance if is_end else distance


def _new_delays(next_steps: NextSteps, known_ids: Collection[UUID]) -> Iterator[timedelta]:
    for each in next_steps.waiting:
        if each.command.command_id not in known_ids and each.due_at > next_steps.now:
            yield each.due_at - next_steps.now
