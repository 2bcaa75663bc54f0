"""The `catalog` commands: describe the messages, check their compatibility, list their senders."""

from datetime import UTC, datetime
from pathlib import Path

import click

from persistence.config.project import cli_program_name
from persistence.inbox.senders import read_sender_counts
from worker.cli import printing
from worker.cli.errors import explain_missing_package_extra
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.composition import compose
from worker.runtime.showing import escape_line, json_text
from worker.runtime.units import format_count_with_noun
from worker.tooling.contract.check import (
    check_contract_compatibility,
    read_accepted_breaking_changes,
    read_released_contracts,
)
from worker.tooling.contract.stored_commands import count_undecodable_commands

RELEASED_CONTRACTS_FOLDER = Path("contract")

_SENDER_LIST_COLUMNS = ("type", "version", "sender", "first_seen", "last_seen", "commands")


def print_catalog(html: bool, release: str) -> None:
    """Print the AsyncAPI document of the component's messages, as JSON or as an HTML page."""
    with explain_missing_package_extra("catalog"):
        from worker.tooling.contract.document import build_asyncapi_document  # noqa: PLC0415

    catalog = build_asyncapi_document(compose(load_settings_and_logging()), release)
    if not html:
        click.echo(json_text(catalog, indent=2))
        return
    with explain_missing_package_extra("catalog"):
        from worker.tooling.contract.page import render_catalogue_page  # noqa: PLC0415

    click.echo(render_catalogue_page(catalog))


def check_released_contracts(files: tuple[Path, ...], live: bool) -> None:
    """Compare the current messages with released contracts, and fail on breaking changes."""
    component = compose(load_settings_and_logging())
    released = read_released_contracts(files or sorted(RELEASED_CONTRACTS_FOLDER.glob("*.json")))
    if not released:
        click.echo(
            "There is no released contract to compare with. To record one, run:"
            f" {cli_program_name()} catalog --release 1.0.0 > contract/1.0.0.json"
        )
    with explain_missing_package_extra("catalog"):
        from worker.tooling.contract.document import build_asyncapi_document  # noqa: PLC0415

    current = build_asyncapi_document(component, "this")
    accepted = read_accepted_breaking_changes(RELEASED_CONTRACTS_FOLDER / "accepted.toml")
    report = check_contract_compatibility(current, released, accepted, datetime.now(UTC).date())
    breaking_changes = list(report.errors)
    if live:
        with open_read_only_database(component.settings) as (database, _):
            undecodable_counts = count_undecodable_commands(component, database)
        for description, count in undecodable_counts.items():
            breaking_changes.append(f"error: {count} {description}")

    for line in (*report.notes, *breaking_changes):
        click.echo(escape_line(line), err=line in breaking_changes)
    if breaking_changes:
        raise click.ClickException(
            f"Found {format_count_with_noun(len(breaking_changes), 'breaking change')}. To make"
            " one on purpose, see docs/how-to/change-a-message.md#end-a-version."
        )
    if released:
        click.echo(f"The messages are compatible with: {', '.join(released)}.")


def list_senders() -> None:
    """Print the senders that were seen for each command type and schema version.

    Each process counts up to 200 names, and the rest as `(others)`. The counts are approximate: a
    repeated command counts twice, and a process that is killed loses the counts of its last five
    seconds.

    JSON keys:
        id (string): The type, the version and the sender, joined by slashes.
        type (string): The type of the commands.
        version (integer): Their schema version.
        sender (string): Their `app_id`, or else their `user_id`.
        first_seen (time): When the first of them was counted.
        last_seen (time): When the latest of them was counted.
        commands (integer): Their approximate number.
    """
    with open_read_only_database() as (database, component_name):
        rows = read_sender_counts(database, component_name)
    items = [{"id": f"{row.type}/{row.version}/{row.sender}", **row._asdict()} for row in rows]
    printing.print_items_as_table_or_json(
        items, _SENDER_LIST_COLUMNS, "No commands have been received yet."
    )
