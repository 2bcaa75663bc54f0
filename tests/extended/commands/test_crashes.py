"""Commands that end or block their process, under the supervisor of `run`."""

from pathlib import Path

import pytest

from tests.support.foreign import update
from tests.support.system import System
from tests.support.traffic import Traffic
from tests.support.waiting import wait_for

MISBEHAVING = {"AGGREGATES": "tests.support.misbehaving_things"}


def test_a_command_that_ends_four_processes_keeps_its_place(
    either_system: System, tmp_path: Path
) -> None:
    system = either_system
    traffic = Traffic(system)
    system.start("run", "--consumers", "2", **MISBEHAVING, STARTS=str(tmp_path))
    deadly = update(traffic.things[0], "exit until 5")
    traffic.change(40)
    traffic.send([deadly, update(traffic.things[0], "red")])
    traffic.change(40)
    starts = tmp_path / deadly.command_id
    wait_for(lambda: starts.exists() and starts.stat().st_size > 1, "some deaths")
    traffic.change(40)
    traffic.settle(seconds=120)
    assert starts.stat().st_size >= 5, "it has ended fewer than four processes"


@pytest.mark.long
@pytest.mark.timeout(1000)
def test_commands_that_end_their_process_cost_no_other(system: System) -> None:
    traffic = Traffic(system)
    deadly = []
    for _ in range(40):
        traffic.change(25)
        deadly.append(update(traffic.things[len(deadly) % 20], "exit"))
        traffic.send_bad(deadly[-1])
        traffic.change(25)
    few = {"MAX_ATTEMPTS": "2", "RETRY_DELAYS": "0.5"}
    system.start("run", "--consumers", "3", **MISBEHAVING, **few)
    traffic.settle(deadly, seconds=900)
    letters = "SELECT kind, count(*) FROM dead_letters GROUP BY 1"
    assert system.query(letters) == [("crash", len(deadly))]


@pytest.mark.long
@pytest.mark.parametrize("value", ["hang", "exit"])
def test_a_command_that_ends_every_process_costs_the_others_little(
    system: System, value: str
) -> None:
    traffic = Traffic(system)
    url = f"{system.amqp_url}?heartbeat=4"  # the least that the watchdog allows is 8 seconds
    settings = {**MISBEHAVING, "AMQP_URL": url, "MAX_ATTEMPTS": "3", "RETRY_DELAYS": "0.5"}
    supervisor = system.start("run", "--consumers", "2", **settings)
    traffic.change(40)
    wait_for(lambda: traffic.subscriber.distinct() == 60, "the traffic")
    bad = update(traffic.things[0], value)
    traffic.send_bad(bad)
    behind = 0

    def is_dead() -> bool:
        """Send another command, twenty a second, and look for the end of the bad one."""
        nonlocal behind
        traffic.change(1)
        behind = max(behind, len(traffic.sent) - traffic.subscriber.distinct())
        return bool(traffic.subscriber.of_type("CommandFailed"))

    wait_for(is_dead, "the end of the bad command", 180, every=0.05)
    assert behind < 600, "others have waited for half a minute"
    traffic.settle([bad])
    assert system.query("SELECT kind FROM dead_letters") == [("crash",)]
    if value == "hang":
        assert bad.command_id in supervisor.log()
