"""A replay of many dead letters follows its tasks, with real processes."""

import pytest

from persistence.engine.database import Database
from tests.sample import with_tasks
from tests.support.samples import command, start_sample
from tests.support.waiting import wait_for
from worker.operations.tasks import is_task_process_running

SAMPLE = {"AGGREGATES": with_tasks.__name__}


@pytest.mark.long
def test_a_replay_counts_the_tasks_that_a_process_has_run(system):
    start_sample(system, with_tasks)
    system.sender().send([command("booking.Book", booking_id=key) for key in range(1, 5)])
    wait_for(lambda: system.count("retries") == 4, "the tasks")
    assert "Cancelled 4 commands." in system.call("waiting", "cancel", "--all", "--yes", **SAMPLE)

    tasks = system.start("tasks", **SAMPLE)
    ((component_name,),) = system.query("SELECT DISTINCT component FROM inbox")
    with Database(system.database_url) as database:
        wait_for(lambda: is_task_process_running(database, component_name), "the task process")
        output = system.call("dead", "replay", "--kind", "cancelled", "--yes", **SAMPLE)
        assert "is done: 4 of 4 applied" in output
        wait_for(lambda: system.count("bookings", "state = 'confirmed'") == 4, "the results")
        assert tasks.stop() == 0
        assert not is_task_process_running(database, component_name)
