"""`declare`: creates the component's queues and exchange on the broker."""

import click

from worker.amqp import topology
from worker.cli.actor import actor_name
from worker.cli.resources import prepare
from worker.operations.actions import record_if_reachable


def declare_topology() -> None:
    """Declare the queues and the exchange or, if DECLARE is false, check that they exist."""
    settings = prepare()
    actor = actor_name()
    if settings.declare:
        record_if_reachable(settings, "declare", {}, actor)
    with settings.open_broker("declare") as broker:
        topology.declare(broker, settings)
    names = f"{settings.command_queue} and {settings.event_exchange}"
    if settings.declare:
        click.echo(f"Declared {names}.")
    else:
        click.echo(f"Checked {names}; DECLARE is false, so nothing was declared.")
