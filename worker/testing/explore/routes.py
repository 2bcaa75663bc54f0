"""Finds the ways through a process that lead furthest, which the sequences of a sample follow."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import combinations
from math import inf

from domain.messages import Task
from worker.testing.explore.process_steps import Message, NextSteps

_ASSUMED_LENGTH = 8
_MIN_GROWTH = 1.25
_STEPS_FOR_OTHER_RESULTS = 400
# Measuring may take this many steps at once, and later a share of the steps of the sample.
_FIRST_BUDGET = 200
_BUDGET_SHARE = 0.2


@dataclass(frozen=True)
class Route:
    """A way through a process on which nothing is late.

    Attributes:
        early_messages: They arrive before the clock moves, each when nothing else is left to do.
            The other messages of the test come last.
        results: For a class of task, the index of its result. Other tasks have their first.
        length: The number of steps.
    """

    early_messages: tuple[Message, ...] = ()
    results: Mapping[type[Task], int] = field(default_factory=dict)
    length: int = _ASSUMED_LENGTH


class RouteFinder:
    """Varies the longest route, since a process may need certain results or messages to go on.

    Args:
        messages: The messages that the test has given.
        measure: Runs a route up to a number of steps. Returns its length, and whether it has ended.
    """

    def __init__(
        self, messages: tuple[Message, ...], measure: Callable[[Route, float], tuple[int, bool]]
    ) -> None:
        self._messages = messages
        self._measure = measure
        self._found: list[Route] = []
        self._other_results: list[tuple[type[Task], int]] = []  # all but the first of each class
        self._budget: float = _FIRST_BUDGET
        self._candidates = self._list_candidates()

    @property
    def routes(self) -> list[Route]:
        """The routes so far, with the longest last."""
        return self._found or [Route()]

    def learn(self, next_steps: NextSteps) -> None:
        """Note how many results the due tasks have."""
        for steps in next_steps.by_subject.values():
            for index, step in enumerate(steps[1:], start=1):
                if step.task and (type(step.task), index) not in self._other_results:
                    self._other_results.append((type(step.task), index))

    def go_on(self, sampled_step_count: int) -> None:
        """Measure further routes, in proportion to the steps sampled since the last call."""
        self._budget += sampled_step_count * _BUDGET_SHARE
        while self._budget > 0 and (candidate := next(self._candidates, None)):
            length, has_ended = self._measure(candidate, self._max_steps_of(candidate))
            self._budget -= length
            if has_ended and length:
                self._consider(replace(candidate, length=length))

    def _max_steps_of(self, candidate: Route) -> float:
        # A result other than the first is often a failure, which may repeat its task for ever.
        if candidate.results:
            return max(_STEPS_FOR_OTHER_RESULTS, 2 * self.routes[-1].length)
        return inf

    def _consider(self, route: Route) -> None:
        longest = self.routes[-1]
        needs_fewer_messages = set(route.early_messages) < set(longest.early_messages)
        if not self._found or route.length > longest.length * _MIN_GROWTH:
            self._found.append(route)
        elif needs_fewer_messages and route.length * _MIN_GROWTH >= longest.length:
            self._found[-1] = route

    def _list_candidates(self) -> Iterator[Route]:
        yield Route()
        yield from self._with_other_results()
        singles = [(each,) for each in self._messages]
        all_but_one = [_without(self._messages, each) for each in self._messages]
        pairs = combinations(self._messages, 2)
        groups = dict.fromkeys([*singles, *all_but_one, self._messages, *pairs])
        for group in filter(None, groups):
            longest = self.routes[-1]
            yield replace(longest, early_messages=group)
            if self.routes[-1] != longest:
                yield from self._with_other_results()
                yield from self._with_fewer_messages()

    def _with_other_results(self) -> Iterator[Route]:
        for task_class, index in self._other_results:  # The list grows as new tasks are found.
            longest = self.routes[-1]
            yield replace(longest, results={**longest.results, task_class: index})

    def _with_fewer_messages(self) -> Iterator[Route]:
        for message in self.routes[-1].early_messages:
            longest = self.routes[-1]
            yield replace(longest, early_messages=_without(longest.early_messages, message))


def _without(messages: tuple[Message, ...], message: Message) -> tuple[Message, ...]:
    return tuple(each for each in messages if each is not message)
