"""The commands that list, show, purge, export and import dead letters."""

import os
import stat
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from functools import partial
from io import UnsupportedOperation
from pathlib import Path
from time import monotonic
from typing import IO, Any

import click
from rich.text import Text

from persistence.config.project import cli_program_name
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import DeadLetterView
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.commands.dead import DEFAULT_DEAD_LETTER_PURGE_AGE_DAYS
from worker.cli.input_lines import READ_CHUNK_BYTES, numbered_lines, require_json_lines
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import (
    audit_message_content_access,
    invalid_input_as_usage_error,
    require_confirmation,
    select_dead_letters,
)
from worker.operations import json_lines, letters
from worker.operations.actions import OperatorActions
from worker.operations.unclear_ids import require_letters_of_one_kind
from worker.runtime.exceptions import InvalidInput
from worker.runtime.showing import escape_line, pretty_json
from worker.runtime.units import format_count_with_noun

PURGE_PROGRESS_INTERVAL_SECONDS = 5.0
_DEAD_LETTER_LIST_COLUMNS = (
    "id",
    "died_at",
    "kind",
    "reason",
    "type",
    "exchange",
    "routing_key",
    "schedule",
    "cause_id",
)
# `dead show` omits each of these groups if its first field is None.
_ORIGIN_FIELD_GROUPS = (
    ("cause_id", "is_internal"),
    ("exchange", "routing_key", "is_event"),
    ("queue",),
    ("schedule",),
)
# `dead show` prints each of these fields as a section with its own heading.
_MULTILINE_DEAD_LETTER_FIELDS = ("errors", "attempts", "traceback", "properties", "body")

# One byte of a body takes at most six bytes in an exported line, as in "\u0000".
MAX_JSON_BYTES_PER_BODY_BYTE = 6
# The room for all other fields of a line. It is more than AMQP and the component's limits allow.
MAX_DEAD_LETTER_METADATA_BYTES = 2**20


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
    settings = load_settings_and_logging()
    with open_read_only_database(settings) as (database, component_name):
        reader = DeadLetterReader(database, component_name, settings.max_body_bytes)
        letter = letters.find_letter(reader, letter_id)
    audit_message_content_access(letters=[letter.id])
    item = letters.describe_dead_letter(letter)
    omitted = set(_MULTILINE_DEAD_LETTER_FIELDS)
    for names in _ORIGIN_FIELD_GROUPS:
        if item[names[0]] is None:
            omitted.update(names)
    short_fields = {name: value for name, value in item.items() if name not in omitted}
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
        selection = replace(selection, up_to=actions.letters.last_id())
        if older_than_days is not None:
            cutoff = database.now() - timedelta(days=older_than_days)
            selection = replace(selection, until=min(cutoff, selection.until or cutoff))
        with invalid_input_as_usage_error():
            require_letters_of_one_kind(
                actions.component, actions.letters, selection, "--aggregate-type"
            )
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


def export_dead_letters(output: IO[str], **filters: Any) -> None:
    """Write the dead letters that match the filters as JSON lines.

    Args:
        output: A lazy file, which is opened and truncated only when it is first used for writing.
        **filters: The options that select dead letters.
    """
    with open_operator_actions() as actions:
        lines = actions.export(select_dead_letters(actions.reader, **filters))
        _restrict_to_owner(output)
        output.writelines(lines)


def _restrict_to_owner(output: IO[str]) -> None:
    """Let only its owner read the output if that is a file, even one that a shell has opened."""
    if output.name != "-":
        # Nobody may open a new file before it has its mode. Opening it below reports any error.
        with suppress(OSError):
            Path(output.name).touch(0o600)
    try:
        descriptor = output.fileno()
    except UnsupportedOperation:  # A program captures the output in memory.
        return
    mode = os.fstat(descriptor).st_mode
    if stat.S_ISREG(mode) and mode & (stat.S_IRWXG | stat.S_IRWXO):
        try:
            os.fchmod(descriptor, 0o600)
        except OSError as error:  # The file may be another user's, as under `sudo -u`.
            click.echo(f"Others may read the output: chmod failed: {error.strerror}.", err=True)


def import_dead_letters(source: IO[bytes]) -> None:
    """Store the dead letters of an exported file, and report the lines that are invalid."""
    problems: list[str] = []
    with open_operator_actions() as actions:
        max_body_bytes = actions.component.settings.max_body_bytes
        max_line_bytes = (
            MAX_JSON_BYTES_PER_BODY_BYTE * max_body_bytes + MAX_DEAD_LETTER_METADATA_BYTES
        )
        dead_letters = _parse_dead_letters(source, max_line_bytes, problems)
        stored_count, valid_count = actions.import_letters(dead_letters, source.name)
    click.echo(
        f"Imported {format_count_with_noun(stored_count, 'dead letter')};"
        f" {valid_count - stored_count} of {valid_count} already existed."
    )
    for problem in problems[: printing.MAX_LISTED_PROBLEMS]:
        click.echo(escape_line(problem), err=True)
    if problems:
        raise click.ClickException(
            f"Skipped {format_count_with_noun(len(problems), 'invalid line')}."
        )


def _parse_dead_letters(
    source: IO[bytes], max_line_bytes: int, problems: list[str]
) -> Iterator[DeadLetterView]:
    """Yield the dead letter of each valid line, and add a message to `problems` for the others."""
    chunks = iter(partial(source.read, READ_CHUNK_BYTES), b"")
    for line_number, line in require_json_lines(numbered_lines(chunks, max_line_bytes)):
        try:
            if len(line) > max_line_bytes:
                raise InvalidInput(
                    f"it has more than {max_line_bytes} bytes (see MAX_MESSAGE_BYTES)"
                )
            yield json_lines.from_json_line(line.decode())
        except (InvalidInput, UnicodeDecodeError) as error:
            problems.append(f"Line {line_number} is not a valid dead letter: {error}.")
