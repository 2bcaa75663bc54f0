"""Implements the CLI command `command`, which prints a command message's state and outcome."""

from uuid import UUID

import click

from persistence.config.masking import mask_secrets
from worker.cli import aggregate_report, printing
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import audit_message_content_access, invalid_input_as_usage_error
from worker.composition import compose
from worker.operations import command_status
from worker.operations.report_items import MAX_ITEMS_PER_REPORT_LIST


def show_command_status(
    id_or_text: str, aggregate_type: str | None, near: UUID | None, correlated: bool
) -> None:
    """Print the status of the command with this id, or else list the commands that match it."""
    if correlated and (aggregate_type or near):
        raise click.UsageError("Give --correlated without --aggregate-type and --near.")
    component = compose(load_settings_and_logging())
    with (
        open_read_only_database(component.settings) as (database, _),
        invalid_input_as_usage_error(),
    ):
        if correlated:
            report = command_status.build_correlation_report(component, database, id_or_text)
        else:
            report = command_status.build_command_status_report(
                component, database, id_or_text, aggregate_type, near
            )
    if shown_items := report.audit_parameters:
        audit_message_content_access(**shown_items)
    if correlated and len(report.commands) >= MAX_ITEMS_PER_REPORT_LIST:
        click.echo(
            f"Only the newest {MAX_ITEMS_PER_REPORT_LIST} that have ended are listed.", err=True
        )
    if not printing.is_human_output():
        printing.print_item_as_fields_or_json(report.to_json(), {})
    elif report.has_search_results:
        _print_search_results(report)
    else:
        _print_command(report)
        if not report.is_command_known and not correlated:
            hint = command_status.explain_unknown_command_id(component.settings)
            hint += " To search all stored commands for a correlation id, add --correlated."
            printing.console.print(f"\n{hint}", highlight=False)


def _print_search_results(report: command_status.CommandReport) -> None:
    """Print the aggregates that have the searched id, and then the other matches."""
    for index, aggregate in enumerate(report.aggregates):
        if index:
            printing.console.print()
        aggregate_report.print_aggregate_report(aggregate)
    heading = "Other commands" if report.aggregates else "Commands"
    aggregate_report.print_commands(heading, report.other_commands, within=None)
    aggregate_report.print_dead_letters(report.other_letters)


def _print_command(report: command_status.CommandReport) -> None:
    command = report.current
    fields = {"id": str(command.id), "state": command.state}
    if reason := command.reason or command.summary:
        fields["reason"] = mask_secrets(reason)
    fields |= {note.label: mask_secrets(note.text) for note in command.facts()}
    printing.print_item_as_fields_or_json(None, fields)
    aggregate_report.print_dead_letters(report.dead_letters)
    heading = "Commands that have this id as their correlation id"
    aggregate_report.print_commands(heading, report.correlated, within=None)
