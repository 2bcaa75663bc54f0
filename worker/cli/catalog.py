"""`catalog`."""

from datetime import UTC, datetime
from pathlib import Path

import click

from persistence.config.project import program
from persistence.operations.commands import seen_senders
from worker.cli.common import show_list
from worker.cli.extras import extra
from worker.cli.resources import prepare, reading
from worker.composition import compose
from worker.contract.check import check, read_accepted, read_released, unreadable
from worker.runtime.showing import harmless, json_text

CONTRACTS = Path("contract")


def catalog(html: bool, release: str) -> None:
    document = extra("catalog", "worker.contract.document").document(compose(prepare()), release)
    if html:
        click.echo(extra("catalog", "worker.contract.page").page(document))
    else:
        click.echo(json_text(document, indent=2))


def catalog_check(files: tuple[Path, ...], live: bool) -> None:
    component = compose(prepare())
    released = read_released(files or sorted(CONTRACTS.glob("*.json")))
    if not released:
        click.echo(
            "There is no released contract to compare with. Record one:"
            f" {program()} catalog --release 1.0.0 > contract/1.0.0.json"
        )
    now = extra("catalog", "worker.contract.document").document(component, "this")
    accepted = read_accepted(CONTRACTS / "accepted.toml")
    report = check(now, released, accepted, datetime.now(UTC).date())
    broken = [*report.broken]
    if live:
        with reading(component.settings) as (database, _):
            counts = unreadable(component, database)
        broken += [f"error: {count} {what}" for what, count in counts.items()]
    for sentence in (*report.told, *broken):
        click.echo(harmless(sentence), err=sentence in broken)
    if broken:
        raise click.ClickException(f"{len(broken)} changes would break others: docs/changes.md.")
    if released:
        click.echo(f"The messages fit what was released: {', '.join(released)}.")


def catalog_senders() -> None:
    with reading() as scope:
        rows = seen_senders(*scope)
    items = [{"id": f"{row.type}/{row.version}/{row.sender}", **row._asdict()} for row in rows]
    columns = ("type", "version", "sender", "first_seen", "last_seen", "commands")
    show_list(items, columns, "No command has come yet.")
