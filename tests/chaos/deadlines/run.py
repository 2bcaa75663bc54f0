"""Sends orders in waves, injects one fault into each wave, and checks the result."""

import signal
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from enum import Enum
from itertools import product
from pathlib import Path
from typing import Any, NamedTuple

from tests.chaos.deadlines import bookkeeper
from tests.chaos.deadlines.checker import Report, check, read_records
from tests.chaos.deadlines.customers import Customers
from tests.chaos.order_runs import (
    ProcessGroup,
    count_orders,
    crashed,
    mutant_options,
    split_into_waves,
    system_on_private_database,
    wait_while_running,
)
from tests.support.system import ROOT, System
from tools.postgresql import PostgreSQLCluster

AGGREGATES_MODULE = "tests.chaos.deadlines.aggregate"
CONSUMER_COUNT = 2  # One is active, the other stands by.
MIN_BATCHES_PER_WAVE = 10  # So that a fault comes between the batches of a wave.
MAX_BATCH_SIZE = 100

_COUNT_DEADLINES = """
    SELECT count(*) FILTER (WHERE reason = 'date' AND due_at > now()), count(*)
    FROM retries WHERE properties ->> 'type' = 'order.Expire'
"""


class Fault(Enum):
    KILL_CONSUMERS = "kill the consumers"
    CRASH_DATABASE = "crash the database"


class Moment(Enum):
    PENDING = "deadlines are being stored"
    FALLING_DUE = "deadlines are falling due"


FAULTS_OF_A_ROUND = tuple(product(Fault, Moment))


class StoredDeadlines(NamedTuple):
    """The numbers of deadlines in the table `retries`: before their time, and past it."""

    pending: int
    due: int


class Injection(NamedTuple):
    """A fault that has happened, with the stored deadlines and unwritten entries of its time."""

    fault: Fault
    moment: Moment
    deadlines: StoredDeadlines
    unwritten_entry_count: int


@dataclass(frozen=True)
class Plan:
    """The size of a run.

    Attributes:
        orders: The number of orders.
        rounds: How often each fault comes at each moment.
    """

    orders: int = 10_000
    rounds: int = 3

    @property
    def wave_sizes(self) -> list[int]:
        """The number of orders for each fault."""
        return split_into_waves(self.orders, self.rounds * len(FAULTS_OF_A_ROUND))


@dataclass(frozen=True)
class Outcome:
    """The faults of a run, and its result."""

    injections: list[Injection]
    report: Report


def run(
    plan: Plan,
    amqp_url: str,
    say: Callable[[str], None],
    mutant: str | None = None,
    beside: Path = ROOT,
) -> Outcome:
    """Run the orders and the faults on a private PostgreSQL.

    Args:
        plan: The size of the run.
        amqp_url: The broker. No fault touches it, so it may serve others.
        say: Receives a line of progress for each step.
        mutant: The name of a mutant of `tests.chaos.mutants`, to run as the consumers.
        beside: The folder of another release. After each kill, the consumers change their release.
            The journal then gets no commands, since an older release lets them share a transaction.

    Raises:
        AssertionError: A fault has missed its moment, a process has ended by itself, or the
            component has not settled.
    """
    batch_size = min(MAX_BATCH_SIZE, min(plan.wave_sizes) // MIN_BATCHES_PER_WAVE)
    consumer_options = {"AGGREGATES": AGGREGATES_MODULE, "BATCH_SIZE": str(batch_size)}
    consumer_options |= mutant_options(mutant)
    with system_on_private_database(amqp_url) as (system, database):
        bookkeeper.create_tables(system)
        scene = Scene(system, database, consumer_options, beside)
        subscriber = scene.system.subscriber()
        customers = Customers(scene.system, subscriber, has_journal=beside == ROOT)
        injections = []
        waves = zip(plan.wave_sizes, FAULTS_OF_A_ROUND * plan.rounds, strict=True)
        with customers.paying_around_deadlines():
            for size, (fault, moment) in waves:
                order_ids = customers.place(size)
                say(f"{fault.value} while {moment.value} ({order_ids.stop} orders so far)")
                scene.wait_for_moment(moment, order_ids)
                injections.append(scene.inject(fault, moment, len(customers.journal_commands)))
                scene.wait_until_placed(order_ids)
            say("settling")
            orders = list(customers.orders.values())
            commands = [command for order in orders for command in order.commands]
            scene.settle([each.command_id for each in commands + customers.journal_commands])
        records = read_records(scene.system, subscriber.all())
    if customers.journal_commands:
        has_met_journal = any(each.unwritten_entry_count for each in injections)
        assert has_met_journal, "No fault has met a command for the journal."
    return Outcome(injections, check(orders, customers.journal_commands, records))


class Scene:
    """A relay and consumers on a private PostgreSQL, and the faults that can be done to them."""

    def __init__(
        self,
        system: System,
        database: PostgreSQLCluster,
        consumer_options: Mapping[str, Any],
        beside: Path,
    ) -> None:
        """Start the processes. `consumer_options` are passed to `System.start`."""
        self.system = system
        self._database = database
        self._relay = system.start("relay", AGGREGATES=AGGREGATES_MODULE)
        roots = [ROOT] * CONSUMER_COUNT + [beside] * CONSUMER_COUNT
        self._consumers = ProcessGroup(system, "consume", CONSUMER_COUNT, consumer_options, roots)

    def wait_for_moment(self, moment: Moment, order_ids: range) -> None:
        """Wait until a third of these orders is placed, or until the first of them has expired."""
        if moment is Moment.PENDING:
            third = len(order_ids) // 3
            self._wait_for(
                lambda: count_orders(self.system, order_ids) >= third, "the first orders"
            )
        else:
            is_expired = "state = 'expired'"
            self._wait_for(
                lambda: count_orders(self.system, order_ids, is_expired), "the first expiry"
            )

    def inject(self, fault: Fault, moment: Moment, sent_entry_count: int) -> Injection:
        """Inject a fault, and prove that it has met deadlines in the state that `moment` names."""
        # A frozen consumer begins no statement, so the fault meets the deadlines that are counted.
        self._consumers.signal(signal.SIGSTOP)
        if moment is Moment.FALLING_DUE:
            self._wait_for(lambda: self._count_deadlines().due, "a due deadline for the fault")
        deadlines = self._count_deadlines()
        unwritten_entry_count = sent_entry_count - self.system.count("entries")
        if moment is Moment.PENDING:
            assert deadlines.pending, f"No deadline was pending for the fault: {fault.value}."
        if fault is Fault.KILL_CONSUMERS:
            self._consumers.kill()
            self._consumers.replace_ended()
        else:
            with crashed(self._database):
                self._consumers.signal(signal.SIGCONT)
        return Injection(fault, moment, deadlines, unwritten_entry_count)

    def wait_until_placed(self, order_ids: range) -> None:
        """Wait until the table has all of these orders."""
        self._wait_for(lambda: count_orders(self.system, order_ids) == len(order_ids), "all orders")

    def settle(self, command_ids: list[str]) -> None:
        """Wait until these commands and all deadlines have ended, and everything is published."""
        query = "SELECT count(*) FROM inbox WHERE command_id = ANY(CAST(:ids AS uuid[]))"

        def are_all_in_inbox() -> bool:
            return self.system.query(query, ids=command_ids) == [(len(command_ids),)]

        self._wait_for(lambda: not self.system.count("retries"), "all deadlines")
        self._wait_for(are_all_in_inbox, "all payments")
        self._wait_for(lambda: not self.system.count("retries"), "the payments in wait lists")
        self._wait_for(lambda: not self.system.count("outbox"), "an empty outbox")

    def _count_deadlines(self) -> StoredDeadlines:
        (row,) = self.system.query(_COUNT_DEADLINES)
        pending, stored = (int(str(count)) for count in row)
        return StoredDeadlines(pending, due=stored - pending)

    def _wait_for(self, condition: Callable[[], object], description: str) -> None:
        wait_while_running([self._relay, *self._consumers.processes], condition, description)
