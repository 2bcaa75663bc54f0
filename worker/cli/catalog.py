"""The `catalog` commands: describe the messages, check their compatibility, list their senders."""

from datetime import UTC, datetime
from pathlib import Path

import click

from persistence.config.project import program
from persistence.operations.senders import seen_senders
from worker.cli import common
from worker.cli.extras import require_extra
from worker.cli.resources import open_read_only_database, prepare
from worker.composition import compose
from worker.contract.accepted import read_accepted
from worker.contract.check import check, read_released
from worker.contract.stored_commands import unreadable
from worker.runtime.showing import harmless, json_text
from worker.runtime.units import counted

CONTRACT_FOLDER = Path("contract")

_SENDER_COLUMNS = ("type", "version", "sender", "first_seen", "last_seen", "commands")


def print_catalog(html: bool, release: str) -> None:
    """Print the AsyncAPI document of the component's messages, as JSON or as an HTML page."""
    with require_extra("catalog"):
        from worker.contract.document import document  # noqa: PLC0415

    catalog = document(compose(prepare()), release)
    if not html:
        click.echo(json_text(catalog, indent=2))
        return
    with require_extra("catalog"):
        from worker.contract.page import page  # noqa: PLC0415

    click.echo(page(catalog))


def check_released_contracts(files: tuple[Path, ...], live: bool) -> None:
    """Compare the current messages with released contracts, and fail on breaking changes."""
    component = compose(prepare())
    released = read_released(files or sorted(CONTRACT_FOLDER.glob("*.json")))
    if not released:
        click.echo(
            "There is no released contract to compare with. To record one, run:"
            f" {program()} catalog --release 1.0.0 > contract/1.0.0.json"
        )
    with require_extra("catalog"):
        from worker.contract.document import document  # noqa: PLC0415

    current = document(component, "this")
    accepted = read_accepted(CONTRACT_FOLDER / "accepted.toml")
    report = check(current, released, accepted, datetime.now(UTC).date())
    breaking_changes = list(report.broken)
    if live:
        with open_read_only_database(component.settings) as (database, _):
            undecodable_counts = unreadable(component, database)
        for description, count in undecodable_counts.items():
            breaking_changes.append(f"error: {count} {description}")

    for line in (*report.told, *breaking_changes):
        click.echo(harmless(line), err=line in breaking_changes)
    if breaking_changes:
        raise click.ClickException(
            f"Found {counted(len(breaking_changes), 'breaking change')}. See docs/changes.md."
        )
    if released:
        click.echo(f"The messages are compatible with: {', '.join(released)}.")


def list_senders() -> None:
    """Print the senders that were seen for each command type and schema version."""
    with open_read_only_database() as (database, component_name):
        rows = seen_senders(database, component_name)
    items = [{"id": f"{row.type}/{row.version}/{row.sender}", **row._asdict()} for row in rows]
    common.print_list(items, _SENDER_COLUMNS, "No commands have been received yet.")
