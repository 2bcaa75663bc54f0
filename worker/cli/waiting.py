"""`waiting`."""

from collections.abc import Sequence
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

import click

from persistence.operations.commands import Waiting
from worker.cli import common
from worker.cli.actor import record_look
from worker.cli.common import is_for_people, show_list
from worker.cli.resources import acting, prepare, reading
from worker.cli.shared_options import require_yes
from worker.composition import compose
from worker.operations import sending
from worker.runtime.showing import counted

OF_WAITING = "id", "due_at", "error", "reason", "type", "attempt"
OF_CAUSES = "id", "commands", "since", "reason", "error", "type"


def waiting_list(type: str | None, since: timedelta | None, limit: int) -> None:
    component = compose(prepare())
    with reading(component.settings) as scope:
        rows = Waiting(*scope, type, since).soonest(limit)
    if failed := [row.id for row in rows if row.error]:  # of others, no sender's words are shown
        record_look(commands=failed)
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
            require_yes(question.format(counted(len(ids), "command")))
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
