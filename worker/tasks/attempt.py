"""Runs one attempt of a task: decodes it, calls its method, and encodes the follow-ups."""

import decimal
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import Context, copy_context
from dataclasses import dataclass, field, replace
from datetime import timedelta
from time import monotonic
from typing import Any, NamedTuple

from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from domain.messages import Task
from domain.plain_errors import rejection_code
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED, DEAD_LETTER_KIND_WRONG_SHARD
from persistence.waiting.tasks.claims import ClaimedTask
from schemas.errors import Undecodable
from worker.amqp.wire import ReceivedMessage, message_from_stored_command, to_storable_text
from worker.component import Component
from worker.definition.async_task_handler import AsyncTaskHandler, await_give_up_method
from worker.definition.give_up import is_give_up_type
from worker.definition.retry_later import RetryLater, checked_retry_delay
from worker.definition.task_handler import (
    BaseTaskHandler,
    TaskHandler,
    call_give_up_method,
    call_handle,
    set_context,
)
from worker.dispatch import ProjectCodeGuard
from worker.processing.decoding import CommandDecoder, may_be_known_to_another_release
from worker.processing.failure_texts import (
    masked_error_class_and_message,
    masked_error_message,
    masked_traceback,
    traceback_without_messages,
)
from worker.processing.follow_ups import EncodedFollowUp, FollowUpEncoder
from worker.processing.headers import build_context
from worker.processing.ownership import WrongShard
from worker.runtime.exceptions import TaskTimeout
from worker.runtime.logs.standard_logging import running_command
from worker.settings import Settings
from worker.tasks.giving_up import given_up_task_and_reason
from worker.tasks.lifespan import Lifespan
from worker.tasks.timeouts import await_in_time


@dataclass(frozen=True, slots=True)
class Succeeded:
    """The task's method has returned these follow-ups."""

    follow_ups: Sequence[EncodedFollowUp]


@dataclass(frozen=True, slots=True)
class Deferred:
    """The task's method has raised `RetryLater`."""

    after: timedelta


@dataclass(frozen=True, slots=True)
class AttemptFailed:
    """The attempt has raised or timed out. The task is retried until `retry_for` is over.

    Attributes:
        error_name: The class of the error. Unlike the reason, it quotes no data and can be logged.
        reason: The error's class and message.
        traceback: Where the error was raised, or where the thread is stuck.
        loggable_traceback: The same without the messages of exceptions, which may quote data.
        is_readable: False if the task could not be decoded.
        error: The exception, for an error tracker.
    """

    error_name: str
    reason: str
    traceback: str | None
    loggable_traceback: str | None
    is_readable: bool = True
    error: BaseException | None = field(default=None, compare=False, repr=False)

    @classmethod
    def from_error(cls, error: Exception) -> AttemptFailed:
        reason = masked_error_class_and_message(error)
        frames = traceback_without_messages(error)
        return cls(type(error).__name__, reason, masked_traceback(error), frames, error=error)


@dataclass(frozen=True, slots=True)
class FailedForGood:
    """Another attempt cannot help, so the task becomes a dead letter of this kind at once.

    Attributes:
        kind: The kind of the dead letter.
        reason: The explanation for people.
        traceback: Where the project's code has raised, if it has.
        errors: The validation errors of each field, if the task cannot be decoded.
        is_readable: False if the task could not be decoded.
        error: The exception, for an error tracker.
    """

    kind: str
    reason: str
    traceback: str | None = None
    errors: Mapping[str, list[str]] = field(default_factory=dict)
    is_readable: bool = True
    error: BaseException | None = field(default=None, compare=False, repr=False)


AttemptResult = Succeeded | Deferred | AttemptFailed | FailedForGood


class FinishedAttempt(NamedTuple):
    """An attempt whose result is not recorded yet. It has taken `seconds`."""

    task: ClaimedTask
    result: AttemptResult
    seconds: float = 0.0


class _Runner:
    """The steps of an attempt before and after the call of its method."""

    def __init__(self, component: Component) -> None:
        self._component = component
        self._guard = ProjectCodeGuard()
        self._decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
        self._follow_up_encoder = FollowUpEncoder(component)

    @contextmanager
    def _running(self, task: ClaimedTask) -> Iterator[ReceivedMessage]:
        """Name a task in the log and in a span, and provide its message."""
        message = message_from_stored_command(task.message)
        running_command.set((task.command_id, task.type))
        span = self._component.tracing.task_span(task.type, message.headers, message.message_id)
        with span:
            yield message

    def _decode(self, message: ReceivedMessage) -> Task | AttemptFailed | FailedForGood:
        decoded = self._decoder.decode(message)
        if decoded.error is not None:
            return replace(_failure_from_decoding(decoded.error), is_readable=False)
        assert isinstance(decoded.command, Task)
        return decoded.command

    def _succeed(
        self, task: Task, message: ReceivedMessage, follow_ups: Sequence[FollowUp]
    ) -> Succeeded:
        now = self._component.database.last_known_time()
        return Succeeded(self._follow_up_encoder.encode(follow_ups, task, message, now))


class AttemptRunner(_Runner):
    """Runs tasks with one instance of a `TaskHandler`. Each thread has a runner of its own.

    Args:
        component: The component whose tasks these are.
        create_handler: Creates the instance. If it raises, that attempt of a task fails.
    """

    def __init__(
        self, component: Component, create_handler: Callable[[], TaskHandler[Any]]
    ) -> None:
        super().__init__(component)
        self._create_handler = create_handler
        self._handler: TaskHandler[Any] | None = None

    def run(self, task: ClaimedTask) -> AttemptResult:
        """Run a task once. Every exception of the project's code becomes a result."""
        try:
            with self._guard:
                if self._handler is None:
                    # It is created in the thread's context, which attempts copy.
                    self._handler = self._create_handler()
            return isolated_context().run(self._handle, self._handler, task)
        except Exception as error:  # A handler can raise anything.
            return _failure_from_error(error)

    def _handle(self, handler: TaskHandler[Any], claimed: ClaimedTask) -> AttemptResult:
        with self._running(claimed) as message, self._guard:
            task = self._decode(message)
            if not isinstance(task, Task):
                return task
            try:
                follow_ups = call_method(handler, task, message, self._component.settings)
            except RetryLater as request:
                return Deferred(checked_retry_delay(request.after))
            return self._succeed(task, message, follow_ups)


class AsyncAttemptRunner(_Runner):
    """Runs tasks with one instance of an `AsyncTaskHandler`, one after another.

    Args:
        component: The component whose tasks these are.
        create_handler: Creates the instance. If it raises, that attempt of a task fails.
        lifespan: That of the handler class.

    Attributes:
        context: The context in which the instance was created. Each attempt needs a copy of it.
    """

    def __init__(
        self,
        component: Component,
        create_handler: Callable[[], AsyncTaskHandler[Any]],
        lifespan: Lifespan,
    ) -> None:
        super().__init__(component)
        # An empty one: attempts would share the objects in any other, such as Sentry's scope.
        self.context = Context()
        self._create_handler = create_handler
        self._lifespan = lifespan
        self._handler: AsyncTaskHandler[Any] | None = None

    async def run(self, task: ClaimedTask, started_at: float) -> AttemptResult:
        """Run a task once, in an asyncio task of its own. Every exception becomes a result."""
        try:
            with self._guard:
                await self._lifespan.enter()
                if self._handler is None:
                    self._handler = self._create_handler()
                    self.context = copy_context()
            isolate_decimals()
            return await self._handle(self._handler, task, started_at)
        except Exception as error:  # A handler can raise anything.
            return _failure_from_error(error)

    async def _handle(
        self, handler: AsyncTaskHandler[Any], claimed: ClaimedTask, started_at: float
    ) -> AttemptResult:
        with self._running(claimed) as message, self._guard:
            task = self._decode(message)
            if not isinstance(task, Task):
                return task
            seconds = type(handler).timeout.total_seconds()
            spent_seconds = monotonic() - started_at
            if spent_seconds >= seconds:  # The loop was blocked, and the lease may be over by now.
                raise TaskTimeout(seconds)
            call = await_method(handler, task, message, self._component.settings)
            try:
                follow_ups = await await_in_time(call, seconds, spent_seconds)
            except RetryLater as request:
                return Deferred(checked_retry_delay(request.after))
            return self._succeed(task, message, follow_ups)


def attempt_number(message: ReceivedMessage) -> int:
    """Return the number of the attempt that a stored task waits for, since its last replay."""
    return message.retry_headers.attempt().counted_attempts


def call_method(
    handler: TaskHandler[Any], task: Task, message: ReceivedMessage, settings: Settings
) -> list[FollowUp]:
    """Call the method under `@handles` or, for a give-up task, that under `@on_give_up`."""
    _give_context(handler, task, message, settings)
    if is_give_up_type(message.type or ""):
        return call_give_up_method(handler, *given_up_task_and_reason(task, message))
    return call_handle(handler, task)


async def await_method(
    handler: AsyncTaskHandler[Any], task: Task, message: ReceivedMessage, settings: Settings
) -> list[FollowUp]:
    """Await the method under `@handles` or, for a give-up task, that under `@on_give_up`."""
    _give_context(handler, task, message, settings)
    if is_give_up_type(message.type or ""):
        return await await_give_up_method(handler, *given_up_task_and_reason(task, message))
    return await handler.handle(task)


def _give_context(
    handler: BaseTaskHandler[Any], task: Task, message: ReceivedMessage, settings: Settings
) -> None:
    set_context(handler, build_context(settings, message, task.command_id, attempt_number(message)))


def isolated_context() -> Context:
    """Copy the present context, and the decimal context in it."""
    context = copy_context()
    context.run(isolate_decimals)
    return context


def isolate_decimals() -> None:
    """Give the present context a decimal context of its own, because that is changed in place."""
    decimal.setcontext(decimal.getcontext().copy())


def _failure_from_decoding(error: Exception) -> AttemptFailed | FailedForGood:
    # An unknown version or field is retried: in a rolling update, the next process may know it.
    if isinstance(error, Undecodable) and not may_be_known_to_another_release(error):
        traceback = masked_traceback(error.bug) if error.bug else None
        errors = error.errors or {}
        return FailedForGood(error.kind, error.reason, traceback, errors, error=error.bug or error)
    return _failure_from_error(error)


def _failure_from_error(error: Exception) -> AttemptFailed | FailedForGood:
    if isinstance(error, DomainError):
        return failure_from_rejection(error)
    if isinstance(error, WrongShard):  # A retry would repeat the work, with the same result.
        return FailedForGood(DEAD_LETTER_KIND_WRONG_SHARD, str(error), error=error)
    return AttemptFailed.from_error(error)


def failure_from_rejection(rejection: DomainError) -> FailedForGood:
    code = rejection_code(rejection)
    # Unlike the rejection of a command, this one may quote a request to another system.
    reason = to_storable_text(f"{code}: {masked_error_message(rejection)}")
    traceback = masked_traceback(rejection)
    return FailedForGood(DEAD_LETTER_KIND_REJECTED, reason, traceback, error=rejection)
