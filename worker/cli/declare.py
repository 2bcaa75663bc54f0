"""`declare`: creates the component's queues and exchange on the broker."""

import click

from worker.amqp import topology
from worker.cli.actor import user_name_for_audit_log
from worker.cli.resources import load_settings_and_logging
from worker.operations.actions import audit_if_database_reachable


def declare_topology() -> None:
    """Declare the queues and the exchange or, if DECLARE is false, check that they exist."""
    settings = load_settings_and_logging()
    actor = user_name_for_audit_log()
    if settings.declare:
        audit_if_database_reachable(settings, "declare", {}, actor)
    with settings.open_broker("declare") as broker:
        topology.declare(broker, settings)
    names = f"{settings.command_queue} and {settings.event_exchange}"
    if settings.declare:
        click.echo(f"Declared {names}.")
    else:
        click.echo(f"Checked {names}; DECLARE is false, so nothing was declared.")
