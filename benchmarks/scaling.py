"""The part `scaling`: more shards, parallel consumers or task processes, for work that waits.

Each function returns a rate, from the first command that is published to the last event. It sends
as much work as could be done in `seconds` if only the waiting took time.
"""

from collections.abc import Callable, Sequence
from contextlib import ExitStack
from functools import partial
from time import monotonic
from uuid import uuid4

from benchmarks.constants import SQL_WAIT_SECONDS
from benchmarks.processes import wait_until
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import system_that_waits, system_with_tasks
from benchmarks.tasks import EVENTS_PER_UPDATE, SLOW_TASK_SECONDS, verify_tasks
from benchmarks.throughput import Progress, until
from benchmarks.workload import Workload
from worker import TaskHandler
from worker.amqp.shards import ROUTING_KEYS

COUNTS = (1, 2, 4)


def measure_shards(count: int, seconds: float, servers: Servers, progress: Progress) -> float:
    workload = Workload.without_repeats(round(count * seconds / SQL_WAIT_SECONDS))
    exchange = f"bench_{uuid4().hex[:12]}.commands"
    with ExitStack() as stack:
        shards = []
        for number in range(count):
            keys = sorted(ROUTING_KEYS)[number::count]
            system = system_that_waits(1, COMMAND_EXCHANGE=exchange, SHARD_KEYS=",".join(keys))
            shards.append(stack.enter_context(stage(system, workload.of_shard(keys), servers)))
        broker = shards[0].broker
        stack.callback(broker.delete_exchange, exchange)
        publish = partial(broker.publish_to_shards, workload, exchange)
        elapsed_seconds = _run(shards, publish, len(workload), progress)
        for shard in shards:
            shard.verify()
    return len(workload) / elapsed_seconds


def measure_consumers(count: int, seconds: float, servers: Servers, progress: Progress) -> float:
    workload = Workload.without_repeats(round(count * seconds / SQL_WAIT_SECONDS))
    system = system_that_waits(count, SINGLE_ACTIVE_CONSUMER="false")
    with stage(system, workload, servers) as here:
        publish = partial(here.broker.publish, workload)
        elapsed_seconds = _run([here], publish, len(workload), progress)
        here.verify()
    return len(workload) / elapsed_seconds


def measure_task_processes(
    count: int, seconds: float, servers: Servers, progress: Progress
) -> float:
    threads = TaskHandler.concurrency
    workload = Workload.without_repeats(round(count * threads * seconds / SLOW_TASK_SECONDS))
    system = system_with_tasks(SLOW_TASK_SECONDS, count, threads)
    with stage(system, workload, servers) as here:
        publish = partial(here.broker.publish, workload)
        elapsed_seconds = _run([here], publish, EVENTS_PER_UPDATE * len(workload), progress)
        verify_tasks(here)
    return len(workload) / elapsed_seconds


MEASURE_BY_UNIT = {
    "shards": measure_shards,
    "parallel consumers": measure_consumers,
    "task processes": measure_task_processes,
}


def _run(
    stages: Sequence[Stage], publish: Callable[[], None], event_count: int, progress: Progress
) -> float:
    """Start the processes, publish, and return the seconds until all events have arrived."""

    def count_events() -> int:
        return sum(here.broker.count(here.broker.events) for here in stages)

    def are_outboxes_empty() -> bool:
        return not any(here.database.rows("SELECT 1 FROM outbox LIMIT 1") for here in stages)

    with ExitStack() as stack:
        processes = [each for here in stages for each in stack.enter_context(here.processes())]
        for process in processes:
            process.start()
        wait_until(lambda: all(process.is_ready for process in processes), "the processes", 120)
        started_at = monotonic()
        publish()
        until(count_events, event_count, progress)
        elapsed_seconds = monotonic() - started_at
        wait_until(are_outboxes_empty, "empty outboxes", 30)
    return elapsed_seconds
