"""`python -m benchmarks.services [ROUNDS]`: the cost of a command in each consumer."""

import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from statistics import median
from threading import Barrier
from time import monotonic
from typing import NamedTuple

import psycopg

from benchmarks.databases import empty_database
from benchmarks.processes import cpu_seconds
from benchmarks.servers import Servers, delayed, servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import CONSUMER, RELAY, Program, System
from benchmarks.throughput import until
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

WORKLOAD = Workload(commands=5_000, entities=1_000)
FEW_COMMANDS = Workload(commands=2_000, entities=1_000)
DELAY_MS = 1
POLL_SECONDS = 0.1


def _hand_written(name: str, module: str) -> System:
    arguments = (sys.executable, "-m", f"benchmarks.services.{module}")
    program = Program(role="consumer", arguments=arguments, ready="ready")
    return System(name=name, programs=(program,))


OURS = System(
    name="application service",
    programs=(CONSUMER,),
    environment={"AGGREGATES": "benchmarks.services.component"},
)
OURS_WITH_RELAY = replace(OURS, name="application service and relay", programs=(CONSUMER, RELAY))
PLAIN = _hand_written("pika and SQLAlchemy", "plain_consumer")
WITH_OUTBOX = _hand_written("pika and SQLAlchemy, with inbox and outbox", "outbox_consumer")
_PUBLISHING = (OURS_WITH_RELAY, WITH_OUTBOX)
_CREATE_REVISIONS = """
    CREATE TABLE revisions (
        id serial PRIMARY KEY, entity_id uuid NOT NULL REFERENCES entities, value text NOT NULL
    )
"""


class Reading(NamedTuple):
    """The counters of a running consumer. Round trips are counted only with a delay."""

    commands: int
    seconds: float
    cpu_seconds: float
    round_trips: int


class Cost(NamedTuple):
    """What one command has taken."""

    seconds: float
    cpu_seconds: float
    round_trips: float


def measure(system: System, running: Servers, workload: Workload, start: Barrier) -> Cost:
    """Empty a full queue, and return the cost of the commands after the first tenth."""
    with (
        stage(system, workload, running) as here,
        psycopg.connect(
            running.dsn(here.environment["COMPONENT_NAME"]), autocommit=True
        ) as session,
    ):
        session.execute(_CREATE_REVISIONS)
        here.preload()
        start.wait(timeout=120)

        def count() -> int:
            return int(session.execute("SELECT count(*) FROM revisions").fetchall()[0][0])

        with here.processes() as (consumer, *relays):
            for process in (*relays, consumer):
                process.start()
            readings = []
            for total in (len(workload) // 10, len(workload)):
                until(count, total, lambda _: None, POLL_SECONDS)
                cpu = cpu_seconds(consumer.pid)
                readings.append(Reading(count(), monotonic(), cpu, running.count_round_trips()))
        _verify(here)
    commands, *totals = (last - first for first, last in zip(*readings, strict=True))
    return Cost(*(total / commands for total in totals))


def _verify(here: Stage) -> None:
    stored = here.database.rows("SELECT entity_id::text, value FROM revisions ORDER BY id")
    if stored != [(update.entity_id, update.value) for update in here.workload.updates]:
        raise NotDone("the revisions are not those of the commands, in their order")


def compare_cpu(running: Servers) -> list[Cost]:
    """Run both at once, so that the machine is equally fast for them."""
    run = partial(measure, running=running, workload=WORKLOAD, start=Barrier(2))
    with ThreadPoolExecutor(2) as threads:
        return list(threads.map(run, (OURS, PLAIN)))


def compare_rates(running: Servers) -> list[Cost]:
    """Do the same for those that publish an event for each command."""
    run = partial(measure, running=running, workload=FEW_COMMANDS, start=Barrier(2))
    with ThreadPoolExecutor(2) as threads:
        return list(threads.map(run, _PUBLISHING))


def main(round_count: int) -> None:
    with servers(print) as running, empty_database(running):
        rounds = [compare_cpu(running) for _ in range(round_count)]
        for system, costs in zip((OURS, PLAIN), zip(*rounds, strict=True), strict=True):
            with delayed(running, DELAY_MS) as distant:
                far = measure(system, distant, FEW_COMMANDS, Barrier(1))
            rate = median(1 / cost.seconds for cost in costs)
            microseconds = median(cost.cpu_seconds for cost in costs) * 1e6
            print(
                f"{system.name}: {rate:,.0f} commands/s, {microseconds:,.0f} µs of CPU;"
                f" {DELAY_MS} ms away, {1 / far.seconds:,.0f}/s"
                f" in {far.round_trips:.2f} round trips"
            )
        with delayed(running, DELAY_MS) as distant:
            for system, cost in zip(_PUBLISHING, compare_rates(distant), strict=True):
                print(f"{system.name}: {DELAY_MS} ms away, {1 / cost.seconds:,.0f}/s")
    ratios = [ours.cpu_seconds / plain.cpu_seconds for ours, plain in rounds]
    print(f"Ratio of the CPU: {median(ratios):.2f}, from {min(ratios):.2f} to {max(ratios):.2f}")


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 3)
