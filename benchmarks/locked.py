"""`python -m benchmarks.locked [SECONDS]`: how much one locked row delays the commands of others.

Commands come at a constant rate, and one in a hundred is for the row that another session holds.
"""

import sys
from statistics import median

import psycopg

from benchmarks.databases import empty_database
from benchmarks.latency import send_at_rate
from benchmarks.servers import Servers, servers
from benchmarks.stage import stage
from benchmarks.systems import SYSTEMS
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

RATE = 200  # commands a second


def main(seconds: int = 40) -> None:
    workload = Workload(RATE * seconds, entities=1000, hot=0.01)
    with servers(print) as running, empty_database(running):
        for name, locked in (("No lock", None), ("One row locked", workload.entities[0])):
            latencies = measure(workload, locked, running)
            middle, longest = median(latencies) * 1000, max(latencies) * 1000
            print(f"{name}: median {middle:,.0f} ms, longest {longest:,.0f} ms.", flush=True)


def measure(workload: Workload, locked: str | None, running: Servers) -> list[float]:
    """Return the seconds from each command for a free row to its event."""
    sent_after = {
        update.command_id: number / RATE
        for number, update in enumerate(workload.updates)
        if update.entity_id != locked
    }
    with (
        stage(SYSTEMS["ours-1"], workload, running) as here,
        psycopg.connect(here.database.url.replace("+psycopg", "")) as holder,
    ):
        holder.execute("SELECT FROM entities WHERE id = %s FOR UPDATE", [locked])
        started, _, came = send_at_rate(here, RATE, event_count=len(sent_after))
    arrived_at = {str(properties.correlation_id): at for at, properties, _ in came}
    if arrived_at.keys() != sent_after.keys():
        raise NotDone("the events are not those of the free rows")
    return [arrived_at[command] - started - offset for command, offset in sent_after.items()]


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
