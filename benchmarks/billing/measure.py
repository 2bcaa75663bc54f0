"""Measures the case: as an aggregate, as an application service, and with dramatiq."""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from time import monotonic

import benchmarks
from benchmarks.billing.workload import billing_workload, create_tables, verify_billing
from benchmarks.handlers.measure import Speed, steady_rate
from benchmarks.processes import wait_until
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import CONSUMER, RELAY, System
from benchmarks.throughput import Progress, until
from benchmarks.verify import NotDone

AGGREGATE, SERVICE = "benchmarks.billing.aggregate", "benchmarks.billing.service"
COMMAND_FACTOR = 0.3  # It multiplies the setting `COMMANDS`.
THREAD_COUNTS = (4, 8, 16)  # in each of dramatiq's two processes
POLL_SECONDS = 0.05


def ours(name: str, module: str, **environment: str) -> System:
    variables = {"AGGREGATES": module, **environment}
    return System(name=name, programs=(RELAY, CONSUMER), environment=variables)


@contextmanager
def other_release(checkout: str) -> Iterator[System]:
    """Yield the aggregate of these benchmarks, run by the worker of another checkout."""
    with TemporaryDirectory(prefix="bench-") as folder:
        Path(folder, "benchmarks").symlink_to(Path(benchmarks.__file__).parent)
        paths = os.pathsep.join([folder, str(Path(checkout).resolve())])
        # Without the second setting, Python would import the worker from the working folder.
        yield ours("aggregate, BASELINE", AGGREGATE, PYTHONPATH=paths, PYTHONSAFEPATH="1")


def measure_billing(system: System, count: int, servers: Servers, progress: Progress) -> Speed:
    """Let a system empty a full queue, and verify what it did."""
    workload = billing_workload(count, names_in_body=system.peer is not None)
    with stage(system, workload, servers) as here:
        create_tables(servers.url(here.environment["COMPONENT_NAME"]), workload.entities)
        here.preload()
        with here.processes() as processes:
            for process in processes:
                process.start()
            measure = _measure_peer if system.peer else _measure_ours
            speed = measure(here, progress)
            wait_until(lambda: not _count_rows(here, "outbox"), "the end of the work", 30)
        verify_billing(workload, here.database, keeps_order=system.in_order)
        if (event_count := here.broker.count(here.broker.events)) != count:
            raise NotDone(f"{count} commands have had {event_count} outcomes")
    return speed


def _measure_ours(here: Stage, progress: Progress) -> Speed:
    """Count from the first commit to the last event, which leaves out the start."""
    wait_until(lambda: _count_rows(here, "inbox"), "the first batch", 120, POLL_SECONDS)
    earlier_trips = here.servers.count_round_trips()
    remaining = len(here.workload) - _count_rows(here, "inbox")
    if not remaining:
        raise NotDone("one batch had all commands: raise COMMANDS")
    seconds = until(_event_counter(here), len(here.workload), progress, POLL_SECONDS)
    trips = here.servers.count_round_trips() - earlier_trips
    return Speed(remaining / seconds, trips / remaining)


def _measure_peer(here: Stage, progress: Progress) -> Speed:
    samples = []

    def record(done: int) -> None:
        samples.append((monotonic(), done))
        progress(done)

    earlier_trips = here.servers.count_round_trips()
    until(_event_counter(here), len(here.workload), record, POLL_SECONDS)
    trips = here.servers.count_round_trips() - earlier_trips
    return Speed(steady_rate(samples), trips / len(here.workload))


def _event_counter(here: Stage) -> Callable[[], int]:
    return lambda: here.broker.count(here.broker.events)


def _count_rows(here: Stage, table: str) -> int:
    return int(here.database.rows(f"SELECT count(*) FROM {table}")[0][0])
