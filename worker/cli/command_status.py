"""Implements the CLI command `command`, which prints a command message's state and outcome."""

from typing import Any

from worker.cli import aggregate_report, printing
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import audit_message_content_access, invalid_input_as_usage_error
from worker.composition import compose
from worker.operations import command_status

_COMMAND_STATUS_DETAIL_FIELDS = (
    "id",
    "state",
    "at",
    "since",
    "attempt",
    "next_attempt",
    "cause_id",
    "schedule",
    "planned_at",
    "exchange",
    "routing_key",
    "outcome",
    "code",
    "reason",
    "blocked_by",
    "error",
    "due_at",
    "task",
    "command_type",
    "type",
    "aggregate_type",
    "aggregate_id",
    "aggregate-version",
)


def show_command_status(id_or_text: str, aggregate_type: str | None) -> None:
    """Print the status of the command with this id, or else list the commands that match it."""
    component = compose(load_settings_and_logging())
    with (
        open_read_only_database(component.settings) as (database, _),
        invalid_input_as_usage_error(),
    ):
        status = command_status.build_command_status_report(
            component, database, id_or_text, aggregate_type
        )
    if shown_items := command_status.audit_parameters(status):
        audit_message_content_access(**shown_items)
    if not printing.is_human_output():
        printing.print_item_as_fields_or_json(status, {})
    elif status["aggregates"] or status["commands"]:
        _print_search_results(status)
    else:
        printing.print_item_as_fields_or_json(status, _flatten_status_for_display(status))
        aggregate_report.print_dead_letters(status["dead_letters"])
        if not (
            status["at"] or status["running"] or status["is_incoming"] or status["dead_letters"]
        ):
            hint = command_status.explain_unknown_command_id(component.settings)
            printing.console.print(f"\n{hint}", highlight=False)


def _print_search_results(status: dict[str, Any]) -> None:
    """Print the aggregates that have the searched id, and then the other matches."""
    for index, report in enumerate(status["aggregates"]):
        if index:
            printing.console.print()
        aggregate_report.print_aggregate_state(report)
        aggregate_report.print_aggregate_work(report)
    matches = command_status.unreported_matches(status)
    heading = "Other commands" if status["aggregates"] else "Commands"
    entries = map(aggregate_report.command_entry, matches["commands"])
    aggregate_report.print_section(heading, entries)
    aggregate_report.print_dead_letters(matches["dead_letters"])


def _flatten_status_for_display(status: dict[str, Any]) -> dict[str, Any]:
    """Flatten a command's status and outcome into the fields that a terminal shows."""
    outcome = status["outcome"] or {"type": None, "headers": {}, "body": {}}
    waiting = status["waiting"] or {}
    values = {**outcome["body"], **outcome["headers"], **status, **waiting}
    values["outcome"] = outcome["type"]
    values["task"] = _describe_task_state(waiting) if waiting.get("is_task") else None
    if waiting:
        values["since"] = values.pop("at")
        values["reason"] = waiting["explanation"]
        values.pop("next_attempt" if waiting["is_running"] else "attempt")
    elif status["is_task"] and status["state"] == "applied":
        values["task"] = "succeeded"
    if values.get("command_type") == status["type"] and not waiting:
        del values["type"]
    if status["is_incoming"]:
        values |= {"state": "not taken yet", "reason": command_status.INCOMING_EXPLANATION}
    running = status["running"]
    if running and (running["is_running"] or not status["at"]):
        values |= {name: value for name, value in running.items() if value is not None}
        values["state"] = "running" if running["is_running"] else "interrupted"
        values["reason"] = running["explanation"]
    return {
        name: values[name] for name in _COMMAND_STATUS_DETAIL_FIELDS if values.get(name) is not None
    }


def _describe_task_state(task: dict[str, Any]) -> str:
    if task["is_running"]:
        return "running; its lease ends at the due time"
    if task["may_have_run"]:
        return "not running; an earlier attempt was made, so its work may have been done"
    return "not started"
