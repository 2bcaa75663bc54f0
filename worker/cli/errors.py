"""Turns the exception that ends a CLI command into a short error message."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from sysconfig import get_path
from traceback import extract_tb

import click

from domain.introspection import DefinitionError
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.config.masking import mask_secrets
from persistence.engine import errors
from schemas.errors import CatalogueError, Undecodable
from worker.package_clashes import explain_failed_import
from worker.runtime.exceptions import BrokerUnavailable, UserError
from worker.runtime.logs.logger import is_log_started, log, start_logs
from worker.runtime.logs.output import exit_immediately
from worker.runtime.showing import escape_multiline

# The first matching class is used, so a subclass must come before its base class.
_MESSAGE_TEMPLATE_BY_ERROR_CLASS: dict[type[Exception], str] = {
    SyntaxError: "There is a syntax error in {0.filename}, line {0.lineno}: {0.msg}.",
    UserError: "{}",
    errors.ErrorWithRemedy: "{}",
    BrokerUnavailable: (
        "The broker cannot be used: {}. Check that AMQP_URL is correct and RabbitMQ is running."
    ),
    DefinitionError: "{}",
    CatalogueError: "The message definitions are inconsistent: {}.",
    Undecodable: "{}",
    AggregateLoadError: "{}",
    errors.MappingError: "{}.",
    errors.StatementRefused: "The database refused the statement: {}.",
    errors.StatementTimeout: (
        "A query took too long: {}. Narrow the selection,"
        " or try again when the database has less to do."
    ),
    errors.DatabaseTimeout: (
        "The database did not answer in time: {}. Check its load, and the network."
    ),
    errors.TransactionConflict: "Another transaction was in the way: {}. Try again.",
    errors.PersistenceError: (
        "The database cannot be used: {}."
        " Check that DATABASE_URL is correct and the database is running."
    ),
}

# The third-party packages that only an extra installs.
OPTIONAL_PACKAGES = (
    "apispec",
    "h11",
    "jinja2",
    "sse_starlette",
    "starlette",
    "uvicorn",
    "watchfiles",
)


def message_for_user_fixable_error(error: Exception) -> str | None:
    """Return the message for an error that the user can correct, or None for any other error."""
    for error_class, template in _MESSAGE_TEMPLATE_BY_ERROR_CLASS.items():
        if isinstance(error, error_class):
            adds_period = "{}." in template
            return template.format(str(error).removesuffix(".") if adds_period else error)
    return explain_failed_import(error)


def exit_with_error(error: Exception) -> None:
    """Print the error without a traceback and with secrets masked, and exit with status 1."""
    message = message_for_user_fixable_error(error)
    if message is None:
        _log_traceback(error)
        message = _describe_unexpected_error(error)
    click.echo(f"Error: {escape_multiline(mask_secrets(message))}", err=True)
    if isinstance(error, OSError):
        # A normal exit would flush the output again, which may be a broken pipe.
        exit_immediately(1)
    sys.exit(1)


def _log_traceback(error: Exception) -> None:
    if not is_log_started():
        # The default configuration prints local variables, which include the settings.
        start_logs()
    log.debug("the command raised an unexpected error", exc_info=error)


def _describe_unexpected_error(error: Exception) -> str:
    """Return the error's type and text, with the innermost source line outside of libraries."""
    message = f"{type(error).__name__}: {error}. Set LOG_LEVEL=debug to see the traceback."
    library_folders = [get_path(name) for name in ("stdlib", "purelib", "platlib")]
    ignored_prefixes = (*library_folders, "<")  # "<" as in "<frozen importlib._bootstrap>"
    for frame in reversed(extract_tb(error.__traceback__)):
        if not frame.filename.startswith(ignored_prefixes):
            return f"{frame.filename}, line {frame.lineno}: {message}"
    return message


@contextmanager
def explain_missing_package_extra(extra: str) -> Iterator[None]:
    """Turn a failed import in the `with` block into an error that names the pip extra to install.

    Raises:
        click.ClickException: The extra is not installed. The message says how to install it.
    """
    try:
        yield
    except ModuleNotFoundError as error:
        if error.name not in OPTIONAL_PACKAGES:
            raise
        feature = "catalogue" if extra == "catalog" else extra
        raise click.ClickException(
            f"The {feature} needs {error.name}, which is not installed."
            f' Run `pip install "ddd-component[{extra}]"`.'
        ) from error
