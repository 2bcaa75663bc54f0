"""Real processes go on when stored aggregates cannot be loaded."""

import json
import re
from functools import partial
from pathlib import Path
from subprocess import CalledProcessError
from uuid import UUID, uuid4

import pytest

from persistence.engine.database import Database
from tests.sample.with_child_rows import metadata
from tests.support.customers import store
from tests.support.foreign import SentCommand
from tests.support.waiting import wait_for

FIRMS = {"AGGREGATES": "tests.sample.with_child_rows"}
UNLOADABLE = {
    "customers.address": {"street": "rejected"},
    "customers.former": [{}],
    "customers.tier": "silver",
}


def command(name, customer_id):
    return SentCommand(
        f"customer.{name}", {"command_id": str(uuid4()), "customer_id": str(customer_id)}
    )


def register(system, count, **settings):
    """Start a relay and a consumer; return the consumer, and the ids of new customers."""
    with Database(system.database_url) as database:
        metadata.create_all(database.engine)
    consumer = system.work(**FIRMS, **settings)
    ids = sorted(uuid4() for _ in range(count))
    system.sender().send_at_once(command("Register", each) for each in ids)
    wait_for(lambda: system.count("customers") == count, "the customers", 30)
    return consumer, ids


def corrupt(system, place, ids, value):
    with Database(system.database_url) as database:
        for each in ids:
            store(database, place, each, value)


@pytest.mark.timeout(400)
@pytest.mark.parametrize(
    "settings",
    [{"RETRY_DELAYS": "0.1"}, pytest.param({}, marks=pytest.mark.long, id="default delays")],
)
def test_three_unloadable_aggregates_become_three_dead_letters(system, settings):
    consumer, ids = register(system, 23, **settings)
    broken = dict(zip(UNLOADABLE, ids, strict=False))
    for place, customer_id in broken.items():
        corrupt(system, place, [customer_id], UNLOADABLE[place])

    system.sender().send_at_once(command("Edit", each) for each in ids)

    wait_for(lambda: system.count("customers", "version = 2") == 20, "the healthy commands", 30)
    wait_for(lambda: system.count("dead_letters") == 3, "the dead letters", 300)
    reasons = " ".join(reason for (reason,) in system.query("SELECT reason FROM dead_letters"))
    for place, customer_id in broken.items():
        assert f"Cannot load {place} of aggregate {customer_id}" in reasons
    assert consumer.code is None
    assert "is away" not in consumer.log()


def test_a_row_that_ends_the_process_fails_only_its_own_command(system):
    settings = {"RETRY_DELAYS": "0.1", "MAX_ATTEMPTS": "2"}
    consumer, ids = register(system, 10, **settings)
    corrupt(system, "customers.address", [ids[4]], {"street": "crash"})
    system.sender().send_at_once(command("Edit", each) for each in ids)

    def is_finished():
        return system.count("dead_letters") and system.count("customers", "version = 2") == 9

    exit_codes = []
    for _ in range(8):
        wait_for(lambda current=consumer: current.code is not None or is_finished(), "an end", 60)
        if consumer.code is None:
            break
        exit_codes.append(consumer.code)
        consumer = system.start("consume", **FIRMS, **settings)

    assert set(exit_codes) == {9}
    assert is_finished()
    ((kind, reason),) = system.query("SELECT kind, reason FROM dead_letters")
    assert kind == "crash"
    assert f"aggregate {ids[4]} from customers" in reason


def test_a_snapshot_skips_unloadable_aggregates_and_says_so(either_system):
    system = either_system
    _, ids = register(system, 450)
    broken = [*ids[:201], ids[300], ids[-1]]  # A whole page, one among others, and the last one.
    corrupt(system, "customers.tier", broken, "silver")
    late = system.replies()

    with pytest.raises(CalledProcessError) as failure:
        system.call("snapshot", "--to", late.queue, **FIRMS)

    assert "247 aggregates sent" in failure.value.stdout
    assert "cannot be loaded" in failure.value.stderr
    *states, end = late.all()
    assert {UUID(state.body["id"]) for state in states} == set(ids) - set(broken)
    assert end.body["aggregates"] == {"customer": 247}
    assert end.body["skipped"] == {"customer": 203}
    assert end.body["skipped_ids"] == {"customer": [str(each) for each in broken[:100]]}
    (relay_log,) = system.folder.glob("*-relay.log")
    wait_for(lambda: str(ids[-1]) in relay_log.read_text(), "the last line of the log")
    lines = [json.loads(line) for line in relay_log.read_text().splitlines()]
    skipped = {(line["aggregate_id"], line["field"]) for line in lines if "skips" in line["event"]}
    assert skipped == {(str(each), "tier") for each in broken}


@pytest.mark.long
@pytest.mark.timeout(900)
def test_verify_needs_constant_memory_while_commands_go_on(either_system):
    system = either_system
    _, (busy,) = register(system, 1)

    def verify_beside_commands():
        """Return the log of `verify`, and its largest resident size in kilobytes."""
        process, sender, peak = system.start("verify", **FIRMS), system.sender(), 0
        for _ in range(100_000):
            status = Path(f"/proc/{process.pid}/status").read_text()
            peak = max(peak, *map(int, re.findall(r"VmHWM:\s*(\d+)", status)), 0)
            edit = command("Edit", busy)
            sender.send([edit])
            is_applied = f"status = 'applied' AND command_id = '{UUID(edit.command_id).hex}'"
            wait_for(partial(system.count, "inbox", is_applied), "a command beside verify", 10)
            if process.code is not None:
                break
        assert process.code == 1
        return process.log(), peak

    add_customers(system, 50_000)
    _, small_peak = verify_beside_commands()
    add_customers(system, 950_000)
    log, large_peak = verify_beside_commands()

    assert "Checked 1,000,001 aggregates: problems in 100." in log
    print(f"peak memory: {small_peak} kB for 50,000 rows, {large_peak} kB for 1,000,000")
    assert large_peak < 1.1 * small_peak


def add_customers(system, count):
    """Insert customers, of which one in 10,000 has a tier that the class does not know."""
    is_sqlite = system.database_url.startswith("sqlite")
    new_id = "lower(hex(randomblob(16)))" if is_sqlite else "gen_random_uuid()"
    system.execute(
        "INSERT INTO customers (id, name, tier, credit, address, former, version)"
        f" WITH RECURSIVE numbers(n) AS"
        f" (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {count})"
        f" SELECT {new_id}, '', CASE WHEN n % 10000 = 0 THEN 'silver' ELSE 'gold' END, 0,"
        """ '{"street":"A"}', '[]', 1 FROM numbers"""
    )
