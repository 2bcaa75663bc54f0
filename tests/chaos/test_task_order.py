"""The short version of `make chaos ARGS=--task-order`."""

from dataclasses import replace

import pytest
from rich.console import Console

from tests.chaos.task_order.checker import Harm
from tests.chaos.task_order.component import LoopStep, ThreadStep
from tests.chaos.task_order.part import print_outcome
from tests.chaos.task_order.run import QUICK_PLAN, Fault, Plan, run

EACH_FAULT_ONCE = (
    (Fault.KILL, LoopStep),
    (Fault.STOP, ThreadStep),
    (Fault.FREEZE, LoopStep),
    (Fault.HOLD_GIL, ThreadStep),
)


@pytest.mark.parametrize(
    "plan",
    [
        pytest.param(replace(QUICK_PLAN, keys=30, faults=EACH_FAULT_ONCE), id="600"),
        pytest.param(Plan(), marks=[pytest.mark.long, pytest.mark.timeout(900)], id="4000"),
    ],
)
def test_through_kills_stops_and_freezes_no_tasks_of_a_key_overlap_or_swap(amqp_url, plan):
    outcome = run(plan, amqp_url, say=print)
    print_outcome(Console(), outcome)
    assert outcome.harm == {}
    assert outcome.lane_count > 1
    assert any(attempt.event == "failed" for attempt in outcome.attempts)


def test_the_run_catches_tasks_that_ignore_their_keys(amqp_url):
    harm = run(Plan(keys=5, faults=()), amqp_url, say=print, mutant="tasks_without_keys").harm
    assert harm.keys() == {Harm.OVERLAP, Harm.SWAP}


@pytest.mark.long
def test_the_run_catches_a_takeover_from_a_frozen_process(amqp_url):
    plan = Plan(keys=10, faults=[(Fault.FREEZE, ThreadStep)], freeze_seconds=35)
    harm = run(plan, amqp_url, say=print, mutant="takeover_without_lock").harm
    assert harm.keys() >= {Harm.OVERLAP, Harm.TAKEN}
