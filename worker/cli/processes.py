"""Starts the long-running processes: `run`, `consume`, `relay`, `tasks` and `console`."""

import gc
import os
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from typing import Any

import click

from persistence.engine.errors import DatabaseUnavailable
from persistence.operations.audit import os_user_name
from persistence.operations.identity import require_known_name
from persistence.processes.reports import ROLE_CONSUMER, ROLE_RELAY, ROLE_TASKS
from persistence.schema.history import pin_migrations
from persistence.schema.number_check import (
    check_columns_keep_numbers_exact,
    install_number_column_check,
)
from worker.amqp import topology
from worker.amqp.declarations import shard_exchange, subscription_queue_declaration
from worker.cli.errors import explain_missing_package_extra
from worker.cli.named_database import require_named_database
from worker.cli.resources import load_settings_and_logging, open_read_only_database, start_project
from worker.composition import compose, import_definition
from worker.consumer.consumer import Consumer
from worker.consumer.queue_claims import claim_queues
from worker.definition.shard_checks import shard_warnings
from worker.processing.ownership import remember_keys
from worker.relay.relay import Relay
from worker.runtime import sentry
from worker.runtime.backlog_metrics import BACKLOG_QUERY_TIMEOUT_SECONDS, BacklogMetrics
from worker.runtime.exceptions import (
    BrokerUnavailable,
    EventLoopBlocked,
    LeaseLost,
    SettingsError,
    TaskThreadsStuck,
)
from worker.runtime.garbage import start_garbage_collection
from worker.runtime.health import Health, require_schema
from worker.runtime.health_server import open_listening_socket, start_health_server
from worker.runtime.logs.error_records import report_fatal_error
from worker.runtime.logs.logger import log
from worker.runtime.logs.output import exit_immediately
from worker.runtime.metrics import Metrics
from worker.runtime.new_exchange import announce_new_exchange
from worker.runtime.presence import STATUS_WRITE_TIMEOUT_SECONDS, Presence
from worker.runtime.stop import StopFlag, exit_if_threads_remain
from worker.runtime.supervisor import ChildProcess, kill_child_processes, supervise_child_processes
from worker.runtime.tracing import configure_tracing
from worker.runtime.watchdog import (
    FALLBACK_KILL_DELAY_SECONDS,
    HUNG_EXIT_CODE,
    Watchdog,
    hang_timeout_seconds,
)
from worker.settings import Settings
from worker.tasks.process import TaskProcess

MAX_PORT_NUMBER = 65535
READINESS_QUERY_TIMEOUT_SECONDS = 5.0
# The objects of a batch are freed when it ends. A high threshold avoids scanning them before.
GC_THRESHOLD = 200_000  # new objects
# Lower, because many busy threads can delay the one that collects when the memory grows.
TASK_GC_THRESHOLD = 50_000


def run_supervisor(consumer_count: int) -> None:
    """Run consumers, a relay and any task process as children, and restart each that exits."""
    settings = load_settings_and_logging("run")
    require_named_database()
    child_names = [f"consume-{number}" for number in range(1, consumer_count + 1)]
    child_names.append("relay")
    if import_definition().task_handlers:
        child_names.append("tasks")
    health_ports = _assign_health_ports(settings, child_names)
    _check_config_and_declare_queues(settings)

    hang_seconds = hang_timeout_seconds(settings.heartbeat) + FALLBACK_KILL_DELAY_SECONDS
    children = []
    for name in child_names:
        command = name.partition("-")[0]
        arguments = [command, "--supervised-by", str(os.getpid())]
        environment = {"HTTP_PORT": str(health_ports[name])} if health_ports else {}
        children.append(ChildProcess(name, arguments, environment, hang_seconds))
    stop = StopFlag(settings.drain_timeout)
    stop.install_signal_handlers(before_forced_exit=lambda: kill_child_processes(children))
    sys.exit(supervise_child_processes(children, stop, settings.drain_timeout))


def _assign_health_ports(settings: Settings, child_names: Sequence[str]) -> dict[str, int]:
    """Give the child processes consecutive ports from HTTP_PORT, and check that these are free.

    Returns:
        The port for each name, or an empty dictionary if HTTP_PORT is not set.
    """
    first_port = settings.http_port
    if not first_port:
        return {}
    ports = {name: first_port + offset for offset, name in enumerate(child_names)}
    last_port = max(ports.values())
    if last_port > MAX_PORT_NUMBER:
        raise SettingsError(
            f"HTTP_PORT: the processes need the ports {first_port} to {last_port}, but the highest"
            f" port is {MAX_PORT_NUMBER}. Choose a lower one."
        )
    for port in ports.values():
        with _bind_error_as_settings_error("HTTP", settings.http_host, port):
            open_listening_socket(settings.http_host, port).close()
    return ports


def _check_config_and_declare_queues(settings: Settings) -> None:
    """Check the project, database schema and broker queues before starting child processes.

    An unreachable database or broker is not an error: the child processes wait for it.
    """
    component = compose(settings)
    definition = component.definition
    configure_tracing(settings.component_name).finish()
    ignore_outage = suppress(DatabaseUnavailable, BrokerUnavailable)
    with component.database as database, ignore_outage:
        require_schema(database, definition.mappings)
        remember_keys(component)
        require_known_name(database, settings.component_name)
    with ignore_outage, settings.open_broker("run") as broker:
        claim_queues(broker, settings, definition.bindings)
        on_missing_exchange = partial(
            announce_new_exchange, settings.open_database, settings.component_name
        )
        topology.declare(broker, settings, on_missing_exchange=on_missing_exchange)
        if exchange := shard_exchange(settings):  # The consumer binds to it.
            topology.declare_one(broker, settings, exchange)
        if definition.bindings:
            queue = subscription_queue_declaration(settings.component_name)
            obstacles = topology.try_to_bind_subscriptions(
                broker, settings, queue, definition.bindings
            )
            for binding, obstacle in obstacles.items():
                log.warning(f"a subscribed exchange is {obstacle}", **binding._asdict())


def run_consumer(**supervisor_options: Any) -> None:
    """Run a consumer in this process until it is stopped."""
    require_named_database()
    _run_with_metrics_and_watchdog(Consumer, ROLE_CONSUMER, "consume", **supervisor_options)


def run_relay(**supervisor_options: Any) -> None:
    """Run a relay in this process until it is stopped."""
    _run_with_metrics_and_watchdog(Relay, ROLE_RELAY, "relay", **supervisor_options)


def run_tasks(**supervisor_options: Any) -> None:
    """Run the stored tasks in this process until it is stopped."""
    try:
        _run_with_metrics_and_watchdog(TaskProcess, ROLE_TASKS, "tasks", **supervisor_options)
    except (TaskThreadsStuck, EventLoopBlocked, LeaseLost) as error:
        report_fatal_error(error)
        exit_immediately(HUNG_EXIT_CODE)


def _run_with_metrics_and_watchdog(
    process_class: type[Consumer | Relay | TaskProcess],
    role: str,
    command_name: str,
    *,
    supervisor_pid: int | None,
    pulse_descriptor: int | None,
    process_name: str | None,
) -> None:
    """Run a consumer, a relay or a task process, with its metrics, health endpoint and watchdog.

    Args:
        process_class: The class that implements the main loop.
        role: The role under which the process is listed in the database.
        command_name: The name of the process in the log, unless `process_name` is given.
        supervisor_pid: The process id of `run`, if that has started this process.
        pulse_descriptor: The pipe on which this process shows the supervisor that it is alive.
        process_name: The name that the supervisor has assigned, such as `consume-1`.
    """
    settings = start_project(process_name or command_name)
    component_name = settings.component_name
    stop = StopFlag(settings.drain_timeout, supervisor_pid)
    stop.install_signal_handlers()
    component = compose(settings)
    if role == ROLE_TASKS and not component.definition.task_handlers:
        # Not an error: the process may be deployed before the release with the first handler.
        log.info("TASK_HANDLERS is empty, so this process stays idle")
    if role != ROLE_RELAY:
        for warning in shard_warnings(component.definition, settings.shard_keys):
            log.warning(warning)
    if not component.database.is_postgresql:
        install_number_column_check(component.database)
    component.tracing = configure_tracing(component_name)
    gc.freeze()  # the objects created so far are permanent, so the collector can skip them
    gc.set_threshold(TASK_GC_THRESHOLD if role == ROLE_TASKS else GC_THRESHOLD)
    start_garbage_collection()

    readiness_timeout = min(READINESS_QUERY_TIMEOUT_SECONDS, settings.database_deadline)
    with (
        settings.open_database(deadline=readiness_timeout) as health_database,
        settings.open_database(
            deadline=BACKLOG_QUERY_TIMEOUT_SECONDS, read_only=True
        ) as backlog_database,
        settings.open_database(
            deadline=STATUS_WRITE_TIMEOUT_SECONDS, connections=1
        ) as presence_database,
        component.database,
    ):
        codec = component.codec
        command_types = [*codec.command_types(), *sorted(codec.internal_command_types)]
        metrics = Metrics(component_name, command_types)
        health = Health(
            health_database, settings.heartbeat, metrics, uses_broker=role != ROLE_TASKS
        )
        metrics.add_collector(
            BacklogMetrics(
                backlog_database,
                component_name,
                health.find_database_problem,
                task_types=codec.task_class_by_type,
                publication_exchanges=component.definition.relayed_exchanges,
            )
        )
        metrics.add_callback_counter(
            "database_errors", "Errors of the database.", lambda: component.database.errors, "kind"
        )
        if settings.http_port:
            with _bind_error_as_settings_error("HTTP", settings.http_host, settings.http_port):
                start_health_server(health, settings.http_host, settings.http_port)
        presence = Presence(
            presence_database,
            component_name,
            role,
            process_name or role,
            health.activity,
            health.states,
        )
        Watchdog(
            health, stop, presence, hang_timeout_seconds(settings.heartbeat), pulse_descriptor
        ).start()
        presence.start()
        try:
            process_class(component, stop, health).run()
        finally:
            presence.stop()
            metrics.summary.log_and_reset()
            component.tracing.finish()
    sentry.flush()
    exit_if_threads_remain()


def run_console() -> None:
    """Serve the web console until it is stopped."""
    settings = load_settings_and_logging("console")
    with explain_missing_package_extra("console"):
        from worker.console.server import serve_web_console as serve_console  # noqa: PLC0415
        from worker.console.settings import read_console_settings  # noqa: PLC0415
        from worker.console.tokens import generate_token  # noqa: PLC0415

    console_settings = read_console_settings()
    link = console_settings.url.rstrip("/") or console_settings.address
    if not console_settings.tokens and not console_settings.tokens_file:
        # Anything but a terminal may be a log, which others can read.
        if not sys.stderr.isatty():
            raise SettingsError(
                "The console needs a token. Set CONSOLE_TOKEN, for example to the output of"
                " `openssl rand -hex 16`, or set CONSOLE_TOKENS_FILE. Or start the console in a"
                " terminal, where it prints a link with a new token."
            )
        token = generate_token(os_user_name())
        console_settings = replace(console_settings, tokens=(token,))
        link = f"{link}/?token={token.secret}"
    with open_read_only_database(settings) as (database, _):
        check_columns_keep_numbers_exact(database)
    pin_migrations()
    start_garbage_collection()
    print_address = partial(click.echo, f"The console is at {link}", err=True)
    with _bind_error_as_settings_error("CONSOLE", console_settings.host, console_settings.port):
        serve_console(settings, console_settings, print_address)


@contextmanager
def _bind_error_as_settings_error(setting_prefix: str, host: str, port: int) -> Iterator[None]:
    """Turn a socket bind error into a `SettingsError` that names the host and port settings."""
    try:
        yield
    except (OSError, UnicodeError) as error:  # a malformed host name raises UnicodeError
        reason = getattr(error, "strerror", None) or error
        setting_names = f"{setting_prefix}_HOST, {setting_prefix}_PORT"
        raise SettingsError(f"{setting_names}: {host}:{port} cannot be used: {reason}.") from error
