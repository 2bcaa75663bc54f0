"""Tries every sequence of steps in a scenario, depth first, and reports a shortest failing one."""

from collections.abc import Generator

from worker.testing.explore.process_steps import Step
from worker.testing.explore.sequences import Position, Runner, SequenceFailed, require_count

DEFAULT_SEQUENCE_LIMIT = 2000
DEFAULT_MAX_STEPS = 100
_OFFER_OF_SAMPLE = "pass `sample=200`, which tries 200 random sequences"


class FullSearch:
    """One search of all sequences. After a failure, it goes on only among shorter ones."""

    def __init__(self, runner: Runner, limit: int, max_steps: int | None) -> None:
        self._runner = runner
        self._limit = limit
        self._max_steps = (
            DEFAULT_MAX_STEPS if max_steps is None else require_count("max_steps", max_steps)
        )
        self._min_untried_count = 0
        self._sequence_count = 0  # those that have ended, have failed, or were too long to matter
        self._failure: SequenceFailed | None = None  # the shortest so far

    def run(self, start: Position) -> int:
        """Return the number of sequences, or raise an `AssertionError`."""
        __tracebackhide__ = True
        self._visit_all(start)
        if self._failure:
            text = "A shortest sequence that fails has these steps:\n\n"
            text += self._runner.describe(self._failure)
            if self._is_beyond_limit:
                text += "\nThe search has reached its `limit`, so it may miss a shorter one."
            raise AssertionError(text) from self._failure.cause
        if self._is_beyond_limit:
            raise AssertionError(
                f"The process has more than {self._limit:,} sequences, so not all were tried."
                " Narrow the search: pass fewer `commands`, `events` or `results`, take the first"
                " steps before `explore`, or set or shorten `within`, which bounds the clock. Or"
                f" raise `limit`. Or {_OFFER_OF_SAMPLE}."
            )
        return self._sequence_count

    @property
    def _is_beyond_limit(self) -> bool:
        """Whether there are too many sequences. The first is always tried, as it may fail."""
        if self._failure or not self._sequence_count:
            return self._sequence_count > self._limit
        return self._sequence_count + self._min_untried_count > self._limit

    def _visit_all(self, start: Position) -> None:
        __tracebackhide__ = True
        # With recursion, Python's limit on it would bound `max_steps`.
        visits = [self._visit(start)]
        try:
            while visits:
                if position := next(visits[-1], None):
                    visits.append(self._visit(position))
                else:
                    visits.pop()
        finally:
            for visit in reversed(visits):
                visit.close()

    def _visit(self, position: Position) -> Generator[Position]:
        """Take each possible step, yield the position after it, and undo it."""
        __tracebackhide__ = True
        try:
            steps = self._find_steps_or_check(position)
        except SequenceFailed as failure:
            self._record(failure)
            return
        self._min_untried_count += sum(step.min_sequences for step in steps)
        for step in steps:
            if self._is_beyond_limit:
                return
            if self._failure and len(position.steps) + 1 >= len(self._failure.steps):
                self._sequence_count += 1
                return
            if len(position.steps) == self._max_steps:
                advice = f"raise `max_steps`, or {_OFFER_OF_SAMPLE}"
                raise self._runner.endless_error(position, self._max_steps, advice)
            self._min_untried_count -= step.min_sequences
            with self._runner.undoing():
                try:
                    yield self._runner.take(position, step)
                except SequenceFailed as failure:
                    self._record(failure)

    def _find_steps_or_check(self, position: Position) -> list[Step]:
        next_steps = self._runner.next_steps(position)
        if not next_steps.steps:
            self._runner.check(position)
            self._sequence_count += 1
        last_has_waited = position.steps and position.steps[-1].has_waited
        if last_has_waited and not next_steps.has_new_follow_ups:
            # So far, the order is that of the sequence in which the clock moves after that message.
            return [step for step in next_steps.steps if step.has_waited]
        return next_steps.steps

    def _record(self, failure: SequenceFailed) -> None:
        self._failure = failure
        self._sequence_count += 1
