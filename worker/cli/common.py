"""What the commands share: settings and logs, who acts, a database that fits, lists and bars."""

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

from worker.cli.shared_options import option
from worker.runtime.showing import harmless, json_text

LEAST = 28  # characters that a text gets in a table, or as many as it has
GAP = 2  # between two columns of a table

# Whatever FORCE_COLOR says: what is no terminal is read by programs.
console = Console(force_terminal=bool(sys.stdout and sys.stdout.isatty()))


def is_for_people() -> bool:
    return console.is_terminal and not option("as_json")


def show_list(items: Sequence[dict[str, Any]], columns: Sequence[str], empty: str) -> None:
    """Print the items: one JSON array, or a table on a terminal, or else JSON lines.

    `columns`: what of each item a table has, by its name in the JSON, the most important first:
    what has no room is left out, as is what no item has.
    """
    if is_for_people():
        console.print(_table(items, columns) if items else empty)
    else:
        for document in [items] if option("as_json") else items:
            click.echo(json_text(document, indent=2 if option("as_json") else None))


def _table(items: Sequence[dict[str, Any]], columns: Sequence[str]) -> Table:
    """Return a line for each item; long texts end with an ellipsis, ids are whole."""
    table = Table(box=None, pad_edge=False, padding=(0, GAP, 0, 0), header_style="dim")
    room = console.width
    shown: list[list[str]] = []
    for name in columns:
        cells, head = [in_words(item[name]) for item in items], name.replace("_", " ")
        width = max(map(cell_len, (head, *cells)))
        is_whole = width <= LEAST or name == "id"
        least = width if is_whole else LEAST
        if not any(item[name] for item in items) or (shown and least > room):
            continue
        room -= least + GAP
        side: JustifyMethod = "right" if isinstance(items[0][name], int) else "left"
        table.add_column(head, justify=side, no_wrap=is_whole)
        shown.append(cells)
    for row in zip(*shown, strict=True):
        # As it is: brackets are no markup in a sender's text.
        table.add_row(*(Text(cell, no_wrap=True, overflow="ellipsis") for cell in row))
    return table


def show_one(item: Any, facts: dict[str, Any]) -> None:
    """Print one thing: as JSON, or to people its facts, whole, each of which begins a line."""
    if not is_for_people():
        click.echo(json_text(item, indent=2 if option("as_json") else None))
        return
    table = Table.grid(padding=(0, 2, 0, 0))
    for name, value in facts.items():
        if value is None or isinstance(value, datetime):
            text = value.isoformat(" ", "seconds") if value else "-"
        else:
            text = harmless(value if isinstance(value, str) else json_text(value).strip('"'))
        table.add_row(Text(name.replace("_", " "), "dim"), Text(text, overflow="fold"))
    console.print(table)


def in_words(value: Any) -> str:
    if isinstance(value, datetime):
        now, time = datetime.now(UTC), value.astimezone(UTC)
        day = "%m-%d %H:%M" if time.year == now.year else "%Y-%m-%d %H:%M"
        return time.strftime("%H:%M:%S" if time.date() == now.date() else day)
    if isinstance(value, dict):
        parts = (f"{name.replace('_', ' ')} {in_words(part)}" for name, part in value.items())
        return ", ".join(parts)
    if isinstance(value, list):
        return " ".join(map(in_words, value))
    return "-" if value is None else harmless(str(value))


@contextmanager
def progress(screen: Console) -> Iterator[Callable[[int, int | None, object], None]]:
    """Give what shows how much is done, of how much, and what is told of it: to people alone."""
    columns = BarColumn(), TextColumn("{task.description}", markup=False), TimeElapsedColumn()
    with Progress(
        *columns,
        console=screen,
        disable=not screen.is_terminal,
        transient=True,
        redirect_stdout=False,  # which may be a file
        redirect_stderr=False,
    ) as bar:
        task = bar.add_task("", total=None)
        yield lambda done, total, text: bar.update(
            task, completed=done, total=total, description=str(text)
        )


from worker.cli.resources import prepare as prepare  # noqa  TEMPORARY
from worker.cli.shared_options import require_yes as require_yes  # noqa  TEMPORARY
from worker.cli.errors import sentence as sentence  # noqa  TEMPORARY
from worker.cli.extras import EXTRAS as EXTRAS  # noqa  TEMPORARY
