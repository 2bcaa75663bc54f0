"""Measures a backlog of empty tasks, with and without keys: `python -m benchmarks.task_order 3`.

The argument is the number of rounds. `BASELINE` names a checkout of another commit, whose tasks
without keys are measured too. Two task processes always run at the same time, each on its own
database, so that both meet the same machine.
"""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from benchmarks.billing.measure import other_release
from benchmarks.databases import empty_database
from benchmarks.servers import Servers, servers
from benchmarks.systems import System, system_with_tasks
from benchmarks.tasks import CoroutineMeasurement, sample_backlog, summarize
from benchmarks.workload import Workload

TASK_COUNT = 6000
KEY_COUNT = 200
THREAD_COUNT = 8


def main(round_count: int = 3) -> None:
    plain = system_with_tasks(0, threads=THREAD_COUNT)
    keyed = replace(plain, environment={**plain.environment, "BENCH_TASK_KEYS": "1"})
    with servers(lambda _: None) as running, empty_database(running):
        for _ in range(round_count):
            compare(f"{KEY_COUNT} keys to none", keyed, plain, running)
        if checkout := os.environ.get("BASELINE"):
            with other_release(checkout) as other:
                baseline = replace(plain, environment={**other.environment, **plain.environment})
                for _ in range(round_count):
                    compare("no keys to BASELINE", plain, baseline, running)


def compare(name: str, system: System, reference: System, running: Servers) -> None:
    def measure(measured: System) -> CoroutineMeasurement:
        samples = sample_backlog(measured, Workload(TASK_COUNT, KEY_COUNT), running, lambda _: None)
        return summarize(samples, TASK_COUNT)

    with ThreadPoolExecutor() as threads:
        first, second = threads.map(measure, (system, reference))
    print(
        f"{name}: {first.rate / second.rate:.2f} times the rate ({second.rate:,.0f} a second),"
        f" {first.cpu_seconds / second.cpu_seconds:.2f} times the CPU of the task process",
        flush=True,
    )


if __name__ == "__main__":
    main(*map(int, sys.argv[1:2]))
