"""Identifies the CLI user for the audit log, and logs when they view the content of messages."""

import sys

import click

from persistence.operations.audit import AUDIT_ACTION_READ, os_user_name
from worker.cli.shared_options import get_shared_cli_option_value
from worker.operations.actions import audit_if_database_reachable
from worker.settings import read_settings

# The operating system user in the Docker image and in the systemd units.
SERVICE_ACCOUNT_NAME = "component"


def user_name_for_audit_log() -> str:
    """Return the name for the audit log: the value of `--as`, or the operating system user."""
    given_name: str | None = get_shared_cli_option_value("actor")
    if given_name is not None:
        if not given_name.strip():
            raise click.UsageError("--as must not be empty. Give your name.")
        return given_name.strip()
    account = os_user_name()
    # The hint is for people. A script has no terminal.
    if sys.stderr.isatty() and _is_impersonal_os_account(account):
        click.echo(
            f"The audit log will record you as {account!r}. Use --as NAME to give your own name.",
            err=True,
        )
    return account


def _is_impersonal_os_account(account: str) -> bool:
    """Return whether an operating system user identifies no person, as is usual in a container."""
    has_only_a_number = " " in account  # such as "user 10001"
    return account == SERVICE_ACCOUNT_NAME or has_only_a_number


def audit_message_content_access(**shown_items: object) -> None:
    """Record in the audit log that the running command shows the content of messages.

    Args:
        **shown_items: The ids or filters that identify the content, such as `letters=[1, 2]`.
    """
    context = click.get_current_context()
    program_name = context.find_root().command_path
    command_name = context.command_path.removeprefix(program_name).strip()
    parameters = {"page": command_name, **shown_items}
    audit_if_database_reachable(
        read_settings(), AUDIT_ACTION_READ, parameters, user_name_for_audit_log()
    )
