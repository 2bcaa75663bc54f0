"""The short version of `make chaos`: every fault once, on private servers, under load."""

import os
import signal
import sys
from dataclasses import replace

import pytest

from tests.chaos.run import Plan, run
from tests.support.project import ROOT
from tests.support.waiting import wait_for
from tools.servers import server_folder
from worker.tooling.dev.processes import ServerProcess

# Nobody needs to say a word of the first two; of the third, only who had not yet said "away";
# of the last, only if its line does not wait for another attempt already.
QUIET = {
    "slow both servers down",
    "block publishers",
    "lose the answers to commits",
    "lock a row",
}


@pytest.mark.server
@pytest.mark.timeout(900)
def test_every_fault_costs_time_only() -> None:
    # Each fault meets commands under way at this rate, too; `make chaos` has the full one.
    outcome = run(replace(Plan.of(0), rate=100), say=print)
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
