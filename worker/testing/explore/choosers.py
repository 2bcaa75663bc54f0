"""Chooses the next step of one sequence of a sample.

A *moment* is a number of steps, not a time, so that a busy second gets more attention than an idle
month. A stop of the clock between due times does not count.
"""

from collections.abc import Mapping
from dataclasses import replace
from math import inf
from random import Random
from typing import NamedTuple, Protocol

from worker.testing.explore.clock_stops import ClockStops
from worker.testing.explore.process_steps import Message, NextSteps, Step, Subject
from worker.testing.explore.routes import Route

FOCUS_STEPS = 8  # half of the steps that are disturbed around a focus
_CALM_SHARE = 0.7  # of the sequences, which are disturbed only in their focus
_STOP_SHARE = 0.7  # of the messages and late steps, before which the clock stops between due times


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
        choices = list(next_steps.by_subject.values())
        # A stop is of use only if something else follows it.
        if stop and choices:
            return stop
        if next_steps.clock_move:
            choices.append([next_steps.clock_move])
        return self._random.choice(self._random.choice(choices))


class RouteChooser:
    """Stays on a route. `arrivals` has the moment of each message that the test has given."""

    def __init__(self, route: Route, arrivals: Mapping[Message, float]) -> None:
        self._route = route
        self._moments = dict[Subject, float](arrivals.items())

    def choose(self, next_steps: NextSteps, moment: int) -> Step:
        """Prefer steps that are ready, then early messages, the clock, and the next planned one."""
        steps = next_steps.by_subject
        for subject in steps:
            if subject not in self._moments:
                self._moments[subject] = self._plan(subject, moment)
        earliest = min((self._moments[each] for each in steps), default=inf)
        early_messages = [each for each in self._route.early_messages if each in steps]
        if earliest > moment and early_messages:
            self._moments[early_messages[0]] = earliest = moment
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

    def __init__(
        self,
        route: Route,
        arrivals: Mapping[Message, float],
        focus: int,
        random: Random,
        clock_stops: ClockStops,
    ) -> None:
        if focus <= FOCUS_STEPS and random.random() < 0.5:
            route = replace(route, early_messages=())  # They may come too late, too.
        super().__init__(route, arrivals)
        self._arrivals = arrivals
        # The start varies, so that a message in the focus meets the first mishap or a later one.
        first_moment = focus - random.randint(1, FOCUS_STEPS * 3 // 2)
        self._disturbed_moments = range(first_moment, first_moment + 2 * FOCUS_STEPS)
        self._random = random
        self._clock_stops = clock_stops
        # The rates vary, because some faults need a calm process, and others many mishaps.
        everywhere = [0.0] if random.random() < _CALM_SHARE else [0, 0.03, 0.1, 0.5, 1]
        self._rates_of_delays = _Rates(random.choice(everywhere), random.choice([0, 0.3, 0.6]))
        self._rates_of_results = _Rates(
            random.choice(everywhere), random.choice([0, 0, 0.3, 0.6, 1])
        )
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
        # With equal chances, a message would often slip behind the steps that it should race.
        weights = [4 if each in self._arrivals else 1 for each in ready]
        (subject,) = self._random.choices(list(ready), weights)
        if subject in self._after_stop:
            self._after_stop.remove(subject)
            if stop := self._clock_stops.choose(next_steps, self._random):
                return stop
        return self._choose_result(ready[subject], moment)

    def _choose_result(self, steps: list[Step], moment: int) -> Step:
        # Beyond the route, always the same result might repeat a task for ever.
        is_beyond_route = moment > self._route.length + 2 * FOCUS_STEPS
        if is_beyond_route and self._random.random() < 0.5:
            return self._random.choice(steps)
        usual = self._with_result_of_route(steps)
        others = [each for each in steps if each is not usual]
        if others and self._is_disturbed(self._rates_of_results, moment):
            return self._random.choice(others)
        return usual

    def _is_disturbed(self, rates: _Rates, moment: int) -> bool:
        is_in_focus = moment in self._disturbed_moments
        return self._random.random() < (max(rates) if is_in_focus else rates.everywhere)
