"""Sends commands in waves, injects one fault into each wave, and checks the result."""

import signal
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from enum import Enum
from itertools import product
from typing import NamedTuple

from persistence.engine.database import Database
from tests.chaos.lanes import checker
from tests.chaos.lanes.checker import Harm, LaneUse
from tests.chaos.lanes.tables import make_tables
from tests.chaos.lanes.traffic import FOLLOW_UP_TYPES, Kind, kind_of, new_command, with_repeats
from tests.chaos.order_runs import (
    TIMEOUT_SECONDS,
    ProcessGroup,
    Records,
    compare,
    crashed,
    mutant_options,
    split_into_waves,
    system_on_private_database,
    wait_while_running,
)
from tests.chaos.services.gate import Gate
from tests.chaos.services.run import HAS_ENDED, OUTAGE_LOG_LINE
from tests.chaos.traffic import Subscriber
from tests.support.foreign import Sender, SentCommand
from tests.support.postgresql import as_worker
from tests.support.samples import command
from tests.support.system import ROOT, Process, System
from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import RabbitMQNode

SENT_AND_ENDED = f"{HAS_ENDED} AND type NOT IN {FOLLOW_UP_TYPES}"
# So few commands stop at the gate that other lanes are still at work when the fault comes.
GATE_STEP = 8
# More frequent queries would take the CPU from the lanes.
QUERY_INTERVAL_SECONDS = 0.25


class Fault(Enum):
    KILL = "the consumer is killed"
    STOP = "the consumer is stopped"
    CRASH_DATABASE = "PostgreSQL crashes"
    CRASH_BROKER = "RabbitMQ crashes"


class Injection(NamedTuple):
    """A fault that has happened, with the number of commands that had not ended by then."""

    fault: Fault
    kind: Kind
    open_count: int


@dataclass(frozen=True)
class Plan:
    """The size of a run.

    Attributes:
        commands: Their number, without repeats and follow-ups.
        faults: Each comes while a lane is in a handler of that kind.
    """

    commands: int = 10_000
    faults: Sequence[tuple[Fault, Kind]] = tuple(product(Fault, Kind)) * 2


@dataclass(frozen=True)
class Outcome:
    """The commands and the faults of a run, and its result."""

    commands: list[SentCommand]
    repeat_count: int
    rejected_count: int
    injections: list[Injection]
    lane_use: dict[Kind, LaneUse]
    harm: dict[Harm, list[object]]


def run(
    plan: Plan, broker: RabbitMQNode, say: Callable[[str], None], mutant: str | None = None
) -> Outcome:
    """Run the commands and the faults on a private PostgreSQL.

    Args:
        plan: The size of the run.
        broker: A node that nobody else uses.
        say: Receives a line of progress for each step.
        mutant: The name of a mutant of `tests.chaos.mutants`, to run as the consumer.

    Raises:
        AssertionError: A fault has missed its moment, a process has ended by itself, or the
            component has not settled.
    """
    waves = zip(split_into_waves(plan.commands, len(plan.faults)), plan.faults, strict=True)
    injections = []
    with _staged(broker, mutant) as scene:
        for size, (fault, kind) in waves:
            say(f"{fault.value} while {kind.value} works ({len(scene.commands)} commands so far)")
            injections.append(scene.inject(fault, kind, size))
            scene.settle()
        found = scene.read_records()
        return Outcome(
            commands=scene.commands,
            repeat_count=scene.repeat_count,
            rejected_count=scene.system.count("inbox", "status = 'rejected'"),
            injections=injections,
            lane_use=checker.read_lane_use(scene.system),
            harm=compare(checker.apply_one_at_a_time(scene.commands), found),
        )


@contextmanager
def _staged(broker: RabbitMQNode, mutant: str | None) -> Iterator[Scene]:
    with ExitStack() as stack:
        system, database = stack.enter_context(system_on_private_database(broker.url))
        with Database(system.database_url) as owners_database:
            make_tables(owners_database.engine)
        subscriber = Subscriber(broker.url, system.exchange)
        subscriber.start()
        stack.callback(subscriber.stop)
        yield Scene(system, database, broker, subscriber, mutant)


class Scene:
    """A relay and a consumer on private servers, and the faults that can be done to them.

    Attributes:
        commands: All that were sent, in their order, and without repeats.
        repeat_count: How many were sent a second time.
    """

    def __init__(
        self,
        system: System,
        database: PostgreSQLCluster,
        broker: RabbitMQNode,
        subscriber: Subscriber,
        mutant: str | None,
    ) -> None:
        self.system = system
        self.commands: list[SentCommand] = []
        self.repeat_count = 0
        self._database = database
        self._broker = broker
        self._subscriber = subscriber
        settings = {
            "AGGREGATES": "tests.chaos.lanes.component",
            "APPLICATION_URL": as_worker(system.database_url),
            "GATE_FOLDER": str(system.folder),
            "BATCH_SIZE": "150",
            "PREFETCH_COUNT": "300",
            "RETRY_DELAYS": "0.05",
        }
        self._relay = system.start("relay", **settings)
        options = settings | mutant_options(mutant)
        self._consumers = ProcessGroup(system, "consume", 1, options, [ROOT])

    def inject(self, fault: Fault, kind: Kind, size: int) -> Injection:
        """Send a wave, and inject a fault while a gate holds a lane in its transaction."""
        if fault is Fault.CRASH_BROKER:
            self._broker.save_queue_names()
        gate = self._send_wave(size, kind)
        wait_while_running(self._processes(), gate.is_reached, "a lane at its gate")
        injector = {
            Fault.KILL: self._kill,
            Fault.STOP: self._stop,
            Fault.CRASH_DATABASE: self._crash_database,
            Fault.CRASH_BROKER: self._crash_broker,
        }[fault]
        open_count = len(self.commands) - injector(gate)
        assert open_count > 0, f"No command was open for the fault: {fault.value}."
        return Injection(fault, kind, open_count)

    def settle(self) -> None:
        """Wait until all commands so far have ended, and everything is published."""
        system = self.system
        self._wait_for(lambda: self._ended_count() >= len(self.commands), "all commands")
        self._wait_for(lambda: not system.waiting(), "the last repeats")
        for table in ("retries", "outbox"):
            self._wait_for(lambda table=table: not system.count(table), f"no rows in {table}")

    def read_records(self) -> Records[Harm]:
        """Stop the consumer, so that no repeat is under way, and read the evidence."""
        self._consumers.processes.pop().stop(TIMEOUT_SECONDS)
        self.settle()
        heard = self._subscriber.heard
        self.system.send_to(self._subscriber.queue, command("End"))
        self._wait_for(lambda: heard and heard[-1].type == "End", "the last events")
        return checker.read_records(self.system, self.commands, heard[:-1])

    def _send_wave(self, size: int, kind: Kind) -> Gate:
        """Return a closed gate, at which some later commands of that kind stop in a lane."""
        first = len(self.commands)
        wave = [new_command(number) for number in range(first, first + size)]
        later = [sent for sent in wave[size // 3 :] if kind_of(sent.body["key"]) is kind]
        for sent in later[::GATE_STEP]:
            sent.body["gate"] = first
        gate = Gate(self.system.folder, first)
        gate.close()
        messages = with_repeats(wave)
        with closing(Sender(self.system.amqp_url, self.system.queue)) as sender:
            sender.send_at_once(messages)
        self.commands += wave
        self.repeat_count += len(messages) - size
        return gate

    # Each fault opens the gate, and returns how many commands had ended.

    def _kill(self, gate: Gate) -> int:
        self._consumers.kill()
        ended_count = self._ended_count()
        gate.open()
        self._consumers.replace_ended()
        return ended_count

    def _stop(self, gate: Gate) -> int:
        (consumer,) = self._consumers.processes
        consumer.signal(signal.SIGTERM)
        ended_count = self._ended_count()
        gate.open()
        assert consumer.wait(TIMEOUT_SECONDS) == 0, consumer.log()
        self._consumers.replace_ended()
        return ended_count

    def _crash_database(self, gate: Gate) -> int:
        wait_until_noticed = self._listen(OUTAGE_LOG_LINE)
        with crashed(self._database):
            gate.open()
            wait_until_noticed()
        before_crash = "recorded_at < pg_postmaster_start_time()"
        return self.system.count("inbox", f"{SENT_AND_ENDED} AND {before_crash}")

    def _crash_broker(self, gate: Gate) -> int:
        wait_until_noticed = self._listen("the broker is away")
        self._broker.kill()
        try:
            ended_count = self._ended_count()
            gate.open()
            wait_until_noticed()
        finally:
            self._broker.start()
        return ended_count

    def _listen(self, words: str) -> Callable[[], None]:
        """Return what waits until the consumer logs these words once more."""
        (consumer,) = self._consumers.processes
        count = consumer.log().count(words)
        return lambda: self._wait_for(lambda: consumer.log().count(words) > count, f"'{words}'")

    def _ended_count(self) -> int:
        return self.system.count("inbox", SENT_AND_ENDED)

    def _wait_for(self, condition: Callable[[], object], description: str) -> None:
        wait_while_running(self._processes(), condition, description, every=QUERY_INTERVAL_SECONDS)

    def _processes(self) -> list[Process]:
        return [self._relay, *self._consumers.processes]
