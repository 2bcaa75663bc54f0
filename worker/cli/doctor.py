"""`doctor`: runs the health checks, and prints their findings."""

import json
import sys
from collections.abc import Sequence
from typing import Any

import click
from rich.table import Column, Table
from rich.text import Text

from worker.amqp.bindings import Binding
from worker.amqp.declarations import (
    Declaration,
    binding_declarations,
    queue_and_exchange_declarations,
    render_rabbitmq_definitions_json,
    render_topology_operator_yaml,
    shard_bindings,
    shard_exchange,
    subscription_queue_declaration,
)
from worker.amqp.url import parse_first_amqp_url
from worker.cli import printing
from worker.cli.declare import load_bindings
from worker.cli.resources import load_settings_and_logging
from worker.cli.shared_options import is_json_requested
from worker.operations.doctor import examine
from worker.operations.doctor.examination import explain_settings_error
from worker.operations.doctor.findings import (
    FINDING_OK,
    FINDING_UNKNOWN,
    FINDING_WARNING,
    FINDING_WRONG,
    SETTINGS_CHECK_SUBJECT,
    CheckFinding,
)
from worker.operations.doctor.report import DoctorReport
from worker.runtime.exceptions import SettingsError
from worker.runtime.showing import format_with_secrets_masked, json_text
from worker.settings import Settings

_TEXT_STYLE_BY_FINDING_STATE = {
    FINDING_OK: "green",
    FINDING_WARNING: "yellow",
    FINDING_WRONG: "bold red",
    FINDING_UNKNOWN: "magenta",
}


def doctor(declarations_format: str | None, lists_all: bool) -> None:
    """Run the health checks and exit with their status, or print the required RabbitMQ topology."""
    missing_by_format: dict[str, str] = {}
    try:
        settings = load_settings_and_logging()
    except SettingsError as error:
        report = DoctorReport()
        report.add_findings(SETTINGS_CHECK_SUBJECT, [explain_settings_error(error)])
    else:
        if declarations_format:
            text_by_format = _render_whole_topology(settings)
            click.echo(text_by_format[declarations_format], nl=False)
            return
        report = examine(settings)
        if (report.missing_declarations or report.missing_bindings) and not settings.declare:
            missing_by_format = _render_broker_declarations(
                report.missing_declarations, report.missing_bindings, settings
            )
    if is_json_requested():
        _print_doctor_report_as_json(report, missing_by_format)
    else:
        _print_doctor_report_as_text(report, missing_by_format, lists_all=lists_all)
    sys.exit(report.exit_code)


def _render_whole_topology(settings: Settings) -> dict[str, str]:
    """Render all that the component declares in each supported format, keyed by its name.

    This includes the queue of subscriptions and its bindings, but not the foreign exchanges.
    """
    required = [each for each in queue_and_exchange_declarations(settings) if not each.is_foreign]
    if exchange := shard_exchange(settings):
        required.append(exchange)
    bindings = load_bindings(settings)
    if bindings:
        required.append(subscription_queue_declaration(settings.component_name))
    return _render_broker_declarations(required, bindings, settings)


def _render_broker_declarations(
    required: Sequence[Declaration], bindings: Sequence[Binding], settings: Settings
) -> dict[str, str]:
    """Render queue and exchange declarations in each supported format, keyed by its name."""
    vhost = parse_first_amqp_url(settings.amqp_url).vhost
    queue_bindings = binding_declarations(settings.component_name, bindings)
    names = {declaration.name for declaration in required}
    queue_bindings += [
        each for each in shard_bindings(settings) if names & {each.queue, each.exchange}
    ]
    return {
        "definitions": render_rabbitmq_definitions_json(required, vhost, queue_bindings),
        "topology-operator": render_topology_operator_yaml(required, vhost, queue_bindings),
    }


def _mask_secrets(finding: CheckFinding) -> CheckFinding:
    """Return a copy of a finding without passwords and control characters."""
    return finding._replace(
        sentence=format_with_secrets_masked(finding.sentence),
        remedy=format_with_secrets_masked(finding.remedy),
        page=format_with_secrets_masked(finding.page),
    )


def _print_doctor_report_as_json(report: DoctorReport, missing_by_format: dict[str, str]) -> None:
    """Print the report as one JSON object, whose keys are a public format.

    JSON keys:
        exit_code (integer): 1 if a finding is `wrong`, else 2 if one is `unknown`, else 0.
        findings (array of [finding]): All findings, also those that are `ok`.
        missing (object): What an administrator has to declare on the broker. It has no keys unless
            `DECLARE` is false and something is missing.
        missing.definitions (object): The missing objects, in RabbitMQ's format for definitions.
        missing.topology-operator (string): The same as YAML, for RabbitMQ's topology operator.
    """
    findings = [_mask_secrets(finding).to_dict() for finding in report.findings]
    missing: dict[str, Any] = dict(missing_by_format)
    if "definitions" in missing:
        missing["definitions"] = json.loads(missing["definitions"])  # the other format is YAML
    click.echo(json_text({"exit_code": report.exit_code, "findings": findings, "missing": missing}))


def _print_doctor_report_as_text(
    report: DoctorReport, missing_by_format: dict[str, str], *, lists_all: bool
) -> None:
    """Print the problems, and the areas without any. In a pipe, each problem is one line."""
    for finding in report.distinct_findings:
        if finding.state != FINDING_OK and printing.console.is_terminal:
            print_problem(finding)
        elif finding.state != FINDING_OK or lists_all:
            masked = _mask_secrets(finding)
            _print_line(finding.state, f"{finding.subject:10} {masked.sentence} {masked.remedy}")
    if report.passed_subjects and not lists_all:
        _print_line(FINDING_OK, ", ".join(report.passed_subjects))
    click.echo(report.summary)
    for format_name, text in missing_by_format.items():
        click.echo(f"\nMissing, as `doctor --{format_name}` would print it:\n\n{text}", nl=False)


def _print_line(state: str, text: str) -> None:
    label = Text(f"{state:8}", _TEXT_STYLE_BY_FINDING_STATE[state])
    printing.console.print(label, Text(text.rstrip()), soft_wrap=True)


def print_problem(finding: CheckFinding) -> None:
    """Print the headline, the facts and the remedy of a finding, each on lines of its own."""
    masked = _mask_secrets(finding)
    table = Table.grid(Column(width=9), Column(ratio=1, overflow="fold"))
    state = Text(finding.state, _TEXT_STYLE_BY_FINDING_STATE[finding.state])
    table.add_row(state, Text.assemble(f"{finding.subject}: ", (masked.headline, "bold")))
    if masked.facts:
        table.add_row("", Text(masked.facts))
    if finding.remedy:
        table.add_row("", Text(f"What to do: {masked.remedy}"))
    printing.console.print(table)
    printing.console.print()
