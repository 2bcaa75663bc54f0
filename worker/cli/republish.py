"""`republish`: publishes the stored events of a period again."""

from datetime import timedelta

import click

from persistence.outbox.routes import read_routes_with_returns, sum_up_returns
from worker.amqp.declarations import subscription_queue_declaration
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.operations import STALL_WARNING_SECONDS
from worker.cli.shared_options import (
    invalid_input_as_usage_error,
    is_json_requested,
    require_confirmation,
)
from worker.operations.actions import OperatorActions
from worker.operations.republishing import EventSelection, Republication, require_subscriber_queue
from worker.runtime.showing import escape_line, json_text
from worker.runtime.units import (
    PastTime,
    format_count_with_noun,
    format_utc_time,
    resolve_end_of_period,
    resolve_past_time,
)

ORDER_WARNING = (
    "They keep their ids, so a subscriber can ignore those that it has. They arrive out of order:"
    " after newer events of the same aggregates."
)
SUBSCRIPTION_WARNING = (
    "If this queue belongs to another ddd-component, each event becomes a dead letter there: its"
    " subscriptions accept events only from the exchange. Leave out --to then."
)


def republish(
    since: PastTime | None,
    until: PastTime | None,
    types: tuple[str, ...],
    queue: str | None,
    dry_run: bool,
    dismiss: bool,
) -> None:
    """Count the events of a period, and send them again after asking for confirmation."""
    if dismiss:
        if any(value is not None for value in (since, until, queue)) or types or dry_run:
            raise click.UsageError("--dismiss selects no events. Give it alone.")
        _dismiss()
        return
    if since is None:
        raise click.UsageError("Missing option '--since'.")
    with open_operator_actions(is_audited=not dry_run) as actions:
        now = actions.reader.now()
        start = resolve_past_time(now, since)
        end = resolve_end_of_period(now, start, until or timedelta(0))
        if start > end:
            raise click.UsageError("--since must be in the past, and before --until.")
        if queue is not None:
            with invalid_input_as_usage_error():
                require_subscriber_queue(actions.component, queue)
        selection = EventSelection(start, end, types, queue)
        with Republication(actions.component, actions.reader, selection) as republication:
            with printing.console.status("Counting"):
                republication.plan()
            _describe_plan(republication, actions.component.settings.event_exchange)
            if not dry_run:
                _confirm_and_send(actions, republication)
    _print_result(republication, is_dry_run=dry_run)


def _describe_plan(republication: Republication, exchange: str) -> None:
    selection = republication.selection
    events = format_count_with_noun(republication.planned, "event")
    period = f"from {format_utc_time(selection.since)} to {format_utc_time(selection.until)} UTC"
    target = f"the queue {selection.queue}" if selection.queue else f"the exchange {exchange}"
    lines = [f"Found {events} {period}, for {target}.", *republication.describe_gaps()]
    if republication.planned:
        lines.append(ORDER_WARNING)
    if selection.queue and selection.queue.endswith(subscription_queue_declaration("").name):
        lines.append(SUBSCRIPTION_WARNING)
    for line in lines:
        click.echo(escape_line(line), err=is_json_requested())


def _confirm_and_send(actions: OperatorActions, republication: Republication) -> None:
    if republication.planned:
        require_confirmation("Publish them again?")
    has_warned = False
    with printing.progress_bar(printing.console) as update_bar:

        def report_progress(sent: int, idle_seconds: float) -> None:
            nonlocal has_warned
            update_bar(sent, republication.planned, f"{sent:,} of {republication.planned:,}")
            if idle_seconds > STALL_WARNING_SECONDS and not has_warned:
                has_warned = True
                click.echo("Waiting for the relay. Check that one is running.", err=True)

        try:
            actions.republish(republication, report_progress)
        except KeyboardInterrupt:
            raise click.ClickException(republication.describe_stop()) from None


def _print_result(republication: Republication, *, is_dry_run: bool) -> None:
    """Print how many events were found and republished.

    JSON keys:
        events (integer): The number of events found. Each published version of an event counts.
        republished (integer): The number that were put into the outbox, or with `--to` into the
            queue; 0 in a dry run.
        forgotten (integer): The number of applied commands in the period whose events `forget` has
            erased.
        incomplete (integer): The number of commands of which an older release has kept only one
            message.
        purged_before (time or null): If the period begins before the inbox's retention, the time
            from which commands are stored.
    """
    if is_json_requested():
        result = {
            "events": republication.planned,
            "republished": republication.sent,
            "forgotten": republication.forgotten,
            "incomplete": republication.incomplete,
            "purged_before": republication.purged_before,
        }
        click.echo(json_text(result, indent=2))
    elif republication.planned and not is_dry_run:
        events = format_count_with_noun(republication.sent, "event")
        if queue := republication.selection.queue:
            click.echo(escape_line(f"The queue {queue} has taken {events}."))
        else:
            click.echo(f"Put {events} into the outbox, for the relay to publish.")


def _dismiss() -> None:
    """Stop reporting the events that the broker has returned.

    JSON keys:
        dismissed (integer): The number of returned events that are no longer reported.
    """
    with open_operator_actions() as actions:
        returned = sum_up_returns(read_routes_with_returns(*actions.scope))
        count = returned.events if returned else 0
        events = format_count_with_noun(count, "returned event")
        if returned:
            require_confirmation(f"Stop reporting {events}, without publishing them again?")
            actions.dismiss_returned_events()
    click.echo(json_text({"dismissed": count}) if is_json_requested() else f"Dismissed {events}.")
