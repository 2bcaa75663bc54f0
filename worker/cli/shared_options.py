"""Reads the options that many commands share: `--as`, `--json`, `--yes` and `--aggregate`."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import click

from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from persistence.operations.audit import AUDIT_ACTION_READ, os_user_name
from worker.component import Component
from worker.composition import compose
from worker.operations.actions import (
    audit_if_database_reachable,
    dead_letter_selection_from_options,
)
from worker.operations.aggregate_lookup import parse_aggregate_id, restrict_to_aggregate
from worker.runtime.exceptions import InvalidInput
from worker.runtime.showing import escape_line
from worker.settings import read_settings

# The operating system user in the Docker image and in the systemd units.
SERVICE_ACCOUNT_NAME = "component"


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


@contextmanager
def invalid_input_as_usage_error() -> Iterator[None]:
    """Report a wrong id or kind of aggregate like any other wrong argument, with exit status 2."""
    try:
        yield
    except InvalidInput as error:
        raise click.UsageError(escape_line(str(error))) from error


def require_id_with_type(id_text: str | None, aggregate_type: str | None) -> None:
    """Raise a usage error if `--aggregate-type` is given without `--aggregate`."""
    if id_text is None and aggregate_type is not None:
        raise click.UsageError("--aggregate-type requires --aggregate.")


def selected_aggregates(
    component: Component, id_text: str | None, aggregate_type: str | None
) -> list[AggregateReference] | None:
    """Return the aggregates that the options name, or None if they are not given."""
    require_id_with_type(id_text, aggregate_type)
    if id_text is None:
        return None
    with invalid_input_as_usage_error():
        return parse_aggregate_id(component, id_text, aggregate_type)


def select_dead_letters(
    database: Database,
    ids: tuple[int, ...] = (),
    *,
    aggregate: str | None,
    aggregate_type: str | None,
    **filters: Any,
) -> DeadLetterSelection:
    """Build a selection of dead letters from the options that the `dead` commands share."""
    require_id_with_type(aggregate, aggregate_type)
    selection = dead_letter_selection_from_options(database, ids, **filters)
    if aggregate is None:
        return selection
    component = compose(read_settings())
    with invalid_input_as_usage_error():
        return restrict_to_aggregate(selection, component, aggregate, aggregate_type)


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
