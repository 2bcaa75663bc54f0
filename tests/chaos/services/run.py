"""Sends commands in waves, injects one fault into each wave, and checks the result."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from enum import Enum
from itertools import product
from typing import NamedTuple

from persistence.engine.database import Database
from tests.chaos.deadlines.run import CONSUMER_COUNT, Fault
from tests.chaos.order_runs import (
    ProcessGroup,
    Records,
    compare,
    crashed,
    mutant_options,
    split_into_waves,
    system_on_private_database,
    wait_while_running,
)
from tests.chaos.services import checker
from tests.chaos.services.checker import Harm
from tests.chaos.services.gate import Gate
from tests.chaos.services.traffic import BOOK, PURSE_COUNT, Habit, Traffic, Way, way_of
from tests.sample import purses
from tests.support.foreign import SentCommand, Subscriber
from tests.support.foreign_queues import QUORUM, owner_of
from tests.support.postgresql import as_worker
from tests.support.system import ROOT, System
from tools.pgbouncer import pgbouncer
from tools.postgresql import PostgreSQLCluster

COMPONENT_MODULE = "tests.chaos.services.component"
HAS_ENDED = "status <> 'retrying'"
OUTAGE_LOG_LINE = "the database is away"
TABLES_THAT_EMPTY = ("incoming_commands", "retries", "outbox", "outbox_publications")


class Moment(Enum):
    AT_RANDOM = "a backlog is being applied"
    AFTER_OWN_COMMITS = "a handler and its helper have committed"


FAULTS_OF_A_ROUND = tuple(product(Fault, Moment))


class Injection(NamedTuple):
    """A fault that has happened, with the number of commands that had not ended by then."""

    fault: Fault
    moment: Moment
    open_count: int


@dataclass(frozen=True)
class Plan:
    """The size and the setup of a run.

    Attributes:
        bookings: The number of commands for the application service.
        rounds: How often each fault comes at each moment.
        has_pooler: The application's connection is behind PgBouncer in transaction mode.
    """

    bookings: int = 5000
    rounds: int = 3
    has_pooler: bool = False


@dataclass(frozen=True)
class Outcome:
    """The commands and the faults of a run, and its result."""

    plan: Plan
    commands: list[SentCommand]
    repeat_count: int
    rejected_count: int
    injections: list[Injection]
    harm: dict[Harm, list[object]]


def run(
    plan: Plan, amqp_url: str, say: Callable[[str], None], mutant: str | None = None
) -> Outcome:
    """Run the commands and the faults on a private PostgreSQL.

    Args:
        plan: The size and the setup of the run.
        amqp_url: The broker. No fault touches it, so it may serve others.
        say: Receives a line of progress for each step.
        mutant: The name of a mutant of `tests.chaos.mutants`, to run as the consumers.

    Raises:
        AssertionError: A fault has missed its moment, a process has ended by itself, or the
            component has not settled.
    """
    faults = FAULTS_OF_A_ROUND * plan.rounds
    waves = zip(split_into_waves(plan.bookings, len(faults)), faults, strict=True)
    injections = []
    with _staged(plan, amqp_url, mutant) as scene:
        traffic = scene.traffic
        for size, (fault, moment) in waves:
            wave = traffic.new_wave(size)
            say(f"{fault.value} while {moment.value} ({len(traffic.commands)} commands so far)")
            injections.append(scene.inject(fault, moment, wave))
            scene.settle()
        found = scene.read_records()
        rejected_count = scene.system.count("inbox", "status = 'rejected'")
    harm = compare(checker.apply_one_at_a_time(traffic.commands), found)
    return Outcome(plan, traffic.commands, traffic.repeat_count, rejected_count, injections, harm)


@contextmanager
def _staged(plan: Plan, amqp_url: str, mutant: str | None) -> Iterator[Scene]:
    with ExitStack() as stack:
        system, database = stack.enter_context(system_on_private_database(amqp_url))
        with Database(system.database_url) as owners_database:
            purses.make_table(owners_database.engine, PURSE_COUNT)
        url = as_worker(system.database_url)
        if plan.has_pooler:
            url = stack.enter_context(pgbouncer(url, "transaction"))
        owner = stack.enter_context(owner_of(system))
        owner.declare(QUORUM, owner.old)
        exchange = f"{system.name}-ledger"
        owner.channel.exchange_declare(exchange, "fanout", auto_delete=True)
        ledger = stack.enter_context(closing(Subscriber(amqp_url, exchange)))
        settings = {
            "AGGREGATES": COMPONENT_MODULE,
            "APPLICATION_URL": url,
            "FOREIGN_QUEUE": owner.old,
            "LEDGER": exchange,
            "GATE_FOLDER": str(system.folder),
            "RETRY_DELAYS": "0.05",
        }
        yield Scene(system, database, ledger, settings, mutant)


class Scene:
    """A relay and consumers on a private PostgreSQL, and the faults that can be done to them."""

    def __init__(
        self,
        system: System,
        database: PostgreSQLCluster,
        ledger: Subscriber,
        settings: dict[str, str],
        mutant: str | None,
    ) -> None:
        self.system = system
        self._database = database
        self._ledger = ledger
        self._subscriber = system.subscriber()
        self._foreign_queue = settings["FOREIGN_QUEUE"]
        self._relay = system.start("relay", **settings)
        options = settings | mutant_options(mutant)
        self._consumers = ProcessGroup(system, "consume", CONSUMER_COUNT, options, [ROOT])
        self.traffic = Traffic(system, self._foreign_queue)

    def inject(self, fault: Fault, moment: Moment, wave: Sequence[SentCommand]) -> Injection:
        """Send a wave, and inject a fault. A gate keeps the wave from ending before that."""
        total = len(self.traffic.commands)
        gate = Gate(self.system.folder, _choose_booking_to_stop(wave, moment))
        gate.close()
        self.traffic.send(wave)
        if moment is Moment.AT_RANDOM:
            enough = total - len(wave) * 3 // 4
            self._wait_for(lambda: self._ended_count() > enough or gate.is_reached(), "progress")
        else:
            self._wait_for(gate.is_reached, "a handler at its gate")
        if fault is Fault.KILL_CONSUMERS:
            ended_count = self._kill_consumers(gate)
        else:
            ended_count = self._crash_database(gate)
        assert ended_count < total, f"No command was open for the fault: {fault.value}."
        return Injection(fault, moment, total - ended_count)

    def settle(self) -> None:
        """Wait until all commands so far have ended, and everything is published."""
        system = self.system
        self._wait_for(lambda: self._ended_count() >= len(self.traffic.commands), "all commands")
        for queue in (system.queue, self._foreign_queue):
            self._wait_for(lambda queue=queue: not system.waiting(queue), "the last repeats")
        for table in TABLES_THAT_EMPTY:
            self._wait_for(lambda table=table: not system.count(table), f"no rows in {table}")

    def read_records(self) -> Records[Harm]:
        """Stop the consumers, so that no repeat is under way, and read the evidence."""
        while self._consumers.processes:
            self._consumers.processes.pop().stop()
        self.settle()
        events, publications = self._subscriber.all(), self._ledger.all()
        return checker.read_records(self.system, self.traffic.commands, events, publications)

    def _kill_consumers(self, gate: Gate) -> int:
        """Return how many commands had ended."""
        self._consumers.kill()
        ended_count = self._ended_count()
        gate.open()
        self._consumers.replace_ended()
        return ended_count

    def _crash_database(self, gate: Gate) -> int:
        """Keep it down until a consumer has noticed. Return how many commands had ended."""
        outage_count = self._outage_count()
        with crashed(self._database):
            gate.open()
            self._wait_for(lambda: self._outage_count() > outage_count, "a logged outage")
        return self.system.count(
            "inbox", f"{HAS_ENDED} AND recorded_at < pg_postmaster_start_time()"
        )

    def _outage_count(self) -> int:
        return sum(each.log().count(OUTAGE_LOG_LINE) for each in self._consumers.processes)

    def _ended_count(self) -> int:
        return self.system.count("inbox", HAS_ENDED)

    def _wait_for(self, condition: Callable[[], object], description: str) -> None:
        wait_while_running([self._relay, *self._consumers.processes], condition, description)


def _choose_booking_to_stop(wave: Sequence[SentCommand], moment: Moment) -> int:
    """Return a number from the command queue, which brings most of a wave. May set its habit."""
    bookings = [sent.body for sent in wave if sent.type == BOOK and way_of(sent) is Way.QUEUE]
    if moment is Moment.AT_RANDOM:
        return int(bookings[-1]["number"])
    booking = bookings[len(bookings) // 2]
    booking["habit"] = Habit.USES_HELPER
    return int(booking["number"])
