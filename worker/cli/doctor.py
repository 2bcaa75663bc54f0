"""`doctor`."""

import json
import sys
from collections.abc import Sequence

import click
from rich.table import Column, Table
from rich.text import Text

from worker.amqp.declarations import Declaration, declarations, definitions, topology_operator
from worker.amqp.url import first_node
from worker.cli import common
from worker.cli.resources import prepare
from worker.cli.shared_options import option
from worker.doctor import examine, unreadable
from worker.doctor.report import OK, SETTINGS, UNKNOWN, WARNING, WRONG, Finding, Report
from worker.runtime.exceptions import SettingsError
from worker.runtime.showing import json_text, shown
from worker.settings import Settings

_STYLES = {OK: "green", WARNING: "yellow", WRONG: "bold red", UNKNOWN: "magenta"}


def doctor(form: str | None) -> None:
    report, written = Report(), dict[str, str]()
    try:
        settings = prepare()
    except SettingsError as error:
        report.take(SETTINGS, [unreadable(error)])
    else:
        if form:
            click.echo(_written(declarations(settings), settings)[form], nl=False)
            return
        report = examine(settings)
        if report.missing and not settings.declare:
            written = _written(report.missing, settings)
    if option("as_json"):
        findings = [{name: shown(v) for name, v in f.told().items()} for f in report.findings]
        missing = {f: json.loads(t) if f == "definitions" else t for f, t in written.items()}
        item = {"exit_code": report.exit_code, "findings": findings, "missing": missing}
        click.echo(json_text(item))
    else:
        _show(report.findings)
        click.echo(report.summary)
        for name, text in written.items():
            click.echo(f"\nMissing, as `doctor --{name}` would print it:\n\n{text}", nl=False)
    sys.exit(report.exit_code)


def _written(wanted: Sequence[Declaration], settings: Settings) -> dict[str, str]:
    vhost = first_node(settings.amqp_url).vhost
    forms = {"definitions": definitions, "topology-operator": topology_operator}
    return {name: form(wanted, vhost) for name, form in forms.items()}


def _show(findings: Sequence[Finding]) -> None:
    """Print a line for each; to people, in a table, one for all that is well."""
    console = common.console
    table = Table.grid("", "", Column(ratio=1), padding=(0, 2, 0, 0))
    for finding in findings:
        sentence, way_out = shown(finding.sentence), shown(finding.way_out)
        if not console.is_terminal:
            click.echo(f"{finding.state:8} {finding.subject:10} {sentence} {way_out}".rstrip())
        elif finding.state != OK:
            text = Text.assemble(sentence, " ", (way_out, "dim"))
            table.add_row(Text(finding.state, _STYLES[finding.state]), finding.subject, text)
    if console.is_terminal:
        well = [finding.subject for finding in findings if finding.state == OK]
        console.print(table)
        console.print(f"{len(well)} ok: {', '.join(dict.fromkeys(well))}", style=_STYLES[OK])
