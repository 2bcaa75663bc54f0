"""`python -m benchmarks.planned [ROWS]`: what planned deadlines and a full inbox cost.

On each database, it compares the rate of orders with that beside empty tables, and then times each
page of the console and each command. An order sets a deadline, and causes a task with a result.
"""

import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from statistics import median
from time import monotonic
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

from benchmarks.copies import copy_applied, copy_planned
from benchmarks.databases import empty_database
from benchmarks.processes import listener, wait_until
from benchmarks.servers import Servers, servers
from benchmarks.stage import Stage, stage
from benchmarks.systems import Program, System, system_with_tasks
from benchmarks.tasks import EVENTS_PER_UPDATE, verify_task_events
from benchmarks.throughput import hold_back, until
from benchmarks.verify import NotDone
from benchmarks.workload import Workload
from worker.tooling.dev.ports import find_free_port

ORDERS_PER_ROUND = 5000
ROUND_COUNT = 5
TASK_SECONDS = 0.02
CONSOLE_TOKEN = "a-token-for-the-benchmark"

# `{entity}` is an aggregate with a deadline, and `{command}` one of its commands.
PAGES = (
    "/",
    "/doctor",
    "/processes",
    "/handover",
    "/groups",
    "/letters",
    "/operations",
    "/audit",
    "/waiting",
    "/waiting?failed=1",
    "/waiting?since=1h",
    "/waiting?type=entity.Expire",
    "/waiting?type=task.CallProvider",
    "/command",
    "/command?id={command}",
    "/command?id={entity}",
    "/aggregate?type=entity&id={entity}",
    "/events",
    "/send",
    "/catalogue",
)
COMMANDS = (
    "doctor",
    "processes",
    "handover",
    "dead list",
    "dead groups",
    "audit list",
    "waiting list",
    "waiting groups",
    "waiting schedules",
    "waiting now --all --failed --yes",
    "waiting move --all --include-planned --aggregate {entity} --to 2d --yes",
    "command {command}",
    "command {entity}",
    "show entity {entity}",
    "verify",
    "migrate",
    "forget {entity} --aggregate-type entity --dry-run",
)


def main(rows: int = 1_000_000) -> None:
    measure_on_each_database(measure, rows)


def measure_on_each_database(run: Callable[[System, Servers, int], None], rows: int) -> None:
    """Call `run` with a system of orders on PostgreSQL, and then with one on SQLite."""
    orders = system_with_tasks(TASK_SECONDS)
    orders = replace(orders, environment=orders.environment | {"BENCH_DEADLINE_DAYS": "1"})
    with servers(print) as running, empty_database(running):
        run(replace(orders, name="PostgreSQL"), running, rows)
        run(replace(orders, name="SQLite", sqlite=True), running, rows)


def measure(system: System, running: Servers, rows: int) -> None:
    original = Workload(1, 1)
    with stage(system, original, running) as empty, stage(system, original, running) as full:
        place_orders(full)
        copy_planned(full.database.url, "date", rows)
        copy_applied(full.database.url, rows)
        ratios = []
        for number in range(ROUND_COUNT):
            workload = Workload(ORDERS_PER_ROUND, ORDERS_PER_ROUND, seed=number + 2)
            base, rate = (order_rate(replace(here, workload=workload)) for here in (empty, full))
            ratios.append(rate / base)
            print(f"{system.name}: {base:,.0f} orders a second, and {rate:,.0f}.", flush=True)
        print(f"{system.name}: {median(ratios):.2f} of the rate.", flush=True)
        update = workload.updates[0]
        time_pages_and_commands(full, entity=update.entity_id, command=update.command_id)


def order_rate(here: Stage) -> float:
    here.database.load(here.workload.entities)
    return len(here.workload) / place_orders(here)


def place_orders(here: Stage) -> float:
    """Return the seconds from the first command to the event of the last result."""
    broker = here.broker
    event_count = EVENTS_PER_UPDATE * len(here.workload)
    here.preload()
    with here.processes() as processes:
        with here.database.gate():
            hold_back(here, processes)
        seconds = until(lambda: broker.count(broker.events), event_count, lambda _: None)
    verify_task_events(here.workload, [body for _, body in broker.received(broker.events)])
    return seconds


def time_pages_and_commands(here: Stage, **ids: str) -> None:
    with running_with_console(here) as address:
        for page in PAGES:
            with timed(page):
                get_page(address + page.format(**ids))
        for command in COMMANDS:
            with timed(command):
                run_command(here, command.format(**ids))


@contextmanager
def running_with_console(here: Stage) -> Iterator[str]:
    """Run the system's processes and a console, and yield the console's address."""
    port = find_free_port()
    settings = {"CONSOLE_PORT": str(port), "CONSOLE_TOKEN": CONSOLE_TOKEN}
    here = replace(here, environment=here.environment | settings)
    arguments = (sys.executable, "-m", "worker", "console")
    console = Program(role="console", arguments=arguments, ready=f":{port}")
    with here.processes([*here.system.programs, console]) as processes:
        for process in processes:
            process.start()
        wait_until(lambda: all(process.is_ready for process in processes), "the processes", 60)
        wait_until(lambda: listener(port), "the console", 60)
        yield f"http://127.0.0.1:{port}"


def get_page(url: str) -> None:
    headers = {"Accept": "text/html", "Authorization": f"Bearer {CONSOLE_TOKEN}"}
    try:
        build_opener(ProxyHandler({})).open(Request(url, headers=headers)).close()
    except HTTPError as error:
        raise NotDone(f"{url} answered {error.code}") from error


def run_command(here: Stage, line: str) -> None:
    arguments = [sys.executable, "-m", "worker", *line.split()]
    result = subprocess.run(arguments, env=here.environment, capture_output=True, check=False)
    # The doctor's exit code is 2 if the broker has no management API.
    if result.returncode not in ((0, 2) if line == "doctor" else (0,)):
        raise NotDone(f"{line} has failed: {(result.stdout + result.stderr).decode()}")


@contextmanager
def timed(label: str) -> Iterator[None]:
    started_at = monotonic()
    yield
    print(f"{monotonic() - started_at:6.2f} s  {label}", flush=True)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:2]))
