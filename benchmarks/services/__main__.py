"""`python -m benchmarks.services [ROUNDS]`: the cost of a command in each consumer."""

import json
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from pathlib import Path
from statistics import median
from threading import Barrier
from time import monotonic
from typing import Any, LiteralString, NamedTuple

import pika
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
_WALLET = {
    "AGGREGATES": "benchmarks.services.old_wallet",
    "PYTHONPATH": str(Path(__file__).parents[2] / "examples/wallet/src"),
}
CALLBACK = System(name="Callback", programs=(CONSUMER,), environment=_WALLET)
CALLBACK_WITH_RELAY = replace(CALLBACK, name="Callback and relay", programs=(CONSUMER, RELAY))
_WALLETS = (CALLBACK, replace(_hand_written("plain pika", "old_wallet"), environment=_WALLET))
_SUM_BALANCES = "SELECT sum(balance) FROM wallets"
_CREATE_WALLETS = """
    CREATE TABLE wallets (id integer PRIMARY KEY, balance bigint NOT NULL);
    INSERT INTO wallets SELECT generate_series(0, 999), 0
"""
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
    with stage(system, workload, running) as here, _connect(here) as session:
        session.execute(_CREATE_REVISIONS)
        here.preload()
        cost = _empty_queue(here, start, "SELECT count(*) FROM revisions")
        _verify(here)
    return cost


def measure_wallet(system: System, running: Servers, start: Barrier, *, has_ids: bool) -> Cost:
    with (
        stage(system, FEW_COMMANDS, running) as here,
        _connect(here) as session,
        pika.BlockingConnection(pika.URLParameters(running.amqp_url)) as connection,
    ):
        session.execute(_CREATE_WALLETS)
        queue = f"{here.environment['COMPONENT_NAME']}.bookings"
        channel = connection.channel()
        channel.exchange_declare("bank", "topic", durable=True)
        channel.queue_declare(queue, durable=True, arguments={"x-expires": 300_000})
        channel.confirm_delivery()
        for number in range(len(FEW_COMMANDS)):
            body = json.dumps({"walletId": number % 1000, "cents": 1})
            message_id = str(number) if has_ids else None
            properties = pika.BasicProperties(message_id=message_id, delivery_mode=2)
            channel.basic_publish("", queue, body, properties)
        connection.close()
        cost = _empty_queue(here, start, _SUM_BALANCES)
        if here.database.rows(_SUM_BALANCES) != [(len(FEW_COMMANDS),)]:
            raise NotDone("the balances are not those of the bookings")
    return cost


def _connect(here: Stage) -> psycopg.Connection[Any]:
    return psycopg.connect(here.servers.dsn(here.environment["COMPONENT_NAME"]), autocommit=True)


def _empty_queue(here: Stage, start: Barrier, count_query: LiteralString) -> Cost:
    """Empty a full queue, and return the cost of the commands after the first tenth."""
    start.wait(timeout=120)
    with _connect(here) as session, here.processes() as (consumer, *relays):

        def count() -> int:
            return int(session.execute(count_query).fetchall()[0][0])

        for process in (*relays, consumer):
            process.start()
        readings = []
        for total in (len(here.workload) // 10, len(here.workload)):
            until(count, total, lambda _: None, POLL_SECONDS)
            cpu = cpu_seconds(consumer.pid)
            readings.append(Reading(count(), monotonic(), cpu, here.servers.count_round_trips()))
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


def print_wallets(running: Servers, round_count: int, *, has_ids: bool) -> None:
    """Run the manual's wallet under `Callback` and under plain pika at once, and then each afar."""
    run = partial(measure_wallet, running=running, start=Barrier(2), has_ids=has_ids)
    with ThreadPoolExecutor(2) as threads:
        rounds = [list(threads.map(run, _WALLETS)) for _ in range(round_count)]
    ids = "with ids" if has_ids else "without ids"
    for system, costs in zip(_WALLETS, zip(*rounds, strict=True), strict=True):
        print(f"{system.name}, {ids}: {_describe_near(costs)}")
    for system in (*_WALLETS, CALLBACK_WITH_RELAY):
        with delayed(running, DELAY_MS) as distant:
            far = measure_wallet(system, distant, Barrier(1), has_ids=has_ids)
        print(f"{system.name}, {ids}: {_describe_far(far)}")


def _describe_near(costs: Sequence[Cost]) -> str:
    rate = median(1 / cost.seconds for cost in costs)
    microseconds = median(cost.cpu_seconds for cost in costs) * 1e6
    return f"{rate:,.0f} commands/s, {microseconds:,.0f} µs of CPU"


def _describe_far(cost: Cost) -> str:
    return f"{DELAY_MS} ms away, {1 / cost.seconds:,.0f}/s in {cost.round_trips:.2f} round trips"


def main(round_count: int) -> None:
    with servers(print) as running, empty_database(running):
        rounds = [compare_cpu(running) for _ in range(round_count)]
        for system, costs in zip((OURS, PLAIN), zip(*rounds, strict=True), strict=True):
            with delayed(running, DELAY_MS) as distant:
                far = measure(system, distant, FEW_COMMANDS, Barrier(1))
            print(f"{system.name}: {_describe_near(costs)}; {_describe_far(far)}")
        with delayed(running, DELAY_MS) as distant:
            for system, cost in zip(_PUBLISHING, compare_rates(distant), strict=True):
                print(f"{system.name}: {DELAY_MS} ms away, {1 / cost.seconds:,.0f}/s")
        ratios = [ours.cpu_seconds / plain.cpu_seconds for ours, plain in rounds]
        print(
            f"Ratio of the CPU: {median(ratios):.2f}, from {min(ratios):.2f} to {max(ratios):.2f}"
        )
        for has_ids in (True, False):
            print_wallets(running, round_count, has_ids=has_ids)


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 3)
