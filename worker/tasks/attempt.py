"""Runs one attempt of a task: decodes it, calls its method, and encodes the follow-ups."""

import decimal
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future
from contextvars import Context, copy_context
from dataclasses import dataclass, field, replace
from datetime import timedelta
from math import inf
from typing import Any, NamedTuple, TypeVar

from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from domain.messages import Task
from domain.plain_errors import rejection_code
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED, DEAD_LETTER_KIND_WRONG_SHARD
from persistence.waiting.task_claims import ClaimedTask
from schemas.errors import Undecodable
from worker.amqp.wire import ReceivedMessage, message_from_stored_command, to_storable_text
from worker.component import Component
from worker.definition.give_up import is_give_up_type
from worker.definition.retry_later import RetryLater, checked_retry_delay
from worker.definition.task_handler import (
    TaskHandler,
    call_give_up_method,
    event_loop_of,
    set_context,
)
from worker.dispatch import ProjectCodeGuard
from worker.processing.context import build_context
from worker.processing.decoding import CommandDecoder, may_be_known_to_another_release
from worker.processing.error_texts import (
    masked_error_class_and_message,
    masked_error_message,
    masked_traceback,
    traceback_without_messages,
)
from worker.processing.follow_ups import EncodedFollowUp, FollowUpEncoder
from worker.processing.ownership import WrongShard
from worker.runtime.event_loop import EventLoop
from worker.runtime.standard_logging import running_command
from worker.settings import Settings
from worker.tasks.giving_up import given_up_task_and_reason

T = TypeVar("T")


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
    def from_error(cls, error: Exception) -> "AttemptFailed":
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


class AttemptRunner:
    """Runs tasks with one instance of a handler class. Each thread has a runner of its own.

    Args:
        component: The component whose tasks these are.
        create_handler: Creates the instance. If it raises, that attempt of a task fails.
    """

    def __init__(
        self, component: Component, create_handler: Callable[[], TaskHandler[Any]]
    ) -> None:
        self._component = component
        self._create_handler = create_handler
        self._guard = ProjectCodeGuard()
        self._decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
        self._follow_up_encoder = FollowUpEncoder(component)
        self._handler: TaskHandler[Any] | None = None
        self._event_loop: EventLoop | None = None

    @property
    def cancels_at(self) -> float:
        """The monotonic time at which its latest coroutine times out. Any thread may read this."""
        return -inf if self._event_loop is None else self._event_loop.cancels_at

    def wait_for(self, future: Future[T]) -> T:
        """Return the result of a future. The handler's event loop keeps running meanwhile."""
        if self._event_loop:
            self._event_loop.run_until_done(future)
        return future.result()

    def run(self, task: ClaimedTask) -> AttemptResult:
        """Run a task once. Every exception of the project's code becomes a result."""
        try:
            with self._guard:
                self._discard_handler_if_broken()
                if self._handler is None:
                    # It is created in the thread's context, which attempts copy.
                    self._handler = self._create_handler()
                    self._event_loop = event_loop_of(self._handler)
            return isolated_context().run(self._run_in_span, self._handler, task)
        except Exception as error:  # A handler can raise anything.
            return _failure_from_error(error)

    def _discard_handler_if_broken(self) -> None:
        if self._event_loop and self._event_loop.has_cancelled_leftovers:
            broken_loop = self._event_loop
            self._handler = self._event_loop = None
            broken_loop.close()

    def _run_in_span(self, handler: TaskHandler[Any], task: ClaimedTask) -> AttemptResult:
        message = message_from_stored_command(task.message)
        running_command.set((task.command_id, task.type))
        span = self._component.tracing.task_span(task.type, message.headers, message.message_id)
        with span, self._guard:
            return self._decode_and_handle(handler, message)

    def _decode_and_handle(
        self, handler: TaskHandler[Any], message: ReceivedMessage
    ) -> AttemptResult:
        decoded = self._decoder.decode(message)
        if decoded.error is not None:
            return replace(_failure_from_decoding(decoded.error), is_readable=False)
        assert isinstance(decoded.command, Task)
        try:
            follow_ups = call_method(handler, decoded.command, message, self._component.settings)
        except RetryLater as request:
            return Deferred(checked_retry_delay(request.after))
        now = self._component.database.last_known_time()
        return Succeeded(self._follow_up_encoder.encode(follow_ups, decoded.command, message, now))


def attempt_number(message: ReceivedMessage) -> int:
    """Return the number of the attempt that a stored task waits for, since its last replay."""
    return message.retry_headers.attempt().counted_attempts


def call_method(
    handler: TaskHandler[Any], task: Task, message: ReceivedMessage, settings: Settings
) -> list[FollowUp]:
    """Call the method under `@handles` or, for a give-up task, that under `@on_give_up`."""
    set_context(handler, build_context(settings, message, task.command_id, attempt_number(message)))
    if is_give_up_type(message.type or ""):
        return call_give_up_method(handler, *given_up_task_and_reason(task, message))
    return handler.handle(task)


def isolated_context() -> Context:
    """Copy the present context, and the decimal context in it, which is changed in place."""
    context = copy_context()
    context.run(decimal.setcontext, decimal.getcontext().copy())
    return context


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
