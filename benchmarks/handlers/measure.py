"""Measures one case: the rate of a system with its events, and the CPU time of our consumer."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

import psycopg

from benchmarks.handlers.cases import HandlerCase
from benchmarks.handlers.tables import create_tables_sql, verify_case
from benchmarks.processes import wait_until
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import CONSUMER, DRAMATIQ_WITH_SQLALCHEMY, RELAY, System
from benchmarks.throughput import Progress, cpu_by_role, hold_back, run_to_last_event, until
from benchmarks.workload import Workload

COMMAND_COUNT = 4_000
ENTITY_COUNT = 500
POLL_SECONDS = 0.1  # The polls count as CPU time of the database.

OURS = System(
    name="ours",
    programs=(RELAY, CONSUMER),
    environment={"AGGREGATES": "benchmarks.handlers.aggregate"},
)


@dataclass
class CaseMeasurements:
    """The figures of one case, with an entry for each round.

    Attributes:
        rates: Our commands a second, with the relay.
        cpu_seconds: What the consumer and PostgreSQL need for one command, without the relay.
        peer_rates: The commands a second of dramatiq.
    """

    rates: list[float] = field(default_factory=list)
    cpu_seconds: list[float] = field(default_factory=list)
    peer_rates: list[float] = field(default_factory=list)


def measure_rate(case: HandlerCase, servers: Servers, progress: Progress) -> float:
    """Return our commands a second, until the last event is in the subscriber's queue."""
    with _verified_stage(OURS, case, servers) as here:
        return run_to_last_event(here, progress).rate


def measure_peer_rate(case: HandlerCase, servers: Servers, progress: Progress) -> float:
    """Return the same figure for dramatiq."""
    with _verified_stage(DRAMATIQ_WITH_SQLALCHEMY, case.for_peer, servers) as here:
        return run_to_last_event(here, progress).rate


def measure_cpu(
    case: HandlerCase,
    servers: Servers,
    progress: Progress,
    entity_count: int = ENTITY_COUNT,
    setup_sql: str = "",
) -> float:
    """Return the CPU seconds of the consumer and PostgreSQL for a command; the relay runs later."""
    with _verified_stage(OURS, case, servers, entity_count) as here, _connect(here) as session:
        session.execute(setup_sql)

        def count(table: str) -> int:
            return int(session.execute(f"SELECT count(*) FROM {table}").fetchall()[0][0])

        here.preload()
        with here.processes([CONSUMER]) as processes:
            with here.database.gate():
                hold_back(here, processes)
                before = cpu_by_role(processes, servers)
            until(lambda: count("inbox"), COMMAND_COUNT, progress, POLL_SECONDS)
            after = cpu_by_role(processes, servers)
        with here.processes([RELAY]) as (relay,):
            relay.start()
            wait_until(lambda: count("outbox") == 0, "the relay", 60)
    return sum(after[role] - before[role] for role in ("consumer", "database")) / COMMAND_COUNT


@contextmanager
def _verified_stage(
    system: System, case: HandlerCase, servers: Servers, entity_count: int = ENTITY_COUNT
) -> Iterator[Stage]:
    variables = {"BENCH_HANDLER": case.handler.value, "BENCH_REJECTIONS": case.rejections.value}
    system = replace(system, environment=system.environment | variables)
    with stage(system, Workload(COMMAND_COUNT, entity_count), servers) as here:
        with _connect(here) as session:
            session.execute(create_tables_sql(case.handler))
        yield here
        events = list(here.broker.received(here.broker.events))
        verify_case(case, here.workload, here.database, events, keeps_order=system.in_order)


def _connect(here: Stage) -> psycopg.Connection:
    return psycopg.connect(here.servers.dsn(here.environment["COMPONENT_NAME"]), autocommit=True)
