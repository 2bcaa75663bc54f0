"""Errors."""

from worker.runtime.exceptions import UserError


class ServerFailed(UserError):
    """A server, or a command of the worker, has failed; the message says why."""
