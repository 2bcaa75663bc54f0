"""Attempts on the shared loop: their places, their timeouts, and the lifespan of their class."""

import asyncio
import threading
import time
from contextlib import asynccontextmanager, suppress
from datetime import timedelta

import pytest

from domain import DomainError, handles
from tests.sample.with_tasks import Charge
from tests.support.waiting import hold, wait_for
from tests.unit.worker.tasks.harness import LoopPlaces, TaskHarness, shared_loop
from worker import AsyncTaskHandler, RetryLater
from worker.runtime.exceptions import EventLoopBlocked
from worker.tasks import coroutines, loop_watch
from worker.tasks.attempt import Deferred, Succeeded

HOUR = timedelta(hours=1)


@pytest.fixture
def harness(sqlite):
    return TaskHarness(sqlite)


@pytest.fixture
def task(harness):
    return harness.claim()


@pytest.fixture
def places_of(harness):
    """Return a function that makes the pool of a class with this method."""
    made = []

    def make(method, seconds=60, **attributes):
        attributes |= {"charge": handles(Charge)(method), "timeout": timedelta(seconds=seconds)}
        made.append(LoopPlaces(harness.component, type("Calls", (AsyncTaskHandler,), attributes)))
        return made[-1]

    yield make
    for places in made:
        places.leave()


async def succeed(self, task):
    pass


def test_attempts_that_overlap_have_instances_of_their_own_which_are_kept(places_of, task):
    instances, barrier = [], asyncio.Barrier(3)

    async def meet(self, task):
        instances.append(self)
        await barrier.wait()

    places = places_of(meet)
    for _ in range(2):
        for _ in range(3):
            places.pool.start(task)
        assert places.results(3) == [Succeeded([])] * 3
    assert len(set(instances[:3])) == 3
    assert set(instances[:3]) == set(instances[3:])


def test_a_group_in_which_all_ask_to_wait_is_a_deferral(places_of, task):
    async def defer():
        raise RetryLater(after=HOUR)

    async def call_twice(self, task):
        async with asyncio.TaskGroup() as group:
            group.create_task(defer())
            group.create_task(defer())

    assert places_of(call_twice).attempt(task) == Deferred(HOUR)


def test_what_an_attempt_has_not_awaited_goes_on_and_keeps_no_place(places_of, task):
    may_end, leftovers = threading.Event(), []

    async def leave_behind(self, task):
        leftovers.append(asyncio.create_task(asyncio.to_thread(may_end.wait, 60)))
        await asyncio.Event().wait()

    places = places_of(leave_behind, seconds=1)
    assert places.attempt(task).error_name == "TaskTimeout"
    wait_for(lambda: not (places.pool.collect() or places.pool.busy_places), "the place", 30)
    may_end.set()
    wait_for(leftovers[0].done, "the leftover")
    assert leftovers[0].result() is True


@pytest.mark.parametrize("own_timeout", [None, 0.2], ids=["failure", "success"])
def test_a_cancelled_call_in_a_thread_keeps_the_place_until_it_ends(places_of, task, own_timeout):
    may_end = threading.Event()

    async def hang(self, task):
        with suppress(TimeoutError):
            await asyncio.wait_for(asyncio.to_thread(may_end.wait, 60), own_timeout)

    places = places_of(hang, seconds=1)
    assert isinstance(places.attempt(task), Succeeded) == bool(own_timeout)
    assert (places.pool.busy_places, places.pool.pending_tasks) == (1, [])
    more = []
    wait_for(lambda: more.extend(places.pool.collect()) or places.pool.overdue_places, "overdue")
    may_end.set()
    wait_for(lambda: more.extend(places.pool.collect()) or not places.pool.busy_places, "the end")
    assert more == []


@pytest.mark.parametrize("turn_seconds", [0, 0.05], ids=["idle loop", "busy loop"])
def test_a_call_that_an_attempt_cancels_as_its_last_step_keeps_the_place(
    places_of, task, turn_seconds
):
    has_begun, may_end = threading.Event(), threading.Event()

    async def call_in_group():
        call = asyncio.to_thread(lambda: has_begun.set() or may_end.wait(60))
        async with asyncio.TaskGroup() as group:
            group.create_task(asyncio.wait_for(call, 60))

    async def cancel_call(self, task):
        call = asyncio.create_task(call_in_group())
        await asyncio.to_thread(has_begun.wait, 60)
        asyncio.get_running_loop().call_soon(may_end.wait, turn_seconds)
        call.cancel()

    places = places_of(cancel_call)
    places.attempt(task)
    hold(0.3, lambda: not places.pool.collect() and places.pool.busy_places == 1)
    may_end.set()


def test_an_attempt_that_resists_fails_where_it_waits_and_may_still_succeed(places_of, task):
    may_end = threading.Event()

    async def resist(self, task):
        while not may_end.is_set():
            with suppress(asyncio.CancelledError):
                await asyncio.sleep(0.05)

    places = places_of(resist, seconds=1)
    failure = places.attempt(task)
    assert (failure.error_name, places.pool.overdue_places) == ("TaskTimeout", 1)
    assert "in resist" in failure.traceback
    may_end.set()
    assert places.results() == [Succeeded([])]


def test_no_attempt_begins_or_is_overdue_while_the_loop_is_blocked(places_of, task):
    may_end = threading.Event()

    async def block(self, task):
        may_end.wait(60)

    places = places_of(block, seconds=1)
    places.pool.start(task)
    try:
        wait_for(lambda: shared_loop().is_blocked, "the block")
        hold(2.5, lambda: (places.pool.collect(), places.pool.free_places) == ([], 0))
    finally:
        may_end.set()
    assert places.results() == [Succeeded([])]


def test_short_blocks_in_a_row_do_not_end_the_process_and_delay_no_result(
    places_of, task, monkeypatch
):
    async def block_briefly(self, task):
        time.sleep(0.2)

    monkeypatch.setattr(loop_watch, "MAX_BLOCKED_SECONDS", 2)
    places = places_of(block_briefly, seconds=4, concurrency=30)
    watch = loop_watch.LoopWatch(shared_loop(), [places.pool])
    for _ in range(30):
        places.pool.start(task)
    results = places.results()
    assert len(results) < 10
    while len(results) < 30:
        watch.check()
        results += places.results()
    # Those whose time was over did not begin.
    assert (results[0], results[-1].error_name) == (Succeeded([]), "TaskTimeout")


def test_short_blocks_in_a_row_end_the_process_before_a_lease_ends(places_of, task, monkeypatch):
    may_end = threading.Event()
    begun, all_have_begun = [], asyncio.Event()

    async def block_briefly(self, task):
        # They must block in one turn of the loop, however slowly they are started.
        begun.append(self)
        if len(begun) == 50:
            all_have_begun.set()
        await all_have_begun.wait()
        may_end.wait(0.2)

    def collect_and_check():
        places.pool.collect()
        watch.check()

    monkeypatch.setattr(coroutines, "MAX_OVERDUE_DELAY_SECONDS", 1)
    places = places_of(block_briefly, seconds=1, concurrency=50)
    watch = loop_watch.LoopWatch(shared_loop(), [places.pool])
    for _ in range(50):
        places.pool.start(task)
    with pytest.raises(EventLoopBlocked):
        wait_for(collect_and_check, "the exit", 9)
    may_end.set()


def test_a_block_that_is_over_does_not_make_the_next_one_end_the_process(
    places_of, task, monkeypatch
):
    first_may_end, second_may_end = threading.Event(), threading.Event()

    async def block(self, task):
        first_may_end.wait(60)

    monkeypatch.setattr(coroutines, "MAX_OVERDUE_DELAY_SECONDS", 1)
    places, loop = places_of(block, seconds=2), shared_loop()
    result = places.attempt(task)
    first_may_end.set()
    assert result.error_name == "TaskTimeout"
    wait_for(lambda: not loop.is_blocked, "the end of the first block")

    loop.call_soon(lambda: second_may_end.wait(60))
    try:
        wait_for(lambda: loop.is_blocked, "the second block")
        assert loop_watch.LoopWatch(loop, [places.pool]).check() > 0
    finally:
        second_may_end.set()
    wait_for(lambda: not loop.is_blocked, "the end of the second block")


def test_a_failed_lifespan_fails_the_waiting_attempts_and_is_entered_again(places_of, task):
    troubles = [DomainError("no"), SystemExit(), None]
    may_enter = threading.Event()

    @asynccontextmanager
    async def lifespan(cls):
        await asyncio.to_thread(may_enter.wait, 60)
        if trouble := troubles.pop(0):
            raise trouble
        yield

    places = places_of(succeed, lifespan=classmethod(lifespan))
    for _ in range(3):
        places.pool.start(task)
    shared_loop().submit(asyncio.sleep(0)).result(60)  # The attempts have had their first turn.
    may_enter.set()
    reasons = [failure.reason for failure in [*places.results(3), places.attempt(task)]]
    assert reasons == [
        *["LifespanFailed: Calls.lifespan: DomainError: no"] * 3,
        "LifespanFailed: Calls.lifespan: Quit: SystemExit",
    ]
    assert [places.attempt(task), places.attempt(task)] == [Succeeded([])] * 2


def test_a_lifespan_that_hangs_is_cancelled_and_entered_again(places_of, task):
    pauses = [60, 0]

    @asynccontextmanager
    async def lifespan(cls):
        await asyncio.sleep(pauses.pop(0))
        yield

    places = places_of(succeed, seconds=1, lifespan=classmethod(lifespan))
    assert "lifespan: TaskTimeout" in places.attempt(task).reason
    assert places.attempt(task) == Succeeded([])


def test_a_lifespan_that_its_own_task_group_has_ended_is_entered_again(places_of, task):
    holders = []

    async def fail_at_first():
        await asyncio.sleep(0.1)
        assert len(holders) > 1

    @asynccontextmanager
    async def lifespan(cls):
        holders.append(asyncio.current_task())
        async with asyncio.TaskGroup() as group:
            group.create_task(fail_at_first())
            yield

    places = places_of(succeed, lifespan=classmethod(lifespan))
    places.attempt(task)
    wait_for(holders[0].done, "the end of the lifespan")
    assert (places.attempt(task), len(holders)) == (Succeeded([]), 2)
