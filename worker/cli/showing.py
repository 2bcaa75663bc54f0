"""What is known of aggregates, commands and people: shown, moved to another time, forgotten."""

import json
import sys
from collections.abc import Sequence
from dataclasses import asdict, fields
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

import click
from rich.table import Column, Table
from rich.text import Text

from domain.exceptions import NotFound
from persistence.config.project import program
from persistence.operations.audit import AuditEntries, Traces
from persistence.operations.commands import Waiting
from persistence.operations.processes import processes as known_processes
from persistence.schema.migrating import check_schema
from worker.amqp.channels import tail
from worker.amqp.declarations import Declaration, declarations, definitions, topology_operator
from worker.amqp.url import first_node
from worker.amqp.wire import Message
from worker.cli import common
from worker.cli.common import acting, is_for_people, option, prepare, reading, show_list
from worker.composition import compose
from worker.doctor import examine, unreadable
from worker.doctor.report import OK, SETTINGS, UNKNOWN, WARNING, WRONG, Finding, Report
from worker.operations import history, sending
from worker.runtime.exceptions import SettingsError
from worker.runtime.showing import counted, harmless, json_text, length, shown, time_before
from worker.runtime.stop import StopFlag
from worker.settings import Settings

OF_COMMANDS = "id", "state", "at", "attempt"
FACTS = (
    *(*OF_COMMANDS, "outcome", "code", "reason", "error", "due_at", "command_type", "type"),
    *("aggregate-type", "aggregate_id", "aggregate-version"),
)
OF_WAITING = "id", "due_at", "error", "reason", "type", "attempt"
OF_CAUSES = "id", "commands", "since", "reason", "error", "type"
OF_PROCESSES = "name", "doing", "for", "held", "pid", "host", "began_at", "release"
SHORTEST = 3  # characters of what is to be forgotten: fewer stand in everybody's data
_ENDS = {  # of the rows of a table where somebody is forgotten
    "retries": "waiting commands are cancelled",
    "outbox": "messages are sent first",
    "dead_letters": "thrown away",
    "inbox": "the outcomes are erased; the commands stay known",
    "senders": "deleted",
    "dead_letter_groups": "the text is erased",
    "operations": "the text is erased",
    "audit": "the text is erased",
    "removed": "only an id: it stays",
}
_STYLES = {OK: "green", WARNING: "yellow", WRONG: "bold red", UNKNOWN: "magenta"}


def show(type: tuple[str, ...], aggregate_id: UUID) -> None:
    component = compose(prepare())
    kinds = {aggregate.name: aggregate for aggregate in component.aggregates}
    name = " ".join(type) if type else next(iter(kinds)) if len(kinds) == 1 else ""
    if name not in kinds:
        what = f"There is no type {name!r}, but" if type else "Give its type:"
        raise click.UsageError(f"{what} {', '.join(sorted(kinds))}.")
    with component.read_database() as database:
        check_schema(database)
        try:
            view = component.queries(name, database).get(aggregate_id)
        except NotFound as error:
            raise click.ClickException(str(error)) from error
    common.record_look(aggregate=aggregate_id)
    values = {f.name: getattr(view, f.name) for f in fields(view) if f.name != "id"}
    content = {kinds[name].keys[0]: view.id, **values}
    common.show_one(content, content)


def command(sought: str) -> None:
    component = compose(prepare())
    with reading(component.settings) as (database, _):
        known = history.what_became(component, database, sought)
    if shown_ids := [one["id"] for one in (known, *known["commands"]) if one["at"]]:
        common.record_look(commands=shown_ids)
    outcome = known["outcome"] or {"type": None, "headers": {}, "body": {}}
    parts = {**outcome["body"], **outcome["headers"], **known, **(known["waiting"] or {})}
    parts["outcome"] = outcome["type"]
    names = ("id",) if known["commands"] else FACTS  # then it is no command, and has no state
    common.show_one(known, {name: parts[name] for name in names if parts.get(name) is not None})
    if not is_for_people():
        return
    for title, columns in (("dead_letters", sending.OF_LETTERS), ("commands", OF_COMMANDS)):
        if known[title]:
            common.console.print(f"\n{title.replace('_', ' ').capitalize()}", style="bold")
            show_list(known[title], columns, "")
    if known["dead_letters"]:
        common.console.print(f"Details: {program()} dead show ID", style="dim")
    if not (known["at"] or known["commands"] or known["dead_letters"]):
        common.console.print(f"\n{history.why_unknown(component.settings)}", highlight=False)


def watch(types: tuple[str, ...], aggregate: UUID | None, correlation: str | None) -> None:
    settings, stop = prepare(), StopFlag(drain_timeout=0)

    def hear(event: Message) -> None:
        if sending.is_of_interest(event, types, aggregate, correlation):
            show_event(event)

    with settings.open_broker("watch") as broker:
        tail(broker, settings.event_exchange, hear)
        common.record_look(types=types, aggregate=aggregate)
        stop.install()  # nobody looks at it before, however long the broker takes
        click.echo(f"Watching {settings.event_exchange}; Ctrl-C ends it.", err=True)
        while not stop:
            broker.step(0.5)


def show_event(event: Message) -> None:
    """Print an event or an outcome in a line: for people on a terminal, else as JSON."""
    if not is_for_people():
        click.echo(json_text(sending.content_of(event)))
        return
    version = event.headers.get("aggregate-version")
    place = f" v{version} " if version else " "
    body = event.body.decode(errors="backslashreplace")
    parts = (event.type or "-", "bold"), (place, "dim"), (body, "")
    line = Text.assemble(*((harmless(text), style) for text, style in parts))
    common.console.print(line, soft_wrap=True)


def processes() -> None:
    with reading() as scope:
        items = [*map(history.describe_process, known_processes(*scope))]
    if is_for_people():
        items = [{**one, "for": one["seconds"] and length(one["seconds"])} for one in items]
    show_list(items, OF_PROCESSES, "No process has run in the last hour.")


def handover(since: timedelta | datetime | None) -> None:
    with reading() as (database, name):
        since = time_before(database.now(), since or history.SHIFT)
        incidents = history.handover(database, name, since)
    if not is_for_people():
        show_list([{"id": id, **one._asdict()} for id, one in enumerate(incidents, 1)], (), "")
        return
    table = Table.grid("", "", Column(ratio=1), padding=(0, 2, 0, 0))
    for at, kind, what, _, reason in incidents:
        table.add_row(common.in_words(at), kind, Text(shown(f"{what}: {reason}".rstrip(": "))))
    common.console.print(f"Since {since:%Y-%m-%d %H:%M} UTC:", table if incidents else "nothing.")
    common.console.print(f"What is open now: {program()} doctor", style="dim")


def audit_list(limit: int, before: int | None, since: Any, **filters: Any) -> None:
    with reading() as (database, name):
        since = since and time_before(database.now(), since)
        entries = AuditEntries(database, name, since=since, **filters).newest(limit, before)
    columns = "id", "at", "actor", "os_user", "action", "parameters"
    show_list(list(map(asdict, entries)), columns, "Nothing.")


def audit_export() -> None:
    with reading() as scope:
        for entry in AuditEntries(*scope).all():
            click.echo(json_text(asdict(entry)))


def waiting_list(type: str | None, since: timedelta | None, limit: int) -> None:
    component = compose(prepare())
    with reading(component.settings) as scope:
        rows = Waiting(*scope, type, since).soonest(limit)
    if failed := [row.id for row in rows if row.error]:  # of others, no sender's words are shown
        common.record_look(commands=failed)
    items = [sending.described(component, row) for row in rows]
    if is_for_people():
        items = [{**item, "due_at": item["due_at"] or "its turn"} for item in items]
    show_list(items, OF_WAITING, "No waiting commands.")


def waiting_groups(type: str | None, since: timedelta | None, limit: int) -> None:
    with reading() as scope:
        items = [cause._asdict() for cause in Waiting(*scope, type, since).causes()[:limit]]
    show_list(items, OF_CAUSES, "No waiting commands.")


def _act(
    question: str,
    done: str,
    *,
    is_end: bool = False,
    ids: Sequence[UUID],
    everything: bool,
    to: timedelta | datetime | None = None,
    **filters: Any,
) -> None:
    """Do it to the commands that are meant, once somebody stands by it; say which did not wait."""
    everything = everything or bool(filters["cause"])
    if bool(ids) == everything or (ids and any(filters.values())):
        raise click.UsageError("Give ID…, --group or --all; --type and --since go with the latter.")
    with acting() as actions:
        fitting = Waiting(*actions.scope, filters["type"], filters["since"])
        ids = list(dict.fromkeys(ids)) or fitting.ids(filters["cause"])
        if len(ids) > 1 or (ids and is_end):  # a cancelled one does not wait again
            common.require_yes(question.format(counted(len(ids), "command")))
        if is_end:
            with common.console.status("Cancelling"):
                others = actions.cancel(ids, **filters)
        else:
            others = actions.hurry(ids, to, **filters)
        # Of all, some have ended meanwhile, or wait for their turn.
        left = {} if everything else {one: actions.waiting.find(one) for one in others}
    click.echo(done.format(counted(len(ids) - len(others), "command")))
    if left:
        why = (f"{id} {sending.why_left(row)}." for id, row in left.items())
        raise click.ClickException(" ".join(why))


waiting_now = partial(_act, "Send {} now?", "Due now: {}.")
waiting_move = partial(_act, "Move {}?", "Moved {}.")
waiting_cancel = partial(_act, "Cancel {}?", "Cancelled {}.", is_end=True)


def forget(text: str, dry_run: bool, wait: float) -> None:
    if len(text.strip()) < SHORTEST:
        raise click.UsageError(f"Give at least {SHORTEST} characters.")
    with acting(is_audited=not dry_run) as actions:
        traces = Traces(*actions.scope, actions.reader, text.strip())
        with common.console.status("Searching"):  # for minutes, where there are millions of rows
            rows, of_aggregates = traces.count(), traces.count_of_aggregates()
        if not option("as_json"):
            for table, count in (rows | of_aggregates).items():
                end = _ENDS.get(table, "a table of an aggregate: not changed")
                click.echo(f"{table}: {count} ({end})")
            if not rows:
                click.echo("Nothing to forget.")
        unsent = None
        if rows and not dry_run:
            common.require_yes("Forget all of this?")
            with common.console.status("Forgetting"):
                unsent = actions.forget(traces, rows, seconds=wait)
    if option("as_json"):
        counts = {"rows": rows, "aggregates": of_aggregates}
        click.echo(json_text({**counts, "forgotten": unsent == 0, "unsent": unsent}, indent=2))
    elif unsent == 0:
        click.echo("Forgotten.")
    if unsent:
        raise click.ClickException(
            f"Messages that the relay has yet to send: {unsent}. Nothing else was erased; run this"
            " again once they are sent."
        )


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
