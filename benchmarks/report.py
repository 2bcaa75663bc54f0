"""The tables of what was measured."""

from collections.abc import Iterator
from dataclasses import dataclass
from statistics import median

from rich.box import SIMPLE
from rich.table import Table

from benchmarks.constants import (
    AGGREGATE_COUNT,
    COROUTINE_COUNT,
    MEAN_COROUTINE_SECONDS,
    THREAD_COUNT,
)
from benchmarks.handlers.cases import PLAIN_CASE
from benchmarks.handlers.measure import Comparison, Speed
from benchmarks.handlers.project import FURTHER_TABLE_COUNT
from benchmarks.latency import LOADS
from benchmarks.memory import EARLY_TASK_COUNT, TASK_COUNT
from benchmarks.orders.measure import OrderMeasurement
from benchmarks.orders.systems import PGQUEUER
from benchmarks.results import Results
from benchmarks.systems import DEADLINE_SYSTEMS, ON_SQLITE
from benchmarks.tasks import MAX_COROUTINES_PER_SECOND, MAX_TASKS_PER_SECOND, SLOW_TASK_SECONDS

_ROLES = ("consumer", "relay", "broker", "database")


@dataclass(frozen=True)
class Sheet:
    title: str
    header: list[str]
    lines: list[list[str]]

    @property
    def for_terminal(self) -> Table:
        table = Table(
            title=self.title, title_justify="left", box=SIMPLE, pad_edge=False, padding=(0, 1, 0, 0)
        )
        for index, name in enumerate(self.header):
            table.add_column(name, justify="right" if index else "left", no_wrap=True)
        for line in self.lines:
            table.add_row(*line)
        return table


def sheets(results: Results) -> Iterator[Sheet]:
    """Return what was measured."""
    yield from _throughputs(results)
    for delay_ms, comparison in results.handlers.items():
        yield _handlers(delay_ms, comparison)
    for delay_ms, speeds in results.billing.items():
        yield _billing(delay_ms, speeds)
    if results.handler_cpu:
        yield _handler_cpu(results)
    if results.tasks:
        yield _tasks(results)
    if results.coroutines:
        yield _coroutines(results)
    if results.task_memory:
        yield _memory(results)
    if results.orders:
        yield _orders(results)
    if results.scaling:
        yield _scaling(results)
    if results.latency:
        yield _latency(results)
    if results.growth:
        yield _growth(results)
    if results.startup:
        yield _startup(results)


def _throughputs(results: Results) -> Iterator[Sheet]:
    in_own_tables = (*ON_SQLITE, *DEADLINE_SYSTEMS)
    on_postgresql = [name for name in results.throughput if name not in in_own_tables]
    if on_postgresql:
        peer = results.fastest_peer
        yield _throughput(results, f"Throughput; ratios to {peer}", on_postgresql, peer)
    if measured := [name for name in ON_SQLITE if name in results.throughput]:
        title = f"The same on an SQLite file; ratios to {ON_SQLITE[1]}"
        yield _throughput(results, title, measured, ON_SQLITE[1])
    if measured := [name for name in DEADLINE_SYSTEMS if name in results.throughput]:
        title = "Commands that each set a deadline; ratios to the same without one"
        yield _throughput(results, title, measured, DEADLINE_SYSTEMS[1])


def _throughput(results: Results, title: str, names: list[str], base: str | None) -> Sheet:
    header = ["system", "commands/s", "ratio", "spread", *(f"CPU {role}" for role in _ROLES)]
    return Sheet(title, header, [_system(results, name, results.rate(base)) for name in names])


def _system(results: Results, name: str, base: float | None) -> list[str]:
    rates = sorted(measurement.rate for measurement in results.throughput[name])
    ratios = [rate / base for rate in (median(rates), rates[0], rates[-1])] if base else []
    return [
        name,
        f"{median(rates):,.0f}",
        f"{ratios[0]:.2f}" if ratios else "-",
        f"{ratios[1]:.2f} to {ratios[2]:.2f}" if ratios else "-",
        *(f"{results.cpu(name, role) or 0:.2f}" for role in _ROLES),
    ]


def _handlers(delay_ms: float, comparison: Comparison) -> Sheet:
    lines = []
    for case, ours in comparison.ours.items():
        systems = ours, comparison.peer[case.for_peer]
        rate, peer_rate = (median(each.rate for each in speeds) for speeds in systems)
        trips = (median(each.round_trips for each in speeds) for speeds in systems)
        rate_cells = f"{rate:,.0f}", f"{peer_rate:,.0f}", f"{rate / peer_rate:.2f}"
        lines.append([*case, *rate_cells, *(f"{each:.2f}" if delay_ms else "-" for each in trips)])
    title = (
        f"Handlers with a delay of {delay_ms:g} ms:"
        f" a round trip of {comparison.round_trip_seconds * 1e3:.2f} ms,"
        f" dramatiq with 2 x {comparison.thread_count} threads"
    )
    header = ["handler", "rejections", "commands/s", "dramatiq", "ratio"]
    return Sheet(title, [*header, "trips a command", "dramatiq's"], lines)


def _billing(delay_ms: float, speeds: dict[str, list[Speed]]) -> Sheet:
    rates = {name: median(each.rate for each in rounds) for name, rounds in speeds.items()}
    peer_rate = max(rate for name, rate in rates.items() if name.startswith("dramatiq"))
    lines = []
    for name, rate in rates.items():
        trips = f"{median(each.round_trips for each in speeds[name]):.2f}" if delay_ms else "-"
        lines.append([name, f"{rate:,.0f}", f"{rate / peer_rate:.2f}", trips])
    title = f"An application's tables, with a delay of {delay_ms:g} ms"
    return Sheet(title, ["system", "commands/s", "to the best dramatiq", "trips a command"], lines)


def _handler_cpu(results: Results) -> Sheet:
    plain = [small for small, _ in results.handler_cpu.get(PLAIN_CASE, [])]
    lines = []
    for case, rounds in results.handler_cpu.items():
        cpu, large_cpu = (median(each) for each in zip(*rounds, strict=True))
        ratio = median(large / small for small, large in rounds)
        small_cells = f"{cpu * 1e6:,.0f}", f"{cpu / median(plain):.2f}" if plain else "-"
        lines.append([*case, *small_cells, f"{large_cpu * 1e6:,.0f}", f"{ratio:.2f}"])
    title = (
        "The CPU of consumer and PostgreSQL for a command; a large project has"
        f" {AGGREGATE_COUNT} aggregates and {FURTHER_TABLE_COUNT:,} further tables"
    )
    header = ["handler", "rejections", "CPU µs", "to plain", "in a large project", "ratio"]
    return Sheet(title, header, lines)


def _tasks(results: Results) -> Sheet:
    def line(name: str, values: list[float], number_format: str) -> list[str]:
        spread = f"{min(values):{number_format}} to {max(values):{number_format}}"
        return [name, f"{median(values):{number_format}}", spread]

    rates = [measurement.rate for measurement in results.tasks]
    shares = [rate / MAX_TASKS_PER_SECOND for rate in rates]
    milliseconds = [measurement.median_seconds * 1e3 for measurement in results.tasks]
    lines = [
        line(f"tasks/s: {SLOW_TASK_SECONDS * 1e3:.0f} ms, {THREAD_COUNT} threads", rates, ",.0f"),
        line(f"share of the {MAX_TASKS_PER_SECOND:.0f}/s that the threads allow", shares, ".2f"),
        line("ms from a command through an empty task to its result's event", milliseconds, ".1f"),
    ]
    return Sheet("Tasks", ["figure", "median", "spread"], lines)


def _coroutines(results: Results) -> Sheet:
    rounds = results.coroutines
    rates = [each.rate for each in rounds]
    rate = median(rates)
    spread = f"{min(rates):,.0f} to {max(rates):,.0f}"
    microseconds = median(each.cpu_seconds for each in rounds) * 1e6
    megabytes = median(each.peak_bytes for each in rounds) / 1e6
    descriptor_count = median(each.peak_descriptor_count for each in rounds)
    rate_cells = f"{rate:,.0f}", spread, f"{rate / MAX_COROUTINES_PER_SECOND:.2f}"
    cost_cells = f"{microseconds:,.0f}", f"{megabytes:,.0f}", f"{descriptor_count:,.0f}"
    lines = [["AsyncTaskHandler", *rate_cells, *cost_cells]]
    title = f"One task process: {COROUTINE_COUNT:,} tasks of {MEAN_COROUTINE_SECONDS:g} s at once"
    share = f"share of {MAX_COROUTINES_PER_SECOND:,.0f}/s"
    header = ["class", "tasks/s", "spread", share, "CPU µs a task", "peak MB", "peak descriptors"]
    return Sheet(title, header, lines)


def _memory(results: Results) -> Sheet:
    lines = [
        [base, garbage, f"{each.early_peak_bytes / 1e6:,.0f}", f"{each.peak_bytes / 1e6:,.0f}"]
        for (base, garbage), each in results.task_memory.items()
    ]
    header = ["class", "each task", f"{EARLY_TASK_COUNT:,} tasks", f"{TASK_COUNT:,} tasks"]
    return Sheet("Peak MB of one task process", header, lines)


def _orders(results: Results) -> Sheet:
    def cpu(rounds: list[OrderMeasurement]) -> float:
        backlogs = [each.backlog for each in rounds]
        return median(1000 * sum(each.cpu.values()) / each.commands for each in backlogs)

    def wait_cells(rounds: list[OrderMeasurement]) -> Iterator[str]:
        for delay_ms in delays_ms:
            wait = median(each.median_seconds[delay_ms] for each in rounds)
            base_wait = median(each.median_seconds[delay_ms] for each in base)
            yield from (f"{wait * 1e3:.1f}", f"{wait / base_wait:.2f}")

    base = results.orders[PGQUEUER.name]
    delays_ms = list(base[0].median_seconds)
    lines = []
    for name, rounds in results.orders.items():
        rate = median(each.backlog.rate for each in rounds)
        cpu_cells = f"{cpu(rounds):.2f}", f"{cpu(rounds) / cpu(base):.2f}"
        lines.append([name, f"{rate:,.0f}", *cpu_cells, *wait_cells(rounds)])
    header = ["system", "orders/s", "CPU s for 1,000", "ratio"]
    for delay_ms in delays_ms:
        header += [f"with a delay of {delay_ms:g} ms" if delay_ms else "ms to payment", "ratio"]
    return Sheet(f"A whole order, with the servers' CPU; ratios to {PGQUEUER.name}", header, lines)


def _scaling(results: Results) -> Sheet:
    lines = []
    for (unit, count), rates in results.scaling.items():
        ratio = median(rates) / median(results.scaling[unit, 1])
        spread = f"{min(rates):,.0f} to {max(rates):,.0f}"
        lines.append([unit, str(count), f"{median(rates):,.0f}", spread, f"{ratio:.2f}"])
    title = "Scaling, with work that waits; ratios to one"
    return Sheet(title, ["more", "number", "a second", "spread", "ratio"], lines)


def _latency(results: Results) -> Sheet:
    lines = []
    for name, of in dict.fromkeys((name, of) for name, of, _ in results.latency):
        for load in LOADS:
            wait, rate = results.wait(name, load, of), results.rate(of)
            if wait and rate:
                at = f"{load:.0%} of {of}: {load * rate:,.0f}/s"
                times = (wait.p50, wait.p99, wait.late)
                lines.append([name, at, *(f"{time * 1e3:.1f}" for time in times)])
    title = "Latency from publish to event"
    return Sheet(title, ["system", "load", "p50 ms", "p99 ms", "sender's own p99"], lines)


def _growth(results: Results) -> Sheet:
    lines = [
        [case.name, *(f"{median(rates):,.0f}" for rates in zip(*case.rates, strict=True))]
        + [f"{case.ratio:.2f}"]
        for case in results.growth
    ]
    return Sheet("Growth", ["case / base", "base/s", "case/s", "ratio"], lines)


def _startup(results: Results) -> Sheet:
    lines = [
        [name, f"{median(seconds):.2f}"]
        + [f"{results.memory(name, role) or 0:.0f}" for role in _ROLES[:2]]
        for name, seconds in results.startup.items()
    ]
    header = ["system", "seconds to the first event", "MB consumers", "MB relay"]
    return Sheet("Start-up, and memory after the work", header, lines)
