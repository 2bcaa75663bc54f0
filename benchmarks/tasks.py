"""The part `tasks`: the rate of slow tasks, and the latency of empty ones."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from statistics import median

from benchmarks.constants import RESULT_PREFIX, THREAD_COUNT
from benchmarks.latency import WARM_UP, send_at_rate
from benchmarks.processes import wait_until
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import system_with_tasks
from benchmarks.throughput import Progress, hold_back, until
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

SLOW_TASK_SECONDS = 0.2
MAX_TASKS_PER_SECOND = THREAD_COUNT / SLOW_TASK_SECONDS
# Low enough that the processes are idle between commands, and not in step with their polls.
IDLE_COMMANDS_PER_SECOND = 2.7
EVENTS_PER_UPDATE = 2  # one of the command, and one of its task's result
INBOX_ROWS_PER_UPDATE = 3  # the command, the task and the result


@dataclass(frozen=True)
class TaskMeasurement:
    """The figures of one round.

    Attributes:
        rate: Slow tasks a second.
        median_seconds: The time from a command through an empty task to the event of its result.
    """

    rate: float
    median_seconds: float


def measure_task_rate(seconds: float, entities: int, servers: Servers, progress: Progress) -> float:
    """Return the slow tasks a second, from the first command to the event of the last result.

    The queue holds as many commands as the threads could serve in `seconds`.
    """
    workload = Workload(round(MAX_TASKS_PER_SECOND * seconds), entities)
    event_count = EVENTS_PER_UPDATE * len(workload)
    with stage(system_with_tasks(SLOW_TASK_SECONDS), workload, servers) as here:
        broker = here.broker
        here.preload()
        with here.processes() as processes:
            with here.database.gate():
                hold_back(here, processes)
            elapsed_seconds = until(lambda: broker.count(broker.events), event_count, progress)
            wait_until(lambda: _count_rows(here, "outbox") == 0, "an empty outbox", 30)
        verify_tasks(here)
    return len(workload) / elapsed_seconds


def measure_task_latency(seconds: float, entities: int, servers: Servers) -> float:
    """Return the median seconds from a command through an empty task to its result's event."""
    rate = IDLE_COMMANDS_PER_SECOND
    workload = Workload(round(rate * seconds), entities)
    with stage(system_with_tasks(0), workload, servers) as here:
        started_at, _, events = send_at_rate(here, rate, EVENTS_PER_UPDATE * len(workload))
        verify_task_events(workload, [body for _, _, body in events])
        _verify_tables(here)
    arrival_by_value = {json.loads(body)["value"]: arrived_at for arrived_at, _, body in events}
    latencies = [
        arrival_by_value[RESULT_PREFIX + update.value] - (started_at + number / rate)
        for number, update in enumerate(workload.updates)
    ]
    warm_up_count = int(WARM_UP * len(latencies))
    return median(latencies[warm_up_count:])


def verify_tasks(here: Stage) -> None:
    """Raise `NotDone` unless the subscriber's queue and the tables show that all is done once."""
    events = here.broker.received(here.broker.events)
    verify_task_events(here.workload, [body for _, body in events])
    _verify_tables(here)


def verify_task_events(workload: Workload, event_bodies: Sequence[bytes]) -> None:
    """Raise `NotDone` unless each command and each task's result has exactly one event."""
    values = [update.value for update in workload.updates]
    expected = values + [RESULT_PREFIX + value for value in values]
    received = [json.loads(body).get("value", "") for body in event_bodies]
    if sorted(received) != sorted(expected):
        raise NotDone(f"the {len(received)} events are not one for each command and each result")


def _verify_tables(here: Stage) -> None:
    """Raise `NotDone` unless every command, task and result is applied, and nothing waits."""
    states = here.database.rows("SELECT status, count(*) FROM inbox GROUP BY status")
    if states != [("applied", INBOX_ROWS_PER_UPDATE * len(here.workload))]:
        raise NotDone(f"the inbox has {states}")
    for table in ("retries", "dead_letters"):
        if row_count := _count_rows(here, table):
            raise NotDone(f"{table} has {row_count} rows")


def _count_rows(here: Stage, table: str) -> int:
    return int(here.database.rows(f"SELECT count(*) FROM {table}")[0][0])
