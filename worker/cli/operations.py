"""The commands that request a snapshot, and that follow and cancel replays and snapshots."""

import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict
from time import monotonic, sleep
from typing import Any

import click

from persistence.operations import replays, states
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.operations.actions import RELAY_POLL_INTERVAL_SECONDS
from worker.runtime.exceptions import StopRequested
from worker.runtime.units import format_count_with_noun

STALL_WARNING_SECONDS = 10.0

_OPERATION_LIST_COLUMNS = ("id", "began_at", "result", "selection", "state")
_FILTER_KEYS_HIDDEN_FROM_LIST = ("up_to", "correlation_id", "headers")

# Returns why the operation with this id makes no progress, if that is known.
ObstacleLookup = Callable[[int], str | None]


def list_operations(limit: int, before: int | None) -> None:
    """Print one page of replays and snapshots, newest first."""
    with open_operator_actions(is_audited=False) as actions:
        replays.update_replay_counts(*actions.scope)
        operations = replays.OperationStore(*actions.scope).latest(limit, before)
    to_item = _operation_fields_for_terminal if printing.is_human_output() else asdict
    items = [to_item(operation) for operation in operations]
    printing.print_items_as_table_or_json(
        items, _OPERATION_LIST_COLUMNS, "No replays or snapshots."
    )


def _operation_fields_for_terminal(operation: replays.Operation) -> dict[str, Any]:
    """Return the fields of a replay or snapshot, with its result and selection summarized."""
    filters = {
        name: value
        for name, value in operation.selection.items()
        if name not in _FILTER_KEYS_HIDDEN_FROM_LIST
    }
    _message_type, _, reason = filters.get("cause", "").partition(": ")
    return {
        **asdict(operation),
        "result": _describe_operation_counts(operation),
        "selection": reason or filters,
    }


def summarize_replay_or_snapshot(operation: replays.Operation) -> str:
    """Return one sentence with the state and the counts of a replay or snapshot."""
    return (
        f"Operation {operation.id} is {operation.state}: {_describe_operation_counts(operation)}."
    )


def _describe_operation_counts(operation: replays.Operation) -> str:
    """Return the counts of a replay or snapshot, such as `3 of 4 applied, 1 rejected`."""
    if operation.is_snapshot:
        count = format_count_with_noun(operation.sent, "aggregate")
        return f"{count} sent to {operation.selection['queue']}"
    other_counts = {
        "published": operation.published,
        "rejected": operation.rejected,
        "failed again": operation.failed_again,
        "on the way": operation.waiting,
        "could not be sent": operation.skipped,
        "not sent": operation.cancelled,
    }
    if operation.published and not operation.applied:
        parts = [f"{other_counts.pop('published')} of {operation.asked} published"]
    else:
        parts = [f"{operation.applied} of {operation.asked} applied"]
    parts += [f"{count} {label}" for label, count in other_counts.items() if count]
    return ", ".join(parts)


@contextmanager
def show_replay_or_snapshot_progress(
    find_obstacle: ObstacleLookup = lambda _operation_id: None, *, has_tasks: bool = False
) -> Iterator[ProgressPrinter]:
    """Yield the progress printer of a replay or snapshot, and pass Ctrl-C to it."""
    with printing.progress_bar(printing.console) as update_bar:
        reporter = ProgressPrinter(update_bar, find_obstacle, has_tasks=has_tasks)
        previous_handler = signal.signal(signal.SIGINT, reporter.interrupt)
        try:
            yield reporter
        finally:
            signal.signal(signal.SIGINT, previous_handler)


class ProgressPrinter:
    """Shows a replay's or snapshot's progress: a bar on a terminal, else one line per batch."""

    def __init__(
        self,
        update_bar: printing.ProgressBarUpdateCallback,
        find_obstacle: ObstacleLookup,
        *,
        has_tasks: bool,
    ) -> None:
        self._find_obstacle = find_obstacle
        self._has_tasks = has_tasks
        self._update_bar = update_bar
        self._has_bar = printing.console.is_terminal
        self._is_interrupted = False
        self._cancel: Callable[[], None] = lambda: None
        self._last_sent_count = 0
        self._was_stalled = False

    def on_interrupt(self, cancel: Callable[[], None]) -> None:
        """Have a function called at Ctrl-C, or at once if that has been pressed."""
        self._cancel = cancel
        if self._is_interrupted:
            cancel()

    def interrupt(self, *_signal_arguments: object) -> None:
        """Let the next `report` stop the operation. Only a second Ctrl-C interrupts at once."""
        # Inside SQLAlchemy, the exception can get lost, or turn into an error of the database.
        if self._is_interrupted:
            raise KeyboardInterrupt
        self._is_interrupted = True
        self._cancel()

    def report(self, operation: replays.Operation, idle_seconds: float) -> None:
        """Show a replay's or snapshot's counts, and warn once if it stops making progress.

        Raises:
            StopRequested: The user has pressed Ctrl-C.
        """
        if self._is_interrupted:
            raise StopRequested
        summary = summarize_replay_or_snapshot(operation)
        finished_count = operation.sent - operation.waiting + operation.skipped
        self._update_bar(finished_count, operation.asked, summary)
        if not self._has_bar and operation.sent != self._last_sent_count:
            self._print(summary)
        self._last_sent_count = operation.sent

        is_stalled = idle_seconds > STALL_WARNING_SECONDS
        if is_stalled and not self._was_stalled:
            self._warn_about_stall(operation)
        self._was_stalled = is_stalled

    def _warn_about_stall(self, operation: replays.Operation) -> None:
        warning = f"No progress for {STALL_WARNING_SECONDS:.0f} seconds"
        if operation.waiting:
            warning += f", with {format_count_with_noun(operation.waiting, 'message')} pending"
        obstacle = self._find_obstacle(operation.id)
        self._print(f"{warning}. {obstacle or 'Check that a relay and a consumer are running.'}")
        if self._has_tasks and not obstacle:
            self._print("Tasks need a task process instead, and each may take its whole timeout.")
        self._print("Ctrl-C stops the operation, but does not recall messages that were sent.")

    def _print(self, line: str) -> None:
        if self._has_bar:
            printing.console.print(line, markup=False)
        else:
            click.echo(line, err=True)


def send_snapshot(queue: str, aggregates: tuple[str, ...]) -> None:
    """Have the aggregates' current state sent to a queue, and show the progress until it ends."""
    with open_operator_actions() as actions:
        operation_id = actions.snapshot(queue, aggregates)
        operations = replays.OperationStore(*actions.scope)
        with suppress(KeyboardInterrupt, StopRequested):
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
    with show_replay_or_snapshot_progress() as progress:
        operation = operations.find(operation_id)
        while operation.state == states.RUNNING:
            if operation.sent > sent_count:
                sent_count = operation.sent
                last_progress_at = monotonic()
            progress.report(operation, monotonic() - last_progress_at)
            sleep(RELAY_POLL_INTERVAL_SECONDS)
            operation = operations.find(operation_id)
