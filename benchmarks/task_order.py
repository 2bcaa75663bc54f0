"""Measures a backlog of empty tasks, with and without keys: `python -m benchmarks.task_order 3`.

The argument is the number of rounds. `BASELINE` names a checkout of another commit, whose tasks
without keys are measured too. Each task process runs alone with PostgreSQL.
"""

import os
import sys
from contextlib import ExitStack
from dataclasses import replace
from statistics import median

from benchmarks.billing.measure import other_release
from benchmarks.databases import empty_database
from benchmarks.servers import Servers, servers
from benchmarks.systems import System, system_with_tasks
from benchmarks.tasks import CoroutineMeasurement, sample_backlog, summarize
from benchmarks.workload import Workload

TASK_COUNT = 8000
KEY_COUNT = 200
THREAD_COUNT = 8


def main(round_count: int = 3) -> None:
    plain = system_with_tasks(0, threads=THREAD_COUNT)
    keyed = replace(plain, environment={**plain.environment, "BENCH_TASK_KEYS": "1"})
    systems = {"without keys": plain, f"{KEY_COUNT} keys": keyed}
    with ExitStack() as stack:
        if checkout := os.environ.get("BASELINE"):
            other = stack.enter_context(other_release(checkout))
            environment = {**other.environment, **plain.environment}
            systems["without keys, BASELINE"] = replace(plain, environment=environment)
        started = stack.enter_context(servers(lambda _: None))
        rounds = [
            {name: measure(system, started) for name, system in systems.items()}
            for _ in range(round_count)
        ]
    for name in systems:
        rates = sorted(round(each[name].rate) for each in rounds)
        cpu_seconds = median(each[name].cpu_seconds for each in rounds)
        print(f"{name}: {rates} tasks a second, {cpu_seconds * 1000:.2f} ms of CPU for a task")


def measure(system: System, started: Servers) -> CoroutineMeasurement:
    with empty_database(started):
        samples = sample_backlog(system, Workload(TASK_COUNT, KEY_COUNT), started, lambda _: None)
    return summarize(samples, TASK_COUNT)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:2]))
