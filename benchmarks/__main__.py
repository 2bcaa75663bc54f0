"""`python -m benchmarks`: every system in turn, round after round, and tables at the end."""

import click
from rich.console import Console

from benchmarks.databases import empty_database
from benchmarks.document import write
from benchmarks.orders.systems import ORDER_SYSTEMS
from benchmarks.parts import Parts, chosen
from benchmarks.peers.environment import install
from benchmarks.report import sheets
from benchmarks.results import Results
from benchmarks.screen import Screen
from benchmarks.servers import servers
from benchmarks.settings import PARTS, Settings, read_settings
from benchmarks.systems import FASTEST_PEERS, SYSTEMS, System
from benchmarks.verify import NotDone
from worker.tooling.dev.processes import ServerFailed


@click.command()
def main() -> None:
    """Measure the worker next to other consumers, for some minutes.

    Environment variables say what: maintainers/benchmarks.md has them.
    """
    measure_and_print(read_settings())


def measure_and_print(settings: Settings) -> None:
    """Run the parts and print their tables; exit with 1 if a run fails."""
    console = Console()
    try:
        results = measure(settings, console)
    except (NotDone, ServerFailed) as failure:
        console.print(f"[bold red]Not done:[/] {failure}", highlight=False)
        raise SystemExit(1) from failure
    console.width = max(console.width, 120)
    for sheet in sheets(results):
        console.print(sheet.for_terminal)
    if settings.write:
        write(results)


def measure(settings: Settings, console: Console) -> Results:
    """Run the parts, those first that others need to know of; raise `NotDone` when one cheats."""
    for peer in _needed_peers(settings):
        console.print(f"Preparing {peer}")
        install(peer)
    results = Results()
    with servers(console.print) as running, empty_database(running), Screen(console) as screen:
        parts = Parts(settings, running, screen, results)
        if "throughput" in settings.parts:
            parts.throughput(chosen(settings), settings.rounds)
        for part in PARTS[1:]:
            if part in settings.parts:
                getattr(parts, part)()
    return results


def _needed_peers(settings: Settings) -> set[str]:
    """Return the environments to install; none if no part compares the worker with peers."""
    systems: list[System] = []
    if {"throughput", "latency", "startup"}.intersection(settings.parts):
        systems += [SYSTEMS[name] for name in (*chosen(settings), *FASTEST_PEERS)]
    if {"handlers", "billing"}.intersection(settings.parts):
        systems.append(SYSTEMS["dramatiq"])
    if "orders" in settings.parts:
        systems += ORDER_SYSTEMS
    return {system.peer for system in systems if system.peer}


if __name__ == "__main__":
    main()
