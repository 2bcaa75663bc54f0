"""Coroutines, `RetryLater` and `@on_give_up` in scenarios and through `wire`."""

import asyncio
from contextlib import suppress
from datetime import timedelta

import pytest

from domain import DomainError, handles
from domain.introspection import DefinitionError
from persistence.tables import dead_letters
from tests.sample import with_tasks
from tests.sample.with_tasks import Book, Charge, Confirm, Decline
from worker import AsyncTaskHandler, RetryLater, TaskHandler, on_give_up
from worker.runtime.exceptions import TaskTimeout
from worker.testing import Wire, World
from worker.testing.backends import MemoryBackend
from worker.testing.scenarios import Facade

BOOKING_ID = 7
MINUTE = timedelta(minutes=1)


class Refused(DomainError):
    """The provider refuses the request."""

    code = "refused"


class Payments(TaskHandler):
    timeout = timedelta(seconds=0.2)
    retry_for = 5 * MINUTE

    @handles(Charge)
    def charge(self, task: Charge) -> Confirm:
        provider.answer()
        return Confirm(booking_id=task.booking_id)

    @on_give_up(Charge)
    def decline(self, task: Charge, reason: str) -> Decline:
        provider.give_ups.append((task, reason))
        provider.answer()
        return Decline(booking_id=task.booking_id)


class AsyncPayments(AsyncTaskHandler):
    timeout = Payments.timeout
    retry_for = Payments.retry_for

    @handles(Charge)
    async def charge(self, task: Charge) -> Confirm:
        await provider.answer_async()
        return Confirm(booking_id=task.booking_id)

    @on_give_up(Charge)
    async def decline(self, task: Charge, reason: str) -> Decline:
        provider.give_ups.append((task, reason))
        await provider.answer_async()
        return Decline(booking_id=task.booking_id)


class ReturningCoroutines(Payments):
    @handles(Charge)
    def charge(self, task):
        return provider.answer_async()

    @on_give_up(Charge)
    def decline(self, task, reason):
        return provider.answer_async()


class Provider:
    def __init__(self) -> None:
        self.troubles: list[Exception | str] = []
        self.give_ups: list[tuple[Charge, str]] = []

    def answer(self) -> None:
        if self.troubles:
            raise self.troubles.pop(0)

    async def answer_async(self) -> None:
        if self.troubles[:1] == ["hang"]:
            del self.troubles[0]
            await asyncio.Event().wait()
        self.answer()


provider = Provider()
only_coroutines = pytest.mark.parametrize("handler", [AsyncPayments])


@pytest.fixture(params=[Payments, AsyncPayments])
def handler(request):
    return request.param


@pytest.fixture(params=["world", "wire"])
def booked(request, monkeypatch, handler):
    """A scenario in memory, or a `Wire` on SQLite, in which one `Charge` is due."""
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    monkeypatch.setattr(with_tasks, "TASK_HANDLERS", (handler,))
    monkeypatch.setitem(globals(), "provider", Provider())
    if request.param == "world":
        world = World(Facade(with_tasks.BOOKING, MemoryBackend()))
        world.handle(Book(booking_id=BOOKING_ID))
        return world
    database = request.getfixturevalue("sqlite")
    with_tasks.make_table(database.engine)
    wire = Wire(database, with_tasks.__name__)
    wire.send("booking.Book", booking_id=BOOKING_ID)
    return wire


def waiting_classes(tester):
    return [type(follow_up.command) for follow_up in tester.follow_ups]


def letter_kinds(tester):
    database = tester.database if isinstance(tester, World) else tester.component.database
    return [letter.kind for letter in database.read(dead_letters.select())]


def test_a_scenario_refuses_a_coroutine_in_a_task_handler(monkeypatch):
    handler = type("Own", (TaskHandler,), {"charge": AsyncPayments.charge})
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    monkeypatch.setattr(with_tasks, "TASK_HANDLERS", (handler,))
    with pytest.raises(DefinitionError, match=r"Own\.charge is `async`.* `AsyncTaskHandler`"):
        World(Facade(with_tasks.BOOKING, MemoryBackend())).handle(Book(booking_id=BOOKING_ID))


@pytest.mark.parametrize("handler", [ReturningCoroutines])
def test_a_plain_method_that_returns_a_coroutine_fails_its_attempt(booked):
    (charge,) = booked.tasks
    with pytest.raises(TypeError, match="`AsyncTaskHandler`"):
        booked.run_task(charge)
    assert booked.tasks == [charge]
    with pytest.raises(TypeError, match="`AsyncTaskHandler`"):
        booked.give_up(charge)
    assert len(booked.tasks) == 1


@only_coroutines
def test_a_coroutine_runs_and_is_cancelled_at_its_timeout(booked):
    (charge,) = booked.tasks
    provider.troubles = ["hang", TimeoutError("of the client")]
    with pytest.raises(TaskTimeout, match=r"after 0\.2 s"):
        booked.run_task(charge)
    with pytest.raises(TimeoutError, match="of the client"):
        booked.run_task(charge)
    booked.run_task(charge)
    assert waiting_classes(booked) == [Confirm]


@pytest.mark.parametrize(
    ("handler", "trouble", "error"),
    [(Payments, ConnectionError(), ConnectionError), (AsyncPayments, "hang", TaskTimeout)],
)
def test_an_async_test_awaits_each_end_of_an_attempt(booked, trouble, error):
    async def test() -> None:
        (charge,) = booked.tasks
        provider.troubles = [trouble, RetryLater(after=timedelta(0)), Refused("no")]
        with pytest.raises(error):
            await booked.run_task_async(charge)
        await booked.run_task_async(charge)
        assert booked.tasks == [charge]
        with suppress(Refused):  # Only `wire` raises it.
            await booked.run_task_async(charge)

    asyncio.run(test())
    assert (waiting_classes(booked), letter_kinds(booked)) == ([Decline], ["rejected"])


@pytest.mark.parametrize("booked", ["world"], indirect=True)
def test_only_a_task_that_has_succeeded_is_completed(booked):
    for booking_id in (1, 2, 3):
        booked.handle(Book(booking_id=booking_id))
    retried, refused, given_up, awaited = booked.tasks
    provider.troubles = [RetryLater(after=timedelta(0)), Refused("no")]
    booked.run_task(retried)
    booked.run_task(refused)
    booked.give_up(given_up)
    assert (len(provider.give_ups), booked.completed_tasks) == (2, [])
    asyncio.run(booked.run_task_async(awaited))
    booked.run_task(retried)
    assert booked.completed_tasks == [awaited, retried]


def test_an_async_test_can_run_a_task_without_awaiting_it(booked):
    async def test() -> None:
        booked.run_task(booked.tasks[0])

    asyncio.run(test())
    assert waiting_classes(booked) == [Confirm]


def test_a_deferred_task_is_due_again_at_its_time(booked):
    (charge,) = booked.tasks
    provider.troubles = [RetryLater(after=MINUTE)]
    booked.run_task(charge)
    booked.advance(MINUTE - timedelta(seconds=1))
    assert booked.tasks == []
    booked.advance(timedelta(seconds=1))
    assert booked.tasks == [charge]


@only_coroutines
def test_a_group_of_deferrals_counts_as_the_longest(booked):
    (charge,) = booked.tasks
    requests = [RetryLater(after=MINUTE), ExceptionGroup("inner", [RetryLater(after=2 * MINUTE)])]
    provider.troubles = [
        ExceptionGroup("mixed", [*requests, ConnectionError()]),
        ExceptionGroup("calls", requests),
    ]
    with pytest.raises(ExceptionGroup, match="mixed"):
        booked.run_task(charge)
    booked.run_task(charge)
    assert [follow_up.due_at for follow_up in booked.follow_ups] == [booked.now + 2 * MINUTE]


def test_deferrals_end_with_retry_for(booked):
    (charge,) = booked.tasks
    provider.troubles = [RetryLater(after=3 * MINUTE)] * 3
    for _ in range(3):
        assert letter_kinds(booked) == []
        booked.advance(3 * MINUTE)
        booked.run_task(charge)
    assert (letter_kinds(booked), waiting_classes(booked)) == (["failed"], [Decline])


def test_give_up_makes_a_dead_letter_and_calls_the_method_with_the_task(booked):
    (charge,) = booked.tasks
    booked.give_up(charge, "The provider is gone.")
    assert provider.give_ups == [(charge, "The provider is gone.")]
    assert provider.give_ups[0][0].command_id == charge.command_id
    assert (letter_kinds(booked), waiting_classes(booked)) == (["failed"], [Decline])
    with pytest.raises(ValueError, match="does not wait"):
        booked.give_up(charge)


@pytest.mark.parametrize(
    ("handler", "is_in_group"), [(Payments, False), (AsyncPayments, False), (AsyncPayments, True)]
)
def test_a_domain_error_calls_the_method_too(booked, is_in_group):
    refusal = Refused("No such card.")
    provider.troubles = [ExceptionGroup("calls", [refusal]) if is_in_group else refusal]
    if isinstance(booked, World):
        booked.run_task(booked.tasks[0])
        assert isinstance(booked.error, Refused)
    else:
        with pytest.raises(Refused):
            booked.run_task(booked.tasks[0])
    assert [reason for _, reason in provider.give_ups] == ["refused: No such card."]
    assert waiting_classes(booked) == [Decline]


def test_a_method_that_raises_can_be_run_again(booked):
    provider.troubles = [ConnectionError()]
    with pytest.raises(ConnectionError):
        booked.give_up(booked.tasks[0])
    booked.run_task(booked.tasks[0])
    assert (len(provider.give_ups), waiting_classes(booked)) == (2, [Decline])


@pytest.mark.parametrize(
    ("after", "error", "text"),
    [(20, TypeError, "needs a timedelta"), (timedelta.max, ValueError, "ten years at most")],
)
def test_retry_later_refuses_a_wrong_time(after, error, text):
    with pytest.raises(error, match=text):
        RetryLater(after=after)
