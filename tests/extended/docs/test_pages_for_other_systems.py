"""The how-to pages for senders and subscribers work with a new project, as they are printed."""

import os
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from shutil import copy

import pika
import pytest

from tests.support import interpreter, pages, recipes
from tests.support.project import PYTHON, ROOT, environment
from tests.support.system import System
from tests.support.waiting import wait_for

SENDING_PAGE = "how-to/send-from-other-libraries.md"
FOREIGN_EVENT_PAGE = "how-to/foreign-event.md"


class Terminals:
    """Runs shell commands in a project's folder, each as if in a terminal of its own."""

    def __init__(self, system: System, project: Path) -> None:
        self.system = system
        self.project = project
        self._shells: list[subprocess.Popen[bytes]] = []
        scripts = project.parent / "bin"
        scripts.mkdir()
        for name, arguments in (("python", ""), ("shop", "-m shop")):
            (scripts / name).write_text(f'#!/bin/sh\nexec "{PYTHON}" {arguments} "$@"\n')
            (scripts / name).chmod(0o755)
        self._environment = environment(
            PATH=f"{scripts}{os.pathsep}{os.environ['PATH']}",
            AMQP_URL=system.amqp_url,
            DATABASE_URL=system.database_url,
            COMPONENT_NAME=system.name,
        )

    def start(self, commands: str) -> Callable[[], str]:
        """Start commands, and return a function that reads their output so far."""
        # Other tests share the broker, so the component has another name than on the pages.
        commands = commands.replace("=shop", f"={self.system.name}")
        output = self.project.parent / f"terminal-{len(self._shells)}.log"
        with output.open("wb") as file:
            shell = subprocess.Popen(
                ["sh", "-c", commands],
                cwd=self.project,
                env=self._environment,
                stdout=file,
                stderr=file,
                start_new_session=True,
            )
        self._shells.append(shell)
        return output.read_text

    def run(self, commands: str) -> str:
        """Run commands to their end, and return their output."""
        read_output = self.start(commands)
        assert self._shells[-1].wait(120) == 0, read_output()
        return read_output()

    def close(self) -> None:
        for shell in self._shells:
            if shell.poll() is None:
                with suppress(ProcessLookupError):
                    os.killpg(shell.pid, signal.SIGKILL)
                shell.wait()


def create_project(folder: Path) -> Path:
    init = ["worker", "init", "shop", "--component", "https://git.test/ddd-component"]
    interpreter.run(init, environment(), folder).check_returncode()
    project = folder / "shop"
    (project / ".env").unlink()  # It names the servers of docker-compose.yml.
    return project


@pytest.fixture
def terminals(
    tmp_path: Path, make_system: Callable[..., System], postgresql_database: str
) -> Iterator[Terminals]:
    """Start the project of the pages, and yield terminals in its folder."""
    project = create_project(tmp_path)
    system = make_system(postgresql_database, AGGREGATES="shop.component")
    system.module = "shop"
    system.call("new", "aggregate", "account", root=project)
    system.call("migrate", root=project)
    system.start("relay", root=project)
    system.start("consume", root=project).wait_for_log("consuming")
    terminals = Terminals(system, project)
    yield terminals
    terminals.close()
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        channel = connection.channel()
        channel.queue_delete(f"reporting.{system.name}")
        channel.exchange_delete(f"{system.name}.faulty")


def test_the_publisher_and_the_subscriber_print_the_event_of_the_command(
    terminals: Terminals,
) -> None:
    for name, program in pages.files(SENDING_PAGE).items():
        (terminals.project / name).write_text(program)
    subscribe, publish = pages.commands(SENDING_PAGE)

    subscriber_output = terminals.start(subscribe)
    wait_for(lambda: subscriber_output() == "subscribed\n", "the subscription")
    reply = terminals.run(publish)

    assert reply.startswith("account.Created {")
    wait_for(lambda: subscriber_output() == f"subscribed\n{reply}", "the same event")


@pytest.mark.long
def test_the_faulty_exchange_repeats_and_reorders_events_as_the_page_says(
    terminals: Terminals,
) -> None:
    copy(ROOT / "examples" / "faults.py", terminals.project)
    names = "faults", "watch", "eight versions"
    start_faults, watch, send = (pages.example("../examples/README.md", name) for name in names)

    faults_output = terminals.start(start_faults)
    wait_for(lambda: "Bind your queue" in faults_output(), "the faulty exchange")
    watch_output = terminals.start(watch)
    wait_for(lambda: ".faulty" in watch_output(), "the watcher")
    terminals.run(send)

    def watched_events() -> list[str]:
        return re.findall(r"CommandRejected|account\.Created|(?<=value)\W+\d", watch_output())

    wait_for(lambda: len(watched_events()) >= 11, "all events")
    rejection, repeat, creation, *updates = watched_events()
    assert [rejection, repeat, creation] == ["CommandRejected"] * 2 + ["account.Created"]
    # The page gives each update its version as its value.
    assert [int(update[-1]) for update in updates] == [2, 2, 4, 3, 6, 7, 8, 5]


def test_a_program_stands_in_for_the_publisher_of_a_subscription(
    tmp_path: Path, make_system: Callable[..., System], postgresql_database: str
) -> None:
    project = create_project(tmp_path)
    copy(ROOT / "examples" / "publish_event.py", project)
    for name, text in recipes.files("foreign-event").items():
        (project / name).parent.mkdir(exist_ok=True)
        (project / name).write_text(text)
    system = make_system(postgresql_database, AGGREGATES="shop.component")
    system.module = "shop"
    system.call("new", "migration", "seats", root=project)
    system.call("migrate", root=project)
    system.start("relay", root=project)
    system.start("consume", root=project).wait_for_log("cannot bind to a subscribed exchange")
    terminals = Terminals(system, project)

    terminals.run(pages.example(FOREIGN_EVENT_PAGE, "publish"))

    wait_for(lambda: "120.10" in system.call("show", "seat", "17", root=project), "the payment")
