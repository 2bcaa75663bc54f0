"""`watch`."""

from uuid import UUID

import click
from rich.text import Text

from worker.amqp.channels import tail
from worker.amqp.wire import Message
from worker.cli import common
from worker.cli.actor import record_look
from worker.cli.common import is_for_people
from worker.cli.resources import prepare
from worker.operations import sending
from worker.runtime.showing import harmless, json_text
from worker.runtime.stop import StopFlag


def watch(types: tuple[str, ...], aggregate: UUID | None, correlation: str | None) -> None:
    settings, stop = prepare(), StopFlag(drain_timeout=0)

    def hear(event: Message) -> None:
        if sending.is_of_interest(event, types, aggregate, correlation):
            show_event(event)

    with settings.open_broker("watch") as broker:
        tail(broker, settings.event_exchange, hear)
        record_look(types=types, aggregate=aggregate)
        stop.install()  # nobody looks at it before, however long the broker takes
        click.echo(f"Watching {settings.event_exchange}; Ctrl-C ends it.", err=True)
        while not stop:
            broker.step(0.5)


def show_event(event: Message) -> None:
    """Print an event or an outcome in a line: for people on a terminal, else as JSON."""
    if not is_for_people():
        click.echo(json_text(sending.content_of(event)))
        return
    version = event.headers.get("aggregate-version")
    place = f" v{version} " if version else " "
    body = event.body.decode(errors="backslashreplace")
    parts = (event.type or "-", "bold"), (place, "dim"), (body, "")
    line = Text.assemble(*((harmless(text), style) for text, style in parts))
    common.console.print(line, soft_wrap=True)
