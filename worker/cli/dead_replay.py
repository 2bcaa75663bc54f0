"""`dead replay`."""

import sys
from typing import IO, Any
from uuid import UUID

import click

from persistence.config.environment import whole_as_utf8
from persistence.config.project import program
from persistence.messages.dead_letters import DeadLetterView
from persistence.operations import replays
from persistence.operations.groups import Selection
from worker.cli.dead import LISTED
from worker.cli.operations import summary, watching
from worker.cli.resources import acting
from worker.cli.shared_options import require_yes
from worker.component import Component
from worker.operations import letters
from worker.operations.actions import Actions, chosen
from worker.runtime.exceptions import NotReplayable
from worker.runtime.showing import counted, harmless, pretty


def dead_replay(
    ids: tuple[int, ...],
    everything: bool,
    first: int | None,
    rate: float | None,
    dry_run: bool,
    body: IO[bytes] | None,
    edit: bool,
    **options: Any,
) -> None:
    with acting(is_audited=not dry_run) as actions:
        if body or edit:
            if len(ids) != 1:
                raise click.UsageError("--body and --edit correct one letter: give its ID.")
            letter = letters.find_letter(actions.letters, ids[0])
            new = whole_as_utf8(body.read()) if body else _edited(actions.component, letter)
            _tell("the corrected body as a new command", actions.correct(letter, new))
            return
        selection = chosen(actions.component.database, ids, **options)
        if (selection != Selection()) == everything:
            raise click.UsageError("Give ID…, options that choose, or --all.")
        if selection == Selection(ids=ids) and len(ids) == 1 and not dry_run:
            _tell(f"dead letter {ids[0]} again", actions.replay_letter(ids[0]))
            return
        selection, existing = actions.replayable(selection)
        letter_ids = [*sorted(set(ids) - set(existing)), *existing][:first]
        if dry_run:
            preview = letters.preview(actions.component, actions.letters, letter_ids)
            readable, stay = counted(preview.readable, "dead letter"), len(preview.left)
            click.echo(f"{readable} can be read and would be sent; {stay} would stay.")
            for reason, count in preview.reasons[:LISTED]:
                click.echo(f"{count:8}  {harmless(reason)}")
        elif not letter_ids:
            click.echo("No dead letters to replay.")
        else:
            _replay_many(actions, selection, letter_ids, rate)


def _replay_many(actions: Actions, chosen: Selection, ids: list[int], rate: float | None) -> None:
    if len(ids) > 1:
        require_yes(f"Replay {counted(len(ids), 'dead letter')}?")
    with watching() as watch:
        _, replaying = actions.replay(chosen, ids, watch, rate)
        operation, left = replaying.finish(), replaying.left
    if operation.state == replays.CANCELLED:
        actions.record("dead replay stop", operation=operation.id)
    for letter_id, why in list(left.items())[:LISTED]:
        click.echo(f"Dead letter {letter_id} stays: {harmless(why)}", err=True)
    if len(left) > LISTED:
        click.echo(f"So do {len(left) - LISTED} more; --dry-run counts the reasons.", err=True)
    click.echo(summary(operation))
    if operation.reason:
        click.echo(operation.reason, err=True)
    if operation.applied + operation.rejected < operation.asked:
        sys.exit(1)


def _edited(component: Component, letter: DeadLetterView) -> bytes:
    """Let a person edit the body until it can be sent: what was typed is not lost."""
    text = pretty(letter.body.decode(errors="backslashreplace")).encode()
    while edited := click.edit(text, extension=".json"):
        text = whole_as_utf8(edited)
        try:
            letters.corrected(component, letter, text)
        except NotReplayable as error:
            click.confirm(f"{harmless(str(error))} Edit it again?", default=True, abort=True)
        else:
            return text
    raise click.ClickException("Nothing was changed, so nothing was sent.")


def _tell(what: str, command_id: UUID | None) -> None:
    """Say that it is on its way; the line that shows its end can be copied."""
    shown = f"command {command_id}" if command_id else "dead operations"
    click.echo(f"The component will process {what}. To see the outcome:\n{program()} {shown}")
