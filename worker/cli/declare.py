"""`declare`."""

import click

from worker.amqp import topology
from worker.cli.actor import actor_name
from worker.cli.resources import prepare
from worker.operations.actions import record_if_reachable


def declare() -> None:
    settings, actor = prepare(), actor_name()
    if settings.declare:
        record_if_reachable(settings, "declare", {}, actor)
    with settings.open_broker("declare") as broker:
        topology.declare(broker, settings)
    names = f"{settings.command_queue} and {settings.event_exchange}"
    checked = f"Checked {names}; DECLARE is false, so nothing was declared."
    click.echo(f"Declared {names}." if settings.declare else checked)
