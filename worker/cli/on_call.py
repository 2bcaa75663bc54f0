"""`processes`, `handover` and `audit`: what the processes and the operators have done."""

from collections.abc import Sequence
from dataclasses import asdict

import click
from rich.table import Column, Table
from rich.text import Text

from persistence.operations.audit import AuditLogReader
from persistence.processes.reports import list_processes
from persistence.processes.states import ProcessState
from worker.cli import printing
from worker.cli.doctor import print_problem
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.composition import import_definition
from worker.definition.schedule import Schedule
from worker.operations import handover, processes
from worker.operations.doctor import examine
from worker.operations.doctor.findings import FINDING_OK
from worker.runtime.showing import format_with_secrets_masked, json_text
from worker.runtime.units import PastTime, format_duration, resolve_past_time

_PROCESS_COLUMNS = ("name", "activity", "for", "held", "busy", "pid", "host", "began_at", "release")
_ENDED_STATES = (ProcessState.STOPPED, ProcessState.GONE)

_AUDIT_LIST_COLUMNS = ("id", "at", "actor", "os_user", "action", "parameters")


def show_processes() -> None:
    """Print the consumers, relays and task processes of the last hour, with their activity.

    A table lists the running ones first. Its column `release` is the project's release, unlike that
    key of the JSON.
    """
    with open_read_only_database() as (database, component_name):
        rows = list_processes(database, component_name)
        items = [processes.describe_process(row) for row in rows]
    if printing.is_human_output():
        items.sort(key=lambda item: item["state"] in _ENDED_STATES)
        for item in items:
            seconds = item["seconds"]
            item["for"] = format_duration(seconds) if seconds else seconds
            if seconds and item["state"] in _ENDED_STATES:
                item["for"] += " ago"
            item["release"] = item["release_label"]
            item["busy"] = f"{item['busy']:.0%}"
            if not item["is_reporting"]:
                item["held"] = item["busy"] = None  # The last report is out of date.
    printing.print_items_as_table_or_json(
        items, _PROCESS_COLUMNS, "No process has run in the last hour."
    )


def show_handover(since: PastTime | None) -> None:
    """Print the incidents and operator actions since a time, by default of the last shift.

    On a terminal, the problems that `doctor` finds now come first. The JSON has only the incidents,
    and after them the next run of each schedule.

    JSON keys:
        id (integer): The position in this output, from 1.
    """
    with open_read_only_database() as (database, component_name):
        period = handover.DEFAULT_HANDOVER_REPORT_PERIOD if since is None else since
        start = resolve_past_time(database.now(), period)
        incidents = handover.list_incidents(database, component_name, start)
        next_runs = handover.list_next_runs(database, component_name, _import_schedules())
    if not printing.is_human_output():
        entries = enumerate(incidents + next_runs, 1)
        items = [{"id": number, **entry._asdict()} for number, entry in entries]
        printing.print_items_as_table_or_json(items, columns=(), empty_text="")
        return
    _print_current_problems()
    table = Table.grid("", "", Column(ratio=1), padding=(0, 2, 0, 0))
    for time, kind, subject, _, reason in incidents:
        description = f"{subject.rstrip('.')}. Reason: {reason}" if reason else subject
        cell = Text(format_with_secrets_masked(description), overflow="fold")
        table.add_row(printing.format_table_cell(time), kind, cell)
    printing.console.print(
        f"Since {start:%Y-%m-%d %H:%M} UTC:", table if incidents else "no incidents."
    )
    for run in next_runs:
        printing.console.print(Text(format_with_secrets_masked(run.what)))


def _print_current_problems() -> None:
    """Run the checks of `doctor`, and print each finding that is not `ok`."""
    report = examine(load_settings_and_logging())
    problems = [each for each in report.distinct_findings if each.state != FINDING_OK]
    printing.console.print("Current problems:" if problems else "No current problems.\n")
    for problem in problems:
        print_problem(problem)


def _import_schedules() -> Sequence[Schedule]:
    """Return the project's schedules. The rest of the handover needs only the database."""
    try:
        return import_definition().schedules
    except Exception as error:  # A project's module can raise anything.
        reason = format_with_secrets_masked(error)
        click.echo(f"Schedules are not listed: cannot import the project: {reason}", err=True)
        return ()


def list_audit_entries(
    by: str | None,
    action: str | None,
    since: PastTime | None,
    before: int | None,
    limit: int,
) -> None:
    """Print one page of the audit entries that match the filters, newest first."""
    with open_read_only_database() as (database, component_name):
        start = None if since is None else resolve_past_time(database.now(), since)
        audit_log = AuditLogReader(database, component_name, by=by, action=action, since=start)
        entries = audit_log.newest(limit, before)
    items = [asdict(entry) for entry in entries]
    printing.print_items_as_table_or_json(items, _AUDIT_LIST_COLUMNS, "No audit entries.")


def export_audit_entries() -> None:
    """Print all audit entries as JSON lines, oldest first."""
    with open_read_only_database() as (database, component_name):
        for entry in AuditLogReader(database, component_name).all():
            click.echo(json_text(asdict(entry)))
