"""The short version of `make chaos`: faults of each kind, on private servers, under load."""

import os
import signal
import sys
from collections.abc import Sequence
from dataclasses import replace

import pytest

from tests.chaos.faults import FAULTS, Fault, network, processes, servers
from tests.chaos.run import Plan, run
from tests.chaos.scene import Scene
from tests.support.project import ROOT
from tests.support.waiting import wait_for
from tools.servers import server_folder
from worker.tooling.dev.processes import ServerProcess

# Nobody needs to say a word of the first two; of the third, only who had not yet said "away";
# of the fourth, only if its line does not wait for another attempt already. Failed attempts, the
# last, are not counted as complaints.
QUIET = {
    "slow both servers down",
    "block publishers",
    "lose the answers to commits",
    "lock a row",
    "let an attempt fail",
}
# Another fault, or a test in `integration` or `extended`, takes the same way through the code.
REPEATED = {
    *processes.AIMED,
    processes.kill_a_consumer,
    processes.replace_the_consumers,
    processes.slow_handlers,
    servers.take_the_database_away_for_three_seconds,
    servers.take_the_broker_away_for_three_seconds,
    servers.make_the_database_read_only,
    network.cut_off_the_broker,
    network.cut_off_the_database,
    network.lose_the_answers_to_commits,
}
DISTINCT = [fault for fault in FAULTS if fault.inject not in REPEATED]


def let_an_attempt_fail(scene: Scene) -> None:
    """The flaky handler does that by itself, but its command waits only for a moment."""

    def has_waited() -> bool:
        scene.look_who_waits()
        return "attempt" in scene.reasons

    wait_for(has_waited, "a command that waits for another attempt", 120, every=0.05)


@pytest.mark.server
@pytest.mark.timeout(900)
@pytest.mark.parametrize(
    ("faults", "rate"),
    [
        pytest.param(DISTINCT, 50, id="distinct"),
        pytest.param(FAULTS, 100, id="all", marks=pytest.mark.long),
    ],
)
def test_every_fault_costs_time_only(faults: Sequence[Fault], rate: int) -> None:
    # Each fault meets commands under way at these rates, too; `make chaos` has the full one.
    outcome = run(replace(Plan.of(0), rate=rate), print, [*faults, Fault(let_an_attempt_fail)])
    assert outcome.report.problems == []
    assert outcome.restarted == 0, "a process of ours ended without being killed"
    assert outcome.commands > 1000
    assert outcome.reasons >= {"lock", "attempt", "date", "turn"}
    for name, times in outcome.injected.items():
        assert outcome.noticed[name] == times or name in QUIET, f"nobody noticed: {name}"


@pytest.mark.server
@pytest.mark.long
@pytest.mark.timeout(300)
def test_a_terminated_run_leaves_no_process_and_no_file(tmp_path) -> None:
    command = [sys.executable, "-m", "tests.chaos", "--no-cluster"]
    with server_folder("terminated") as folder:
        environment = {**os.environ, "PYTHONPATH": str(ROOT), "TMPDIR": str(folder)}
        chaos = ServerProcess(command, tmp_path / "chaos.log", environment, signal.SIGTERM)
        try:
            wait_for(lambda: list(folder.glob("*/*-relay.log")), "the workers", 120)
            chaos.terminate()
            assert chaos.wait(120) != 0
            with pytest.raises(ProcessLookupError):
                os.killpg(chaos.pid, 0)  # The workers are in its process group.
            assert list(folder.iterdir()) == []
        finally:
            chaos.stop()
