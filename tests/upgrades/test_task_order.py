"""A task process of the previous release beside tasks with an ordering key."""

import shutil

import pytest

from tests.sample import with_keyed_tasks
from tests.support.jobs import Jobs, in_turn


@pytest.fixture
def jobs(make_bare_system, postgresql_database):
    system = make_bare_system(postgresql_database)
    for words in ("migrate", "declare"):
        system.call(words)
    shutil.copy(with_keyed_tasks.__file__, system.folder)
    return Jobs(system, AGGREGATES="with_keyed_tasks", PYTHONPATH=str(system.folder))


def test_both_releases_keep_the_order_and_the_previous_one_drains_all_keys(jobs, old):
    previous = jobs.start(root=old, RETRY_DELAYS="0.2")
    current = jobs.start(RETRY_DELAYS="0.2")
    for process in (previous, current):
        process.wait_for_log("running tasks")
    names = {key: [f"{key}{number}" for number in range(12)] for key in "abcdefgh"}
    for key_names in names.values():
        jobs.plan(*(f"{name} fail ok" for name in key_names))
    jobs.wait_for("h6 end", seconds=60)
    assert current.stop() == 0
    jobs.wait_until_done(60)

    pids = {note["pid"] for note in with_keyed_tasks.read_journal(jobs.system.folder)}
    assert pids == {previous.pid, current.pid}
    for key, key_names in names.items():
        assert jobs.journal(key) == in_turn(*(name for name in key_names for _ in range(2)))


def test_the_previous_release_gets_the_task_that_a_stop_has_interrupted(jobs, old):
    jobs.plan("a1 wait+ok ok", "a2")
    current = jobs.start(DRAIN_TIMEOUT="1")
    jobs.wait_for("a1 begin")
    assert current.stop() == 0
    jobs.system.execute(  # Two minutes pass.
        "UPDATE retries SET task_due_at = task_due_at - interval '2 min' WHERE task_lease NOTNULL"
    )
    jobs.start(root=old)
    jobs.wait_until_done()
    assert jobs.journal() == ["a1 begin", *in_turn("a1", "a2")]
