"""`dead …`: looking at dead letters, sending them again, deleting them, keeping them."""

from dataclasses import replace
from datetime import timedelta
from time import monotonic
from typing import Any

import click
from rich.text import Text

from persistence.config.project import program
from persistence.operations.letters import DeadLetterViews
from worker.cli import common
from worker.cli.actor import record_look
from worker.cli.commands import OLD
from worker.cli.common import is_for_people, show_list
from worker.cli.resources import acting, reading
from worker.cli.shared_options import require_yes
from worker.operations import letters
from worker.operations.actions import chosen
from worker.operations.sending import OF_LETTERS
from worker.runtime.showing import counted, pretty

PARTS = "errors", "attempts", "traceback", "properties", "body"  # of a letter: each has its lines
LISTED = 10  # reasons, or letters, that are listed one by one
BREATH = 5.0  # seconds of a purge without a word


def dead_list(limit: int, before: int | None, **options: Any) -> None:
    with reading() as (database, name):
        page = DeadLetterViews(database, name).newest(chosen(database, **options), limit, before)
    if page:
        record_look(letters=[letter.id for letter in page])
    show_list(list(map(letters.content, page)), OF_LETTERS, "No dead letters.")
    if is_for_people() and page:
        more = f" Older ones: --before {page[-1].id}." if len(page) == limit else ""
        common.console.print(f"Details: {program()} dead show ID.{more}", style="dim")


def dead_show(letter_id: int) -> None:
    with reading() as scope:
        letter = letters.find_letter(DeadLetterViews(*scope), letter_id)
    record_look(letters=[letter.id])
    item = letters.content(letter)
    common.show_one(item, {name: value for name, value in item.items() if name not in PARTS})
    cut = "" if letter.is_whole else f", the first {len(letter.body)} bytes"
    for name in PARTS if is_for_people() else ():
        if item[name]:
            title = f"\n{name.capitalize()}{cut if name == 'body' else ''}"
            common.console.print(title, style="bold")
            common.console.print(Text(pretty(item[name]).rstrip()), soft_wrap=True)


def dead_purge(ids: tuple[int, ...], days: int | None, any_age: bool, **options: Any) -> None:
    if any_age and days is not None:
        raise click.UsageError("--all is for letters of any age, --older-than for old ones.")
    with acting() as actions:
        database = actions.component.database
        selection = replace(chosen(database, ids, **options), up_to=actions.letters.last())
        if not (any_age or (ids and days is None)):
            old = database.now() - timedelta(OLD if days is None else days)
            selection = replace(selection, until=min(old, selection.until or old))
        if count := actions.letters.count(selection):
            require_yes(f"Delete {counted(count, 'dead letter')}?")
        purged, reported_at = 0, monotonic()
        try:
            for deleted in actions.purge(selection):
                purged += deleted
                if monotonic() > reported_at + BREATH:
                    reported_at = monotonic()
                    click.echo(f"Purged {purged:,} of {count:,} so far.", err=True)
        finally:
            click.echo(f"Purged {purged} dead letters.")
