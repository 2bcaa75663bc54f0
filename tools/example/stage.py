"""Starts and stops the servers, the fake provider and the two components of the example."""

import json
import os
import secrets
import signal
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from time import monotonic, sleep
from typing import Any
from urllib.parse import urlsplit

import httpx

from tools.packages import Say
from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import RabbitMQNode
from tools.servers import install_programs, server_folder
from tools.workers import ROOT, only
from worker.tooling.dev.ports import find_free_port
from worker.tooling.dev.processes import (
    ServerFailed,
    ServerProcess,
    read_log_tail,
    run_worker_command,
)

LOOPBACK = "127.0.0.1"
WAIT_TIMEOUT_SECONDS = 120
POLL_INTERVAL_SECONDS = 0.1


@dataclass(frozen=True)
class Project:
    """One of the two projects, with the environment variables that it runs with."""

    name: str
    settings: Mapping[str, str]

    @property
    def environment(self) -> dict[str, str]:
        """Our environment with these settings, and without any that name other servers."""
        overridden = {f"{name}_FILE" for name in self.settings}
        environment = only(self.settings)
        return {name: value for name, value in environment.items() if name not in overridden}

    def run(self, *arguments: str) -> str:
        """Run a command of the project, and return its output."""
        return run_worker_command(self.environment, *arguments)


class Stage:
    """The running example. Each process writes a log into `folder`."""

    def __init__(
        self,
        folder: Path,
        stack: ExitStack,
        broker: RabbitMQNode,
        database: PostgreSQLCluster,
        management_url: str,
        seconds_to_pay: int,
    ) -> None:
        self.folder = folder
        self.broker = broker
        self.database = database
        self.management_url = management_url
        self.provider_url = f"http://{LOOPBACK}:{find_free_port()}"
        self.processes: dict[str, ServerProcess] = {}
        self._stack = stack
        self.shop = self._project(
            "shop", PAYMENTS_URL=self.provider_url, SECONDS_TO_PAY=str(seconds_to_pay)
        )
        self.shipping = self._project("shipping")
        self.projects = (self.shop, self.shipping)

    @property
    def provider_arguments(self) -> list[str]:
        """The arguments of Python that start the fake provider."""
        port = urlsplit(self.provider_url).port
        return ["-m", "shop.fake_provider", f"--port={port}", f"--file={self.folder}/charges.jsonl"]

    def start(self, name: str, project: Project, *arguments: str) -> None:
        """Run Python with these arguments in a project's environment, until the stage ends."""
        process = ServerProcess(
            [sys.executable, *arguments], self.log(name), project.environment, signal.SIGTERM
        )
        self._stack.callback(process.stop)
        self.processes[name] = process

    def log(self, name: str) -> Path:
        return self.folder / f"{name}.log"

    def wait_until(self, condition: Callable[[], object], description: str) -> None:
        """Poll a condition. Raise `ServerFailed` if a process ends, or if it takes too long."""
        deadline = monotonic() + WAIT_TIMEOUT_SECONDS
        while not condition():
            for name, process in self.processes.items():
                if not process.running:
                    tail = read_log_tail(self.log(name))
                    raise ServerFailed(f"{name} has ended. The end of its log:\n{tail}")
            if monotonic() > deadline:
                tails = "\n".join(read_log_tail(self.log(each.name)) for each in self.projects)
                raise ServerFailed(
                    f"Waited {WAIT_TIMEOUT_SECONDS} s for {description}. The logs end:\n{tails}"
                )
            sleep(POLL_INTERVAL_SECONDS)

    def charges(self) -> list[dict[str, Any]]:
        """Return the charges that the provider has made."""
        response = httpx.get(f"{self.provider_url}/charges", trust_env=False)
        return list(response.raise_for_status().json())

    def are_subscriptions_bound(self) -> bool:
        """Tell whether each project gets the other's events. Earlier events would be lost."""
        url = urlsplit(self.broker.url)
        login = (url.username or "guest", url.password or "guest")
        response = httpx.get(
            f"{self.management_url}/api/bindings", auth=login, trust_env=False, timeout=30
        )
        bindings = response.raise_for_status().json()
        return {(binding["source"], binding["destination"]) for binding in bindings} >= {
            ("shop.events", "shipping.subscriptions"),
            ("shipping.events", "shop.subscriptions"),
        }

    def has_task_process(self) -> bool:
        """Tell whether the task process of shop has reported itself."""
        processes = json.loads(self.shop.run("processes", "--json"))
        return any(process["role"] == "tasks" for process in processes)

    def _project(self, name: str, **own_settings: str) -> Project:
        settings = {
            "AGGREGATES": f"{name}.component",
            "PYTHONPATH": os.pathsep.join([str(ROOT / "examples" / name), str(ROOT)]),
            "AMQP_URL": self.broker.url,
            "MANAGEMENT_URL": self.management_url,
            "DATABASE_URL": self.database.create_database(name),
            "CONSOLE_PORT": str(find_free_port()),
            "CONSOLE_TOKEN": secrets.token_urlsafe(24),
            "no_proxy": LOOPBACK,
        }
        return Project(name, settings | own_settings)


def answers(url: str) -> bool:
    """Tell whether an HTTP server answers a request for this URL."""
    try:
        httpx.get(url, trust_env=False)
    except httpx.TransportError:
        return False
    return True


@contextmanager
def running_example(seconds_to_pay: int, say: Say) -> Iterator[Stage]:
    """Yield the example when it is ready for orders. Afterwards nothing is left of it.

    The servers are always private, because the names of the example's queues are fixed.
    """
    install_programs(say)
    with ExitStack() as stack:
        say("Starting a private RabbitMQ")
        management_port = find_free_port()
        broker = RabbitMQNode(
            stack.enter_context(server_folder("rabbitmq")),
            config=f"management.tcp.ip = {LOOPBACK}\nmanagement.tcp.port = {management_port}",
            plugins=["rabbitmq_management"],
        )
        stack.callback(broker.stop)
        broker.start()

        say("Starting a private PostgreSQL")
        database = PostgreSQLCluster(stack.enter_context(server_folder("postgresql")))
        stack.callback(database.kill)
        database.start()

        folder = stack.enter_context(server_folder("example"))
        management_url = f"http://{LOOPBACK}:{management_port}"
        stage = Stage(folder, stack, broker, database, management_url, seconds_to_pay)
        _start_programs(stage, say)
        yield stage


def _start_programs(stage: Stage, say: Say) -> None:
    stage.start("provider", stage.shop, *stage.provider_arguments)
    for project in stage.projects:
        say(f"Migrating and starting {project.name}")
        project.run("migrate")
        stage.start(project.name, project, "-m", project.name, "run")
    say("Waiting until each has subscribed to the other")
    stage.wait_until(lambda: answers(f"{stage.provider_url}/charges"), "the provider")
    stage.wait_until(lambda: answers(stage.management_url), "the broker's management API")
    stage.wait_until(stage.are_subscriptions_bound, "the bindings of the subscriptions")
    stage.wait_until(stage.has_task_process, "the task process")
