"""Servers, processes and reports that several parts of `make chaos` share."""

import signal
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from enum import Enum
from itertools import cycle
from pathlib import Path
from typing import Any

from rich.table import Table

from tests.support.postgresql import PostgreSQLServer
from tests.support.system import Process, System, running_system
from tests.support.waiting import wait_for
from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import RabbitMQNode
from tools.servers import install_programs, server_folder

MAX_IDS_SHOWN = 3
POLL_INTERVAL_SECONDS = 0.02
TIMEOUT_SECONDS = 120


_CREATE_TABLE = """
    CREATE TABLE orders (id bigint PRIMARY KEY, state text NOT NULL, version integer NOT NULL)
"""


@contextmanager
def private_broker() -> Iterator[str]:
    """Start a RabbitMQ, and yield its URL."""
    install_programs()
    with server_folder("chaos") as folder:
        broker = RabbitMQNode(folder / "broker")
        try:
            broker.start()
            yield broker.url
        finally:
            broker.stop()


@contextmanager
def private_postgresql(
    folder: Path, settings: Mapping[str, str] | None = None
) -> Iterator[tuple[PostgreSQLServer, PostgreSQLCluster]]:
    """Start a PostgreSQL, and yield what creates databases on it, and what kills and starts it."""
    cluster = PostgreSQLCluster(folder / "database", settings=settings)
    try:
        cluster.start()
        with closing(PostgreSQLServer(cluster.url())) as server:
            yield server, cluster
    finally:
        cluster.kill()


@contextmanager
def system_on_private_database(
    amqp_url: str, server_settings: Mapping[str, str] | None = None
) -> Iterator[tuple[System, PostgreSQLCluster]]:
    """Start a PostgreSQL, and yield it with a migrated component that has the table `orders`."""
    with ExitStack() as stack:
        folder = stack.enter_context(server_folder("chaos-orders"))
        server, database = stack.enter_context(private_postgresql(folder, server_settings))
        database_url = stack.enter_context(server.database())
        system = stack.enter_context(running_system(amqp_url, database_url, folder))
        system.migrate()
        system.execute(_CREATE_TABLE)
        yield system, database


@contextmanager
def crashed(database: PostgreSQLCluster) -> Iterator[None]:
    """Kill the database, restart it after the block, and prove that it is a new server."""
    started_before = database.query("SELECT pg_postmaster_start_time()")
    database.kill()
    yield
    database.start()
    assert database.query("SELECT pg_postmaster_start_time()") != started_before


def mutant_options(mutant: str | None) -> dict[str, str]:
    """Return the options of `System.start` that run a mutant of `tests.chaos.mutants`, if any."""
    return {"module": "tests.chaos.mutants", "MUTANT": mutant} if mutant else {}


def split_into_waves(order_count: int, wave_count: int) -> list[int]:
    """Return the number of orders in each wave. The numbers differ by one at most."""
    return [len(range(wave, order_count, wave_count)) for wave in range(wave_count)]


def count_orders(system: System, order_ids: range, condition: str = "true") -> int:
    """Count the stored orders that have one of these ids and meet an SQL condition."""
    is_among_ids = f"id >= {order_ids.start} AND id < {order_ids.stop}"
    return system.count("orders", f"{is_among_ids} AND {condition}")


class ProcessGroup:
    """Starts processes of one role. `options` are passed to `System.start`."""

    def __init__(
        self,
        system: System,
        role: str,
        count: int,
        options: Mapping[str, Any],
        roots: Sequence[Path],
    ) -> None:
        """Start `count` processes. They and their successors run the code in `roots`, in turn."""
        self._system = system
        self._role = role
        self._options = options
        self._roots = cycle(roots)
        self.processes = [self._start() for _ in range(count)]

    def signal(self, number: signal.Signals) -> None:
        for process in self.processes:
            process.signal(number)

    def kill(self) -> None:
        """Kill all processes, and prove that each has died of it."""
        self.signal(signal.SIGKILL)
        for process in self.processes:
            assert process.wait() == -signal.SIGKILL, process.log()

    def replace_ended(self) -> None:
        """Start a new process for each one that has ended."""
        self.processes = [
            process if process.code is None else self._start() for process in self.processes
        ]

    def _start(self) -> Process:
        return self._system.start(self._role, root=next(self._roots), **self._options)


def wait_while_running(
    processes: Sequence[Process],
    condition: Callable[[], object],
    description: str,
    every: float = POLL_INTERVAL_SECONDS,
) -> None:
    """Wait for a condition, and fail at once if one of the processes ends."""

    def is_met() -> object:
        for process in processes:
            assert process.code is None, f"{process.role} has ended with {process.code}."
        return condition()

    try:
        wait_for(is_met, description, TIMEOUT_SECONDS, every=every)
    except AssertionError as error:
        for process in processes:
            error.add_note(f"End of the log of {process.role}:\n{process.log()[-1500:]}")
        raise


# For each kind of harm, the values of each key in their order.
type Records[HarmT] = defaultdict[HarmT, defaultdict[object, list[object]]]


def new_records[HarmT]() -> Records[HarmT]:
    return defaultdict(lambda: defaultdict(list))


def compare[HarmT](expected: Records[HarmT], found: Records[HarmT]) -> dict[HarmT, list[object]]:
    """Return the keys that differ, for each kind of harm that has any."""
    differing = {
        subject: [
            key
            for key in expected[subject] | found[subject]
            if expected[subject].get(key) != found[subject].get(key)
        ]
        for subject in expected | found
    }
    return {subject: keys for subject, keys in differing.items() if keys}


def harm_table[HarmT: Enum](
    kinds: Iterable[HarmT], found: Mapping[HarmT, Sequence[object]]
) -> Table:
    """Return a table with the count and the first ids for each kind of harm."""
    table = Table("harm", "count", "first ids")
    for harm in kinds:
        ids = found.get(harm, [])
        table.add_row(harm.value, str(len(ids)), ", ".join(map(str, ids[:MAX_IDS_SHOWN])))
    return table
