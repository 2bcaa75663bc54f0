"""The threads of a handler class: their number, and attempts that exceed the timeout."""

from datetime import timedelta
from queue import SimpleQueue
from threading import Semaphore
from types import SimpleNamespace

import pytest

from tests.support.waiting import wait_for
from worker import TaskHandler
from worker.tasks import pool
from worker.tasks.attempt import AttemptFailed, Succeeded
from worker.tasks.threads import ThreadPool

TIMEOUT = timedelta(seconds=30)
SUCCESS = Succeeded([])
FAILURE = AttemptFailed.from_error(ConnectionError())


class Calls(TaskHandler):
    concurrency = 2
    timeout = TIMEOUT


class NamedTask(str):
    is_suspect = has_key = False


class Threads:
    """A pool of two threads, whose attempts end when the test gives a result."""

    def __init__(self):
        self.started = []
        self._results = SimpleQueue()
        self._finished = Semaphore(0)
        self.pool = ThreadPool(Calls, self._finished.release, lambda: self)

    def run(self, task):
        self.started.append(task)
        return self._results.get(timeout=60)

    def start(self, task):
        self.pool.start(NamedTask(task))
        wait_for(lambda: task in self.started, "the attempt")

    def finish(self, result):
        self._results.put(result)
        assert self._finished.acquire(timeout=60)
        return [attempt.result for attempt in self.pool.collect()]


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(pool, "monotonic", lambda: clock.now)
    return clock


@pytest.fixture
def threads(clock):
    threads = Threads()
    yield threads
    for _ in range(threads.pool.busy_places):
        threads.finish(SUCCESS)


def test_a_thread_is_free_again_when_its_result_is_collected(threads):
    threads.start("first")
    threads.start("second")
    assert (threads.pool.free_places, threads.pool.collect()) == (0, [])
    assert threads.finish(FAILURE) == [FAILURE]
    assert threads.pool.free_places == 1


def test_an_attempt_fails_once_at_its_timeout_and_keeps_its_thread(threads, clock):
    threads.start("task")
    clock.now = TIMEOUT.total_seconds() - 0.001
    assert threads.pool.collect() == []
    clock.now = TIMEOUT.total_seconds()
    ((task, failure, _),) = threads.pool.collect()
    assert (task, failure.error_name) == ("task", "TaskTimeout")
    assert "in run" in failure.traceback
    assert (threads.pool.collect(), threads.pool.free_places) == ([], 1)


@pytest.mark.parametrize(("result", "counted"), [(SUCCESS, [SUCCESS]), (FAILURE, [])])
def test_after_the_timeout_only_a_success_counts(threads, clock, result, counted):
    threads.start("task")
    clock.now = TIMEOUT.total_seconds()
    threads.pool.collect()
    assert threads.finish(result) == counted


def test_a_pool_is_stuck_while_all_its_threads_are_overdue(threads, clock):
    for task in ("first", "second"):
        assert threads.pool.stuck_since is None
        threads.start(task)
        clock.now += TIMEOUT.total_seconds()
        threads.pool.collect()
    assert threads.pool.stuck_since == clock.now
    threads.finish(SUCCESS)
    assert threads.pool.stuck_since is None
