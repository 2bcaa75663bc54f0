"""`python -m benchmarks.incoming [CHECKOUT]`: commands that are sent in a transaction, and calls.

With the folder of another checkout, it also compares the time of a call with that release's.
"""

import asyncio
import os
import sys
import threading
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from functools import partial
from random import Random
from statistics import median
from time import monotonic, sleep
from unittest.mock import patch
from uuid import UUID

import psycopg

from benchmarks.databases import empty_database
from benchmarks.processes import Process, cpu_seconds, wait_until
from benchmarks.servers import Servers, servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import SYSTEMS
from benchmarks.throughput import until
from benchmarks.verify import NotDone
from benchmarks.workload import Update, Workload
from domain.entity import UpdateValue
from worker import Client, Result

OURS = SYSTEMS["ours-1"]
ROUNDS = 5
BACKLOG = 10_000
IDLE_ROWS = 100
WAITING_CALLS = 1000
TIMED_CALLS = 3000


def main(checkout: str | None = None) -> None:
    with servers(print) as running, empty_database(running):
        rates = [(queue_rate(running), table_rate(running)) for _ in range(ROUNDS)]
        from_queue, from_table = map(median, zip(*rates, strict=True))
        ratios = sorted(table / queue for queue, table in rates)
        print(
            f"A backlog: {from_table:,.0f} a second from the table, {from_queue:,.0f} from the"
            f" queue. Ratio {median(ratios):.2f}, from {ratios[0]:.2f} to {ratios[-1]:.2f}.",
            flush=True,
        )
        waits = idle_latencies(running)
        middle, longest = median(waits) * 1000, max(waits) * 1000
        print(f"A row, when idle: median {middle:,.0f} ms, longest {longest:,.0f} ms.", flush=True)
        print(f"{WAITING_CALLS:,} waiting call_async add {added_threads(running)} thread(s).")
        if checkout:
            compare_calls(running, checkout)


@contextmanager
def at_work(here: Stage) -> Iterator[Sequence[Process]]:
    with here.processes() as processes:
        for process in processes:
            process.start()
        wait_until(lambda: all(each.is_ready for each in processes), "every process", 60)
        yield processes


def client_for(here: Stage) -> Client:
    with patch.dict(os.environ, here.environment):
        return Client()


def connect(here: Stage) -> psycopg.Connection:
    return psycopg.connect(here.database.url.replace("+psycopg", ""))


def command_of(update: Update) -> UpdateValue:
    ids = {"command_id": UUID(update.command_id), "entity_id": UUID(update.entity_id)}
    return UpdateValue(**ids, value=update.value)


def queue_rate(running: Servers) -> float:
    with stage(OURS, Workload(BACKLOG, entities=1000), running) as here:
        here.preload()
        return backlog_rate(here)


def table_rate(running: Servers) -> float:
    with stage(OURS, Workload(BACKLOG, entities=1000), running) as here:
        with client_for(here) as client, connect(here) as connection:
            for update in here.workload.updates:
                client.send(command_of(update), connection=connection)
        return backlog_rate(here)


def backlog_rate(here: Stage) -> float:
    """Return the commands a second, from the first event to the last."""
    count_events = partial(here.broker.count, here.broker.events)
    with at_work(here):
        wait_until(count_events, "the first event", 60, interval=0.005)
        remaining = BACKLOG - count_events()
        seconds = until(count_events, BACKLOG, lambda _: None)
    here.verify()
    return remaining / seconds


def idle_latencies(running: Servers) -> list[float]:
    """Return the seconds from each commit to its event. The rows come at random moments."""
    chance = Random(1)
    latencies = []
    with stage(OURS, Workload(IDLE_ROWS, entities=10), running) as here:
        count_events = partial(here.broker.count, here.broker.events)
        with at_work(here), client_for(here) as client, connect(here) as connection:
            for number, update in enumerate(here.workload.updates, 1):
                sleep(chance.uniform(0, 0.4))
                client.send(command_of(update), connection=connection)
                connection.commit()
                latencies.append(until(count_events, number, lambda _: None, interval=0.005))
        here.verify()
    return latencies


def added_threads(running: Servers) -> int:
    """Return how many threads the process has more, while all calls wait for a stopped consumer."""

    async def call_all(here: Stage, client: Client) -> int:
        before = threading.active_count()
        commands = map(command_of, here.workload.updates)
        calls = asyncio.gather(*(client.call_async(each, timeout=60) for each in commands))
        await asyncio.sleep(0)
        here.broker.wait_for_commands(WAITING_CALLS)
        added = threading.active_count() - before
        with at_work(here):
            await calls
        return added

    with stage(OURS, Workload(WAITING_CALLS, entities=100), running) as here:
        here.declare()
        with client_for(here) as client:
            added = asyncio.run(call_all(here, client))
        here.verify()
    return added


def compare_calls(running: Servers, checkout: str) -> None:
    """Call two idle systems in turns, so that a change of the machine's speed affects both."""
    # Without this setting, Python would import the worker from the working folder.
    other = replace(OURS, environment={"PYTHONPATH": checkout, "PYTHONSAFEPATH": "1"})
    workload = Workload(TIMED_CALLS, entities=100)
    with ExitStack() as stack:
        stages = [stack.enter_context(stage(each, workload, running)) for each in (OURS, other)]
        consumers = [stack.enter_context(at_work(here))[-1] for here in stages]
        clients = [stack.enter_context(client_for(here)) for here in stages]
        cpu_before = [cpu_seconds(each.pid) for each in consumers]
        times: list[list[float]] = [[], []]
        chance = Random(1)
        for update in workload.updates:
            for index in chance.sample((0, 1), 2):  # The second of a pair is a little faster.
                times[index].append(time_call(clients[index], update))
        cpu = [cpu_seconds(each.pid) - at for each, at in zip(consumers, cpu_before, strict=True)]
    ours, theirs = (median(each) * 1000 for each in times)
    print(
        f"A call: median {ours:.2f} ms, and {theirs:.2f} ms in {checkout}. Ratio"
        f" {ours / theirs:.3f}; of the consumers' CPU, {cpu[0] / cpu[1]:.3f}."
    )


def time_call(client: Client, update: Update) -> float:
    sleep(0.01)  # The relay of the other system finishes its work.
    started_at = monotonic()
    if client.call(command_of(update)).result is not Result.APPLIED:
        raise NotDone("a call was not applied")
    return monotonic() - started_at


if __name__ == "__main__":
    main(*sys.argv[1:])
