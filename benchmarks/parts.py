"""The parts of the benchmark: who is measured in which order."""

from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import product

from benchmarks.backlog import backlog
from benchmarks.billing import measure as billing
from benchmarks.constants import Garbage, HandlerBase
from benchmarks.grown import grown_inbox
from benchmarks.growth import Case, cases, further_cases
from benchmarks.handlers import measure as handlers
from benchmarks.handlers.cases import HandlerCase, Rejections
from benchmarks.handlers.measure import Comparison
from benchmarks.handlers.project import SMALL_PROJECT, large_project
from benchmarks.handlers.workload import command_count
from benchmarks.latency import LOADS, latency
from benchmarks.memory import measure_memory
from benchmarks.orders.measure import OrderMeasurement, measure_backlog, measure_latency
from benchmarks.orders.systems import ORDER_SYSTEMS, OrderSystem
from benchmarks.results import Results
from benchmarks.scaling import COUNTS, MEASURE_BY_UNIT
from benchmarks.screen import Screen
from benchmarks.servers import Servers, delayed
from benchmarks.settings import Settings
from benchmarks.startup import startup
from benchmarks.systems import (
    CEILINGS,
    DEADLINE_SYSTEMS,
    FASTEST_PEERS,
    ON_SQLITE,
    OURS,
    PEERS,
    PLAIN,
    SYSTEMS,
    System,
)
from benchmarks.tasks import (
    TaskMeasurement,
    measure_coroutines,
    measure_task_latency,
    measure_task_rate,
)
from benchmarks.throughput import throughput
from benchmarks.workload import Workload


def chosen(settings: Settings) -> tuple[str, ...]:
    """Return the systems to compare; plain pika is always the measure of what a command costs."""
    if unknown := set(settings.systems) - set(SYSTEMS):
        raise SystemExit(f"SYSTEMS: {', '.join(unknown)}? There are {', '.join(SYSTEMS)}.")
    if settings.systems:
        return settings.systems
    return (*OURS, *CEILINGS, *(PEERS if settings.full else (*FASTEST_PEERS, PLAIN)))


@dataclass
class Parts:
    """Within a round the systems take turns: what slows the machine down, slows all of them."""

    settings: Settings
    servers: Servers
    screen: Screen
    results: Results

    def throughput(self, systems: Sequence[str], rounds: int) -> None:
        workload = Workload(self.settings.commands, self.settings.entities)
        with self.screen.part("throughput", rounds * len(systems)):
            for number in range(rounds):
                for name in systems:
                    label = f"{number + 1}: {name}"
                    with self.screen.run(label, len(workload)) as progress:
                        measured = throughput(SYSTEMS[name], workload, self.servers, progress)
                    self.screen.say(f"{label} {measured.rate:,.0f} commands/s")
                    self.results.throughput.setdefault(name, []).append(measured)

    def sqlite(self) -> None:
        self.throughput(ON_SQLITE, self.settings.rounds)

    def handlers(self) -> None:
        """Compare the handlers that the manual teaches with dramatiq, without and with a delay."""
        rounds = range(1, self.settings.rounds + 1)
        without_rejections = [
            each for each in self.settings.cases if each.rejections is Rejections.NONE
        ]
        for delay_ms in self.settings.delays_ms:
            runs = list(product(rounds, without_rejections if delay_ms else self.settings.cases))
            with (
                delayed(self.servers, delay_ms) as servers,
                self.screen.part(f"handlers, delay of {delay_ms:g} ms", 1 + len(runs)),
            ):
                comparison = self.results.handlers[delay_ms] = self._begin_comparison(servers)
                for number, case in runs:
                    self._compare(number, case, servers, comparison)

    def _begin_comparison(self, servers: Servers) -> Comparison:
        round_trip_seconds = servers.measure_round_trip()
        self.screen.say(f"A round trip to PostgreSQL takes {round_trip_seconds * 1e3:.2f} ms")
        with self.screen.run("dramatiq's best number of threads"):
            rates = handlers.try_thread_counts(servers, self.settings.commands)
        for count, rate in rates.items():
            self.screen.say(f"dramatiq with 2 x {count} threads: {rate:,.0f} commands/s")
        return Comparison(round_trip_seconds, max(rates, key=lambda count: rates[count]))

    def _compare(
        self, number: int, case: HandlerCase, servers: Servers, comparison: Comparison
    ) -> None:
        commands, thread_count = self.settings.commands, comparison.thread_count
        ours = comparison.ours.setdefault(case, [])
        peer = comparison.peer.setdefault(case.for_peer, [])
        label = f"{number}: {case.handler}, rejections: {case.rejections}"
        with self.screen.run(label, command_count(case, commands)) as progress:
            ours.append(handlers.measure_speed(case, servers, progress, commands))
            # Cases that are the same work for dramatiq share its run of this round.
            if len(peer) < number:
                peer.append(handlers.measure_peer_speed(case, servers, thread_count, commands))
        self.screen.say(f"{label}: {ours[-1].rate:,.0f}/s, dramatiq {peer[-1].rate:,.0f}/s")

    def billing(self) -> None:
        """Compare an aggregate, an application service and dramatiq on an application's tables."""
        systems = billing.systems()
        with ExitStack() as stack:
            if self.settings.baseline:
                systems.insert(
                    1, stack.enter_context(billing.other_release(self.settings.baseline))
                )
            for delay_ms in self.settings.delays_ms:
                self._bill(systems, delay_ms)

    def _bill(self, systems: Sequence[System], delay_ms: float) -> None:
        count = round(self.settings.commands * billing.COMMAND_FACTOR)
        runs = list(product(range(1, self.settings.rounds + 1), systems))
        speeds = self.results.billing.setdefault(delay_ms, {})
        with (
            delayed(self.servers, delay_ms) as servers,
            self.screen.part(f"an application's tables, delay of {delay_ms:g} ms", len(runs)),
        ):
            for number, system in runs:
                label = f"{number}: {system.name}"
                with self.screen.run(label, count) as progress:
                    speed = billing.measure_billing(system, count, servers, progress)
                self.screen.say(f"{label}: {speed.rate:,.0f} commands/s")
                speeds.setdefault(system.name, []).append(speed)

    def cpu(self) -> None:
        """Measure the CPU time of each handler, in a small project and in a large one."""
        commands = self.settings.commands
        runs = list(product(range(1, self.settings.rounds + 1), self.settings.cases))
        with self.screen.part("CPU", len(runs)), large_project(self.servers) as project:
            projects = (SMALL_PROJECT, project)
            for number, case in runs:
                label = f"{number}: {case.handler}, rejections: {case.rejections}"
                with self.screen.run(label):
                    small, large = handlers.compare_cpu(case, self.servers, projects, commands)
                self.screen.say(f"{label}: {small * 1e6:,.0f} µs, large {large * 1e6:,.0f} µs")
                self.results.handler_cpu.setdefault(case, []).append((small, large))

    def deadlines(self) -> None:
        """Compare commands that each set a deadline with the same commands without one."""
        self.throughput(DEADLINE_SYSTEMS, self.settings.rounds)

    def tasks(self) -> None:
        """Measure the rate of slow tasks, the idle latency of empty ones, and many coroutines."""
        seconds, entities = self.settings.seconds, self.settings.entities
        with self.screen.part("tasks", 3 * self.settings.rounds):
            for number in range(1, self.settings.rounds + 1):
                with self.screen.run(f"{number}: slow tasks") as progress:
                    rate = measure_task_rate(seconds, entities, self.servers, progress)
                with self.screen.run(f"{number}: empty tasks"):
                    wait = measure_task_latency(seconds, entities, self.servers)
                self.screen.say(f"{number}: {rate:,.0f} slow tasks/s, empty {wait * 1e3:.1f} ms")
                self.results.tasks.append(TaskMeasurement(rate, wait))
                self._coroutines(f"{number}: coroutines")

    def _coroutines(self, label: str) -> None:
        seconds, entities = self.settings.seconds, self.settings.entities
        with self.screen.run(label) as progress:
            measured = measure_coroutines(seconds, entities, self.servers, progress)
        microseconds = measured.cpu_seconds * 1e6
        self.screen.say(f"{label}: {measured.rate:,.0f} tasks/s, {microseconds:,.0f} µs of CPU")
        self.results.coroutines.append(measured)

    def memory(self) -> None:
        """Measure the size of a task process whose tasks leave large garbage, in one round."""
        cases = list(product(HandlerBase, Garbage))
        entities = self.settings.entities
        with self.screen.part("memory", len(cases)):
            for base, garbage in cases:
                with self.screen.run(f"{base} {garbage}") as progress:
                    measured = measure_memory(base, garbage, entities, self.servers, progress)
                self.screen.say(f"{base} {garbage}: {measured.peak_bytes / 1e6:,.0f} MB")
                self.results.task_memory[base, garbage] = measured

    def orders(self) -> None:
        """Compare a whole order, with its deadline, task and payment, with that of job queues."""
        runs = list(product(range(1, self.settings.rounds + 1), ORDER_SYSTEMS))
        with self.screen.part("orders", len(runs)):
            for number, system in runs:
                label = f"{number}: {system.name}"
                with self.screen.run(label):
                    full = measure_backlog(system, self.settings.orders, self.servers)
                    waits = {ms: self._order_latency(system, ms) for ms in self.settings.delays_ms}
                self.screen.say(
                    f"{label}: {full.rate:,.0f} orders/s, {sum(full.cpu.values()):.1f} s of CPU,"
                    f" {waits[0] * 1e3:.1f} ms"
                )
                self.results.orders.setdefault(system.name, []).append(
                    OrderMeasurement(full, waits)
                )

    def _order_latency(self, system: OrderSystem, delay_ms: float) -> float:
        with delayed(self.servers, delay_ms) as servers:
            return measure_latency(system, self.settings.seconds, servers)

    def scaling(self) -> None:
        """Measure how the rate of work that waits grows with shards and with processes."""
        rounds = range(1, self.settings.rounds + 1)
        runs = list(product(rounds, MEASURE_BY_UNIT, COUNTS))
        with self.screen.part("scaling", len(runs)):
            for number, unit, count in runs:
                label = f"{number}: {unit}: {count}"
                with self.screen.run(label) as progress:
                    measure = MEASURE_BY_UNIT[unit]
                    rate = measure(count, self.settings.seconds, self.servers, progress)
                self.screen.say(f"{label}: {rate:,.0f}/s")
                self.results.scaling.setdefault((unit, count), []).append(rate)

    def latency(self) -> None:
        """Compare one consumer of ours with the fastest peer, and in a full run the ceiling."""
        if not self.results.fastest_peer:
            self.throughput((OURS[0], CEILINGS[0], FASTEST_PEERS[0]), 1)
        peer = str(self.results.fastest_peer)
        # Each pair is a system, and the system whose throughput gives the load.
        loads = [(OURS[0], OURS[0]), (peer, peer), (OURS[0], peer)]
        if self.settings.full:
            loads.append((CEILINGS[0], CEILINGS[0]))
        with self.screen.part("latency", self.settings.rounds * len(LOADS) * len(loads)):
            for number in range(self.settings.rounds):
                for load in LOADS:
                    for name, of in loads:
                        self._latency(f"{number + 1}: {name} at {load:.0%} of {of}", name, of, load)

    def _latency(self, label: str, name: str, of: str, load: float) -> None:
        rate = load * (self.results.rate(of) or 0)
        seconds, entities = self.settings.seconds, self.settings.entities
        with self.screen.run(label):
            measured = latency(SYSTEMS[name], rate, seconds, entities, self.servers)
        self.screen.say(
            f"{label}: {rate:,.0f}/s, p50 {measured.p50 * 1e3:.1f} ms,"
            f" p99 {measured.p99 * 1e3:.1f} ms (sender {measured.late * 1e3:.1f} ms)"
        )
        self.results.latency.setdefault((name, of, load), []).append(measured)

    def growth(self) -> None:
        """Measure our consumer and relay with large tables and large commands."""
        settings = self.settings
        commands, rounds = settings.commands, settings.rounds
        self.screen.say(f"Filling an inbox with {settings.inbox_rows:,} rows")
        with grown_inbox(self.servers, settings.inbox_rows) as grown:
            measured = cases(commands, settings.entities, grown, self.servers)
            if settings.full:
                measured += further_cases(commands, settings.entities, self.servers)
            with self.screen.part("growth", rounds * len(measured)):
                for number in range(rounds):
                    for case in measured:
                        self._case(f"{number + 1}: {case.name}", case)
        self.results.growth += [*measured, *self._backlog(commands)]

    def _case(self, label: str, case: Case) -> None:
        with self.screen.run(label):
            base, rate = case.measure()
        self.screen.say(f"{label}: {base:,.0f}/s -> {rate:,.0f}/s")

    def _backlog(self, commands: int) -> Sequence[Case]:
        workload = Workload(commands, self.settings.entities)
        consumer = Case("consumer, full outbox / empty")
        relay = Case("relay, full outbox / empty")
        with self.screen.part("backlog", 2 * self.settings.rounds):
            for _ in range(self.settings.rounds):
                rates = []
                for rows in (0, self.settings.outbox_rows):
                    with self.screen.run(
                        f"{rows:,} rows in the outbox", rows + commands
                    ) as progress:
                        rates.append(backlog(rows, workload, self.servers, progress))
                empty, full = rates
                consumer.rates.append((empty.consumer, full.consumer))
                relay.rates.append((empty.relay, full.relay))
        return consumer, relay

    def startup(self) -> None:
        systems = chosen(self.settings)
        with self.screen.part("start-up", self.settings.rounds * len(systems)):
            for number in range(self.settings.rounds):
                for name in systems:
                    with self.screen.run(f"{number + 1}: {name}"):
                        seconds = startup(SYSTEMS[name], self.servers)
                    self.results.startup.setdefault(name, []).append(seconds)
