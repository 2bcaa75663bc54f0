"""Coroutines of release 0.7 run as before, and can change their base class in a rolling update."""

from pathlib import Path

import pytest

from persistence.engine.database import Database
from tests.sample import with_tasks
from tests.support.samples import command
from tests.support.waiting import wait_for
from tests.upgrades.commands import where_it_is_there
from tests.upgrades.ledger_tasks import BLOCKING
from tests.upgrades.release import Release

pytestmark = where_it_is_there


@pytest.fixture
def system(make_bare_system, migrated_postgresql_url):
    system = make_bare_system(migrated_postgresql_url)
    system.declare()
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    system.execute("CREATE TABLE ledger (booking_id int, release text)")
    system.start("consume", AGGREGATES=with_tasks.__name__)
    source = Path(__file__).with_name("ledger_tasks.py").read_text()
    (system.folder / "ledger_tasks.py").write_text(source)
    return system


def start_tasks(system, **settings):
    project = {"AGGREGATES": "ledger_tasks", "PYTHONPATH": str(system.folder)}
    return system.start("tasks", PYTHONWARNINGS="", **project, **settings)


def book(system, ids, amount):
    system.sender().send_at_once(command("booking.Book", booking_id=n, amount=amount) for n in ids)


def wait_until_confirmed(system, count):
    wait_for(lambda: system.count("bookings", "state = 'confirmed'") == count, "the results")


def test_coroutines_that_block_still_run_side_by_side_after_one_warning(system):
    tasks = start_tasks(system, RELEASE="new")
    book(system, range(1, 5), BLOCKING)
    wait_until_confirmed(system, 4)
    (warning,) = (line for line in tasks.log().splitlines() if '"warning"' in line)
    assert "The coroutines of Ledger" in warning
    assert "`AsyncTaskHandler`" in warning


@pytest.mark.parametrize("release", [Release("3563cb7d")], ids=lambda release: release.commit)
@pytest.mark.long
def test_changing_the_base_class_in_a_rolling_update_loses_no_task_and_no_write(system, old):
    before = start_tasks(system, RELEASE="old", root=old)
    after = start_tasks(system, RELEASE="new", BASE="AsyncTaskHandler")
    for process in (before, after):
        process.wait_for_log("running tasks")
    book(system, range(1, 401), amount=1)
    for name in ("old", "new"):
        wait_for(lambda name=name: system.count("ledger", f"release = '{name}'") > 10, name)
    assert before.stop() == 0
    wait_until_confirmed(system, 400)
    rows = system.query("SELECT booking_id FROM ledger ORDER BY booking_id")
    assert rows == [(number,) for number in range(1, 401)]
