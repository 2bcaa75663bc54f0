"""Takes the steps of a sequence, checks its end, and undoes it, for each kind of search."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from inspect import isasyncgen, iscoroutine, isgenerator, isgeneratorfunction
from traceback import format_exception_only
from typing import NamedTuple

import pytest

from domain.exceptions import DomainError
from domain.messages import Command
from persistence.sandbox import Sandbox, open_sandbox, would_lead
from worker.testing.backends import reading_settings_once
from worker.testing.explore.process_steps import (
    Message,
    NextSteps,
    Scenario,
    Step,
    read_command,
    read_event,
)
from worker.testing.explore.source import UUID_PATTERN
from worker.testing.explore.task_results import TaskResults, UnlistedTask
from worker.testing.explore.transcript import Transcript
from worker.testing.lifespans import keeping_lifespans
from worker.testing.restoring import restoring

_SHOWN_STEPS_OF_ENDLESS_PROCESS = 8
_ERRORS_OF_PROJECT = (Exception, SystemExit, pytest.fail.Exception)
_NOT_A_PLAIN_CHECK = (
    "`check` must be a plain function, not `async` and no generator, or its body would not run."
    " Let it assert, or return a value such as `all(...)`."
)


class Position(NamedTuple):
    """How far a sequence has come.

    Attributes:
        steps: Those that it has taken.
        messages: Those that are on their way.
    """

    steps: tuple[Step, ...]
    messages: tuple[Message, ...]


@dataclass(eq=False)
class SequenceFailed(Exception):
    """A step or the check has failed.

    Attributes:
        steps: The steps up to the failure.
        reason: What has gone wrong.
        cause: The exception, if there was one.
        is_refusal: The last step only stores that exception in `world.error`.
    """

    steps: tuple[Step, ...]
    reason: str
    cause: BaseException | None = None
    is_refusal: bool = False


def require_count(name: str, value: int) -> int:
    """Return an argument of `explore`, or refuse it if it is no positive integer."""
    if isinstance(value, bool) or not isinstance(value, int):
        raise TypeError(f"`{name}` must be an integer, not {type(value).__name__}.")
    if value < 1:
        raise ValueError(f"`{name}` must be at least 1, not {value}.")
    return value


@contextmanager
def open_runner(
    world: Scenario, check: Callable[[], object], results: TaskResults, within: timedelta | None
) -> Iterator[Runner]:
    """Provide a runner, and undo all that it does. The arguments are those of `World.explore`."""
    if not isinstance(within, timedelta | None):
        raise TypeError(f"`within` must be a timedelta, not {type(within).__name__}.")
    if isgeneratorfunction(check):
        raise TypeError(_NOT_A_PLAIN_CHECK)
    timeline = world.facade.timeline
    if timeline.has_commands_of_senders:
        raise ValueError(
            "A command that a client has sent with a date or a connection is still waiting."
            " Apply it by `advance` before `explore`, or pass it in `commands` instead."
        )
    for service in timeline.component.definition.services:
        if not would_lead(timeline.component.database, service.database):
            raise ValueError(
                f"`explore` could not undo the commands of {service.name}. Its `database` must be"
                " one of SQLAlchemy, with psycopg 3 or SQLite, and have the URL of the fixture"
                " `world_database_url`."
            )
    until = datetime.max.replace(tzinfo=UTC) if within is None else timeline.now + within
    with open_sandbox(timeline.component.database) as sandbox:
        runner = Runner(world, sandbox, check, results, until)
        with runner.undoing(), reading_settings_once(), keeping_lifespans():
            yield runner


class Runner:
    """Runs the steps that a search chooses, and raises `SequenceFailed` if they fail."""

    def __init__(
        self,
        world: Scenario,
        sandbox: Sandbox,
        check: Callable[[], object],
        results: TaskResults,
        until: datetime,
    ) -> None:
        self._world = world
        self._sandbox = sandbox
        self._check = check
        self._results = results
        self._until = until

    def start(self, commands: Iterable[Command], events: Iterable[object]) -> Position:
        """Return the position from which all sequences begin."""
        facade = self._world.facade
        messages = [read_command(facade, each) for each in commands]
        messages += (read_event(facade, each) for each in events)
        return Position((), tuple(messages))

    def next_steps(self, position: Position) -> NextSteps:
        """Return the possible steps. The scenario must be at this position."""
        try:
            return NextSteps(self._world, position.messages, self._results, self._until)
        except UnlistedTask as error:
            raise SequenceFailed(position.steps, f"After them, {error}") from None

    def take(self, position: Position, step: Step) -> Position:
        """Take a step, and return the position after it."""
        __tracebackhide__ = True
        steps = (*position.steps, step)
        try:
            refusal = self._refusal_of(step)
        except _ERRORS_OF_PROJECT as error:
            raise SequenceFailed(steps, f"The last one raises {_describe(error)}", error) from None
        is_expected = step.may_be_rejected and isinstance(refusal, DomainError)
        if refusal is not None and not is_expected:
            reason = f"The last one would leave a dead letter: {_describe(refusal)}"
            raise SequenceFailed(steps, reason, refusal, is_refusal=True)
        remaining = (each for each in position.messages if each is not step.subject)
        return Position(steps, (*remaining, *map(self._read_caused, step.causes)))

    def check(self, position: Position) -> None:
        """Call the test's check at the end of a sequence."""
        __tracebackhide__ = True
        try:
            verdict = self._check()
            has_passed = verdict is None or bool(verdict)
        except _ERRORS_OF_PROJECT as error:
            reason = f"After them, `check` raises {_describe(error)}"
            raise SequenceFailed(position.steps, reason, error) from None
        if iscoroutine(verdict):
            verdict.close()
        if iscoroutine(verdict) or isgenerator(verdict) or isasyncgen(verdict):
            raise TypeError(_NOT_A_PLAIN_CHECK)
        if not has_passed:
            reason = f"After them, `check` returns {verdict!r}."
            if verdict is not False:
                reason += " That is a false value. If it means no failure, return None instead."
            raise SequenceFailed(position.steps, reason)

    @contextmanager
    def undoing(self) -> Iterator[None]:
        """Undo the steps of a block. An exception that leaves the block must end the search."""
        world = self._world
        error = world.error
        with (
            self._sandbox.undoing(),
            world.facade.restoring(),
            restoring(world, "commands", "outcomes"),
        ):
            try:
                yield
            finally:
                world.error = error

    def describe(self, failure: SequenceFailed) -> str:
        """Return the steps of a failure as source, and its reason."""
        lines = self._write(failure.steps)
        if failure.is_refusal:
            lines.append("assert world.error is None")
        text = f"{_indent(lines or ['# none'])}\n\n{failure.reason}"
        if any(UUID_PATTERN.search(line.partition("  # ")[0]) for line in lines):
            text += "\nIf an id in these steps is random in your test, replace it by its variable."
        return text

    def endless_error(self, position: Position, max_steps: int, advice: str) -> AssertionError:
        """Return the error for too long a sequence, with advice for a process that does end."""
        last_lines = self._write(position.steps)[-_SHOWN_STEPS_OF_ENDLESS_PROCESS:]
        return AssertionError(
            f"A sequence has more than {max_steps:,} steps, so the process may never end. If it"
            " repeats with a delay, set or shorten `within`, which bounds the clock. If it repeats"
            " at once, let a handler or a function of `results` end it. If it is only long,"
            f" {advice}. Its last steps:\n\n{_indent(last_lines)}"
        )

    def _refusal_of(self, step: Step) -> Exception | None:
        """Take a step, and return the error that it stores. Some steps leave the earlier one."""
        __tracebackhide__ = True
        world = self._world
        earlier_error = world.error
        world.error = untouched = Exception()
        step.take()
        if world.error is not untouched:
            return world.error
        world.error = earlier_error
        return None

    def _read_caused(self, message: object) -> Message:
        try:
            if isinstance(message, Command):
                return read_command(self._world.facade, message)
            return read_event(self._world.facade, message)
        except (TypeError, ValueError, LookupError) as error:
            error.add_note(f"`Causes` takes commands and foreign events, and has got {message!r}.")
            error.add_note("Pass the result of the task as `result=`.")
            raise

    def _write(self, steps: Iterable[Step]) -> list[str]:
        ids: dict[str, object] = {}
        for name in ("id", "other_id"):
            with suppress(LookupError):  # There is no fixture `kind`.
                ids[f"world.{name}"] = getattr(self._world, name)
        transcript = Transcript(ids)
        return [step.write(transcript) for step in steps]


def _indent(lines: Iterable[str]) -> str:
    return "\n".join(f"    {line}" for line in lines)


def _describe(error: BaseException) -> str:
    return "".join(format_exception_only(error)).rstrip()
