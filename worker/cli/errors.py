"""Errors."""

import sys
from sysconfig import get_path
from traceback import extract_tb

import click
import structlog

from domain.definition_error import DefinitionError
from persistence.config.masking import without_secrets
from persistence.engine import errors
from schemas.message import CatalogueError, Undecodable
from worker.runtime.exceptions import BrokerUnavailable, UserError
from worker.runtime.logs import configure_logs, leave, log
from worker.runtime.showing import harmless_lines

# The first that fits is taken: a schema that is behind is a persistence error, too.
SENTENCES: dict[type[Exception], str] = {
    SyntaxError: "There is a syntax error in {0.filename}, line {0.lineno}: {0.msg}.",
    UserError: "{}",
    errors.Unsuitable: "{}",
    BrokerUnavailable: "The broker cannot be used: {}. Is AMQP_URL right, and is RabbitMQ running?",
    DefinitionError: "{}",
    CatalogueError: "The messages do not fit together: {}.",
    Undecodable: "{}",
    errors.MappingError: "{}.",
    errors.Refused: "The database does not take that: {}.",
    errors.PersistenceError: "The database cannot be used: {}."
    " Is DATABASE_URL right, and is it running?",
}


def fail(error: Exception, *, is_ours: bool) -> None:
    """Tell of the error, and end. `is_ours`: the process has a log, which gets a bug's stack."""
    text = sentence(error)
    if text is None:
        if is_ours:
            raise error
        if not structlog.is_configured():  # it failed early; a stack as it is shows settings
            configure_logs("info", "console")
        log.debug("what a person asked for failed", exc_info=error)
        text = f"{type(error).__name__}: {error}. LOG_LEVEL=debug shows more."
        libraries = (*(get_path(name) for name in ("stdlib", "purelib", "platlib")), "<")
        for frame in reversed(extract_tb(error.__traceback__)):
            if not frame.filename.startswith(libraries):
                text = f"{frame.filename}, line {frame.lineno}: {text}"
                break
    click.echo(f"Error: {harmless_lines(without_secrets(text))}", err=True)
    if isinstance(error, OSError):
        leave(1)  # Python would try to write once more what nobody takes
    sys.exit(1)


def sentence(error: Exception) -> str | None:
    return next((s.format(error) for kind, s in SENTENCES.items() if isinstance(error, kind)), None)
