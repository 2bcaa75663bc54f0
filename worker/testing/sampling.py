"""Tries random sequences of steps in a scenario.

An even choice at each step would deliver all messages at the start, and the first failed task or
late answer would end the process. So a sequence follows a *route*, on which all is on time, and
is disturbed mostly around one *focus*. The focuses of a sample cover the whole route. A *moment* is
a number of steps, so that a busy second gets more attention than an idle month.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import timedelta
from math import inf, sqrt
from random import Random
from uuid import UUID

from domain.messages import Task
from worker.testing.clock_stops import ClockStops
from worker.testing.process_steps import Message, NextSteps, Step, Subject
from worker.testing.sequences import Position, Runner, SequenceFailed, require_count

DEFAULT_MAX_STEPS = 2000
_FOCUS_STEPS = 6
_SEQUENCES_PER_MEASUREMENT = 5
_MIN_GROWTH_OF_ROUTE = 1.25
_GOLDEN_RATIO = (1 + sqrt(5)) / 2  # The fractions of its multiples leave no large gap.


@dataclass(frozen=True)
class Route:
    """A way through a process on which nothing is late.

    Attributes:
        results: For a class of task, the index of its result. Other tasks have their first.
        early_messages: Those that arrive at once. The test's other messages come last.
        length: The number of steps, once it is measured.
    """

    results: Mapping[type[Task], int] = field(default_factory=dict)
    early_messages: tuple[Message, ...] = ()
    length: int = _FOCUS_STEPS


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
        self._routes: list[Route] = []  # Each is longer than the one before it.
        self._other_results: list[tuple[type[Task], int]] = []  # all but the first of each class
        self._max_length = 0

    def run(self, size: int) -> int:
        """Try so many sequences, and return their number. A failure is an `AssertionError`."""
        __tracebackhide__ = True
        routes = self._candidate_routes()
        for number in range(require_count("sample", size)):
            try:
                if number % _SEQUENCES_PER_MEASUREMENT == 0 and (route := next(routes, None)):
                    self._measure(route)
                self._try(self._draw_chooser(number))
            except SequenceFailed as failure:
                heading = f"Sequence {number + 1} of the sample fails. It has these steps:"
                text = f"{heading}\n\n{self._runner.describe(failure)}"
                raise AssertionError(text) from failure.cause
        return size

    @property
    def _longest_route(self) -> Route:
        return self._routes[-1] if self._routes else Route()

    def _candidate_routes(self) -> Iterator[Route]:
        """Vary the longest route so far, since the first results may end the process early."""
        yield Route()
        yield from self._routes_with_other_results()
        for message in self._start.messages:
            base = self._longest_route
            yield replace(base, early_messages=(*base.early_messages, message))
            if self._longest_route.length > base.length:
                yield from self._routes_with_other_results()

    def _routes_with_other_results(self) -> Iterator[Route]:
        for task_class, index in self._other_results:  # The list grows as sequences find tasks.
            base = self._longest_route
            yield replace(base, results={**base.results, task_class: index})

    def _measure(self, route: Route) -> None:
        """Keep a route if it leads clearly further than the others, and ends."""
        with self._runner.undoing():
            position, has_ended = self._walk(Punctual(route, self._start.messages))
        length = len(position.steps)
        min_length = self._routes[-1].length * _MIN_GROWTH_OF_ROUTE if self._routes else 0
        if has_ended and length > min_length:
            self._routes.append(replace(route, length=length))

    def _draw_chooser(self, number: int) -> "Disturbed":
        random = Random(f"{self._seed}/{number}")
        routes = self._routes or [Route()]
        (route,) = random.choices(routes, weights=[each.length for each in routes])
        share = (Random(f"{self._seed}").random() + number * _GOLDEN_RATIO) % 1
        focus = _focus_at(share, route.length)
        messages = self._start.messages
        return Disturbed(route, messages, random, focus, self._max_length, self._clock_stops)

    def _try(self, chooser: "Disturbed") -> None:
        with self._runner.undoing():
            position, has_ended = self._walk(chooser)
            if not has_ended:
                raise self._runner.endless_error(position, self._max_steps, "raise `max_steps`")
            self._runner.check(position)

    def _walk(self, chooser: "Punctual") -> tuple[Position, bool]:
        """Take steps, and return the last position and whether the sequence has ended there."""
        position = self._start
        next_steps = self._runner.next_steps(position)
        delays: list[timedelta] = []
        while next_steps.steps and chooser.moment < self._max_steps:
            self._learn_results(next_steps)
            known_ids = {each.command.command_id for each in next_steps.waiting}
            position = self._runner.take(position, chooser.choose(next_steps))
            next_steps = self._runner.next_steps(position)
            delays += _new_delays(next_steps, known_ids)
        self._clock_stops.learn(delays)
        has_ended = not next_steps.steps
        if has_ended:
            self._max_length = max(self._max_length, chooser.moment)
        return position, has_ended

    def _learn_results(self, next_steps: NextSteps) -> None:
        for steps in _by_subject(next_steps).values():
            for index, step in enumerate(steps[1:], start=1):
                if step.task and (type(step.task), index) not in self._other_results:
                    self._other_results.append((type(step.task), index))


class Punctual:
    """Chooses the steps of one sequence that stays on its route.

    Attributes:
        moment: The number of steps so far, without the stops of the clock.
    """

    def __init__(self, route: Route, messages: tuple[Message, ...]) -> None:
        self.moment = 0
        self._route = route
        self._moments: dict[Subject, float] = {
            each: 0 if each in route.early_messages else inf for each in messages
        }

    def choose(self, next_steps: NextSteps) -> Step:
        """Choose a step whose moment has come, or else move the clock, or else take the next."""
        steps_by_subject = _by_subject(next_steps)
        for subject in steps_by_subject:
            if subject not in self._moments:
                self._moments[subject] = self._plan(subject)
        moments = {each: max(self._moments[each], self.moment) for each in steps_by_subject}
        earliest = min(moments.values(), default=inf)
        if earliest > self.moment and next_steps.next_due_at:
            self.moment += 1
            return next_steps.steps[-1]
        subject = self._choose_subject([each for each in moments if moments[each] == earliest])
        if stop := self._stop_before(subject, next_steps):
            return stop
        self.moment += 1
        steps = steps_by_subject[subject]
        return self._choose_result(steps) if len(steps) > 1 else steps[0]

    def _plan(self, subject: Subject) -> float:
        return self.moment

    def _choose_subject(self, subjects: list[Subject]) -> Subject:
        return min(subjects, key=self._moments.__getitem__)

    def _stop_before(self, subject: Subject, next_steps: NextSteps) -> Step | None:
        return None

    def _choose_result(self, steps: list[Step]) -> Step:
        task = steps[0].task
        index = self._route.results.get(type(task), 0) if task else 0
        return steps[index % len(steps)]


class Disturbed(Punctual):
    """Chooses the steps of one random sequence. Some come late, and some tasks end otherwise.

    Args:
        route: What happens where nothing is disturbed.
        messages: Those that the test has given.
        random: The source of chance.
        focus: The moment from which some steps are much disturbed, and many messages arrive.
        max_length: That of the longest sequence so far.
        clock_stops: Chooses how far the clock moves before a late step.
    """

    def __init__(
        self,
        route: Route,
        messages: tuple[Message, ...],
        random: Random,
        focus: int,
        max_length: int,
        clock_stops: ClockStops,
    ) -> None:
        super().__init__(route, messages)
        self._random = random
        self._focus = focus
        self._clock_stops = clock_stops
        # Each sequence has its own rates: some faults need a calm process, and others many mishaps.
        rates = [0, 0, 0, 0.02, 0.1, 0.5]
        self._rate_of_delays = random.choice(rates)
        self._rate_of_other_results = random.choice([*rates, 1])
        self._after_stop: set[Subject] = {each for each in messages if random.random() < 0.7}
        for message in messages:
            if message not in route.early_messages:
                self._moments[message] = self._draw_arrival(max_length)

    def _draw_arrival(self, max_length: int) -> float:
        # Messages race only if they are close. And one that ends the process must often come last.
        in_focus = self._focus + self._random.randrange(_focus_width(self._route.length))
        anywhere = self._random.randint(0, max_length)
        (moment,) = self._random.choices([in_focus, anywhere, inf], weights=[11, 5, 4])
        return moment

    def _is_disturbed(self, rate: float) -> bool:
        is_in_focus = -_FOCUS_STEPS <= self.moment - self._focus <= 2 * _FOCUS_STEPS
        return self._random.random() < (max(rate, 0.4) if is_in_focus else rate)

    def _plan(self, subject: Subject) -> float:
        if not self._is_disturbed(self._rate_of_delays):
            return self.moment
        if self._random.random() < 0.6:
            self._after_stop.add(subject)
        # Half of the delays are below two steps, and one in ten is above 18.
        delay = int(2 * self._random.paretovariate(1)) - 2
        return self.moment + min(delay, self._route.length + _FOCUS_STEPS)

    def _choose_subject(self, subjects: list[Subject]) -> Subject:
        return self._random.choice(subjects)

    def _stop_before(self, subject: Subject, next_steps: NextSteps) -> Step | None:
        if subject not in self._after_stop or not next_steps.next_due_at:
            return None
        self._after_stop.remove(subject)
        gap = next_steps.next_due_at - next_steps.now
        due_in = [each.due_at - next_steps.now for each in next_steps.waiting]
        # A gap may depend on the real time. With its own generator, it affects no other choice.
        delay = self._clock_stops.choose(Random(self._random.random()), gap, due_in)
        return next_steps.stop_clock(delay) if delay else None

    def _choose_result(self, steps: list[Step]) -> Step:
        # Far beyond the route, its results might repeat a task for ever.
        is_beyond_route = self.moment > 2 * self._route.length
        if is_beyond_route or self._is_disturbed(self._rate_of_other_results):
            return self._random.choice(steps)
        return super()._choose_result(steps)


def _focus_width(length: int) -> int:
    return min(_FOCUS_STEPS, length + 1)


def _focus_at(share: float, length: int) -> int:
    """Turn a number from 0 to 1 into a moment. The start and the end of a process get the most."""
    edge = min(2 * _FOCUS_STEPS, length)
    lead = _focus_width(length) // 2
    if share < 0.15:
        return int(edge * share / 0.15 / 2) - lead
    if share < 0.3:
        return length - int(edge * (share - 0.15) / 0.15) - lead
    return int(length * (share - 0.3) / 0.7) - lead


def _by_subject(next_steps: NextSteps) -> dict[Subject, list[Step]]:
    """Group the steps other than the clock's. Only a task has several."""
    steps_by_subject = defaultdict(list)
    for step in next_steps.steps:
        if step.subject:
            steps_by_subject[step.subject].append(step)
    return steps_by_subject


def _new_delays(next_steps: NextSteps, known_ids: Collection[UUID]) -> Iterator[timedelta]:
    for each in next_steps.waiting:
        if each.command.command_id not in known_ids and each.due_at > next_steps.now:
            yield each.due_at - next_steps.now
