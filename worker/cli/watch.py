"""`watch`: prints events as they are published."""

import click
from rich.text import Text

from domain.ids import AggregateId
from worker.amqp.wire import ReceivedMessage
from worker.cli import printing
from worker.cli.resources import load_settings_and_logging
from worker.cli.shared_options import audit_message_content_access, selected_aggregates
from worker.composition import compose
from worker.operations.events import describe_message, event_matches_filters, listen_to_events
from worker.runtime.showing import escape_line, json_text
from worker.runtime.stop import StopFlag

STOP_CHECK_INTERVAL_SECONDS = 0.5


def watch_events(
    types: tuple[str, ...],
    aggregate: str | None,
    aggregate_type: str | None,
    correlation: str | None,
) -> None:
    """Print each published event that matches the filters, until a signal arrives.

    `--aggregate` leaves out `CommandAccepted`, `CommandRejected` and `CommandFailed`, because these
    outcomes do not name an aggregate.
    """
    settings = load_settings_and_logging()
    stop = StopFlag(drain_timeout=0)
    aggregate_ids: list[AggregateId | None] = [None]  # None lets the events of all aggregates pass
    if aggregate is not None or aggregate_type is not None:
        aggregates = selected_aggregates(compose(settings), aggregate, aggregate_type)
        aggregate_ids = [reference.id for reference in aggregates or ()]

    def print_if_selected(event: ReceivedMessage) -> None:
        if any(
            event_matches_filters(event, types, aggregate_id, correlation, aggregate_type)
            for aggregate_id in aggregate_ids
        ):
            print_event(event)

    event_types = [] if settings.declare_event_exchange else compose(settings).codec.event_types()
    with settings.open_broker("watch") as broker:
        listen_to_events(broker, settings, event_types, print_if_selected)
        audit_message_content_access(
            types=types, aggregate=aggregate, aggregate_type=aggregate_type
        )
        # Installed only now: nothing checks the flag while connecting, which may take long.
        stop.install_signal_handlers()
        click.echo(f"Watching {settings.event_exchange}. Press Ctrl-C to stop.", err=True)
        while not stop:
            broker.step(STOP_CHECK_INTERVAL_SECONDS)


def print_event(event: ReceivedMessage) -> None:
    """Print an event on one line: formatted on a terminal, and otherwise as JSON."""
    if not printing.is_human_output():
        click.echo(json_text(describe_message(event)))
        return
    version = event.headers.get("aggregate-version")
    version_label = f" v{version} " if version else " "
    body = event.body.decode(errors="backslashreplace")
    line = Text.assemble(
        (escape_line(event.type or "-"), "bold"),
        (escape_line(version_label), "dim"),
        escape_line(body),
    )
    printing.console.print(line, soft_wrap=True)
