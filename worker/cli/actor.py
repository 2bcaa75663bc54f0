"""The name under which the audit records a command."""

import sys

import click

from persistence.operations.audit import READ, user
from worker.cli.shared_options import option
from worker.operations.actions import record_if_reachable
from worker.settings import read_settings

OF_ALL = "component"  # the user of our image and of our systemd units


def actor_name() -> str:
    """Return who acts: the name behind --as, else the operating system's user."""
    actor: str | None = option("actor")
    if actor is not None:
        if not actor.strip():
            raise click.UsageError("--as is empty: give your name.")
        return actor.strip()
    account = user()  # in a container, it is nobody's own
    # A program has no terminal, and reads no hint.
    if sys.stderr.isatty() and (account == OF_ALL or " " in account):  # a number without a name
        click.echo(f"The audit names you {account!r}; --as NAME says more.", err=True)
    return account


def record_look(**what: object) -> None:
    """Write to the audit that somebody is shown what senders wrote, and by which command."""
    context = click.get_current_context()
    page = context.command_path.removeprefix(context.find_root().command_path).strip()
    record_if_reachable(read_settings(), READ, {"page": page, **what}, actor_name())
