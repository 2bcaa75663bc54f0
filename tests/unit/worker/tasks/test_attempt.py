"""What one attempt makes of all that a task's method can return or raise."""

import asyncio
import decimal
import inspect
import sys
from concurrent.futures import ThreadPoolExecutor
from contextvars import ContextVar
from datetime import timedelta

import pytest

from domain import DomainError, handles
from tests.sample import odd_errors
from tests.sample.with_tasks import Charge, Confirm
from tests.unit.worker.tasks.harness import BOOKING_ID, LoopPlaces, TaskHarness
from worker import AsyncTaskHandler, RetryLater, TaskHandler
from worker.tasks.attempt import (
    AttemptFailed,
    AttemptRunner,
    Deferred,
)

HOUR = timedelta(hours=1)
TENANT = ContextVar("tenant", default="nobody")


class CardBlocked(DomainError):
    code = "card-blocked"


class WithSteps:
    """A handler that calls one of the test's functions in each attempt."""

    def __init__(self, steps):
        super().__init__(None, None)
        self.steps = steps
        TENANT.set("the handler's")
        decimal.getcontext().prec = 20


class Calling(WithSteps, TaskHandler):
    @handles(Charge)
    def charge(self, task):
        return next(self.steps)()


class CallingInHandle(Calling):
    def handle(self, task):
        return next(self.steps)()


class CallingOnSharedLoop(WithSteps, AsyncTaskHandler):
    concurrency = 1

    @handles(Charge)
    async def charge(self, task):
        await asyncio.sleep(0)
        return next(self.steps)()


each_kind = pytest.mark.parametrize("handler", [Calling, CallingOnSharedLoop])


@pytest.fixture
def attempts(sqlite):
    """Return a function that makes one attempt for each step, as one thread of a pool does."""
    harness = TaskHarness(sqlite)
    task = harness.claim()

    def run(handler, *steps):
        remaining = iter(steps)
        if handler is CallingOnSharedLoop:
            places = LoopPlaces(harness.component, handler, lambda: handler(remaining))
            results = [places.attempt(task) for _ in steps]
            places.leave()
            return results
        runner = AttemptRunner(harness.component, lambda: handler(remaining))
        with ThreadPoolExecutor(1) as thread:
            futures = [thread.submit(runner.run, task) for _ in steps]
        assert all(future.exception() is None for future in futures), "an exception has escaped"
        return [future.result() for future in futures]

    return run


def raising(error):
    def step():
        raise error

    return step


@each_kind
def test_the_commands_that_a_method_returns_become_follow_ups(attempts, handler):
    confirm = Confirm(booking_id=BOOKING_ID)
    results = attempts(handler, lambda: None, lambda: confirm, lambda: [confirm, confirm])
    assert [len(result.follow_ups) for result in results] == [0, 1, 2]


@each_kind
def test_retry_later_is_a_deferral(attempts, handler):
    assert attempts(handler, raising(RetryLater(after=HOUR))) == [Deferred(HOUR)]


@each_kind
def test_a_domain_error_is_final_and_shows_no_password(attempts, handler):
    (failure,) = attempts(handler, raising(CardBlocked("by https://shop:s3cret@pay.example/")))
    assert failure.kind == "rejected"
    assert failure.reason.startswith("card-blocked: by https://shop:")
    assert "in step" in failure.traceback
    assert "s3cret" not in failure.reason + failure.traceback


@each_kind
def test_any_other_exception_is_an_ordinary_failure_that_names_it(attempts, handler):
    steps = {name: lambda name=name: odd_errors.raise_odd(name) for name in odd_errors.CLASSES}
    steps["SystemExit"] = sys.exit
    if handler is not Calling:
        del steps["Exhausted"]  # Python replaces a `StopIteration` that leaves a coroutine.
    for name, failure in zip(steps, attempts(handler, *steps.values()), strict=True):
        assert isinstance(failure, AttemptFailed)
        assert failure.reason.removeprefix("Quit: ").startswith(name)


@each_kind
def test_each_attempt_begins_with_the_context_that_its_handler_was_created_in(attempts, handler):
    seen = []

    def look_and_change():
        seen.append((TENANT.get(), decimal.getcontext().prec))
        TENANT.set("a customer")
        decimal.getcontext().prec = 2

    attempts(handler, look_and_change, look_and_change)
    assert seen == [("the handler's", 20)] * 2


async def answer():
    return Confirm(booking_id=BOOKING_ID)


class Pending:
    def __await__(self):
        yield


@pytest.mark.parametrize("handler", [Calling, CallingInHandle])
def test_a_plain_method_that_returns_something_to_await_has_failed(attempts, handler):
    async def stream():
        yield

    first, second, third = coroutines = [answer() for _ in range(3)]
    for failure in attempts(handler, lambda: first, lambda: [second, third], Pending, stream):
        assert isinstance(failure, AttemptFailed)
        assert f"{handler.__name__} for Charge has returned" in failure.reason
        assert "`AsyncTaskHandler`" in failure.reason
    # Python warns of a coroutine that is freed before it is closed.
    assert set(map(inspect.getcoroutinestate, coroutines)) == {inspect.CORO_CLOSED}


def test_a_plain_method_may_run_an_event_loop_of_its_own(attempts):
    results = attempts(Calling, *[lambda: asyncio.run(answer())] * 2)
    assert [len(result.follow_ups) for result in results] == [1, 1]
