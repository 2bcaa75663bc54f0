"""`python -m benchmarks.console [INBOX_ROWS]`: how long the console's pages take with large tables.

Beside the rows of the inbox, there are a tenth as many dead letters, and as many commands in the
history of one aggregate. Each time is the median of three requests.
"""

import sys
from statistics import median
from time import monotonic

from benchmarks.copies import CAUSE_PREFIX, copy_applied, copy_dead_letters, copy_history
from benchmarks.planned import (
    PAGES,
    get_page,
    measure_on_each_database,
    place_orders,
    run_command,
    running_with_console,
)
from benchmarks.servers import Servers
from benchmarks.stage import stage
from benchmarks.systems import System
from benchmarks.workload import Workload

REQUEST_COUNT = 3
FURTHER_PAGES = (
    "/aggregates",
    "/aggregate?command={command}",
    "/command?id=no-such-text",
    "/groups/{cause}",
    "/letters?group={cause}",
    "/letters?since=1h",
    "/letters?sort=id",
    "/letters/2",
    "/letters/chosen",
    "/letters/chosen?group={cause}",
    "/letters?aggregate={entity}",
    "/letters?text=no-such-text",
    "/letters?text=attempt",
    "/command?id=no-such-text&correlated=1",
)


def main(rows: int = 1_000_000) -> None:
    measure_on_each_database(measure, rows)


def measure(system: System, running: Servers, rows: int) -> None:
    workload = Workload(1, 1)
    (update,) = workload.updates
    ids = {"entity": update.entity_id, "command": update.command_id, "cause": f"{CAUSE_PREFIX}0"}
    with stage(system, workload, running) as here:
        place_orders(here)
        run_command(here, "waiting cancel --all --include-planned --yes")
        copy_history(here.database.url, rows // 10)
        copy_applied(here.database.url, rows)
        copy_dead_letters(here.database.url, rows // 10)
        print(system.name)
        with running_with_console(here) as address:
            for page in (*PAGES, *FURTHER_PAGES):
                seconds = median(
                    time_page(address + page.format(**ids)) for _ in range(REQUEST_COUNT)
                )
                print(f"{seconds:6.2f} s  {page}", flush=True)


def time_page(url: str) -> float:
    started_at = monotonic()
    get_page(url)
    return monotonic() - started_at


if __name__ == "__main__":
    main(*map(int, sys.argv[1:2]))
