"""Functions that read the options shared by many CLI commands: `--as`, `--json` and `--yes`."""

from typing import Any

import click


def get_shared_cli_option_value(name: str) -> Any:
    """Return a shared CLI option's value, such as `--yes`, or None if the command lacks it."""
    context = click.get_current_context(silent=True)
    if context is None:
        return None
    return context.params.get(name)


def is_json_requested() -> bool:
    """Return whether the running command was given `--json`."""
    return bool(get_shared_cli_option_value("as_json"))


def require_confirmation(question: str) -> None:
    """Ask the user for confirmation, unless `--yes` was given.

    Raises:
        click.ClickException: The user declined, or the input ended without an answer.
    """
    try:
        if get_shared_cli_option_value("yes") or click.confirm(question):
            return
    except click.Abort:
        click.echo(err=True)  # end the line of the prompt
    raise click.ClickException("Nothing was done. Use --yes to skip the confirmation.")
