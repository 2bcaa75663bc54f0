"""The `waiting` commands: list, reschedule and cancel the commands that are stored for later."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

import click

from persistence.aggregates.reference import AggregateReference
from persistence.waiting.reports.groups import WaitingCommandGroup
from persistence.waiting.reports.reader import WaitingCommands
from persistence.waiting.reports.states import WaitState
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.aggregate_report import print_line
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import (
    audit_message_content_access,
    invalid_input_as_usage_error,
    require_confirmation,
    selected_aggregates,
)
from worker.composition import compose
from worker.operations import tasks, waiting
from worker.operations.actions import OperatorActions
from worker.operations.command_json import waiting_json
from worker.operations.command_view import CommandView
from worker.operations.report_items import describe_waiting_command
from worker.operations.schedule_status import read_schedule_status
from worker.operations.unclear_ids import require_commands_of_one_kind
from worker.operations.waiting_changes import Change, describe_obstacles, paused_tasks_notice
from worker.runtime.showing import escape_line
from worker.runtime.units import format_count_with_noun, format_estimate
from worker.settings import Settings

_WAITING_COMMAND_LIST_COLUMNS = (
    "id",
    "due_at",
    "aggregate",
    "error",
    "type",
    "reason",
    "schedule",
    "next_attempt",
    "cause_id",
    "aggregate_id",
    "exchange",
    "routing_key",
)
_WAIT_CAUSE_LIST_COLUMNS = ("id", "commands", "type", "since", "reason", "follow_ups")
_SCHEDULE_LIST_COLUMNS = (
    "schedule",
    "planned_at",
    "state",
    "last_run",
    "last_state",
    "cron",
    "zone",
    "id",
)


def list_waiting_commands(
    limit: int, aggregate: str | None, aggregate_type: str | None, **filters: Any
) -> None:
    """Print the waiting commands that match the filters, in the order of their due times."""
    component = compose(load_settings_and_logging())
    aggregates = selected_aggregates(component, aggregate, aggregate_type)
    with _open_matching_commands(component.settings, aggregates, **filters) as selected:
        rows = selected.due_next(limit)
        empty_text = "" if rows else _explain_empty_list(selected)
    # Only an error text can quote a message, so the other commands need no audit entry.
    ids_with_error = [row.id for row in rows if row.error]
    if ids_with_error:
        audit_message_content_access(commands=ids_with_error)
    to_item = _waiting_command_for_terminal if printing.is_human_output() else waiting_json
    items = [to_item(describe_waiting_command(component, row)) for row in rows]
    printing.print_items_as_table_or_json(items, _WAITING_COMMAND_LIST_COLUMNS, empty_text)


@contextmanager
def _open_matching_commands(
    settings: Settings,
    aggregates: list[AggregateReference] | None,
    *,
    failed: bool,
    type: str | None,
    since: timedelta | None,
) -> Iterator[WaitingCommands]:
    """Yield the commands that match the filters, and then say if a list of them omits some."""
    with open_read_only_database(settings) as scope:
        selected = WaitingCommands(*scope, type, since, aggregates, failed)
        yield selected
        if selected.may_omit_planned():
            click.echo(waiting.OMITTED_PLANNED_NOTICE, err=True)


def _explain_empty_list(selected: WaitingCommands) -> str:
    similar_types = waiting.suggest_command_types(selected)
    if not similar_types:
        return "No waiting command has failed." if selected.only_failed else "No waiting commands."
    return escape_line(
        f"No waiting commands of this type. Did you mean {' or '.join(similar_types)}?"
    )


def _waiting_command_for_terminal(command: CommandView) -> dict[str, Any]:
    aggregate_id = command.aggregate_id
    # As text, because a table omits a column that has only zeros.
    id_text = None if aggregate_id is None else str(aggregate_id)
    due = command.summary if command.due_label == WaitState.BLOCKED else command.due_label
    # A UUID would leave no room for the error, so it is among the last columns.
    id_column = "aggregate_id" if isinstance(aggregate_id, UUID) else "aggregate"
    id_cells = {"aggregate": None, "aggregate_id": None, id_column: id_text}
    item = waiting_json(command) | id_cells
    if command.is_abandoned:  # Its due time is the end of the lease.
        return item | {"error": "; ".join(filter(None, ["process is gone", command.error]))}
    return item | {"due_at": due}


def list_waiting_causes(
    limit: int, aggregate: str | None, aggregate_type: str | None, **filters: Any
) -> None:
    """Print the waiting commands grouped by their reason for waiting, problems first."""
    settings = load_settings_and_logging()
    aggregates = None
    if aggregate is not None or aggregate_type is not None:
        aggregates = selected_aggregates(compose(settings), aggregate, aggregate_type)
    with _open_matching_commands(settings, aggregates, **filters) as selected:
        causes = selected.causes()[:limit]
        empty_text = "" if causes else _explain_empty_list(selected)
    if not printing.is_human_output():
        printing.print_items_as_table_or_json([cause._asdict() for cause in causes], (), empty_text)
        return
    items = [_group_for_terminal(cause) for cause in causes]
    printing.print_items_as_table_or_json(items, _WAIT_CAUSE_LIST_COLUMNS, empty_text)
    if any(cause.error for cause in causes):
        printing.console.print("\nErrors", style="bold")
    for cause in causes:
        if cause.error:
            print_line(f"{cause.id}  {cause.type or ''}", indent=2)
            print_line(cause.error, indent=4)


def _group_for_terminal(group: WaitingCommandGroup) -> dict[str, Any]:
    item = {**group._asdict(), "reason": waiting.explain_group_wait(group)}
    if group.is_estimate:
        item["commands"] = format_estimate(group.commands, is_estimate=True)
        item["follow_ups"] = group.follow_ups and format_estimate(
            group.follow_ups, is_estimate=True
        )
    return item


def list_schedules() -> None:
    """Print each schedule with its next and its last run.

    `state` is one of these:

    - `waiting`: The run is stored.
    - `not stored`: No consumer has stored it yet. If this lasts, no consumer with this schedule may
      be running.
    - `applied`: It was run early.
    - `failed`: It was cancelled, or it was run early and failed.

    After the last two, the following run is stored when the planned time has passed.

    JSON keys:
        id (string): The `command_id` of the next run.
        schedule (string): The name of the schedule.
        cron (string): Its cron expression.
        zone (string): The time zone of that expression.
        planned_at (time): The next planned time.
        state (string): The state of the run for that time.
        due_at (time or null): When that run is due, if it waits. An operator may have moved it.
        last_run (time or null): The planned time of the last run; null if the inbox has no run for
            the last 100 planned times.
        last_state (string or null): The state of the last run: `applied`, `failed`, `cancelled`,
            `waiting`, or `retrying` after a failed attempt.
        last_id (string or null): The `command_id` of the last run.
    """
    component = compose(load_settings_and_logging())
    with open_read_only_database(component.settings) as (database, component_name):
        schedules = read_schedule_status(database, component_name, component.definition.schedules)
    items = [
        {
            "id": schedule.command_id,
            "schedule": schedule.name,
            "cron": schedule.cron,
            "zone": str(schedule.zone),
            "planned_at": schedule.planned_at,
            "state": schedule.command_state or schedule.state.value,
            "due_at": schedule.due_at,
            "last_run": schedule.last_run and schedule.last_run.planned_at,
            "last_state": schedule.last_run and schedule.last_run.state,
            "last_id": schedule.last_run and schedule.last_run.command_id,
        }
        for schedule in sorted(schedules, key=lambda schedule: schedule.planned_at)
    ]
    printing.print_items_as_table_or_json(items, _SCHEDULE_LIST_COLUMNS, "No schedules.")


@dataclass(frozen=True, kw_only=True)
class _WaitingCommandSelection:
    """The waiting commands that the user has selected, either by ids or by filters."""

    ids: Sequence[UUID]
    select_all: bool
    include_planned: bool | None
    cause: str | None
    failed: bool
    type: str | None
    since: timedelta | None
    aggregate: str | None
    aggregate_type: str | None

    def __post_init__(self) -> None:
        if self.ids:
            is_valid = not self.select_all and all(value is None for value in self.filters.values())
        else:
            is_valid = self.select_all or bool(self.cause)
        if not is_valid:
            raise click.UsageError(
                "Select commands either by IDs, or with --group or --all."
                " --failed, --type, --since, --aggregate, --include-planned and --exclude-planned"
                " require --group or --all."
            )

    @property
    def filters(self) -> dict[str, Any]:
        """The filter options, under the names that the audit log records."""
        return {
            "cause": self.cause,
            "failed": self.failed or None,
            "include_planned": self.include_planned,
            "type": self.type,
            "since": self.since,
            "aggregate": self.aggregate,
            "aggregate_type": self.aggregate_type,
        }

    def find_ids(self, actions: OperatorActions) -> list[UUID]:
        """Return the ids of the selected waiting commands: those given, or those that match."""
        if self.ids:
            return list(dict.fromkeys(self.ids))
        aggregates = selected_aggregates(actions.component, self.aggregate, self.aggregate_type)
        matching = WaitingCommands(*actions.scope, self.type, self.since, aggregates, self.failed)
        if self.include_planned is False:
            matching = replace(matching, planned=False)
        with invalid_input_as_usage_error():
            require_commands_of_one_kind(matching, self.cause, "--aggregate-type")
        return matching.ids(self.cause)


def reschedule_commands(to: timedelta | datetime | None = None, **options: Any) -> None:
    """Make the selected waiting commands due at a time, after a delay, or else now."""
    selection = _WaitingCommandSelection(**options)
    with open_operator_actions() as actions:
        if to is not None:
            actions.resolve_due_time(to)  # Refuse it before the question.
        ids = selection.find_ids(actions)
        _check_planned_commands(actions, selection, ids)
        if len(ids) > 1:
            commands = format_count_with_noun(len(ids), "command")
            require_confirmation(f"Send {commands} now?" if to is None else f"Move {commands}?")
        change = actions.reschedule(ids, to, **selection.filters)
        _report_obstacles(selection, change)
        if paused_count := actions.waiting.count_paused_tasks(change.changed_ids):
            click.echo(paused_tasks_notice(paused_count))
        verb = "Due now:" if to is None else "Moved"
        click.echo(f"{verb} {format_count_with_noun(len(change.changed_ids), 'command')}.")
        _require_named_commands_changed(actions, selection, change.unchanged_ids)


def _check_planned_commands(
    actions: OperatorActions, selection: _WaitingCommandSelection, ids: Sequence[UUID]
) -> None:
    """Refuse planned commands that only `--all` has selected. Count those among ids or a group."""
    if len(selection.ids) == 1 or selection.include_planned is not None:
        return
    count = actions.waiting.count_in_state(ids, WaitState.PLANNED)
    if not count:
        return
    notice = waiting.planned_commands_notice(count)
    if not (selection.ids or selection.cause):
        raise click.UsageError(
            f"{notice} Nothing was changed. Give --include-planned or --exclude-planned."
        )
    click.echo(notice)


def _report_obstacles(selection: _WaitingCommandSelection, change: Change) -> None:
    if not selection.ids:  # Commands that were named get an error each.
        for sentence in describe_obstacles(change.obstacles):
            click.echo(sentence)


def cancel_commands(**options: Any) -> None:
    """Cancel the selected waiting commands, after asking for confirmation."""
    selection = _WaitingCommandSelection(**options)
    with open_operator_actions() as actions:
        ids = selection.find_ids(actions)
        _check_planned_commands(actions, selection, ids)
        announced_count = len(actions.waiting.tasks_that_may_have_run(ids))
        if announced_count:
            click.echo(tasks.cancelled_tasks_notice(announced_count))
        last_letter_id = actions.letters.last_id()
        if ids:  # ask even for one command, because a cancelled command does not wait again
            require_confirmation(f"Cancel {format_count_with_noun(len(ids), 'command')}?")
        with printing.console.status("Cancelling"):
            change = actions.cancel(ids, **selection.filters)
        _report_obstacles(selection, change)
        # A process may have claimed further tasks while the user read the question.
        final_count = tasks.count_cancelled_tasks_that_may_have_run(
            actions.letters, set(ids), last_letter_id
        )
        if final_count > announced_count:
            click.echo(tasks.cancelled_tasks_notice(final_count))
        click.echo(f"Cancelled {format_count_with_noun(len(change.changed_ids), 'command')}.")
        _require_named_commands_changed(actions, selection, change.unchanged_ids)


def _require_named_commands_changed(
    actions: OperatorActions, selection: _WaitingCommandSelection, unchanged_ids: Sequence[UUID]
) -> None:
    """Raise a CLI error that explains each command that was named by its id, but not changed."""
    if not selection.ids:
        # Filters also match commands that have just ended, or that wait behind another command.
        return
    problems = []
    for command_id in unchanged_ids:
        reason = waiting.explain_failed_cancel_or_reschedule(actions.waiting.find(command_id))
        problems.append(f"{command_id} {reason}.")
    if problems:
        raise click.ClickException(" ".join(problems))
