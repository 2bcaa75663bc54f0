"""Installs `shop` and `shipping` outside the checkout, and starts their processes."""

import shutil
import signal
import socket
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.chaos.order_runs import ProcessGroup, private_postgresql
from tests.chaos.subscriptions import mutants
from tests.support import installed
from tests.support.system import Process, System
from tools.servers import server_folder
from worker.tooling.dev.ports import find_free_port

MUTANTS_MODULE = "subscription_mutants"
# Leaves out the deadlines of orders and the nightly run, which outlast the test.
_IS_DUE_SOON = "properties ->> 'type' NOT IN ('order.Expire', 'RunSchedule')"


@dataclass(frozen=True)
class Example:
    """The facts about a project of `examples`.

    Attributes:
        name: The name of its folder, its package and its component.
        installed_from: Where pip gets ddd-component from.
        roles: The processes that it needs.
        event_for_other: The type of its events to which the other example subscribes.
        applied_events_query: Counts the other example's events that have taken effect here.
    """

    name: str
    installed_from: str
    roles: Sequence[str]
    event_for_other: str
    applied_events_query: str


SHOP = Example(
    name="shop",
    installed_from="wheel",
    roles=("consume", "relay", "tasks"),
    event_for_other="order.Paid",
    applied_events_query="SELECT count(*) FROM orders WHERE state = 'shipped'",
)
SHIPPING = Example(
    name="shipping",
    installed_from="git",
    roles=("consume", "relay"),
    event_for_other="parcel.Dispatched",
    applied_events_query="SELECT count(*) FROM parcels",
)


class RunningExample:
    """An installed example with its processes, and a subscriber that records its events."""

    def __init__(self, example: Example, system: System, mutant: str | None) -> None:
        """Migrate and start the processes. `mutant` runs as the consumer."""
        self.example = example
        self.system = system
        self.subscription_queue = f"{example.name}.subscriptions"
        system.call("migrate", root=system.folder)
        self.subscriber = system.subscriber()
        self._groups: dict[str, ProcessGroup] = {}
        for role in example.roles:
            options = {}
            if mutant and role == "consume":
                options = {"module": MUTANTS_MODULE, "MUTANT": mutant}
            self._groups[role] = ProcessGroup(system, role, 1, options, [system.folder])

    @property
    def processes(self) -> list[Process]:
        return [process for group in self._groups.values() for process in group.processes]

    def is_reading_events(self) -> bool:
        return self.system.has_consumer(self.subscription_queue)

    def count_applied_events(self) -> int:
        ((count,),) = self.system.query(self.example.applied_events_query)
        return int(str(count))

    def ids_of_events_for_other(self) -> list[str]:
        """Return the ids of its events to which the other example subscribes, with repeats."""
        events = self.subscriber.of_type(self.example.event_for_other)
        return [event.properties.message_id for event in events]

    def find_places_with_work(self) -> list[str]:
        """Return the names of its queues and tables in which something is still to be done."""
        system = self.system
        counts = {
            system.queue: system.waiting(),
            self.subscription_queue: system.waiting(self.subscription_queue),
            f"retries of {system.name}": system.count("retries", _IS_DUE_SOON),
            f"outbox of {system.name}": system.count("outbox"),
        }
        return [place for place, count in counts.items() if count]

    def signal(self, number: signal.Signals) -> None:
        for group in self._groups.values():
            group.signal(number)

    def kill(self, roles: Sequence[str]) -> None:
        """Kill the processes of these roles, and prove that each has died of it."""
        for role in roles:
            self._groups[role].kill()

    def restart(self) -> None:
        for group in self._groups.values():
            group.replace_ended()


@contextmanager
def running_examples(
    amqp_url: str, mutant: str | None
) -> Iterator[tuple[RunningExample, RunningExample]]:
    """Yield `shop` and `shipping`, each with its own environment and database.

    Their names are fixed, so the broker must serve nobody else.
    """
    with ExitStack() as stack:
        folder = stack.enter_context(server_folder("chaos-examples"))
        environments = _install_examples(folder)
        server, _ = stack.enter_context(private_postgresql(folder))
        absent_management_api = stack.enter_context(socket.socket())
        absent_management_api.bind(("127.0.0.1", 0))
        provider_port = find_free_port()
        settings = {
            "MANAGEMENT_URL": f"http://127.0.0.1:{absent_management_api.getsockname()[1]}",
            "PAYMENTS_URL": f"http://127.0.0.1:{provider_port}",
        }
        systems = {}
        for example, environment in environments.items():
            database_url = stack.enter_context(server.database())
            system = _create_system(example, environment, amqp_url, database_url, settings)
            systems[example] = stack.enter_context(closing(system))
            system.declare()
        systems[SHOP].start("--port", str(provider_port), module="shop.fake_provider", root=folder)
        yield (
            RunningExample(SHOP, systems[SHOP], mutant),
            RunningExample(SHIPPING, systems[SHIPPING], mutant),
        )


def _install_examples(folder: Path) -> dict[Example, installed.Environment]:
    source = installed.repository(folder)

    def install(example: Example) -> installed.Environment:
        environment = installed.install_example(
            source, example.name, example.installed_from, folder / example.name
        )
        shutil.copy(mutants.__file__, environment.site_packages / f"{MUTANTS_MODULE}.py")
        return environment

    examples = SHOP, SHIPPING
    with ThreadPoolExecutor() as pool:
        environments = dict(zip(examples, pool.map(install, examples), strict=True))
    shutil.rmtree(source)  # Nothing may depend on it.
    return environments


def _create_system(
    example: Example,
    environment: installed.Environment,
    amqp_url: str,
    database_url: str,
    settings: dict[str, str],
) -> System:
    system = System(
        amqp_url,
        database_url,
        environment.folder.parent,
        COMPONENT_NAME=example.name,
        AGGREGATES=f"{example.name}.component",
        PYTHONPATH="",
        PYTHONDONTWRITEBYTECODE="",  # Otherwise each restart would compile everything again.
        **settings,
    )
    system.name = system.module = example.name
    system.queue = f"{example.name}.commands"
    system.exchange = f"{example.name}.events"
    system.python = environment.python
    return system
