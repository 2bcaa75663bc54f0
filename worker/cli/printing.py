"""Prints the output of commands: tables and progress bars on a terminal, and JSON elsewhere."""

import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from typing import Any

import click
from rich.cells import cell_len
from rich.console import Console, JustifyMethod
from rich.progress import BarColumn, Progress, TextColumn, TimeElapsedColumn
from rich.table import Table
from rich.text import Text

from worker.amqp.shards import format_keys
from worker.cli.shared_options import is_json_requested
from worker.runtime.showing import escape_line, json_text, with_iso_duration
from worker.settings import Settings

MIN_TRUNCATED_COLUMN_CHARACTERS = 28
COLUMN_GAP_CHARACTERS = 2
MAX_LISTED_PROBLEMS = 10  # a command prints only this many of its problems individually
_UUID_COLUMNS = ("id", "cause_id")  # other commands take these, so they are never truncated

# Takes the amount of work done, the total amount if it is known, and a text to show.
ProgressBarUpdateCallback = Callable[[int, int | None, object], None]

# FORCE_COLOR is ignored: output that does not go to a terminal is read by programs.
# Markup and emoji codes are off, so that `[red]` or `:x:` in quoted text is printed as it is.
console = Console(
    force_terminal=bool(sys.stdout and sys.stdout.isatty()), markup=False, emoji=False
)


def is_human_output() -> bool:
    """Return whether to format the output for a person: on a terminal, and without `--json`."""
    return console.is_terminal and not is_json_requested()


def note_other_shards(settings: Settings) -> None:
    """Say on standard error that a search has covered only this shard, if there are others."""
    if settings.shard_keys:
        keys = format_keys(settings.shard_keys)
        click.echo(f"Only the shard with the keys {keys} was searched.", err=True)


def print_items_as_table_or_json(
    items: Sequence[dict[str, Any]], columns: Sequence[str], empty_text: str
) -> None:
    """Print items as a table on a terminal, as a JSON array with `--json`, or as JSON lines.

    Args:
        items: The items, as they appear in JSON. Each has an `id`.
        columns: The keys to show in the table, most important first. A column is omitted if it
            does not fit, or if it is empty for all items.
        empty_text: The text to show instead of an empty table.
    """
    if is_human_output():
        console.print(_build_terminal_table(items, columns) if items else empty_text)
    elif is_json_requested():
        click.echo(json_text(items, indent=2))
    else:
        for item in items:
            click.echo(json_text(item))


def print_views_as_table(views: Sequence[dict[str, Any]], columns: Sequence[str]) -> None:
    """Print fields of aggregates as a table, with each value in the form that `show` gives it."""
    rows = [{name: _format_value_unabridged(view[name]) for name in columns} for view in views]
    console.print(_build_terminal_table(rows, columns))


def _build_terminal_table(items: Sequence[dict[str, Any]], columns: Sequence[str]) -> Table:
    """Build a terminal table with one row per item. Long texts are truncated, but never ids."""
    table = Table(
        box=None, pad_edge=False, padding=(0, COLUMN_GAP_CHARACTERS, 0, 0), header_style="dim"
    )
    remaining_width = console.width
    cells_by_column: list[list[str]] = []
    for name in columns:
        if not any(item[name] for item in items):
            continue
        heading = name.replace("_", " ")
        cells = [format_table_cell(item[name]) for item in items]
        full_width = max(cell_len(text) for text in (heading, *cells))
        keeps_full_width = full_width <= MIN_TRUNCATED_COLUMN_CHARACTERS or name in _UUID_COLUMNS
        required_width = full_width if keeps_full_width else MIN_TRUNCATED_COLUMN_CHARACTERS
        # The first column is shown even if it does not fit.
        if cells_by_column and required_width > remaining_width:
            continue
        remaining_width -= required_width + COLUMN_GAP_CHARACTERS
        alignment: JustifyMethod = "right" if isinstance(items[0][name], int) else "left"
        table.add_column(heading, justify=alignment, no_wrap=keeps_full_width)
        cells_by_column.append(cells)
    for row in zip(*cells_by_column, strict=True):
        # `Text` keeps rich from reading brackets in a sender's text as markup.
        table.add_row(*(Text(cell, no_wrap=True, overflow="ellipsis") for cell in row))
    return table


def print_item_as_fields_or_json(item: Any, fields: dict[str, Any]) -> None:
    """Print one item as JSON or, on a terminal, as a list of its fields.

    Args:
        item: The item, as it appears in JSON.
        fields: The values to show on a terminal, by name. They are not truncated.
    """
    if not is_human_output():
        click.echo(json_text(item, indent=2 if is_json_requested() else None))
        return
    table = Table.grid(padding=(0, COLUMN_GAP_CHARACTERS, 0, 0))
    for name, value in fields.items():
        label = Text(name.replace("_", " "), "dim")
        table.add_row(label, Text(_format_value_unabridged(value), overflow="fold"))
    console.print(table)


def _format_value_unabridged(value: Any) -> str:
    """Format a field's value without abbreviating it. Control characters are escaped."""
    if value is None:
        return "-"
    if isinstance(value, datetime):
        return value.isoformat(" ", "seconds")
    if isinstance(value, str):
        return escape_line(value)
    return escape_line(json_text(with_iso_duration(value)).strip('"'))


def format_table_cell(value: Any) -> str:
    """Format a value as one short line for a table cell. Control characters are escaped."""
    if value is None:
        return "-"
    if isinstance(value, datetime):
        return _format_short_utc_timestamp(value)
    if isinstance(value, dict):
        parts = (
            f"{name.replace('_', ' ')} {format_table_cell(part)}" for name, part in value.items()
        )
        return ", ".join(parts)
    if isinstance(value, list):
        return " ".join(map(format_table_cell, value))
    return escape_line(str(value))


def _format_short_utc_timestamp(time: datetime) -> str:
    """Format a time in UTC, omitting the date if it is today and the year if it is this year."""
    now = datetime.now(UTC)
    time = time.astimezone(UTC)
    if time.date() == now.date():
        return time.strftime("%H:%M:%S")
    if time.year == now.year:
        return time.strftime("%m-%d %H:%M")
    return time.strftime("%Y-%m-%d %H:%M")


@contextmanager
def progress_bar(target: Console) -> Iterator[ProgressBarUpdateCallback]:
    """Show a progress bar if the console is a terminal, and yield a function that updates it."""
    if not target.is_terminal:  # An older rich would print an empty line, even for a disabled bar.
        yield lambda *_: None
        return
    with Progress(
        BarColumn(),
        TextColumn("{task.description}", markup=False),
        TimeElapsedColumn(),
        console=target,
        transient=True,
        redirect_stdout=False,  # standard output may be a file while the bar is on a terminal
        redirect_stderr=False,
    ) as bar:
        task = bar.add_task("", total=None)

        def update(completed: int, total: int | None, description: object) -> None:
            bar.update(task, completed=completed, total=total, description=str(description))

        yield update
