"""`set-aside`: turn the unsent publications of an exchange into dead letters."""

import click

from persistence.config.project import cli_program_name
from persistence.outbox.publications import UnsentPublications
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.shared_options import require_confirmation
from worker.runtime.showing import escape_line
from worker.runtime.units import format_count_with_noun


def set_publications_aside(exchange: str) -> None:
    """Count the publications that wait for an exchange, and set them aside after a confirmation."""
    name = escape_line(repr(exchange))
    with open_operator_actions() as actions:
        printing.note_other_shards(actions.component.settings)
        unsent = UnsentPublications(actions.reader, actions.scope[1], exchange)
        if not unsent.count:
            click.echo(f"No publications wait for the exchange {name}.")
            return
        waiting = format_count_with_noun(unsent.count, "publication")
        require_confirmation(f"Turn {waiting} for the exchange {name} into dead letters?")
        count = actions.set_aside(unsent)
    click.echo(
        f"Set {format_count_with_noun(count, 'publication')} aside. `{cli_program_name()} dead"
        " groups` lists them. A replay sends them after newer ones."
    )
