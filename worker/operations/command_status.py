"""Report the state of a command, or the results of a search if no command has the id."""

from typing import Any

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from persistence.inbox.reader import (
    MAX_SEARCHED_ROWS,
    CommandReader,
    CommandStatus,
)
from persistence.inbox.results import FAILED
from persistence.outbox.reader import find_unsent_events
from persistence.waiting.agendas import MAX_EXAMINED_PLANNED
from persistence.waiting.reader import WaitingCommands
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.wire import CAUSATION_HEADER
from worker.component import Component
from worker.operations import aggregate_lookup
from worker.operations.aggregate_report import build_aggregate_report, is_known_aggregate
from worker.operations.command_search import parse_uuid, search_commands, select_recent_dead_letters
from worker.operations.events import describe_message
from worker.operations.incoming import is_incoming
from worker.operations.report_items import (
    MAX_ITEMS_PER_REPORT_LIST,
    describe_command_status,
    status_of_waiting_command,
    summarize_dead_letter,
)
from worker.operations.running_commands import RunningCommands
from worker.settings import Settings

INCOMING_EXPLANATION = "It was sent in a transaction, and no consumer has taken it yet."


def build_command_status_report(
    component: Component,
    read_database: Database,
    id_or_text: str,
    aggregate_type: str | None = None,
) -> dict[str, Any]:
    """Report the `state` of the command with this id, with its outcome, events and dead letters.

    If there is no such command, the argument is taken for an aggregate id, a correlation id or any
    text. The report's `commands` and `dead_letters` then list the matches, and `aggregates` has a
    report on each aggregate with this id. With `aggregate_type`, the argument is only taken for the
    id of an aggregate of this kind.

    Raises:
        InvalidInput: There is no such `aggregate_type`, or the argument is no id of that kind.
    """
    if aggregate_type is None:
        report = look_up_command(component, read_database, id_or_text)
    else:
        report = _empty_report(component, id_or_text)
    if report["at"] or report["running"] or report["is_incoming"] or report["dead_letters"]:
        return report

    commands, letters = search_commands(component, read_database, id_or_text, aggregate_type)
    return report | {
        "commands": [describe_command_status(component, command) for command in commands],
        "dead_letters": [summarize_dead_letter(letter) for letter in letters],
        "aggregates": _report_aggregates(component, read_database, id_or_text, aggregate_type),
    }


def look_up_command(component: Component, database: Database, id_text: str) -> dict[str, Any]:
    """Report the command with this id, without searching the content of any message."""
    report = _empty_report(component, id_text)
    command_id = parse_uuid(id_text)
    if command_id is None:
        return report

    component_name = component.settings.component_name
    commands = CommandReader(database, component_name)
    letters = DeadLetterReader(database, component_name).newest(
        DeadLetterSelection(command=command_id), MAX_ITEMS_PER_REPORT_LIST
    )
    report["dead_letters"] = [summarize_dead_letter(letter) for letter in letters]
    command = commands.find(command_id)
    if command:
        cause = {CAUSATION_HEADER: str(command_id)}
        events = find_unsent_events(database, component_name, cause, MAX_ITEMS_PER_REPORT_LIST)
        report["unsent_events"] = [describe_message(event) for event in events]
        if waiting := WaitingCommands(database, component_name).find(command_id):
            command = status_of_waiting_command(component, waiting)
    elif letters and letters[0].kind == SENDER_NOT_ALLOWED_ERROR_CODE:
        # The inbox does not record a command that its sender was not allowed to send.
        command = CommandStatus(command_id, FAILED, letters[0].died_at, attempt=1)

    # The last report of a process that has exited still names the command after it has ended.
    if command is None or command.waiting:
        report["running"] = RunningCommands(database, component_name).find(command_id)
    if command:
        report |= describe_command_status(component, command)
    else:
        report["is_incoming"] = is_incoming(component, database, command_id)
    return report


def explain_unknown_command_id(settings: Settings) -> str:
    """Return the explanation that is shown when a search has found nothing."""
    explanation = (
        "No command with this id is waiting, or has ended in the last"
        f" {settings.inbox_retention_days} days. No aggregate has this id, and the latest"
        f" {MAX_SEARCHED_ROWS:,} outcomes and dead letters do not contain it, nor do the next"
        f" {MAX_EXAMINED_PLANNED:,} planned commands of each type. The command may still"
        " be in the queue, ready or unacknowledged, or among many incoming commands, or it was"
        " never published."
    )
    if settings.shard_keys:
        explanation += " Or it belongs to another shard: each one knows only its own commands."
    return explanation


def unreported_matches(report: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """Return the `commands` and `dead_letters` of a search that its aggregates do not list."""
    listed_ids = {
        item["id"]
        for aggregate in report["aggregates"]
        for section in ("waiting", "tasks", "commands", "letters")
        for item in aggregate[section]
    }
    return {
        section: [item for item in report[section] if item["id"] not in listed_ids]
        for section in ("commands", "dead_letters")
    }


def audit_parameters(report: dict[str, Any]) -> dict[str, Any]:
    """Return the ids of the commands and aggregates whose content a report shows."""
    parameters: dict[str, Any] = {}
    if command_ids := [item["id"] for item in (report, *report["commands"]) if item["at"]]:
        parameters["commands"] = command_ids
    aggregates = report["aggregates"]
    if aggregates:
        parameters["aggregate"] = str(aggregates[0]["id"])
    if len(aggregates) == 1:
        parameters["aggregate_type"] = aggregates[0]["type"]
    return parameters


def _empty_report(component: Component, text: str) -> dict[str, Any]:
    unknown_command = CommandStatus(_searched_id(component, text))
    return {
        **describe_command_status(component, unknown_command),
        "running": None,
        "is_incoming": False,
        "unsent_events": [],
        "dead_letters": [],
        "commands": [],
        "aggregates": [],
    }


def _report_aggregates(
    component: Component, database: Database, text: str, aggregate_type: str | None
) -> list[dict[str, Any]]:
    """Return a report on each known aggregate that has this id."""
    reader = DeadLetterReader(database, component.settings.component_name)
    recent_letters = select_recent_dead_letters(reader)
    reports = [
        build_aggregate_report(component, database, aggregate, recent_letters)
        for aggregate in aggregate_lookup.possible_aggregates(component, text, aggregate_type)
    ]
    return [report for report in reports if is_known_aggregate(report)]


def _searched_id(component: Component, text: str) -> str:
    """Return a UUID in its usual form, unless it may be a text id, which is compared exactly."""
    uuid = parse_uuid(text)
    aggregates = aggregate_lookup.possible_aggregates(component, text)
    return str(uuid) if uuid and aggregate_lookup.has_only_uuids(aggregates) else text
