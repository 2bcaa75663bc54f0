"""Reports exceptions as records of the logger `worker.errors`, for an error tracker to read.

The text of an exception may hold a sender's data. So these records never reach the worker's log,
or the handlers of the root logger.
"""

import logging
from logging import ERROR, NOTSET, WARNING
from typing import Any, NamedTuple
from uuid import UUID

from domain.plain_errors import plain_error
from worker.runtime import sentry
from worker.runtime.logs.logger import log

_logger = logging.getLogger("worker.errors")


class FailedAttempt(NamedTuple):
    """A failed attempt of a command, a task or the run of a schedule, reported after its commit.

    Attributes:
        error: The record's `exc_info`. It is a `GivenUp` if there is no exception.
        number: The record's `attempt`. It begins again at 1 after a replay.
        is_last: Whether the command or the task has become a dead letter.
        scopes: Those of Sentry in which the command has run.
    """

    error: BaseException
    command_id: UUID | None
    command_type: str | None
    number: int
    is_last: bool
    scopes: sentry.Scopes | None = None


def report_failed_attempt(attempt: FailedAttempt) -> None:
    """Report the first and the last failure as errors, and those between them as warnings."""
    fields = {
        "command_id": attempt.command_id and str(attempt.command_id),
        "command_type": attempt.command_type,
        "attempt": attempt.number,
        "is_last": attempt.is_last,
    }
    level = ERROR if attempt.number == 1 or attempt.is_last else WARNING
    message = "attempt failed, given up" if attempt.is_last else "attempt failed"
    with sentry.using(attempt.scopes):
        _report(level, message, attempt.error, fields)


def report_fatal_error(error: BaseException) -> None:
    """Report the exception that ends this process."""
    fields = {"command_id": None, "command_type": None, "attempt": None, "is_last": True}
    _report(ERROR, "the process ends", error, fields)
    sentry.flush()


def _report(level: int, message: str, error: BaseException, fields: dict[str, Any]) -> None:
    try:
        sentry.hide_secrets()
        _prepare_logger()
        _logger.log(level, message, exc_info=plain_error(error), extra=fields)
    except BaseException as failure:  # A project's handler or filter can raise anything.
        log.warning("an error cannot be reported", error=type(failure).__name__)


def _prepare_logger() -> None:
    """Set the logger up, also after a `dictConfig` has disabled it, or has reset it as a child."""
    _logger.disabled = False
    _logger.propagate = False
    if not _logger.handlers:
        _logger.addHandler(logging.NullHandler())
    if _logger.level == NOTSET:
        _logger.setLevel(WARNING)
    if handler := sentry.log_handler():
        _logger.addHandler(handler)


_prepare_logger()
