"""A task and a foreign event that release 0.4 has replayed are stored like waiting commands."""

import pytest

from tests.support.waiting import wait_for
from tests.upgrades.release import Release

IS_TASK = "task_type IS NOT NULL"


@pytest.fixture
def system(make_bare_system, postgresql_database):
    system = make_bare_system(postgresql_database)
    yield system
    system.stop("consume")
    system.delete_queue(f"{system.name}.subscriptions")


def test_the_task_is_handed_to_a_task_process_and_the_event_is_not_obeyed(system):
    known = Release("9cf2ed87").left_behind("postgresql-replays", system)
    assert (system.count("retries"), system.count("retries", IS_TASK)) == (2, 0)
    settings = {
        "AGGREGATES": "tests.upgrades.subscribed_entities",
        "CARRIER_EXCHANGE": f"{system.name}.carrier",
    }
    system.call("migrate")
    system.call("waiting", "now", "--all", "--include-planned", "--yes", **settings)

    system.start("consume", **settings)
    wait_for(lambda: not system.count("retries", f"NOT {IS_TASK}"), "the end of both replays")
    assert system.query("SELECT CAST(command_id AS text) FROM retries") == [(known["task_id"],)]
    assert not system.count("entities", "value = 'name'")

    system.start("tasks", **settings)
    wait_for(lambda: system.count("bookings", "state = 'confirmed'"), "the result of the task")
    assert system.query("SELECT version FROM bookings") == [(2,)]
    assert system.count("retries") == 0
