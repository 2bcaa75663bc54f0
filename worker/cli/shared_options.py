"""Options that many commands share."""

from typing import Any

import click


def option(name: str) -> Any:
    """Return what the running command got for an option of `commands.SHARED`, else None."""
    context = click.get_current_context(silent=True)
    return context.params.get(name) if context else None


def require_yes(question: str) -> None:
    try:
        if option("yes") or click.confirm(question):
            return
    except click.Abort:
        click.echo(err=True)
    raise click.ClickException("Nothing was done; --yes answers beforehand.")
