"""Chooses the next step of one sequence of a sample.

A *moment* is a number of steps, not a time, so that a busy second gets more attention than an idle
month. A stop of the clock between due times does not count.
"""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field
from math import inf
from random import Random
from typing import NamedTuple, Protocol

from domain.messages import Task
from worker.testing.clock_stops import ClockStops
from worker.testing.process_steps import Message, NextSteps, Step, Subject

FOCUS_STEPS = 8  # on each side of the focus
_CALM_SHARE = 0.7  # of the sequences, which are disturbed only in their focus
_STOP_SHARE = 0.7  # of the messages and late steps, before which the clock stops between due times


@dataclass(frozen=True)
class Route:
    """A way through a process on which nothing is late.

    Attributes:
        arrivals: The moment of each message that the test has given. With `inf`, it comes last.
        results: For a class of task, the index of its result. Other tasks have their first.
        length: The number of steps, once it is measured.
    """

    arrivals: Mapping[Message, float]
    results: Mapping[type[Task], int] = field(default_factory=dict)
    length: int = FOCUS_STEPS


class Chooser(Protocol):
    def choose(self, next_steps: NextSteps, moment: int) -> Step: ...


class EvenChooser:
    """Gives all that can happen the same chance. That covers a short process best."""

    def __init__(self, random: Random, clock_stops: ClockStops) -> None:
        self._random = random
        self._clock_stops = clock_stops
        self._has_stopped = False

    def choose(self, next_steps: NextSteps, moment: int) -> Step:
        may_stop = not self._has_stopped and self._random.random() < 0.5
        stop = self._clock_stops.choose(next_steps, self._random) if may_stop else None
        self._has_stopped = stop is not None
        choices = list(steps_by_subject(next_steps).values())
        # A stop is of use only if something else follows it.
        if stop and choices:
            return stop
        if next_steps.clock_move:
            choices.append([next_steps.clock_move])
        return self._random.choice(self._random.choice(choices))


class RouteChooser:
    """Stays on a route."""

    def __init__(self, route: Route) -> None:
        self._route = route
        self._moments = dict[Subject, float](route.arrivals.items())

    def choose(self, next_steps: NextSteps, moment: int) -> Step:
        """Choose a step whose moment has come, or else move the clock, or else take the next."""
        steps = steps_by_subject(next_steps)
        for subject in steps:
            if subject not in self._moments:
                self._moments[subject] = self._plan(subject, moment)
        earliest = min((self._moments[each] for each in steps), default=inf)
        if earliest > moment and next_steps.clock_move:
            return next_steps.clock_move
        ready = {
            each: steps[each] for each in steps if self._moments[each] <= max(earliest, moment)
        }
        return self._choose_ready(ready, next_steps, moment)

    def _plan(self, subject: Subject, moment: int) -> int:
        """Return the moment for a step that has just become possible."""
        return moment

    def _choose_ready(
        self, ready: Mapping[Subject, list[Step]], next_steps: NextSteps, moment: int
    ) -> Step:
        oldest = min(ready, key=lambda each: self._moments[each])
        return self._with_result_of_route(ready[oldest])

    def _with_result_of_route(self, steps: list[Step]) -> Step:
        task = steps[0].task
        index = self._route.results.get(type(task), 0) if task else 0
        return steps[index % len(steps)]


class _Rates(NamedTuple):
    """How often one kind of disturbance happens in one sequence."""

    everywhere: float
    in_focus: float


class DisturbingChooser(RouteChooser):
    """Disturbs a route, mostly around the moment `focus`: steps are late, and results differ."""

    def __init__(self, route: Route, focus: int, random: Random, clock_stops: ClockStops) -> None:
        super().__init__(route)
        self._focus = focus
        self._random = random
        self._clock_stops = clock_stops
        # The rates vary, because some faults need a calm process, and others many mishaps.
        everywhere = [0.0] if random.random() < _CALM_SHARE else [0, 0.03, 0.1, 0.5, 1]
        in_focus = [0, 0.3, 0.6]
        self._rates_of_delays = _Rates(random.choice(everywhere), random.choice(in_focus))
        self._rates_of_results = _Rates(random.choice(everywhere), random.choice(in_focus))
        self._after_stop = {each for each in self._moments if random.random() < _STOP_SHARE}

    def _plan(self, subject: Subject, moment: int) -> int:
        if not self._is_disturbed(self._rates_of_delays, moment):
            return moment
        if self._random.random() < _STOP_SHARE:
            self._after_stop.add(subject)
        # Half of the delays are below two steps, and one in ten is above 17.
        delay = int(2 * self._random.paretovariate(1)) - 2
        return moment + min(delay, self._route.length + FOCUS_STEPS)

    def _choose_ready(
        self, ready: Mapping[Subject, list[Step]], next_steps: NextSteps, moment: int
    ) -> Step:
        subject = self._random.choice(list(ready))
        if subject in self._after_stop:
            self._after_stop.remove(subject)
            if stop := self._clock_stops.choose(next_steps, self._random):
                return stop
        # Far beyond the route, its results might repeat a task for ever.
        is_beyond_route = moment > 2 * self._route.length
        if is_beyond_route or self._is_disturbed(self._rates_of_results, moment):
            return self._random.choice(ready[subject])
        return self._with_result_of_route(ready[subject])

    def _is_disturbed(self, rates: _Rates, moment: int) -> bool:
        is_in_focus = abs(moment - self._focus) <= FOCUS_STEPS
        return self._random.random() < (max(rates) if is_in_focus else rates.everywhere)


def steps_by_subject(next_steps: NextSteps) -> dict[Subject, list[Step]]:
    """Group the steps other than the clock's. Only a task has several."""
    groups = defaultdict(list)
    for step in next_steps.steps:
        if step.subject:
            groups[step.subject].append(step)
    return groups
