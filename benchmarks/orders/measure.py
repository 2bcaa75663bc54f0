"""Measures the order process: its rate and CPU time with a backlog, and its latency without one."""

import json
import subprocess
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from statistics import median
from time import monotonic
from typing import Any, NamedTuple

import psycopg

from benchmarks.broker import Delivered
from benchmarks.orders.systems import OrderSystem
from benchmarks.orders.workload import CHARGE_SECONDS, CREATE_TABLE, DEADLINE_SECONDS, Order, orders
from benchmarks.processes import Process, wait_until
from benchmarks.servers import Servers
from benchmarks.stage import Stage, stage
from benchmarks.throughput import SLOWEST, Measurement, cpu_by_role
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

LIGHT_ORDERS_PER_SECOND = 5
POLL_SECONDS = 0.1  # The polls count as CPU time of the database.
TIMEOUT_SECONDS = 60

# A notification is delivered at the commit, so it times the payments of all systems alike.
_NOTIFY_OF_PAYMENTS = """
    CREATE FUNCTION notify_of_payment() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN PERFORM pg_notify('paid', NEW.id::text); RETURN NULL; END $$;
    CREATE TRIGGER paid AFTER UPDATE ON orders FOR EACH ROW WHEN (NEW.state = 'paid')
        EXECUTE FUNCTION notify_of_payment();
    LISTEN paid
"""


@dataclass(frozen=True)
class OrderMeasurement:
    """The figures of one system in one round: with a backlog, and from sending to payment.

    `median_seconds`: by the delay to PostgreSQL in milliseconds.
    """

    backlog: Measurement
    median_seconds: dict[float, float]


class _Run(NamedTuple):
    stage: Stage
    processes: Sequence[Process]
    session: psycopg.Connection[Any]


def measure_backlog(system: OrderSystem, count: int, servers: Servers) -> Measurement:
    """Send all orders while the processes are suspended, and time them until nothing is left."""
    with _running(system, count, servers) as run:
        with ExitStack() as stack:
            for process in run.processes:
                stack.enter_context(process.suspended())
            _send(system, run, count, pause_seconds=0)
            if system.peer:  # Its backlog is in the database, and ours in the broker.
                run.session.execute("ANALYZE")
            run.session.execute("CHECKPOINT")
            before = cpu_by_role(run.processes, servers)
            started_at = monotonic()
        _wait_until_done(system, run, count)
        seconds = monotonic() - started_at
        after = cpu_by_role(run.processes, servers)
    cpu = {role: after[role] - before[role] for role in after}
    if system.peer:
        cpu.pop("broker", None)  # It only idles.
    return Measurement(seconds, count, cpu, memory={})


def measure_latency(system: OrderSystem, seconds: float, servers: Servers) -> float:
    """Return the median seconds from sending an order to the commit of its payment."""
    # Only after the first deadline has passed is the load complete.
    count = round(LIGHT_ORDERS_PER_SECOND * (seconds + DEADLINE_SECONDS))
    paid_ids = [order.id for order in orders(count) if order.has_card]
    with _running(system, count, servers) as run, ThreadPoolExecutor() as threads:
        run.session.execute(_NOTIFY_OF_PAYMENTS)
        sending = threads.submit(_send, system, run, count, 1 / LIGHT_ORDERS_PER_SECOND)
        payments = run.session.notifies(timeout=seconds + TIMEOUT_SECONDS, stop_after=len(paid_ids))
        paid_at = {payment.payload: monotonic() for payment in payments}
        sent_at = sending.result()
        _wait_until_done(system, run, count)
    latencies = [paid_at[order_id] - sent_at[order_id] for order_id in paid_ids]
    if min(latencies) < CHARGE_SECONDS:
        raise NotDone(f"{system.name}: an order was paid without a charge")
    return median(latencies[LIGHT_ORDERS_PER_SECOND * DEADLINE_SECONDS :])


@contextmanager
def _running(system: OrderSystem, count: int, servers: Servers) -> Iterator[_Run]:
    """Run a system during the block, and then verify that it has ended `count` orders."""
    with (
        stage(system, Workload(commands=0, entities=0), servers) as here,
        psycopg.connect(servers.dsn(here.environment["COMPONENT_NAME"])) as session,
    ):
        session.autocommit = True
        session.execute(CREATE_TABLE)
        with here.processes() as processes:
            for process in processes:
                process.start()
            wait_until(
                lambda: all(each.is_ready for each in processes), "the processes", TIMEOUT_SECONDS
            )
            yield _Run(here, processes, session)
        verify_orders(
            orders(count), here.database.rows("SELECT id::text, state, version FROM orders")
        )
        if not system.peer:
            verify_events(orders(count), list(here.broker.received(here.broker.events)))
            _verify_inbox(here, orders(count))


def _send(system: OrderSystem, run: _Run, count: int, pause_seconds: float) -> dict[str, float]:
    """Send orders from a process of their own, and return when each was sent."""
    command = [*system.sender, str(count), str(pause_seconds)]
    output = subprocess.check_output(command, env=run.stage.environment, text=True)
    return {order_id: float(time) for order_id, time in map(str.split, output.splitlines())}


def _wait_until_done(system: OrderSystem, run: _Run, count: int) -> None:
    # Before the first order is placed, our work is only in the queue.
    query = f"SELECT EXISTS (SELECT FROM orders) AND NOT EXISTS ({system.select_work})"

    def is_done() -> bool:
        return run.session.execute(query).fetchone() == (True,)

    wait_until(is_done, "the orders to end", TIMEOUT_SECONDS + count / SLOWEST, POLL_SECONDS)


def _verify_inbox(here: Stage, sent: Sequence[Order]) -> None:
    """Raise `NotDone` unless the deadlines of paid orders were applied too, and each charge."""
    paid_count = sum(order.has_card for order in sent)
    expected = dict.fromkeys(("order.Place", "order.Expire"), len(sent))
    expected |= dict.fromkeys(("task.Charge", "order.Pay"), paid_count)
    query = "SELECT type, count(*) FROM inbox WHERE status = 'applied' GROUP BY type"
    counts = dict(here.database.rows(query))
    if counts != expected:
        raise NotDone(f"the inbox has {counts}")


def verify_orders(sent: Sequence[Order], rows: Sequence[tuple[Any, ...]]) -> None:
    """Raise `NotDone` unless each order was changed once after it was placed, to its right end."""
    expected = {(order.id, "paid" if order.has_card else "expired", 2) for order in sent}
    if wrong_rows := expected.symmetric_difference(rows):
        raise NotDone(f"the orders differ in {len(wrong_rows)} rows, such as {min(wrong_rows)}")


def verify_events(sent: Sequence[Order], events: Sequence[Delivered]) -> None:
    """Raise `NotDone` unless each order has exactly its two events."""
    expected = Counter((order.id, "order.Placed") for order in sent)
    expected.update(
        (order.id, "order.Paid" if order.has_card else "order.Expired") for order in sent
    )
    received = Counter((json.loads(body).get("order_id"), each.type) for each, body in events)
    if received != expected:
        raise NotDone(f"the {len(events)} events are not two for each order")
