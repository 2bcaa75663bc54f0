"""`watch`: prints events as they are published."""

from uuid import UUID

import click
from rich.text import Text

from worker.amqp.listening import tail
from worker.amqp.wire import Message
from worker.cli import common
from worker.cli.actor import record_read_access
from worker.cli.resources import prepare
from worker.operations.events import content_of, is_of_interest
from worker.runtime.showing import harmless, json_text
from worker.runtime.stop import StopFlag

STOP_CHECK_INTERVAL_SECONDS = 0.5


def watch_events(types: tuple[str, ...], aggregate: UUID | None, correlation: str | None) -> None:
    """Print each published event that matches the filters, until a signal arrives."""
    settings = prepare()
    stop = StopFlag(drain_timeout=0)

    def print_if_selected(event: Message) -> None:
        if is_of_interest(event, types, aggregate, correlation):
            show_event(event)

    with settings.open_broker("watch") as broker:
        tail(broker, settings.event_exchange, print_if_selected)
        record_read_access(types=types, aggregate=aggregate)
        # Installed only now: nothing checks the flag while connecting, which may take long.
        stop.install()
        click.echo(f"Watching {settings.event_exchange}. Press Ctrl-C to stop.", err=True)
        while not stop:
            broker.step(STOP_CHECK_INTERVAL_SECONDS)


def show_event(event: Message) -> None:
    """Print an event or an outcome on one line: formatted on a terminal, and otherwise as JSON."""
    if not common.is_human_output():
        click.echo(json_text(content_of(event)))
        return
    version = event.headers.get("aggregate-version")
    version_label = f" v{version} " if version else " "
    body = event.body.decode(errors="backslashreplace")
    line = Text.assemble(
        (harmless(event.type or "-"), "bold"),
        (harmless(version_label), "dim"),
        harmless(body),
    )
    common.console.print(line, soft_wrap=True)
