"""The part `tasks`: the rate of slow tasks, the latency of empty ones, and many coroutines."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from statistics import median
from time import monotonic

from benchmarks.constants import (
    COROUTINE_COUNT,
    MEAN_COROUTINE_SECONDS,
    RESULT_PREFIX,
    THREAD_COUNT,
)
from benchmarks.latency import WARM_UP, send_at_rate
from benchmarks.processes import (
    count_descriptors,
    cpu_seconds,
    peak_memory,
    wait_until,
)
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import (
    CONSUMER,
    RELAY,
    TASK_PROCESS,
    System,
    system_with_coroutines,
    system_with_tasks,
)
from benchmarks.throughput import Progress, hold_back, until
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

SLOW_TASK_SECONDS = 0.2
MAX_TASKS_PER_SECOND = THREAD_COUNT / SLOW_TASK_SECONDS
# Low enough that the processes are idle between commands, and not in step with their polls.
IDLE_COMMANDS_PER_SECOND = 2.7
EVENTS_PER_UPDATE = 2  # one of the command, and one of its task's result
INBOX_ROWS_PER_UPDATE = 3  # the command, the task and the result

MAX_COROUTINES_PER_SECOND = COROUTINE_COUNT / MEAN_COROUTINE_SECONDS
# By then every place has been created, and the tasks no longer end in step.
RAMP_UP_TASK_COUNT = 2 * COROUTINE_COUNT
# While the last tasks run, none is left to claim.
TAIL_TASK_COUNT = COROUTINE_COUNT
SAMPLE_PAUSE_SECONDS = 0.25  # Each sample takes CPU time from the task process.


@dataclass(frozen=True)
class TaskMeasurement:
    """The figures of one round.

    Attributes:
        rate: Slow tasks a second.
        median_seconds: The time from a command through an empty task to the event of its result.
    """

    rate: float
    median_seconds: float


@dataclass(frozen=True)
class CoroutineMeasurement:
    """The figures of a task process in one round.

    Attributes:
        rate: Tasks a second, in the steady state.
        cpu_seconds: The process's CPU time for one task, in the steady state.
        peak_bytes: The most resident memory of the whole run.
        peak_descriptor_count: The most open file descriptors in any sample.
    """

    rate: float
    cpu_seconds: float
    peak_bytes: int
    peak_descriptor_count: int


@dataclass(frozen=True, kw_only=True)
class Sample:
    """A task process at one moment."""

    taken_at: float
    finished_count: int
    cpu_seconds: float
    peak_bytes: int
    descriptor_count: int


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


def measure_coroutines(
    seconds: float, entities: int, servers: Servers, progress: Progress
) -> CoroutineMeasurement:
    """Measure a backlog whose steady state lasts `seconds`, at the rate that is allowed."""
    steady_count = round(MAX_COROUTINES_PER_SECOND * seconds)
    workload = Workload(RAMP_UP_TASK_COUNT + steady_count + TAIL_TASK_COUNT, entities)
    samples = sample_backlog(system_with_coroutines(), workload, servers, progress)
    return summarize(samples, len(workload))


def sample_backlog(
    system: System, workload: Workload, servers: Servers, progress: Progress
) -> list[Sample]:
    """Watch one task process that works off a backlog of stored tasks.

    It runs alone with PostgreSQL, since on two cores the consumer and the relay would slow it down.
    They store the tasks before, and apply the results afterwards.
    """
    with stage(system, workload, servers) as here:
        here.preload()
        _consume_and_relay(here, len(workload), progress)
        samples = _run_stored_tasks(here, progress)
        _consume_and_relay(here, EVENTS_PER_UPDATE * len(workload), progress)
        verify_tasks(here)
    return samples


def _consume_and_relay(here: Stage, event_count: int, progress: Progress) -> None:
    """Run the consumer and the relay until the subscriber's queue holds so many events."""
    with here.processes([RELAY, CONSUMER]) as processes:
        for process in processes:
            process.start()
        wait_until(lambda: all(each.is_ready for each in processes), "the processes", 60)
        until(lambda: here.broker.count(here.broker.events), event_count, progress)
        wait_until(lambda: _count_rows(here, "outbox") == 0, "an empty outbox", 30)


def _run_stored_tasks(here: Stage, progress: Progress) -> list[Sample]:
    samples: list[Sample] = []
    with here.processes([TASK_PROCESS]) as (process,):
        process.start()
        wait_until(lambda: process.is_ready, "the task process", 60)

        def take_sample() -> int:
            if process.has_ended:
                raise NotDone("the task process has ended")
            sample = _sample(here, process.pid)
            samples.append(sample)
            return sample.finished_count

        until(take_sample, len(here.workload), progress, SAMPLE_PAUSE_SECONDS)
    return samples


def _sample(here: Stage, pid: int) -> Sample:
    # The inbox already has each command and its task, and gets a row for each result.
    finished_count = _count_rows(here, "inbox") - 2 * len(here.workload)
    return Sample(
        taken_at=monotonic(),
        finished_count=finished_count,
        cpu_seconds=cpu_seconds(pid),
        peak_bytes=peak_memory(pid),
        descriptor_count=count_descriptors(pid),
    )


def summarize(samples: Sequence[Sample], task_count: int) -> CoroutineMeasurement:
    """Return the rate and the CPU time without ramp up and tail, and the peaks of the whole run."""
    tail_start = task_count - TAIL_TASK_COUNT
    steady = [each for each in samples if RAMP_UP_TASK_COUNT <= each.finished_count <= tail_start]
    if not steady or steady[0].finished_count == steady[-1].finished_count:
        raise NotDone("the steady state was too short to be measured; raise SECONDS")
    first, last = steady[0], steady[-1]
    finished_count = last.finished_count - first.finished_count
    return CoroutineMeasurement(
        rate=finished_count / (last.taken_at - first.taken_at),
        cpu_seconds=(last.cpu_seconds - first.cpu_seconds) / finished_count,
        peak_bytes=max(each.peak_bytes for each in samples),
        peak_descriptor_count=max(each.descriptor_count for each in samples),
    )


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
