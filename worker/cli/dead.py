"""`dead list`, `dead show` and `dead purge`: lists, shows and deletes dead letters."""

from dataclasses import replace
from datetime import timedelta
from time import monotonic
from typing import Any

import click
from rich.text import Text

from persistence.config.project import cli_program_name
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from worker.cli import printing
from worker.cli.actor import audit_message_content_access
from worker.cli.aggregate_options import select_dead_letters
from worker.cli.commands.dead import DEFAULT_DEAD_LETTER_PURGE_AGE_DAYS
from worker.cli.resources import open_operator_actions, open_read_only_database
from worker.cli.shared_options import require_confirmation
from worker.operations import letters
from worker.operations.actions import OperatorActions
from worker.operations.report_items import LISTED_DEAD_LETTER_FIELDS
from worker.runtime.showing import pretty_json
from worker.runtime.units import format_count_with_noun

PURGE_PROGRESS_INTERVAL_SECONDS = 5.0
_DEAD_LETTER_LIST_COLUMNS = (
    *LISTED_DEAD_LETTER_FIELDS,
    "exchange",
    "routing_key",
    "schedule",
    "cause_id",
)
_FOLLOW_UP_FIELDS = ("cause_id", "is_internal")
_SUBSCRIPTION_FIELDS = ("exchange", "routing_key", "is_event")
# `dead show` prints each of these fields as a section with its own heading.
_MULTILINE_DEAD_LETTER_FIELDS = ("errors", "attempts", "traceback", "properties", "body")


def list_dead_letters(limit: int, before: int | None, **filters: Any) -> None:
    """Print one page of the dead letters that match the filters, newest first."""
    with open_read_only_database() as (database, component_name):
        selection = select_dead_letters(database, **filters)
        page = DeadLetterReader(database, component_name).newest(selection, limit, before)
    if page:
        audit_message_content_access(letters=[letter.id for letter in page])
    items = [letters.describe_dead_letter(letter) for letter in page]
    printing.print_items_as_table_or_json(items, _DEAD_LETTER_LIST_COLUMNS, "No dead letters.")
    if page and printing.is_human_output():
        hint = f"Details: {cli_program_name()} dead show ID."
        if len(page) == limit:
            hint += f" Next page: --before {page[-1].id}."
        printing.console.print(hint, style="dim")


def show_dead_letter(letter_id: int) -> None:
    """Print all fields of one dead letter."""
    with open_read_only_database() as (database, component_name):
        letter = letters.find_letter(DeadLetterReader(database, component_name), letter_id)
    audit_message_content_access(letters=[letter.id])
    item = letters.describe_dead_letter(letter)
    short_fields = {
        name: value for name, value in item.items() if name not in _MULTILINE_DEAD_LETTER_FIELDS
    }
    if item["cause_id"] is None:
        for name in _FOLLOW_UP_FIELDS:
            del short_fields[name]
    if item["exchange"] is None:
        for name in _SUBSCRIPTION_FIELDS:
            del short_fields[name]
    if item["schedule"] is None:
        del short_fields["schedule"]
    printing.print_item_as_fields_or_json(item, short_fields)
    if not printing.is_human_output():
        return
    for name in _MULTILINE_DEAD_LETTER_FIELDS:
        if not item[name]:
            continue
        heading = name.capitalize()
        if name == "body" and not letter.is_whole:
            heading += f", the first {len(letter.body)} bytes"
        printing.console.print(f"\n{heading}", style="bold")
        printing.console.print(Text(pretty_json(item[name]).rstrip()), soft_wrap=True)


def purge_dead_letters(
    ids: tuple[int, ...], older_than_days: int | None, any_age: bool, **filters: Any
) -> None:
    """Delete the selected dead letters, after asking for confirmation."""
    if any_age and older_than_days is not None:
        raise click.UsageError("--all and --older-than cannot be used together.")
    if older_than_days is None and not any_age and not ids:
        older_than_days = DEFAULT_DEAD_LETTER_PURGE_AGE_DAYS
    with open_operator_actions() as actions:
        database = actions.component.database
        selection = select_dead_letters(database, ids, **filters)
        # Exclude dead letters that are stored while the user reads the question.
        selection = replace(selection, up_to=actions.letters.last())
        if older_than_days is not None:
            cutoff = database.now() - timedelta(days=older_than_days)
            selection = replace(selection, until=min(cutoff, selection.until or cutoff))
        total = actions.letters.count(selection)
        if total:
            require_confirmation(f"Delete {format_count_with_noun(total, 'dead letter')}?")
        _purge_dead_letters_with_progress(actions, selection, total)


def _purge_dead_letters_with_progress(
    actions: OperatorActions, selection: DeadLetterSelection, total: int
) -> None:
    """Delete dead letters, and print how many were deleted, even if the purge fails midway."""
    purged_count = 0
    reported_at = monotonic()
    try:
        for deleted_count in actions.purge(selection):
            purged_count += deleted_count
            if monotonic() > reported_at + PURGE_PROGRESS_INTERVAL_SECONDS:
                reported_at = monotonic()
                click.echo(f"Purged {purged_count:,} of {total:,} so far.", err=True)
    finally:
        click.echo(f"Purged {purged_count} dead letters.")
