"""The upgrade step for a `TaskHandler` with coroutines: derive it from `AsyncTaskHandler`."""

import shutil
from pathlib import Path

import pytest

from persistence.engine.database import Database
from tests.sample import with_tasks
from tests.support.samples import command
from tests.support.system import ROOT
from tests.support.waiting import wait_for

BEFORE = {"BASE": "TaskHandler"}
AFTER = {"BASE": "AsyncTaskHandler"}


@pytest.fixture
def system(make_bare_system, postgresql_database, old):
    system = make_bare_system(postgresql_database)
    for words in ("migrate", "declare"):
        system.call(words, root=old)
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    system.execute("CREATE TABLE ledger (booking_id int, base text)")
    shutil.copy(Path(__file__).with_name("ledger_tasks.py"), system.folder)
    return system


def project(system):
    return {"AGGREGATES": "ledger_tasks", "PYTHONPATH": str(system.folder), "PYTHONWARNINGS": ""}


def start(system, role, root, **settings):
    return system.start(role, root=root, **project(system), **settings)


def book(system, ids):
    system.sender().send_at_once(command("booking.Book", booking_id=n, amount=1) for n in ids)


def wait_until_confirmed(system, count):
    wait_for(lambda: system.count("bookings", "state = 'confirmed'") == count, "the results", 60)


def test_the_stored_tasks_of_the_previous_release_run_after_the_base_class_has_changed(system, old):
    start(system, "consume", old, **BEFORE)
    start(system, "tasks", old, **BEFORE, PROVIDER_IS_DOWN_FOR="2")
    book(system, [1, 2])
    wait_until_confirmed(system, 1)
    wait_for(lambda: system.count("retries", "error IS NOT NULL"), "the failed attempt")
    system.stop("tasks")
    book(system, [3, 4])
    wait_for(lambda: system.count("retries", "task_type IS NOT NULL") == 3, "the stored tasks")
    system.stop("consume")

    system.call("migrate")
    system.call("waiting", "now", "--all", "--include-planned", "--yes", **project(system), **AFTER)
    for role in ("consume", "tasks"):
        start(system, role, ROOT, **AFTER)
    wait_until_confirmed(system, 4)
    rows = system.query("SELECT booking_id, base FROM ledger ORDER BY booking_id")
    assert rows == [(1, "TaskHandler"), *((number, "AsyncTaskHandler") for number in (2, 3, 4))]
    assert system.count("bookings", "version = 2") == 4
    assert system.count("retries") == system.count("dead_letters") == 0


@pytest.mark.long
def test_changing_the_base_class_in_a_rolling_update_loses_no_task_and_no_write(system, old):
    system.call("migrate")
    start(system, "consume", ROOT, **AFTER)
    before, after = start(system, "tasks", old, **BEFORE), start(system, "tasks", ROOT, **AFTER)
    for process in (before, after):
        process.wait_for_log("running tasks")
    book(system, range(1, 401))
    for base in (BEFORE["BASE"], AFTER["BASE"]):
        wait_for(lambda base=base: system.count("ledger", f"base = '{base}'") > 10, base)
    assert before.stop() == 0
    wait_until_confirmed(system, 400)
    rows = system.query("SELECT booking_id FROM ledger ORDER BY booking_id")
    assert rows == [(number,) for number in range(1, 401)]
