"""The commands that run the component, and those that come before: `migrate` and `declare`."""

import gc
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial

import click

from persistence.engine.database import Database
from persistence.engine.errors import StorageUnavailable
from persistence.operations.processes import CONSUMER, RELAY
from persistence.schema.number_check import check_number_columns, guard_number_columns
from worker.amqp import topology
from worker.cli.extras import extra
from worker.cli.migrate import migrate
from worker.cli.resources import prepare, reading
from worker.composition import compose
from worker.consumer.consumer import Consumer
from worker.relay.relay import Relay
from worker.runtime.exceptions import BrokerUnavailable, SettingsError
from worker.runtime.health import Health, listen, require_schema, serve
from worker.runtime.metrics import BACKLOG_DEADLINE, BacklogMetrics, Metrics
from worker.runtime.presence import DEADLINE, Presence
from worker.runtime.stop import StopFlag, leave_threads
from worker.runtime.tracing import tracing_of
from worker.runtime.watchdog import LEEWAY, Child, Watchdog, kill_all, patience, supervise
from worker.settings import Settings

LAST_PORT = 65535
READY_DEADLINE = 5.0  # seconds that the database has to answer who asks whether we are ready


def run(consumers: int) -> None:
    settings = prepare("run")
    names = [*(f"consume-{number}" for number in range(1, consumers + 1)), "relay"]
    first = settings.http_port
    ports = {name: first + place for place, name in enumerate(names)} if first else {}
    if first and first + consumers > LAST_PORT:
        raise SettingsError(f"HTTP_PORT: {first} + {consumers} is no port.")
    for port in ports.values():
        with _naming_the_port("HTTP", settings.http_host, port):
            listen(settings.http_host, port).close()
    _refuse_what_no_child_could_mend(settings)
    children = []
    for name in names:
        arguments = [name.partition("-")[0], "--supervised-by", str(os.getpid())]
        environment = {"HTTP_PORT": str(ports[name])} if ports else {}
        children.append(Child(name, arguments, environment, patience(settings.heartbeat) + LEEWAY))
    stop = StopFlag(settings.drain_timeout)
    stop.install(at_once=lambda: kill_all(children))
    sys.exit(supervise(children, stop, settings.drain_timeout))


def _work(name: str, supervised_by: int | None, pulse: int | None, named: str | None) -> None:
    process, role = (Consumer, CONSUMER) if name == "consume" else (Relay, RELAY)
    settings = prepare(named or name)
    stop = StopFlag(settings.drain_timeout, supervised_by)
    stop.install()
    component = compose(settings)
    if not component.database.is_postgresql:
        guard_number_columns(component.database)
    component.tracing = tracing_of(settings.component_name)
    # What is imported by now stays: the collector need not look at it again and again. Nor need it
    # look at a batch that is being worked on, of which nothing will be left.
    gc.freeze()
    gc.set_threshold(200_000)
    deadline = min(READY_DEADLINE, settings.database_deadline)
    with (
        Database(settings.database_url, deadline) as database,
        Database(settings.database_url, BACKLOG_DEADLINE, read_only=True) as of_backlog,
        Database(settings.database_url, DEADLINE, connections=1) as of_presence,
        component.database,
    ):
        metrics = Metrics(settings.component_name, component.codec.command_types())
        health = Health(database, settings.heartbeat, metrics)
        metrics.add(BacklogMetrics(of_backlog, settings.component_name, health.database_trouble))
        metrics.ask_counter(
            "database_errors", "Errors of the database.", lambda: component.database.errors, "kind"
        )
        if settings.http_port:
            with _naming_the_port("HTTP", settings.http_host, settings.http_port):
                serve(health, settings.http_host, settings.http_port)
        identity = settings.component_name, role, named or role
        presence = Presence(of_presence, *identity, health.activity, health.states)
        Watchdog(health, stop, presence, patience(settings.heartbeat), pulse).start()
        presence.start()
        try:
            process(component, stop, health).run()
        finally:
            presence.leave()
            metrics.summary.tell()
            component.tracing.finish()
    leave_threads()


consume = partial(_work, "consume")
relay = partial(_work, "relay")


@contextmanager
def _naming_the_port(whose: str, host: str, port: int) -> Iterator[None]:
    try:
        yield
    except (OSError, UnicodeError) as error:  # the latter for what cannot be a host's name
        why = getattr(error, "strerror", None) or error
        sentence = f"{whose}_HOST, {whose}_PORT: {host}:{port} cannot be used: {why}."
        raise SettingsError(sentence) from error


def _refuse_what_no_child_could_mend(settings: Settings) -> None:
    """Raise here what would end each child again and again. Children wait for what is away."""
    compose(settings)
    tracing_of(settings.component_name).finish()
    away = suppress(StorageUnavailable, BrokerUnavailable)
    with settings.open_database() as database, away:
        require_schema(database)
    with away, settings.open_broker("run") as broker:
        topology.declare(broker, settings)


def console() -> None:
    settings = prepare("console")
    server = extra("console", "worker.console.server")
    console_settings = extra("console", "worker.console.visitors").read_console_settings()
    with reading(settings) as (database, _):
        check_number_columns(database)
    with _naming_the_port("CONSOLE", console_settings.host, console_settings.port):
        tell = partial(click.echo, f"The console is at {console_settings.address}", err=True)
        server.serve(settings, console_settings, tell)


def dev(*, trial: bool) -> None:
    if trial:
        compose(prepare())  # first, as what does not fit shall not migrate
        migrate()
    else:
        extra("console", "worker.dev.run").main()
