"""Helpers that load the settings, and open the database, for CLI commands."""

import operator
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import NoReturn

from persistence.config.project import source_package_names
from persistence.engine.database import Database
from persistence.schema.migrating import check_migrations_applied
from worker.composition import import_definition
from worker.runtime import sentry
from worker.runtime.logs.logger import configure_logs, log
from worker.runtime.logs.output import exit_immediately
from worker.settings import Settings, read_settings


def load_settings_and_logging(process_name: str | None = None) -> Settings:
    """Read the settings from the environment, and configure logging with them.

    Args:
        process_name: The name that identifies this process in each log line.
    """
    settings = read_settings()
    sentry.hide_secrets()
    configure_logs(settings.log_level, settings.log_format, process_name, source_package_names())
    return settings


def start_project(
    process_name: str, call: Callable[[Callable[[], object]], object] = operator.call
) -> Settings:
    """Read the settings, configure logging, and call the functions in `ON_START`."""
    settings = load_settings_and_logging(process_name)
    definition = import_definition()
    sentry.hide_secrets()
    packages = source_package_names()
    packages |= {name.partition(".")[0] for name in definition.code_module_names if name}
    try:
        for function in definition.on_start:
            call(function)
            sentry.hide_secrets()  # It may have imported Sentry.
    finally:  # The project may have configured `logging` or structlog since.
        configure_logs(settings.log_level, settings.log_format, process_name, packages)
    return settings


def start_project_and_exit() -> NoReturn:
    """Be the short-lived process that runs `ON_START` again. Wait for none of its threads."""
    failed = []

    def call_and_go_on(function: Callable[[], object]) -> None:
        try:
            function()
        except BaseException:  # The project's code can raise anything.
            log.exception("a function of ON_START has raised; it must be safe to repeat")
            failed.append(function)

    start_project("declare", call_and_go_on)
    exit_immediately(1 if failed else 0)


@contextmanager
def open_read_only_database(settings: Settings | None = None) -> Iterator[tuple[Database, str]]:
    """Open the component's database for reading, and check that its schema is up to date.

    Yields:
        The database, and the component name that identifies this component's rows in it.
    """
    settings = settings or load_settings_and_logging()
    with settings.open_database(read_only=True) as database:
        check_migrations_applied(database)
        yield database, settings.component_name
