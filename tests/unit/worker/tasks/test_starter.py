"""The order in which a task process claims several types, by the due times that it remembers."""

from datetime import timedelta
from math import inf
from types import SimpleNamespace
from uuid import uuid4

from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import NewWaitingCommand
from tests.support.component import component
from worker.tasks import starter
from worker.tasks.starter import BUSY_LOOK_AHEAD_SECONDS, LOOK_AHEAD_SECONDS, TaskStarter


class Threads:
    timeout = timedelta(seconds=30)
    runs_suspect = False

    def __init__(self, size):
        self.size = self.free_places = size
        self.started_types = []

    @property
    def busy_places(self):
        return self.size - self.free_places

    def start(self, task):
        self.free_places -= 1
        self.started_types.append(task.type)


def test_a_busy_class_does_not_disturb_the_order_of_another(database, monkeypatch):
    parts = component(database)
    with parts.open_batch() as batch:
        for number, task_type in enumerate(["fast"] * 10 + ["a", "b"] * 3):
            task = NewWaitingCommand(StoredCommand(b"{}", {"type": task_type}), uuid4(), 1)
            batch.waiting.schedule_task(task, batch.now() - timedelta(seconds=100 - number))
        batch.commit()
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(starter, "monotonic", lambda: clock.now)
    fast, slow = Threads(1), Threads(1)
    tasks = TaskStarter(
        parts, {"fast": fast, "a": slow, "b": slow}, SimpleNamespace(tasks=[]), uuid4()
    )

    tasks.start_due_tasks(inf)
    for _ in range(5):
        clock.now += 2 * BUSY_LOOK_AHEAD_SECONDS
        for pool in (fast, slow):
            pool.free_places = 1
            tasks.start_due_tasks(inf)

    assert slow.started_types == ["a", "b"] * 3


def test_announced_tasks_put_off_the_look_for_others_only_until_it_is_due(database, monkeypatch):
    parts = component(database)
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(starter, "monotonic", lambda: clock.now)
    pool = Threads(4)
    tasks = TaskStarter(
        parts, {"announced": pool, "silent": pool}, SimpleNamespace(tasks=[]), uuid4()
    )
    tasks.start_due_tasks(inf)

    def store(task_type):
        with parts.open_batch() as batch:
            task = NewWaitingCommand(StoredCommand(b"{}", {"type": task_type}), uuid4(), 1)
            batch.waiting.schedule_task(task, batch.now())
            batch.commit()

    store("silent")
    for _ in range(2):
        clock.now += LOOK_AHEAD_SECONDS / 2
        pool.free_places = pool.size
        store("announced")
        tasks.expect(["announced"])
        assert tasks.start_due_tasks(inf) <= BUSY_LOOK_AHEAD_SECONDS

    assert pool.started_types == ["announced", "announced", "silent"]
