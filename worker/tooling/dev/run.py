"""The entry point of `worker dev`, which sets up the broker and the child processes."""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from persistence.config.project import cli_program_name
from persistence.engine.process_locks import FileLock
from worker.amqp.url import parse_first_amqp_url
from worker.console.settings import ConsoleSettings, read_console_settings
from worker.settings import Settings, read_settings
from worker.tooling.dev.addresses import (
    choose_console_url,
    choose_readiness_urls,
    start_broker_and_yield_env_vars,
)
from worker.tooling.dev.processes import ServerFailed, interrupt_on_termination_signals
from worker.tooling.dev.progress import dev_terminal_output
from worker.tooling.dev.reloading import CodeChangeReloader, watch_saved_files
from worker.tooling.dev.welcome import build_welcome_banner


def main() -> None:
    """Run the component for development until Ctrl-C, SIGTERM or SIGHUP.

    Raises:
        UserError: A setting is invalid, or the broker or the component could not be started.
    """
    # Read first, so that an invalid setting is reported before any server is started.
    settings = read_settings()
    console_settings = read_console_settings()
    try:
        with (
            interrupt_on_termination_signals(),
            lock_sqlite_database(settings.database_url),
            start_broker_and_yield_env_vars() as broker_environment,
        ):
            _run_worker_and_console_with_reload(settings, console_settings, broker_environment)
    except KeyboardInterrupt:
        dev_terminal_output.print("[dim]Stopped[/]")


def _run_worker_and_console_with_reload(
    settings: Settings, console_settings: ConsoleSettings, broker_environment: Mapping[str, str]
) -> None:
    """Choose the addresses of the worker and the console, and run both with automatic restarts."""
    amqp_url = broker_environment.get("AMQP_URL", settings.amqp_url)
    settings = replace(settings, amqp_url=amqp_url)
    readiness_urls, health_variables = choose_readiness_urls(settings)
    consumer_url, relay_url, task_url = readiness_urls
    environment = {
        "ALLOWED_SENDERS": f"SendSnapshot={parse_first_amqp_url(amqp_url).user}",  # a default
        **os.environ,
        **broker_environment,
        "STARTED_BY_DEV": "1",
    }
    console_url, console_variables = choose_console_url(console_settings)
    welcome = build_welcome_banner(settings, environment, console_url, consumer_url)
    saved_files = watch_saved_files()
    next(saved_files)  # starts the watcher, so that no save is missed from here on
    reloader = CodeChangeReloader(
        saved_files,
        worker_environment={**environment, **health_variables},
        # The console does not get the health port: processes that it asked for their health would
        # tell the user to migrate.
        console_environment={**environment, **console_variables},
        readiness_urls=[consumer_url, relay_url],
        task_readiness_url=task_url,
        welcome=welcome,
    )
    reloader.run()


@contextmanager
def lock_sqlite_database(database_url: str) -> Iterator[None]:
    """Prevent a second `dev` from using the same SQLite file. Other databases are not locked.

    Two instances would have two brokers, but only one active relay for the events of both.
    """
    if not database_url.startswith("sqlite"):
        yield
        return
    database_path = database_url.partition(":///")[2]
    lock = FileLock(Path(f"{database_path}.run.lock"))
    try:
        if not lock.acquire(wait=False):
            raise ServerFailed(
                f"Another `{cli_program_name()} dev` is using this database file."
                " Stop it, or set DATABASE_URL to a different database."
            )
        yield
    finally:
        lock.release()
