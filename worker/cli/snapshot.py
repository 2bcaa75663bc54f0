"""`snapshot`: asks the relay to send the current state of aggregates to one queue."""

from contextlib import suppress
from time import monotonic, sleep

import click

from persistence.operations import replays, states
from worker.cli.operations import show_replay_or_snapshot_progress, summarize_replay_or_snapshot
from worker.cli.resources import open_operator_actions
from worker.operations.actions import RELAY_POLL_INTERVAL_SECONDS
from worker.runtime.exceptions import StopRequested


def send_snapshot(queue: str, aggregates: tuple[str, ...]) -> None:
    """Have the aggregates' current state sent to a queue, and show the progress until it ends."""
    with open_operator_actions() as actions:
        operation_id = actions.snapshot(queue, aggregates)
        operations = replays.OperationStore(*actions.scope)
        with suppress(StopRequested):
            _wait_for_snapshot(operations, operation_id)
        operations.stop(operation_id)  # has an effect only if the user interrupted the wait
        operation = operations.find(operation_id)
    click.echo(summarize_replay_or_snapshot(operation))
    if operation.state != states.DONE:
        raise click.ClickException(operation.reason or "The snapshot was not completed.")
    if operation.skipped:
        raise click.ClickException(
            "The snapshot omits aggregates that cannot be loaded. See the relay's log for the ids."
        )


def _wait_for_snapshot(operations: replays.OperationStore, operation_id: int) -> None:
    """Poll the database until a snapshot has been sent or stopped, and show its progress."""
    sent_count = 0
    last_progress_at = monotonic()
    with show_replay_or_snapshot_progress() as report_progress:
        operation = operations.find(operation_id)
        while operation.state == states.RUNNING:
            if operation.sent > sent_count:
                sent_count = operation.sent
                last_progress_at = monotonic()
            report_progress(operation, monotonic() - last_progress_at)
            sleep(RELAY_POLL_INTERVAL_SECONDS)
            operation = operations.find(operation_id)
