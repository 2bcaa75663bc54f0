"""A base class that overrides `handle` surrounds each command and task."""

from datetime import timedelta

from persistence.engine.database import Database
from tests.sample import with_base_classes as sample
from tests.support.errands import log_lines
from tests.support.samples import command
from tests.support.waiting import wait_for
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade


def test_the_field_is_bound_in_world(monkeypatch, caplog):
    monkeypatch.setenv("AGGREGATES", sample.__name__)
    world = World(Facade(None, MemoryBackend()))
    world.handle(sample.Open(tour_id=1), headers={"user-id": "ann"})
    for task in list(world.tasks):
        world.run_task(task)
    world.run_schedule("sweep")
    world.advance(timedelta(0))
    assert [record.bound["user"] for record in caplog.records] == ["ann", "ann", "ann", None]


def test_the_field_is_in_the_log_and_no_command_runs_alone(system):
    with Database(system.database_url) as database:
        sample.TOUR.mapping.table.create(database.engine, checkfirst=True)
    users = "ann", "bob", "cy"
    system.sender().send(
        [
            command("tour.Open", {"headers": {"user-id": user}}, tour_id=number)
            for number, user in enumerate(users, 1)
        ]
    )
    processes = [system.start(role, AGGREGATES=sample.__name__) for role in ("consume", "tasks")]
    types = "tour.Open", "task.Greet", "task.Notify"
    expected = {("tour.Sweep", None)} | {(each, user) for each in types for user in users}

    def logged():
        lines = [line for process in processes for line in log_lines(process, "handled")]
        return {(line["command_type"], line["user"]) for line in lines}

    wait_for(lambda: logged() == expected, "a line of each handler")
    for process in processes:
        assert process.stop() == 0
        assert "run alone" not in process.log()
        others = [line for line in process.log().splitlines() if '"handled"' not in line]
        assert [line for line in others if '"warning"' in line or '"user"' in line] == []
