"""A schedule runs once for each planned time, with real consumers that end and take over."""

import signal
from datetime import UTC, datetime

import pytest

from persistence.engine.database import Database
from tests.sample import with_frequent_schedule
from tests.support.system import Process, System
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_frequent_schedule.__name__}
STORED_RUN = "CAST(properties AS text) LIKE '%each-second%'"
STORED_DISTANT_RUN = "CAST(properties AS text) LIKE '%leap-day%'"


def create_table(system: System) -> None:
    with Database(system.database_url) as database:
        with_frequent_schedule.make_table(database.engine)


def booked_seconds(system: System) -> list[int]:
    table = with_frequent_schedule.AGGREGATES[0].mapping.table.name
    return [int(str(row[0])) for row in system.query(f"SELECT id FROM {table} ORDER BY id")]


def this_second() -> int:
    return int(datetime.now(UTC).timestamp())


def wait_for_a_new_run(system: System) -> None:
    now = this_second()
    wait_for(lambda: max(booked_seconds(system), default=0) > now, "a run for a later second")


def find_active(consumers: list[Process]) -> Process:
    def active() -> list[Process]:
        return [each for each in consumers if '"consuming"' in each.log()]

    wait_for(active, "an active consumer")
    (consumer,) = active()
    return consumer


def assert_no_time_ran_twice(system: System) -> None:
    assert system.count("inbox", "status IN ('rejected', 'failed')") == 0
    assert system.count("dead_letters") == 0
    assert system.count("retries", STORED_DISTANT_RUN) == 1
    stored_runs = system.count("retries", STORED_RUN)
    runs = system.count("inbox", "CAST(outcome AS text) LIKE '%planned_at%'")
    waiting_bookings = system.count("retries", "task_type IS NULL") - stored_runs - 1
    assert runs == len(booked_seconds(system)) + waiting_bookings
    assert stored_runs >= 1


def test_three_consumers_take_over_from_each_other_and_continue_after_an_outage(system):
    create_table(system)
    consumers = [system.start("consume", **SAMPLE) for _ in range(3)]
    for signal_number in (signal.SIGKILL, signal.SIGTERM, signal.SIGTERM):
        active = find_active(consumers)
        wait_for_a_new_run(system)
        active.signal(signal_number)
        assert active.wait() == (-signal.SIGKILL if signal_number == signal.SIGKILL else 0)
        consumers.remove(active)

    latest = f"SELECT max(place) FROM retries WHERE {STORED_RUN}"
    stored_second = int(str(system.query(latest)[0][0])) // 1_000_000
    assert stored_second not in booked_seconds(system)
    wait_for(lambda: this_second() >= stored_second + 2, "two more planned times to pass")
    consumer = system.start("consume", **SAMPLE)
    wait_for_a_new_run(system)
    assert consumer.stop() == 0

    booked = booked_seconds(system)
    assert stored_second in booked
    assert not {stored_second + 1, stored_second + 2} & set(booked)
    assert consumer.complaints() == 0
    assert_no_time_ran_twice(system)


@pytest.mark.long
def test_parallel_consumers_run_each_planned_time_once(system):
    create_table(system)
    parallel = SAMPLE | {"SINGLE_ACTIVE_CONSUMER": "false"}
    consumers = [system.start("consume", **parallel) for _ in range(3)]
    for consumer in consumers:
        consumer.wait_for_log('"consuming"')
    wait_for_a_new_run(system)
    last = system.start("consume", **parallel)
    for consumer in consumers:  # One of them takes the waiting commands.
        assert consumer.stop() == 0
        wait_for_a_new_run(system)
    assert last.stop() == 0
    assert_no_time_ran_twice(system)
