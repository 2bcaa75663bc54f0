"""The benchmark of tasks accepts only a run in which each result took effect once."""

import json

import pytest

from benchmarks.constants import RESULT_PREFIX
from benchmarks.tasks import verify_task_events
from benchmarks.verify import NotDone
from benchmarks.workload import Workload


def test_a_repeated_result_does_not_make_up_for_a_lost_one() -> None:
    workload = Workload(commands=2, entities=1)
    values = [prefix + each.value for prefix in ("", RESULT_PREFIX) for each in workload.updates]
    bodies = [json.dumps({"value": value}).encode() for value in values]
    verify_task_events(workload, bodies)

    with pytest.raises(NotDone, match="not one for each command and each result"):
        verify_task_events(workload, [*bodies[:-1], bodies[-2]])
