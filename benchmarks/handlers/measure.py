"""Measures one case: the rate of a system with its events, and the CPU time of our consumer."""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from threading import Barrier, BrokenBarrierError
from time import monotonic
from typing import NamedTuple

import psycopg

from benchmarks.handlers.cases import PLAIN_CASE, HandlerCase
from benchmarks.handlers.project import SMALL_PROJECT, Project
from benchmarks.handlers.tables import create_tables_sql, verify_case, verify_lone_types
from benchmarks.handlers.workload import PEER_FACTOR, command_count, workload_of
from benchmarks.processes import Process, cpu_seconds, wait_until
from benchmarks.servers import Servers
from benchmarks.settings import DEFAULT_COMMANDS
from benchmarks.stage import Stage, stage
from benchmarks.systems import CONSUMER, RELAY, System, dramatiq_with_sqlalchemy
from benchmarks.throughput import Progress, hold_back, run_to_last_event, until

POLL_SECONDS = 0.1
THREAD_COUNTS = (2, 4, 8, 16, 32)  # in each of dramatiq's two processes

_SELECT_OTHER_BACKENDS = """
    SELECT pid FROM pg_stat_activity
    WHERE datname = current_database() AND backend_type = 'client backend'
        AND pid <> pg_backend_pid()
"""


class Speed(NamedTuple):
    """Commands a second, and the round trips for one, which are counted only with a delay."""

    rate: float
    round_trips: float


@dataclass
class Comparison:
    """The speeds at one distance from PostgreSQL, with an entry for each round.

    Attributes:
        round_trip_seconds: The measured time of a statement that does nothing.
        thread_count: The number of threads with which dramatiq was fastest.
        ours: Our speeds, by case.
        peer: Those of dramatiq, by the `for_peer` of a case.
    """

    round_trip_seconds: float
    thread_count: int
    ours: dict[HandlerCase, list[Speed]] = field(default_factory=dict)
    peer: dict[HandlerCase, list[Speed]] = field(default_factory=dict)


def measure_speed(
    case: HandlerCase, servers: Servers, progress: Progress, commands: int = DEFAULT_COMMANDS
) -> Speed:
    """Return our speed, until the last event is in the subscriber's queue."""
    with _our_stage(case, servers, SMALL_PROJECT, commands) as here:
        measured = run_to_last_event(here, progress)
    return Speed(measured.rate, measured.round_trip_count / measured.commands)


def measure_peer_speed(
    case: HandlerCase, servers: Servers, thread_count: int, commands: int = DEFAULT_COMMANDS
) -> Speed:
    """Return the speed of dramatiq, once its threads have connected."""
    system = dramatiq_with_sqlalchemy(thread_count)
    count = round(commands * PEER_FACTOR)
    samples: list[tuple[float, int]] = []
    with _verified_stage(system, case.for_peer, count, servers, SMALL_PROJECT) as here:
        measured = run_to_last_event(here, lambda done: samples.append((monotonic(), done)))
    return Speed(steady_rate(samples), measured.round_trip_count / count)


def steady_rate(samples: Sequence[tuple[float, int]]) -> float:
    """Return the rate of pairs of time and count, without the first quarter and the last tenth.

    A short run would otherwise charge dramatiq for its start, and for one process ending early.
    """
    _, total = samples[-1]
    started_at, first = max((each for each in samples if each[1] <= total / 4), default=samples[0])
    ended_at, last = min(each for each in samples if each[1] >= total * 0.9)
    return (last - first) / (ended_at - started_at)


def try_thread_counts(servers: Servers, commands: int) -> dict[int, float]:
    """Return dramatiq's rates of the plain case with more and more threads, until one drops."""
    rates: dict[int, float] = {}
    for count in THREAD_COUNTS:
        rates[count] = measure_peer_speed(PLAIN_CASE, servers, count, commands).rate
        if rates[count] < 0.9 * max(rates.values()):
            break
    return rates


def measure_cpu(
    case: HandlerCase,
    servers: Servers,
    progress: Progress,
    project: Project = SMALL_PROJECT,
    commands: int = DEFAULT_COMMANDS,
    wait_for_others: Callable[[], object] = lambda: None,
) -> float:
    """Return the CPU seconds of the consumer and its PostgreSQL backends for a command.

    The relay runs afterwards. `wait_for_others` keeps simultaneous runs in step.
    """
    with _our_stage(case, servers, project, commands) as here, _connect(here) as session:

        def count(table: str) -> int:
            return int(session.execute(f"SELECT count(*) FROM {table}").fetchall()[0][0])

        def cpu_by_pid(consumer: Process) -> dict[int, float]:
            is_local = servers.pids["database"] is not None
            backends = session.execute(_SELECT_OTHER_BACKENDS).fetchall() if is_local else []
            return {pid: cpu_seconds(pid) for (pid,) in [(consumer.pid,), *backends]}

        here.preload()
        wait_for_others()
        with here.processes([CONSUMER]) as (consumer,):
            with here.database.gate():
                hold_back(here, [consumer])
                wait_for_others()
                before = cpu_by_pid(consumer)
            until(lambda: count("inbox"), len(here.workload), progress, POLL_SECONDS)
            after = cpu_by_pid(consumer)
        with here.processes([RELAY]) as (relay,):
            relay.start()
            wait_until(lambda: count("outbox") == 0, "the relay", 60)
    return sum(after[pid] - before.get(pid, 0) for pid in after) / len(here.workload)


def compare_cpu(
    case: HandlerCase,
    servers: Servers,
    projects: Sequence[Project],
    commands: int = DEFAULT_COMMANDS,
) -> list[float]:
    """Measure the CPU time in each project at once, so that the machine is equally fast for all."""
    barrier = Barrier(len(projects))

    def wait_for_others() -> None:
        # The run that has failed reports why.
        with suppress(BrokenBarrierError):
            barrier.wait()

    def measure(project: Project) -> float:
        try:
            return measure_cpu(case, servers, lambda _: None, project, commands, wait_for_others)
        finally:
            barrier.abort()

    with ThreadPoolExecutor(len(projects)) as threads:
        return list(threads.map(measure, projects))


@contextmanager
def _our_stage(
    case: HandlerCase, servers: Servers, project: Project, commands: int
) -> Iterator[Stage]:
    environment = {"AGGREGATES": project.module, "LOG_LEVEL": "INFO"}
    system = System(name="ours", programs=(RELAY, CONSUMER), environment=environment)
    with _verified_stage(system, case, command_count(case, commands), servers, project) as here:
        yield here
        (log,) = here.folder.glob("consumer-*.log")
        verify_lone_types(case, log.read_text())


@contextmanager
def _verified_stage(
    system: System, case: HandlerCase, count: int, servers: Servers, project: Project
) -> Iterator[Stage]:
    variables = {"BENCH_HANDLER": case.handler.value, "BENCH_REJECTIONS": case.rejections.value}
    system = replace(system, environment=system.environment | variables)
    with stage(system, workload_of(case, count), servers, project.template) as here:
        with _connect(here) as session:
            session.execute(create_tables_sql(case.handler))
        yield here
        events = list(here.broker.received(here.broker.events))
        verify_case(case, here.workload, here.database, events, keeps_order=system.in_order)


def _connect(here: Stage) -> psycopg.Connection:
    return psycopg.connect(here.servers.dsn(here.environment["COMPONENT_NAME"]), autocommit=True)
