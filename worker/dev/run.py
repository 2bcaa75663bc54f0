"""Keep the component running until Ctrl-C, at its own addresses, anew when a file is saved."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from rich.console import Group
from rich.text import Text

from persistence.config.project import program
from persistence.engine.locks import FileLock
from worker.amqp.url import first_node
from worker.composition import aggregates_of_environment
from worker.console.visitors import read_console_settings
from worker.dev import processes
from worker.dev.addresses import broker, with_console, with_health
from worker.dev.errors import ServerFailed
from worker.dev.progress import console
from worker.dev.reloading import keep_running, saved
from worker.dev.welcome import lines_to_try, where_to_publish
from worker.settings import read_settings


def main() -> None:
    """Return when somebody has asked for an end; raise `UserError` if something prevents it."""
    # What is wrong there is said before a server is started.
    settings, console_settings = read_settings(), read_console_settings()
    try:
        with processes.ended_by_signals(), alone(settings.database_url), broker() as broker_urls:
            settings = replace(settings, amqp_url=broker_urls.get("AMQP_URL", settings.amqp_url))
            health, health_port = with_health(settings)
            allowed = {"ALLOWED_SENDERS": f"SendSnapshot={first_node(settings.amqp_url).user}"}
            environment = {**allowed, **os.environ, **broker_urls, "STARTED_BY_DEV": "1"}
            console_address, console_variables = with_console(console_settings)
            lines = lines_to_try(environment, *aggregates_of_environment())
            to_try = "".join(f"    {line}\n" for line in lines)
            box = where_to_publish(settings, console_address, health[0])
            welcome = Group(box, Text.assemble(("At another terminal:\n\n", "dim"), to_try))
            changes = saved()
            next(changes)  # what is saved from now on is seen
            # Asked for their health by the console, processes would tell somebody to migrate.
            environments = [{**environment, **health_port}, {**environment, **console_variables}]
            keep_running(changes, environments, health, welcome)
    except KeyboardInterrupt:
        console.print("[dim]Stopped[/]")


@contextmanager
def alone(database_url: str) -> Iterator[None]:
    """Refuse a second one on the same SQLite file: one relay would serve two brokers."""
    lock = FileLock(Path(f"{database_url.partition(':///')[2]}.run.lock"))
    try:
        if database_url.startswith("sqlite") and not lock.acquire(wait=False):
            there = f"Another `{program()} dev` works on this database file"
            raise ServerFailed(f"{there}: stop it, or set DATABASE_URL.")
        yield
    finally:
        lock.release()


from worker.dev.progress import doing as doing  # noqa  TEMPORARY
