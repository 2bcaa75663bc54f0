"""Tasks with an ordering key in scenarios."""

from datetime import timedelta

import pytest

from tests.sample import with_keyed_tasks
from tests.sample.with_keyed_tasks import LoopJob, Plan, ThreadJob
from worker.testing.backends import SQLBackend


@pytest.fixture(autouse=True)
def project(monkeypatch, tmp_path):
    monkeypatch.setenv("AGGREGATES", with_keyed_tasks.__name__)
    monkeypatch.setenv("JOBS_FOLDER", str(tmp_path))


@pytest.fixture
def kind(backend):
    if isinstance(backend, SQLBackend):
        with_keyed_tasks.TABLE.create(backend._database.engine, checkfirst=True)
    return with_keyed_tasks.PLANNER


def names(tasks):
    return [task.name for task in tasks]


@pytest.mark.parametrize("days", [0, 3])
def test_only_the_first_task_of_each_key_is_offered(world, days):
    world.advance(timedelta(days=days))
    world.handle(Plan(planner_id=1, jobs=["b1", "a1", "A2", "a3", "_1"]))
    assert names(world.tasks) == ["b1", "a1", "_1"]
    with pytest.raises(ValueError, match="waits for an earlier task with its ordering key"):
        world.complete_task(world.follow_ups[2].command)

    world.complete_task(world.tasks[1])
    assert names(world.tasks) == ["b1", "A2", "_1"]
    world.give_up(world.tasks[1])
    assert names(world.tasks) == ["b1", "a3", "_1"]
    assert {follow_up.due_at for follow_up in world.follow_ups} == {world.now}


def test_explore_finds_the_20_orders_of_two_keys_with_three_tasks_each(world):
    world.handle(Plan(planner_id=1, jobs=["a1", "A2", "a3", "b1", "b2", "B3"]))
    orders = []

    def note_order():
        orders.append([name.lower() for name in names(world.completed_tasks)])

    assert world.explore(note_order, results={ThreadJob: None, LoopJob: None}) == 20
    assert len(set(map(tuple, orders))) == 20
    for order in orders:
        assert sorted(order, key=lambda name: name[0]) == ["a1", "a2", "a3", "b1", "b2", "b3"]
