"""Tries every sequence of steps in a scenario, depth first, and reports a shortest failing one."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from inspect import iscoroutine
from traceback import format_exception_only
from typing import TYPE_CHECKING, NamedTuple

import pytest

from domain.exceptions import DomainError
from domain.messages import Command
from persistence.sandbox import Sandbox, open_sandbox
from worker.testing.backends import reading_settings_once
from worker.testing.lifespans import keeping_lifespans
from worker.testing.process_steps import (
    Messages,
    NextSteps,
    Step,
    TaskResults,
    UnlistedTask,
    read_messages,
)
from worker.testing.restoring import restoring
from worker.testing.source import UUID_PATTERN

if TYPE_CHECKING:
    from worker.testing.scenarios import World

DEFAULT_SEQUENCE_LIMIT = 2000
MAX_STEPS = 100
_SHOWN_STEPS_OF_ENDLESS_PROCESS = 8
_ERRORS_OF_PROJECT = (Exception, SystemExit, pytest.fail.Exception)

Lines = tuple[str, ...]


class _Failure(NamedTuple):
    """A failing sequence.

    Attributes:
        step_count: Its length.
        text: Its steps, and what has gone wrong.
        cause: The exception, if there was one.
    """

    step_count: int
    text: str
    cause: BaseException | None


def explore(
    world: "World",
    check: Callable[[], object],
    commands: Iterable[Command],
    events: Iterable[object],
    results: TaskResults,
    limit: int,
    within: timedelta | None,
) -> int:
    """Search a scenario, with the arguments and errors of `World.explore`."""
    __tracebackhide__ = True
    if not isinstance(within, timedelta | None):
        raise TypeError(f"`within` must be a timedelta, not {type(within).__name__}.")
    timeline = world.facade.timeline
    if timeline.has_commands_of_senders:
        raise ValueError(
            "A command that a client has sent with a date or a connection is still waiting."
            " Apply it by `advance` before `explore`, or pass it in `commands` instead."
        )
    until = datetime.max.replace(tzinfo=UTC) if within is None else world.now + within
    with (
        open_sandbox(timeline.component.database) as sandbox,
        _undoing(world, sandbox),
        reading_settings_once(),
        keeping_lifespans(),
    ):
        search = _Search(world, sandbox, check, results, limit, until)
        search.visit(read_messages(world, commands, events), (), None)
    if search.failure:
        is_cut_short = search.sequence_count > limit
        remark = "\nThe search has reached its `limit`, so it may miss a shorter one."
        text = search.failure.text + (remark if is_cut_short else "")
        raise AssertionError(text) from search.failure.cause
    if search.is_beyond_limit:
        raise AssertionError(
            f"The process has more than {limit:,} sequences, so not all were tried. Narrow the"
            " search: pass fewer `commands`, `events` or `results`, take the first steps before"
            " `explore`, or set or shorten `within`, which bounds the clock. Or raise `limit`."
        )
    return search.sequence_count


class _Search:
    """One search. After a failure, it goes on only among shorter sequences.

    Attributes:
        sequence_count: The sequences that have ended, have failed, or were too long to matter.
        failure: The shortest one so far.
    """

    def __init__(
        self,
        world: "World",
        sandbox: Sandbox,
        check: Callable[[], object],
        results: TaskResults,
        limit: int,
        until: datetime,
    ) -> None:
        self._world = world
        self._sandbox = sandbox
        self._check = check
        self._results = results
        self._limit = limit
        self._began_at, self._until = world.now, until
        self._min_untried_count = 0
        self.sequence_count = 0
        self.failure: _Failure | None = None

    @property
    def is_beyond_limit(self) -> bool:
        """Whether there are too many sequences. The first is always tried, as it may fail."""
        if self.failure or not self.sequence_count:
            return self.sequence_count > self._limit
        return self.sequence_count + self._min_untried_count > self._limit

    def visit(self, messages: Messages, lines: Lines, last: Step | None) -> None:
        """Try all sequences that begin with the steps in `lines`, which have been taken."""
        __tracebackhide__ = True
        next_steps = NextSteps(self._world, messages, self._began_at)
        try:
            steps = next_steps.find(self._results, self._until)
        except UnlistedTask as error:
            self._fail(lines, f"After them, {error}")
            return
        if not steps:
            self._run_check(lines)
            return
        if last and last.has_waited and not next_steps.has_new_follow_ups:
            # So far, the order is that of the sequence in which the clock moves after that message.
            steps = [step for step in steps if step.has_waited]
        self._min_untried_count += sum(step.min_sequences for step in steps)
        for step in steps:
            if self.is_beyond_limit:
                return
            if self.failure and len(lines) + 1 >= self.failure.step_count:
                self.sequence_count += 1
                return
            if len(lines) == MAX_STEPS:
                raise _endless_error(lines)
            self._min_untried_count -= step.min_sequences
            with _undoing(self._world, self._sandbox):
                self._take(step, (*lines, step.source))

    def _take(self, step: Step, lines: Lines) -> None:
        __tracebackhide__ = True
        try:
            refusal = _refusal_of(self._world, step)
        except _ERRORS_OF_PROJECT as error:
            self._fail(lines, f"The last one raises {_describe(error)}", error)
            return
        if refusal is None or (step.may_be_rejected and isinstance(refusal, DomainError)):
            self.visit(step.messages, lines, step)
            return
        reason = f"The last one would leave a dead letter: {_describe(refusal)}"
        self._fail(lines, reason, refusal, assertion=("assert world.error is None",))

    def _run_check(self, lines: Lines) -> None:
        try:
            verdict = self._check()
        except _ERRORS_OF_PROJECT as error:
            self._fail(lines, f"After them, `check` raises {_describe(error)}", error)
            return
        if iscoroutine(verdict):
            verdict.close()
            raise TypeError("`check` must be a plain function, not `async`.")
        if verdict is False:
            self._fail(lines, "After them, `check` returns False.")
        else:
            self.sequence_count += 1

    def _fail(
        self, lines: Lines, reason: str, cause: BaseException | None = None, assertion: Lines = ()
    ) -> None:
        source = _indent(lines + assertion or ("# none",))
        text = f"A shortest sequence that fails has these steps:\n\n{source}\n\n{reason}"
        if any(UUID_PATTERN.search(line.partition("  # ")[0]) for line in lines):
            text += "\nIf an id in these steps is random in your test, replace it by its variable."
        self.failure = _Failure(len(lines), text, cause)
        self.sequence_count += 1


def _refusal_of(world: "World", step: Step) -> Exception | None:
    """Take a step, and return the error that it has stored. Some steps leave the earlier one."""
    __tracebackhide__ = True
    earlier_error = world.error
    world.error = untouched = Exception()
    step.take()
    if world.error is not untouched:
        return world.error
    world.error = earlier_error
    return None


@contextmanager
def _undoing(world: "World", sandbox: Sandbox) -> Iterator[None]:
    error = world.error
    with sandbox.undoing(), world.facade.restoring(), restoring(world, "commands", "outcomes"):
        try:
            yield
        finally:
            world.error = error


def _indent(lines: Lines) -> str:
    return "\n".join(f"    {line}" for line in lines)


def _describe(error: BaseException) -> str:
    return "".join(format_exception_only(error)).rstrip()


def _endless_error(lines: Lines) -> AssertionError:
    return AssertionError(
        f"A sequence has more than {MAX_STEPS} steps, so the process may never end. If it repeats"
        " with a delay, set or shorten `within`, which bounds the clock. If it repeats at once, let"
        " a handler or a function of `results` end it. Its last steps:\n\n"
        + _indent(lines[-_SHOWN_STEPS_OF_ENDLESS_PROCESS:])
    )
