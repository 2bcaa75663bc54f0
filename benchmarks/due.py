"""`python -m benchmarks.due [COMMANDS]`: how fast waiting commands are applied, and who waits.

Each case stores dated commands through the queue, makes all of them due with one statement, and
measures until the table is empty. Every effect and event is verified afterwards.
"""

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from copy import copy
from datetime import UTC, datetime, timedelta
from statistics import median
from threading import Event, Thread
from time import monotonic
from typing import NamedTuple

import pika
from sqlalchemy import NullPool, create_engine, text

from benchmarks.databases import empty_database
from benchmarks.processes import wait_until
from benchmarks.servers import Servers, servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import SYSTEMS
from benchmarks.throughput import throughput
from benchmarks.workload import Update, Workload

SYSTEM = SYSTEMS["ours-1"]
ENTITIES = 1000
TIMEOUT_SECONDS = 600.0
POLL_INTERVAL_SECONDS = 0.05
NEW_COMMANDS_PER_SECOND = 20

MAKE_DUE = "UPDATE retries SET due_at = now() - interval '1 second'"
# The first row of each aggregate is due, and the others wait behind it for their turn.
MAKE_WAIT_LISTS = """
    UPDATE retries SET line = joins, joins = NULL, place = id, reason = 'turn',
        due_at = CASE WHEN id IN (SELECT min(id) FROM retries GROUP BY joins)
            THEN now() - interval '1 second' + id * interval '1 microsecond' ELSE '9000-01-01Z' END
"""
# As a crash leaves them: one batch of rows has a crash count.
MARK_CRASHED = (
    "UPDATE retries SET starts = 1 WHERE id IN (SELECT id FROM retries ORDER BY id LIMIT 500)"
)


class Drained(NamedTuple):
    """The time for all waiting commands, for the last stored one, and the latencies of new ones."""

    commands: int
    seconds: float
    seconds_for_last: float
    latencies: list[float]

    @property
    def rate(self) -> float:
        return self.commands / self.seconds

    @property
    def median_latency(self) -> str:
        return f"{1000 * median(self.latencies):.0f} ms"


def main(commands: int = 100_000) -> None:
    with servers(print) as running, empty_database(running):
        queue_rate = throughput(SYSTEM, Workload(commands, ENTITIES), running, lambda _: None).rate
        print(f"From the queue: {queue_rate:,.0f} a second.", flush=True)
        due_at_once(running, commands, queue_rate)
        long_lists(running, commands * 6 // 10)
        after_a_crash(running)


def due_at_once(running: Servers, commands: int, queue_rate: float) -> None:
    workload = Workload(commands, ENTITIES)
    alone = drain(running, workload, [MAKE_DUE])
    print(f"{commands:,} due: {alone.rate:,.0f} a second, {alone.rate / queue_rate:.2f} of that.")
    beside = drain(running, workload, [MAKE_DUE], NEW_COMMANDS_PER_SECOND)
    print(
        f"Beside {NEW_COMMANDS_PER_SECOND} new commands a second: {beside.rate:,.0f} a second,"
        f" {beside.rate / queue_rate:.2f} of that; median latency {beside.median_latency}.",
        flush=True,
    )


def long_lists(running: Servers, length: int) -> None:
    short = drain(running, one_list_and_another_command(length // 10), [MAKE_WAIT_LISTS])
    long = drain(running, one_list_and_another_command(length), [MAKE_WAIT_LISTS])
    print(
        f"One wait list of {length // 10:,}: {short.rate:,.0f} a second. Of {length:,}:"
        f" {long.rate:,.0f} a second, {long.rate / short.rate:.2f} of that; a younger list waits"
        f" {long.seconds_for_last:.2f} s."
    )
    dated = drain(running, one_list_and_another_command(length // 2), [MAKE_DUE])
    print(
        f"{length // 2:,} due commands of one aggregate: a later one of another aggregate waits"
        f" {dated.seconds_for_last:.2f} s.",
        flush=True,
    )


def after_a_crash(running: Servers) -> None:
    drained = drain(running, Workload(1500, 300), [MAKE_WAIT_LISTS, MARK_CRASHED], 10)
    print(
        "1,500 commands in 300 wait lists, 500 with a crash count, beside 10 new commands a"
        f" second: {drained.seconds:.1f} s; median latency {drained.median_latency}."
    )


def one_list_and_another_command(length: int) -> Workload:
    workload = Workload(length + 1, 2, hot=1.0)
    last = workload.updates[-1]
    workload.updates[-1] = Update(last.command_id, workload.entities[1], last.value)
    return workload


def drain(
    running: Servers, waiting: Workload, statements: Sequence[str], new_per_second: int = 0
) -> Drained:
    """Store the commands, make them due by the statements, and wait until all are applied."""
    newcomers = Workload(int(new_per_second * TIMEOUT_SECONDS), 100, seed=2)
    everything = copy(waiting)
    everything.entities = [*waiting.entities, *newcomers.entities]
    with stage(SYSTEM, everything, running) as here:
        here.declare()
        with here.processes() as processes:
            for process in processes:
                process.start()
            wait_until(lambda: all(process.is_ready for process in processes), "the processes", 60)
            store_for_tomorrow(here, waiting.updates)
            execute(here, statements)
            started_at = monotonic()
            with sending(here, newcomers.updates, new_per_second) as latencies:
                wait_until_applied(here, waiting.updates[-1], POLL_INTERVAL_SECONDS)
                seconds_for_last = monotonic() - started_at
                wait_until_empty(here, "retries")
                seconds = monotonic() - started_at
            wait_until_empty(here, "outbox")
        everything.updates = [*waiting.updates, *newcomers.updates[: len(latencies)]]
        here.verify()
    return Drained(len(waiting), seconds, seconds_for_last, latencies)


def store_for_tomorrow(here: Stage, updates: Sequence[Update]) -> None:
    headers = {"deliver-at": datetime.now(UTC) + timedelta(days=1)}
    with connect(here) as connection:
        channel = connection.channel()
        for update in updates:
            properties = update.properties
            properties.headers = headers
            channel.basic_publish("", here.broker.commands, update.body, properties)
        count = "SELECT count(*) FROM retries"
        wait_until(
            lambda: here.database.rows(count) == [(len(updates),)], "the rows", TIMEOUT_SECONDS, 0.5
        )


def execute(here: Stage, statements: Sequence[str]) -> None:
    """Run statements in one transaction, and tell the consumer."""
    with create_engine(here.database.url, poolclass=NullPool).begin() as connection:
        for statement in statements:
            connection.execute(text(statement))
        channel = f"{here.environment['COMPONENT_NAME']}.waiting"
        connection.execute(text("SELECT pg_notify(:channel, '')"), {"channel": channel})


@contextmanager
def sending(here: Stage, updates: Sequence[Update], per_second: int) -> Iterator[list[float]]:
    """Send commands at a rate during the block, and collect the seconds until each one's reply."""
    latencies: list[float] = []
    if not per_second:
        yield latencies
        return
    stop = Event()
    thread = Thread(target=send, args=(here, updates, per_second, stop, latencies))
    thread.start()
    try:
        yield latencies
    finally:
        stop.set()
        thread.join()


def send(
    here: Stage, updates: Sequence[Update], per_second: int, stop: Event, latencies: list[float]
) -> None:
    sent_at: dict[str, float] = {}

    def note_reply(channel: object, method: object, reply: pika.BasicProperties, _: bytes) -> None:
        latencies.append(monotonic() - sent_at[str(reply.correlation_id)])

    with connect(here) as connection:
        channel = connection.channel()
        replies = channel.queue_declare("", exclusive=True).method.queue
        channel.basic_consume(replies, note_reply, auto_ack=True)
        started_at = monotonic()
        for number, update in enumerate(updates):
            due_at = started_at + number / per_second
            connection.sleep(max(0.0, due_at - monotonic()))
            if stop.is_set():
                break
            properties = update.properties
            properties.reply_to = replies
            sent_at[update.command_id] = due_at
            channel.basic_publish("", here.broker.commands, update.body, properties)
        deadline = monotonic() + TIMEOUT_SECONDS
        while len(latencies) < len(sent_at) and monotonic() < deadline:
            connection.process_data_events(POLL_INTERVAL_SECONDS)


def connect(here: Stage) -> pika.BlockingConnection:
    url = f"{here.environment['AMQP_URL']}?heartbeat=0"
    return pika.BlockingConnection(pika.URLParameters(url))


def wait_until_applied(here: Stage, update: Update, interval: float) -> None:
    component = here.environment["COMPONENT_NAME"]
    query = (
        f"SELECT 1 FROM inbox WHERE component = '{component}'"
        f" AND command_id = '{update.command_id}' AND status = 'applied'"
    )
    wait_until(lambda: here.database.rows(query), "the last command", TIMEOUT_SECONDS, interval)


def wait_until_empty(here: Stage, table: str) -> None:
    query = f"SELECT max(id) FROM {table}"  # by the index: a count would slow the consumer down
    wait_until(
        lambda: here.database.rows(query) == [(None,)],
        f"an empty table {table}",
        TIMEOUT_SECONDS,
        POLL_INTERVAL_SECONDS,
    )


if __name__ == "__main__":
    main(*map(int, sys.argv[1:2]))
