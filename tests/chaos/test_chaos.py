"""The short version of `make chaos`: every fault once, on private servers, under load."""

from dataclasses import replace

import pytest

from tests.chaos.run import Plan, run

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
