"""Measures the case: as an aggregate, also scaled, as an application service, and with dramatiq."""

import os
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from time import monotonic

import benchmarks
from benchmarks.billing.workload import billing_workload, create_tables, verify_billing
from benchmarks.broker import Broker
from benchmarks.handlers.measure import Speed, steady_rate
from benchmarks.processes import wait_until
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import CONSUMER, RELAY, System, dramatiq_with_billing
from benchmarks.throughput import Progress, until
from benchmarks.verify import NotDone
from worker.amqp.shards import ROUTING_KEYS

AGGREGATE, SERVICE = "benchmarks.billing.aggregate", "benchmarks.billing.service"
COMMAND_FACTOR = 0.3  # It multiplies the setting `COMMANDS`.
THREAD_COUNTS = (4, 8, 16)  # in each of dramatiq's two processes
LANE_COUNT = 8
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


def _scaled(how: str, settings: dict[str, str]) -> System:
    name = ", ".join(["aggregate", how, *map("=".join, settings.items())])
    return ours(name, AGGREGATE, **settings)


def on_shards(count: int, **settings: str) -> System:
    return replace(_scaled(f"{count} shards", settings), shard_count=count)


def in_parallel(count: int, **settings: str) -> System:
    system = _scaled(f"{count} in parallel", settings)
    environment = system.environment | {"SINGLE_ACTIVE_CONSUMER": "false"}
    programs = (RELAY, *[CONSUMER] * count)
    return replace(system, programs=programs, environment=environment, in_order=False)


def in_lanes(system: System) -> System:
    environment = system.environment | {"BENCH_LANES": str(LANE_COUNT)}
    return replace(system, name=f"{system.name}, {LANE_COUNT} lanes", environment=environment)


def systems() -> list[System]:
    aggregate = ours("aggregate", AGGREGATE)
    service = ours("application service", SERVICE)
    return [
        aggregate,
        in_lanes(aggregate),
        service,
        in_lanes(service),
        on_shards(3),
        on_shards(2, BATCH_SIZE="50"),
        on_shards(3, BATCH_SIZE="50"),
        in_parallel(3),
        in_parallel(3, PREFETCH_COUNT="10", BATCH_SIZE="5"),
        *map(dramatiq_with_billing, THREAD_COUNTS),
    ]


def measure_billing(system: System, count: int, servers: Servers, progress: Progress) -> Speed:
    """Let a system empty a full queue, and verify what it did."""
    workload = billing_workload(count, names_in_body=system.peer is not None)
    with stage(system, workload, servers) as here, ExitStack() as stack:
        create_tables(servers.url(here.environment["COMPONENT_NAME"]), workload.entities)
        stages = [here]
        if system.shard_count > 1:
            stages = [stack.enter_context(_shard(here, n)) for n in range(system.shard_count)]
        speed = _empty_queues(stages, progress)
        verify_billing(workload, here.database, keeps_order=system.in_order)
        counts = _count_rows(stages, "inbox WHERE status = 'applied'"), _count_events(stages)
        if counts != (count, count):
            raise NotDone(f"{count} commands have had {counts} entries and outcomes")
    return speed


@contextmanager
def _shard(whole: Stage, number: int) -> Iterator[Stage]:
    """Yield a shard with a schema of its own, beside the application's tables."""
    keys = sorted(ROUTING_KEYS)[number :: whole.system.shard_count]
    name = f"{whole.environment['COMPONENT_NAME']}_{number}"
    exchange = f"{name}.shards"
    environment = whole.environment | {
        "COMPONENT_NAME": name,
        "DATABASE_SCHEMA": name,
        "COMMAND_EXCHANGE": exchange,
        "SHARD_KEYS": ",".join(keys),
    }
    migrate = [sys.executable, "-m", "worker", "migrate"]
    subprocess.run(migrate, env=environment, check=True, capture_output=True)
    folder = whole.folder / name
    folder.mkdir()
    with Broker(whole.servers.amqp_url, name) as broker:
        broker.subscribe()
        part = whole.workload.of_shard(keys)
        try:
            yield replace(
                whole, workload=part, broker=broker, environment=environment, folder=folder
            )
        finally:
            broker.delete_exchange(exchange)


def _empty_queues(stages: Sequence[Stage], progress: Progress) -> Speed:
    with ExitStack() as stack:
        for here in stages:
            here.preload()
        for here in stages:
            for process in stack.enter_context(here.processes()):
                process.start()
        if stages[0].system.peer:
            speed = _measure_peer(stages[0], progress)
        else:
            speed = _measure_ours(stages, progress)
        wait_until(lambda: not _count_rows(stages, "outbox"), "the end of the work", 30)
    return speed


def _measure_ours(stages: Sequence[Stage], progress: Progress) -> Speed:
    """Count from the first commit of each shard to the last event, which leaves out the start."""
    for here in stages:
        wait_until(partial(_count_rows, [here], "inbox"), "the first batch", 120, POLL_SECONDS)
    servers = stages[0].servers
    earlier_trips = servers.count_round_trips()
    count = sum(len(here.workload) for here in stages)
    remaining = count - _count_rows(stages, "inbox")
    if not remaining:
        raise NotDone("one batch had all commands: raise COMMANDS")
    seconds = until(partial(_count_events, stages), count, progress, POLL_SECONDS)
    trips = servers.count_round_trips() - earlier_trips
    return Speed(remaining / seconds, trips / remaining)


def _measure_peer(here: Stage, progress: Progress) -> Speed:
    samples = []

    def record(done: int) -> None:
        samples.append((monotonic(), done))
        progress(done)

    earlier_trips = here.servers.count_round_trips()
    until(partial(_count_events, [here]), len(here.workload), record, POLL_SECONDS)
    trips = here.servers.count_round_trips() - earlier_trips
    return Speed(steady_rate(samples), trips / len(here.workload))


def _count_events(stages: Sequence[Stage]) -> int:
    return sum(here.broker.count(here.broker.events) for here in stages)


def _count_rows(stages: Sequence[Stage], table: str) -> int:
    schemas = [here.environment.get("DATABASE_SCHEMA", "public") for here in stages]
    counts = [f"(SELECT count(*) FROM {schema}.{table})" for schema in schemas]
    return int(stages[0].database.rows(f"SELECT {' + '.join(counts)}")[0][0])
