"""`declare`: creates the component's queues, exchanges and bindings on the broker."""

from functools import partial

import click

from persistence.aggregates.shard_keys import ShardKeysMissing, check_shard_keys
from persistence.engine.errors import PersistenceError
from persistence.schema.inspection import is_missing_sqlite_file
from worker.amqp import topology
from worker.amqp.bindings import Binding
from worker.amqp.declarations import shard_exchange, subscription_queue_declaration
from worker.amqp.shards import format_keys
from worker.amqp.topology import BindingObstacle, declare_subscription_queue
from worker.cli.resources import load_settings_and_logging
from worker.cli.shared_options import user_name_for_audit_log
from worker.composition import compose, import_definition
from worker.consumer.queue_claims import claim_queues
from worker.operations.actions import audit_if_database_reachable
from worker.runtime.exceptions import UserError
from worker.runtime.logs.logger import log
from worker.runtime.new_exchange import announce_new_exchange
from worker.settings import Settings

KEY_CHECK_TIMEOUT_SECONDS = 2.0


def declare_topology() -> None:
    """Declare the queues and the exchange or, if DECLARE is false, check that they exist.

    A subscribed exchange that is missing or forbidden is reported on standard error. The exit
    status is still 0, because commands do not depend on that exchange.
    """
    settings = load_settings_and_logging()
    bindings = load_bindings(settings)
    actor = user_name_for_audit_log()
    if settings.shard_keys:
        _check_keys_if_database_reachable(settings)
    if settings.declare:
        audit_if_database_reachable(settings, "declare", {}, actor)
    queue_names = [settings.command_queue]
    obstacles: dict[Binding, BindingObstacle] = {}
    with settings.open_broker("declare") as broker:
        if settings.declare:
            claim_queues(broker, settings, bindings)
        on_missing_exchange = partial(
            announce_new_exchange, settings.open_database, settings.component_name
        )
        topology.declare(broker, settings, on_missing_exchange=on_missing_exchange)
        if bindings:
            queue = subscription_queue_declaration(settings.component_name)
            obstacles = declare_subscription_queue(broker, settings, queue, bindings)
            queue_names.append(queue.name)
        shard_obstacle = topology.bind_shard(broker, settings)
    names = ", ".join(queue_names)
    if settings.declare_event_exchange:
        names += f" and {settings.event_exchange}"
    if settings.declare:
        click.echo(f"Declared {names}.")
    else:
        click.echo(f"Checked {names}; DECLARE is false, so nothing was declared.")
    for binding in bindings:
        if obstacle := obstacles.get(binding):
            click.echo(_explain_obstacle(binding, obstacle, settings), err=True)
        elif settings.declare:
            click.echo(f"Bound to {binding.exchange} for {_describe_key(binding)}.")
    if settings.declare and shard_exchange(settings):
        _report_shard_bindings(settings, shard_obstacle)


def _check_keys_if_database_reachable(settings: Settings) -> None:
    """Refuse keys that a start would refuse. An administrator of the broker needs no database."""
    with settings.open_database(deadline=KEY_CHECK_TIMEOUT_SECONDS, read_only=True) as database:
        if is_missing_sqlite_file(database):
            return
        try:
            check_shard_keys(database, settings.component_name, settings.shard_keys)
        except ShardKeysMissing:
            raise
        except PersistenceError as error:
            log.info("cannot compare SHARD_KEYS with the database", error=str(error))


def _report_shard_bindings(settings: Settings, obstacle: BindingObstacle | None) -> None:
    exchange = settings.command_exchange
    keys = format_keys(settings.shard_keys)
    if obstacle:
        raise UserError(
            f"Not bound for {keys}: the exchange {exchange} is {obstacle}. Give this user the read"
            " right on it, and the write right on the queue."
        )
    click.echo(f"Bound to {exchange} for {keys}.")


def load_bindings(settings: Settings) -> list[Binding]:
    """Return the bindings of the project's subscriptions, which are checked as at a start."""
    if not import_definition().subscriptions:
        return []
    return compose(settings).definition.bindings


def _explain_obstacle(binding: Binding, obstacle: BindingObstacle, settings: Settings) -> str:
    if obstacle is BindingObstacle.FORBIDDEN:
        remedy = "Give this user the read right on it, and the write right on the queue."
    elif settings.declare:
        remedy = "The active consumer binds to it as soon as its owner has declared it."
    else:
        remedy = "Bind the queue to it when its owner has declared it."
    key = _describe_key(binding)
    return f"Not bound for {key}: the exchange {binding.exchange} is {obstacle}. {remedy}"


def _describe_key(binding: Binding) -> str:
    return binding.key or "the empty key"
