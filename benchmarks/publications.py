"""`python -m benchmarks.publications`: how fast a relay sends publications, next to events.

A consumer first stores an event and a publication for each command. Then a relay without
`PUBLICATION_EXCHANGES` sends the events, and one with them the publications, to the same queue.
"""

import json
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import replace
from statistics import median
from typing import NamedTuple

import pika

from benchmarks.databases import empty_database
from benchmarks.processes import wait_until
from benchmarks.servers import Servers, delayed, servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import CONSUMER, RELAY, SYSTEMS
from benchmarks.throughput import until
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

ROUND_COUNT = 3
STUCK_COUNT = 300_000
PUBLISHING = {"AGGREGATES": "benchmarks.publishing_aggregate"}
INSERT_STUCK = """
    WITH added AS (
        INSERT INTO outbox_publications (component, exchange, routing_key, mandatory, properties,
            body, is_json, aggregate_type, aggregate_id, command_id, stored_at)
        SELECT '{name}', '{name}.stuck', '', false, json_build_object('message_id', n::text),
            repeat('x', 100)::bytea, false, 'entity', n % 1000, gen_random_uuid(), now()
        FROM generate_series(1, {count}) n
    ) SELECT 1
"""


class Case(NamedTuple):
    name: str
    commands: int
    aggregates: int
    has_stuck: bool = False
    delay_ms: float = 0


CASES = (
    Case("1,000 aggregates", 30_000, 1000),
    Case(f"1,000 aggregates, and {STUCK_COUNT:,} stuck", 30_000, 1000, has_stuck=True),
    Case("one aggregate", 3000, 1),
    Case("one aggregate, 1 ms of delay", 3000, 1, delay_ms=1),
)


def main() -> None:
    rates: dict[Case, list[tuple[float, float]]] = defaultdict(list)
    with servers(print) as running, empty_database(running):
        for _ in range(ROUND_COUNT):
            for case in CASES:
                with delayed(running, case.delay_ms) as distant:
                    rates[case].append(measure(case, distant))
    for case, pairs in rates.items():
        events, publications = map(median, zip(*pairs, strict=True))
        ratios = sorted(each / of_events for of_events, each in pairs)
        print(
            f"{case.name}: {publications:,.0f} publications a second, {events:,.0f} events. Ratio"
            f" {median(ratios):.2f}, from {ratios[0]:.2f} to {ratios[-1]:.2f}."
        )


def measure(case: Case, running: Servers) -> tuple[float, float]:
    """Return the events a second, and the publications a second."""
    with stage(SYSTEMS["ours-1"], Workload(case.commands, case.aggregates), running) as here:
        publishing = replace(here, environment=here.environment | PUBLISHING)
        with stuck_exchange(here) if case.has_stuck else nullcontext():
            apply_commands(publishing)
            event_rate = relay_rate(here)
            here.verify()
            publication_rate = relay_rate(publishing)
            verify_publications(here)
    return event_rate, publication_rate


@contextmanager
def stuck_exchange(here: Stage) -> Iterator[None]:
    """Store publications for an exchange whose queue is full, and check that they have stayed."""
    name = here.environment["COMPONENT_NAME"]
    parameters = pika.URLParameters(here.servers.amqp_url)
    parameters.heartbeat = 0
    with pika.BlockingConnection(parameters) as connection:
        channel = connection.channel()
        channel.exchange_declare(f"{name}.stuck", "fanout", auto_delete=True)
        limits = {"x-max-length": 0, "x-overflow": "reject-publish"}
        queue = channel.queue_declare("", exclusive=True, arguments=limits).method.queue
        channel.queue_bind(queue, f"{name}.stuck")
        here.database.rows(INSERT_STUCK.format(name=name, count=STUCK_COUNT))
        yield
    query = "SELECT count(*), max(obstacle) FROM outbox_publications"
    if here.database.rows(query) != [(STUCK_COUNT, "refused")]:
        raise NotDone("the publications of the full queue were not stuck")


def apply_commands(here: Stage) -> None:
    def is_done() -> bool:
        return here.database.rows("SELECT count(*) FROM inbox") == [(len(here.workload),)]

    here.preload()
    with here.processes([CONSUMER]) as (consumer,):
        consumer.start()
        wait_until(is_done, "all commands", 300, interval=0.5)


def relay_rate(here: Stage) -> float:
    """Return the messages a second that reach the queue, from the first to the last."""
    total = len(here.workload)
    with here.processes([RELAY]) as (relay,):
        relay.start()
        wait_until(lambda: here.broker.count(here.broker.events), "a message", 60, 0.005)
        remaining = total - here.broker.count(here.broker.events)
        seconds = until(lambda: here.broker.count(here.broker.events), total, lambda _: None)
    return remaining / seconds


def verify_publications(here: Stage) -> None:
    values = defaultdict(list)
    for _, body in here.broker.received(here.broker.events):
        content = json.loads(body)
        values[content["entity"]].append(content["value"])
    for entity, updates in here.workload.by_entity.items():
        if values[entity] != [update.value for update in updates]:
            raise NotDone(f"the publications of {entity} are not those of its commands")


if __name__ == "__main__":
    main()
